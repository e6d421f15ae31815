//! What the commands of each class may do to a cluster, and the exceptions.
//!
//! `docs/reference/side-effects.md` describes the classes for users.

use super::row::Row;
use super::scene::{Run, Variant};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Class {
    Read,
    /// Like `Read`, but it may watch from far in the past.
    Search,
    Check,
    AccountRead,
    /// The rows of this class write only below `/t/`.
    Write,
    /// Like `Write`, but no key and no lease stays.
    Scratch,
    /// The row names the one change with [`Row::does`].
    Admin,
}

/// etcd reads all later revisions for each batch of such a watch, while its writes wait.
pub(super) const OLD_WATCH: &str = "watches from far in the past";

const ALWAYS_ALLOWED: &[&str] = &[
    "calls *",
    "appends authenticate",
    "requests /version",
    "requests /metrics",
    "requests /debug/vars",
    "requests /v3/maintenance/status",
];

impl Class {
    fn allowed(self) -> &'static [&'static str] {
        match self {
            Self::Read => &[],
            Self::Search => &[OLD_WATCH],
            Self::Check | Self::Admin => &["appends alarm list"],
            Self::AccountRead => &[
                "appends auth_status",
                "appends auth_user_get",
                "appends auth_user_list",
                "appends auth_role_get",
                "appends auth_role_list",
            ],
            Self::Write => {
                &["appends put", "appends delete_range", "appends txn", "changes the key /t/*"]
            }
            Self::Scratch => &[
                "appends put",
                "appends delete_range",
                "appends txn",
                "appends lease_grant",
                "appends lease_revoke",
            ],
        }
    }
}

/// Effects that some commands may have beyond their class.
struct Exception {
    /// The start of each command line.
    commands: &'static [&'static str],
    effects: &'static [&'static str],
    /// The oldest member with which the effects are safe.
    since: &'static str,
    #[expect(dead_code, reason = "it is for the reader")]
    reason: &'static str,
}

const EXCEPTIONS: &[Exception] = &[
    Exception {
        commands: &["ekctl doctor", "ekutl doctor", "ekctl backup run"],
        effects: &["hashes a member"],
        since: "3.4",
        reason: "Only a hash finds silent corruption. A small database hashes quickly, and the \
                 other members go on meanwhile.",
    },
    Exception {
        commands: &["ekctl defrag --cluster --move-leader"],
        effects: NEW_LEADER,
        since: "3.4",
        reason: "A long pause of the leader would stall the lease renewals on all members. \
                 Without the flag, the databases of this test are too small for a move.",
    },
    Exception {
        commands: &["ekctl defrag --if"],
        effects: &["appends compaction"],
        since: "3.4",
        reason: "A member's size in use is current only after its last compaction has finished. \
                 Only a compaction request waits for that. It is rejected, so it discards nothing.",
    },
    Exception {
        commands: &["ekctl bench"],
        effects: &["changes the key *"],
        since: "3.4",
        reason: "As with etcd's benchmark, the keys stay, so that a run can fill a database.",
    },
    Exception {
        commands: &["ekutl doctor"],
        effects: &["requests /health"],
        since: "3.6",
        reason: "It names an alarm without a login. With the v2 API, which the older members of \
                 this test have on, it appends an entry that crashes 3.6.",
    },
    Exception {
        commands: &["ekctl doctor", "ekutl doctor"],
        effects: &["requests /v2/stats/self"],
        since: "3.4",
        reason: "It shows whether the v2 API is on, and appends nothing.",
    },
];

/// The effects of a new leader.
const NEW_LEADER: &[&str] =
    &["changes the term", "appends an empty entry", "renews the idle lease"];

fn matches(pattern: &str, effect: &str) -> bool {
    pattern.strip_suffix('*').map_or(effect == pattern, |start| effect.starts_with(start))
}

/// Returns whether the row may have `effect`.
pub(super) fn allows(row: &Row, effect: &str, variant: Variant) -> bool {
    let applies = |it: &&Exception| {
        variant.oldest() >= it.since && it.commands.iter().any(|start| row.line.starts_with(start))
    };
    let mut lists = vec![ALWAYS_ALLOWED, row.class.allowed(), row.expected, row.possible];
    lists.extend(EXCEPTIONS.iter().filter(applies).map(|exception| exception.effects));
    if row.expected.contains(&"changes the term") {
        lists.push(NEW_LEADER);
    }
    lists.concat().iter().any(|pattern| matches(pattern, effect))
}

/// Returns a line for each fault of a run.
pub(super) fn judge(row: &Row, run: &Run, variant: Variant) -> Vec<String> {
    let unasked = run.effects.iter().filter(|effect| !allows(row, effect, variant));
    let mut faults = Vec::from_iter(unasked.take(10).cloned());
    // A command that has failed, or has not done its job, would pass in any class.
    if variant.oldest() >= row.since {
        faults.extend(run.failure.clone());
        for pattern in row.expected {
            if !run.effects.iter().any(|effect| matches(pattern, effect)) {
                faults.push(format!("lacks the effect \"{pattern}\""));
            }
        }
    }
    faults.iter().map(|fault| format!("`{}` ({:?}) {fault}", row.line, row.class)).collect()
}
