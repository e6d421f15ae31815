//! The model of a cluster: who runs, who votes, and where the keys are.

use super::situation::{Doctor, Fault, Run, Situation};
use crate::ops::membership::{self, ClusterObservation};

/// The position of m1, the member under repair.
pub(super) const M1: usize = 0;

/// The model tracks three groups of keys. A set of them is a bit mask.
pub(super) const CURRENT_KEYS: u8 = 1;
pub(super) const HISTORY: u8 = 2;
pub(super) const RARE_KEY: u8 = 4;

/// Why a step does not succeed. A number is the position of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Failure {
    /// A live check has found that the quorum needs the member.
    Needed(usize),
    /// `--if-safe` has found that the member runs.
    Connected,
    /// The last check reports the member.
    Unhealthy(usize),
    /// The comparison has found a key that the others lack.
    MissingKey,
    /// The plan has said how much room it needs, and the operator sees less.
    NoRoom,
    /// Another etcd answers in place of the member.
    Stranger,
    NoQuorum,
    NoLogin,
    NoAnswer,
    VoterDown,
    NoSuchMember,
    /// The member is older than the cluster version.
    TooOld,
    /// The step could never succeed, for this reason.
    Impossible(&'static str),
    /// The step breaks this rule.
    Harm(&'static str),
}

pub(super) fn require(condition: bool, failure: Failure) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(failure) }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Files {
    Sound,
    /// They are damaged, or the cluster no longer accepts them.
    Unusable,
    Empty,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct ModelMember {
    pub(super) is_listed: bool,
    pub(super) is_learner: bool,
    /// It was added again, so the ID in its old files is unknown to the cluster.
    pub(super) has_new_id: bool,
    /// An added member has no name until it starts.
    pub(super) has_name: bool,
    pub(super) runs: bool,
    pub(super) is_silent: bool,
    /// It answers heartbeats, but stores no new entry, as during a snapshot transfer.
    pub(super) lags: bool,
    pub(super) minor: i64,
    /// Its last start failed, because it is older than the cluster version.
    pub(super) is_rejected: bool,
    pub(super) files: Files,
    pub(super) settings: Settings,
    /// Its process has the larger quota.
    pub(super) has_quota: bool,
    pub(super) served_keys: u8,
    pub(super) stored_keys: u8,
}

/// What the operator has changed for a member's next start.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Settings {
    pub(super) joins_existing: bool,
    pub(super) has_quota: bool,
    /// Its manifest is not where the kubelet and the doctor look.
    pub(super) is_parked: bool,
}

impl ModelMember {
    pub(super) fn is_voter(&self) -> bool {
        self.is_listed && !self.is_learner
    }

    pub(super) fn votes(&self) -> bool {
        self.is_voter() && self.runs && !self.lags
    }

    pub(super) fn answers(&self) -> bool {
        self.runs && !self.is_silent && !self.lags
    }

