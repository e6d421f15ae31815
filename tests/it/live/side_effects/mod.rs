//! Runs every command on three real members beside other clients, and holds it to its class.
//!
//! | File | Job |
//! |---|---|
//! | `rows` | The command lines. A new command needs a row there. |
//! | `classes` | What each class may do, and the exceptions |
//! | `scene` | The members, and how a row is run and interrupted |
//! | `relay` | Records the requests to the client ports, and where each watch starts |
//! | `bystanders` | The other clients, and the state that they see |
//! | `raft_log` | The entries that each command has appended |
//!
//! An effect is a phrase such as `appends put` or `changes the term`. None depends on latency.
//! Requests to the peer ports are not recorded.

mod bystanders;
mod classes;
mod raft_log;
mod relay;
mod row;
mod rows;
mod scene;

use std::collections::BTreeSet;

use clap::Command;

use self::scene::{Scene, Variant};
use crate::support::etcd;

/// Returns the name of each command, and again with `--dry-run` if it has that flag.
fn command_names(name: &str, command: &Command) -> Vec<String> {
    if command.has_subcommands() {
        let of_child =
            |child: &Command| command_names(&format!("{name} {}", child.get_name()), child);
        return command.get_subcommands().flat_map(of_child).collect();
    }
    let mut names = vec![name.to_owned()];
    if command.get_arguments().any(|arg| arg.get_long() == Some("dry-run")) {
        names.push(format!("{name} --dry-run"));
    }
    names
}

#[test]
fn every_command_has_a_class() {
    let rows = rows::all();
    let mut missing = Vec::new();
    // `ekd` is a server, and its other commands control only the servers that it has started.
    for tool in etcdkit::testing::cmd::definitions().iter().filter(|it| it.get_name() != "ekd") {
        missing.extend(command_names(tool.get_name(), tool));
    }
    missing.retain(|name| !rows.iter().any(|row| row.runs(name)));
    assert!(missing.is_empty(), "add to tests/it/live/side_effects/rows.rs: {missing:#?}");
}

async fn check(variant: Variant) {
    let rows = rows::all();
    let mut scene = Scene::start(variant).await;
    let mut runs = Vec::new();
    for (number, row) in rows.iter().enumerate() {
        runs.push(scene.run(number, row).await);
    }
    let mut appended = raft_log::effects_by_row(&scene.stop().join("m0"));
    let mut faults = Vec::new();
    for (number, (row, run)) in rows.iter().zip(runs).enumerate() {
        let Some(mut run) = run else { continue };
        let entries: BTreeSet<_> = appended.remove(&number).expect("the log has every row");
        run.effects.extend(entries);
        faults.extend(classes::judge(row, &run, variant));
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn commands_stay_in_their_class() {
    let version = etcd::newest_version();
    check(Variant { versions: [version; 3], has_password: false }).await;
}

#[tokio::test]
#[ignore = "needs the right to mount a file system, and etcd in ETCDKIT_LIVE"]
async fn manual_each_version_commands_stay_in_their_class_with_a_password() {
    assert!(scene::can_mount());
    let version = etcd::newest_version();
    check(Variant { versions: [version; 3], has_password: true }).await;
}

/// A password makes the commands take more paths, and an entry that one release lacks crashes it.
#[tokio::test]
#[ignore = "needs the right to mount a file system, and two minor versions in ETCDKIT_LIVE"]
async fn manual_each_version_commands_stay_in_their_class_on_a_mixed_cluster() {
    assert!(scene::can_mount());
    let new = etcd::newest_version();
    let old = etcd::previous_minor(new).unwrap();
    check(Variant { versions: [new, new, old], has_password: true }).await;
}
