//! Runs the body of a test inside a private Docker host or kubeadm node.
//!
//! The scripts in `tests/hosts` create the host, and run the calling test again inside it. They
//! need root, and the variables `RUNTIME` and `K8S_BIN` that CONTRIBUTING.md describes.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use tempfile::TempDir;

use super::etcd;
use super::fixtures::path_with_space;
use super::sandbox::Outcome;
use super::shell::bash_with_defaults;

const SCRIPTS: &str = "tests/hosts";

/// Inside a host, this variable names the file that proves that the body ran to its end.
const PROOF: &str = "PRIVATE_HOST_PROOF";

const PATIENCE: Duration = Duration::from_secs(180);

/// Runs `body` beside a private Docker engine. Call it once per test, on the test's own thread.
pub(crate) fn docker(body: impl FnOnce(&Host)) {
    enter("docker_host.sh", body);
}

/// Like [`docker`], with Podman in its place.
pub(crate) fn podman(body: impl FnOnce(&Host)) {
    enter("podman_host.sh", body);
}

/// Like [`docker`], on a private kubeadm node. Only one node runs at a time.
pub(crate) fn kube(body: impl FnOnce(&Host)) {
    static NODE: Mutex<()> = Mutex::new(());
    let _only_node = NODE.lock().unwrap_or_else(PoisonError::into_inner);
    enter("kube_node.sh", body);
}

fn enter(script: &str, body: impl FnOnce(&Host)) {
    let directory = tempfile::tempdir().unwrap();
    if let Some(proof) = env::var_os(PROOF) {
        body(&Host { directory });
        return fs::write(proof, "").unwrap();
    }
    let proof = directory.path().join("passed");
    let output = Command::new(path_with_space(SCRIPTS).join(script))
        .arg("--")
        .arg(env::current_exe().unwrap())
        .args(["--ignored", "--exact", "--nocapture", thread::current().name().unwrap()])
        .env("ETCD_BIN", etcd::newest().parent().unwrap())
        .env(PROOF, &proof)
        .env_remove("OURS")
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let Outcome { stdout, stderr, code } = output.into();
    assert!(code == 0 && proof.exists(), "{script} exited with {code}:\n{stdout}\n{stderr}");
}

/// A working directory inside a private host.
pub(crate) struct Host {
    directory: TempDir,
}

impl Host {
    pub(crate) fn path(&self) -> &Path {
        self.directory.path()
    }

    /// Builds a bash command that reaches the host's engine or cluster.
    ///
    /// `IMAGE_ETCD` names an image of the newest etcd, and `HOSTS` is `tests/hosts`.
    pub(crate) fn command(&self, script: &str) -> Command {
        let mut command = bash_with_defaults(self.path(), script);
        let names = [
            "DOCKER_HOST",
            "KUBECONFIG",
            "CONTAINERD_ADDRESS",
            "CONTAINERD_NAMESPACE",
            "IMAGE_ETCD",
            "RUNTIME",
        ];
        command.envs(names.iter().filter_map(|name| Some((name, env::var_os(name)?))));
        command.env("HOSTS", path_with_space(SCRIPTS));
        command
    }

    pub(crate) fn run(&self, script: &str) -> Outcome {
        self.command(script).output().unwrap().into()
    }

    /// Runs a script that must succeed, and returns its stdout.
    #[track_caller]
    pub(crate) fn bash(&self, script: &str) -> String {
        let Outcome { stdout, stderr, code } = self.run(script);
        assert_eq!(code, 0, "{script}\n{stdout}\n{stderr}");
        stdout
    }

    /// Repeats a script until it succeeds, and returns its stdout.
    #[track_caller]
    pub(crate) fn wait_for(&self, script: &str) -> String {
        let deadline = Instant::now() + PATIENCE;
        while Instant::now() < deadline {
            if let Outcome { stdout, code: 0, .. } = self.run(script) {
                return stdout;
            }
            thread::sleep(Duration::from_millis(500));
        }
        self.bash(script)
    }
}
