//! Runs the user's command for one member.

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::base::go::flags::GoDuration;
use crate::client::Endpoint;
use crate::client::members::display_name;
use crate::cmd::ctl::exec::{self, Ended};
use crate::ops::restart::HookFailure;
use crate::pb::etcdserverpb::Member;

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The command is never killed, because it may be between the stop and the start.
pub(super) async fn run(
    words: &[OsString],
    member: &Member,
    limit: GoDuration,
) -> Result<(), HookFailure> {
    // A client endpoint can be a tunnel, so the host is that of the peer URL.
    let host = member.peer_ur_ls.first().map(|url| Endpoint::parse(url, false).name);
    let variables: [(&str, OsString); 3] = [
        ("EKCTL_MEMBER_NAME", display_name(member).into()),
        ("EKCTL_MEMBER_ID", format!("{:x}", member.id).into()),
        ("EKCTL_MEMBER_HOST", host.unwrap_or_default().into()),
    ];
    let mut command = exec::command(words, &variables, false);
    // Send the command's output to stderr, because programs read the steps from stdout.
    command.stdout(io::stderr());
    // Pass on stdin only if it is a terminal, which `ssh -t` needs. Any other input may be the rest
    // of the caller's script.
    if io::stdin().is_terminal() {
        command.stdin(Stdio::inherit());
    }
    let mut child = command.spawn().map_err(|error| {
        let ended = Ended::NotStarted { name: words[0].clone(), error };
        HookFailure { reason: format!("did not start: {ended}"), has_started: false }
    })?;
    let deadline = Instant::now() + limit.wait();
    let reason = loop {
        match child.try_wait() {
            Ok(Some(status)) if status.success() => return Ok(()),
            Ok(Some(status)) => break format!("failed: {}", Ended::Status(status)),
            Ok(None) if Instant::now() < deadline => tokio::time::sleep(POLL_INTERVAL).await,
            Ok(None) => break format!("still runs after {limit}, as process {}", child.id()),
            Err(error) => break format!("has an unknown result: {error}"),
        }
    };
    Err(HookFailure { reason, has_started: true })
}
