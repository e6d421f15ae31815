//! `defrag`: releases the free space in members' database files.

use std::convert::Infallible;
use std::ffi::OsString;
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::client::defrag::{Condition, DefragError, RollingDefrag, Step};
use crate::cmd::compat::cobra::BEYOND;
use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::ctl::failure::{Failure, bracketed};
use crate::cmd::ctl::session::{Context, Session, Setup, complain, runtime};
use crate::cmd::output::humanize;
use crate::cmd::{Exit, Voice};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "defrag",
    after_long_help = "  ekctl defrag --cluster --command-timeout 5m"
)]
pub struct DefragArgs {
    /// Defragment every member of the cluster, one at a time
    #[arg(long)]
    pub cluster: bool,
    /// Skip members unless a condition holds, such as free>30%
    ///
    /// The condition compares free, size or used with a number of bytes or a percentage of the file:
    /// free>200MiB, size>1GB, used<50%. Quote it in the shell.
    #[arg(long = "if", value_name = "string", help_heading = BEYOND)]
    pub only_if: Option<String>,
    /// Print one JSON object per member instead of text
    #[arg(long, help_heading = BEYOND)]
    pub(crate) json: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &DefragArgs, context: &mut Context) -> Result<(), Failure> {
    let condition = args.only_if.as_deref().map(parse_condition).transpose()?;
    let mut setup = context.configure()?;
    if setup.voice == Voice::Ours {
        warn_about_directory(args, &setup);
    }
    if setup.voice == Voice::Ours && (args.cluster || condition.is_some()) {
        return run_rolling(&mut setup, args, condition, context);
    }
    let runtime = runtime()?;
    let mut failed = false;
    for endpoint in setup.endpoints(args.cluster, &runtime, context)? {
        let session = setup.anonymous(std::slice::from_ref(&endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let client = session.client.within(session.timeout());
        let began = Instant::now();
        let done = session.block_on(session.call("Maintenance/Defragment", client.defragment()));
        match done {
            Ok(_) if args.json => {
                print_json(&endpoint, "defragmented", Some(began.elapsed()), &mut context.out)?
            }
            Ok(_) => print_finished(&endpoint, began.elapsed(), &mut context.out)?,
            Err(failure) => {
                failed = true;
                print_failed(&endpoint, began.elapsed(), &failure);
            }
        }
    }
    if failed { Err(Failure::Quiet(Exit::Error)) } else { Ok(()) }
}

/// A directory argument suggests that the user meant `ekutl defrag`.
fn warn_about_directory(args: &DefragArgs, setup: &Setup) {
    let Some(path) = args.args.iter().map(Path::new).find(|path| path.is_dir()) else {
        return;
    };
    complain(&format!(
        "warning: this command defragments the running member at {}, not a directory\n\
         hint: for a stopped member, run `ekutl defrag {}`\n",
        setup.globals.endpoints.join(", "),
        crate::shell::quote_path(path)
    ));
}

fn parse_condition(text: &str) -> Result<Condition, Failure> {
    Condition::parse(text).map_err(|reason| {
        Failure::args(format!(
            "--if {text:?}: {reason}\nhint: write a condition such as free>200MiB, free>30% or size>1GB"
        ))
    })
}

fn run_rolling(
    setup: &mut Setup,
    args: &DefragArgs,
    condition: Option<Condition>,
    context: &mut Context,
) -> Result<(), Failure> {
    let runtime = runtime()?;
    let endpoints = setup.endpoints(args.cluster, &runtime, context)?;
    let session = setup.anonymous(&endpoints, &runtime, "etcd-client")?;
    let client = session.client.within(session.timeout());
    let plan = session.block_on(RollingDefrag::plan(client, endpoints, args.cluster, condition));
    let mut rolling = plan.map_err(|error| {
        explain(error, &session).map_message(|text| format!("nothing was defragmented: {text}"))
    })?;
    let size = |bytes: i64| humanize(bytes.try_into().unwrap_or(0));
    while let Some((endpoint, step)) =
        session.block_on(rolling.next()).map_err(|error| explain(error, &session))?
    {
        match step {
            Step::Learner | Step::Skipped { .. } if args.json => {
                print_json(&endpoint, "skipped", None, &mut context.out)?
            }
            Step::Defragmented { took, .. } if args.json => {
                print_json(&endpoint, "defragmented", Some(took), &mut context.out)?
            }
            Step::Learner => {
                complain(&format!("note: {endpoint}: a learner cannot be defragmented; skipped\n"))
            }
            Step::Skipped { size: total, in_use } => {
                let (used, total) = (size(in_use), size(total));
                writeln!(context.out, "Skipped etcd member[{endpoint}]. {used} of {total} in use")?;
                context.out.flush()?;
            }
            Step::Defragmented { took, before, after } => {
                print_finished(&endpoint, took, &mut context.out)?;
                if let Some(after) = after {
                    complain(&format!("note: {endpoint}: {} -> {}\n", size(before), size(after)));
                }
            }
        }
    }
    Ok(())
}

fn explain(error: DefragError, session: &Session) -> Failure {
    const STOPPED: &str = "note: the remaining members were not defragmented";
    let failed = |method, error| {
        let Err(failure) =
            session.block_on(session.call::<Infallible>(method, async { Err(error) }));
        failure
    };
    match error {
        DefragError::Status(error) => failed("Maintenance/Status", error),
        DefragError::Defragment { endpoint, took, source } => {
            print_failed(&endpoint, took, &failed("Maintenance/Defragment", source));
            complain(&format!("{STOPPED}\n"));
            Failure::Quiet(Exit::Error)
        }
        DefragError::NoLeader => Failure::error(format!("{error}\nhint: run `ekctl doctor`")),
        DefragError::Lagging { .. } => Failure::error(format!("{error}\n{STOPPED}")),
    }
}

fn print_json(
    endpoint: &str,
    status: &str,
    took: Option<Duration>,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let seconds = took.map(|took| took.as_secs_f64());
    writeln!(
        out,
        "{}",
        json!({ "endpoint": endpoint, "status": status, "took_seconds": seconds })
    )?;
    out.flush()
}

fn print_finished(endpoint: &str, took: Duration, out: &mut dyn Write) -> std::io::Result<()> {
    writeln!(
        out,
        "Finished defragmenting etcd member[{endpoint}]. took {}",
        GoDuration::from(took)
    )?;
    out.flush()
}

fn print_failed(endpoint: &str, took: Duration, failure: &Failure) {
    let summary =
        format!("Failed to defragment etcd member[{endpoint}]. took {}.", GoDuration::from(took));
    complain(&format!("{}\n", bracketed(&summary, &failure.text())));
}
