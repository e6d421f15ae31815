//! After a change to the cluster, each long-running command continues or exits with the cause.

use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::path::PathBuf;
use std::process::Child;
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::Signal;
use rustix::termios::{Winsize, tcsetwinsize};

use super::scene::{grpc_proxy, run_at, upgrade, wait_for_cluster_version};
use crate::support::cluster::Cluster;
use crate::support::ekd::start_ekd;
use crate::support::etcd::{binary, newest, newest_version, previous_minor};
use crate::support::process::{eventually, send_signal};
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_with_defaults;
use crate::support::terminal::terminal;

const LIMIT: Duration = Duration::from_secs(30);
const RESTORED: &str = "the cluster was restored or replaced";

struct Setting<'c> {
    cluster: &'c Cluster,
    endpoints: String,
    /// The value of `--user`, or nothing.
    user: &'static str,
}

/// A command in the background, whose stdout and stderr go to one file.
struct Job {
    line: String,
    child: Child,
    output: PathBuf,
}

impl Setting<'_> {
    fn run(&self, script: &str) -> Outcome {
        run_at(
            self.cluster,
            &self.endpoints,
            &format!("export ETCDCTL_USER={}; {script}", self.user),
        )
    }

    fn spawn(&self, line: &str) -> Job {
        let output = self.cluster.directory().join(format!("job-{}", fastrand::u64(..)));
        let mut file = File::create(&output).unwrap();
        let mut command =
            bash_with_defaults(self.cluster.directory(), &format!("exec ekctl {line}"));
        command.env("ETCDCTL_ENDPOINTS", &self.endpoints).env("ETCDCTL_USER", self.user);
        command.env("ETCDCTL_DIAL_TIMEOUT", "20s").stderr(file.try_clone().unwrap());
        if line.starts_with("browse") {
            let (mut screen, device) = terminal();
            tcsetwinsize(&device, Winsize { ws_row: 24, ws_col: 100, ws_xpixel: 0, ws_ypixel: 0 })
                .unwrap();
            command.stdin(device.try_clone().unwrap()).stdout(device);
            thread::spawn(move || {
                let mut buffer = [0; 4096];
                while let Ok(length @ 1..) = screen.read(&mut buffer) {
                    file.write_all(&buffer[..length]).unwrap();
                }
            });
        } else {
            command.stdout(file);
        }
        Job { line: line.to_owned(), child: command.spawn().unwrap(), output }
    }
}

