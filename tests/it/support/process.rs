//! An etcd or `ekd` server in a child process.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::Duration;

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::{PutRequest, RangeRequest};

/// Returns unused ports below the ephemeral range, so that no outgoing connection takes one while
/// its member is down. Each port is handed out once per process.
pub(crate) fn free_ports(count: usize) -> Vec<u16> {
    static NEXT: LazyLock<AtomicU16> =
        LazyLock::new(|| AtomicU16::new(fastrand::u16(10_000..28_000)));
    let candidates = std::iter::repeat_with(|| NEXT.fetch_add(1, Ordering::Relaxed));
    candidates.filter(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()).take(count).collect()
}

/// A one-member server on free ports. It is killed on drop.
pub(crate) struct Server {
    pub(crate) child: Child,
    pub(crate) endpoint: String,
    pub(crate) log: PathBuf,
}

impl Server {
    pub(crate) fn start(binary: &Path, folder: &Path, extra: &[&str]) -> Self {
        let ports = free_ports(2);
        let client = format!("http://127.0.0.1:{}", ports[0]);
        let peer = format!("http://127.0.0.1:{}", ports[1]);
        let log = folder.with_extension("log");
        let child = Command::new(binary)
            .args(["--name", "m0", "--data-dir"])
            .arg(folder)
            .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
            .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
            .args(["--initial-cluster", &format!("m0={peer}")])
            .args(extra)
            .stdout(Stdio::null())
            .stderr(std::fs::File::create(&log).unwrap())
            .spawn()
            .unwrap();
        Self { child, endpoint: format!("127.0.0.1:{}", ports[0]), log }
    }

    pub(crate) fn client(&self) -> Client {
        let endpoints = vec![self.endpoint.clone()];
        Client::new(Config { endpoints, ..Config::default() })
            .unwrap()
            .wait_for_ready(true)
            .within(Duration::from_secs(30))
    }

    /// Writes a key, waiting for the server to elect itself.
    pub(crate) async fn put(&mut self, key: &str, value: &str) {
        let client = self.client();
        for _ in 0..200 {
            if let Some(status) = self.child.try_wait().unwrap() {
                panic!("{status}: {}", std::fs::read_to_string(&self.log).unwrap());
            }
            let (key, value) = (key.to_owned().into(), value.to_owned().into());
            let put = PutRequest { key, value, ..Default::default() };
            let once = client.put(put);
            if let Ok(Ok(_)) = tokio::time::timeout(Duration::from_secs(5), once).await {
                return;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        panic!("never ready: {}", std::fs::read_to_string(&self.log).unwrap());
    }

    pub(crate) async fn get(&self, key: &str) -> Option<Vec<u8>> {
        let range = RangeRequest { key: key.to_owned().into(), ..Default::default() };
        let reply = self.client().range(range).await.unwrap();
        reply.kvs.first().map(|row| row.value.to_vec())
    }

    /// Returns the CPU seconds used so far. Linux only.
    pub(crate) fn cpu(&self) -> f64 {
        let text = std::fs::read_to_string(format!("/proc/{}/stat", self.child.id())).unwrap();
        let fields: Vec<&str> = text.rsplit(") ").next().unwrap().split(' ').collect();
        let ticks = |at: usize| fields[at].parse::<f64>().unwrap();
        (ticks(11) + ticks(12)) / 100.0
    }

    pub(crate) fn stop(mut self) {
        let pid = rustix::process::Pid::from_child(&self.child);
        rustix::process::kill_process(pid, rustix::process::Signal::TERM).unwrap();
        self.child.wait().unwrap();
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
