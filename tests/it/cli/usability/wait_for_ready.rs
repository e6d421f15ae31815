//! `--wait-for-ready` must outlast every shorter timeout inside a command.

use std::fs::{self, File};
use std::process::{Child, Stdio};
use std::time::Duration;

use clap::Command;

use super::harness::Home;
use crate::support::process::{Server, free_ports};
use crate::support::sandbox::{self, EKD};
use crate::support::sweep;
use crate::support::terminal::terminal;

/// The commands that use no cluster.
const OFFLINE: &[&str] = &[
    "check disk",
    "completion",
    "context",
    "k8s decode",
    "k8s encode",
    "options",
    "snapshot restore",
    "snapshot status",
    "version",
];

/// The arguments of the commands that need more than their usage line says.
const ARGUMENTS: &[(&str, &str)] = &[
    ("put", "k v"),
    ("watch", "k"),
    ("txn", "<txn"),
    ("compaction", "1"),
    ("browse", "<&3 >&3"),
    ("elect", "e me"),
    ("diff", "$REPO/tests/fixtures/db/auth-3.7.1.db"),
    ("import", "<keys.yaml"),
    ("auth apply", "- <<<{}"),
    ("cp", "a b"),
    ("mv", "a b"),
    ("revert", "k --rev 1"),
    ("member add", "m --peer-urls http://127.0.0.1:1"),
    ("member update", "1 --peer-urls http://127.0.0.1:1"),
    ("member restart", "-- true"),
    ("user add", "u:pw"),
    ("user passwd", "u --interactive=false <<<pw"),
    ("role grant-permission", "r read k"),
    ("downgrade cancel", ""),
    ("downgrade", "3.6"),
    ("make-mirror", "$ETCDCTL_ENDPOINTS --dest-prefix copy/ --prefix k"),
    ("backup run", "backup-$$ --once"),
    ("snapshot save", "$$.db"),
];

/// Longer than the timeouts of a login, of a member lookup and of the search for a current member.
const OUTAGE: Duration = Duration::from_secs(8);

/// Returns a command line for each command below `command` that uses a cluster.
fn lines(name: &str, command: &Command) -> Vec<String> {
    let is_in = |entry: &str| format!("{name} ").starts_with(&format!("{entry} "));
    if OFFLINE.iter().any(|entry| is_in(entry)) {
        return Vec::new();
    }
    if command.has_subcommands() {
        let of = |child: &Command| lines(format!("{name} {}", child.get_name()).trim(), child);
        return command.get_subcommands().flat_map(of).collect();
    }
    let usage = command.get_overridden_usage().map(ToString::to_string).unwrap_or_default();
    let required = "1 ".repeat(usage.matches('<').count());
    let arguments = ARGUMENTS.iter().find(|(entry, _)| is_in(entry)).map_or(&*required, |it| it.1);
    vec![format!("{name} {arguments}")]
}

struct Running {
    commands: Vec<(String, Child)>,
    _screen: File,
}

impl Running {
    /// Starts each line with a terminal on descriptor 3. Its output goes to a numbered file.
    fn start(home: &Home, port: u16, lines: Vec<String>) -> Self {
        let (screen, device) = terminal();
        let spawn = |(number, line): (usize, String)| {
            let ekctl = "ekctl --wait-for-ready --command-timeout 10m";
            let mut command =
                home.command(&format!("exec 3>&2 >{number} 2>&1; exec {ekctl} {line}"));
            command.env("ETCDCTL_ENDPOINTS", format!("127.0.0.1:{port}")).env("EDITOR", "true");
            command.stdin(Stdio::null()).stderr(device.try_clone().unwrap());
            (line, command.spawn().unwrap())
        };
        Self { commands: lines.into_iter().enumerate().map(spawn).collect(), _screen: screen }
    }

    /// Fails with the output of each command that `is_wrong`.
    fn check(&mut self, home: &Home, is_wrong: impl Fn(&mut Child) -> bool) {
        let mut problems = String::new();
        for (number, (line, child)) in self.commands.iter_mut().enumerate() {
            if is_wrong(child) {
                let output = fs::read_to_string(home.path(&number.to_string())).unwrap();
                problems += &format!("{line}: {output}\n");
            }
        }
        assert!(problems.is_empty(), "{problems}");
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        for (_, child) in &mut self.commands {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

fn with_and_without_login(lines: impl IntoIterator<Item = String>) -> Vec<String> {
    lines.into_iter().flat_map(|line| [format!("--user root:pw {line}"), line]).collect()
}

#[test]
fn no_command_gives_up_early() {
    let home = Home::new();
    home.ok(r"printf 'k: v\n' >keys.yaml; printf '\nget k\n\n\n' >txn");
    let tool =
        etcdkit::testing::cmd::definitions().into_iter().find(|tool| tool.get_name() == "ekctl");
    let mut all = lines("", &tool.unwrap());
    all.extend(["lock ls", "defrag --cluster", "get k --member m0"].map(String::from));
    let all = sweep::choose(all, |line| [line.split_whitespace().take(1).collect()]);
    let mut running = Running::start(&home, 1, with_and_without_login(all));
    std::thread::sleep(OUTAGE);
    running.check(&home, |child| child.try_wait().unwrap().is_some());
}

#[test]
fn commands_succeed_when_the_server_starts_late() {
    let (home, port) = (Home::new(), free_ports(1)[0]);
    let lines = [
        "member list",
        "lease list",
        "endpoint health --cluster",
        "get k --member m0",
        "backup run backup-$$ --once",
    ];
    let mut running = Running::start(&home, port, with_and_without_login(lines.map(String::from)));
    std::thread::sleep(OUTAGE);
    let mut ekd = sandbox::command(&home.path(""), EKD);
    ekd.args(["--ephemeral", "--name=m0", &format!("--port={port}")]);
    let _server = Server::spawn(&mut ekd, String::new(), home.path("ekd.log"));
    running.check(&home, |child| !child.wait().unwrap().success());
}
