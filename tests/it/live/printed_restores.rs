//! Runs the restore that `doctor` or `salvage` prints in each layout, and starts etcd on the result.

mod differing_hosts;

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::support::advice::{accept_loss, offline_commands};
use crate::support::assertions::assert_has;
use crate::support::etcd;
use crate::support::files::edit_file;
use crate::support::process::{Server, free_ports};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::{bash, bash_command};

const NOBODY: u32 = 65534;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Wal {
    Inside,
    Separate,
    Missing,
}

#[derive(Debug, Clone, Copy)]
struct Case {
    printer: &'static str,
    /// `backup.db`, or the data directory `m0`.
    input: &'static str,
    wal: Wal,
}

/// The members m0 and so on. Each has the data directory `mN`, and may have the WAL `mN.log`.
struct Members {
    clients: Vec<String>,
    peers: Vec<String>,
    program: PathBuf,
}

impl Members {
    fn new(count: usize) -> Self {
        let urls = || free_ports(count).iter().map(|it| format!("http://127.0.0.1:{it}")).collect();
        Self { clients: urls(), peers: urls(), program: etcd::newest() }
    }

    fn flags(&self, at: usize) -> String {
        let all = self.peers.iter().enumerate().map(|(at, url)| format!("m{at}={url}"));
        let (all, own) = (Vec::from_iter(all).join(","), &self.peers[at]);
        format!("--name m{at} --initial-cluster {all} --initial-advertise-peer-urls {own}")
    }

    fn spawn(&self, dir: &Path, at: usize, wal: Wal) -> Server {
        let (client, peer) = (&self.clients[at], &self.peers[at]);
        let line = format!(
            "{} --data-dir m{at} --listen-client-urls {client} --advertise-client-urls {client} \
             --listen-peer-urls {peer} --heartbeat-interval 50 --election-timeout 500",
            self.flags(at)
        );
        let mut command = sandbox::command(dir, &self.program);
        command.args(line.split(' '));
        if wal == Wal::Separate {
            command.arg(format!("--wal-dir=m{at}.log"));
        }
        Server::spawn(&mut command, client.clone(), dir.join(format!("m{at}.stderr")))
    }

    /// Starts the first `count` members, and waits until they serve.
    fn start(&self, dir: &Path, count: usize, wal: Wal) -> Vec<Server> {
        let mut servers = Vec::from_iter((0..count).map(|at| self.spawn(dir, at, wal)));
        for server in &mut servers {
            server.wait_until("etcd serves", |it| {
                it.ctl(&["get", "x"]).status.success().then_some(())
            });
        }
        servers
    }

    /// Follows "Restore a cluster" of the guide.
    fn follow_guide(&self, dir: &Path, snapshot: &str, wal: Wal) {
        for at in 0..self.peers.len() {
            let restore = format!(
                "ekutl snapshot restore {snapshot} --in-place --data-dir m{at} {} \
                 --initial-cluster-token restore-1 --bump-revision 1000000000 --mark-compacted",
                self.flags(at)
            );
            let (inside, separate) = (format!("m{at}/member/wal"), format!("m{at}.log"));
            let script = match wal {
                Wal::Inside => restore,
                Wal::Separate => format!("{restore} --wal-dir {separate}"),
                Wal::Missing => format!("{restore} --wal-dir {inside}"),
            };
            bash(dir, &script);
        }
    }
}

/// Returns the text of the advice and its commands.
fn advice(dir: &Path, case: Case) -> (String, Vec<String>) {
    let wal = if case.wal == Wal::Separate && case.input == "m0" { "--wal-dir m0.log" } else { "" };
    let run = |line: String| Outcome::from(bash_command(dir, &line).output().unwrap()).stdout;
    if case.printer == "doctor" {
        let report = run(format!("ekutl doctor {} {wal} -w json", case.input));
        let report: Value = serde_json::from_str(&report).unwrap();
        let last = report["steps"].as_array().unwrap().last().unwrap();
        return (
            last.to_string(),
            offline_commands(last).iter().map(|it| accept_loss(it)).collect(),
        );
    }
    let report = run(format!("ekutl salvage {} {wal} --out saved.db", case.input));
    let next = report.split_once("\nNext:\n").unwrap().1;
    let commands = next.lines().filter_map(|line| line.strip_prefix("    "));
    (Vec::from_iter(next.split_whitespace()).join(" "), commands.map(str::to_owned).collect())
}

