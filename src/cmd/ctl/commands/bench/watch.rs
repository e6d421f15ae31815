//! `bench watch` and `bench watch-latency`: measure event delivery.
//!
//! ```text
//!  puts, each with its number and time as value ──▶ server ──▶ watchers on streams
//!                                             latency: received - sent ────────┘
//! ```

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};

use bytes::{BufMut, Bytes, BytesMut};
use tokio::task::JoinSet;

use super::keys::{check, key, random};
use super::{Harness, RequestSchedule, Samples, Shared, drive, locally};
use crate::client::{self, Client, WatchError, Watcher};
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::warn;
use crate::pb::etcdserverpb::{PutRequest, RangeRequest, WatchCreateRequest};

/// How long to wait for the next event before giving up on the rest.
const EVENT_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, clap::Args)]
pub(crate) struct WatchArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Watch streams to open
    #[arg(long, value_name = "uint", default_value = "10")]
    pub streams: u64,
    /// Watches on each stream
    #[arg(long, value_name = "uint", default_value = "100")]
    pub watch_per_stream: u64,
    /// Keys to spread the watches over
    #[arg(long, value_name = "uint", default_value = "1")]
    pub watched_key_total: u64,
    /// Limit in writes per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub put_rate: u64,
    /// Writes to send
    #[arg(long, value_name = "uint", default_value = "1000")]
    pub put_total: u64,
    /// Bytes per key
    #[arg(long, value_name = "uint", default_value = "32")]
    pub key_size: u64,
    /// Number of distinct keys to choose from
    #[arg(long, value_name = "uint", default_value = "1")]
    pub key_space_size: u64,
    /// Choose keys in order instead of at random
    #[arg(long)]
    pub sequential_keys: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct LatencyArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Watch streams to open
    #[arg(long, value_name = "uint", default_value = "10")]
    pub streams: u64,
    /// Watches on each stream
    #[arg(long, value_name = "uint", default_value = "10")]
    pub watchers_per_stream: u64,
    /// Include the previous value in each event
    #[arg(long)]
    pub prevkv: bool,
    /// Writes to send
    #[arg(long, value_name = "uint", default_value = "1000")]
    pub put_total: u64,
    /// Limit in writes per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "100")]
    pub put_rate: u64,
    /// Bytes per key
    #[arg(long, value_name = "uint", default_value = "32")]
    pub key_size: u64,
    /// Bytes per value
    #[arg(long, value_name = "uint", default_value = "32")]
    pub val_size: u64,
}

/// The event measurements, which all watchers share.
#[derive(Debug)]
struct Arrivals {
    samples: Rc<RefCell<Samples>>,
    /// Latencies measured from the put's response, if requested.
    after: Option<Rc<RefCell<Samples>>>,
    began: Instant,
    /// When each put was answered.
    answered: RefCell<Vec<Option<Instant>>>,
    came: Cell<u64>,
    last: Cell<Instant>,
}

/// Builds a value from the put's number, its send time and the padding `rest`.
fn stamp(number: u64, at: Duration, rest: &Bytes) -> Bytes {
    let mut value = BytesMut::with_capacity(16 + rest.len());
    value.put_u64(number);
    value.put_u64(u64::try_from(at.as_nanos()).unwrap_or(u64::MAX));
    value.extend_from_slice(rest);
    value.freeze()
}

/// Decodes the number and send time that [`stamp`] wrote.
fn stamped(value: &[u8]) -> Option<(usize, Duration)> {
    let (number, rest) = value.split_first_chunk::<8>()?;
    let (at, _) = rest.split_first_chunk::<8>()?;
    let number = usize::try_from(u64::from_be_bytes(*number)).ok()?;
    Some((number, Duration::from_nanos(u64::from_be_bytes(*at))))
}

impl Arrivals {
    fn new(puts: u64, after: bool) -> Self {
        let now = Instant::now();
        Self {
            samples: Rc::new(RefCell::new(Samples::begin())),
            after: after.then(|| Rc::new(RefCell::new(Samples::begin()))),
            began: now,
            answered: RefCell::new(vec![None; usize::try_from(puts).unwrap_or(0)]),
            came: Cell::new(0),
            last: Cell::new(now),
        }
    }

    fn event(&self, value: &[u8]) {
        // Ignore values that are too short to come from this benchmark.
        let Some((number, sent)) = stamped(value) else { return };
        let now = Instant::now();
        let latency = now.saturating_duration_since(self.began + sent);
        self.samples.borrow_mut().add_latency(latency, now);
        if let Some(after) = &self.after {
            let answered = self.answered.borrow().get(number).copied().flatten();
            let latency = answered.map_or(Duration::ZERO, |at| now.saturating_duration_since(at));
            after.borrow_mut().add_latency(latency, now);
        }
        self.came.set(self.came.get() + 1);
        self.last.set(now);
    }

