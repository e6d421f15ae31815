//! Resuming `make-mirror`, and restores of its destination.

use std::path::Path;

use etcdkit::server::embedded::Server as Embedded;

use crate::support::process::{Server, wait_until};
use crate::support::sandbox;
use crate::support::shell::bash;
use crate::support::sweep;

/// Runs a script next to `ekd`, and returns its stdout. `mirror` starts a mirror from `a/` to `b/`.
/// `stop` ends that mirror, and prints its exit status and its stderr.
fn with_server(script: &str) -> String {
    let functions = r#"
mirror() { ekctl make-mirror $ETCD_ENDPOINT --prefix a/ --dest-prefix b/ "$@" >/dev/null 2>log & }
stop() { kill $!; wait $!; echo "exit $?"; cat log; }
put() { ekctl put $1 v >/dev/null; }
await() { ekctl watch $1 --initial --count 1 >/dev/null; }
"#;
    let home = tempfile::tempdir().unwrap();
    std::fs::write(home.path().join("script"), format!("{functions}{script}")).unwrap();
    bash(home.path(), "ekd run -- timeout 120 bash script")
}

/// Only a requested progress notification can move the mirror past revision 4, which is outside its prefix.
#[test]
fn stopped_mirror_resumes_after_a_compaction_of_other_keys() {
    let output = with_server(
        r#"put a/1; mirror; await b/1; put other; stop >/dev/null
for pause in 2 4 8 16; do
    mirror --rev 3; sleep $pause; stop >stopped
    grep -q 'rev 5' stopped && break
done
cat stopped
ekctl compaction 4 >/dev/null; ekctl del a/1 >/dev/null; put a/2
mirror --rev 5; await b/2; stop >/dev/null
ekctl get b/ --prefix --keys-only"#,
    );
    assert_eq!(output, "exit 143\nnote: --rev 5 resumes the mirror from here\nb/2\n\n");
}

#[test]
fn revision_ahead_of_the_source_is_refused() {
    let output = with_server(r#"put a/1; mirror --rev 4; wait $!; echo "exit $?"; cat log"#);
    let error = "exit 128\nError: the source is only at revision 2, so the mirror would skip every \
                 change before revision 4\nhint: if the source was restored, run the mirror without --rev";
    assert!(output.starts_with(error), "{output}");
}

#[test]
fn mirror_into_its_own_source_is_refused() {
    let output = with_server(
        r#"put a/1; other=${ETCD_ENDPOINT/127.0.0.1/localhost}
for flags in "" "--prefix a/" "--prefix a/ --dest-prefix a/copy/" "--dest-prefix b/"; do
    ekctl make-mirror $other $flags 2>log; echo $? $(grep -c "own cluster" log)
done
ekctl get a/1 -w fields | grep '"Revision"'; ekctl lease list"#,
    );
    assert_eq!(output, format!("{}\"Revision\" : 2\nfound 0 leases\n", "128 1\n".repeat(4)));
}

#[test]
fn changes_by_another_client_are_not_a_restore() {
    let output = with_server(
        r#"compact() { ekctl compaction $(ekctl get x -w fields | sed -n 's/"Revision" : //p') >/dev/null; }
put a/1; mirror; await b/1
ekctl del b/1 >/dev/null; put a/2; await b/2
put b/2; compact; put a/3; await b/3; stop"#,
    );
    assert!(output.starts_with("exit 143\n"), "{output}");
}

#[test]
fn destination_user_needs_no_read_permission() {
    let output = with_server(
        r#"set -e
{ ekctl user add root:pw; ekctl user add copy:pw; ekctl role add copy; ekctl user grant-role copy copy
ekctl role grant-permission copy write b/ --prefix; ekctl auth enable; } >/dev/null
set +e
export ETCDCTL_USER=root:pw
mirror --dest-user copy:pw; for n in 1 2 3; do put a/$n; await b/$n; done; stop"#,
    );
    assert!(output.starts_with("exit 143\nnote: the user cannot read the destination"), "{output}");
}

/// Restores `backup.db` with a revision bump. Every restore has the same cluster ID.
fn restored(home: &Path, name: &str, port: u16) -> Embedded {
    bash(
        home,
        &format!(
            "ekutl snapshot restore backup.db --data-dir {name} --bump-revision 1000 --mark-compacted"
        ),
    );
    Embedded::builder().data_dir(home.join(name)).port(port).start().unwrap()
}

#[test]
fn destination_that_lost_a_write_ends_the_mirror() {
    let cases = [
        ("ekctl put new 1", ":", "new"),
        ("ekctl put old 2", "ekctl put old 3", "old"),
        (
            "ekctl del old; for n in {1..9}; do ekctl lock job true; done",
            "ekctl put other 1",
            "old",
        ),
        ("ekctl put new 1; ekctl put brief 1; ekctl del brief", "ekctl put other 1", "new"),
    ];
    for (lost, later, key) in sweep::choose(cases, |(_, _, key)| [(*key).to_owned()]) {
        let scratch = tempfile::tempdir().unwrap();
        let home = scratch.path();
        let run = |server: &Embedded, script: &str| {
            bash(home, &format!("export ETCDCTL_ENDPOINTS={}; {script}", server.endpoint()))
        };
        let source = Embedded::start().unwrap();
        run(&source, "ekctl snapshot save backup.db; ekctl put old 1");
        let destination = restored(home, "first", 0);
        let port = destination.endpoint().rsplit(':').next().unwrap().parse().unwrap();
        let mut command = sandbox::tool(home, "ekctl");
        command.args(["--endpoints", source.endpoint(), "make-mirror", destination.endpoint()]);
        let mut mirror = Server::spawn(&mut command, String::new(), home.join("log"));
        run(
            &destination,
            "ekctl watch old --initial --count 1; rm backup.db; ekctl snapshot save backup.db",
        );

        // Once the marker arrives, the mirror has seen the replies to the earlier writes.
        run(&source, &format!("{lost}; ekctl put marker 1; ekctl del marker"));
        run(&destination, "ekctl watch marker --rev 1002 --count 2");
        destination.stop().unwrap();
        let _destination = restored(home, "second", port);
        run(&source, later);
        let status = wait_until("the mirror exits", || mirror.child.try_wait().unwrap());
        let log = mirror.read_log();
        assert!(log.contains(&format!("it has lost the mirror's last change to {key:?}")), "{log}");
        assert_eq!(status.code(), Some(1));
    }
}

#[test]
fn own_request_limit_is_not_blamed_on_the_destination() {
    let output = with_server(
        r#"ekctl put a/1 $(printf %02000d 0) >/dev/null
mirror --max-request-bytes 1000; wait $!; grep hint log
mirror --max-request-bytes 3000; await b/1; stop >/dev/null"#,
    );
    let advice = "2000 bytes; this is ekctl's own limit, so run the mirror with a higher --max-request-bytes\n";
    assert!(output.ends_with(advice), "{output}");
}

#[test]
fn own_response_limit_is_named() {
    let output = with_server(
        r#"ekctl put a/1 $(printf %02000d 0) >/dev/null
mirror --max-recv-bytes 1000; wait $!; grep hint log
mirror --max-recv-bytes 3000; await b/1; stop >/dev/null"#,
    );
    assert_eq!(output, "hint: this is the client's limit; raise it with --max-recv-bytes\n");
}
