//! A member: its ports, its files and its current process.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use super::binary::Etcd;
use super::directory::Seat;
use super::ports::Port;
use super::probe;
use super::process::{Process, State};
use super::settle::Observation;
use super::supervisor::ClusterOptions;
use crate::pb::write::Release;

/// The time after which a process is assumed to have read its membership from the WAL.
const YOUTH: Duration = Duration::from_secs(2);

#[derive(Debug, Clone)]
pub(super) struct LocalMember {
    pub(super) name: String,
    /// The advertised peer URL, on which the relay listens.
    pub(super) peer_url: String,
    pub(super) client_port: Arc<Port>,
    /// The port to which the relay forwards.
    pub(super) peer_port: Arc<Port>,
    pub(super) metrics_port: Arc<Port>,
    pub(super) data_dir: PathBuf,
    pub(super) log: PathBuf,
    pub(super) etcd: Etcd,
    pub(super) id: Option<u64>,
    pub(super) isolated: bool,
    /// The latest process, which may have ended.
    pub(super) process: Option<Arc<Process>>,
}

impl LocalMember {
    pub(super) fn new(
        seat: Seat,
        assigned: Option<Port>,
        root: &Path,
        etcd: &Etcd,
    ) -> io::Result<Self> {
        Ok(Self {
            client_port: assigned.map_or_else(|| Port::reserve(seat.client_port), Ok)?.into(),
            peer_port: Port::reserve(None)?.into(),
            metrics_port: Port::reserve(None)?.into(),
            data_dir: root.join(seat.data_dir),
            log: root.join(format!("{}.log", seat.name)),
            name: seat.name,
            peer_url: seat.peer_url,
            etcd: etcd.clone(),
            id: None,
            isolated: false,
            process: None,
        })
    }

    pub(super) fn seat(&self, root: &Path) -> Seat {
        Seat {
            name: self.name.clone(),
            peer_url: self.peer_url.clone(),
            client_port: Some(self.client_port.number),
            data_dir: self.data_dir.strip_prefix(root).unwrap_or(&self.data_dir).to_owned(),
        }
    }

    /// Chooses new ports after another program took one. Clients may rely on the client port.
    pub(super) fn change_ports(&mut self, keep_client_port: bool) -> io::Result<()> {
        if !keep_client_port {
            self.client_port = Port::reserve(None)?.into();
        }
        self.peer_port = Port::reserve(None)?.into();
        self.metrics_port = Port::reserve(None)?.into();
        Ok(())
    }

    pub(super) fn endpoint(&self, options: &ClusterOptions) -> String {
        let scheme = if options.tls.is_some() { "https" } else { "http" };
        format!("{scheme}://127.0.0.1:{}", self.client_port.number)
    }

    /// Returns the process, if it is running or paused.
    pub(super) fn alive(&self) -> Option<&Arc<Process>> {
        self.process.as_ref().filter(|process| !process.has_ended())
    }

    pub(super) fn is_running(&self) -> bool {
        self.process.as_ref().is_some_and(|process| process.state() == State::Running)
    }

    /// Builds the command line. etcd takes the last value of a flag, so `flags` come last.
    pub(super) fn command(&self, options: &ClusterOptions, flags: &[String]) -> Command {
        let endpoint = self.endpoint(options);
        let local = |port: &Port| format!("http://127.0.0.1:{}", port.number);
        let mut command = Command::new(&self.etcd.path);
        command
            .args(["--name", &self.name, "--data-dir"])
            .arg(&self.data_dir)
            .args(["--listen-client-urls", &endpoint, "--advertise-client-urls", &endpoint])
            .args(["--listen-peer-urls", &local(&self.peer_port)])
            .args(["--initial-advertise-peer-urls", &self.peer_url])
            .args(["--listen-metrics-urls", &local(&self.metrics_port)]);
        if let Some(tls) = &options.tls {
            command.arg("--client-cert-auth").arg("--trusted-ca-file").arg(&tls.ca);
            command.arg("--cert-file").arg(&tls.server.cert).arg("--key-file").arg(&tls.server.key);
            // The JSON gateway is a client of its own member, and needs a client certificate.
            if self.etcd.release >= Release::V3_5 {
                command.arg("--client-cert-file").arg(&tls.client.cert);
                command.arg("--client-key-file").arg(&tls.client.key);
            }
        }
        command.args(flags);
        for name in &options.hidden_variables {
            command.env_remove(name);
        }
        command
    }

    /// Returns `None` if the member is not running or does not answer.
    pub(super) async fn observe(&self) -> Option<Observation> {
        if !self.is_running() {
            return None;
        }
        let process = self.process.as_ref()?;
        let is_young = process.started.elapsed() < YOUTH;
        // In this order, the membership is at least as recent as the applied index.
        let metrics = probe::metrics(self.metrics_port.number).await?;
        let membership = probe::membership(self.peer_port.number).await?;
        let name = self.name.clone();
        Some(Observation { name, isolated: self.isolated, is_young, metrics, membership })
    }
}
