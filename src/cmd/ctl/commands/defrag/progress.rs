//! Prints the steps of a defragmentation. Results go to stdout, and everything else to stderr.

use std::io::{self, Write};
use std::time::Duration;

use serde_json::{Value, json};

use super::DefragArgs;
use crate::base::go::flags::GoDuration;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::{escape_controls, humanize, single_line, warn, write_note};
use crate::cmd::{Error, Mode};
use crate::ops::defrag::DefragEvent;

pub(super) fn print_event(
    event: &DefragEvent<'_>,
    args: &DefragArgs,
    session: &CtlSession,
    out: &mut dyn Write,
) -> io::Result<()> {
    let tense = |done, planned| if args.dry_run { planned } else { done };
    match *event {
        DefragEvent::Learner { endpoint } => note_learner(endpoint, args, out)?,
        DefragEvent::Proxy { endpoint } => {
            write_note(format_args!("{endpoint} is a gRPC proxy, not a member; skipped"));
        }
        DefragEvent::AwaitsTransfer { endpoint, transfer } => {
            write_note(format_args!("{endpoint} is sending {transfer}; waiting for it to end"));
        }
        DefragEvent::AwaitsCatchUp { endpoint } => {
            write_note(format_args!("{endpoint} has not caught up; waiting for it"));
        }
        DefragEvent::Unmeasured { endpoint } => write_note(format_args!(
            "a dry run cannot tell whether {endpoint} meets the condition, because its size in use \
             may be from before a compaction"
        )),
        DefragEvent::NotChecked(unchecked) => {
            if let Some(text) = unchecked.describe() {
                warn(format_args!("not checked: {}", single_line(&text)));
            }
        }
        DefragEvent::StaysLeader { endpoint, reason } => {
            warn(format_args!("{endpoint} stays the leader: {}", single_line(reason)));
        }
        DefragEvent::AlarmMayReturn { member, reason } => {
            warn(format_args!("{member} may raise the alarm again: {reason}"));
        }
        DefragEvent::Unreachable { endpoint, took, error } => {
            print_failed(endpoint, took, &session.advise(error), session.mode);
        }
        DefragEvent::Behind { endpoint, reason } => {
            let text = format!("{endpoint} was not defragmented: {}", single_line(reason));
            Error::new(text).hint("run `ekctl doctor`").report(session.mode);
        }
        DefragEvent::Skipped { endpoint, .. } if args.json => {
            print_json(endpoint, "skipped", None, out)?
        }
        DefragEvent::Skipped { endpoint, size: total, in_use } => {
            let (in_use, total) = (size(in_use), size(total));
            writeln!(out, "Skipped etcd member[{endpoint}]. {in_use} of {total} in use")?;
        }
        DefragEvent::Defragmented { endpoint, took: Some(took), before, after } => {
            print_defragmented(endpoint, took, after.map(|after| (before, after)), args, out)?;
        }
        DefragEvent::Defragmented { endpoint, took: None, before, .. } => {
            let line =
                format!("Would defragment etcd member[{endpoint}]. {} on disk", size(before));
            print_step(&line, json!({ "action": "defragment", "endpoint": endpoint }), args, out)?;
        }
        DefragEvent::Compacted { revision } => {
            let verb = tense("The history starts at", "Would discard the history before");
            let object = json!({ "action": "compact", "revision": revision });
            print_step(&format!("{verb} revision {revision}"), object, args, out)?;
        }
        DefragEvent::LeaderMoved { endpoint, to } => {
            let verb = tense("Moved", "Would move");
            let line = format!(
                "{verb} the leadership from etcd member[{endpoint}] to {to}. A move renews every \
                 lease"
            );
            let object = json!({ "action": "move_leader", "endpoint": endpoint, "to": to });
            print_step(&line, object, args, out)?;
        }
        DefragEvent::Disarmed { alarms } => {
            let line = if alarms == 0 {
                "No NOSPACE alarm is active"
            } else if args.dry_run {
                "Would clear the NOSPACE alarm, if every member then has room"
            } else {
                "Cleared the NOSPACE alarm"
            };
            print_step(line, json!({ "action": "disarm", "alarms": alarms }), args, out)?;
        }
    }
    out.flush()
}

fn size(bytes: i64) -> String {
    humanize(bytes.try_into().unwrap_or(0))
}

pub(super) fn note_learner(
    endpoint: &str,
    args: &DefragArgs,
    out: &mut dyn Write,
) -> io::Result<()> {
    if args.json {
        return print_json(endpoint, "skipped", None, out);
    }
    write_note(format_args!("{endpoint}: a learner cannot be defragmented; skipped"));
    Ok(())
}

fn print_defragmented(
    endpoint: &str,
    took: Duration,
    sizes: Option<(i64, i64)>,
    args: &DefragArgs,
    out: &mut dyn Write,
) -> io::Result<()> {
    if args.json {
        return print_json(endpoint, "defragmented", Some(took), out);
    }
    print_finished(endpoint, took, out)?;
    // A plain run prints only what etcdctl prints.
    let is_plain = !(args.cluster || args.compact || args.disarm) && args.only_if.is_none();
    if !is_plain && let Some((before, after)) = sizes {
        write_note(format_args!("{endpoint}: {} -> {}", size(before), size(after)));
    }
    Ok(())
}

fn print_step(
    line: &str,
    mut object: Value,
    args: &DefragArgs,
    out: &mut dyn Write,
) -> io::Result<()> {
    if !args.json {
        return writeln!(out, "{}", escape_controls(line));
    }
    object["status"] = if args.dry_run { "planned" } else { "done" }.into();
    writeln!(out, "{object}")
}

fn print_json(
    endpoint: &str,
    status: &str,
    took: Option<Duration>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let seconds = took.map(|took| took.as_secs_f64());
    writeln!(
        out,
        "{}",
        json!({ "endpoint": endpoint, "status": status, "took_seconds": seconds })
    )?;
    out.flush()
}

pub(super) fn print_finished(
    endpoint: &str,
    took: Duration,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(
        out,
        "Finished defragmenting etcd member[{endpoint}]. took {}",
        GoDuration::from(took)
    )?;
    out.flush()
}

pub(super) fn print_failed(endpoint: &str, took: Duration, failure: &Error, mode: Mode) {
    let summary =
        format!("Failed to defragment etcd member[{endpoint}]. took {}.", GoDuration::from(took));
    failure.print_under(&summary, mode);
}
