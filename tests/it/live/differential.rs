//! Sends the same requests to `ekd` and to real etcd, and compares responses, errors, watch events
//! and hashes.
//!
//! A difference is shrunk to a short list of requests, and written to the temporary directory with
//! etcd's responses. Moved to `tests/differences`, that file becomes a test that needs no etcd.
//!
//! By default, a few fixed seeds run on each installed etcd. They use every feature on 3.7, which
//! `ekd` follows, and only the features that all versions share on older ones. With
//! `ETCDKIT_FUZZ=SECONDS`, `ekd_answers_as_etcd_does` tries new seeds on the newest installed etcd.
//!
//! The file format is:
//!
//! ```text
//! # description
//! > KV/Put 0a0161..      a request in hex; Watch/N sends it on stream N
//! < Ok(..)               etcd's response, without IDs and term
//! = 0 7 event ..         at the end: the responses to watch 7 of stream 0
//! ```

use std::collections::BTreeMap;
use std::fmt::{Debug, Write as _};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::testing::disk::simulator::Random;
use prost::Message;

use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::grpc_stream::Stream;
use crate::support::in_memory::InMemoryServer;
use crate::support::random_requests::{Requests, STREAMS, Step};
use crate::support::wire::{GRPC, Sender, connect, raw, send};

impl Step {
    fn watch(&self) -> Option<(usize, WatchRequest)> {
        let stream = self.method.strip_prefix("Watch/")?.parse().unwrap();
        Some((stream, WatchRequest::decode(&*self.body).unwrap()))
    }

    /// Returns `true` if the step's effect on watches depends on which events they have received.
    fn needs_synced_watches(&self) -> bool {
        let cancels = |(_, request): (usize, WatchRequest)| {
            matches!(request.request_union, Some(RequestUnion::CancelRequest(_)))
        };
        self.method == "KV/Compact" || self.watch().is_some_and(cancels)
    }
}

/// The responses to each watch in order, by stream and watch ID.
type WatchLog = BTreeMap<(usize, i64), Vec<String>>;

/// A connection to one of the two servers.
struct Side {
    sender: Sender,
    streams: Vec<tokio::sync::mpsc::UnboundedSender<WatchRequest>>,
    watch_log: Arc<Mutex<WatchLog>>,
    /// The number of create responses on each stream.
    created: Arc<Mutex<[u64; STREAMS as usize]>>,
    user: Mutex<String>,
    /// The last token of each user.
    tokens: Mutex<BTreeMap<String, String>>,
}

impl Side {
    async fn new(address: SocketAddr) -> Self {
        let sender = connect(address).await;
        let watch_log = Arc::new(Mutex::new(WatchLog::new()));
        let created = Arc::new(Mutex::new([0; STREAMS as usize]));
        let mut streams = Vec::new();
        for at in 0..STREAMS as usize {
            let (requests, mut queue) = tokio::sync::mpsc::unbounded_channel::<WatchRequest>();
            streams.push(requests);
            let (watch_log, created) = (Arc::clone(&watch_log), Arc::clone(&created));
            let mut stream = Stream::open(&sender, "Watch/Watch", &[]).await;
            tokio::spawn(async move {
                // Sending a request must not drop a partly received response.
                loop {
                    tokio::select! {
                        request = queue.recv() => {
                            let Some(request) = request else { return };
                            stream.send(&request);
                        }
                        next = stream.next_or_idle::<WatchResponse>() => {
                            let Some(response) = next else { return };
                            log_response(&mut watch_log.lock().unwrap(), at, &response);
                            if response.created {
                                created.lock().unwrap()[at] += 1;
                            }
                        }
                    }
                }
            });
        }
        Self {
            sender,
            streams,
            watch_log,
            created,
            user: Mutex::default(),
            tokens: Mutex::default(),
        }
    }

    fn watch_log(&self) -> WatchLog {
        self.watch_log.lock().unwrap().clone()
    }

