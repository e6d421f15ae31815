//! Tests of what the commands ask on a terminal.

use std::io::{Read, Write};
use std::process::Stdio;
use std::time::Duration;

use serde_json::json;

use crate::editing::harness::EmbeddedServer;
use crate::editing::kubernetes::objects::{CLAIM, put_claim, put_volume};
use crate::support::terminal::terminal;

/// Waits for `prompt`, and types the result of `answer`. Returns the screen and the exit code.
pub(crate) fn converse(
    cluster: &EmbeddedServer,
    script: &str,
    prompt: &str,
    answer: &dyn Fn() -> &'static str,
) -> (String, i32) {
    let (mut user, program) = terminal();
    let input = program.try_clone().unwrap();
    let mut child =
        cluster.command(script).stdin(input).stderr(program).stdout(Stdio::null()).spawn().unwrap();
    let (mut screen, mut byte) = (String::new(), [0]);
    while !screen.ends_with(prompt) {
        assert!(user.read_exact(&mut byte).is_ok(), "no prompt in {screen}");
        screen.push(byte[0].into());
    }
    user.write_all(answer().as_bytes()).unwrap();
    // The read ends with an error when the command exits and closes the terminal.
    let mut rest = Vec::new();
    let _ = user.read_to_end(&mut rest);
    screen += &String::from_utf8_lossy(&rest);
    (screen.replace('\r', ""), child.wait().unwrap().code().unwrap())
}

#[test]
fn lone_listen_url_gets_a_hint_on_a_terminal() {
    let script = "ekd --listen-client-urls http://127.0.0.1:0";
    assert_eq!(converse(&EmbeddedServer::with(""), script, "both flags with --port", &|| "").1, 1);
}

#[test]
fn prompt_names_the_context_the_range_and_the_keys() {
    let pairs = "/app/1=x /app/2=x /app/3=x /app/4=x /apple=x /apps=x";
    let cluster = EmbeddedServer::with(pairs);
    let endpoint = cluster.server.endpoint();
    cluster.ok(&format!("unset ETCDCTL_ENDPOINTS; ekctl context add prod --endpoints {endpoint}; ekctl context use prod"));
    for command in ["del /app", "mv /app /b", "cp /app /b", "revert /app --rev 1 --force"] {
        let script = format!("unset ETCDCTL_ENDPOINTS; ekctl {command} --prefix");
        let (screen, code) = converse(&cluster, &script, "[y/N] ", &|| "\n");
        for part in [&format!("context prod ({endpoint})"), "prefix \"/app\"", "le\n  and 1 more\n"]
        {
            assert!(screen.contains(part), "expected {part:?} in {screen}");
        }
        assert_eq!(code, 5);
    }
    assert_eq!(cluster.state(), pairs);
}

#[test]
fn changes_and_a_compaction_during_the_prompt_are_safe() {
    for (command, expected) in [
        ("mv a b --overwrite", "a1=new a3=y a9=new b3=new b4=y b5=y"),
        ("cp a b --overwrite", "a1=new a3=y a4=y a5=y a9=new b1=y b2=y b3=new b4=y b5=y"),
        ("revert a --rev 5", "a1=new a3=x a4=x a9=new b3=new"),
    ] {
        let cluster = EmbeddedServer::with("a1=x a2=x a3=x a4=x");
        cluster.ok("echo '{a1: y, a2: y, a3: y, a4: y, a5: y}' | ekctl import --overwrite; ekctl put a6 y --ttl 1h");
        let interfere = || {
            cluster.server.advance_leases(Duration::from_secs(3600)).unwrap();
            cluster.ok("echo '{a1: new, a9: new, b3: new}' | ekctl import --overwrite; ekctl del a2; ekctl compaction 10");
            "y\n"
        };
        assert_eq!(
            converse(&cluster, &format!("ekctl {command} --prefix"), "[y/N] ", &interfere).1,
            7
        );
        assert_eq!(cluster.state(), expected, "{command}");
    }
}

#[test]
fn revert_does_not_delete_a_key_that_changed_during_the_prompt() {
    let cluster = EmbeddedServer::with("a1=x a2=x a3=x");
    let interfere = || {
        cluster.ok("ekctl put a2 new");
        "y\n"
    };
    assert_eq!(converse(&cluster, "ekctl revert a --prefix --rev 2", "[y/N] ", &interfere).1, 7);
    assert_eq!(cluster.state(), "a1=x a2=new");
}

