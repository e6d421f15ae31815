//! Misbehaving clients must not disturb a well-behaved one or exhaust the server's memory.
//!
//! `cargo test` runs each scenario at a small scale. For the full scale, run:
//!
//! ```sh
//! ETCDKIT_HOSTILE=1 cargo test --release --test it server::overload -- --nocapture
//! ```
//!
//! Set `ETCDKIT_HOSTILE_SERVER` to an etcd binary to measure etcd instead.

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{
    LeaseKeepAliveRequest, PutRequest, RangeRequest, WatchCreateRequest, WatchRequest,
};
use etcdkit::testing::disk::simulator::Random;
use etcdkit::testing::pb::write::varint;

use crate::support::frames::{
    ACK, CONTINUATION, DATA, END_HEADERS, END_STREAM, Frame, HEADERS, PING, PREFACE, RST_STREAM,
    SETTINGS, WINDOW_UPDATE, call_headers, fields, frame, read_frame,
};
use crate::support::in_memory::InMemoryServer;
use crate::support::process::Server;
use crate::support::runtime::block_on;
use crate::support::sandbox::EKD;
use crate::support::wire::{framed, raw};

/// An HTTP/2 connection that can send arbitrary frames.
struct Connection(TcpStream);

impl Connection {
    fn open(address: SocketAddr) -> Self {
        let mut connection = Self(TcpStream::connect(address).unwrap());
        connection.0.set_write_timeout(Some(Duration::from_millis(500))).unwrap();
        connection.0.set_read_timeout(Some(Duration::from_millis(500))).unwrap();
        let mut hello = Vec::from(PREFACE);
        hello.extend(frame(SETTINGS, 0, 0, &[]));
        let _ = connection.0.write_all(&hello);
        connection
    }

    /// Returns false if the write fails or times out.
    fn send(&mut self, bytes: &[u8]) -> bool {
        self.0.write_all(bytes).is_ok()
    }

    fn read_frame(&mut self) -> std::io::Result<Frame> {
        self.0.set_read_timeout(Some(Duration::from_secs(60)))?;
        read_frame(&mut self.0)
    }

    /// Closes the sending side and waits until the server has read everything.
    fn finish(mut self) {
        let _ = self.0.shutdown(Shutdown::Write);
        while self.read_frame().is_ok() {}
    }

    /// Waits until the server responds on `stream` or closes the connection.
    fn wait_for_response(&mut self, stream: u32) {
        while let Ok((kind, _, id, _)) = self.read_frame() {
            if id == stream && matches!(kind, HEADERS | RST_STREAM) {
                break;
            }
        }
    }

    /// Discards the bytes that have arrived, without waiting for more.
    fn drain(&mut self) {
        self.0.set_nonblocking(true).unwrap();
        let mut buffer = [0; 1 << 14];
        while self.0.read(&mut buffer).is_ok_and(|length| length > 0) {}
        self.0.set_nonblocking(false).unwrap();
    }
}

/// Returns the server's peak resident memory in MiB. Linux only.
fn peak_memory(server: &Server) -> u64 {
    let path = format!("/proc/{}/status", server.child.id());
    let status = std::fs::read_to_string(path).expect("the server is running");
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    line.trim_matches(|c: char| !c.is_ascii_digit()).parse::<u64>().unwrap() >> 10
}

/// A well-behaved client that puts and reads a key until it is stopped.
struct Bystander {
    over: Arc<AtomicBool>,
    rounds: std::sync::mpsc::Receiver<()>,
    run: JoinHandle<Vec<(Instant, Duration)>>,
}