    /// Sends a request, and returns the response without its server-specific fields.
    async fn play(&self, step: &Step) -> String {
        if let Some((at, request)) = step.watch() {
            let creates = matches!(request.request_union, Some(RequestUnion::CreateRequest(_)));
            let before = self.created.lock().unwrap()[at];
            self.streams[at].send(request).unwrap();
            let begun = Instant::now();
            while creates && self.created.lock().unwrap()[at] == before {
                if begun.elapsed() > Duration::from_secs(10) {
                    return "no answer".to_owned();
                }
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            return "sent".to_owned();
        }
        if step.method == "As" {
            *self.user.lock().unwrap() = String::from_utf8(step.body.clone()).unwrap();
            return "selected".to_owned();
        }
        let is_login = step.method == "Auth/Authenticate";
        let user = self.user.lock().unwrap().clone();
        let token = self.tokens.lock().unwrap().get(&user).filter(|_| !is_login).cloned();
        let path = format!("/etcdserverpb.{}", step.method);
        let (sender, frame) = (self.sender.clone(), raw(0, &step.body));
        let answer = tokio::spawn(async move {
            let mut headers = vec![GRPC, ("te", "trailers")];
            headers.extend(token.as_deref().map(|token| ("token", token)));
            send(&sender, &path, "POST", &headers, frame).await
        });
        let answer = match tokio::time::timeout(Duration::from_secs(20), answer).await {
            Err(_) => return "no answer".to_owned(),
            Ok(Err(_)) => return "the connection broke".to_owned(),
            Ok(Ok(answer)) => answer,
        };
        let (code, text, _) = answer.status();
        let mut shown: Vec<String> = Vec::new();
        for message in answer.messages() {
            shown.push(show(&step.method, &message));
            if is_login {
                let user = AuthenticateRequest::decode(&*step.body).unwrap().name;
                let token = AuthenticateResponse::decode(message).unwrap().token;
                self.tokens.lock().unwrap().insert(user, token);
            }
        }
        if code != "0" {
            shown.push(format!("{code} {text}"));
        }
        shown.join(" ; ")
    }
}

fn log_response(watch_log: &mut WatchLog, stream: usize, response: &WatchResponse) {
    let lines = watch_log.entry((stream, response.watch_id)).or_default();
    // The response to a cancel may follow the next write, so its revision is ignored.
    let asked = response.canceled && !response.created && response.compact_revision == 0;
    let header = response.header.as_ref().filter(|_| !asked);
    let revision = header.map_or(0, |header| header.revision);
    if response.created || response.canceled {
        lines.push(format!(
            "created={} canceled={} at={revision} compacted={} {:?}",
            response.created, response.canceled, response.compact_revision, response.cancel_reason
        ));
    }
    lines.extend(response.events.iter().map(|event| abbreviate(&format!("event {event:?}"))));
}

/// Replaces each long run of `v` with its length.
fn abbreviate(text: &str) -> String {
    let mut out = String::with_capacity(text.len().min(4096));
    let mut rest = text;
    while let Some(at) = rest.find("vvvvvvvv") {
        let tail = &rest[at..];
        let length = tail.find(|c| c != 'v').unwrap_or(tail.len());
        let _ = write!(out, "{}v*{length}", &rest[..at]);
        rest = &tail[length..];
    }
    out + rest
}

fn decoded<M: Message + Default + Debug>(bytes: &[u8], normalize: impl FnOnce(&mut M)) -> String {
    let mut message = M::decode(bytes).unwrap();
    normalize(&mut message);
    abbreviate(&format!("{message:?}"))
}

/// Clears every field of a header except the revision.
fn normalize(header: &mut Option<ResponseHeader>) {
    if let Some(header) = header {
        assert!(header.cluster_id != 0 && header.member_id != 0 && header.raft_term != 0);
        *header = ResponseHeader { revision: header.revision, ..ResponseHeader::default() };
    }
}

fn show(method: &str, bytes: &[u8]) -> String {
    match method {
        "KV/Range" => decoded::<RangeResponse>(bytes, |m| normalize(&mut m.header)),
        "KV/Put" => decoded::<PutResponse>(bytes, |m| normalize(&mut m.header)),
        "KV/DeleteRange" => decoded::<DeleteRangeResponse>(bytes, |m| normalize(&mut m.header)),
        "KV/Txn" => decoded::<TxnResponse>(bytes, |m| normalize(&mut m.header)),
        "KV/Compact" => decoded::<CompactionResponse>(bytes, |m| normalize(&mut m.header)),
        "KV/RangeStream" => decoded::<RangeStreamResponse>(bytes, |m| {
            normalize(&mut m.range_response.as_mut().unwrap().header);
        }),
        "Lease/LeaseGrant" => decoded::<LeaseGrantResponse>(bytes, |m| normalize(&mut m.header)),
        "Lease/LeaseRevoke" => decoded::<LeaseRevokeResponse>(bytes, |m| normalize(&mut m.header)),
        "Lease/LeaseKeepAlive" => {
            decoded::<LeaseKeepAliveResponse>(bytes, |m| normalize(&mut m.header))
        }
        "Lease/LeaseTimeToLive" => decoded::<LeaseTimeToLiveResponse>(bytes, |m| {
            normalize(&mut m.header);
            // The remaining TTL depends on timing.
            m.ttl = m.ttl.min(1);
            m.keys.sort();
        }),
        "Lease/LeaseLeases" => decoded::<LeaseLeasesResponse>(bytes, |m| {
            normalize(&mut m.header);
            m.leases.sort_by_key(|lease| lease.id);
        }),
        "Maintenance/HashKV" => decoded::<HashKvResponse>(bytes, |m| normalize(&mut m.header)),
        "Auth/AuthStatus" => decoded::<AuthStatusResponse>(bytes, |m| normalize(&mut m.header)),
        "Auth/UserGet" => decoded::<AuthUserGetResponse>(bytes, |m| normalize(&mut m.header)),
        "Auth/RoleGet" => decoded::<AuthRoleGetResponse>(bytes, |m| {
            normalize(&mut m.header);
            // etcd's sort is unstable for equal keys.
            m.perm.sort_by_key(|perm| (perm.key.clone(), perm.range_end.clone(), perm.perm_type));
        }),
        // The other responses hold only a header, and possibly a random token.
        auth if auth.starts_with("Auth/") => {
            decoded::<AuthEnableResponse>(bytes, |m| normalize(&mut m.header))
        }
        other => panic!("no such method: {other}"),
    }
}

/// The longest time that etcd takes to send past events to a new watch.
const WATCH_SYNC_DELAY: Duration = Duration::from_millis(150);

/// Waits up to `limit` for a condition on watch events, which arrive asynchronously.
async fn settle(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let begun = Instant::now();
    while !condition() {
        if begun.elapsed() > limit {
            return false;
        }
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    true
}

/// The first step at which the servers differ.
#[derive(Debug)]
struct Difference {
    at: usize,
    ours: String,
    theirs: String,
    /// Whether etcd exited by itself.
    crash: bool,
}

const ETCD_FLAGS: [&str; 2] = ["--unsafe-no-fsync", "--bcrypt-cost=4"];

impl Difference {
    /// Replaces etcd's response with the end of its log, if etcd has exited.
    fn with_crash_log(mut self, cluster: &Cluster) -> Self {
        if let Some(log) = cluster.exit_log(0) {
            self.theirs = format!("etcd ended: {log}");
            self.crash = true;
        }
        self
    }
}

/// The two servers.
struct Pair {
    ours: Side,
    theirs: Side,
    /// The time of the last watch request. That watch may still be reading past events.
    history: Option<Instant>,
}

impl Pair {
    async fn start(etcd: &Path) -> (Self, InMemoryServer, Cluster) {
        let cluster = Cluster::launch(etcd, 1, &ETCD_FLAGS);
        let server = InMemoryServer::start();
        let theirs = cluster.endpoint(0).parse().unwrap();
        let ours = Side::new(server.address).await;
        let theirs = Side::new(theirs).await;
        let pair = Self { ours, theirs, history: None };
        (pair, server, cluster)
    }

    async fn settled(&self, at: usize) -> Result<(), Difference> {
        // The limit is short, because shrinking waits this long for each difference.
        if settle(Duration::from_secs(2), || self.ours.watch_log() == self.theirs.watch_log()).await
        {
            return Ok(());
        }
        let (ours, theirs) = (self.ours.watch_log(), self.theirs.watch_log());
        let other = |one: &WatchLog, other: &WatchLog| {
            let differ = one.iter().filter(|(watch, lines)| other.get(watch) != Some(lines));
            differ.map(|(watch, lines)| format!("{watch:?} {lines:#?}\n")).collect::<String>()
        };
        let (ours, theirs) = (other(&ours, &theirs), other(&theirs, &ours));
        Err(Difference { at, ours, theirs, crash: false })
    }

    /// Runs one step on both servers, and returns etcd's response.
    async fn step(&mut self, at: usize, step: &Step) -> Result<String, Difference> {
        if step.needs_synced_watches() {
            if let Some(begun) = self.history.take() {
                tokio::time::sleep(WATCH_SYNC_DELAY.saturating_sub(begun.elapsed())).await;
            }
            self.settled(at).await?;
        }
        let (ours, theirs) = tokio::join!(self.ours.play(step), self.theirs.play(step));
        if ours != theirs || ours == "no answer" {
            return Err(Difference { at, ours, theirs, crash: false });
        }
        if step.watch().is_some() {
            self.history = Some(Instant::now());
            if step.needs_synced_watches() {
                // A cancel of an unknown watch has no response to wait for.
                tokio::time::sleep(Duration::from_millis(20)).await;
                self.settled(at).await?;
            }
        }
        Ok(theirs)
    }

    async fn end(&mut self, at: usize) -> Result<(), Difference> {
        tokio::time::sleep(WATCH_SYNC_DELAY).await;
        self.settled(at).await
    }
}

/// Runs `steps` on new servers, and returns the first difference.
async fn play(etcd: &Path, steps: &[Step]) -> Option<Difference> {
    let (mut pair, server, cluster) = Pair::start(etcd).await;
    let mut found = None;
    for (at, step) in steps.iter().enumerate() {
        if let Err(difference) = pair.step(at, step).await {
            found = Some(difference);
            break;
        }
    }
    if found.is_none() {
        found = pair.end(steps.len()).await.err();
    }
    drop(pair);
    server.stop();
    found.map(|difference| difference.with_crash_log(&cluster))
}

/// Generates and runs the requests for a seed. Returns them with the first difference.
async fn explore(
    etcd: &Path,
    seed: u64,
    count: usize,
    newest: bool,
    auth: bool,
) -> (Vec<Step>, Option<Difference>) {
    let (mut pair, server, cluster) = Pair::start(etcd).await;
    let mut requests = Requests { random: Random::new(seed), revision: 1, newest, auth };
    let mut steps = Vec::new();
    let mut found = None;
    'all: while steps.len() < count {
        let next = match (auth, steps.is_empty()) {
            (false, _) => requests.next(),
            (true, true) => Requests::enable_auth(),
            (true, false) => requests.next_with_auth(),
        };
        for step in next {
            steps.push(step.clone());
            match pair.step(steps.len() - 1, &step).await {
                Err(difference) => {
                    found = Some(difference);
                    break 'all;
                }
                Ok(answer) => {
                    let field = answer.split("header: Some(ResponseHeader {").nth(1);
                    let field = field.and_then(|text| text.split("revision: ").nth(1));
                    let field = field.and_then(|text| text.split(',').next());
                    if let Some(revision) = field.and_then(|text| text.parse::<i64>().ok()) {
                        requests.revision = requests.revision.max(revision);
                    }
                }
            }
        }
    }
    if found.is_none() {
        found = pair.end(steps.len()).await.err();
    }
    drop(pair);
    server.stop();
    (steps, found.map(|difference| difference.with_crash_log(&cluster)))
}

/// Removes ever smaller runs of steps while a difference remains.
async fn shrink(
    etcd: &Path,
    mut steps: Vec<Step>,
    until: Instant,
) -> (Vec<Step>, Option<Difference>) {
    let mut last = play(etcd, &steps).await;
    if last.is_none() {
        return (steps, None);
    }
    let mut piece = steps.len().div_ceil(2);
    while piece > 0 && Instant::now() < until {
        let mut at = 0;
        while at < steps.len() && Instant::now() < until {
            let mut fewer = steps.clone();
            fewer.drain(at..(at + piece).min(steps.len()));
            match play(etcd, &fewer).await {
                Some(difference) => {
                    fewer.truncate(difference.at + 1);
                    steps = fewer;
                    last = Some(difference);
                }
                None => at += piece,
            }
        }
        piece = if piece == 1 { 0 } else { piece.div_ceil(2) };
    }
    (steps, last)
}

/// Runs `steps` on etcd, and returns them with its responses in the file format above.
async fn record(etcd: &Path, steps: &[Step], about: &str) -> String {
    let cluster = Cluster::launch(etcd, 1, &ETCD_FLAGS);
    let side = Side::new(cluster.endpoint(0).parse().unwrap()).await;
    let mut out = format!("# {about}\n");
    for step in steps {
        if step.needs_synced_watches() {
            tokio::time::sleep(WATCH_SYNC_DELAY).await;
        }
        let answer = side.play(step).await;
        let _ = writeln!(
            out,
            "> {} {}\n< {}",
            step.method,
            hex::encode(&step.body),
            answer.escape_debug()
        );
    }
    tokio::time::sleep(WATCH_SYNC_DELAY * 2).await;
    for ((stream, watch), lines) in side.watch_log() {
        for line in lines {
            let _ = writeln!(out, "= {stream} {watch} {}", line.escape_debug());
        }
    }
    out
}

/// Shrinks a difference, writes it to a file and panics.
#[expect(clippy::print_stderr, reason = "shrinking takes a while")]
async fn fail(etcd: &Path, seed: u64, steps: Vec<Step>, first: Difference) {
    let last = steps.get(first.at).map(describe).unwrap_or_default();
    eprintln!("seed {seed}, step {}: {last}\n{first:#?}\nshrinking", first.at);
    let until = Instant::now() + Duration::from_secs(25);
    let (steps, last) = shrink(etcd, steps, until).await;
    let again = last.is_some();
    let Difference { at, ours, theirs, .. } = last.unwrap_or(first);
    let text = record(etcd, &steps, &format!("seed {seed}")).await;
    let file = std::env::temp_dir().join(format!("difference-{seed}.txt"));
    std::fs::write(&file, text).unwrap();
    let list: String = steps.iter().map(|step| describe(step) + "\n").collect();
    panic!(
        "seed {seed}, step {at}{}:\n{list}\nours:   {ours}\nthem:   {theirs}\nkept in {}",
        if again { "" } else { " (not seen again)" },
        file.display()
    );
}

fn describe(step: &Step) -> String {
    let body = &*step.body;
    let text = match &*step.method {
        "KV/Range" | "KV/RangeStream" => format!("{:?}", RangeRequest::decode(body).unwrap()),
        "KV/Put" => format!("{:?}", PutRequest::decode(body).unwrap()),
        "KV/DeleteRange" => format!("{:?}", DeleteRangeRequest::decode(body).unwrap()),
        "KV/Txn" => format!("{:?}", TxnRequest::decode(body).unwrap()),
        "KV/Compact" => format!("{:?}", CompactionRequest::decode(body).unwrap()),
        method if method.starts_with("Watch/") => format!("{:?}", step.watch().unwrap()),
        _ => hex::encode(body),
    };
    format!("{} {}", step.method, abbreviate(&text))
}

/// Returns the duration in `ETCDKIT_FUZZ`.
fn fuzz_duration() -> Option<Duration> {
    let text = std::env::var("ETCDKIT_FUZZ").ok()?;
    Some(Duration::from_secs(text.parse().expect("ETCDKIT_FUZZ is a number of seconds")))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::print_stderr, reason = "reports the progress of a manual run")]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn ekd_answers_as_etcd_does() {
    let Some(time) = fuzz_duration() else {
        for (version, etcd) in etcd::servers() {
            for seed in 1..=3 {
                if let (steps, Some(first)) =
                    explore(&etcd, seed, 250, version == "3.7", false).await
                {
                    fail(&etcd, seed, steps, first).await;
                }
            }
        }
        return;
    };
    let etcd = etcd::newest();
    let all = etcd::newest_version() == "3.7";
    let given = std::env::var("ETCDKIT_SEED").ok();
    let mut seed = given.map_or_else(
        || std::time::UNIX_EPOCH.elapsed().unwrap().as_secs() * 1000,
        |text| text.parse().expect("ETCDKIT_SEED is a number"),
    );
    let (begun, mut tried) = (Instant::now(), 0);
    while begun.elapsed() < time {
        eprintln!("seed {seed}");
        let (steps, first) = explore(&etcd, seed, 600, all, seed.is_multiple_of(4)).await;
        tried += steps.len();
        match first {
            // Some states crash etcd, such as a key that was deleted and put again at the compacted
            // revision. There is then no response to compare.
            Some(first) if first.crash => eprintln!("step {}: {}", first.at, first.theirs),
            Some(first) => fail(&etcd, seed, steps, first).await,
            None => {}
        }
        seed += 1;
    }
    eprintln!("{tried} requests, the last seed {}", seed - 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn ekd_enforces_auth_as_etcd_does() {
    for (version, etcd) in etcd::servers_where(|version| version != "3.5.1") {
        for seed in 1..=2 {
            if let (steps, Some(first)) = explore(&etcd, seed, 900, version == "3.7", true).await {
                fail(&etcd, seed, steps, first).await;
            }
        }
    }
}

/// Replays the `.txt` files in `tests/differences`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recorded_differences_stay_fixed() {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/differences");
    let mut files: Vec<_> =
        std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "txt"));
    files.sort();
    assert!(!files.is_empty());
    for file in files {
        replay(&file, &std::fs::read_to_string(&file).unwrap()).await;
    }
}