    async fn receive(self: Rc<Self>, mut watcher: Watcher) -> Option<WatchError> {
        loop {
            match watcher.next().await {
                Ok(Some(response)) => {
                    for event in &response.events {
                        self.event(event.kv.as_ref().map_or(&[][..], |pair| &pair.value));
                    }
                }
                Ok(None) => return None,
                Err(error) => return Some(error),
            }
        }
    }

    /// Waits until `total` events have arrived, or [`EVENT_TIMEOUT`] passes without one.
    async fn all(&self, total: u64) {
        while self.came.get() < total && self.last.get().elapsed() < EVENT_TIMEOUT {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }
}

/// Returns the current revision. Watches start after it, so that none has to fetch its own.
async fn revision(harness: &Harness) -> Result<i64, Error> {
    let request = RangeRequest { key: "foo".into(), limit: 1, ..Default::default() };
    let found = harness.session.run_async(harness.session.client.range(request)).await?;
    Ok(found.header.unwrap_or_default().revision)
}

fn failed(error: &WatchError) -> Error {
    Error::new(error)
}

/// Returns one client per watch stream, spread evenly over the connections.
fn streams(harness: &Harness, count: u64) -> Vec<Client> {
    let count = u32::try_from(count).unwrap_or(u32::MAX);
    let clients = harness.clients.iter().take(harness.connections).cycle();
    (0..count).zip(clients).map(|(number, client)| client.watch_stream(number)).collect()
}

fn to_client_error(error: WatchError) -> client::Error {
    match error {
        WatchError::Failed(error) => error,
        other => client::Error::Reply {
            endpoint: String::new(),
            code: client::Code::Internal,
            reason: other.to_string(),
            outcome: crate::client::Outcome::NotApplied,
        },
    }
}

pub(super) fn run(args: &WatchArgs, context: &mut CtlContext) -> Result<(), Error> {
    let size = check(args.key_size, args.key_space_size)?;
    if args.streams == 0 || args.watch_per_stream == 0 || args.watched_key_total == 0 {
        return Err(Error::usage(
            "--streams, --watch-per-stream and --watched-key-total must be at least 1",
        ));
    }
    let space = args.key_space_size;
    let number = |at| if args.sequential_keys { at % space } else { fastrand::u64(..space) };
    let keys: Rc<Vec<Bytes>> =
        Rc::new((0..args.watched_key_total).map(|at| key(number(at), size)).collect());
    let harness = Harness::connect(&args.shared, context)?;
    let (made, arrivals) = harness.session.block_on(locally(async {
        let start_revision = revision(&harness).await? + 1;
        let per_stream = args.watch_per_stream;
        let watchers = Rc::new(RefCell::new(Vec::new()));
        let into = watchers.clone();
        let watched = keys.clone();
        // There is one worker per stream, and each creates part of the watches.
        let made = Rc::new(RefCell::new(Samples::begin()));
        let total = args.streams * per_stream;
        let turns = Rc::new(RequestSchedule::new(total, 0));
        let make = async move |client: &Client, turn: u64| {
            let at = usize::try_from(turn % watched.len() as u64).unwrap_or(0);
            let key = watched[at].clone();
            let request = WatchCreateRequest { key, start_revision, ..Default::default() };
            let watcher = client.watch(request).await.map_err(to_client_error)?;
            into.borrow_mut().push(watcher);
            Ok(())
        };
        let handles = streams(&harness, args.streams);
        harness.supervise(&turns, total, &made, drive(&handles, &turns, &made, make)).await;
        let made = made.replace(Samples::begin());
        let watchers = watchers.take();

        // Watch n and put n both use key `n % keys.len()`. Random keys can repeat.
        let counts: Vec<u64> = keys
            .iter()
            .map(|key| {
                let same = keys.iter().enumerate().filter(|(_, other)| *other == key);
                same.map(|(at, _)| share(watchers.len() as u64, keys.len() as u64, at as u64)).sum()
            })
            .collect();
        let expected: u64 = (0..args.put_total)
            .map(|put| counts[usize::try_from(put % counts.len() as u64).unwrap_or(0)])
            .sum();
        let arrivals = Rc::new(Arrivals::new(0, false));
        let puts = RequestSchedule::new(args.put_total, args.put_rate);
        put_all(&harness, &arrivals, watchers, puts, (expected, Bytes::new()), keys.clone())
            .await?;
        Ok::<_, Error>((made, arrivals))
    }))?;
    let events = arrivals.samples.replace(Samples::begin());
    let loads = vec![harness.load("watch creation", made), harness.load("watch events", events)];
    harness.show(&args.shared, loads, context)
}

/// Counts the numbers in `0..total` that equal `at` modulo `keys`.
fn share(total: u64, keys: u64, at: u64) -> u64 {
    if at < total % keys { total / keys + 1 } else { total / keys }
}

/// Sends the puts while the watchers receive their events. Returns the latencies of the puts.
async fn put_all(
    harness: &Harness,
    arrivals: &Rc<Arrivals>,
    watchers: Vec<Watcher>,
    turns: RequestSchedule,
    (expected, rest): (u64, Bytes),
    keys: Rc<Vec<Bytes>>,
) -> Result<Samples, Error> {
    // Fail early for a read-only client. Rejected puts cause no events, so the benchmark would wait
    // for them in vain.
    harness.session.client.check_writable("Put").map_err(|error| Error::from(&error))?;
    let mut receivers = JoinSet::new();
    for watcher in watchers {
        receivers.spawn_local(arrivals.clone().receive(watcher));
    }
    let put_arrivals = arrivals.clone();
    let put = async move |client: &Client, turn: u64| {
        let at = usize::try_from(turn % keys.len() as u64).unwrap_or(0);
        let value = stamp(turn, put_arrivals.began.elapsed(), &rest);
        let key = keys[at].clone();
        client.put(PutRequest { key, value, ..Default::default() }).await?;
        if let Ok(turn) = usize::try_from(turn)
            && let Some(answered) = put_arrivals.answered.borrow_mut().get_mut(turn)
        {
            *answered = Some(Instant::now());
        }
        Ok(())
    };
    let puts = Rc::new(RefCell::new(Samples::begin()));
    let turns = Rc::new(turns);
    let work = async {
        drive(&harness.clients, &turns, &puts, put).await;
        arrivals.last.set(Instant::now());
        let stopped = turns.stopped();
        if !stopped {
            arrivals.all(expected).await;
        }
    };
    tokio::select! {
        () = harness.supervise(&turns, expected, &arrivals.samples, work) => {}
        Some(Ok(Some(error))) = receivers.join_next() => return Err(failed(&error)),
    }
    let came = arrivals.came.get();
    if came < expected && !turns.stopped() {
        let silent = EVENT_TIMEOUT.as_secs();
        warn(format_args!("received {came} of {expected} events, then none for {silent} s"));
    }
    Ok(puts.replace(Samples::begin()))
}

pub(super) fn run_latency(args: &LatencyArgs, context: &mut CtlContext) -> Result<(), Error> {
    if args.streams == 0 || args.watchers_per_stream == 0 {
        return Err(Error::usage("--streams and --watchers-per-stream must be at least 1"));
    }
    if args.val_size < 16 {
        return Err(Error::usage("--val-size must be at least 16 to hold a timestamp"));
    }
    let key = random(args.key_size.max(1));
    let harness = Harness::connect(&args.shared, context)?;
    let (puts, arrivals) = harness.session.block_on(locally(async {
        let start_revision = revision(&harness).await? + 1;
        let mut watchers = Vec::new();
        for client in streams(&harness, args.streams) {
            for _ in 0..args.watchers_per_stream {
                let request = WatchCreateRequest {
                    key: key.clone(),
                    start_revision,
                    prev_kv: args.prevkv,
                    ..Default::default()
                };
                watchers.push(client.watch(request).await.map_err(|error| failed(&error))?);
            }
        }
        let arrivals = Rc::new(Arrivals::new(args.put_total, true));
        let expected = args.put_total * watchers.len() as u64;
        let puts = RequestSchedule::new(args.put_total, args.put_rate);
        let shape = (expected, random(args.val_size - 16));
        let puts = put_all(&harness, &arrivals, watchers, puts, shape, Rc::new(vec![key])).await?;
        Ok::<_, Error>((puts, arrivals))
    }))?;
    let events = arrivals.samples.replace(Samples::begin());
    let mut loads =
        vec![harness.load("watch-latency put", puts), harness.load("watch-latency event", events)];
    if let Some(after) = &arrivals.after {
        let after = after.replace(Samples::begin());
        loads.push(harness.load("watch-latency event after the put's answer", after));
    }
    harness.show(&args.shared, loads, context)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stamp_round_trips() {
        let value = stamp(7, Duration::from_micros(5), &Bytes::from_static(b"rest"));
        assert_eq!(stamped(&value), Some((7, Duration::from_micros(5))));
        assert_eq!(value.len(), 20);
        assert_eq!(stamped(b"too short"), None);
    }

    #[test]
    fn shares_add_up() {
        for (total, keys) in [(10, 3), (1000, 1), (2, 5)] {
            let all: u64 = (0..keys).map(|at| share(total, keys, at)).sum();
            assert_eq!(all, total);
        }
    }
}
