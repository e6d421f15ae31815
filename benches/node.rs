//! Measures a put from proposal to response, without gRPC.
//!
//! ```text
//!  [ETCDKIT_LIVE=DIR] cargo bench --bench node -- [puts] [directory] [keys]
//! ```
//! Two single-threaded runtimes run 500 tasks each. Each task has one put of 256 bytes in flight,
//! and fsync is enabled. CPU time is counted until everything is committed to the database.
//!
//! The benchmark then measures a restart on the directory: our node until it can serve, and etcd
//! 3.7.1, if it is installed, until it reports that it is healthy.

#![expect(clippy::print_stdout, reason = "a benchmark prints")]

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::pb::etcdserverpb::PutRequest;
use etcdkit::testing::server::{ServerNode, ServerOptions, WriteRequest, start};
use tokio::task::LocalSet;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const RUNTIMES: usize = 2;
const TASKS: usize = 500;

/// Returns the CPU seconds of this process.
fn cpu() -> f64 {
    let text = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let fields: Vec<_> = text.rsplit(')').next().unwrap_or_default().split(' ').collect();
    let ticks = |at: usize| fields.get(at).and_then(|field| field.parse::<f64>().ok());
    (ticks(12).unwrap_or(0.0) + ticks(13).unwrap_or(0.0)) / 100.0
}

/// Returns the anonymous memory of a process, in bytes.
fn anonymous_memory(process: &str) -> f64 {
    let text = std::fs::read_to_string(format!("/proc/{process}/smaps_rollup")).unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix("Anonymous:"));
    let kib = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<f64>().ok());
    kib.unwrap_or(0.0) * 1024.0
}

/// Starts etcd. Returns the seconds until it is healthy, and its anonymous memory at that time.
fn start_etcd(binary: &Path, dir: &Path) -> (f64, f64) {
    const CLIENT: &str = "127.0.0.1:23790";
    let begun = Instant::now();
    let mut child = Command::new(binary)
        .args(["--log-level", "error", "--data-dir"])
        .arg(dir)
        .args(["--listen-client-urls", &format!("http://{CLIENT}")])
        .args(["--advertise-client-urls", &format!("http://{CLIENT}")])
        .args(["--listen-peer-urls", "http://127.0.0.1:23791"])
        .args(["--quota-backend-bytes", "8000000000"])
        .stdout(Stdio::null())
        .spawn()
        .expect("etcd starts");
    let healthy = || -> std::io::Result<bool> {
        let mut stream = TcpStream::connect(CLIENT)?;
        stream.write_all(b"GET /health HTTP/1.0\r\n\r\n")?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        Ok(answer.contains("\"true\""))
    };
    while !healthy().unwrap_or(false) {
        assert!(child.try_wait().expect("a child").is_none(), "etcd has ended");
        std::thread::sleep(Duration::from_millis(5));
    }
    let took = begun.elapsed().as_secs_f64();
    let anonymous_memory = anonymous_memory(&child.id().to_string());
    child.kill().expect("it runs");
    child.wait().expect("it was killed");
    (took, anonymous_memory)
}

fn serve(node: &ServerNode, left: &Arc<AtomicU64>, keys: u64) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let (node, mut inbox) = node.join();
    let local = LocalSet::new();
    let (node, left) = (Rc::new(node), Rc::new(Arc::clone(left)));
    let tasks: Vec<_> = (0..TASKS)
        .map(|_| {
            let (node, left) = (Rc::clone(&node), Rc::clone(&left));
            local.spawn_local(async move {
                loop {
                    let number = left.fetch_sub(1, Ordering::Relaxed);
                    if number == 0 || number > u64::MAX / 2 {
                        return;
                    }
                    let key = format!("/bench/{:012}", number * 7919 % keys).into();
                    let value = vec![b'v'; 256].into();
                    let put = PutRequest { key, value, ..PutRequest::default() };
                    node.propose(WriteRequest::Put(put)).await.expect("a put");
                }
            })
        })
        .collect();
    local.spawn_local(async move {
        while let Some(done) = inbox.next().await {
            done.complete();
        }
    });
    let all = async {
        for task in tasks {
            task.await.expect("a task ends");
        }
    };
    runtime.expect("a runtime").block_on(local.run_until(all));
}

fn main() {
    let mut args = std::env::args().skip(1).filter(|arg| !arg.starts_with("--"));
    let puts: u64 = args.next().and_then(|text| text.parse().ok()).unwrap_or(200_000);
    let dir = args.next().map_or_else(std::env::temp_dir, PathBuf::from);
    let keys: u64 = args.next().and_then(|text| text.parse().ok()).unwrap_or(100_000);
    let dir = dir.join(format!("node-bench-{}", std::process::id()));
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let options = ServerOptions::new(&dir);
    let begun = Instant::now();
    let parts = start(&storage, &options).expect("a start");
    let (node, running) = parts.run(storage).expect("threads");
    println!("ready after {:?}", begun.elapsed());
    let left = Arc::new(AtomicU64::new(puts));
    let (begun, before) = (Instant::now(), cpu());
    std::thread::scope(|scope| {
        for _ in 0..RUNTIMES {
            scope.spawn(|| serve(&node, &left, keys));
        }
    });
    let wall = begun.elapsed();
    running.stop().expect("a clean end");
    let used = cpu() - before;
    println!(
        "{puts} puts of 256 B, {} in flight: {:.0}/s, {:.2} us CPU each, revision {}",
        RUNTIMES * TASKS,
        puts as f64 / wall.as_secs_f64(),
        used * 1e6 / puts as f64,
        node.view().revision()
    );
    drop(node);
    let before = anonymous_memory("self");
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let begun = Instant::now();
    let parts = start(&storage, &options).expect("a start");
    let took = begun.elapsed().as_secs_f64();
    let grown = anonymous_memory("self") - before;
    let keys = parts.applier.writer().shared().view().keys();
    println!("taken up: {took:.2} s, {grown:.0} bytes of anonymous memory, {keys:?} keys");
    drop(parts);
    if let Some(live) = std::env::var_os("ETCDKIT_LIVE") {
        let (took, anonymous_memory) = start_etcd(&Path::new(&live).join("3.7/etcd"), &dir);
        println!("by etcd 3.7: {took:.2} s, {anonymous_memory:.0} bytes of anonymous memory");
    }
    std::fs::remove_dir_all(dir).expect("the folder is ours");
}
