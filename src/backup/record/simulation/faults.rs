//! Chooses the faults of a run.

/// What can go wrong in a run. Every run has slow uploads, compactions and auth changes.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Faults {
    pub(super) pruning: bool,
    pub(super) storage_errors: bool,
    pub(super) partitions: bool,
    pub(super) kills: bool,
    pub(super) second_recorder: bool,
    /// A member comes back as an empty cluster.
    pub(super) wiped_member: bool,
    /// A member has a wrong value. The other two stay reachable, so that they can outvote it.
    pub(super) damaged_member: bool,
    /// An endpoint serves a copy of the cluster, with the same IDs.
    pub(super) copied_member: bool,
    pub(super) rollbacks: bool,
    pub(super) drill: bool,
    /// The storage is down for minutes.
    pub(super) long_outages: bool,
    /// A few rows fill a change file, so that they wait in the spool.
    pub(super) small_files: bool,
    pub(super) encrypted_from_start: bool,
    /// A recorder restarts with a new recipient. That can turn encryption on.
    pub(super) key_changes: bool,
    /// The members restart, also during long outages. That alone must not cause a gap.
    pub(super) restarts: bool,
    /// The storage reports its outages as a missing bucket.
    pub(super) missing_bucket: bool,
    /// `--once --full` runs beside the other recorders.
    pub(super) single_runs: bool,
    /// The recorders may not hash the members as they like.
    pub(super) large_database: bool,
}

impl Faults {
    pub(super) fn of(seed: u64) -> Self {
        let basic = Self::basic(seed);
        let mut random = fastrand::Rng::with_seed(!seed);
        let uses_keys = random.u8(..4) == 0 && cfg!(feature = "encryption");
        let encrypted_from_start = random.bool() && uses_keys;
        Self {
            long_outages: random.u8(..3) == 0 && basic.storage_errors,
            small_files: random.bool(),
            encrypted_from_start,
            key_changes: (random.bool() || !encrypted_from_start) && uses_keys,
            restarts: random.bool(),
            missing_bucket: random.u8(..3) == 0,
            single_runs: random.u8(..4) == 0,
            ..basic
        }
    }

    /// Like [`Faults::of`], without encryption and without the faults that fill the spool.
    fn basic(seed: u64) -> Self {
        let mut random = fastrand::Rng::with_seed(seed);
        let pruning = random.bool();
        let storage_errors = random.bool();
        let rate = [0, 2, 3, 6][random.usize(..4)];
        let mut sometimes = || random.u8(..8) < rate;
        let damaged_member = sometimes() && sometimes();
        Self {
            pruning,
            storage_errors,
            kills: sometimes(),
            second_recorder: sometimes(),
            damaged_member,
            partitions: sometimes() && !damaged_member,
            wiped_member: sometimes() && !damaged_member,
            copied_member: sometimes() && !damaged_member,
            rollbacks: sometimes() && !damaged_member,
            drill: sometimes(),
            ..Self::default()
        }
    }

    pub(super) fn all() -> Self {
        Self {
            pruning: true,
            storage_errors: true,
            partitions: true,
            kills: true,
            second_recorder: true,
            wiped_member: true,
            damaged_member: false,
            copied_member: true,
            rollbacks: true,
            drill: true,
            long_outages: true,
            small_files: true,
            restarts: true,
            missing_bucket: true,
            single_runs: true,
            large_database: false,
            encrypted_from_start: false,
            key_changes: cfg!(feature = "encryption"),
        }
    }

    /// Returns whether another history may rightly enter the backup.
    pub(super) fn can_change_history(self) -> bool {
        // A drill takes over only if production's recorder falls silent.
        let can_fall_silent = self.storage_errors || self.can_break_watch_alone();
        self.rollbacks || self.copied_member || (self.drill && can_fall_silent)
    }

    /// Returns whether a spool can have revisions that must not enter its chain.
    pub(super) fn can_reject_spool(self) -> bool {
        let can_outlaw_plaintext = self.key_changes && !self.encrypted_from_start;
        self.can_change_history() || self.damaged_member || can_outlaw_plaintext
    }

    pub(super) fn can_break_watch(self) -> bool {
        self.can_break_watch_alone() || self.can_change_history()
    }

    fn can_break_watch_alone(self) -> bool {
        self.partitions
            || self.kills
            || self.single_runs
            || self.key_changes
            || self.second_recorder
            || self.wiped_member
            || self.damaged_member
    }
}