/// Damages a copy of the stopped members in `original`, follows the advice, and checks the result.
fn check(members: &Members, original: &Path, case: Case, keys: &str) {
    let scratch = tempfile::tempdir().unwrap();
    let (dir, count) = (scratch.path(), members.peers.len());
    let mut copy = sandbox::command(original, "cp");
    assert!(copy.args(["-a", "--sparse=always", "."]).arg(dir).status().unwrap().success());
    for at in 0..count {
        match case.wal {
            Wal::Inside => {}
            Wal::Separate => _ = bash(dir, &format!("mv m{at}/member/wal m{at}.log")),
            Wal::Missing => _ = bash(dir, &format!("rm -r m{at}/member/wal")),
        }
    }
    if case.input == "backup.db" {
        edit_file(&dir.join(case.input), |it| *it.last_mut().unwrap() ^= 1);
    } else if case.wal != Wal::Missing {
        bash(dir, "dd if=/dev/zero of=m0/member/snap/db bs=4096 count=2 conv=notrunc");
    }
    let is_root = rustix::process::geteuid().is_root();
    if is_root {
        bash(dir, &format!("chown -R {NOBODY}:{NOBODY} m?*"));
    }

    let (text, commands) = advice(dir, case);
    for command in &commands {
        // Only the WAL shows which of several members the directory belongs to.
        if command.contains("PEER_URLS") {
            assert!(count > 1 && case.wal == Wal::Missing, "{case:?}: {command}");
            assert_has(&text, "Fill in the capitalized words");
        }
        let command = &command.replace("NAME", "m0").replace("PEER_URLS", &members.peers[0]);
        let outcome = Outcome::from(bash_command(dir, command).output().unwrap());
        assert_eq!(outcome.code, 0, "{case:?}: {command}: {outcome:?}");
    }
    let snapshot = if case.printer == "doctor" { "backup.db.salvaged.db" } else { "saved.db" };
    let has_restore = commands.iter().any(|it| it.contains("snapshot restore"));
    let mut running = 1;
    if !has_restore {
        assert_has(&text, &format!("backup-restore.md, with {snapshot} as the backup"));
        members.follow_guide(dir, snapshot, case.wal);
        running = count;
    } else if count > 1 {
        // A directory with peers becomes a cluster of one only if the others are lost.
        assert_has(&text, "Only if the quorum is lost for good");
    } else if case.input == "backup.db" {
        install_by_hand(dir, &text, case);
    }
    if is_root && case.input == "m0" {
        let wal = if case.wal == Wal::Separate { "m0.log" } else { "m0/member/wal" };
        assert_eq!(bash(dir, &format!("find m0/member {wal} ! -uid {NOBODY}")), "", "{case:?}");
        assert_eq!(dir.join("m0").metadata().unwrap().uid(), NOBODY);
    }

    let servers = members.start(dir, running, case.wal);
    servers[0].stdout(&["put", "written", "later"]);
    for server in &servers {
        let expected = format!("{keys}written\nlater\n");
        assert_eq!(server.stdout(&["get", "", "--prefix"]), expected, "{case:?}");
        let list = server.stdout(&["member", "list"]);
        assert_eq!(list.lines().count(), running, "{case:?}: {list}");
        assert_has(&list, &members.peers[0]);
    }
}

/// Does what the advice says about the new directory that it has created.
fn install_by_hand(dir: &Path, text: &str, case: Case) {
    assert_has(text, "--wal-dir");
    let new = if case.printer == "doctor" { "backup.db.restored" } else { "saved.restored" };
    bash(dir, &format!("mv m0/member m0/member.old; mv {new}/member m0/member"));
    if case.wal == Wal::Separate {
        bash(dir, "mv m0.log m0.log.old; mv m0/member/wal m0.log");
    }
}

fn check_every_case(count: usize, prefix: &str) {
    let original = tempfile::tempdir().unwrap();
    let members = Members::new(count);
    let servers = members.start(original.path(), count, Wal::Inside);
    let mut keys = String::new();
    for number in 0..9 {
        let (key, value) = (
            format!("{prefix}{number}"),
            format!(r#"{{"apiVersion":"v1","kind":"Namespace","number":{number}}}"#),
        );
        servers[0].stdout(&["put", &key, &value]);
        keys += &format!("{key}\n{value}\n");
    }
    // The snapshot commits the database, and the last entry records the commit of the writes.
    servers[0].stdout(&["snapshot", "save", "backup.db"]);
    servers[0].stdout(&["compaction", "1"]);
    drop(servers);
    for printer in ["doctor", "salvage"] {
        for input in ["backup.db", "m0"] {
            for wal in [Wal::Inside, Wal::Separate, Wal::Missing] {
                check(&members, original.path(), Case { printer, input, wal }, &keys);
            }
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn printed_restore_gives_one_cluster_with_the_keys_also_as_root() {
    std::thread::scope(|threads| {
        for count in [1, 3] {
            for prefix in ["/app/", "/registry/namespaces/n"] {
                let thread = std::thread::Builder::new().name(format!("{count} with {prefix}"));
                thread.spawn_scoped(threads, move || check_every_case(count, prefix)).unwrap();
            }
        }
    });
}