impl Bystander {
    fn start(client: Client) -> Self {
        let over = Arc::new(AtomicBool::new(false));
        let until = Arc::clone(&over);
        let (round_done, rounds) = std::sync::mpsc::channel();
        let run = std::thread::spawn(move || {
            block_on(async move {
                let mut latencies = Vec::new();
                while !until.load(Ordering::Relaxed) {
                    let begun = Instant::now();
                    let value = latencies.len().to_string();
                    let put = PutRequest {
                        key: "bystander".into(),
                        value: value.clone().into(),
                        ..PutRequest::default()
                    };
                    client.put(put).await.expect("a put of the bystander");
                    let range = RangeRequest { key: "bystander".into(), ..RangeRequest::default() };
                    let reply = client.range(range).await.expect("a read of the bystander");
                    assert_eq!(reply.kvs[0].value, value.as_bytes());
                    latencies.push((begun, begun.elapsed()));
                    round_done.send(()).unwrap();
                    // Paces the load.
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
                latencies
            })
        });
        Self { over, rounds, run }
    }

    /// Waits for five more rounds of a put and a read.
    fn wait_for_progress(&self) {
        self.rounds.try_iter().for_each(drop);
        assert_eq!(self.rounds.iter().take(5).count(), 5, "the bystander failed");
    }

    fn end(self) -> Vec<(Instant, Duration)> {
        self.over.store(true, Ordering::Relaxed);
        self.run.join().expect("the bystander saw no error")
    }
}

/// The connections that a scenario leaves open.
type Held = Vec<Connection>;

/// Whether to run at full scale.
struct Scale(bool);

impl Scale {
    fn pick(&self, full: usize, small: usize) -> usize {
        if self.0 { full } else { small }
    }
}

fn silent(address: SocketAddr, scale: &Scale) -> Held {
    let half = scale.pick(5_000, 50);
    let mut held: Held = (0..half).map(|_| Connection::open(address)).collect();
    // These connections do not even send the HTTP/2 preface.
    held.extend((0..half).map(|_| Connection(TcpStream::connect(address).unwrap())));
    held
}

fn slow(address: SocketAddr, scale: &Scale) -> Held {
    let mut held: Held = (0..scale.pick(500, 20)).map(|_| Connection::open(address)).collect();
    let mut request = frame(HEADERS, END_HEADERS, 1, &call_headers("/etcdserverpb.KV/Put"));
    // Announce a message of 1 MiB.
    request.extend(frame(DATA, 0, 1, &[0, 0, 0x10, 0, 0]));
    let more = frame(DATA, 0, 1, b"x");
    let bytes: Vec<u8> = request.into_iter().chain(more.repeat(20)).collect();
    for byte in bytes.iter().take(scale.pick(400, 250)) {
        for connection in &mut held {
            connection.send(std::slice::from_ref(byte));
        }
    }
    held
}

fn half_a_preface(address: SocketAddr, scale: &Scale) -> Held {
    let open = |text: &[u8]| {
        let mut connection = Connection(TcpStream::connect(address).unwrap());
        connection.0.write_all(text).unwrap();
        connection
    };
    let texts: [&[u8]; 3] = [b"PRI * HT", b"GET /health HTTP/1.1\r\nhost: x\r\nx-slow: ", b"POST "];
    (0..scale.pick(300, 6)).map(|at| open(texts[at % 3])).collect()
}

fn open_streams(address: SocketAddr, scale: &Scale) -> Held {
    let create = WatchCreateRequest { key: "w".into(), ..WatchCreateRequest::default() };
    let request = WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) };
    let (watch, put) =
        (call_headers("/etcdserverpb.Watch/Watch"), call_headers("/etcdserverpb.KV/Put"));
    let mut held = Held::new();
    for _ in 0..scale.pick(20, 4) {
        let mut connection = Connection::open(address);
        for at in 0..scale.pick(1000, 50) {
            let stream = 2 * u32::try_from(at).unwrap() + 1;
            let bytes = if at % 2 == 0 {
                let mut bytes = frame(HEADERS, END_HEADERS, stream, &watch);
                bytes.extend(frame(DATA, 0, stream, &framed(&request)));
                bytes
            } else {
                frame(HEADERS, END_HEADERS, stream, &put)
            };
            if !connection.send(&bytes) {
                break;
            }
            connection.drain();
        }
        held.push(connection);
    }
    held
}

fn open_and_reset(address: SocketAddr, scale: &Scale) -> Held {
    for _ in 0..scale.pick(20, 2) {
        let mut connection = Connection::open(address);
        let body = framed(&RangeRequest {
            key: "\0".into(),
            range_end: "\0".into(),
            ..Default::default()
        });
        for at in 0..scale.pick(5_000, 500) {
            let stream = 2 * u32::try_from(at).unwrap() + 1;
            let mut bytes =
                frame(HEADERS, END_HEADERS, stream, &call_headers("/etcdserverpb.KV/Range"));
            bytes.extend(frame(DATA, END_STREAM, stream, &body));
            bytes.extend(frame(RST_STREAM, 0, stream, &8_u32.to_be_bytes()));
            if !connection.send(&bytes) {
                break;
            }
        }
    }
    Held::new()
}

