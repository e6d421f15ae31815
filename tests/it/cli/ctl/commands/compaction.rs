//! `compaction --dry-run`.

use crate::support::ekd::start_ekd;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

#[test]
fn compaction_dry_run_names_the_lost_revisions_through_a_read_only_context() {
    let directory = tempfile::tempdir().unwrap();
    let server = start_ekd(directory.path(), &[]);
    let run =
        |script: &str| Outcome::from(bash_command(directory.path(), script).output().unwrap());
    let ekctl = format!("ekctl --endpoints {}", server.endpoint);
    run(&format!("for n in 2 3 4 5 6 7; do {ekctl} put k $n; done; {ekctl} context add view --read-only --use")).ok();
    let preview = |args: &str| run(&format!("ekctl compaction --dry-run {args}"));
    assert!(preview("2").ok().contains("\nrevision 1 would become unreadable"));
    run(&format!("ekctl context deselect; {ekctl} compaction 3; ekctl context use view")).ok();
    let plan = "would compact revision 6\nrevisions 3 to 5 would become unreadable\n\
                revisions 6 to 7 would stay readable\n";
    assert_eq!(preview("6").ok(), plan);
    assert_eq!(preview("--keep 1").ok(), plan);
    assert_eq!(preview("--keep 4").ok(), "nothing to compact at revision 7\n");
    preview("3").exits(1).warns("already starts at 3");
    preview("8").exits(1).warns("in the future");
    run("ekctl compaction 6").warns("read-only");
    assert_eq!(run("ekctl get k --rev 3").ok(), "k\n3\n");
}
