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
    /// It became ready, or its failure is already reported.
    has_result: bool,
    closed: Option<Time>,
}

/// The logs whose latest start was a throwaway start.
#[derive(Debug, Default)]
pub(crate) struct Throwaways(BTreeMap<usize, Attempt>);

impl Throwaways {
    /// Takes the facts in time order, and returns whether `fact` concerns the real member.
    pub(crate) fn admit(&mut self, log: usize, fact: &mut LogFact, time: Time) -> bool {
        match fact {
            LogFact::ThrowawayStart => _ = self.0.insert(log, Attempt::default()),
            LogFact::Start { step: StartStep::Process | StartStep::Server, .. } => {
                _ = self.0.remove(&log)
            }
            _ => {}
        }
        let Some(attempt) = self.0.get_mut(&log) else { return true };
        if let LogFact::Exit(exit) = fact {
            if attempt.has_result {
                // The real etcd of RKE2 is a Pod, which outlives the program that started it.
                return exit.source == ExitSource::Record;
            }
            exit.source = ExitSource::Startup;
            attempt.has_result = true;
            return true;
        }
        if matches!(fact, LogFact::Closing) {
            attempt.closed.get_or_insert(time);
            return false;
        }
        if attempt.closed.is_some_and(|closed| time.since(closed) > MAX_LAG) {
            return true;
        }
        match fact {
            LogFact::Ready => {
                attempt.has_result = true;
                false
            }
            LogFact::Symptom(symptom) => {
                !attempt.has_result && symptom.subject.kind == CauseId::UnknownError
            }
            _ => false,
        }
    }
}