/// Sends cheap frames that make the server respond or allocate, and reads nothing.
fn floods(address: SocketAddr, scale: &Scale) -> Held {
    let headers = frame(HEADERS, 0, 1, &call_headers("/etcdserverpb.KV/Put"));
    let filler: Vec<(String, String)> =
        (0..100).map(|at| (format!("x-{at}"), "y".repeat(100))).collect();
    let filler: Vec<(&str, &str)> = filler.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
    let mut begun = frame(HEADERS, END_HEADERS, 1, &call_headers("/etcdserverpb.KV/Put"));
    begun.extend(frame(DATA, 0, 1, &[0, 0, 0x10, 0, 0]));
    let floods: [(&[u8], Vec<u8>); 7] = [
        (&[], frame(PING, 0, 0, b"12345678")),
        (&[], frame(SETTINGS, 0, 0, &[0, 4, 0, 1, 0, 0])),
        (&[], frame(WINDOW_UPDATE, 0, 0, &1_u32.to_be_bytes())),
        (&headers, frame(CONTINUATION, 0, 1, &[])),
        (&headers, frame(CONTINUATION, 0, 1, &fields(&filler))),
        (&begun, frame(DATA, 0, 1, &[])),
        (&[], frame(0xfa, 0, 0, &[0; 1000])),
    ];
    let mut held = Held::new();
    for (first, again) in &floods {
        let mut connection = Connection::open(address);
        connection.send(first);
        let some = again.repeat(64);
        for _ in 0..scale.pick(5_000, 50) {
            if !connection.send(&some) {
                break;
            }
        }
        held.push(connection);
    }
    held
}

fn noise(address: SocketAddr, scale: &Scale) -> Held {
    let mut random = Random::new(1);
    for at in 0..scale.pick(2_000, 40) {
        let length = random.draw() as usize % 4000;
        let bytes: Vec<u8> = (0..length).map(|_| random.draw() as u8).collect();
        match at % 3 {
            0 => {
                Connection(TcpStream::connect(address).unwrap()).send(&bytes);
            }
            1 => {
                Connection::open(address).send(&bytes);
            }
            _ => {
                let mut connection = Connection::open(address);
                for part in bytes.chunks(100) {
                    let (kind, flags) = (random.draw() as u8 % 11, random.draw() as u8);
                    connection.send(&frame(kind, flags, random.draw() as u32 % 5, part));
                }
            }
        }
    }
    Held::new()
}

/// Calls each method with a random body.
fn random_bodies(address: SocketAddr, scale: &Scale) -> Held {
    const METHODS: [&str; 27] = [
        "KV/Range",
        "KV/RangeStream",
        "KV/Put",
        "KV/DeleteRange",
        "KV/Txn",
        "KV/Compact",
        "Watch/Watch",
        "Lease/LeaseGrant",
        "Lease/LeaseRevoke",
        "Lease/LeaseKeepAlive",
        "Lease/LeaseTimeToLive",
        "Lease/LeaseLeases",
        "Cluster/MemberAdd",
        "Cluster/MemberRemove",
        "Cluster/MemberUpdate",
        "Cluster/MemberList",
        "Cluster/MemberPromote",
        "Maintenance/Alarm",
        "Maintenance/Status",
        "Maintenance/Hash",
        "Maintenance/HashKV",
        "Maintenance/Snapshot",
        "Maintenance/MoveLeader",
        "Maintenance/Downgrade",
        "Auth/AuthStatus",
        "Auth/Authenticate",
        "KV/Nothing",
    ];
    let mut random = Random::new(2);
    for round in 0..scale.pick(40, 2) {
        let mut connection = Connection::open(address);
        for (at, method) in METHODS.iter().enumerate() {
            let stream = 2 * u32::try_from(at).unwrap() + 1;
            let length = random.draw() as usize % 200;
            let mut body: Vec<u8> = (0..length).map(|_| random.draw() as u8 % 40).collect();
            if round % 2 == 0 {
                // Use valid protobuf tags with random values and lengths.
                body.clear();
                for _ in 0..random.draw() % 20 {
                    varint(
                        &mut body,
                        ((random.draw() % 20) << 3) | [0, 2][random.draw() as usize % 2],
                    );
                    varint(&mut body, random.draw() >> (random.draw() % 64));
                }
            }
            if method.starts_with("Cluster/Member") && *method != "Cluster/MemberList" {
                // Make the request invalid, because a second voter would stop the bystander's
                // writes.
                body.push(7);
            }
            let path = format!("/etcdserverpb.{method}");
            connection.send(&frame(HEADERS, END_HEADERS, stream, &call_headers(&path)));
            connection.send(&frame(DATA, END_STREAM, stream, &raw(0, &body)));
        }
        connection.wait_for_response(2 * METHODS.len() as u32 - 1);
        connection.finish();
    }
    Held::new()
}

