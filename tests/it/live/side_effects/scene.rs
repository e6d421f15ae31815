//! Three members behind relays, on which the rows run one after the other.
//!
//! ```text
//!  m0/ m1/ m2/   the data directories      work/   the directory and HOME of the commands
//!  m0.log ...    the members' logs         tmp/    their TMPDIR
//! ```

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use rustix::termios::{Winsize, tcsetwinsize};
use tempfile::TempDir;

use super::bystanders::{Bystanders, State};
use super::classes::allows;
use super::relay::Relays;
use super::row::{Interrupt, Need, Row};
use super::rows;
use crate::support::etcd;
use crate::support::process::{Server, free_ports, until};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash_command;
use crate::support::terminal::terminal;

const PATIENCE: Duration = Duration::from_secs(120);

/// Hides this machine's etcd and the processes of other tests, and shows the settings of `m2`.
const AS_ON_A_NODE: &str = r#"unshare -rmpf --mount-proc sh -ec '
    for path in /etc /var/lib/rancher /var/log; do [ ! -d $path ] || mount -t tmpfs none $path; done
    mkdir /etc/default; cp m2.env /etc/default/etcd; unset ETCDCTL_ENDPOINTS; exec "$@"' -"#;

pub(super) fn can_mount() -> bool {
    let mut command = sandbox::command(Path::new("/"), "unshare");
    command.args(["-rmpf", "--mount-proc", "mount", "-t", "tmpfs", "none", "/etc"]);
    command.output().is_ok_and(|output| output.status.success())
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Variant {
    pub(super) versions: [&'static str; 3],
    pub(super) has_password: bool,
}

impl Variant {
    pub(super) fn oldest(self) -> &'static str {
        self.versions.into_iter().min().unwrap()
    }
}

/// What one row did, apart from its raft entries.
pub(super) struct Run {
    pub(super) effects: BTreeSet<String>,
    /// Present if the command did not end as the row expects.
    pub(super) failure: Option<String>,
}

struct Member {
    direct_url: String,
    /// The advertised client URL.
    relay_url: String,
    peer_url: String,
}

pub(super) struct Scene {
    variant: Variant,
    bystanders: Option<Bystanders>,
    /// The state after the previous row, unless a setup script has run since.
    state: Option<State>,
    relays: Arc<Relays>,
    /// The three voters, and the place for a fourth member.
    members: Vec<Member>,
    servers: Vec<Server>,
    mirror: etcdkit::server::embedded::Server,
    root: TempDir,
}

impl Scene {
    pub(super) async fn start(variant: Variant) -> Self {
        let relays = Arc::<Relays>::default();
        let mut members = Vec::new();
        for ports in free_ports(8).chunks(2) {
            members.push(Member {
                direct_url: format!("http://127.0.0.1:{}", ports[0]),
                relay_url: relays.start(([127, 0, 0, 1], ports[0]).into()).await,
                peer_url: format!("http://127.0.0.1:{}", ports[1]),
            });
        }
        let mut scene = Self {
            variant,
            bystanders: None,
            state: None,
            relays,
            members,
            servers: Vec::new(),
            mirror: etcdkit::server::embedded::Server::start().unwrap(),
            root: tempfile::tempdir().unwrap(),
        };
        for name in ["work", "tmp"] {
            fs::create_dir(scene.path(name)).unwrap();
        }
        for _ in 0..3 {
            scene.start_next_member();
        }
        let on_node = scene.settings(2, &scene.members[2].relay_url).into_iter();
        let on_node: String = on_node.map(|(name, value)| format!("{name}={value}\n")).collect();
        fs::write(scene.path("work/m2.env"), on_node).unwrap();
        let endpoints = Vec::from_iter(scene.servers.iter().map(|it| it.endpoint.clone()));
        scene.prepare("retry real put /app/k0 v0").await;
        let bystanders = Bystanders::connect(&endpoints).await;
        scene.prepare(rows::SEED).await;
        bystanders.write_old_history().await;
        scene.bystanders = Some(bystanders);
        scene
    }

    /// Ends the members, and returns the directory that holds their data.
    pub(super) fn stop(&mut self) -> &Path {
        self.servers.clear();
        self.root.path()
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn version(&self, at: usize) -> &'static str {
        self.variant.versions[at % 3]
    }

    fn settings(&self, at: usize, listen_url: &str) -> Vec<(&'static str, String)> {
        let member = &self.members[at];
        let peers = (0..=at.max(2)).map(|it| format!("m{it}={}", self.members[it].peer_url));
        let mut settings = vec![
            ("ETCD_NAME", format!("m{at}")),
            ("ETCD_DATA_DIR", self.path(&format!("m{at}")).display().to_string()),
            ("ETCD_LISTEN_CLIENT_URLS", listen_url.to_owned()),
            ("ETCD_ADVERTISE_CLIENT_URLS", member.relay_url.clone()),
            ("ETCD_LISTEN_PEER_URLS", member.peer_url.clone()),
            ("ETCD_INITIAL_ADVERTISE_PEER_URLS", member.peer_url.clone()),
            ("ETCD_INITIAL_CLUSTER", Vec::from_iter(peers).join(",")),
            ("ETCD_INITIAL_CLUSTER_STATE", if at < 3 { "new" } else { "existing" }.to_owned()),
            ("ETCD_BCRYPT_COST", "4".to_owned()),
            ("ETCD_UNSAFE_NO_FSYNC", "true".to_owned()),
            // A slow machine must not start an election.
            ("ETCD_ELECTION_TIMEOUT", "10000".to_owned()),
        ];
        // With the v2 API, some HTTP requests append to the log.
        if self.version(at) < "3.6" {
            settings.push(("ETCD_ENABLE_V2", "true".to_owned()));
        }
        settings
    }

    fn start_next_member(&mut self) {
        let at = self.servers.len();
        let url = self.members[at].direct_url.clone();
        let mut etcd = sandbox::command(self.root.path(), etcd::binary(self.version(at), "etcd"));
        etcd.envs(self.settings(at, &url));
        self.servers.push(Server::spawn(&mut etcd, url, self.path(&format!("m{at}.log"))));
    }

    /// Builds a script whose `ekctl` reaches `m0` through its relay.
    fn command(&self, script: &str) -> Command {
        let mut command = bash_command(&self.path("work"), script);
        let relay_urls = Vec::from_iter(self.members[..3].iter().map(|it| &*it.relay_url));
        command
            .env("ETCDCTL_ENDPOINTS", relay_urls[0])
            .env("TMPDIR", self.path("tmp"))
            .env("TERM", "xterm")
            .env("EDITOR", "sed -i s/$/x/")
            .env("ALL", relay_urls.join(","))
            .env("DATA", "../m0")
            .env("MIRROR", self.mirror.endpoint())
            .env("OLDER", etcd::previous_minor(self.variant.oldest()).unwrap_or("3.3"))
            .env("OUT", self.path("output.log"))
            .env("PEER0", &self.members[0].peer_url)
            .env("PEER3", &self.members[3].peer_url)
            .env("PID0", self.servers[0].child.id().to_string());
        if self.variant.has_password {
            command.env("ETCDCTL_USER", "root:pw").env("HAS_PASSWORD", "1");
        }
        command
    }

    /// Runs a setup script. In it, `real` is etcd's own etcdctl.
    async fn prepare(&self, script: &str) {
        let functions = r#"real() { "$REAL_ETCDCTL" "$@"; }
            retry() { until "$@"; do [ $SECONDS -lt 120 ]; sleep 0.2; done; }"#;
        let mut command = self.command(&format!("{functions}\n{script}"));
        command.env("REAL_ETCDCTL", etcd::binary("3.5.1", "etcdctl"));
        let outcome = Outcome::from(tokio::process::Command::from(command).output().await.unwrap());
        assert_eq!(outcome.code, 0, "{script}: {outcome:#?}");
    }

    /// Returns `None` if the row was skipped.
    #[expect(clippy::print_stderr, reason = "the test says what it has skipped")]
    pub(super) async fn run(&mut self, number: usize, row: &Row) -> Option<Run> {
        match row.needs {
            Some(Need::Node) if !can_mount() => {
                eprintln!("skipped `{}`, which needs the right to mount a file system", row.line);
                return None;
            }
            Some(Need::Learner) => self.start_next_member(),
            _ => {}
        }
        if !row.setup.is_empty() {
            self.prepare(row.setup).await;
            self.state = None;
        }
        let mut bystanders = self.bystanders.take().unwrap();
        self.relays.take_effects();
        let files_before = self.files();
        let before = match self.state.take() {
            Some(state) => state,
            None => bystanders.observe().await,
        };
        bystanders.mark(&number.to_string()).await;

        // A move of the leadership can drop a write, which would then wait for its timeout.
        let is_done = Cell::new(allows(row, "changes the term", self.variant));
        let (failure, mut effects) = tokio::join!(
            async {
                let failure = self.execute(row).await;
                is_done.set(true);
                failure
            },
            bystanders.work(&is_done),
        );
        for server in &mut self.servers[..3] {
            let has_exited = server.child.try_wait().unwrap().is_some();
            assert!(!has_exited, "`{}` crashed a member: {}", row.line, server.read_log());
        }

        let after = bystanders.observe().await;
        effects.extend(after.effects_since(&before));
        self.state = Some(after);
        effects.extend(self.relays.take_effects());
        let files = self.files();
        effects.extend(files.difference(&files_before).map(|path| describe_new_file(path)));
        effects.extend(files_before.difference(&files).map(|path| format!("removes {path}")));
        self.bystanders = Some(bystanders);
        Some(Run { effects, failure })
    }

    /// Runs the line of a row, and describes an unexpected end.
    async fn execute(&self, row: &Row) -> Option<String> {
        let wrapper = if row.needs == Some(Need::Node) { AS_ON_A_NODE } else { "" };
        let mut command = self.command(&format!("exec {wrapper} {}", row.line));
        let output = File::create(self.path("output.log")).unwrap();
        command.stdout(output.try_clone().unwrap()).stderr(output.try_clone().unwrap());
        if row.needs == Some(Need::Terminal) {
            attach_terminal(&mut command, output);
        }
        if let Some(Interrupt::AtRpc(rpc)) = row.interrupt {
            self.relays.hold(rpc);
        }
        command.process_group(0);
        let mut child = tokio::process::Command::from(command).kill_on_drop(true).spawn().unwrap();
        let group = Pid::from_raw(child.id().unwrap().cast_signed()).unwrap();
        let is_interrupted = Cell::new(false);
        let interrupt = async {
            self.until_due(row.interrupt).await;
            kill_process_group(group, Signal::INT).unwrap();
            is_interrupted.set(true);
            self.relays.release();
            std::future::pending().await
        };
        let status = tokio::select! {
            status = tokio::time::timeout(PATIENCE, child.wait()) => status,
            never = interrupt => never,
        };
        self.relays.release();
        let output =
            String::from_utf8_lossy(&fs::read(self.path("output.log")).unwrap()).into_owned();
        let status = status.unwrap_or_else(|_| panic!("`{}` hangs: {output}", row.line)).unwrap();
        let is_expected = match row.interrupt {
            Some(_) => is_interrupted.get(),
            None => status.code().is_some_and(|code| row.exit_codes.contains(&code)),
        };
        if is_expected { None } else { Some(format!("ends with {status}: {output:.2000}")) }
    }

    async fn until_due(&self, interrupt: Option<Interrupt>) {
        match interrupt {
            None => std::future::pending().await,
            Some(Interrupt::AtRpc(_)) => self.relays.until_holding().await,
            Some(Interrupt::When(condition)) => {
                let holds = async || {
                    let mut command = tokio::process::Command::from(self.command(condition));
                    command.stderr(Stdio::null()).status().await.unwrap().success()
                };
                until(condition, holds).await;
            }
        }
    }

    /// Lists the files and directories that a command could leave, relative to `work`.
    fn files(&self) -> BTreeSet<String> {
        let mut found = BTreeSet::new();
        let mut pending = Vec::from([".", "../tmp", "../m0", "../m1", "../m2"].map(String::from));
        while let Some(directory) = pending.pop() {
            for entry in fs::read_dir(self.path("work").join(&directory)).unwrap().flatten() {
                let path = format!("{directory}/{}", entry.file_name().display());
                if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    pending.push(path.clone());
                }
                if !is_written_by_etcd(&path) {
                    found.insert(path.trim_start_matches("./").to_owned());
                }
            }
        }
        found
    }
}

fn is_written_by_etcd(path: &str) -> bool {
    let endings = ["/0.tmp", "/1.tmp", ".wal", ".snap"];
    path.starts_with("../m") && endings.iter().any(|ending| path.ends_with(ending))
}

/// A `.part` file is an effect of its own, so that `creates DIRECTORY*` does not allow it.
fn describe_new_file(path: &str) -> String {
    if Path::new(path).extension().is_some_and(|extension| extension == "part") {
        format!("leaves the unfinished file {path}")
    } else {
        format!("creates {path}")
    }
}

/// Connects stdin and stdout to a terminal, whose screen is copied to `output`.
fn attach_terminal(command: &mut Command, mut output: File) {
    let (mut user, program) = terminal();
    tcsetwinsize(&program, Winsize { ws_row: 30, ws_col: 100, ws_xpixel: 0, ws_ypixel: 0 })
        .unwrap();
    command.stdin(program.try_clone().unwrap()).stdout(program);
    // Linux reports the end of the output as EIO.
    std::thread::spawn(move || std::io::copy(&mut user, &mut output));
}