async fn replay(file: &Path, text: &str) {
    let server = InMemoryServer::start();
    let side = Side::new(server.address).await;
    let mut expected: BTreeMap<(usize, i64), Vec<String>> = BTreeMap::new();
    let mut lines = text.lines().filter(|line| !line.starts_with('#'));
    while let Some(line) = lines.next() {
        let (mark, rest) = line.split_at(2);
        if mark == "= " {
            let mut parts = rest.splitn(3, ' ');
            let mut number = || parts.next().unwrap().parse::<i64>().unwrap();
            let watch = (number() as usize, number());
            expected.entry(watch).or_default().push(parts.next().unwrap().to_owned());
            continue;
        }
        assert_eq!(mark, "> ", "{}", file.display());
        let (method, body) = rest.split_once(' ').unwrap();
        let step = Step { method: method.to_owned(), body: hex::decode(body).unwrap() };
        if step.needs_synced_watches() {
            tokio::time::sleep(WATCH_SYNC_DELAY).await;
        }
        let want = lines.next().unwrap().strip_prefix("< ").unwrap();
        let answer = side.play(&step).await.escape_debug().to_string();
        assert_eq!(answer, want, "{}: {}", file.display(), describe(&step));
    }
    let watch_log = || {
        let escape = |lines: Vec<String>| {
            lines.iter().map(|line| line.escape_debug().to_string()).collect::<Vec<_>>()
        };
        side.watch_log()
            .into_iter()
            .map(|(watch, lines)| (watch, escape(lines)))
            .collect::<BTreeMap<_, _>>()
    };
    settle(Duration::from_secs(120), || watch_log() == expected).await;
    assert_eq!(watch_log(), expected, "{}", file.display());
    drop(side);
    server.stop();
}