fn unary(
    connection: &mut Connection,
    stream: u32,
    path: &str,
    extra: &[(&str, &str)],
    body: &[u8],
) {
    let mut head = call_headers(path);
    head.extend(fields(extra));
    connection.send(&frame(HEADERS, END_HEADERS, stream, &head));
    for part in body.chunks(1 << 14) {
        if !connection.send(&frame(DATA, 0, stream, part)) {
            return;
        }
    }
    connection.send(&frame(DATA, END_STREAM, stream, &[]));
}

/// Sends an oversized message, a message that claims to be 4 GiB, and a gzip bomb.
fn too_large(address: SocketAddr, scale: &Scale) -> Held {
    let huge = vec![b'x'; 4 << 20];
    let mut zipped = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    for _ in 0..scale.pick(512, 32) {
        zipped.write_all(&vec![0; 1 << 20]).unwrap();
    }
    let zipped = zipped.finish().unwrap();
    for _ in 0..scale.pick(10, 1) {
        let mut connection = Connection::open(address);
        unary(&mut connection, 1, "/etcdserverpb.KV/Put", &[], &raw(0, &huge));
        unary(
            &mut connection,
            3,
            "/etcdserverpb.KV/Put",
            &[],
            &[0, 0xff, 0xff, 0xff, 0xff, 1, 2, 3],
        );
        let gzip = [("grpc-encoding", "gzip")];
        unary(&mut connection, 5, "/etcdserverpb.KV/Put", &gzip, &raw(1, &zipped));
        connection.wait_for_response(5);
    }
    Held::new()
}

fn too_deep(address: SocketAddr, scale: &Scale) -> Held {
    for levels in [100, 1_000, scale.pick(10_000, 2_000)] {
        let mut body = Vec::new();
        for _ in 0..levels {
            // TxnRequest.success { request_txn { .. } }
            for tag in [4 << 3 | 2_u8, 2 << 3 | 2] {
                let mut outer = vec![tag];
                varint(&mut outer, body.len() as u64);
                outer.append(&mut body);
                body = outer;
            }
        }
        let mut connection = Connection::open(address);
        unary(&mut connection, 1, "/etcdserverpb.KV/Txn", &[], &raw(0, &body));
        connection.wait_for_response(1);
    }
    Held::new()
}

/// Opens watchers that never read, and then writes many large values.
fn unread_watchers(address: SocketAddr, scale: &Scale) -> Held {
    let create = WatchCreateRequest {
        key: "\0".into(),
        range_end: "\0".into(),
        prev_kv: true,
        ..WatchCreateRequest::default()
    };
    let request = WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) };
    let mut held = Held::new();
    for _ in 0..scale.pick(1_000, 20) {
        let mut connection = Connection::open(address);
        // Open the flow-control windows fully, so that only the socket pushes back on the server.
        connection.send(&frame(SETTINGS, 0, 0, &[0, 4, 0x7f, 0xff, 0xff, 0xff]));
        connection.send(&frame(WINDOW_UPDATE, 0, 0, &0x7000_0000_u32.to_be_bytes()));
        connection.send(&frame(
            HEADERS,
            END_HEADERS,
            1,
            &call_headers("/etcdserverpb.Watch/Watch"),
        ));
        connection.send(&frame(DATA, 0, 1, &framed(&request)));
        held.push(connection);
    }
    let value = vec![b'v'; 10_000];
    let mut writer = Connection::open(address);
    for at in 0..scale.pick(2_000, 200) {
        let put = PutRequest {
            key: format!("deaf-{}", at % 10).into(),
            value: value.clone().into(),
            ..PutRequest::default()
        };
        let stream = 2 * u32::try_from(at).unwrap() + 1;
        unary(&mut writer, stream, "/etcdserverpb.KV/Put", &[], &framed(&put));
        writer.drain();
    }
    // Read until the replies stop arriving.
    let begun = Instant::now();
    let mut buffer = [0; 4096];
    while begun.elapsed() < Duration::from_secs(20)
        && writer.0.read(&mut buffer).is_ok_and(|length| length > 0)
    {}
    held
}

type Scenario = fn(SocketAddr, &Scale) -> Held;

