//! `defrag`: releases the free space in members' database files.

use std::ffi::OsString;
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::client::choice::ClusterPin;
use crate::cmd::config::flag::Flag;
use crate::cmd::ctl::session::{Context, Rpc, Session, Setup, Target, runtime};
use crate::cmd::output::{escape_controls, humanize, single_line};
use crate::cmd::output::{warn, write_note};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit, Mode, formats};
use crate::diagnostic::Diagnostic;
use crate::excerpt::Url;
use crate::go::flags::GoDuration;
use crate::ops::defrag::{Condition, DefragError, DefragOptions, Event, defragment};
use crate::ops::survey::{METRICS_HINT, Transfer};

#[derive(Debug, Clone, clap::Args)]
#[command(
    override_usage = "defrag",
    after_long_help = "  ekctl defrag --cluster --if 'free>30%'
  # Make a full cluster writable again. This discards the history.
  ekctl defrag --cluster --compact --disarm",
    arg = formats::json_flag()
)]
pub(crate) struct DefragArgs {
    /// Defragment every member of the cluster, one at a time
    ///
    /// The leader comes last, and learners are skipped. ekctl stops if a defragmentation fails. It
    /// passes over a member that is down or has not caught up, and then exits with 1.
    #[arg(long)]
    pub cluster: bool,
    /// Skip members unless a condition holds, such as free>30%
    ///
    /// The condition compares free, size or used with a number of bytes: free>200MiB, size>1GB.
    /// free and used also take a percentage of the file: used<50%. quota>80% compares the file with
    /// the member's quota. Quote the condition in the shell. Only the last --if applies.
    #[arg(long = "if", value_name = "string", help_heading = NATIVE_ONLY)]
    pub only_if: Option<String>,
    /// First discard all history before the current revision
    ///
    /// The command waits for each member to finish the compaction. It refuses while a CORRUPT alarm
    /// is active.
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(crate) compact: bool,
    /// Move the leadership to another voter before the leader is defragmented
    ///
    /// The new leader is an up-to-date voter that reaches the others. If there is none, the leader
    /// stays, and lease renewals stall on all members while it is defragmented.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_value = "true", default_missing_value = "true", action = clap::ArgAction::Set, help_heading = NATIVE_ONLY)]
    pub(crate) move_leader: bool,
    /// Finally clear the NOSPACE alarm, if every member is below its quota
    ///
    /// No other alarm is cleared. If a member is still at its quota, the alarm stays and the
    /// command exits with 1.
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(crate) disarm: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    ///
    /// The command waits while a member sends a backup, which only its metrics show.
    #[arg(long, value_name = "strings", help_heading = NATIVE_ONLY)]
    pub(crate) metrics_urls: Vec<String>,
    /// Do not wait for a member to catch up, or to finish a backup
    ///
    /// Before etcd 3.5.23 and 3.6.5, a member that is receiving a snapshot can then lose its data.
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(crate) force: bool,
    /// Print the steps, and change nothing
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(crate) dry_run: bool,
    /// Print one JSON object per step instead of text, as -w ndjson does
    ///
    /// A member's object has `endpoint`, `took_seconds`, and the `status` defragmented or skipped.
    /// Every other step has an object with its `action`, and the `status` done or planned. Failures
    /// go to stderr.
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(crate) json: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// The default timeout of each compaction and defragmentation. A timeout would skip the remaining
/// steps, while the member went on working.
const WORK_TIMEOUT: Duration = Duration::from_secs(600);

pub(crate) fn run(args: &DefragArgs, context: &mut Context) -> Result<(), Error> {
    let args = &DefragArgs { json: args.json || context.asks_for_ndjson(), ..args.clone() };
    let condition = args.only_if.as_deref().map(parse_condition).transpose()?;
    if args.compact && condition.is_some_and(Condition::depends_on_use) {
        return Err(Error::usage(
            "--compact cannot be used with a condition on free or used, because etcd reports those \
             late after a compaction",
        )
        .hint("use a condition such as quota>80% or size>1GB"));
    }
    if context.behavior.warns {
        reject_directory(args)?;
    }
    let mut setup = context.configure()?;
    // A stray endpoint is an error here, so no warning may say that it is left out.
    if setup.behavior.pins_cluster && !args.cluster {
        setup.pin = ClusterPin::lenient();
    }
    if setup.mode == Mode::Native {
        return run_rolling(&mut setup, args, condition, context);
    }
    let runtime = runtime()?;
    let mut failed = false;
    for Target { endpoint, .. } in setup.targets(args.cluster, &runtime, context)? {
        let session = setup.anonymous(std::slice::from_ref(&endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let client = session.client.within(session.timeout());
        let began = Instant::now();
        let done = session.run_logged(Rpc::DEFRAGMENT, client.defragment());
        let took = began.elapsed();
        match done {
            Ok(_) => print_finished(&endpoint, took, &mut context.out)?,
            Err(failure) => {
                failed = true;
                print_failed(&endpoint, took, &failure, session.mode);
            }
        }
    }
    if failed { Err(Error::reported(Exit::Error)) } else { Ok(()) }
}

/// A directory argument suggests that the user meant `ekutl defrag`.
fn reject_directory(args: &DefragArgs) -> Result<(), Error> {
    let Some(path) = args.args.iter().map(Path::new).find(|path| path.is_dir()) else {
        return Ok(());
    };
    let path = crate::text::shell::quote_path(path);
    Err(Error::usage("this command defragments running members, not a directory")
        .hint(format!("for a stopped member, run `ekutl defrag {path}`")))
}

fn parse_condition(text: &str) -> Result<Condition, Error> {
    Condition::parse(text).map_err(|reason| {
        Error::usage(format!("--if {text:?}: {reason}"))
            .hint("write a condition such as free>200MiB, free>30% or quota>80%")
    })
}

fn run_rolling(
    setup: &mut Setup,
    args: &DefragArgs,
    condition: Option<Condition>,
    context: &mut Context,
) -> Result<(), Error> {
    let runtime = runtime()?;
    let mut targets = setup.targets(args.cluster, &runtime, context)?;
    // A learner is skipped anyway, and the quorum does not depend on it.
    for learner in targets.extract_if(.., |it| it.is_learner() && it.check().is_err()) {
        print_event(&Event::Learner { endpoint: &learner.endpoint }, args, &mut context.out)?;
    }
    let (mut endpoints, mut is_complete) = (Vec::new(), true);
    for target in targets {
        match target.check() {
            Err(failure) if !target.is_busy => {
                is_complete = false;
                failure.hint("run `ekctl doctor`").report(setup.mode);
            }
            _ => endpoints.push(target.endpoint),
        }
    }
    if endpoints.is_empty() && !is_complete {
        return Err(Error::reported(Exit::Error));
    }
    let session = setup.anonymous(&endpoints, &runtime, "etcd-client")?;
    if !args.dry_run {
        session.client.check_writable("Defragment").map_err(|error| session.advise(&error))?;
    }
    let client = session.client.within(session.timeout());
    let needs_time = !setup.inherited.has(Flag::CommandTimeout);
    let options = DefragOptions {
        whole_cluster: args.cluster,
        condition,
        compact: args.compact,
        move_leader: args.move_leader,
        disarm: args.disarm,
        dry_run: args.dry_run,
        force: args.force,
        work_timeout: if needs_time { WORK_TIMEOUT } else { session.timeout() },
        metrics_urls: &Url::list(&args.metrics_urls.join(",")),
    };
    let mut has_begun = false;
    let mut report = |event: Event<'_>| {
        has_begun |= matches!(event, Event::Defragmented { .. });
        match event {
            Event::Unreachable { endpoint, took, error } => {
                is_complete = false;
                print_failed(endpoint, took, &session.advise(error), session.mode);
            }
            Event::Behind { .. } => is_complete = false,
            Event::Learner { .. } if endpoints.len() == 1 => is_complete = false,
            _ => {}
        }
        print_event(&event, args, &mut context.out)
    };
    let result = session.block_on(defragment(&client, options, &mut report));
    result.map_err(|error| explain(error, has_begun, &session))?;
    if is_complete { Ok(()) } else { Err(Error::reported(Exit::Error)) }
}

fn explain(error: DefragError, has_begun: bool, session: &Session) -> Error {
    const STOPPED: &str = "the remaining members were not defragmented";
    let hinted = |error: &DefragError, hint: &str| Error::new(error).hint(hint);
    let failure = match error {
        DefragError::Report(error) => return error.into(),
        DefragError::Defragment { endpoint, took, source } => {
            print_failed(&endpoint, took, &session.explain_request(*source), session.mode);
            write_note(STOPPED);
            return Error::reported(Exit::Error);
        }
        DefragError::Lagging { .. } => return Diagnostic::new(error).note(STOPPED).into(),
        DefragError::StillFull { is_learner: true, .. } => {
            return hinted(
                &error,
                "stop the learner, and run `ekutl defrag` on its data directory",
            );
        }
        DefragError::StillFull { .. } => {
            let hint = "use --cluster and --compact; if that frees too little, delete keys (see \
                        `ekctl top`) or raise --quota-backend-bytes";
            return hinted(&error, hint);
        }
        DefragError::Request(error) => session.explain_request(error),
        DefragError::Compact { source, .. } => {
            session.explain_request(source).map_text(|text| format!("cannot compact: {text}"))
        }
        DefragError::StillSending { transfer: Transfer::RaftSnapshot, .. } => {
            hinted(&error, "try again when that member has caught up; `ekctl doctor` names it")
        }
        DefragError::StillSending { transfer: Transfer::Backup, .. } => hinted(
            &error,
            "try again after the backup; if it has stalled, stop the program that takes it",
        ),
        DefragError::UnknownQuota { .. } => {
            hinted(&error, "before 3.6, etcd reports it only at /metrics; use --if 'size>LIMIT'")
                .hint(METRICS_HINT)
        }
        DefragError::Busy { .. } => hinted(
            &error,
            "try again later, or list only the other members in --endpoints, without --cluster",
        ),
        DefragError::NoLeader => hinted(
            &error,
            "run `ekctl doctor`; without a quorum, name one member, and pass no other flag",
        ),
        DefragError::CutOff { .. }
        | DefragError::Corrupt
        | DefragError::SameMember { .. }
        | DefragError::Stray(_) => hinted(&error, "run `ekctl doctor`"),
    };
    let outcome = if has_begun { "stopped early" } else { "nothing was defragmented" };
    failure.map_text(|text| format!("{outcome}: {text}"))
}

fn print_event(event: &Event<'_>, args: &DefragArgs, out: &mut dyn Write) -> std::io::Result<()> {
    let size = |bytes: i64| humanize(bytes.try_into().unwrap_or(0));
    let verb = |done, planned| if args.dry_run { planned } else { done };
    let (line, mut object) = match *event {
        Event::Proxy { endpoint } => {
            write_note(format_args!("{endpoint} is a gRPC proxy, not a member; skipped"));
            return Ok(());
        }
        Event::Learner { endpoint } | Event::Skipped { endpoint, .. } if args.json => {
            return print_json(endpoint, "skipped", None, out);
        }
        Event::Defragmented { endpoint, took: Some(took), .. } if args.json => {
            return print_json(endpoint, "defragmented", Some(took), out);
        }
        Event::Defragmented { endpoint, took: Some(took), before, after } => {
            print_finished(endpoint, took, out)?;
            // A plain run prints only what etcdctl prints.
            let is_plain = !(args.cluster || args.compact || args.disarm) && args.only_if.is_none();
            if let Some(after) = after.filter(|_| !is_plain) {
                write_note(format_args!("{endpoint}: {} -> {}", size(before), size(after)));
            }
            return Ok(());
        }
        Event::Learner { endpoint } => {
            write_note(format_args!("{endpoint}: a learner cannot be defragmented; skipped"));
            return Ok(());
        }
        Event::NotChecked(unchecked) => {
            if let Some(text) = unchecked.describe() {
                warn(format_args!("not checked: {}", single_line(&text)));
            }
            return Ok(());
        }
        Event::AwaitsTransfer { endpoint, transfer } => {
            write_note(format_args!("{endpoint} is sending {transfer}; waiting for it to end"));
            return Ok(());
        }
        Event::AwaitsCatchUp { endpoint } => {
            write_note(format_args!("{endpoint} has not caught up; waiting for it"));
            return Ok(());
        }
        Event::Unreachable { .. } => return Ok(()),
        Event::Behind { endpoint, reason } => {
            let text = format!("{endpoint} was not defragmented: {}", single_line(reason));
            Error::new(text).hint("run `ekctl doctor`").report(Mode::Native);
            return Ok(());
        }
        Event::StaysLeader { endpoint, reason } => {
            warn(format_args!("{endpoint} stays the leader: {}", single_line(reason)));
            return Ok(());
        }
        Event::AlarmMayReturn { member, reason } => {
            warn(format_args!("{member} may raise the alarm again: {reason}"));
            return Ok(());
        }
        Event::Skipped { endpoint, size: total, in_use } => {
            let sizes = format!("{} of {} in use", size(in_use), size(total));
            writeln!(out, "Skipped etcd member[{endpoint}]. {sizes}")?;
            return out.flush();
        }
        Event::Defragmented { endpoint, before, .. } => (
            format!("Would defragment etcd member[{endpoint}]. {} on disk", size(before)),
            json!({ "action": "defragment", "endpoint": endpoint }),
        ),
        Event::Compacted { revision } => (
            format!(
                "{} revision {revision}",
                verb("The history starts at", "Would discard the history before")
            ),
            json!({ "action": "compact", "revision": revision }),
        ),
        Event::LeaderMoved { endpoint, to } => (
            format!(
                "{} the leadership from etcd member[{endpoint}] to {to}",
                verb("Moved", "Would move")
            ),
            json!({ "action": "move_leader", "endpoint": endpoint, "to": to }),
        ),
        Event::Disarmed { alarms } => (
            match alarms {
                0 => "No NOSPACE alarm is active".to_owned(),
                _ => verb(
                    "Cleared the NOSPACE alarm",
                    "Would clear the NOSPACE alarm, if every member then has room",
                )
                .to_owned(),
            },
            json!({ "action": "disarm", "alarms": alarms }),
        ),
    };
    object["status"] = verb("done", "planned").into();
    if args.json {
        writeln!(out, "{object}")?
    } else {
        writeln!(out, "{}", escape_controls(&line))?
    }
    out.flush()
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

fn print_failed(endpoint: &str, took: Duration, failure: &Error, mode: Mode) {
    let summary =
        format!("Failed to defragment etcd member[{endpoint}]. took {}.", GoDuration::from(took));
    failure.print_under(&summary, mode);
}
