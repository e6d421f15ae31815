//! `ekd cluster` with real etcd.

use std::fs;
use std::io::{self, BufRead as _, BufReader};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::cluster::Cluster;
use crate::support::etcd::{self, sampled_servers};
use crate::support::process::{Server, eventually, start_command};
use crate::support::sandbox::{self, EKD, Outcome};
use crate::support::shell::bash_with_defaults;

/// Shell functions. `field NAME FIELD` prints a field of a member's status, and `on NAME ...` runs
/// `ekctl` against that member.
const PRELUDE: &str = r#"
field() { ekd cluster status -w json | jq -r ".members[] | select(.name == \"$1\") | .$2"; }
on() { ETCDCTL_ENDPOINTS=$(field $1 endpoint) ekctl --command-timeout 30s "${@:2}"; }
export -f field on
export ETCDCTL_DIAL_TIMEOUT=30s
"#;

/// A user with an empty directory, and with one version of etcd in `PATH`.
struct User<'a> {
    directory: TempDir,
    etcd: &'a Path,
}

impl<'a> User<'a> {
    fn new(etcd: &'a Path) -> Self {
        // With a long TMPDIR, all tests would share one directory of sockets.
        Self { directory: tempfile::tempdir_in("/tmp").unwrap(), etcd }
    }

    fn path(&self) -> &Path {
        self.directory.path()
    }

    fn command(&self, script: &str) -> Command {
        let bin = self.etcd.parent().unwrap().display();
        let mut command =
            bash_with_defaults(self.path(), &format!("PATH='{bin}':$PATH{PRELUDE}{script}"));
        command.env("TMPDIR", self.path());
        command
    }

    fn run(&self, script: &str) -> Outcome {
        self.command(script).output().unwrap().into()
    }

    /// Runs `script` as the command of a cluster.
    fn in_cluster(&self, flags: &str, script: &str) -> Outcome {
        let line = format!("ekd cluster {flags} -- bash -o pipefail -ec \"$SCRIPT\"");
        self.command(&line).env("SCRIPT", script).output().unwrap().into()
    }

    /// Starts a cluster without a command, as in another terminal.
    fn start(&self, name: &str, flags: &str) -> Server {
        let line = format!("exec ekd cluster --ready-file {name}.ready {flags}");
        let log = self.path().join(format!("{name}.log"));
        let mut server = Server::spawn(&mut self.command(&line), String::new(), log);
        let ready = self.path().join(format!("{name}.ready"));
        server.endpoint = server.wait_until("it is ready", |_| fs::read_to_string(&ready).ok());
        server
    }
}