#[test]
fn summary_reflects_what_another_client_did_during_the_prompt() {
    let cluster = EmbeddedServer::with("a1=x a2=x");
    let interfere = || {
        cluster.ok("ekctl mv a1 b1; ekctl put a3 y");
        "y\n"
    };
    let (screen, code) = converse(&cluster, "ekctl mv a b --prefix >&2", "[y/N] ", &interfere);
    assert_eq!(code, 0);
    for part in ["Moved: 1 new, 0 overwritten, 1 deleted, 1 unchanged", "keys were not moved"] {
        assert!(screen.contains(part), "expected {part:?} in {screen}");
    }
    assert_eq!(cluster.state(), "a3=y b1=x b2=x");
}

#[test]
fn put_and_txn_say_what_they_wait_for() {
    let cluster = EmbeddedServer::with("");
    assert_eq!(converse(&cluster, "ekctl put a", "Ctrl-D", &|| "x\n\x04").1, 0);
    assert_eq!(converse(&cluster, "ekctl txn", "an empty line", &|| "\nput b y\n\n\n").1, 0);
    assert_eq!(cluster.state(), "a=x\n b=y");
}

#[test]
fn prompt_starts_with_risks_and_deletions() {
    let cluster = EmbeddedServer::with("/registry/configmaps/n/a=x");
    cluster.ok("ekctl export > old; ekctl put /registry/configmaps/n/a y; ekctl put /registry/z x --ttl 1h");
    for path in ["pods/n/a", "pods/n/b", "secrets/n/a"] {
        cluster.put_object(path, "Any", json!({}));
    }
    cluster.put_object("jobs/n/a", "Job", json!({"metadata": {"finalizers": ["f"]}}));
    for command in ["ekctl revert --rev 2", "cat old | ekctl import --prune"] {
        let (screen, code) =
            converse(&cluster, &format!("{command} --prefix / --force"), "[y/N] ", &|| "\n");
        let positions = [
            "on a live lease",
            "\nDelete 4 keys (pods: 2, secrets: 1, other: 1):\n  - /registry/pods/n/a\n",
            "\nSkip 1 key (jobs: 1) as unsafe:\n  ! /registry/jobs/n/a (the object would be removed",
            "\nOverwrite 1 key (configmaps: 1):\n",
        ]
        .map(|part| screen.find(part).unwrap_or_else(|| panic!("expected {part:?} in {screen}")));
        assert!(positions.is_sorted(), "{screen}");
        assert_eq!(code, 5);
    }
}

#[test]
fn prompt_names_other_resources_before_events() {
    let events = (0..6).map(|index| format!("/registry/events/n/{index}=x "));
    let pods = (0..6).map(|index| format!("/registry/pods/n/{index}=x "));
    let cluster =
        EmbeddedServer::with(&(events.chain(pods).collect::<String>() + "/registry/secrets/n/a=x"));
    let (screen, _) =
        converse(&cluster, "ekctl revert --namespace n --rev 1 --force", "[y/N] ", &|| "\n");
    assert!(screen.contains("pods/n/3\n  - /registry/secrets/n/a\n  and 8 more"), "{screen}");
    let (screen, _) = converse(&cluster, "ekctl del --namespace n", "[y/N] ", &|| "\n");
    assert!(screen.contains("pods/n/3\n  /registry/secrets/n/a\n  and 8 more"), "{screen}");
}

#[test]
fn piped_import_asks_about_a_retired_key() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekctl put /registry/secrets/n/a k8s:enc:aescbc:v1:key2:x");
    let import =
        "echo '{first: x, /registry/secrets/n/b: \"k8s:enc:aescbc:v1:key1:x\"}' | ekctl import";
    let (screen, code) = converse(&cluster, import, "[y/N] ", &|| "n\n");
    assert!(screen.contains("aescbc:key1"), "{screen}");
    assert_eq!((code, cluster.revision()), (5, 2));
    assert_eq!(converse(&cluster, import, "[y/N] ", &|| "y\n").1, 0);
    assert!(cluster.state().contains("key1"));
}

