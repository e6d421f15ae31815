//! Resuming `make-mirror`.

use crate::support::shell::bash;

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
    bash(home.path(), "ekd run --watch-progress-notify-interval 100ms -- timeout 120 bash script")
}

/// Only a progress notification can move the mirror past revision 4, which is outside its prefix.
#[test]
fn stopped_mirror_resumes_after_a_compaction_of_other_keys() {
    let output = with_server(
        r#"put a/1; mirror; await b/1; put other; stop >/dev/null
for pause in 0.5 1 2 4 8 16; do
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
fn revision_ahead_of_the_source_causes_a_warning() {
    let output =
        with_server("put a/1; mirror --rev 4; until grep -qs hint log; do sleep 0.1; done; stop");
    let warning = "warning: the source is only at revision 2, so the mirror skips every change \
                   before revision 4\nhint: if the source was restored, run the mirror without --rev";
    assert!(output.contains(warning), "{output}");
}
