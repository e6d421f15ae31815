//! Tests of `history` and of finding deleted keys, online and offline.

use std::io::Read;

use serde_json::json;

use super::harness::{KubernetesSandbox, json_lines};
use crate::support::etcd;
use crate::support::sandbox::EKCTL;
use crate::support::terminal::terminal;

fn check_history(sandbox: &KubernetesSandbox) {
    assert_eq!(sandbox.ctl("history k").ok(), "the key was never put\n");
    for value in ["lost", "a\nb", "a\nc"] {
        sandbox.pipe(value, "put k").ok();
    }
    sandbox.script("del k; put later 1; compact 3 --physical; snapshot save s.db");
    let compacted = "compacted at revision 3: earlier changes are not available\n";
    let start =
        format!("{compacted}\nrevision 3: PUT, version 2\na\nb\n\nrevision 4: PUT, version 3\n");
    for (line, expected) in [
        ("history k", format!("{start}a\nc\n\nrevision 5: DELETE\n")),
        ("history k --diff", format!("{start} a\n-b\n+c\n\nrevision 5: DELETE\n-a\n-c\n")),
        (
            "history none",
            format!("{compacted}key not found: it never existed, or its deletion was compacted\n"),
        ),
        ("history later", format!("{compacted}\nrevision 6: PUT, version 1\n1\n")),
    ] {
        assert_eq!(sandbox.ctl(line).ok(), expected);
        assert_eq!(sandbox.utl(&format!("{line} s.db")).ok(), expected);
    }
    for line in ["history k -w json", "history k -w k8s-json", "export --deleted --prefix k"] {
        assert_eq!(sandbox.ctl(line).ok(), sandbox.utl(&format!("{line} s.db")).ok());
    }
}

#[test]
fn ekd_and_its_snapshot_have_the_same_history() {
    check_history(&KubernetesSandbox::with_ekd(""));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_and_its_snapshot_have_the_same_history() {
    for (_, program) in etcd::servers() {
        check_history(&KubernetesSandbox::with_etcd(&program));
    }
}

#[test]
fn deleted_keys_have_their_last_value() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script(
        "put /twice 1; del /twice; put /twice 2; del /twice; put /back 3; del /back; put /back 4; \
         put /last 5; del /last; snapshot save s.db; compact 10 --physical; snapshot save c.db",
    );
    let get = |flags| sandbox.utl(&format!("get / --prefix --deleted {flags}"));
    assert_eq!(
        get("s.db").ok(),
        "# deleted at revision 10, last written at revision 9\n/last\n5\n\
         # deleted at revision 5, last written at revision 4\n/twice\n2\n"
    );
    assert_eq!(get("s.db --rev 7 --print-value-only").ok(), "3\n2\n");
    assert_eq!(get("s.db --sort-by MODIFY --limit 1 --print-value-only").ok(), "2\n");
    assert_eq!(get("s.db --count-only").ok(), "2\n");
    assert_eq!(json_lines(&get("s.db -w ndjson").ok())[1]["deleted_revision"], json!(5));
    assert_eq!(get("c.db").warns("compacted").ok(), "");
}

#[test]
fn a_terminal_gets_escaped_values_and_says_what_it_waits_for() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let screen = |line: &str| {
        let (mut person, program) = terminal();
        let status = sandbox
            .command(EKCTL.as_ref(), line)
            .args([
                "--command-timeout=60s",
                "--dial-timeout=60s",
                "--endpoints",
                sandbox.endpoint(),
            ])
            .stdout(program.try_clone().unwrap())
            .stderr(program)
            .status();
        assert!(status.unwrap().success());
        let mut bytes = Vec::new();
        // Linux ends the output of a closed terminal with an error.
        let _ = person.read_to_end(&mut bytes);
        String::from_utf8(bytes).unwrap()
    };
    sandbox.script("put k a; put k \x1b[2J");
    assert!(sandbox.ctl("history k --decode=false").ok().ends_with("\n\x1b[2J\n"));
    for text in [screen("history k"), screen("history k --diff"), sandbox.ctl("history k").ok()] {
        assert!(text.contains("\\u{1b}[2J") && !text.contains('\x1b'), "{text:?}");
    }
    assert!(screen("top --watch 10ms").starts_with("Counting writes for 10ms."));
}
