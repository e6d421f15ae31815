//! A slip in a script does not change the cluster of the current context.

use super::harness::Home;

fn production() -> Home {
    let home = Home::with_server(&[]);
    home.ok("ekctl context add prod --endpoints $ETCDCTL_ENDPOINTS --use");
    home
}

#[test]
fn empty_endpoints_only_read_the_current_context() {
    let home = production();
    let run = |line: &str| home.run(&format!("export ETCDCTL_ENDPOINTS=; {line}"));
    let warning = "warning: ETCDCTL_ENDPOINTS is empty; reads go to the current context prod\n";
    let refusal = "Error: with an empty ETCDCTL_ENDPOINTS, context prod is read-only, so the Put \
                   request was not sent\n\
                   hint: give the variable a value, unset it, or name a context with --context\n";
    assert_eq!(run("ekctl put /app/port 1").exits(1).stderr, format!("{warning}{refusal}"));
    for change in [
        "ekctl del /app/port --context ''",
        "ETCDCTL_CONTEXT= ekctl mv /app/port b",
        "ekctl lock job -- true",
        "ekctl user add a:b",
        "ekctl compaction 2",
        "ekctl defrag",
    ] {
        run(change).exits(1).warns("was not sent");
    }
    let read = run("ekctl get /app/port");
    assert_eq!((&*read.stdout, &*read.stderr, read.code), ("/app/port\n8080\n", warning, 0));
    assert_eq!(run("ekctl --context prod put a b").exits(0).stderr, "");
    assert_eq!(run("ETCDCTL_CONTEXT=prod ekctl put a b").exits(0).stderr, "");
}

#[test]
fn empty_target_does_not_change_the_current_context() {
    let home = production();
    let run =
        |line: &str| home.run(&format!("url=$ETCDCTL_ENDPOINTS; unset ETCDCTL_ENDPOINTS; {line}"));
    for (ekctl, empty) in [
        ("ekctl --context ''", "--context"),
        ("ETCDCTL_CONTEXT=prod ekctl --context ''", "--context"),
        ("ETCDCTL_CONTEXT= ekctl", "ETCDCTL_CONTEXT"),
        ("ETCDCTL_POD= ekctl", "ETCDCTL_POD"),
        ("ETCDCTL_CONTAINER= ekctl", "ETCDCTL_CONTAINER"),
        ("ETCDCTL_DISCOVERY_SRV= ekctl", "ETCDCTL_DISCOVERY_SRV"),
    ] {
        let refusal = format!("with an empty {empty}, context prod is read-only");
        run(&format!("{ekctl} del /app/port")).exits(1).warns(&refusal);
        assert_eq!(run(&format!("{ekctl} get /app/port")).warns(empty).ok(), "/app/port\n8080\n");
        // Templates set empty values beside the real target.
        run(&format!("{ekctl} --endpoints $url put a b")).ok();
    }
    for flag in ["--pod", "--container"] {
        run(&format!("ekctl {flag} '' del /app/port")).exits(128);
    }
    assert_eq!(run("ETCDCTL_POD= ETCDCTL_CONTEXT=prod ekctl put a b").exits(0).stderr, "");
}

#[test]
fn only_an_override_by_another_value_gets_a_note() {
    let home = production();
    for line in [
        "ekctl --endpoints $ETCDCTL_ENDPOINTS",
        "ekctl --context prod",
        "ETCDCTL_COMMAND_TIMEOUT=60s ekctl --command-timeout 1m",
        "ETCDCTL_COMMAND_TIMEOUT= ekctl --command-timeout 1m",
    ] {
        assert_eq!(home.on_terminal(200, &format!("{line} get k >/dev/null"), ""), "", "{line}");
    }
    let line = "ETCDCTL_COMMAND_TIMEOUT=61s ETCDCTL_DIAL_TIMEOUT=61s ekctl --command-timeout 1m \
                --dial-timeout 1m get k >/dev/null";
    assert_eq!(home.run(line).exits(0).stderr, "");
    let screen = home.on_terminal(200, &format!("NO_COLOR=1 {line}"), "");
    assert_eq!(screen.lines().count(), 1, "{screen}");
    for part in ["note: --", " override ", "ETCDCTL_COMMAND_TIMEOUT", "ETCDCTL_DIAL_TIMEOUT"] {
        assert!(screen.contains(part), "{screen}");
    }
}

#[test]
fn misspelled_target_does_not_change_the_current_context() {
    let home = production();
    let run = |line: &str| home.run(&format!("unset ETCDCTL_ENDPOINTS; {line}"));
    for variable in ["ETCDCTL_ENDPOINT", "ETCDCTL_CONTEX", "EKCTL_ENDPOINTS"] {
        run(&format!("{variable}=staging ekctl del /app/ --prefix")).exits(1).warns("was not sent");
        let read = run(&format!("{variable}=staging ekctl get /app/port"));
        assert_eq!(read.warns("reads go to the current context prod").ok(), "/app/port\n8080\n");
        run(&format!("{variable}=staging ekctl --context prod put a b")).exits(0);
    }
    run("ETCDCTL_API=3 ETCD_ENDPOINT=application ekctl put a b").exits(0);
}

