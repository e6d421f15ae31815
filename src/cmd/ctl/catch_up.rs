//! What `member` and `status --can-stop` share to wait for voters that lag.

use std::time::Instant;

use super::session::CtlSession;
use crate::client::members::display_name;
use crate::client::reconfigure::RETRY_INTERVAL;
use crate::cmd::Error;
use crate::cmd::output::single_line;
use crate::ops::survey::Lag;
use crate::pb::etcdserverpb::Member;

pub(super) const CORRUPT_HINT: &str =
    "first replace the corrupt member; `ekctl doctor` finds it, and prints the steps";

pub(super) fn advise(lagging: &[(&Member, Lag)]) -> &'static str {
    if lagging.iter().all(|(_, lag)| *lag == Lag::Stalled) {
        "run `ekctl doctor`"
    } else {
        "try again later, or wait for the voters with --wait 10m"
    }
}

/// Returns a clause such as "m3 is receiving a snapshot".
pub(super) fn describe(lagging: &[(&Member, Lag)]) -> String {
    let clauses = lagging.iter().map(|(member, lag)| format!("{} is {lag}", display_name(member)));
    single_line(&clauses.collect::<Vec<_>>().join(" and "))
}

/// Repeats `check` while its result `may_improve`, and at most `until` that time.
pub(super) async fn repeat<T>(
    until: Option<Instant>,
    check: impl AsyncFn() -> T,
    may_improve: impl Fn(&T) -> bool,
) -> T {
    loop {
        let result = check().await;
        if until.is_none_or(|until| Instant::now() + RETRY_INTERVAL >= until)
            || !may_improve(&result)
        {
            return result;
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

/// Rejects the placeholder of the doctor's plans. `--wait` would retry it like any unresolved name.
pub(super) fn reject_placeholder(session: &CtlSession) -> Result<(), Error> {
    if session.behavior.warns && session.globals.endpoints == ["CLIENT_URLS"] {
        return Err(Error::new("--endpoints CLIENT_URLS is a placeholder")
            .hint("replace it with the client URLs of the members that serve"));
    }
    Ok(())
}
