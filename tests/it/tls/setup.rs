//! Starts TLS servers and clients on the fixture certificates.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::support::ekd::{start_ekd, within};
use crate::support::fixtures;
use crate::support::process::{Server, free_ports};

pub(super) use crate::support::sandbox::{EKCTL, EKD};

pub(super) const IDENTITY: [&str; 2] = ["--cert-file=server.crt", "--key-file=server.key"];
pub(super) const MUTUAL: &str = "--trusted-ca-file=ca.crt";

pub(super) fn fixture(name: &str) -> PathBuf {
    fixtures::fixture("tls").join(name)
}

fn key_of(name: &str) -> String {
    Some(format!("{name}.key")).filter(|key| fixture(key).exists()).unwrap_or("leaf.key".into())
}

/// A directory with the server's files: `server.crt`, `server.key` and `ca.crt`.
pub(super) struct CertificateDir(TempDir);

impl CertificateDir {
    pub(super) fn new() -> Self {
        let certs = Self(tempfile::tempdir().unwrap());
        certs.install("roots.crt", "ca.crt");
        certs.present("leaf");
        certs
    }

    pub(super) fn path(&self) -> &Path {
        self.0.path()
    }

    pub(super) fn install(&self, name: &str, target: &str) {
        fs::write(self.path().join(target), fs::read(fixture(name)).unwrap()).unwrap();
    }

    /// Replaces the server's certificate and key.
    pub(super) fn present(&self, name: &str) {
        self.install(&format!("{name}.crt"), "server.crt");
        self.install(&key_of(name), "server.key");
    }

    pub(super) fn serve(&self, flags: &[&str]) -> Server {
        start_ekd(self.path(), &[&["--ephemeral"], &IDENTITY[..], flags].concat())
    }

    /// Starts `ekd` or etcd with client certificates required.
    ///
    /// `extra` is appended to the config file, whose last section is `client-transport-security`.
    pub(super) fn serve_config(&self, program: &Path, extra: &str) -> Server {
        let ports = free_ports(2);
        let (endpoint, peer) = (format!("https://127.0.0.1:{}", ports[0]), ports[1]);
        let config = format!(
            "data-dir: data-{peer}\nlisten-peer-urls: http://127.0.0.1:{peer}\n\
             listen-client-urls: {endpoint}\nadvertise-client-urls: {endpoint}\n\
             heartbeat-interval: 20\nelection-timeout: 200\nbcrypt-cost: 4\n\
             client-transport-security:\n  cert-file: server.crt\n  key-file: server.key\n  \
             trusted-ca-file: ca.crt\n  client-cert-auth: true\n{extra}"
        );
        fs::write(self.path().join("etcd.yml"), config).unwrap();
        let (mut command, log) = (within(self.path(), program), self.path().join("log"));
        let mut server = Server::spawn(command.arg("--config-file=etcd.yml"), endpoint, log);
        server.wait_until("the server is ready", |server| {
            server.read_log().contains("ready to serve").then_some(())
        });
        server
    }

    /// Builds a client command that trusts the fixture roots and presents the certificate `name`.
    pub(super) fn client(&self, program: &Path, endpoint: &str, name: Option<&str>) -> Command {
        let mut command = within(self.path(), program);
        command.args(["--endpoints", endpoint, "--dial-timeout=30s", "--command-timeout=30s"]);
        command.arg("--cacert").arg(fixture("roots.crt"));
        if let Some(name) = name {
            command.arg("--cert").arg(fixture(&format!("{name}.crt")));
            command.arg("--key").arg(fixture(&key_of(name)));
        }
        command
    }

    pub(super) fn put(&self, endpoint: &str, name: Option<&str>) -> Result<(), String> {
        put(&mut self.client(EKCTL.as_ref(), endpoint, name))
    }
}

/// Writes a key. The error is the client's stderr.
pub(super) fn put(client: &mut Command) -> Result<(), String> {
    let output = client.args(["put", "k", "v"]).output().unwrap();
    if output.stdout == b"OK\n" { Ok(()) } else { Err(String::from_utf8(output.stderr).unwrap()) }
}

#[track_caller]
pub(super) fn assert_rejected(result: Result<(), String>, reason: &str) {
    assert!(result.as_ref().is_err_and(|error| error.contains(reason)), "{reason}: {result:?}");
}
