//! The reports on recorded incidents. The fixtures' README says what really happened.

use std::fs;
use std::io::Read;
use std::path::Path;

use serde_json::Value;

use super::harness::{recorded, report, rows};
use crate::support::fixtures::fixture;
use crate::support::sandbox::{run, tool};
use crate::support::terminal::terminal;

const LEADERS: [(&str, &str); 7] = [
    ("3.4-failover", "m2 2 startup, m3 4 election, m1 5 handover"),
    ("3.5-failover", "m3 2 startup, m1 3 election, m2 4 handover"),
    ("3.7-failover", "m2 2 startup, m1 3 election, m3 4 handover"),
    ("3.5-pause", "m3 2 startup, m1 3 election, m3 4 election"),
    ("3.5-disk", "m1 2 startup, m2 3 election"),
    ("3.5-partition", "m2 2 startup, m3 3 election"),
    ("3.5-crashes", "m2 2 startup"),
];

fn output(incident: &str, format: &str) -> String {
    run(&fixture("server-logs").join(incident), "ekutl", &["logs", ".", "--all", "-w", format]).ok()
}

fn json(incident: &str) -> Value {
    output(incident, "json").parse().unwrap()
}

#[test]
fn leaders_are_right_and_only_a_slow_disk_is_blamed() {
    for (incident, leaders) in LEADERS {
        assert_eq!(rows(&json(incident)["leaders"], "name term change").join(", "), leaders);
        assert_eq!(
            output(incident, "simple").contains("disk"),
            incident == "3.5-disk",
            "{incident}"
        );
    }
}

#[test]
fn a_failover_shows_the_kill_and_the_lists() {
    for (version, lister, killed) in [("3.4", "m3", "m2"), ("3.5", "m1", "m3"), ("3.7", "m3", "m2")]
    {
        let report = json(&format!("{version}-failover"));
        let problems = rows(&report["problems"], "kind member peer ended");
        assert_eq!(problems[0], format!("unlogged-stop {killed} ended"));
        // The planned restart of another member is no problem.
        let unreachable =
            Vec::from_iter(problems.iter().filter(|it| it.starts_with("unreachable")));
        assert_eq!(unreachable.len(), 2, "{problems:?}");
        assert!(unreachable.iter().all(|it| it.ends_with(&format!("{killed} ended"))));
        // One read waited for the election, and failed when the leader changed.
        assert_eq!(rows(&report["slowRequests"]["members"], "waited failed"), ["1 1"]);
        let clients = if version == "3.4" { "[]" } else { r#"["127.0.0.1"]"# };
        assert_eq!(
            rows(&report["slowRequests"]["expensive"], "member prefix count maxKeys clients"),
            [format!("{lister} /registry/pods/ 8 12000 {clients}")]
        );
        assert!(!rows(&report["events"], "kind").contains(&"added".to_owned()));
    }
}

#[test]
fn five_failed_starts_are_explained() {
    let report = report(recorded("3.5-crashes/m3"));
    let expected = [
        "damaged-database failed-start false",
        "missing-database failed-start false",
        "already-bootstrapped failed-start false",
        "lost-entries failed-start false",
        "cluster-id-mismatch running true",
    ];
    assert_eq!(rows(&report["problems"], "kind phase ended sinceLastStart")[..5], expected);
    assert_eq!(rows(&report["problems"], "count")[..4], ["1"; 4]);
    assert_eq!(report["members"][0]["lastStart"]["ready"], Value::Null);
    assert_eq!(report["lines"]["other"], 0);
}

#[test]
fn a_partition_ends() {
    let problems = rows(&json("3.5-partition")["problems"], "kind member peer ended");
    let links =
        ["m1 m2", "m2 m1", "m2 m3", "m3 m2"].map(|it| format!("unreachable-peer {it} ended"));
    assert_eq!(problems[..4], links);
    assert_eq!(problems[4], "no-leader m2 ended");
}

#[test]
fn healthy_clusters_show_no_problem_and_no_secret() {
    for incident in ["3.4-secrets", "3.7-secrets"] {
        assert_eq!(rows(&json(incident)["problems"], "kind"), [""; 0]);
        assert!(!(output(incident, "simple") + &output(incident, "json")).contains("canary"));
    }
}

fn screen(home: &Path, input: &str) -> String {
    let (mut user, program) = terminal();
    let mut child = tool(home, "ekutl").args(["logs", input]).stdout(program).spawn().unwrap();
    let mut screen = String::new();
    // Linux reports the end of a terminal as an error.
    let _ = user.read_to_string(&mut screen);
    assert!(child.wait().unwrap().success());
    screen
}

#[test]
fn real_paths_and_names_fit_80_columns() {
    for incident in ["3.5-failover", "3.5-crashes"] {
        let home = tempfile::tempdir().unwrap();
        for n in 1..=3 {
            let name = format!("ip-10-0-143-21{n}.eu-central-1.compute.internal");
            let pod = home.path().join(format!("pods/kube-system_etcd-{name}_{n:032}/etcd"));
            fs::create_dir_all(&pod).unwrap();
            let log = recorded(&format!("{incident}/m{n}")).replace(&format!("m{n}"), &name);
            fs::write(pod.join("0.log"), log).unwrap();
        }
        let screen = screen(home.path(), "pods");
        assert!(screen.lines().all(|line| line.chars().count() <= 80), "{screen}");
        assert!(
            screen.contains("ip-10-0-143-213 started") && screen.contains(" 0.log:"),
            "{screen}"
        );
    }
}

#[test]
fn only_a_terminal_gets_strips() {
    let screen = screen(&fixture("server-logs"), "3.5-disk");
    let strips: Vec<_> = screen.lines().skip_while(|line| !line.contains('·')).take(5).collect();
    let column = |row: usize, mark| strips[row].chars().position(|c| c == mark).expect(&screen);
    // etcd logs a slow sync after the election that it caused.
    assert!(column(4, 'E') <= column(1, 'S'), "{screen}");
    assert!(!output("3.5-disk", "simple").contains('·'));
}