impl Job {
    fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.output).unwrap()).into_owned()
    }

    fn prints(self, text: &str) -> Self {
        eventually(&format!("`{}` prints {text}", self.line), || self.output().contains(text));
        self
    }

    /// Asserts that `has_resumed` becomes true by `deadline`.
    #[track_caller]
    fn resumes(&mut self, deadline: Instant, has_resumed: impl Fn(&Self) -> bool) {
        while !has_resumed(self) {
            let is_late = Instant::now() > deadline;
            let exit = self.child.try_wait().unwrap();
            assert!(!is_late && exit.is_none(), "{}: {exit:?}: {}", self.line, self.output());
            thread::sleep(Duration::from_millis(200));
        }
    }

    /// Asserts that the command exits with `code` by `deadline`, and has printed `text`.
    #[track_caller]
    fn exits(&mut self, deadline: Instant, code: i32, text: &str) {
        while self.child.try_wait().unwrap().is_none() && Instant::now() < deadline {
            thread::sleep(Duration::from_millis(200));
        }
        let got = (self.child.try_wait().unwrap().and_then(|it| it.code()), self.output());
        assert!(got.0 == Some(code) && got.1.contains(text), "{}: {got:?}", self.line);
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Starts every command, applies `change`, and checks each command.
///
/// `change` returns whether it restored the cluster from `snapshot.db`.
fn cross(setting: &Setting<'_>, change: impl FnOnce() -> bool) {
    let directory = setting.cluster.directory();
    let destination = start_ekd(directory, &["--data-dir=mirror"]);
    let mirrored = |key| destination.stdout(&["get", key]).contains(key);
    let stored = |key| setting.run(&format!("ekutl get {key} backup")).stdout.contains(key);
    let lease =
        setting.run("ekctl put /app/before 1 >&2; ekctl lease grant 45 | cut -d' ' -f2").ok();
    let lease = lease.trim();
    // These keys stand for holders, so that the commands wait in their queues.
    setting.run("ekctl put job/0 ''; ekctl put race/0 first").ok();

    let mut top = setting.spawn("top --watch 1h");
    let mut mirror = setting.spawn(&format!("make-mirror {} --prefix /app/", destination.endpoint));
    let mut backup = setting.spawn("backup run backup --interval 500ms");
    let mut waiter = setting.spawn("lock job --ttl 60");
    let mut candidate = setting.spawn("elect race second");
    let mut holder = setting.spawn("lock held --ttl 45").prints("held/");
    let mut observer = setting.spawn("elect race --listen").prints("first");
    let mut watch = setting.spawn("watch /app/ --prefix --initial").prints("before");
    let mut resync = setting.spawn("watch /app/ --prefix --initial --resync").prints("before");
    let mut keeper = setting.spawn(&format!("lease keep-alive {lease}")).prints("keepalived");
    let mut browser =
        cfg!(feature = "browse").then(|| setting.spawn("browse /app/").prints("before"));
    eventually("the copies exist", || mirrored("/app/before") && stored("/app/before"));
    eventually("both have joined", || {
        setting.run("ekctl get job/ --prefix; ekctl get race/ --prefix").ok().matches('/').count()
            == 4
    });
    setting
        .run("ekctl snapshot save snapshot.db; ekctl put /app/lost 1; ekctl put /app/lost 2")
        .ok();
    eventually("the change has arrived", || {
        mirrored("/app/lost")
            && [&watch, &resync].iter().all(|job| job.output().contains("lost\n2"))
    });

    let was_restored = change();

    let deadline = Instant::now() + LIMIT;
    let renewals = keeper.output().matches("keepalived").count();
    if was_restored {
        watch.exits(deadline, 5, RESTORED);
        mirror.exits(deadline, 1, RESTORED);
        top.exits(deadline, 1, RESTORED);
        waiter.exits(deadline, 1, RESTORED);
        candidate.exits(deadline, 1, RESTORED);
    }
    let next = if was_restored { "ekctl put race/1 second" } else { "ekctl del job/0" };
    setting.run(&format!("ekctl put /app/QQQQ 1; {next}; ekctl del race/0")).ok();
    let has_key = |job: &Job| job.output().contains("QQQQ");
    resync.resumes(deadline, has_key);
    browser.iter_mut().for_each(|browser| browser.resumes(deadline, has_key));
    observer.resumes(deadline, |job| job.output().contains("second"));
    backup.resumes(deadline, |_| stored("/app/QQQQ"));
    keeper.resumes(deadline, |job| job.output().matches("keepalived").count() > renewals);
    send_signal(&holder.child, Signal::TERM);
    holder.exits(deadline, 0, "");
    assert_eq!(setting.run("ekctl get held/ --prefix").ok(), "");
    if !was_restored {
        watch.resumes(deadline, has_key);
        mirror.resumes(deadline, |_| mirrored("/app/QQQQ"));
        waiter.resumes(deadline, |job| job.output().contains("job/"));
        candidate.resumes(deadline, |job| job.output().contains("second"));
        send_signal(&top.child, Signal::INT);
        top.exits(deadline, 0, "QQQQ");
    }
}

fn launch(etcd: &std::path::Path, flags: &[&str]) -> Cluster {
    Cluster::launch(etcd, 3, &[&["--unsafe-no-fsync", "--bcrypt-cost=4"], flags].concat())
}

fn direct(cluster: &Cluster) -> Setting<'_> {
    Setting { cluster, endpoints: cluster.endpoints().join(","), user: "" }
}

fn with_login(cluster: &Cluster) -> Setting<'_> {
    let setting = direct(cluster);
    setting.run("ekctl user add root:pw; ekctl user grant-role root root; ekctl auth enable").ok();
    Setting { user: "root:pw", ..setting }
}

fn restore(cluster: &Cluster, flags: &str) -> bool {
    cluster.kill_all(0..3);
    let peers: Vec<_> = (0..3).map(|at| format!("m{at}={}", cluster.peer_url(at))).collect();
    for at in 0..3 {
        let script = format!(
            "rm -r m{at}; ekutl snapshot restore snapshot.db --data-dir m{at} --name m{at} {flags} \
             --initial-cluster {} --initial-advertise-peer-urls {}",
            peers.join(","),
            cluster.peer_url(at)
        );
        run_at(cluster, "", &script).ok();
    }
    (0..2).for_each(|at| cluster.run(at));
    cluster.control(&["start", "m2"]);
    true
}

