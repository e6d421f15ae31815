//! What `ekutl doctor` concludes from the state that a runtime reports.

use serde_json::{Value, json};

use super::scene::Scene;
use crate::support::advice::commands;

#[test]
fn a_copy_of_the_data_lists_the_checks_that_it_skips() {
    let scene = Scene::new();
    scene.container(|it| it["State"] = json!({"Status": "exited", "Running": false}));
    scene.run("ekctl --endpoints 127.0.0.1:$(cat port) snapshot save db").ok();
    scene.run("ekutl snapshot restore db --data-dir restored").ok();
    let docker = "case $1 in inspect) cat inspect.json ;; cp) tar -cC restored member ;; esac";
    scene.program("docker", docker);
    let report = scene.run("ekutl doctor --container store --offline -w json");
    let skipped = report.json_lines()[0]["node"]["skipped"].to_string();
    assert!(skipped.contains("owners and free space: the data is a copy"), "{report:?}");
}

#[test]
fn the_status_of_a_pod_decides_the_verdict() {
    let scene = Scene::new();
    let looping = json!({"waiting": {"reason": "CrashLoopBackOff"}});
    let stable = json!({"running": {"startedAt": "2020-01-01T00:00:00Z"}});
    let killed = json!({"exitCode": 137, "reason": "OOMKilled"});
    // The kubelet can copy the end of the log into this message.
    let failed = json!({"exitCode": 3, "reason": "Error", "message": "password hunter2"});
    for (state, exit, code, field, text) in [
        (&looping, &killed, 1, "causes", "out of memory"),
        (&stable, &killed, 0, "warnings", "out of memory"),
        (&looping, &failed, 1, "causes", "exit code 3"),
        (&stable, &failed, 0, "warnings", "[]"),
        (
            &json!({"waiting": {"reason": "ErrImagePull"}}),
            &json!(null),
            1,
            "causes",
            "ErrImagePull",
        ),
    ] {
        scene.pod(|pod| {
            pod["status"]["containerStatuses"][0] = json!({
                "name": "etcd", "restartCount": 4, "state": state, "lastState": {"terminated": exit},
            });
        });
        let report = scene.run("ekutl doctor --pod etcd-0 -w json").exits(code);
        assert!(report.json_lines()[0][field].to_string().contains(text), "{report:?}");
        assert!(!report.stdout.contains("hunter2"), "{report:?}");
    }
}

#[test]
fn a_container_that_ran_out_of_memory_needs_a_repair() {
    let scene = Scene::new();
    scene.container(|it| {
        it["State"] = json!({"Status": "exited", "ExitCode": 137, "OOMKilled": true})
    });
    let report = scene.run("ekutl doctor --container store").exits(1).stdout;
    assert!(report.contains("OOMKilled"), "{report}");
}

/// The server holds the lock throughout, as each attempt of a crash loop does until it fails.
#[test]
fn only_a_container_that_may_be_in_a_crash_loop_gets_no_backup_command() {
    let scene = Scene::new();
    let ekctl = format!("ekctl --endpoints 127.0.0.1:{}", scene.port());
    scene.run(&format!("{ekctl} put later value")).ok();
    let damage = r#"cd *.etcd; wal=$(ls member/wal/*.wal); at=$(grep -abo blue "$wal" | cut -d: -f1)
        printf X | dd of="$wal" bs=1 seek="$at" conv=notrunc status=none; printf %s "$PWD""#;
    let data = scene.run(damage).ok();
    let running = |age: &str| {
        let since = scene.run(&format!("date -ud '{age} ago' +%FT%TZ")).ok();
        json!({"Status": "running", "Running": true, "StartedAt": since.trim_end()})
    };
    let has_backup_command = |state: Value, restarts: u32, change: fn(&mut Value)| {
        scene.container(|it| {
            it["State"] = state;
            it["RestartCount"] = json!(restarts);
            it["HostnamePath"] = json!(data);
            it["Mounts"] = json!([{"Type": "bind", "Source": data, "Destination": "/data"}]);
            change(it);
        });
        let outcome = scene.run("ekutl doctor --container store -w json");
        let plan = &outcome.exits(1).json_lines()[0]["steps"][0];
        // A command or a sentence saves the member in every case.
        for text in ["This stops the whole cluster", "ekctl snapshot save"] {
            assert!(plan.to_string().contains(text), "{plan:#}");
        }
        commands(plan)[0].starts_with("ekctl snapshot save")
    };
    let unchanged = |_: &mut Value| {};
    let no_port = |it: &mut Value| it["NetworkSettings"] = json!({});
    let tls = |it: &mut Value| it["Args"][1] = json!("--listen-client-urls=https://0.0.0.0:2379");

    let waiting = json!({"Status": "restarting", "Running": true, "Restarting": true});
    assert!(!has_backup_command(waiting, 1, unchanged));
    assert!(!has_backup_command(running("0 seconds"), 1, no_port));
    assert!(!has_backup_command(running("30 seconds"), 1, no_port));

    assert!(has_backup_command(running("30 seconds"), 0, no_port));
    assert!(has_backup_command(running("1 hour"), 1, no_port));
    assert!(has_backup_command(running("30 seconds"), 1, unchanged));
    assert!(has_backup_command(running("30 seconds"), 1, tls));
    scene.run(&format!("{ekctl} user add root:pw; {ekctl} auth enable")).exits(0);
    assert!(has_backup_command(running("30 seconds"), 1, unchanged));
}