    pub(super) fn run(&self) -> Run {
        if !self.is_listed {
            Run::Removed
        } else if self.is_learner {
            if self.runs { Run::Learns } else { Run::Unstarted }
        } else if self.answers() {
            Run::Answers
        } else if self.runs {
            Run::Silent
        } else {
            Run::Down
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Cluster {
    pub(super) members: Vec<ModelMember>,
    /// What is still wrong with m1.
    pub(super) fault: Option<Fault>,
    /// The members list the new peer URL of m1.
    pub(super) knows_new_url: bool,
    pub(super) is_restored: bool,
    /// The cluster version, as a minor version.
    pub(super) version: i64,
    /// The keys in backups and in renamed directories.
    pub(super) saved_keys: u8,
    /// The free bytes on the disk of m1, which also holds the current directory.
    pub(super) room: u64,
}

impl Cluster {
    pub(super) fn new(situation: &Situation) -> Self {
        let member = |(at, run): (usize, &Run)| ModelMember {
            is_listed: true,
            is_learner: run.is_learner(),
            has_new_id: false,
            has_name: true,
            runs: run.is_up(),
            is_silent: *run == Run::Silent,
            lags: false,
            minor: situation.minor(at),
            is_rejected: false,
            files: Files::Sound,
            settings: Settings::default(),
            has_quota: false,
            served_keys: CURRENT_KEYS | HISTORY,
            stored_keys: CURRENT_KEYS | HISTORY,
        };
        let mut members: Vec<_> = situation.members.iter().enumerate().map(member).collect();
        let own = &mut members[M1];
        match situation.fault {
            Fault::Damaged => own.files = Files::Unusable,
            Fault::LostFile => {
                own.files = Files::Unusable;
                own.stored_keys = 0;
            }
            Fault::Ahead => own.served_keys |= RARE_KEY,
            _ => {}
        }
        // For `ekctl doctor`, an outage is only the state of the members, so record no fault.
        let is_only_outage =
            situation.doctor == Doctor::Cluster && situation.fault == Fault::Outage;
        let mut cluster = Self {
            members,
            fault: (!is_only_outage).then_some(situation.fault),
            knows_new_url: false,
            is_restored: false,
            version: 0,
            saved_keys: 0,
            room: situation.room,
        };
        cluster.update_version();
        cluster
    }

    /// The cluster version is that of the oldest member, even if it is down. It never falls.
    fn update_version(&mut self) {
        self.version = self.version.max(self.oldest_minor(0));
    }

    /// Returns the oldest version of the listed members from this position on.
    pub(super) fn oldest_minor(&self, first: usize) -> i64 {
        let listed = self.members[first..].iter().filter(|it| it.is_listed);
        listed.map(|it| it.minor).min().unwrap_or(0)
    }

    pub(super) fn voters(&self) -> usize {
        self.members.iter().filter(|it| it.is_voter()).count()
    }

    /// Returns whether a write can commit.
    pub(super) fn has_quorum(&self) -> bool {
        const NOBODY: usize = usize::MAX;
        self.has_quorum_without(NOBODY)
    }

    pub(super) fn has_quorum_without(&self, absent: usize) -> bool {
        let running =
            self.members.iter().enumerate().filter(|(at, it)| *at != absent && it.votes());
        2 * running.count() > self.voters()
    }

    /// Returns what the live checks see.
    pub(super) fn observe(&self) -> ClusterObservation {
        let state = |member: &ModelMember| match member.run() {
            Run::Removed => ' ',
            Run::Learns => 'L',
            Run::Unstarted => 'l',
            Run::Down => '-',
            Run::Answers | Run::Silent if member.lags => 's',
            Run::Answers | Run::Silent => '+',
        };
        membership::tests::cluster(&String::from_iter(self.members.iter().map(state)))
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
        member.settings.is_parked = false;
        if member.runs {
            return Ok(());
        }
        let founds_cluster = member.files == Files::Empty && !member.settings.joins_existing;
        require(!founds_cluster, Failure::Harm("an empty member founds a second cluster"))?;
        let can_start = member.is_listed && member.files != Files::Unusable;
        require(can_start, Failure::Impossible("it cannot start"))?;
        member.is_rejected = member.minor < self.version;
        require(!member.is_rejected, Failure::TooOld)?;
        member.stored_keys |= copied;
        member.runs = true;
        member.is_silent = false;
        member.lags = false;
        member.has_name = true;
        member.files = Files::Sound;
        member.served_keys = member.stored_keys;
        member.has_quota = member.settings.has_quota;
        if at == M1 && self.knows_new_url {
            self.fault = None;
        }
        Ok(())
    }

    /// Makes a stopped or silent member answer.
    pub(super) fn bring_back(&mut self, at: usize) -> Result<(), Failure> {
        self.members[at].is_silent = false;
        self.start(at)
    }

    pub(super) fn set_data_aside(&mut self, at: usize) -> Result<(), Failure> {
        let member = &mut self.members[at];
        require(!member.runs, Failure::Harm("the files of a running member move"))?;
        self.saved_keys |= std::mem::take(&mut member.stored_keys);
        member.files = Files::Empty;
        if at == M1 {
            self.fault = None;
        }
        Ok(())
    }

    /// Makes m1 the only member of a new cluster.
    pub(super) fn restore(&mut self) -> Result<(), Failure> {
        let is_stopped = self.members.iter().all(|it| !it.runs);
        require(is_stopped, Failure::Harm("old members run next to the restored one"))?;
        for member in &mut self.members {
            member.is_listed = false;
            member.files = Files::Unusable;
        }
        self.set_data_aside(M1)?;
        let own = &mut self.members[M1];
        own.is_listed = true;
        own.is_learner = false;
        own.stored_keys = self.saved_keys;
        own.files = Files::Sound;
        self.is_restored = true;
        self.version = own.minor;
        Ok(())
    }

    pub(super) fn remove(&mut self, at: usize) -> Result<(), Failure> {
        require(self.has_quorum(), Failure::NoQuorum)?;
        let member = &mut self.members[at];
        require(member.is_listed, Failure::NoSuchMember)?;
        // A removed member exits, and its files are of no further use.
        member.is_listed = false;
        member.runs = false;
        if member.files == Files::Sound {
            member.files = Files::Unusable;
        }
        self.update_version();
        Ok(())
    }

    pub(super) fn add_learner(&mut self, at: usize) -> Result<(), Failure> {
        require(self.has_quorum(), Failure::NoQuorum)?;
        require(self.members.iter().all(|it| it.runs || !it.is_voter()), Failure::VoterDown)?;
        require(!self.members[at].is_listed, Failure::Impossible("its peer URL exists"))?;
        let has_learner = self.members.iter().any(|it| it.is_listed && it.is_learner);
        require(!has_learner, Failure::Impossible("there is another learner"))?;
        let member = &mut self.members[at];
        member.is_listed = true;
        member.is_learner = true;
        member.has_new_id = true;
        member.has_name = false;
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
