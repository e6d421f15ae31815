//! `check disk`: measures the sync latency of a local disk. It does not contact a cluster.

use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::base::go::flags::GoDuration;
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::load::Samples;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{OutputOptions, Show};
use crate::cmd::{Error, Exit};
use crate::maintain::{DiskTimings, Probe, measure};

/// etcd's recommended limit for the 99th percentile of sync latency.
const RECOMMENDED_LATENCY: Duration = Duration::from_millis(10);
/// etcd's default heartbeat interval. Slower syncs can cause leader elections.
const MAX_LATENCY: Duration = Duration::from_millis(100);

#[derive(Debug, clap::Args)]
pub(crate) struct DiskArgs {
    /// A directory on the disk to test
    #[arg(long, value_name = "string", required = true)]
    pub dir: PathBuf,
    /// Size of each append in bytes
    #[arg(long, value_name = "uint", default_value = "2300")]
    pub size: u64,
    /// Number of appends, each followed by fdatasync
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub count: u64,
    /// Stop after this long
    #[arg(long, value_name = "duration", default_value = "30s")]
    pub time: GoDuration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Good,
    Slow,
    TooSlow,
}

struct Report {
    dir: PathBuf,
    size: u64,
    syncs: Samples,
    writes: Samples,
    took: Duration,
}

pub(super) fn run(args: &DiskArgs, context: &mut CtlContext) -> Result<(), Error> {
    let output = context.output()?;
    if args.size == 0 || args.size > 64 << 20 || args.count == 0 {
        return Err(Error::usage(
            "--size must be between 1 byte and 64 MiB, and --count at least 1",
        ));
    }
    if args.time.wait().is_zero() {
        return Err(Error::usage("--time must be positive"));
    }
    let size = usize::try_from(args.size).unwrap_or(usize::MAX);
    let probe = Probe { size, count: args.count, time: args.time.wait() };
    let pace =
        interruptible(|stopped| measure(&args.dir, probe, &|| stopped.load(Ordering::Relaxed)))?
            .map_err(Error::new)?;
    if pace.appends.is_empty() {
        return Err(Error::with(Exit::Interrupted, "interrupted before the first append"));
    }
    let report = Report::of(args, &pace);
    output.show(&report, &mut context.out)?;
    match report.verdict() {
        Verdict::Good | Verdict::Slow => Ok(()),
        Verdict::TooSlow => Err(Error::reported(Exit::Error)),
    }
}

