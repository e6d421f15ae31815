//! Follows the pages that start a practice server, while the current context names another cluster.

use std::fs;
use std::path::Path;

use etcdkit::server::embedded::Server;

use super::{guides, tutorials};
use crate::support::shell::bash;

/// Prints the revisions of the keys and of the users, and the leases.
const STATE: &str = "ekctl get any -w json; ekctl auth status; ekctl lease list";

/// Runs each page after `prelude`. Like a reader who pastes it, the shell continues after an error.
fn follow_pages(prelude: &str) -> Vec<String> {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    let read = |page| fs::read_to_string(page).unwrap();
    let pages = fs::read_dir(docs.join("tutorials")).unwrap();
    let scripts = pages.map(|page| tutorials::parse(&read(page.unwrap().path())).1);
    let guide = guides::commands(&read(docs.join("guides/testing.md")), false).join("\n");
    let readme = tutorials::parse(&tutorials::readme_examples()).1;
    let decoy = Server::builder().start().unwrap();
    let follow = |script: String| {
        let home = tempfile::tempdir().unwrap();
        let run = |line: &str| bash(home.path(), line);
        fs::write(home.path().join("page.sh"), format!("{prelude}\n{script}\n")).unwrap();
        run(&format!("ekctl context add decoy --use --endpoints {}", decoy.endpoint()));
        let before = run(STATE);
        run("mkdir work; cd work
             ETCD_BCRYPT_COST=4 timeout 300 bash <../page.sh >../log 2>&1 || [ $? != 124 ]");
        let log = run("cat log");
        assert_eq!(run(STATE), before, "{log}");
        log
    };
    scripts.chain([guide, readme]).map(follow).collect()
}

#[test]
fn pages_leave_the_current_context_unchanged() {
    for log in follow_pages("") {
        assert!(!log.contains("context decoy") && !log.contains("ekd-env-failed"), "{log}");
    }
}

#[test]
fn pages_leave_the_current_context_unchanged_if_their_server_fails() {
    let failing = r#"ekd() {
        case $1 in env | stop) command ekd "$@" ;; *) command ekd --no-such-flag ;; esac
    }"#;
    for log in follow_pages(failing) {
        assert!(log.contains("no-such-flag"), "{log}");
    }
}
