//! Runs `ekctl` against a scripted cluster.

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use super::run::shell;
use super::scripted_cluster::Cluster;
use crate::support::certificates::{Authority, acceptor};
use crate::support::files::write_file;

/// A host that is not this machine. The bench's proxy passes its ports to 127.0.0.1.
pub(super) const REMOTE_HOST: &str = "etcd.test";

#[derive(Debug)]
pub(super) struct Run {
    pub(super) code: i32,
    pub(super) stdout: String,
    pub(super) stderr: String,
    pub(super) effects: Vec<String>,
    pub(super) work: Vec<String>,
}

impl Run {
    pub(super) fn says(&self, text: &str) -> bool {
        self.stdout.contains(text) || self.stderr.contains(text)
    }

    pub(super) fn has(&self, effect: &str) -> bool {
        self.effects.iter().any(|it| it == effect)
    }

    /// Returns the doctor's findings for `check`, or `None` if it has printed no report.
    pub(super) fn findings(&self, check: &str) -> Option<Vec<Value>> {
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
        let pair = authority.issue(&["127.0.0.1", REMOTE_HOST]);
        write_file(home.path(), "ca.crt", &authority.pem());
        write_file(home.path(), "root.crt", &pair.cert);
        write_file(home.path(), "root.key", &pair.key);
        Self { home, tls: acceptor(&pair, None) }
    }

    pub(super) async fn run(&self, cluster: Cluster, endpoints: &[u64], command: &str) -> Run {
        let second = cluster.members.len().min(2) as u64;
        let cluster = cluster.start(&self.tls).await;
        let endpoints: Vec<_> = endpoints.iter().map(|id| cluster.url(*id)).collect();
        let proxy = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = proxy.local_addr().unwrap();
        let line = format!(
            "M2={}; export HTTPS_PROXY=http://{address}; exec ekctl --cacert ca.crt --cert root.crt --key root.key --endpoints {} {command}",
            cluster.url(second),
            endpoints.join(",")
        );
        let output = tokio::select! {
            output = shell(self.home.path(), &line) => output,
            () = serve_proxy(proxy) => unreachable!(),
        };
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Run {
            code: output.status.code().unwrap(),
            stdout: text(&output.stdout),
            stderr: text(&output.stderr),
            effects: cluster.effects(),
            work: cluster.work(),
        }
    }
}

async fn serve_proxy(listener: TcpListener) {
    loop {
        let mut client = BufReader::new(listener.accept().await.unwrap().0);
        tokio::spawn(async move {
            let mut request = String::new();
            while !request.ends_with("\r\n\r\n") && client.read_line(&mut request).await? > 0 {}
            let target = request.split(' ').nth(1).unwrap_or_default();
            let port = target.strip_prefix(REMOTE_HOST).unwrap_or_default();
            let mut server = TcpStream::connect(format!("127.0.0.1{port}")).await?;
            client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
            copy_bidirectional(&mut client, &mut server).await
        });
    }
}
