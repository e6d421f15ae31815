//! `top`: shows which keys use space in a cluster, or which keys are being written.

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::time::{Duration, Instant};

use serde_json::json;

use super::export::explain;
use crate::base::go::flags::GoDuration;
use crate::cmd::analysis::{LiveTop, QueryArgs, SummaryFormat, note, tables};
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::session::{CtlContext, CtlSession, monitor_leader};
use crate::cmd::{Error, Progress, formats};
use crate::keys::analysis::UsageQuery;
use crate::ops::analysis::watch_writes;
use crate::ops::space::lease_space;

#[derive(Debug, clap::Args)]
#[command(
    alias = "du",
    override_usage = "top [options] [prefix...]",
    after_help = "Reads all matching keys and values in pages, at one revision. To see the space \
                  that old revisions use, run `ekutl top` on a snapshot.",
    after_long_help = "  ekctl top --by resource\n  ekctl top --watch 30s --prefix /registry/",
    arg = formats::summary()
)]
pub(crate) struct TopArgs {
    #[command(flatten)]
    query: QueryArgs,
    /// Show write rates instead, measured for this long or until Ctrl-C
    #[arg(long, value_name = "duration")]
    watch: Option<GoDuration>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &TopArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (query, _) = args.query.query(&args.args, 0).map_err(Error::usage)?;
    if args.watch.is_some_and(|duration| duration.wait().is_zero()) {
        return Err(Error::usage("--watch must be a positive duration, such as 30s"));
    }
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    if let Some(duration) = args.watch {
        return show_rates(&query, duration.wait(), format, &session, context);
    }
    let source = session.source(&query.selector, 0)?;
    let mut found = LiveTop::read(&source, &query)
        .map_err(|error| session.explain_read(error, &query.selector))?;
    found.status = session.block_on(async { session.client_with_timeout().status().await.ok() });
    found.leases = session.block_on(lease_space(&session.client_with_timeout())).ok();
    Ok(found.write(format, &mut context.out)?)
}

fn show_rates(
    query: &UsageQuery,
    duration: Duration,
    format: SummaryFormat,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    if io::stderr().is_terminal() {
        let duration = humantime::format_duration(duration);
        note(format_args!(
            "Counting writes for {duration}. Press Ctrl-C to see the result sooner."
        ));
    }
    let progress = Progress::start(context.mode, "counting writes");
    let wait = async {
        let start = Instant::now();
        let mut stop = Stop::listen()?;
        tokio::select! {
            _ = tokio::time::timeout(duration, stop.wanted()) => {}
            never = monitor_leader(session, "the count") => match never {},
        }
        Ok::<_, Error>(start.elapsed().as_secs_f64())
    };
    let watched = session.block_on(watch_writes(&session.client_with_timeout(), query, wait));
    drop(progress);
    let (churn, seconds) = watched.map_err(|error| explain(error, session))?;
    let seconds = seconds?;
    let rate = churn.total.count() as f64 / seconds;
    let mut result = json!(churn);
    result["seconds"] = seconds.into();
    result["writes_per_second"] = rate.into();
    Ok(format.write(&result, &mut context.out, |_, out| {
        writeln!(out, "Rate:     {rate:.1} writes/s over {seconds:.1}s")?;
        tables::write_churn(&churn, Some(seconds), out)
    })?)
}