fn restart_each(cluster: &Cluster) -> bool {
    for name in ["m0", "m1", "m2"] {
        cluster.control(&["kill", name]);
        cluster.control(&["start", name]);
    }
    false
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_commands_survive_changes_to_the_cluster() {
    let rolling_upgrade = || {
        let old = previous_minor(newest_version()).unwrap();
        let cluster = launch(&binary(old, "etcd"), &[]);
        wait_for_cluster_version(&cluster, old);
        cross(&direct(&cluster), || {
            [0, 2, 1].into_iter().for_each(|at| upgrade(&cluster, at, &newest()));
            false
        });
    };
    let restore_with_new_token = || {
        let cluster = launch(&newest(), &[]);
        let flags = "--initial-cluster-token new --bump-revision 1000000 --mark-compacted";
        cross(&with_login(&cluster), || restore(&cluster, flags));
    };
    let expired_login = || {
        let cluster = launch(&binary("3.4", "etcd"), &["--auth-token-ttl=2"]);
        cross(&with_login(&cluster), || {
            thread::sleep(Duration::from_secs(5));
            restart_each(&cluster)
        });
    };
    let behind_a_proxy = || {
        let cluster = launch(&newest(), &[]);
        let proxy = grpc_proxy(&newest(), &cluster);
        let setting = Setting { endpoints: proxy.endpoint.clone(), ..direct(&cluster) };
        cross(&setting, || restart_each(&cluster));
    };
    let changes: [(&str, fn()); 4] = [
        ("rolling upgrade", rolling_upgrade),
        ("restore with a new token", restore_with_new_token),
        ("expired login", expired_login),
        ("gRPC proxy", behind_a_proxy),
    ];
    thread::scope(|scope| {
        for (name, change) in changes {
            thread::Builder::new().name(name.to_owned()).spawn_scoped(scope, change).unwrap();
        }
    });
}

/// Without a revision bump, the restored cluster accepts the old watches and sends them nothing.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn watch_and_mirror_notice_a_restore() {
    let cluster = launch(&newest(), &[]);
    let source = start_ekd(cluster.directory(), &["--data-dir=source"]);
    let setting = direct(&cluster);
    setting.run("ekctl snapshot save snapshot.db").ok();
    // The second restore repeats the token and the backup, so the cluster ID stays.
    for evidence in ["its ID changed", "its revision went back"] {
        setting.run("for n in 1 2 3 4; do ekctl put k $n; done").ok();
        let mut watch = setting.spawn("watch k --initial").prints("k\n4");
        let mut resync = setting.spawn("watch k --initial --resync").prints("k\n4");
        source.stdout(&["put", "copy", evidence]);
        let line = format!("--endpoints {} make-mirror {}", source.endpoint, setting.endpoints);
        let mut mirror = setting.spawn(&line);
        eventually("the key is copied", || setting.run("ekctl get copy").ok().contains(evidence));

        restore(&cluster, "--initial-cluster-token new");
        let deadline = Instant::now() + LIMIT;
        watch.exits(deadline, 5, evidence);
        resync.resumes(deadline, |job| job.output().contains(evidence));
        source.stdout(&["put", "copy", "later"]);
        mirror.exits(deadline, 1, evidence);
        setting.run("ekctl put k restored").ok();
        resync.resumes(deadline, |job| job.output().contains("k\nrestored"));
    }
}

/// The reply of 3.5.1 to a progress request can overtake events, so it must not move the mirror.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn mirror_does_not_trust_the_progress_of_an_old_release() {
    let cluster = Cluster::launch(&binary("3.5.1", "etcd"), 1, &["--unsafe-no-fsync"]);
    let script = "{ ekctl put a/1 v; ekctl put other v; } >/dev/null
        ekctl make-mirror $ETCDCTL_ENDPOINTS --prefix a/ --dest-prefix b/ --rev 2 2>&1 &
        ekctl watch b/1 --initial --count 1 >/dev/null; sleep 3; kill $!; wait";
    assert_eq!(direct(&cluster).run(script).ok(), "note: --rev 3 resumes the mirror from here\n");
}
