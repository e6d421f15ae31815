//! `wait`: returns when a key exists, has a value, or is absent.
//!
//! The command misses a value that was written, replaced and compacted while it was disconnected.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::time::Instant;

use crate::base::go::flags::{GoDuration, quoted};
use crate::cmd::ctl::session::{CtlContext, monitor_leader};
use crate::cmd::output::{OutputFormat, OutputOptions, warn};
use crate::cmd::{Error, Exit, formats};
use crate::ops::wait::{WaitCondition, wait_for};
use crate::pb::etcdserverpb::RangeRequest;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "wait [options] <key>",
    after_help = "The command prints the key's value. It returns at once if the condition already \
                  holds, and keeps waiting through a failover or a compaction.",
    after_long_help = "  ekctl wait /app/ready\n  \
                       ekctl wait /jobs/17 --value done --timeout 5m\n  \
                       ekctl wait /app/maintenance --absent",
    arg = formats::value()
)]
pub(crate) struct WaitArgs {
    /// Wait until the key has exactly this value
    #[arg(long, value_name = "string")]
    value: Option<OsString>,
    /// Wait until the key does not exist
    #[arg(long)]
    absent: bool,
    /// Exit with 7 after this time; 0s checks once
    #[arg(long, value_name = "duration")]
    timeout: Option<GoDuration>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl WaitArgs {
    fn condition(&self) -> Result<WaitCondition<'_>, Error> {
        match (&self.value, self.absent) {
            (Some(_), true) => Err(Error::usage("--value cannot be used with --absent")),
            (Some(value), false) => Ok(WaitCondition::Equals(value.as_bytes())),
            (None, true) => Ok(WaitCondition::Absent),
            (None, false) => Ok(WaitCondition::Exists),
        }
    }
}

pub(in crate::cmd::ctl) fn run(args: &WaitArgs, context: &mut CtlContext) -> Result<(), Error> {
    let key = match &args.args[..] {
        [key] if !key.is_empty() => key.as_bytes(),
        [_, _] => return Err(Error::usage("wait takes one key").hint("pass a value with --value")),
        _ => return Err(Error::usage("wait takes one key")),
    };
    let condition = args.condition()?;
    if args.timeout.is_some_and(|timeout| timeout.0 < 0) {
        return Err(Error::usage("--timeout must not be negative"));
    }
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let started = Instant::now();
    // The first read is not retried, so that a wrong endpoint is an error and not an endless wait.
    let first = session.run(client.range(RangeRequest::new(key)))?;
    if first.kvs.is_empty() && key.contains(&b'*') {
        warn("* is not a wildcard here; `ekctl watch --glob` follows a pattern");
    }
    let timeout = args.timeout.unwrap_or_default();
    let state = session.block_on(async {
        let expired = tokio::time::sleep(timeout.wait().saturating_sub(started.elapsed()));
        tokio::select! {
            biased;
            state = wait_for(&client, key, condition, first) => {
                state.map_err(|error| session.advise_watch(&error))
            }
            () = expired, if args.timeout.is_some() => Err(timed_out(key, condition, timeout)),
            never = monitor_leader(&session, "the wait") => match never {},
        }
    })?;
    if args.absent {
        return Ok(());
    }
    let value_only = session.output.format == OutputFormat::Simple;
    context.show(&OutputOptions { value_only, ..session.output }, &state)
}

fn timed_out(key: &[u8], condition: WaitCondition<'_>, timeout: GoDuration) -> Error {
    let goal = match condition {
        WaitCondition::Exists => "exist",
        WaitCondition::Equals(_) => "have that value",
        WaitCondition::Absent => "be deleted",
    };
    let text = format!("timed out after {timeout} waiting for key {} to {goal}", quoted(key));
    Error::with(Exit::Conflict, text)
}
