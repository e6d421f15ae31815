//! Checks that pages and hints for a practice server do not lead to the current context.

use std::fs;
use std::path::{Path, PathBuf};

use etcdkit::server::embedded::Server;
use regex::Regex;

use super::{guides, tutorials};
use crate::support::shell::bash;
use crate::support::sweep;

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
    sweep::last_or_all(scripts.chain([guide, readme])).into_iter().map(follow).collect()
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

/// Returns each file below `directory` that has the `extension`, with its text.
fn files(directory: &Path, extension: &str) -> Vec<(PathBuf, String)> {
    let mut found = Vec::new();
    for path in fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            found.extend(files(&path, extension));
        } else if path.extension().is_some_and(|own| own == extension) {
            found.push((path.clone(), fs::read_to_string(path).unwrap()));
        }
    }
    found
}

/// A startup file can export `ETCDCTL_ENDPOINTS`.
#[test]
fn trial_shell_reads_no_startup_file() {
    let shell = Regex::new(r"(?m)ekd (?:run|cluster)[^`\n]* -- \w*sh( --norc)?(?:`|$)").unwrap();
    let mut count = 0;
    for (path, text) in files(&guides::root().join("docs"), "md") {
        for found in shell.captures_iter(&text) {
            assert!(found.get(1).is_some(), "{}: {}", path.display(), &found[0]);
            count += 1;
        }
    }
    assert!(count > 0);
}

/// A command is harmless if it lacks its arguments, or has a placeholder such as `CLIENT_URLS`.
/// `CtlContext::program` supplies the real target.
#[test]
fn no_message_has_a_complete_write_without_a_target() {
    const ALONE: &str = "alarm disarm|auth enable|auth disable|defrag|downgrade cancel|check perf";
    const WITH_ARGUMENTS: &str = "put|del|import|txn|cp|mv|revert|undelete|compaction|auth apply|\
        downgrade enable|move-leader|make-mirror|lease (grant|revoke)|\
        (user|role) (add|delete|passwd|grant|revoke)[a-z-]*|member (add|remove|update|promote)";
    let write = Regex::new(&format!("`ekctl (({ALONE})[^`]*|({WITH_ARGUMENTS}) [^`]+)`")).unwrap();
    let placeholder = Regex::new(" [A-Z_]{2,}[ `]|--endpoints").unwrap();
    let comment_or_line_break = Regex::new(r"(?m)^\s*//.*|\\\n\s*").unwrap();
    let (mut commands, mut unsafe_commands) = (0, Vec::new());
    for (path, text) in files(&guides::root().join("src"), "rs") {
        if path.strip_prefix(guides::root()).unwrap().iter().any(|part| part == "tests") {
            continue;
        }
        let text = comment_or_line_break.replace_all(&text, "");
        for command in write.find_iter(&text).map(|found| found.as_str()) {
            commands += 1;
            if !placeholder.is_match(command) {
                unsafe_commands.push(format!("{}: {command}", path.display()));
            }
        }
    }
    assert!(commands > 0 && unsafe_commands.is_empty(), "{unsafe_commands:#?}");
}