/// Runs `test` concurrently for each of the [`sampled_servers`].
fn each_version(test: impl Fn(&str, User<'_>) + Sync) {
    std::thread::scope(|threads| {
        for (version, etcd) in sampled_servers() {
            let test = &test;
            let thread = std::thread::Builder::new().name(format!("etcd {version}"));
            thread.spawn_scoped(threads, move || test(version, User::new(&etcd))).unwrap();
        }
    });
}

fn is_gone(pid: &Value) -> bool {
    // A container may have no init process that reaps orphans.
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"));
    stat.map_or(true, |stat| stat.contains(") Z "))
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn data_of_ekd_is_served_by_three_members_through_a_partition() {
    each_version(|version, user| {
        // A new directory has version 3.7. One from an older etcd keeps its version.
        if version < "3.7" {
            user.run("cp -R \"$FIXTURES\"/data-3.4 data; chmod -R u+w data").ok();
        }
        let ekd = sandbox::command(user.path(), EKD);
        let server =
            start_command(ekd, user.path(), &["--data-dir=data", "--backend-batch-interval=1h"]);
        server.stdout(&["put", "color", "green"]);
        user.in_cluster("--from data", "true").exits(1).warns("in use by a running server");
        drop(server);
        assert_eq!(
            user.run("cp -R data before; ekutl get color data --replay=false").ok(),
            "",
            "only in the WAL"
        );

        let script = r#"
            for member in m0 m1 m2; do on $member get color --print-value-only; done
            old=$(ekd cluster isolate leader -w json | jq -r '.affected[0]')
            new=$(ekd cluster status -w json | jq -r .leader)
            on $new put color blue
            field $old role
            curl -s $(field $old endpoint)/metrics | grep '^etcd_server_has_leader'
            on $old get color --consistency s --print-value-only
            ekd cluster heal leader >/dev/null
            on $old get color --consistency s --print-value-only"#;
        assert_eq!(
            user.in_cluster("--from data", script).ok(),
            "green\ngreen\ngreen\nOK\nleaderless\netcd_server_has_leader 0\ngreen\nblue\n"
        );
        user.run("diff -r before data").ok();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn each_command_returns_when_its_effect_is_visible() {
    each_version(|_, user| {
        // `view` asks etcd itself, and prints how many leaders the named members have between them.
        let script = r#"
            view() {
                for member; do on $member endpoint status -w json; done |
                    jq -s '[.[][0].Status.leader // 0] | unique | if . == [0] then 0 else length end'
            }
            for pair in kill:start stop:start pause:resume isolate:heal; do
                old=$(ekd cluster ${pair%:*} leader -w json | jq -r '.affected[0]')
                rest=$(printf '%s\n' m0 m1 m2 | grep -v $old)
                echo $(field $old state) $(view $rest)
                on $(echo "$rest" | sed -n 1p) put last $pair >/dev/null
                ekd cluster ${pair#*:} leader | grep " $old; the leader is m" >/dev/null
                on $old get last --consistency s --print-value-only
            done
            ekd cluster kill m0 >/dev/null
            ekd cluster pause m1
            view m2
            ekd cluster kill leader 2>&1 || ekd cluster start m2 2>&1 || exit 9"#;
        let outcome = user.in_cluster("", script).exits(9);
        assert_eq!(
            outcome.stdout,
            "stopped 1\nkill:start\nstopped 1\nstop:start\npaused 1\npause:resume\n\
             running 1\nisolate:heal\npaused m1; the cluster has no leader\n0\n\
             ekd: the cluster has no leader\nhint: name a member; `ekd cluster status` lists them\n\
             ekd: m2 is already running\nhint: to restart it, first run `ekd cluster stop m2`\n"
        );
        assert!(!outcome.stderr.contains("ekd:"), "{}", outcome.stderr);
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn start_without_a_name_starts_the_members_that_are_down() {
    let script = r#"
        ekd cluster kill m0 --no-wait; ekd cluster kill m2 --no-wait
        test "$(ekd __complete cluster start '' 2>/dev/null | xargs)" = 'm0 m1 m2 leader :4'
        ekd cluster start -w json | jq -c .affected
        for member in m0 m1 m2; do ekd cluster kill $member --no-wait >/dev/null; done
        ekd cluster start -w json | jq -c .affected
        ekctl put color blue"#;
    let etcd = etcd::newest();
    let expected = "killed m0\nkilled m2\n[\"m0\",\"m2\"]\n[\"m0\",\"m1\",\"m2\"]\nOK\n";
    assert_eq!(User::new(&etcd).in_cluster("", script).ok(), expected);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn seed_and_credentials_reach_the_command_and_survive_a_rerun() {
    each_version(|_, user| {
        let flags = "--data-dir d --seed seed.yaml --auto-auth --auto-mtls";
        user.run("echo 'color: green' >seed.yaml").ok();
        let script = r#"
            on m1 get color --print-value-only
            on m1 put color blue
            [ "$ETCDCTL_USER" = "root:$(cat d/fixtures/root-password)" ]
            (! ETCDCTL_USER=root:wrong on m0 get color 2>&1) | grep -c 'invalid user ID or password'
            unset ETCDCTL_CERT ETCDCTL_KEY
            (! on m0 get color 2>&1) | grep certificate >/dev/null"#;
        assert_eq!(user.in_cluster(flags, script).ok(), "green\nOK\n1\n");
        let again = user.in_cluster(flags, "on m2 get color --print-value-only");
        assert_eq!(again.warns("the seed is not loaded").ok(), "blue\n");
        user.in_cluster("--data-dir d --size 5", "true").exits(1).warns("a cluster of 3 members");
        user.in_cluster("--data-dir d --from seed.yaml", "true").exits(1).warns("with other data");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn archives_and_points_in_time_are_restored() {
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    let record = r#"
        ekctl backup run b >/dev/null 2>&1 &
        listed() { ekutl backup list b -w json 2>&1 | grep -Eq "\"last_revision\": ?$1\b"; }
        ekctl put color green; until listed 2; do sleep 0.1; done
        ekctl snapshot save green.db; tar czf green.tgz green.db
        # Times in a backup have a resolution of a second at worst.
        sleep 1; date -u +%FT%TZ >between; sleep 1
        ekctl put color blue; until listed 3; do sleep 0.1; done"#;
    user.in_cluster("--size 1", record).ok();
    for (input, value) in
        [("green.tgz", "green\n"), ("b@$(cat between)", "green\n"), ("b", "blue\n")]
    {
        let outcome =
            user.in_cluster(&format!("--from {input}"), "on m2 get color --print-value-only");
        assert_eq!(outcome.ok(), value, "{input}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn nothing_outlives_a_sigkill() {
    let etcd = etcd::newest();
    // `script` provides a terminal, on which the command stays in the process group of `ekd`.
    for launcher in ["setsid -w bash start", "script -qec 'bash start; cat' /dev/null"] {
        let user = User::new(&etcd);
        let command = "ekd cluster pause m0 >/dev/null; ekd cluster status -w json >status
            sleep 600 & echo [$PPID, $$, $!]; wait";
        fs::write(user.path().join("start"), format!("exec ekd cluster -- sh -c '{command}'"))
            .unwrap();
        let mut outer = user.command(&format!("exec {launcher}"));
        let mut outer = outer.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(outer.stdout.take().unwrap()).lines();
        let mut pids: Vec<Value> = serde_json::from_str(&lines.next().unwrap().unwrap()).unwrap();
        let status: Value =
            serde_json::from_slice(&fs::read(user.path().join("status")).unwrap()).unwrap();
        pids.extend(
            status["members"].as_array().unwrap().iter().map(|member| member["pid"].clone()),
        );
        assert!(pids.len() == 6 && !pids.iter().any(is_gone), "{pids:?}");

        kill_process(Pid::from_raw(pids[0].as_i64().unwrap() as i32).unwrap(), Signal::KILL)
            .unwrap();
        eventually("every process has ended", || pids.iter().all(is_gone));
        let data_dir = Path::new(status["data_dir"].as_str().unwrap());
        eventually("the data is removed", || !data_dir.exists());
        user.run("ekd cluster status").exits(1).warns("no cluster is running");
        outer.wait().unwrap();
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn second_terminal_finds_the_cluster_and_does_not_guess() {
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    let mut first = user.start("first", "--size 1");
    let status = user.run("ekd cluster status -w json").json();
    assert_eq!(status["members"][0]["endpoint"], first.endpoint.trim());
    let second = user.start("second", "--size 1 --data-dir d");
    let root = status["data_dir"].as_str().unwrap();
    user.run("ekd cluster kill m0").exits(1).warns("2 clusters are running").warns(root);
    user.run("ekd cluster --data-dir d").exits(1).warns("in use by a running cluster");
    user.run("mkdir copy; cp -P d/cluster.* copy; ekd cluster kill m0 --data-dir copy").exits(1);
    user.run("EKD_CLUSTER=gone ekd cluster kill m0")
        .exits(1)
        .warns("no cluster is running in gone");
    assert_eq!(user.run("EKD_CLUSTER=d field m0 endpoint").ok(), second.endpoint);

    let stdout = first.child.stdout.take().unwrap();
    assert_eq!(first.stop_with(Signal::TERM), "");
    let exports = io::read_to_string(stdout).unwrap();
    assert!(exports.ends_with(&format!("export EKD_CLUSTER={root}\n")), "{exports}");
    assert!(is_gone(&status["members"][0]["pid"]) && !Path::new(root).exists());
    assert_eq!(user.run("field m0 endpoint").ok(), second.endpoint);
    second.stop_with(Signal::INT);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn inherited_variables_redirect_neither_the_members_nor_the_command() {
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    let script = "export ETCD_DATA_DIR=real ETCD_WAL_DIR=real ETCD_CONFIG_FILE=real.yml
        export ETCDCTL_DISCOVERY_SRV=example.invalid
        ekd cluster --size 1 --max-txn-ops 7 -- bash -ec '
            ! env | grep -E ^ETCDCTL_\\(DISCOVERY\\|CONTEXT\\) && ekctl put a b
            grep -c max-txn-ops.7 /proc/$(field m0 pid)/cmdline -a'
        [ ! -e real ]";
    assert_eq!(user.run(script).ok(), "OK\n1\n");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn start_is_retried_if_a_port_is_taken() {
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    // The first member to start finds its client port in use.
    let script = format!(
        r#"cat >racing <<'END'
#!/bin/sh
[ "$1" != --version ] && mkdir raced 2>/dev/null && set -- "$@" --listen-client-urls http://{}
exec etcd "$@"
END
        chmod +x racing
        ekd cluster --etcd ./racing --data-dir d -- bash -ec 'for m in m0 m1 m2; do on $m put a b; done'
        grep -l 'address already in use' d/*.log | wc -l"#,
        taken.local_addr().unwrap()
    );
    assert_eq!(user.run(&script).ok(), "OK\nOK\nOK\n1\n");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn members_are_upgraded_one_by_one_and_not_downgraded() {
    let old = etcd::binary("3.4", "etcd");
    let new = etcd::binary("3.5.1", "etcd");
    let script = format!(
        r#"on m0 put color green
        for member in m0 m1 m2; do
            ekd cluster stop $member >/dev/null
            ekd cluster start $member --etcd {new:?} >/dev/null
            on $member endpoint status -w json | jq -r '.[0].Status.version'
        done
        until curl -s $(field m0 endpoint)/version | grep -q '"etcdcluster":"3.5'; do sleep 0.1; done
        ekd cluster stop m0 >/dev/null
        ekd cluster start m0 --etcd {old:?} || ekd cluster start m0 >/dev/null
        on m0 get color --print-value-only"#
    );
    let outcome = User::new(&old).in_cluster("", &script).warns("too new for etcd 3.4");
    assert_eq!(outcome.ok(), "OK\n3.5.1\n3.5.1\n3.5.1\ngreen\n");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn members_join_and_a_removed_one_is_reported_with_its_log() {
    each_version(|_, user| {
        let mut cluster = Cluster::launch(user.etcd, 3, &[]);
        cluster.try_control(&["start", "m3"]).exits(1).warns("the members are m0, m1, m2");
        let learner = cluster.add_member(true);
        assert_eq!(cluster.member(learner)["role"], "learner");
        assert!(cluster.data_dir(learner).join("member/wal").exists());
        cluster.control(&["isolate", "m3"]);
        cluster.control(&["heal"]);

        let leader = cluster.leader().unwrap();
        let victim = (leader + 1) % 3;
        let name = format!("m{victim}");
        let ekctl = format!("ekctl --endpoints {} member", cluster.url(leader));
        user.run(&format!("{ekctl} remove {name} --wait 2m")).ok();
        eventually("the exit is reported", || cluster.stderr().contains(&format!("{name} exited")));
        let error = cluster.member(victim)["error"].take();
        assert!(error.as_str().unwrap().contains("removed"), "{error}");
        assert_eq!(cluster.control(&["start"])["affected"], serde_json::json!([]));

        fs::remove_dir_all(cluster.data_dir(victim)).unwrap();
        cluster.try_control(&["start", &name]).exits(1).warns("must be added anew");
        user.run(&format!("{ekctl} add {name} --wait 2m --peer-urls {}", cluster.peer_url(victim)))
            .ok();
        let status = cluster.control(&["start", &name]);
        assert_eq!(status["members"][victim]["role"], "follower");
    });
}

/// etcd 3.4 checks its peers' versions every four seconds, without a timeout for the response.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn leader_stops_while_another_member_is_isolated() {
    let etcd = etcd::binary("3.4", "etcd");
    let script = r#"
        affected() { ekd cluster "$@" -w json | jq -r '.affected[0]'; }
        isolated=$(affected isolate leader)
        stopped=$(affected stop leader)
        [ $(affected start leader) = $stopped ]
        [ $(affected heal leader) = $isolated ]
        ekd cluster heal leader"#;
    User::new(&etcd).in_cluster("", script).exits(1).warns("named earlier has that fault");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn port_sets_consecutive_client_ports() {
    let bind = |port: u16| TcpListener::bind(("127.0.0.1", port));
    // These ports are below those of the relays, and those that the kernel assigns.
    let port = (19_000..19_900).find(|port| bind(*port).and(bind(port + 1)).is_ok()).unwrap();
    let flags = format!("--size 2 --port {port}");
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    let endpoints = user.in_cluster(&flags, "on m1 put k v; echo $ETCDCTL_ENDPOINTS").ok();
    assert_eq!(endpoints, format!("OK\nhttp://127.0.0.1:{port},http://127.0.0.1:{}\n", port + 1));
    let _taken = bind(port + 1).unwrap();
    user.in_cluster(&flags, "true").exits(1).warns("the client port of m1");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn rerun_without_a_quorum_names_data_for_a_new_cluster() {
    let etcd = etcd::newest();
    let user = User::new(&etcd);
    user.in_cluster("--data-dir d", "on m0 put color green").ok();
    user.run("rm -r d/m1 d/m2").ok();
    let refusal = user.in_cluster("--data-dir d", "true").exits(1).warns("have no quorum");
    let flag = refusal.stderr.split('`').nth(1).unwrap();
    let served = user.in_cluster(flag, "on m0 get color --print-value-only");
    assert_eq!(served.exits(0).stdout, "green\n");
}