/// Runs `work` on another thread. SIGINT or SIGTERM sets its flag, so that it can clean up.
fn interruptible<T: Send>(work: impl FnOnce(&AtomicBool) -> T + Send) -> Result<T, Error> {
    let stopped = AtomicBool::new(false);
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| Error::new(format!("cannot start the async runtime: {error}")))?;
    let mut stop = runtime.block_on(async { Stop::listen() })?;
    std::thread::scope(|scope| {
        let (done, finished) = tokio::sync::oneshot::channel();
        let stopped = &stopped;
        let measure = move || {
            let result = work(stopped);
            // The receiver is gone if the runtime failed.
            let _ = done.send(());
            result
        };
        let worker = std::thread::Builder::new()
            .spawn_scoped(scope, measure)
            .map_err(|error| Error::new(format!("cannot start a thread: {error}")))?;
        runtime.block_on(async {
            tokio::select! {
                _ = finished => {}
                () = stop.wanted() => stopped.store(true, Ordering::Relaxed),
            }
        });
        Ok(worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

impl Report {
    fn of(args: &DiskArgs, pace: &DiskTimings) -> Self {
        let mut syncs = Samples::begin();
        let mut writes = Samples::begin();
        let now = Instant::now();
        for (write, sync) in &pace.appends {
            writes.add_latency(*write, now);
            syncs.add_latency(*sync, now);
        }
        Self { dir: args.dir.clone(), size: args.size, syncs, writes, took: pace.took }
    }

    fn verdict(&self) -> Verdict {
        let p99 = self.syncs.percentile(99.0);
        if p99 < RECOMMENDED_LATENCY.as_secs_f64() {
            Verdict::Good
        } else if p99 < MAX_LATENCY.as_secs_f64() {
            Verdict::Slow
        } else {
            Verdict::TooSlow
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "a count of appends")]
    fn rate(&self) -> f64 {
        self.syncs.requests as f64 / self.took.as_secs_f64().max(1e-9)
    }
}

const SHARES: [(&str, f64); 5] =
    [("50", 50.0), ("90", 90.0), ("99", 99.0), ("99.9", 99.9), ("99.99", 99.99)];

fn millis(seconds: f64) -> f64 {
    (seconds * 1e6).round() / 1e3
}

/// Returns the percentiles, the mean and the maximum in milliseconds.
fn latencies_json(samples: &Samples) -> serde_json::Map<String, serde_json::Value> {
    let mut map = serde_json::Map::new();
    for (name, share) in SHARES {
        map.insert(format!("p{name}"), millis(samples.percentile(share)).into());
    }
    map.insert("mean".to_owned(), millis(samples.mean()).into());
    map.insert("slowest".to_owned(), millis(samples.slowest()).into());
    map
}

impl Show for Report {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(
            out,
            "{}: {} appends of {} bytes in {:.1} s, {:.0} a second",
            self.dir.display(),
            self.syncs.requests,
            self.size,
            self.took.as_secs_f64(),
            self.rate()
        )?;
        writeln!(out, "\n             write   fdatasync")?;
        for (name, share) in SHARES {
            let write = self.writes.percentile(share);
            let sync = self.syncs.percentile(share);
            writeln!(out, "  {name:>5}%  {:>7.3} ms  {:>7.3} ms", millis(write), millis(sync))?;
        }
        let write = self.writes.slowest();
        let sync = self.syncs.slowest();
        writeln!(out, "  slowest {:>6.3} ms  {:>7.3} ms\n", millis(write), millis(sync))?;
        let p99 = millis(self.syncs.percentile(99.0));
        let good = RECOMMENDED_LATENCY.as_millis();
        let bad = MAX_LATENCY.as_millis();
        match self.verdict() {
            Verdict::Good => writeln!(
                out,
                "PASS: 99% of syncs took less than {p99} ms; etcd recommends less than {good} ms"
            ),
            Verdict::Slow => writeln!(
                out,
                "WARN: 99% of syncs took less than {p99} ms; etcd recommends less than {good} ms, so expect slow writes"
            ),
            Verdict::TooSlow => writeln!(
                out,
                "FAIL: 99% of syncs took less than {p99} ms; above {bad} ms the disk can cause leader elections, so use a faster one"
            ),
        }
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let verdict = match self.verdict() {
            Verdict::Good => "pass",
            Verdict::Slow => "warn",
            Verdict::TooSlow => "fail",
        };
        let report = serde_json::json!({
            "dir": self.dir.display().to_string(),
            "appends": self.syncs.requests,
            "bytes": self.size,
            "seconds": self.took.as_secs_f64(),
            "appends_per_second": self.rate(),
            "write_ms": latencies_json(&self.writes),
            "fdatasync_ms": latencies_json(&self.syncs),
            "verdict": verdict,
        });
        write!(out, "{report}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::output::OutputFormat;

    fn report(sync: Duration) -> Report {
        let args = DiskArgs { dir: "/d".into(), size: 2300, count: 200, time: GoDuration(1) };
        let pace = DiskTimings {
            appends: vec![(Duration::from_micros(20), sync); 200],
            took: Duration::from_secs(2),
        };
        Report::of(&args, &pace)
    }

    #[test]
    fn verdict_uses_the_99th_percentile() {
        for (millis, verdict) in
            [(1, Verdict::Good), (9, Verdict::Good), (20, Verdict::Slow), (150, Verdict::TooSlow)]
        {
            assert_eq!(report(Duration::from_millis(millis)).verdict(), verdict, "{millis} ms");
        }
    }

    #[test]
    fn report_has_the_expected_layout() {
        let mut out = Vec::new();
        let output = OutputOptions::of(OutputFormat::Simple);
        output.show(&report(Duration::from_millis(2)), &mut out).unwrap();
        assert_eq!(
            String::from_utf8(out).unwrap(),
            "/d: 200 appends of 2300 bytes in 2.0 s, 100 a second\n\
             \n             write   fdatasync\n\
             \x20    50%    0.020 ms    2.000 ms\n\
             \x20    90%    0.020 ms    2.000 ms\n\
             \x20    99%    0.020 ms    2.000 ms\n\
             \x20  99.9%    0.020 ms    2.000 ms\n\
             \x20 99.99%    0.020 ms    2.000 ms\n\
             \x20 slowest  0.020 ms    2.000 ms\n\n\
             PASS: 99% of syncs took less than 2 ms; etcd recommends less than 10 ms\n"
        );
    }
}
