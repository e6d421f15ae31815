//! `defrag`: releases the free space in members' database files.

mod progress;

use std::ffi::OsString;
use std::path::Path;
use std::rc::Rc;
use std::time::{Duration, Instant};

use progress::{note_learner, print_event, print_failed, print_finished};

use crate::base::causes::CauseId;
use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::client;
use crate::client::choice::ClusterPin;
use crate::cmd::config::flag::Flag;
use crate::cmd::ctl::session::{
    CommandRuntime, CtlContext, CtlSession, RpcName, Setup, TargetEndpoint, runtime,
};
use crate::cmd::output::write_note;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit, Mode, formats};
use crate::ops::defrag::{
    DefragEvent, DefragOptions, OnlineDefragError, SizeCondition, defragment,
};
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
    /// skips a member that is down or has not caught up, and then exits with 1.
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
    /// Always move the leadership before the leader's turn, or never with =false
    ///
    /// Lease renewals stall on all members while the leader is defragmented. But a move fails some
    /// writes, and restarts every lease at its full TTL. By default, the leadership moves only if a
    /// follower took 3 seconds or more, or if none was timed and 300 MB are in use. It then never
    /// moves during a CORRUPT alarm.
    ///
    /// The new leader is an up-to-date voter that reaches the others, and is not corrupt. Without
    /// such a voter, the leader stays.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true", action = clap::ArgAction::Set, help_heading = NATIVE_ONLY)]
    pub(crate) move_leader: Option<bool>,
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

