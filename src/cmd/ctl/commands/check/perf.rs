//! `check perf`: tests whether the cluster sustains a steady write rate for one minute.

use std::cell::RefCell;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;

use super::signals::DelayedSignals;
use super::{
    CLEANUP_TIMEOUT, PerfArgs, clients, compact, defragment, delete_all, is_used, model, no_errors,
    random_key,
};
use crate::base::go::flags::quoted;
use crate::client::Client;
use crate::cmd::ctl::load::{Bar, RequestSchedule, Samples, drive, locally};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, Exit, Mode};
use crate::pb::etcdserverpb::PutRequest;

/// The puts per second and the number of clients for each workload size.
const MODELS: [(u64, usize); 4] = [(150, 50), (1000, 200), (8000, 500), (15000, 1000)];
const SECONDS: u64 = 60;
const KEY_SIZE: usize = 256;
const VALUE: &[u8] = &[0; 1024];
/// The limits, in seconds, for the slowest request and for the standard deviation.
const MAX_LATENCY: f64 = 0.5;
const MAX_STDDEV: f64 = 0.1;

pub(super) fn run(args: &PerfArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (limit, count) = MODELS[model(&args.load)?];
    let prefix = args.prefix.as_bytes().to_vec();
    let (session, clients) = clients(count, context)?;
    if is_used(&prefix, &session)? {
        return Err(Error::with(Exit::InvalidInput, used(&prefix, &context.program())));
    }
    let turns = Rc::new(RequestSchedule::for_time(Duration::from_secs(SECONDS), limit));
    let samples = Rc::new(RefCell::new(Samples::begin_in(session.mode)));
    let bar = Bar::new(SECONDS);
    let under = prefix.clone();
    let put = async move |client: &Client, _turn: u64| {
        let key = random_key(&under, KEY_SIZE);
        let value = Bytes::from_static(VALUE);
        client.put(PutRequest { key, value, ..Default::default() }).await.map(|_| ())
    };
    let signals = session.block_on(locally(async {
        let load = drive(&clients, &turns, &samples, put);
        bar.during(DelayedSignals::run(count_seconds(load, &bar), &turns)).await
    }))?;
    samples.borrow_mut().end();
    if !signals.has_arrived {
        bar.set(SECONDS);
        bar.finish();
    }

    let client = session.client.within(CLEANUP_TIMEOUT);
    let deleted = session.block_on(client.delete_range(delete_all(&prefix)));
    let is_interrupted = session.block_on(signals.restore());
    // Skip the maintenance after an interrupt only in native mode, because etcdctl compacts and
    // defragments after an interrupted run too.
    let skips_maintenance = is_interrupted && session.mode == Mode::Native;
    match deleted {
        Ok(deleted) if args.auto_compact && !skips_maintenance => {
            compact(deleted.header.unwrap_or_default().revision, &session, context)?;
        }
        Ok(_) => {}
        Err(error) => {
            let error = Error::from(&error).render(session.mode);
            writeln!(context.out, "FAIL: Cleanup failed during key deletion: ERROR({error})")?;
        }
    }
    if args.auto_defrag && !skips_maintenance {
        defragment(&session, context)?;
    }
    if grade(&samples.borrow(), limit, &mut context.out)? {
        Ok(())
    } else {
        Err(Error::reported(Exit::Error))
    }
}

/// Runs the load, and advances the bar each second.
async fn count_seconds(load: impl Future<Output = ()>, bar: &Bar) {
    let mut load = std::pin::pin!(load);
    let second = Duration::from_secs(1);
    let mut seconds = tokio::time::interval_at(tokio::time::Instant::now() + second, second);
    loop {
        tokio::select! {
            biased;
            () = &mut load => return,
            _ = seconds.tick() => bar.add(1),
        }
    }
}

fn used(prefix: &[u8], tool: &str) -> String {
    let quoted = quoted(prefix);
    let prefix = String::from_utf8_lossy(prefix);
    format!("prefix {quoted} has keys. Delete with '{tool} del --prefix {prefix}' first")
}

/// Prints the result of each criterion. Returns whether all passed.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    reason = "rates far below 2^53, formatted as etcdctl does"
)]
fn grade(samples: &Samples, limit: u64, out: &mut dyn Write) -> io::Result<bool> {
    let mut passed = no_errors(samples, out)?;
    let rate = samples.rate();
    let shown = rate as u64 + 1;
    if rate / limit as f64 > 0.9 {
        writeln!(out, "PASS: Throughput is {shown} writes/s")?;
    } else {
        writeln!(out, "FAIL: Throughput too low: {shown} writes/s")?;
        passed = false;
    }
    let slowest = samples.slowest();
    if slowest > MAX_LATENCY {
        writeln!(out, "Slowest request took too long: {slowest:.6}s")?;
        passed = false;
    } else {
        writeln!(out, "PASS: Slowest request took {slowest:.6}s")?;
    }
    let stddev = samples.stddev();
    if stddev > MAX_STDDEV {
        writeln!(out, "Stddev too high: {stddev:.6}s")?;
        passed = false;
    } else {
        writeln!(out, "PASS: Stddev is {stddev:.6}s")?;
    }
    writeln!(out, "{}", if passed { "PASS" } else { "FAIL" })?;
    Ok(passed)
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    #[test]
    fn each_criterion_is_graded() {
        let samples = |latencies: &[u64]| {
            let mut samples = Samples::begin();
            let began = Instant::now();
            for millis in latencies {
                samples.add_latency(Duration::from_millis(*millis), began + Duration::from_secs(1));
            }
            samples
        };
        let mut out = Vec::new();
        assert!(grade(&samples(&[2; 150]), 150, &mut out).unwrap());
        let text = String::from_utf8(out).unwrap();
        assert!(
            text.ends_with(
                "PASS: Slowest request took 0.002000s\nPASS: Stddev is 0.000000s\nPASS\n"
            ),
            "{text}"
        );
        let mut out = Vec::new();
        let mut bad = samples(&[1, 700]);
        bad.errors.insert("etcdserver: too many requests".to_owned(), 3);
        assert!(!grade(&bad, 150, &mut out).unwrap());
        assert_eq!(
            String::from_utf8(out).unwrap(),
            "FAIL: too many errors\nFAIL: ERROR(etcdserver: too many requests) -> 3\n\
             FAIL: Throughput too low: 2 writes/s\nSlowest request took too long: 0.700000s\n\
             Stddev too high: 0.349500s\nFAIL\n"
        );
    }

    #[test]
    fn a_prefix_with_keys_names_the_tool_that_was_called() {
        assert_eq!(
            used(b"/p\n/", "etcdctl"),
            "prefix \"/p\\n/\" has keys. Delete with 'etcdctl del --prefix /p\n/' first"
        );
        assert!(used(b"/p/", "ekctl").contains("'ekctl del"));
    }
}
