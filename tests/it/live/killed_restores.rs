//! Kills the restore of three members with separate WALs, and its undo, at each step. Starts etcd on
//! the result.

use std::path::{Path, PathBuf};

use crate::support::assertions::assert_has;
use crate::support::etcd;
use crate::support::process::{Server, free_ports, wait_until};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::{bash, bash_command};

/// The calls that change what a name stands for. Not every architecture has all of them.
const CALLS: [&str; 7] =
    ["linkat", "rename", "renameat", "renameat2", "rmdir", "unlink", "unlinkat"];

/// Member N has the settings `mN.env`, the data directory `mN` and the WAL directory `mN.log`.
struct Cluster {
    directory: tempfile::TempDir,
    program: PathBuf,
    clients: Vec<String>,
    members: String,
}

impl Cluster {
    fn new(program: PathBuf) -> Self {
        let urls =
            || Vec::from_iter(free_ports(3).iter().map(|it| format!("http://127.0.0.1:{it}")));
        let (clients, peers, directory) = (urls(), urls(), tempfile::tempdir().unwrap());
        let members = Vec::from_iter((0..3).map(|at| format!("m{at}={}", peers[at]))).join(",");
        for (at, (client, peer)) in clients.iter().zip(&peers).enumerate() {
            let data = directory.path().join(format!("m{at}")).display().to_string();
            let settings = format!(
                "NAME=m{at} DATA_DIR={data} WAL_DIR={data}.log INITIAL_CLUSTER={members} \
                 LISTEN_CLIENT_URLS={client} ADVERTISE_CLIENT_URLS={client} LISTEN_PEER_URLS={peer} \
                 INITIAL_ADVERTISE_PEER_URLS={peer} HEARTBEAT_INTERVAL=50 ELECTION_TIMEOUT=500 \
                 SNAPSHOT_COUNT=8"
            );
            let lines = String::from_iter(settings.split(' ').map(|it| format!("ETCD_{it}\n")));
            std::fs::write(format!("{data}.env"), lines).unwrap();
        }
        Self { directory, program, clients, members }
    }

    fn path(&self) -> &Path {
        self.directory.path()
    }

    fn launch(&self, at: usize) -> std::process::Command {
        let settings = std::fs::read_to_string(self.path().join(format!("m{at}.env"))).unwrap();
        let mut command = sandbox::command(self.path(), &self.program);
        command.envs(settings.lines().map(|line| line.split_once('=').unwrap()));
        command
    }

    fn start(&self) -> Vec<Server> {
        let spawn = |at: usize| {
            let log = self.path().join(format!("m{at}.stderr"));
            Server::spawn(&mut self.launch(at), self.clients[at].clone(), log)
        };
        let mut servers = Vec::from_iter((0..3).map(spawn));
        for server in &mut servers {
            server.wait_until("etcd serves", |it| {
                it.ctl(&["get", "x"]).status.success().then_some(())
            });
        }
        servers
    }

    /// Starts the members, and returns the keys and the revision on which all of them agree.
    fn served(&self) -> String {
        let servers = self.start();
        let state = |server: &Server| {
            let fields = server.stdout(&["get", "", "--prefix", "-w", "fields"]);
            let wanted = ["\"Revision", "\"Key", "\"Value", "\"ClusterID"];
            let lines = fields.lines().filter(|line| wanted.iter().any(|it| line.starts_with(it)));
            Vec::from_iter(lines).join("\n")
        };
        assert!(servers.iter().all(|server| state(server) == state(&servers[0])));
        state(&servers[0])
    }

    /// Runs the same line on each member. `wrapper` comes before it.
    fn restore(&self, wrapper: &str) -> Vec<Outcome> {
        let run = |at| {
            let line = format!(
                "{wrapper} ekutl snapshot restore backup.db --config m{at}.env --initial-cluster {} \
                 --initial-cluster-token new --bump-revision 1000 --mark-compacted || exit",
                self.members
            );
            Outcome::from(bash_command(self.path(), &line).output().unwrap())
        };
        Vec::from_iter((0..3).map(run))
    }

    fn reset(&self) {
        bash(self.path(), "rm -rf m? m?.log; cp -a --sparse=always original/. .");
    }

    fn assert_blocked(&self, at: usize) {
        let listing = || bash(self.path(), &format!("find m{at} m{at}.log -printf '%p %s %T@\\n'"));
        let before = listing();
        let mut etcd = self.launch(at).stderr(std::process::Stdio::null()).spawn().unwrap();
        assert!(!wait_until("etcd exits", || etcd.try_wait().unwrap()).success());
        // etcd tests whether it can write to the data directory.
        let files = |listing: &str| Vec::from_iter(listing.lines().skip(1)).join("\n");
        assert_eq!(files(&listing()), files(&before));
    }
}

