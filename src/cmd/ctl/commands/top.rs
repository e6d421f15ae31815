//! `top`: shows which keys use space in a cluster, or which keys are being written.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::export::explain;
use crate::analysis::json::member;
use crate::analysis::{Group, LargeKey, Query, Source, UsageSummary, live_usage};
use crate::client::analysis::watch_writes;
use crate::cmd::Progress;
use crate::cmd::analysis::tables::{self, Cell, Table};
use crate::cmd::analysis::{QueryArgs, SummaryFormat, count, note};
use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::humanize;
use crate::pb::etcdserverpb::StatusResponse;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "top [options] [prefix... --prefix]",
    after_help = "Reads all matching keys and values in pages, at one revision. To see the space \
                  that old revisions use, run `ekutl top` on a snapshot.",
    after_long_help = "  ekctl top --by resource\n  ekctl top --watch 30s --prefix /registry/"
)]
pub struct TopArgs {
    #[command(flatten)]
    query: QueryArgs,
    /// Show write rates instead, measured for this long or until Ctrl-C
    #[arg(long, value_name = "duration")]
    watch: Option<GoDuration>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

struct LiveTop {
    revision: i64,
    /// `None` if the member does not give its status, for example to a user without permission.
    status: Option<StatusResponse>,
    /// Has no history, which range requests cannot see.
    usage: UsageSummary,
    most_rewritten: Vec<LargeKey>,
}

pub(in crate::cmd::ctl) fn run(args: &TopArgs, context: &mut Context) -> Result<(), Failure> {
    let (query, _) = args.query.query(&args.args, 0).map_err(Failure::args)?;
    if args.watch.is_some_and(|duration| duration.wait().is_zero()) {
        return Err(Failure::args("--watch must be a positive duration, such as 30s"));
    }
    let session = context.connect()?;
    let format = SummaryFormat::of(session.look.format)?;
    if let Some(duration) = args.watch {
        return show_rates(&query, duration.wait(), format, &session, context);
    }
    let source = session.source(&query.selector, 0)?;
    let progress = Progress::until_done(context.voice, "reading keys");
    let (usage, most_rewritten) =
        live_usage(&source, &query, &|done, total| progress.update(done, total))?;
    let status = session.block_on(async { session.patient().status().await.ok() });
    drop(progress);
    let found = LiveTop { revision: source.revision(), status, usage, most_rewritten };
    Ok(format.write(&to_json(&found), &mut context.out, |_, out| write_text(&found, out))?)
}

fn show_rates(
    query: &Query,
    duration: Duration,
    format: SummaryFormat,
    session: &Session,
    context: &mut Context,
) -> Result<(), Failure> {
    if io::stderr().is_terminal() {
        let duration = humantime::format_duration(duration);
        note(format_args!(
            "Counting writes for {duration}. Press Ctrl-C to see the result sooner."
        ));
    }
    let progress = Progress::until_done(context.voice, "counting writes");
    let wait = async {
        let (start, mut stop) = (Instant::now(), Stop::listen()?);
        let _ = tokio::time::timeout(duration, stop.wanted()).await;
        Ok::<_, Failure>(start.elapsed().as_secs_f64())
    };
    let watched = session.block_on(watch_writes(&session.patient(), query, wait));
    drop(progress);
    let (churn, seconds) = watched.map_err(|error| explain(error, session))?;
    let seconds = seconds?;
    let rate = churn.total.count() as f64 / seconds;
    let mut result = json!(churn);
    (result["seconds"], result["writes_per_second"]) = (seconds.into(), rate.into());
    Ok(format.write(&result, &mut context.out, |_, out| {
        writeln!(out, "Rate:     {rate:.1} writes/s over {seconds:.1}s")?;
        tables::write_churn(&churn, Some(seconds), out)
    })?)
}

/// Uses the names of `ekutl top`, and leaves out the history figures, which are unknown.
fn to_json(LiveTop { revision, status, usage, most_rewritten }: &LiveTop) -> Value {
    let groups = usage.groups.iter().map(|Group { name, totals }| {
        let (field, name) = member("name", name);
        json!({field: name, "keys": totals.keys, "live_bytes": totals.live_bytes})
    });
    json!({
        "revision": revision,
        "db_size": status.as_ref().map(|status| status.db_size),
        "db_size_in_use": status.as_ref().map(|status| status.db_size_in_use),
        "total": {"keys": usage.total.keys, "live_bytes": usage.total.live_bytes},
        "by": usage.by,
        "group_count": usage.group_count,
        "groups": groups.collect::<Value>(),
        "largest": usage.largest,
        "most_rewritten": most_rewritten,
    })
}

fn write_text(top: &LiveTop, out: &mut dyn Write) -> io::Result<()> {
    let (usage, total) = (&top.usage, top.usage.total);
    writeln!(out, "Revision:  {}", top.revision)?;
    if let Some(status) = &top.status {
        let [size, used] =
            [status.db_size, status.db_size_in_use].map(i64::unsigned_abs).map(humanize);
        writeln!(out, "Database:  {size} ({used} in use)")?;
    }
    writeln!(out, "Live:      {} in {}", humanize(total.live_bytes), count(total.keys, "key"))?;
    let rows = usage.groups.iter().map(|Group { name, totals }| {
        [Cell::name(name), Cell::Count(totals.keys), Cell::Bytes(totals.live_bytes)]
    });
    let groups = Table::new(format!("Space by {}", usage.by), [usage.by, "keys", "live"], rows);
    groups.out_of(usage.group_count).write(out)?;
    tables::live_keys("Largest keys", &usage.largest).write(out)?;
    tables::live_keys("Most rewritten keys", &top.most_rewritten).write(out)
}
