//! Explains why a rolling restart has stopped, and how to go on.

use std::ffi::OsString;

use super::RestartArgs;
use crate::base::excerpt::Url;
use crate::base::text::shell::quote;
use crate::cmd::ctl::commands::status::can_stop::decide;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::single_line;
use crate::cmd::{Error, Exit};
use crate::ops::restart::{LOCK_ID, LOCK_TTL, RestartError, RestartObstacle, RollingRestart};

pub(super) fn explain(error: RestartError, args: &RestartArgs, session: &CtlSession) -> Error {
    let text = single_line(&error.to_string());
    let wait = args.wait;
    match error {
        RestartError::Report(error) => error.into(),
        RestartError::Request(error) => session.explain_request(error),
        RestartError::Select(error) => Error::usage(error),
        RestartError::Blocked(obstacle) => explain_obstacle(&obstacle, session),
        RestartError::Locked => Error::with(Exit::Conflict, text).hint(format!(
            "the lock is the lease {LOCK_ID:x}, which expires {} s after that run has ended",
            LOCK_TTL.as_secs()
        )),
        RestartError::Silent { .. } => Error::new(text)
            .hint("if it is down, start it, or name it and all other members to restart before --")
            .hint("if it runs, add an address that reaches it to --endpoints"),
        RestartError::TooFewVoters => Error::new(text).hint("to accept that, pass --force"),
        RestartError::NotRestarted(_) => Error::new(format!("{text} within {wait}"))
            .hint("check that the command restarts the member that EKCTL_MEMBER_NAME names"),
        RestartError::NotBack { reason, .. } => {
            Error::new(format!("{text} within {wait}: {}", single_line(&reason)))
                .hint("run `sudo ekutl doctor` on its host")
        }
        RestartError::OtherCluster { .. } | RestartError::LostData { .. } => Error::new(text)
            .hint("stop that etcd before clients write to it, and check its data directory"),
        RestartError::NewAlarm(_) => Error::new(text).hint("run `ekctl doctor`"),
        RestartError::Interrupted => Error::with(Exit::Status(130), text),
        RestartError::Removed(_)
        | RestartError::NoConnection { .. }
        | RestartError::Hook { .. } => Error::new(text),
    }
}

pub(super) fn explain_obstacle(obstacle: &RestartObstacle, session: &CtlSession) -> Error {
    match obstacle {
        RestartObstacle::Request(error) => session.advise(error),
        RestartObstacle::LapsedLock => {
            Error::new("the lock was not renewed in time, and another run may hold it")
        }
        RestartObstacle::NotWorking { name, reason } => {
            Error::new(single_line(&format!("{name} does not work: {reason}")))
                .hint("run `ekctl doctor`")
        }
        RestartObstacle::CannotStop { member, cluster } => {
            decide(cluster, member).expect_err("the run applies the same rule")
        }
    }
}

/// Says that nothing was restarted, or adds the command that restarts the remaining members.
pub(super) fn add_outcome(
    error: Error,
    restart: &RollingRestart<'_>,
    command: &[OsString],
    session: &CtlSession,
    context: &CtlContext,
) -> Error {
    if !restart.has_begun() {
        return error.map_text(|text| format!("nothing was restarted: {text}"));
    }
    if restart.pending().is_empty() {
        return error.map_text(|text| format!("the restarts are done, but {text}"));
    }
    let mut words = vec!["ekctl".to_owned()];
    for flag in &context.connection_flags {
        if flag.starts_with("--endpoints=") {
            // Name every known endpoint, because the only endpoint that the user gave may belong to
            // the member that is down.
            let endpoints = Url::list(&session.client.endpoints().join(","));
            words.push(format!("--endpoints={}", quote(&Url::join(&endpoints, ","))));
        } else {
            words.push(flag.clone());
        }
    }
    words.push("member restart".to_owned());
    let own_flags = ["wait", "force", "metrics-urls", "write-out"];
    for given in context.given.iter().filter(|given| own_flags.contains(&given.name.as_str())) {
        words.extend(given.canonical().iter().map(|word| quote(&word.to_string_lossy())));
    }
    words.extend(restart.pending_names().iter().map(|name| quote(name)));
    words.push("--".to_owned());
    words.extend(command.iter().map(|word| quote(&word.to_string_lossy())));
    let when = if restart.keeps_lock() {
        format!(" when the lock has expired in {} s", LOCK_TTL.as_secs())
    } else {
        String::new()
    };
    error.hint(format!("to go on{when}, run: {}", words.join(" ")))
}
