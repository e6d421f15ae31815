//! `status`: shows every member of a cluster.

pub(super) mod can_stop;
mod report;
mod settings;

use std::ffi::OsString;
use std::io::{self, Write};
use std::time::{Duration, Instant};

use report::ClusterStatusReport;
use serde_json::{Value, json};
use settings::Settings;

use crate::base::calendar::Timestamp;
use crate::base::excerpt::Url;
use crate::base::go::flags::GoDuration;
use crate::client::choice::ClusterPin;
use crate::client::members::same_address;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{Color, OutputFormat, single_line};
use crate::cmd::{Error, Exit, config, formats};
use crate::ops::survey::{ClusterOverview, OverviewExtent};

const DEFAULT_INTERVAL: Duration = Duration::from_secs(2);
const CLEAR_SCREEN: &[u8] = b"\x1b[H\x1b[J";
/// Clears the first line apart from the rest, because tmux adds a screen that is cleared at once to
/// its history.
const CLEAR_SAMPLE: &[u8] = b"\x1b[H\x1b[K\x1b[B\x1b[J\x1b[H";

const DETAILS: &str = "Finds all members from one endpoint, and sends one request through raft to each voter. Changes no
key, and also reports without a quorum.

Exit codes: 0 if all members work and follow one leader, and there is no alarm; 2 if no endpoint
can be queried; otherwise 1. An endpoint of another cluster also gives 1.";

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "status [options]",
    after_help = DETAILS,
    after_long_help = "  ekctl status\n  ekctl status --watch\n  ekctl status --settings",
    arg = formats::summary()
)]
pub(crate) struct StatusArgs {
    /// Refresh until Ctrl-C, and add writes, reads, watchers and fsync latency
    #[arg(long)]
    watch: bool,
    /// Delay between the refreshes of --watch (default 2s)
    #[arg(long, value_name = "duration")]
    interval: Option<GoDuration>,
    /// Add each member's quota, feature gates and flags, and mark those that differ
    #[arg(long)]
    settings: bool,
    /// Only check that the other voters have a quorum without this member
    #[arg(long, value_name = "member")]
    can_stop: Option<String>,
    /// With --can-stop, repeat the check for this long until it passes
    #[arg(long, value_name = "duration")]
    wait: Option<GoDuration>,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings")]
    metrics_urls: Vec<String>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl StatusArgs {
    fn validate(&self) -> Result<(), Error> {
        if !self.args.is_empty() {
            let hint = if self.watch {
                "set the delay between refreshes with --interval"
            } else {
                "choose a cluster with --endpoints, or read files with `ekutl status`"
            };
            return Err(Error::usage("status takes no arguments").hint(hint));
        }
        if self.interval.is_some() && !self.watch {
            return Err(Error::usage("--interval requires --watch"));
        }
        if self.interval.is_some_and(|time| time.0 <= 0) {
            return Err(Error::usage("--interval must be a positive duration, such as 5s"));
        }
        if self.watch && self.settings {
            return Err(Error::usage("--watch and --settings cannot be used together"));
        }
        if self.can_stop.is_some() && (self.watch || self.settings) {
            return Err(Error::usage("--can-stop cannot be used with --watch or --settings"));
        }
        if self.wait.is_some() && self.can_stop.is_none() {
            return Err(Error::usage("--wait requires --can-stop")
                .hint("to wait for an endpoint, use --wait-for-ready"));
        }
        if self.wait.is_some_and(|wait| wait.0 < 0) {
            return Err(Error::usage("--wait cannot be negative"));
        }
        Ok(())
    }
}

pub(in crate::cmd::ctl) fn run(args: &StatusArgs, context: &mut CtlContext) -> Result<(), Error> {
    args.validate()?;
    let mut setup = context.configure()?;
    if args.can_stop.is_none() {
        // Accept endpoints of another cluster, so that the report can name them.
        setup.pin = ClusterPin::lenient();
    }
    let session = setup.connect(&setup.globals.endpoints)?;
    session.block_on(session.wait_until_ready()).map_err(|it| it.with_exit(Exit::BadConnection))?;
    let metrics_urls = &Url::list(&args.metrics_urls.join(","));
    if let Some(member) = &args.can_stop {
        let until = args.wait.map(|wait| Instant::now() + wait.wait());
        return can_stop::run(member, until, metrics_urls, &session, context);
    }
    let extent = OverviewExtent { metrics: args.watch || args.settings, probes: true };
    let overview = take(&session, extent, metrics_urls)?;
    if args.watch {
        let interval = args.interval.map_or(DEFAULT_INTERVAL, |time| time.wait());
        return watch(overview, interval, metrics_urls, &session, context);
    }
    let client = session.client_with_timeout();
    let settings = if args.settings {
        Some(session.block_on(Settings::read(&client, &overview)))
    } else {
        None
    };
    print(
        &ClusterStatusReport { overview: &overview, activity: None, settings },
        &session,
        context,
    )?;
    if overview.is_ok() { Ok(()) } else { Err(Error::reported(Exit::Error)) }
}

fn take(
    session: &CtlSession,
    extent: OverviewExtent,
    metrics_urls: &[Url],
) -> Result<ClusterOverview, Error> {
    let client = session.client_with_timeout().wait_for_ready(false);
    let overview = ClusterOverview::take(&client, extent, metrics_urls);
    let reply = session.run(overview);
    reply.map_err(|error| error.with_exit(Exit::BadConnection))
}

/// Prints one sample after another, and outlasts any outage.
fn watch(
    first: ClusterOverview,
    interval: Duration,
    metrics_urls: &[Url],
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let redraws = is_text(session)
        && context.out.is_terminal()
        && config::variable("TERM").is_none_or(|name| name != "dumb");
    let configured = session.client.endpoints();
    let mut latest = Ok::<_, Error>(first);
    let mut earlier = None;
    let mut clear = CLEAR_SCREEN;
    loop {
        if redraws {
            // Write to stdout directly, because `context.out` would escape the control sequence.
            io::stdout().write_all(clear)?;
            clear = CLEAR_SAMPLE;
        }
        match &latest {
            Ok(overview) => {
                let activity = overview.members.iter().map(|it| it.activity(earlier.as_ref()));
                print(
                    &ClusterStatusReport {
                        overview,
                        activity: Some(activity.collect()),
                        settings: None,
                    },
                    session,
                    context,
                )?;
                session.client.set_endpoints(&with_members(&configured, overview));
            }
            Err(error) => print_outage(error, session, context)?,
        }
        if session.output.format == OutputFormat::Yaml {
            writeln!(context.out, "---")?;
        } else if is_text(session) && !redraws {
            writeln!(context.out)?;
        }
        context.out.flush()?;
        session.block_on(async { tokio::time::sleep(interval).await });
        // Keep the token while samples succeed, because a new login needs a quorum. After a
        // failure, allow a new login: if no member accepts the token, the cluster may have been
        // restored.
        session.client.keep_token(latest.is_ok());
        let extent = OverviewExtent { metrics: true, probes: false };
        earlier = std::mem::replace(&mut latest, take(session, extent, metrics_urls)).ok();
    }
}

/// Adds the members that answer, so that a watch continues when its configured endpoints stop.
fn with_members(configured: &[String], overview: &ClusterOverview) -> Vec<String> {
    let found = overview.members.iter().filter(|it| it.answer.is_ok()).map(|it| &it.endpoint);
    let added = found.filter(|url| !configured.iter().any(|known| same_address(known, url)));
    configured.iter().chain(added).cloned().collect()
}

fn is_text(session: &CtlSession) -> bool {
    matches!(session.output.format, OutputFormat::Simple | OutputFormat::Table)
}

fn print(
    report: &ClusterStatusReport<'_>,
    session: &CtlSession,
    context: &mut CtlContext,
) -> io::Result<()> {
    let globals = &session.globals;
    let title = match &globals.endpoints[..] {
        [only] if globals.context.is_empty() => only.clone(),
        [first, rest @ ..] if globals.context.is_empty() => {
            format!("{first} and {} more", rest.len())
        }
        _ => globals.context.clone(),
    };
    if is_text(session) {
        report.write_text(&title, &mut context.out)
    } else {
        print_document(&report.to_json(), session, context)
    }
}

fn print_outage(error: &Error, session: &CtlSession, context: &mut CtlContext) -> io::Result<()> {
    let time = Timestamp::now();
    let text = &error.diagnostic().text;
    if !is_text(session) {
        let document = json!({ "time": time.to_rfc3339_micros(), "ok": false, "error": text });
        return print_document(&document, session, context);
    }
    writeln!(context.out, "{} at {} UTC", Color::Failure.paint("No status"), time.clock())?;
    text.lines().try_for_each(|line| writeln!(context.out, "{}", single_line(line)))
}

/// NDJSON has one line per sample, because a line per member would lose the alarms.
fn print_document(
    document: &Value,
    session: &CtlSession,
    context: &mut CtlContext,
) -> io::Result<()> {
    session.output.write_document(&mut context.out, |out| write!(out, "{document}"))
}
