//! Leaves out the etcd that k3s and RKE2 run on a copy of the data before each real start.
//!
//! That etcd drops all other members and elects itself, which has no effect on the cluster. Its
//! failure does matter, because the real start then never happens.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::base::causes::CauseId;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::collect::fact::{ExitSource, LogFact, StartStep};

/// How long a server can still log after it was closed.
const MAX_LAG: Duration = Duration::from_secs(10);

#[derive(Debug, Default)]
struct Attempt {
    /// The throwaway etcd became ready, or its failure is already reported.
    has_result: bool,
    /// When the throwaway etcd began to close.
    closed: Option<Time>,
}

/// Whether a fact stays in the member's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FactUse {
    Keep,
    Drop,
}

/// The logs whose latest start was a throwaway start.
#[derive(Debug, Default)]
pub(crate) struct Throwaways(BTreeMap<usize, Attempt>);

impl Throwaways {
    /// Drops the facts of a throwaway etcd, and rewrites its failure as a failed start.
    ///
    /// The caller must pass the facts in time order.
    pub(crate) fn filter(&mut self, log: usize, fact: &mut LogFact, time: Time) -> FactUse {
        match fact {
            LogFact::ThrowawayStart => _ = self.0.insert(log, Attempt::default()),
            LogFact::Start { step: StartStep::Process | StartStep::Server, .. } => {
                _ = self.0.remove(&log)
            }
            _ => {}
        }
        let Some(attempt) = self.0.get_mut(&log) else { return FactUse::Keep };
        if let LogFact::Exit(exit) = fact {
            if attempt.has_result {
                // Keep only etcd's own record of an exit. The exit of the program that started it
                // proves nothing, because the real etcd of RKE2 is a Pod that outlives the program.
                return match exit.source {
                    ExitSource::Record => FactUse::Keep,
                    _ => FactUse::Drop,
                };
            }
            // The throwaway etcd failed, so the real start never happens.
            exit.source = ExitSource::Startup;
            attempt.has_result = true;
            return FactUse::Keep;
        }
        if matches!(fact, LogFact::Closing) {
            attempt.closed.get_or_insert(time);
            return FactUse::Drop;
        }
        // Keep a fact from long after the throwaway etcd closed, because it is the real etcd's.
        if attempt.closed.is_some_and(|closed| time.since(closed) > MAX_LAG) {
            return FactUse::Keep;
        }
        match fact {
            LogFact::Ready => {
                attempt.has_result = true;
                FactUse::Drop
            }
            // Keep an unrecognized error during the start, because it may explain a failure.
            LogFact::Symptom(symptom)
                if !attempt.has_result && symptom.subject.kind == CauseId::UnknownError =>
            {
                FactUse::Keep
            }
            _ => FactUse::Drop,
        }
    }
}
