//! The model of a cluster: who runs, who votes, and where the keys are.

use super::situation::{Fault, Run, Situation};

/// Sets of keys, as bits.
pub(super) const CURRENT_KEYS: u8 = 1;
pub(super) const HISTORY: u8 = 2;
pub(super) const RARE_KEY: u8 = 4;

/// Why a step does not succeed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Failure {
    /// A check has done its job.
    Refused,
    /// The check before a stop has found that the quorum needs the member.
    Needed,
    NoQuorum,
    NoLogin,
    NoAnswer,
    VoterDown,
    /// The step could never succeed, for this reason.
    Impossible(&'static str),
    /// The step breaks this rule.
    Harm(&'static str),
}

pub(super) fn require(condition: bool, failure: Failure) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(failure) }
}

#[derive(Debug, Clone)]
pub(super) struct Member {
    pub(super) is_listed: bool,
    pub(super) is_learner: bool,
    pub(super) runs: bool,
    pub(super) is_silent: bool,
    /// Its files let it take part in the cluster after a start.
    pub(super) can_start: bool,
    pub(super) served_keys: u8,
    pub(super) stored_keys: u8,
}

impl Member {
    pub(super) fn is_voter(&self) -> bool {
        self.is_listed && !self.is_learner
    }

    pub(super) fn votes(&self) -> bool {
        self.is_voter() && self.runs
    }

    pub(super) fn answers(&self) -> bool {
        self.runs && !self.is_silent
    }
}

pub(super) struct Cluster {
    pub(super) members: Vec<Member>,
    /// The keys in backups and in renamed directories.
    pub(super) saved_keys: u8,
    /// The free bytes on the disk of m1, which also holds the current directory.
    pub(super) room: u64,
}

impl Cluster {
    pub(super) fn new(situation: &Situation) -> Self {
        let member = |run: &Run| Member {
            is_listed: true,
            is_learner: *run == Run::Learns,
            runs: *run != Run::Down,
            is_silent: *run == Run::Silent,
            can_start: true,
            served_keys: CURRENT_KEYS | HISTORY,
            stored_keys: CURRENT_KEYS | HISTORY,
        };
        let mut members: Vec<_> = situation.members.iter().map(member).collect();
        let own = &mut members[0];
        match situation.fault {
            Fault::Damaged => own.can_start = false,
            Fault::LostFile => (own.can_start, own.stored_keys) = (false, 0),
            Fault::Ahead => own.served_keys |= RARE_KEY,
            _ => {}
        }
        Self { members, saved_keys: 0, room: situation.room }
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.has_quorum_without(usize::MAX)
    }

    pub(super) fn has_quorum_without(&self, absent: usize) -> bool {
        let running =
            self.members.iter().enumerate().filter(|(at, it)| *at != absent && it.votes());
        2 * running.count() > self.members.iter().filter(|it| it.is_voter()).count()
    }

    pub(super) fn served_keys(&self) -> u8 {
        self.members.iter().filter(|it| it.runs).fold(0, |all, it| all | it.served_keys)
    }

    pub(super) fn all_keys(&self) -> u8 {
        let stored = self.members.iter().fold(0, |all, it| all | it.stored_keys);
        stored | self.served_keys() | self.saved_keys
    }

    pub(super) fn write(&mut self, bytes: u64) -> Result<(), Failure> {
        self.room = self.room.checked_sub(bytes).ok_or(Failure::Harm("etcd's disk fills up"))?;
        Ok(())
    }

    pub(super) fn start(&mut self, at: usize) -> Result<(), Failure> {
        let copied = self.served_keys();
        let member = &mut self.members[at];
        require(member.is_listed && member.can_start, Failure::Impossible("it cannot start"))?;
        member.stored_keys |= copied;
        (member.runs, member.is_silent, member.served_keys) = (true, false, member.stored_keys);
        Ok(())
    }

    pub(super) fn set_data_aside(&mut self, at: usize) -> Result<(), Failure> {
        let member = &mut self.members[at];
        require(!member.runs, Failure::Harm("the files of a running member move"))?;
        self.saved_keys |= std::mem::take(&mut member.stored_keys);
        member.can_start = true;
        Ok(())
    }

    /// Makes m1 the only member of a new cluster.
    pub(super) fn restore(&mut self) -> Result<(), Failure> {
        let is_stopped = self.members.iter().all(|it| !it.runs);
        require(is_stopped, Failure::Harm("old members run next to the restored one"))?;
        for member in &mut self.members {
            (member.is_listed, member.can_start) = (false, false);
        }
        self.set_data_aside(0)?;
        let own = &mut self.members[0];
        (own.is_listed, own.is_learner, own.stored_keys) = (true, false, self.saved_keys);
        Ok(())
    }

    pub(super) fn remove(&mut self, at: usize) -> Result<(), Failure> {
        require(self.has_quorum(), Failure::NoQuorum)?;
        let member = &mut self.members[at];
        // A removed member exits, and its files are of no further use.
        (member.is_listed, member.runs, member.can_start) = (false, false, false);
        Ok(())
    }

    pub(super) fn add_learner(&mut self, at: usize) -> Result<(), Failure> {
        require(self.has_quorum(), Failure::NoQuorum)?;
        require(self.members.iter().all(|it| it.runs || !it.is_voter()), Failure::VoterDown)?;
        let has_learner = self.members.iter().any(|it| it.is_listed && it.is_learner);
        require(!has_learner, Failure::Impossible("there is another learner"))?;
        let member = &mut self.members[at];
        require(!member.is_listed, Failure::Impossible("its peer URL exists"))?;
        (member.is_listed, member.is_learner) = (true, true);
        Ok(())
    }

    pub(super) fn promote(&mut self, at: usize) -> Result<(), Failure> {
        require(self.has_quorum(), Failure::NoQuorum)?;
        let member = &mut self.members[at];
        require(member.runs && member.is_learner, Failure::Impossible("no learner runs"))?;
        member.is_learner = false;
        Ok(())
    }

    pub(super) fn compact(&mut self) {
        for member in &mut self.members {
            member.served_keys &= !HISTORY;
            member.stored_keys &= !HISTORY;
        }
    }
}