#[test]
fn local_files_are_not_taken_for_those_of_another_machine() {
    let scene = Scene::new();
    let here = scene.run("mkdir -p member/snap; echo damaged >member/snap/db; printf $PWD").ok();
    scene.container(|it| it["Mounts"] = json!([{"Source": here, "Destination": "/data"}]));
    scene.pod(|pod| {
        pod["spec"]["volumes"] = json!([{"name": "data", "hostPath": {"path": here}}]);
    });
    for flags in ["--container store", "--pod etcd-0", "--config pod.json"] {
        let report = scene.run(&format!("ekutl doctor {flags}")).ok();
        assert!(report.contains("the data: --data-dir is /data, which is inside"), "{report}");
    }
}

#[test]
fn another_program_does_not_count_as_a_running_etcd() {
    let scene = Scene::new();
    scene.container(|it| it["Path"] = json!("nginx"));
    let report = scene.run("ekutl doctor --container store --offline").exits(2).stdout;
    assert!(!report.contains("is running"), "{report}");
}

#[test]
fn podman_repeats_a_lone_program_in_its_arguments() {
    let scene = Scene::new();
    for (entrypoint, code) in [(json!(""), 0), (json!(["etcd"]), 1)] {
        scene.container(|it| {
            it["Args"] = json!(["etcd"]);
            it["Config"] = json!({"Entrypoint": entrypoint, "Cmd": ["etcd"]});
        });
        let report = scene.run("ekutl doctor --container store --offline").exits(code).stdout;
        assert_eq!(report.contains("argument 1"), code == 1, "{report}");
    }
}

#[test]
fn logs_reports_a_denied_request_and_rejects_files() {
    let scene = Scene::new();
    scene.program("kubectl", "[ $2 != pod ] || exec cat pod.json; echo forbidden >&2; exit 1");
    scene.run("ekutl logs --pod etcd-0").exits(1).warns("Error: `kubectl logs etcd-0");
    scene.run("ekutl logs --pod etcd-0 etcd.log").exits(128).warns("cannot be used with files");
}

#[test]
fn a_pod_with_a_password_still_shows_its_alarm() {
    let scene = Scene::with_flags(&["--quota-backend-bytes=500000", "--bcrypt-cost=4"]);
    let ekctl = format!("ekctl --endpoints 127.0.0.1:{}", scene.port());
    scene.run(&format!("{ekctl} user add root:pw; {ekctl} auth enable")).exits(0);
    scene.run("ekutl doctor --pod etcd-0").exits(0);
    scene.run(&format!("head -c 600000 /dev/zero | {ekctl} --user root:pw put big")).exits(1);
    let report = scene.run("ekutl doctor --pod etcd-0").exits(1).stdout;
    assert!(report.contains("has an active NOSPACE alarm"), "{report}");
    assert!(report.contains("ekctl doctor --pod shop/etcd-0"), "{report}");
    assert!(report.contains(" --user root\n"), "{report}");
}

#[test]
fn logs_names_a_log_file_that_it_does_not_read() {
    let scene = Scene::new();
    for (outputs, is_named) in [("/data/etcd.log", true), ("/data/etcd.log,stderr", false)] {
        scene.container(|it| it["Args"] = json!(["--log-outputs", outputs]));
        let stderr = scene.run("ekutl logs --container store").stderr;
        assert_eq!(stderr.contains("logs to /data/etcd.log"), is_named, "{stderr}");
    }
}