fn check(version: &str, program: PathBuf) {
    let cluster = Cluster::new(program);
    let servers = cluster.start();
    servers[0].stdout(&["put", "color", "green"]);
    servers[0].stdout(&["snapshot", "save", "backup.db"]);
    for number in 0..10 {
        servers[0].stdout(&["put", &format!("mistake{number}"), "x"]);
    }
    drop(servers);
    let old = cluster.served();
    bash(cluster.path(), "mkdir original; cp -a --sparse=always m? m?.log original");
    let finish = || Vec::from_iter(cluster.restore("").into_iter().map(|it| it.exits(0).stderr));
    finish();
    let new = cluster.served();
    assert_has(&old, "mistake9");
    assert!(
        new.contains("\"Revision\" : 1002") && new.contains("green") && !new.contains("mistake")
    );

    let mut seen = [0; 3];
    for call in CALLS {
        for number in 1.. {
            cluster.reset();
            let step = format!("etcd {version}, killed at {call} {number}");
            let strace =
                format!("strace -o /dev/null -e 'inject=?{call}:signal=KILL:when={number}'");
            let outcomes = cluster.restore(&strace);
            if outcomes.iter().all(|outcome| outcome.code == 0) {
                break;
            }
            assert!(outcomes.iter().all(|outcome| outcome.code == 137), "{step}: {outcomes:?}");
            let is_blocked = cluster.path().join("m0/member").is_file();
            if is_blocked {
                seen[0] += 1;
                (0..3).for_each(|at| cluster.assert_blocked(at));
            } else if cluster.served() == old {
                seen[1] += 1;
            } else {
                seen[2] += 1;
                assert_eq!(cluster.served(), new, "{step}");
                continue;
            }
            let messages = finish();
            assert_eq!(cluster.served(), new, "{step}");
            if is_blocked {
                for text in &messages {
                    bash(cluster.path(), printed_undo(text));
                }
                assert_eq!(cluster.served(), old, "{step}");
            }
        }
    }
    assert!(!seen.contains(&0), "etcd {version}: blocked, old, new: {seen:?}");

    cluster.reset();
    let messages = finish();
    assert_eq!(cluster.served(), new);
    kill_each_step_of_the_undo(&cluster, printed_undo(&messages[0]));
    for text in &messages[1..] {
        bash(cluster.path(), printed_undo(text));
    }
    assert_eq!(cluster.served(), old);
}

fn printed_undo(stderr: &str) -> &str {
    stderr.split_once("run:\n").unwrap().1.lines().next().unwrap()
}

/// Ends with the old data in m0.
fn kill_each_step_of_the_undo(cluster: &Cluster, undo: &str) {
    let run = |script: &str| bash(cluster.path(), script);
    let contents = |member: &str, wal: &str| {
        run(&format!("(cd {member}; cksum snap/*); cd {wal}; stat -c '%n %s %y' *.wal"))
    };
    let old = contents("m0/member.old", "m0.log/member.old");
    let new = contents("m0/member", "m0.log");
    run("mkdir restored; cp -a --sparse=always m0 m0.log restored");
    let mut blocked = 0;
    for call in CALLS {
        for number in 1.. {
            run("rm -rf m0 m0.log; cp -a --sparse=always restored/. .");
            let line = format!(
                "strace -o /dev/null -e 'inject=?{call}:signal=KILL:when={number}' {undo} || exit"
            );
            let outcome = Outcome::from(bash_command(cluster.path(), &line).output().unwrap());
            let step = format!("killed at {call} {number}: {outcome:?}");
            assert!([0, 137].contains(&outcome.code), "{step}");
            if cluster.path().join("m0/member").is_file() {
                blocked += 1;
                cluster.assert_blocked(0);
            } else {
                assert!([&old, &new].contains(&&contents("m0/member", "m0.log")), "{step}");
            }
            run(undo);
            assert_eq!(contents("m0/member", "m0.log"), old, "{step}");
            assert_eq!(contents("m0/member.undone", "m0.log/member.undone"), new, "{step}");
            assert_eq!(run("ls m0"), "member\nmember.undone\n", "{step}");
            if outcome.code == 0 {
                break;
            }
        }
    }
    assert!(blocked > 0);
}

#[test]
#[ignore = "needs strace, and etcd in ETCDKIT_LIVE"]
fn etcd_starts_with_the_old_data_or_the_new_or_not_at_all() {
    std::thread::scope(|threads| {
        for (version, program) in etcd::sampled_servers() {
            threads.spawn(move || check(version, program));
        }
    });
}