#[test]
fn object_that_gets_a_finalizer_during_the_prompt_stays() {
    for command in ["revert --prefix / --from old", "import old --overwrite"] {
        let cluster = EmbeddedServer::with("");
        let put = |metadata| cluster.put_object("pods/n/a", "Pod", json!({"metadata": metadata}));
        put(json!({"uid": "old"}));
        // The encrypted value makes `import` ask.
        cluster.ok("ekctl put /registry/secrets/n/a k8s:enc:aescbc:v1:key1:x; ekctl export > old
            ekctl del /registry/secrets/n/a");
        put(json!({"uid": "new"}));
        let interfere = || {
            put(json!({"uid": "new", "finalizers": ["f"]}));
            "y\n"
        };
        assert_eq!(converse(&cluster, &format!("ekctl {command}"), "[y/N] ", &interfere).1, 7);
        assert!(cluster.state().contains("finalizers"), "{command}");
    }
}

#[test]
fn volume_is_skipped_if_its_claim_is_created_again_during_the_prompt() {
    for command in ["revert --prefix / --from old", "import old --overwrite"] {
        let cluster = EmbeddedServer::with("");
        put_claim(&cluster, json!({"uid": "first"}));
        put_volume(&cluster, "first", "Delete");
        // The encrypted value makes `import` ask.
        cluster.ok(&format!(
            "ekctl put /registry/secrets/n/a k8s:enc:aescbc:v1:key1:x; ekctl export > old
            ekctl del /registry/secrets/n/a; ekctl del /registry/{CLAIM}"
        ));
        put_volume(&cluster, "first", "Retain");
        let interfere = || {
            put_claim(&cluster, json!({"uid": "second"}));
            "y\n"
        };
        assert_eq!(converse(&cluster, &format!("ekctl {command}"), "[y/N] ", &interfere).1, 7);
        let state = cluster.state();
        assert!(state.contains("second") && state.contains("Retain"), "{command}: {state}");
    }
}

#[test]
fn diffs_hide_managed_fields_only_on_a_terminal() {
    let cluster = EmbeddedServer::with("");
    for version in ["one", "two"] {
        let fields = json!({"metadata": {"managedFields": [version]}, "spec": version});
        cluster.put_object("pods/n/a", "Pod", fields);
    }
    cluster.ok("ekctl snapshot save a.db");
    for command in [
        "ekctl diff --rev-a 2 --values",
        "ekutl diff --rev-a 2 --values a.db",
        "ekctl history /registry/pods/n/a --diff --decode",
        "ekutl history /registry/pods/n/a --diff a.db",
        "ekctl revert --resource pods --rev 2 --dry-run --values",
    ] {
        let (screen, _) = converse(&cluster, &format!("{command} >&2"), "", &|| "");
        assert!(screen.contains("+spec: ") && !screen.contains("managedFields"), "{screen}");
        assert!(cluster.ok(&format!("{command} || true")).contains("managedFields"), "{command}");
    }
}

#[test]
fn empty_prefix_names_the_whole_cluster() {
    let cluster = EmbeddedServer::with("/app/1=x /other=x");
    cluster.ok("echo '/app/1: y' > app.yaml");
    for (command, warning, prompt) in [
        (
            "import --prune --prefix= app.yaml",
            "--prune covers the whole cluster",
            "Make the whole cluster match",
        ),
        (
            "import --prune '' --prefix app.yaml",
            "--prune covers the whole cluster",
            "Make the whole cluster match",
        ),
        (
            "revert --prefix /app/ --prefix '' --rev 2",
            "the revert covers the whole cluster",
            "Revert the whole cluster to",
        ),
        (
            "revert --prefix '' --exclude /app/ --rev 1",
            "the revert covers the whole cluster except \"/app/\"",
            "Revert the whole cluster except \"/app/\" to",
        ),
        (
            "revert --prefix '' --glob '/*' --from app.yaml",
            r#"the revert covers all of the glob "/*""#,
            "Revert glob",
        ),
    ] {
        let (screen, code) =
            converse(&cluster, &format!("NO_COLOR=1 ekctl {command} --force"), "[y/N] ", &|| "\n");
        let start = format!("warning: the prefix is empty, so {warning}\n");
        assert!(screen.starts_with(&start) && screen.contains(prompt) && code == 5, "{screen}");
    }
    assert_eq!(cluster.state(), "/app/1=x /other=x");
}