#[test]
fn backup_is_refused_unless_the_misspelled_variable_names_the_context() {
    let home = production();
    home.ok("ekctl context add guarded --endpoints $ETCDCTL_ENDPOINTS --read-only");
    let run =
        |line: &str| home.run(&format!("url=$ETCDCTL_ENDPOINTS; unset ETCDCTL_ENDPOINTS; {line}"));
    run("ETCDCTL_ENDPOINT=$url ekctl put a b; ETCDCTL_CONTEX=prod ekctl put a b").exits(0);
    for context in ["prod", "guarded"] {
        run(&format!("ekctl context use {context}")).exits(0);
        for backup in ["snapshot save saved", "backup run saved --once"] {
            for value in ["ENDPOINT=127.0.0.1:1", "ENDPOINT=$url,127.0.0.1:1"] {
                run(&format!("ETCDCTL_{value} ekctl {backup}")).exits(1).warns("nothing was saved");
            }
            assert!(!home.path("saved").exists());
            for value in ["ENDPOINT=$url", "ENDPOINT=", "POD="] {
                run(&format!("ETCDCTL_{value} ekctl {backup}; rm -r saved")).exits(0);
            }
        }
    }
}

#[test]
fn change_refuses_input_that_it_would_drop() {
    let home = production();
    let revision = || home.ok("ekctl get /app/port -w json");
    let before = revision();
    for (line, error) in [
        ("put /app/port back at noon", "unexpected extra arguments: \"at\" \"noon\""),
        ("put /app/port -- -1 --if-absent", "a flag after -- has no effect"),
        ("put /app/port 1 --ttl 5m --ttl 1h", "--ttl is repeated"),
        ("put /app/port 1 --if-rev 9 --if-rev 2", "--if-rev is repeated"),
        ("lock job --wait 1s --wait 1h -- true", "--wait is repeated"),
        ("compaction --keep 9 --keep 0", "--keep is repeated"),
        ("defrag --cluster false", "unexpected extra arguments"),
        ("defrag .", "run `ekutl defrag .`"),
        ("role grant-permission r read a b c", "unexpected extra arguments: \"c\""),
        ("role revoke-permission r '' b", "unexpected extra arguments: \"b\""),
        ("user add a --no-password --new-user-password b", "not both"),
        ("snapshot save a.db --compress gzip --compress zstd", "--compress is repeated"),
    ] {
        home.run(&format!("ekctl {line}")).exits(128).warns(error);
    }
    assert_eq!(revision(), before);
    for line in [
        "put k v --ttl 5m --ttl 5m",
        "put k v --command-timeout 1s --command-timeout 1m",
        "--context other --context prod put k v",
        "endpoint health --cluster true",
    ] {
        home.ok(&format!("ekctl {line}"));
    }
}

#[test]
fn empty_context_keeps_the_endpoints_of_the_variable() {
    // The warning shows the endpoint, and the format ends the command before it connects.
    let line = "ETCDCTL_ENDPOINTS=u:p@127.0.0.1:1 ekctl --context '' get a -w none";
    Home::new().run(line).exits(4).warns("endpoint 127.0.0.1:1 has");
}

#[test]
fn lock_refuses_the_cluster_flag_of_a_client() {
    let (home, staging) = (production(), Home::with_server(&[]));
    home.ok(&format!("ekctl context add staging --endpoints {}", staging.endpoint()));
    let run = |line: &str| home.run(&format!("unset ETCDCTL_ENDPOINTS; {line}"));
    let for_command = "ekctl lock --ttl 60 job -- ekctl --context staging put k 'a b'";
    let for_lock = "ekctl lock --ttl 60 job --context staging -- ekctl put k 'a b'";
    assert_eq!(
        run(&for_command.replace(" -- ", " ")).exits(128).stderr,
        format!(
            "Error: --context could be meant for lock or for its command\n\
             hint: for the command, run:\n  {for_command}\n\
             hint: for lock, run:\n  {for_lock}\n"
        )
    );
    run("ekctl lock job ekctl del /a/ --prefix").warns("and -- before the command");
    for (line, changed) in [(for_command, &staging), (for_lock, &home)] {
        assert_eq!(changed.ok("ekctl get k"), "");
        assert_eq!(run(line).exits(0).stderr, "");
        assert_eq!(changed.ok("ekctl get k"), "k\na b\n");
    }
    for command in [
        "./kubectl get pods --context=staging",
        "./etcdctl --endpoints http://u:canary@127.0.0.1:1 --user=u:canary user add v:canary",
        "ekctl --password canary= --context staging -- get k",
    ] {
        let got = run(&format!("ekctl lock job {command}")).exits(128).warns("could be meant");
        assert!(!got.stderr.contains("canary"), "{got:?}");
    }
}

#[test]
fn lock_takes_no_flag_from_its_command() {
    let home = production();
    for (words, flags) in [
        ("a --wait 10m -wjson --password=canary", "--wait, -w and --password"),
        ("a -- b", "--"),
        ("-h db", "-h"),
        ("--debug", "--debug"),
    ] {
        let got = home.run(&format!("ekctl lock job echo {words}")).exits(128);
        assert!(got.stderr.starts_with(&format!("Error: {flags} could be meant")), "{got:?}");
        assert!(got.stdout.is_empty() && !got.stderr.contains("canary"), "{got:?}");
    }
    for line in [
        "ekctl lock job --ttl 60 echo a",
        "ekctl lock ls job -w json",
        "exec -a etcdctl ekctl lock job echo --ttl 60",
    ] {
        assert_eq!(home.run(line).exits(0).stderr, "", "{line}");
    }
}

#[test]
fn other_commands_pass_on_every_flag_or_run_nothing() {
    let home = production();
    assert_eq!(home.ok("ekd run echo --port 0 -h"), "--port 0 -h\n");
    for line in [
        "ekd run --port 0 touch ran",
        "ekd run touch --port 0 -- touch ran",
        "ekd cluster touch ran",
    ] {
        let got = home.run(&format!("timeout 60 {line}"));
        assert!(![0, 124].contains(&got.code) && !home.path("ran").exists(), "{line}: {got:?}");
    }
}
