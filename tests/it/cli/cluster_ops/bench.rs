//! Runs `ekctl` against a scripted cluster.

use serde_json::Value;
use tokio_rustls::TlsAcceptor;

use super::run::shell;
use super::scripted_cluster::Cluster;
use crate::support::certificates::{Authority, acceptor};
use crate::support::files::write_file;

#[derive(Debug)]
pub(super) struct Run {
    pub(super) code: i32,
    pub(super) stdout: String,
    pub(super) stderr: String,
    pub(super) effects: Vec<String>,
}

impl Run {
    pub(super) fn says(&self, text: &str) -> bool {
        self.stdout.contains(text) || self.stderr.contains(text)
    }

    pub(super) fn has(&self, effect: &str) -> bool {
        self.effects.iter().any(|it| it == effect)
    }

    /// Returns the doctor's findings for `check`, or `None` if it has printed no report.
    fn findings(&self, check: &str) -> Option<Vec<Value>> {
        let report: Value = serde_json::from_str(&self.stdout).ok()?;
        Some(
            report["findings"]
                .as_array()?
                .iter()
                .filter(|it| it["check"] == check)
                .cloned()
                .collect(),
        )
    }

    /// Returns whether the doctor reports nothing but an unqualified `ok` for `check`.
    pub(super) fn is_ok(&self, check: &str) -> bool {
        let is_ok =
            |it: &Value| it["status"] == "ok" && !it["message"].to_string().contains("not checked");
        self.findings(check).is_some_and(|findings| findings.iter().all(is_ok))
    }
}

pub(super) struct Bench {
    pub(super) home: tempfile::TempDir,
    tls: TlsAcceptor,
}

impl Bench {
    pub(super) fn new() -> Self {
        let (authority, home) = (Authority::new(), tempfile::tempdir().unwrap());
        let pair = authority.issue(&["127.0.0.1"]);
        write_file(home.path(), "ca.crt", &authority.pem());
        write_file(home.path(), "root.crt", &pair.cert);
        write_file(home.path(), "root.key", &pair.key);
        Self { home, tls: acceptor(&pair, None) }
    }

    pub(super) async fn run(&self, cluster: Cluster, endpoints: &[u64], command: &str) -> Run {
        let cluster = cluster.start(&self.tls).await;
        let endpoints: Vec<_> = endpoints.iter().map(|id| cluster.url(*id)).collect();
        let line = format!(
            "M2={}; exec ekctl --cacert ca.crt --cert root.crt --key root.key --endpoints {} {command}",
            cluster.url(2),
            endpoints.join(",")
        );
        let output = shell(self.home.path(), &line).await;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Run {
            code: output.status.code().unwrap(),
            stdout: text(&output.stdout),
            stderr: text(&output.stderr),
            effects: cluster.effects(),
        }
    }
}