pub(crate) fn run(args: &DefragArgs, context: &mut CtlContext) -> Result<(), Error> {
    let args = &DefragArgs { json: args.json || context.asks_for_ndjson(), ..args.clone() };
    let condition = args.only_if.as_deref().map(parse_condition).transpose()?;
    if args.compact && condition.is_some_and(SizeCondition::depends_on_use) {
        return Err(Error::usage(
            "--compact cannot be used with a condition on free or used, because the compaction \
             changes them",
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
    for TargetEndpoint { endpoint, .. } in setup.targets(args.cluster, &runtime, context)? {
        let session = setup.anonymous(std::slice::from_ref(&endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let client = session.client.within(session.timeout());
        let began = Instant::now();
        let done = session.run_logged(RpcName::DEFRAGMENT, client.defragment());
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
    let path = crate::base::text::shell::quote_path(path);
    Err(Error::usage("this command defragments running members, not a directory")
        .hint(format!("for a stopped member, run `ekutl defrag {path}`")))
}

fn parse_condition(text: &str) -> Result<SizeCondition, Error> {
    SizeCondition::parse(text).map_err(|reason| {
        Error::usage(format!("--if {text:?}: {reason}"))
            .hint("write a condition such as free>200MiB, free>30% or quota>80%")
    })
}

fn run_rolling(
    setup: &mut Setup,
    args: &DefragArgs,
    condition: Option<SizeCondition>,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let runtime = runtime()?;
    let (endpoints, has_all) = select_endpoints(setup, args, &runtime, context)?;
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
    let mut is_complete = has_all;
    let mut report = |event: DefragEvent<'_>| {
        has_begun |= matches!(event, DefragEvent::Defragmented { .. });
        is_complete &= !leaves_work(&event, endpoints.len());
        print_event(&event, args, &session, &mut context.out)
    };
    let result = session.block_on(defragment(&client, options, &mut report));
    result.map_err(|error| explain(error, has_begun, args, &session))?;
    if is_complete { Ok(()) } else { Err(Error::reported(Exit::Error)) }
}

/// Returns the endpoints to defragment, and whether they include every voter that was asked for.
fn select_endpoints(
    setup: &mut Setup,
    args: &DefragArgs,
    runtime: &Rc<CommandRuntime>,
    context: &mut CtlContext,
) -> Result<(Vec<String>, bool), Error> {
    let mut endpoints = Vec::new();
    let mut has_all = true;
    for target in setup.targets(args.cluster, runtime, context)? {
        match target.check() {
            // A learner is skipped anyway, and the quorum does not depend on it.
            Err(_) if target.is_learner() => {
                note_learner(&target.endpoint, args, &mut context.out)?
            }
            Err(failure) if !target.is_busy => {
                has_all = false;
                failure.hint("run `ekctl doctor`").report(setup.mode);
            }
            _ => endpoints.push(target.endpoint),
        }
    }
    if endpoints.is_empty() && !has_all {
        return Err(Error::reported(Exit::Error));
    }
    Ok((endpoints, has_all))
}

/// Returns whether a member that the user meant to defragment is skipped.
fn leaves_work(event: &DefragEvent<'_>, endpoints: usize) -> bool {
    match event {
        DefragEvent::Unreachable { .. } | DefragEvent::Behind { .. } => true,
        DefragEvent::Learner { .. } => endpoints == 1,
        _ => false,
    }
}

/// Explains why a member failed to defragment its database.
fn explain_failure(error: client::Error, args: &DefragArgs, session: &CtlSession) -> Error {
    let is_disk_full =
        error.status().is_some_and(|it| CauseId::of_exit(&it.message) == CauseId::DiskFull);
    let failure = session.explain_request(error);
    if !is_disk_full {
        return failure;
    }
    // Describe the remedy in words. A whole command here would lack the user's connection flags,
    // and could compact another cluster.
    let remedy = if args.compact {
        "the live keys alone need more room, so enlarge the volume or delete keys"
    } else {
        "enlarge the volume, or repeat this command with --compact and without any --if, which \
         discards the old revisions and so makes the copy smaller"
    };
    failure.without_hints().hints([
        "the member's disk has no room for a copy of its database; delete any `member/snap/db.tmp*` \
         in its data directory",
        "before 3.4.35 and 3.5.17, also restart that member, because its next write crashes it",
        remedy,
    ])
}

fn explain(
    error: OnlineDefragError,
    has_begun: bool,
    args: &DefragArgs,
    session: &CtlSession,
) -> Error {
    const STOPPED: &str = "the remaining members were not defragmented";
    let hinted = |error: &OnlineDefragError, hint: &str| Error::new(error).hint(hint);
    let failure = match error {
        OnlineDefragError::Report(error) => return error.into(),
        OnlineDefragError::Defragment { endpoint, took, source } => {
            print_failed(&endpoint, took, &explain_failure(*source, args, session), session.mode);
            write_note(STOPPED);
            return Error::reported(Exit::Error);
        }
        OnlineDefragError::Lagging { .. } => return Diagnostic::new(error).note(STOPPED).into(),
        OnlineDefragError::StillFull { is_learner: true, .. } => {
            return hinted(
                &error,
                "stop the learner, and run `ekutl defrag` on its data directory",
            );
        }
        OnlineDefragError::StillFull { .. } => {
            let hint = "use --cluster and --compact; if that frees too little, delete keys (see \
                        `ekctl top`) or raise --quota-backend-bytes";
            return hinted(&error, hint);
        }
        OnlineDefragError::Request(error) => session.explain_request(error),
        OnlineDefragError::Compact { source, .. } => {
            session.explain_request(source).map_text(|text| format!("cannot compact: {text}"))
        }
        OnlineDefragError::StillSending { transfer: Transfer::RaftSnapshot, .. } => {
            hinted(&error, "try again when that member has caught up; `ekctl doctor` names it")
        }
        OnlineDefragError::StillSending { transfer: Transfer::Backup, .. } => hinted(
            &error,
            "try again after the backup; if it has stalled, stop the program that takes it",
        ),
        OnlineDefragError::UnknownQuota { .. } => {
            hinted(&error, "before 3.6, etcd reports it only at /metrics; use --if 'size>LIMIT'")
                .hint(METRICS_HINT)
        }
        OnlineDefragError::Busy { .. } => hinted(
            &error,
            "try again later, or list only the other members in --endpoints, without --cluster",
        ),
        OnlineDefragError::NoLeader => hinted(
            &error,
            "run `ekctl doctor`; without a quorum, name one member, and pass no other flag",
        ),
        OnlineDefragError::CutOff { .. }
        | OnlineDefragError::Corrupt
        | OnlineDefragError::SameMember { .. }
        | OnlineDefragError::Stray(_) => hinted(&error, "run `ekctl doctor`"),
    };
    let outcome = if has_begun { "stopped early" } else { "nothing was defragmented" };
    failure.map_text(|text| format!("{outcome}: {text}"))
}