const SCENARIOS: [(&str, Scenario); 11] = [
    ("connections that are silent", silent),
    ("calls sent byte by byte", slow),
    ("half a preface", half_a_preface),
    ("streams that stay open", open_streams),
    ("streams reset at once", open_and_reset),
    ("floods of frames", floods),
    ("noise", noise),
    ("random bodies", random_bodies),
    ("messages too large", too_large),
    ("transactions too deep", too_deep),
    ("watchers that never read", unread_watchers),
];

fn percentile(times: &mut [Duration], percent: usize) -> Duration {
    times.sort_unstable();
    times.get(times.len() * percent / 100).or(times.last()).copied().unwrap_or_default()
}

#[expect(clippy::print_stderr, reason = "the test reports statistics")]
#[test]
fn misbehaving_clients_do_not_disturb_a_bystander_or_exhaust_memory() {
    let scale = Scale(std::env::var_os("ETCDKIT_HOSTILE").is_some());
    let etcd = std::env::var_os("ETCDKIT_HOSTILE_SERVER");
    let (dir, program) = (tempfile::tempdir().unwrap(), etcd.clone().unwrap_or(EKD.into()));
    let mut server = Server::start(program.as_ref(), &dir.path().join("data"), &[]);
    block_on(server.put("first", ""));
    // Unlike `Server::client`, this client fails as soon as it cannot reach the server.
    let config = Config { endpoints: vec![server.endpoint.clone()], ..Config::default() };
    let bystander = Bystander::start(Client::new(config).unwrap());
    bystander.wait_for_progress();
    let mut held = Vec::new();
    let mut parts = Vec::new();
    for (name, scenario) in SCENARIOS {
        let begun = Instant::now();
        held.push(scenario(server.address(), &scale));
        bystander.wait_for_progress();
        parts.push((name, begun, Instant::now(), peak_memory(&server)));
    }
    let latencies = bystander.end();
    for (name, begun, end, memory) in parts {
        let within = latencies
            .iter()
            .filter(|(at, _)| (begun..end).contains(at))
            .map(|(_, latency)| *latency);
        let mut within: Vec<_> = within.collect();
        let (p50, p99) = (percentile(&mut within, 50), percentile(&mut within, 99));
        eprintln!(
            "{name}: {:?}, {} put and read, p50 {p50:?}, p99 {p99:?}, peak {} MiB",
            end - begun,
            within.len(),
            memory
        );
    }
    drop(held);
    let mut all: Vec<_> = latencies.iter().map(|(_, latency)| *latency).collect();
    let (count, p99) = (all.len(), percentile(&mut all, 99));
    eprintln!("total: {count} put and read, p99 {p99:?}, at most {:?}", percentile(&mut all, 100));
    // etcd 3.7.1 peaks at 400 MiB under all scenarios together.
    let peak = peak_memory(&server);
    assert!(etcd.is_some() || peak < 400, "{peak} MiB");
    assert!(!latencies.is_empty());
}

#[test]
fn burst_of_lease_renewals_is_answered() {
    const RENEWALS: usize = 60_000;
    let server = InMemoryServer::start();
    let mut connection = Connection::open(server.address);
    connection.0.set_write_timeout(Some(Duration::from_secs(60))).unwrap();
    while connection.read_frame().unwrap().0 != WINDOW_UPDATE {}
    // The reply window opens last, so most renewals queue up unread.
    let window = (1_u32 << 30).to_be_bytes();
    let frames = [
        frame(SETTINGS, ACK, 0, &[]),
        frame(HEADERS, END_HEADERS, 1, &call_headers("/etcdserverpb.Lease/LeaseKeepAlive")),
        frame(DATA, 0, 1, &framed(&LeaseKeepAliveRequest { id: 1 })).repeat(RENEWALS),
        frame(DATA, END_STREAM, 1, &[]),
        frame(WINDOW_UPDATE, 0, 0, &window),
        frame(WINDOW_UPDATE, 0, 1, &window),
    ];
    assert!(connection.send(&frames.concat()));
    let (mut replies, mut count) = (etcdkit::testing::framing::Frames::default(), 0);
    loop {
        match connection.read_frame().expect("the connection stays open") {
            (DATA, _, _, payload) => replies.push(payload.into()),
            (HEADERS, flags, ..) if flags & END_STREAM != 0 => break,
            _ => {}
        }
        count += std::iter::from_fn(|| replies.take()).count();
    }
    assert_eq!(count, RENEWALS);
}
