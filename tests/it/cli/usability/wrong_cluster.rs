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
    run("ETCDCTL_CONTEXT=prod ekctl put a b").warns("goes to context prod").ok();
}

#[test]
fn change_names_the_context_that_an_empty_value_selected() {
    let home = production();
    for (ekctl, empty, warning) in [
        ("ekctl --context ''", "--context", "warning: --context has an empty value\n"),
        ("ETCDCTL_CONTEXT= ekctl", "ETCDCTL_CONTEXT", ""),
        ("ETCDCTL_POD= ekctl", "ETCDCTL_POD", ""),
    ] {
        let stderr =
            |line| home.run(&format!("unset ETCDCTL_ENDPOINTS; {ekctl} {line}")).exits(0).stderr;
        let note =
            format!("{warning}note: {empty} is empty, so this change goes to context prod\n");
        assert_eq!(stderr("lock job -- true"), note);
        assert_eq!(stderr("get /app/port"), warning);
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
            "Error: --context could select the cluster of the lock or of its command\n\
             hint: to pass it to the command, run:\n  {for_command}\n\
             hint: to use it only for the lock, run:\n  {for_lock}\n\
             hint: to use one cluster for both, pass the flag on each side of --\n"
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
        let got = run(&format!("ekctl lock job {command}")).exits(128).warns("could select");
        assert!(!got.stderr.contains("canary"), "{got:?}");
    }
}

#[test]
fn lock_warns_about_each_flag_that_it_takes() {
    let home = production();
    let warning = |flag| {
        format!(
            "warning: lock takes {flag}, so echo does not get it\n\
             hint: put the flags of lock first, and -- before the command\n"
        )
    };
    let got = home.run("ekctl lock job echo a --wait 10m -wjson --password=canary -- b").exits(0);
    assert_eq!(got.stdout, "a b\n");
    assert_eq!(got.stderr, ["--wait", "-w", "--password", "--"].map(warning).concat());
    assert_eq!(home.run("ekctl lock job echo -h db").stderr, warning("-h"));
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
