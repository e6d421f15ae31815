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
    for (ekctl, empty) in [
        ("ekctl --context ''", "--context"),
        ("ETCDCTL_CONTEXT= ekctl", "ETCDCTL_CONTEXT"),
        ("ETCDCTL_POD= ekctl", "ETCDCTL_POD"),
    ] {
        let stderr =
            |line| home.run(&format!("unset ETCDCTL_ENDPOINTS; {ekctl} {line}")).exits(0).stderr;
        let note = format!("note: {empty} is empty, so this change goes to context prod\n");
        assert_eq!(stderr("lock job -- true"), note);
        assert_eq!(stderr("get /app/port"), "");
    }
}

#[test]
fn empty_context_keeps_the_endpoints_of_the_variable() {
    Home::new().run("ekctl --context '' get a").warns("unix:absent");
}
