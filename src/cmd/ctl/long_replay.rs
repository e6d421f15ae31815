//! The warnings before a command makes etcd replay a long history.

use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::warn;
use crate::ops::analysis::{LongReplay, long_replay_warning};

pub(super) const FOR_HISTORY: LongReplay =
    LongReplay::Announce(|revisions| announce(revisions, "history"));

pub(super) const FOR_GET: LongReplay =
    LongReplay::Announce(|revisions| announce(revisions, "get --deleted"));

pub(super) const FOR_DELETED: LongReplay =
    LongReplay::Announce(|revisions| announce(revisions, "export --deleted"));

fn announce(revisions: i64, offline: &str) {
    let hint = format!("`ekutl {offline}` reads the same history from a snapshot");
    warn(Diagnostic::new(long_replay_warning(revisions)).hint(hint));
}
