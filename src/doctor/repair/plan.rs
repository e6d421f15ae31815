//! The repairs that the doctors choose from.

use super::{Command, Fix, Replace, Restore, Site, Step};

/// A procedure whose `ekctl` commands have no connection flags yet.
pub(crate) type Plan = Step<Command>;

pub(crate) enum Repair<'a> {
    /// Restart a member whose files or settings were corrected, and then apply `fixes`.
    Restart {
        site: &'a Site,
        has_new_settings: bool,
        fixes: Vec<Fix>,
    },
    /// Apply `fixes` to a cluster that runs.
    Apply {
        fixes: Vec<Fix>,
    },
    Replace(Replace),
    Restore(Box<Restore<'a>>),
}

impl Repair<'_> {
    pub(crate) fn plan(self) -> Plan {
        match self {
            Self::Restart { site, has_new_settings, fixes } => {
                let wait = Plan::ekctl("", (!fixes.is_empty()).then_some(Fix::AwaitAnswer));
                site.restart(has_new_settings).and(wait).and(Self::Apply { fixes }.plan())
            }
            Self::Apply { fixes } if fixes.is_empty() => check(),
            Self::Apply { fixes } => Plan::ekctl("", fixes).then(check()),
            Self::Replace(replace) => replace.plan(),
            Self::Restore(restore) => restore.plan(),
        }
    }
}

pub(crate) fn check() -> Plan {
    check_after(Fix::AwaitHealth { whole_cluster: false })
}

/// Also waits for the members that the commands do not connect to.
pub(super) fn check_all() -> Plan {
    check_after(Fix::AwaitHealth { whole_cluster: true })
}

fn check_after(wait: Fix) -> Plan {
    Plan { is_complete: true, ..Plan::ekctl("Check the result.", [wait, Fix::Diagnose]) }
}
