//! `ekctl defrag` against `ekd`. `live::faults::defrag` covers clusters of several members.

use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::sync::atomic::AtomicI32;
use std::sync::atomic::Ordering::SeqCst;

use etcdkit::pb::etcdserverpb::AlarmRequest;
use etcdkit::pb::etcdserverpb::alarm_request::AlarmAction;
use prost::Message;
use rustix::process::{Pid, Signal, kill_process};

use crate::support::process::{Server, start_command, wait_until};
use crate::support::sandbox::{self, EKCTL, EKD, Outcome};
use crate::support::shell::bash_command;
use crate::support::slow_link::SlowLink;

fn start(directory: &Path, flags: &[&str]) -> Server {
    start_command(sandbox::command(directory, EKD), directory, &[&["--ephemeral"], flags].concat())
}

fn run(directory: &Path, endpoints: &str, script: &str) -> Outcome {
    let mut command = bash_command(directory, script);
    command.env("ETCDCTL_ENDPOINTS", endpoints);
    command.output().unwrap().into()
}

#[test]
fn separate_clusters_with_equal_ids_are_both_defragmented() {
    let home = tempfile::tempdir().unwrap();
    let (one, two) = (start(home.path(), &[]), start(home.path(), &[]));
    let both = format!("{},{}", one.endpoint, two.endpoint);
    let lines = run(home.path(), &both, "ekctl defrag --json --if 'size>1'").exits(0).json_lines();
    let endpoints: Vec<_> = lines.iter().map(|line| line["endpoint"].as_str().unwrap()).collect();
    assert_eq!(endpoints, [&one.endpoint, &two.endpoint]);
}

#[test]
fn alarm_is_cleared_only_when_there_is_room() {
    let home = tempfile::tempdir().unwrap();
    let server = start(home.path(), &["--quota-backend-bytes=1000000"]);
    let run = |script: &str| run(home.path(), &server.endpoint, script);
    let has_history = || run("ekctl get k --rev 2 --keys-only").code == 0;
    let has_alarm = || run("ekctl alarm list").ok().contains("NOSPACE");

    run("ekctl put k v; ekctl put k w").ok();
    let idle = run("ekctl defrag --compact --disarm --if 'quota>80%'").ok();
    assert!(
        idle.starts_with("Skipped") && idle.ends_with("No NOSPACE alarm is active\n"),
        "{idle}"
    );
    run("ekctl defrag --compact --if 'free>30%'").exits(128);
    assert!(has_history());

    run("while head -c 300000 /dev/zero | ekctl put k; do :; done").ok();
    let plan = run("ekctl defrag --compact --disarm --dry-run --json").exits(0);
    let steps = plan.json_lines();
    let actions: Vec<_> = steps.iter().map(|step| step["action"].as_str().unwrap()).collect();
    assert_eq!(actions, ["compact", "defragment", "disarm"]);
    assert!(steps.iter().all(|step| step["status"] == "planned"));
    assert!(has_history() && has_alarm());

    let done = run("ekctl defrag --compact --disarm").exits(0);
    assert!(done.stdout.ends_with("Cleared the NOSPACE alarm\n"), "{done:?}");
    assert!(!has_history() && !has_alarm());
    run("ekctl put k v").ok();
}

#[test]
fn signal_leaves_no_temporary_alarm() {
    let home = tempfile::tempdir().unwrap();
    let server = start(home.path(), &["--quota-backend-bytes=1000000"]);
    let run = |script: &str| run(home.path(), &server.endpoint, script);
    run("while head -c 300000 /dev/zero | ekctl put k; do :; done").ok();
    let alarms = run("ekctl alarm list").ok();
    static COMMAND: AtomicI32 = AtomicI32::new(0);
    // The filter interrupts the command while it waits for the reply that confirms its alarm.
    let link = SlowLink::start(&server.endpoint, |method, body| {
        if method != "Alarm" {
            return false;
        }
        let action = AlarmRequest::decode(body).unwrap().action();
        if action == AlarmAction::Activate {
            let pid = wait_until("the command runs", || Pid::from_raw(COMMAND.load(SeqCst)));
            kill_process(pid, Signal::TERM).unwrap();
        }
        action == AlarmAction::Deactivate
    });
    let mut command = sandbox::command(home.path(), EKCTL);
    command.args([
        "defrag",
        "--if=free>99%",
        "--command-timeout=1m",
        "--endpoints",
        &link.endpoint,
    ]);
    let mut child = command.spawn().unwrap();
    COMMAND.store(child.id().try_into().unwrap(), SeqCst);
    assert_eq!(child.wait().unwrap().signal(), Some(Signal::TERM.as_raw()));
    assert_eq!((link.calls(), run("ekctl alarm list").ok()), (1, alarms));
}

#[test]
fn rolling_defragmentation_waits_for_a_backup() {
    let home = tempfile::tempdir().unwrap();
    let server = start(home.path(), &[]);
    // The backup stalls, because it is larger than the buffers of a socket that nobody reads.
    let script = r#"
        for key in {1..12}; do head -c 1000000 /dev/zero | ekctl put $key >/dev/null; done
        exec 7<>/dev/tcp/127.0.0.1/${ETCDCTL_ENDPOINTS##*:}
        printf 'POST /v3/maintenance/snapshot HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}' >&7
        line=
        until [[ $line == *blob* ]]; do read -rn 200 line <&7 || exit; done
        ekctl defrag --if 'size>1' --command-timeout 1m >output 2>&1 7>&- &
        until [ -s output ]; do sleep 0.05; done
        exec 7>&-
        wait $! && cat output"#;
    let output = run(home.path(), &server.endpoint, script).ok();
    let waits =
        output.lines().next().unwrap().ends_with("is sending a backup; waiting for it to end");
    assert!(waits && output.contains("\nFinished defragmenting"), "{output}");
}
