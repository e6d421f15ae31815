//! The result of a check, in the form that both doctors use.
//!
//! # Findings and severities
//!
//! Each layer has its own type of finding, because it knows more than the one below it:
//!
//! | Type | Scope | How it is used |
//! |---|---|---|
//! | `format::bolt::check::Finding` | One page of a database | It has no severity. `verify` reports each one as damage. |
//! | `format::wal::Finding` | One record or segment of a WAL | `verify` converts it, and `inspect::logs::WalVerdict` collects it for `ek-dump-logs`. |
//! | `inspect::verify::Finding` | Any file of an input, or a disagreement between files | `recovery::assess` adds those that need a replay. The highest severity is the verdict. |
//! | `DoctorFinding` | The data, the node or the cluster | It names a cause from `base/causes/catalog.rs`, and can carry a repair. |
//!
//! Three enums describe the condition of files. `WalHealth` is the verdict of `ek-dump-logs` on a
//! whole WAL:
//!
//! | Condition | `format::wal::Severity` | `inspect::logs::WalHealth` | `inspect::verify::Severity` |
//! |---|---|---|---|
//! | Nothing is wrong. | No finding | `Sound` | `Note`, or no finding |
//! | A crash interrupted the last write. | `Torn` | `Torn` | `Torn` |
//! | The evidence is inconclusive. | No finding | `Unknown` | `Unread`, also for an unreadable file |
//! | Data is corrupt or missing. | `Damaged` | `Damaged` | `Damaged` |
//!
//! A WAL that has lost its end can have only valid records. `inspect/logs/end.rs` therefore
//! compares it with the other files, for both `WalHealth` and `verify`.
//!
//! `DoctorSeverity` is another scale. It is the status of a check: `Skipped`, `Ok`, `Warning` or
//! `Error`. `doctor/data/causes.rs` turns each finding of `verify` above `Note` into an `Error`,
//! and records its effect on etcd's next start. The verdict on the files remains that of `verify`.
//! `cmd::ctl::findings::Findings` decides whether a command continues, asks or refuses. The other
//! structs with that name are private collectors.

use serde::{Serialize, Serializer};

use super::cluster::ClusterCheck;
use super::repair::Procedure;
use crate::base::causes::{CauseGroup, CauseId};

/// What a check found. `C` is a command of its repair, by default as a line for a shell.
///
/// The serialized form is an item of `checks` in the JSON of `ekutl doctor`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct DoctorFinding<C = String> {
    /// `None` for a fault of a member's data or node.
    pub(crate) check: Option<ClusterCheck>,
    #[serde(rename = "status")]
    pub(crate) severity: DoctorSeverity,
    /// Every error and every warning has a cause.
    #[serde(rename = "causeId")]
    pub(crate) cause: Option<CauseId>,
    pub(crate) message: String,
    /// What the finding alone does to the member's next start.
    #[serde(skip)]
    pub(crate) effect: StartForecast,
    /// Its first instruction never removes a member.
    #[serde(skip)]
    pub(crate) repair: Option<Procedure<C>>,
    /// The IDs of the members that a cluster check's repair removes.
    #[serde(skip)]
    pub(crate) removes: Vec<u64>,
    /// The ID of the member that only waits for the end of a snapshot transfer.
    #[serde(skip)]
    pub(crate) snapshot_receiver: Option<u64>,
}

impl DoctorFinding {
    /// Describes something that keeps a member from starting, joining or serving.
    pub(super) fn fault(cause: CauseId, effect: StartForecast, message: impl Into<String>) -> Self {
        Self {
            check: None,
            severity: DoctorSeverity::Error,
            cause: Some(cause),
            message: message.into(),
            effect,
            repair: None,
            removes: Vec::new(),
            snapshot_receiver: None,
        }
    }
}

impl<C> DoctorFinding<C> {
    pub(crate) fn check_name(&self) -> &'static str {
        self.check.map_or("", ClusterCheck::name)
    }

    /// Returns the message, after the name of its check.
    pub(crate) fn labelled(&self) -> String {
        format!("{}: {}", self.check_name(), self.message)
    }

    /// Returns the cause that etcd's log would show for this finding.
    pub(super) fn logged_cause(&self) -> Option<CauseId> {
        self.cause.map(CauseId::as_logged)
    }

    pub(super) fn is_logged_in(&self, group: CauseGroup) -> bool {
        self.logged_cause().is_some_and(|cause| cause.is_in(group))
    }

    /// Converts the repair.
    pub(crate) fn map<D>(
        self,
        convert: impl FnOnce(Procedure<C>) -> Procedure<D>,
    ) -> DoctorFinding<D> {
        let Self { check, severity, cause, message, effect, repair, removes, snapshot_receiver } =
            self;
        let repair = repair.map(convert);
        DoctorFinding {
            check,
            severity,
            cause,
            message,
            effect,
            repair,
            removes,
            snapshot_receiver,
        }
    }
}

/// How serious a finding is, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DoctorSeverity {
    /// The check could not run.
    Skipped,
    Ok,
    Warning,
    Error,
}

impl DoctorSeverity {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Skipped => "skipped",
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

impl Serialize for DoctorSeverity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

/// What happens when etcd is started, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum StartForecast {
    Starts,
    /// A file could not be read, or the outcome depends on the other members.
    Unknown,
    /// The process runs, but does not serve clients.
    Hangs,
    /// The process exits or panics.
    Fails,
}
