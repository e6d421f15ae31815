//! Predicts whether a given etcd version starts on the data.
//!
//! etcd opens the database, picks a snapshot, reads the WAL from there, and then applies the
//! entries. Damage only matters if one of these steps reads the damaged bytes.

use super::evidence::Evidence;
use super::v2;
use crate::bolt::check::Problem;
use crate::doctor::Start;
use crate::doctor::repair::ZOMBIE_REPAIR;
use crate::inspect::verify::{Cause, Finding, Severity};
use crate::release::patches::STARTS_ON_NEXT_VERSION;
use crate::release::{EtcdVersion, skipped_minor};
use crate::schema::{Bucket, MAX_LEARNERS, quorum};
use crate::wal::Fault;

/// A reason why one etcd version rejects data that may be undamaged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Blocker {
    pub(super) reason: String,
    pub(super) remedy: String,
    pub(super) effect: Start,
}

/// Members that only the database lists.
pub(super) struct Zombies {
    /// The real voters are too few to outvote them.
    pub(super) prevent_quorum: bool,
    pub(super) reason: String,
    pub(super) remedy: String,
}

/// One etcd version starting on the data.
pub(super) struct Boot<'e> {
    evidence: &'e Evidence,
    minor: i64,
    patch: Option<i64>,
    /// The index of the snapshot that this version starts from.
    snapshot: u64,
    /// The newest minor version whose data it accepts.
    newest_data: i64,
}

impl<'e> Boot<'e> {
    pub(super) fn new(evidence: &'e Evidence, version: EtcdVersion) -> Self {
        let (minor, patch) = (version.minor(), version.patch());
        // etcd 3.7 needs only the snapshot record in the WAL. Older versions need its `.snap` file.
        let snapshot = match (&evidence.report.log, &evidence.start_files) {
            (Some(log), _) if minor >= 7 => log.snapshot_index,
            (_, Some(files)) => files.snap_index,
            _ => 0,
        };
        Self { evidence, minor, patch, snapshot, newest_data: minor }
    }

    /// Applies `--next-cluster-version-compatible`, if this release has it.
    pub(super) fn accept_next_version(&mut self) {
        let first = STARTS_ON_NEXT_VERSION.of_minor(self.minor);
        if first.is_some_and(|first| self.patch.is_none_or(|patch| patch >= first)) {
            self.newest_data = self.minor + 1;
        }
    }

    /// Returns how a finding affects this start.
    pub(super) fn effect(&self, finding: &Finding, cause: &Cause) -> Start {
        let minor = self.minor;
        let damaged = finding.severity == Severity::Damaged;
        let has_peers = !self.evidence.other_voters().is_empty();
        let fails = match cause {
            Cause::WalEnd | Cause::DiffersFromWal => false,
            _ if finding.severity == Severity::Unread => return Start::Unknown,
            Cause::Membership(minors) => minors.contains(&minor),
            Cause::MemberRemoved => true,
            _ if !damaged => false,
            // The election and each attempt to publish the member add one entry. etcd makes three
            // attempts within 15 seconds, and serves once one of them is past the index.
            Cause::IndexBeyondWal(..=3) => false,
            // The peers know that this member has already been bootstrapped.
            Cause::WalMissing if has_peers => true,
            // A new leader sends the missing entries. One that remembers them as stored does not.
            Cause::IndexBeyondWal(_) if has_peers => return Start::Unknown,
            Cause::NoHardState if has_peers && minor <= 6 => return Start::Unknown,
            Cause::IndexBeyondWal(_) | Cause::WalMissing => return Start::Hangs,
            Cause::NoHardState if minor <= 6 => return Start::Hangs,
            Cause::UnknownVersion => return Start::Unknown,
            Cause::ZeroedValue(_) | Cause::StaleRoot => false,
            Cause::SnapshotHash | Cause::NoWalMetadata | Cause::ReceivedDatabase => true,
            // Without a snapshot, every version rebuilds the database from the WAL.
            Cause::DatabaseMissing => minor <= 5 && self.snapshot > 0 || self.database_is_behind(),
            Cause::Structure(wrong) => self.rejects_page(wrong),
            Cause::Undecodable(Bucket::Meta | Bucket::Auth) => false,
            Cause::Undecodable(Bucket::Members | Bucket::MembersRemoved | Bucket::Cluster)
            | Cause::Inconsistent(Bucket::Members)
            | Cause::Version
            | Cause::OtherCluster => minor >= 6,
            Cause::Undecodable(_) => true,
            // Restore needs the buckets that a server would create.
            Cause::MissingBucket(_) => self.evidence.directory.is_none(),
            // etcd 3.6 applies the first membership change again, and panics.
            Cause::IndexMissing => minor == 6,
            Cause::IndexBelowSnapshot => self.database_is_behind(),
            Cause::WalStartsLate => self.wal_starts_late(),
            Cause::SnapStore(index) => minor <= 6 && *index > self.snapshot,
            Cause::Wal(fault) => self.rejects_record(finding, fault),
            Cause::Inconsistent(_) | Cause::SnapFile | Cause::NoHardState | Cause::Other => false,
        };
        if fails { Start::Fails } else { Start::Starts }
    }

    /// bbolt walks the whole tree when it opens a file, to find the free pages.
    fn rejects_page(&self, wrong: &Problem) -> bool {
        match wrong {
            Problem::Empty => self.evidence.directory.is_none() || self.database_is_behind(),
            Problem::Short { in_use, .. } => !in_use.is_empty(),
            Problem::Order { .. }
            | Problem::Duplicate { .. }
            | Problem::BelowAncestor { .. }
            | Problem::AboveAncestor { .. } => self.minor >= 6,
            Problem::Meta { .. }
            | Problem::PageSizes { .. }
            | Problem::NotAsReferred { .. }
            | Problem::Layout { .. }
            | Problem::ElementFlags { .. }
            | Problem::NoElements
            | Problem::FreeOrder { .. }
            | Problem::Unreachable { .. } => false,
            _ => true,
        }
    }

    /// etcd checks the checksums of all segments, but only uses the records after its snapshot.
    fn rejects_record(&self, finding: &Finding, fault: &Fault) -> bool {
        let segments = self.evidence.start_files.as_ref().map_or(&[][..], |files| &files.segments);
        let number = segments.iter().position(|name| finding.file.ends_with(name.to_string()));
        match fault {
            // etcd truncates the last segment here. Another finding reports lost applied entries.
            Fault::Cut { .. }
            | Fault::Length { .. }
            | Fault::Hidden { .. }
            | Fault::Synced { .. } => number != segments.len().checked_sub(1),
            Fault::UnknownType { .. } | Fault::Metadata { .. } | Fault::Payload { .. } => {
                number >= segments.iter().rposition(|name| name.index <= self.snapshot)
            }
            Fault::Request { entry, .. }
            | Fault::Unserved { entry, .. }
            | Fault::EntryType { entry, .. }
            | Fault::Context { entry, .. } => *entry > self.snapshot,
            Fault::Gap { found, .. } => found - 1 > self.snapshot,
            Fault::EmptySegment => segments.len() == 1,
            Fault::SegmentName { .. } => self.wal_starts_late(),
            Fault::NoSnapshotRecord => self.minor >= 7,
            Fault::NoIndex
            | Fault::EntryTerm { .. }
            | Fault::Back { .. }
            | Fault::Votes { .. }
            | Fault::SnapshotTerm { .. }
            | Fault::More { .. } => false,
            _ => true,
        }
    }

    /// Returns whether the newest valid snapshot is enough for a start.
    pub(super) fn starts_without_damaged_snap_files(&self) -> bool {
        !self.wal_starts_late() && !self.database_is_behind()
    }

    fn database_is_behind(&self) -> bool {
        let Evidence { report, start_files, .. } = self.evidence;
        let applied = report.database.as_ref().and_then(|facts| facts.consistent_index);
        let replaced =
            start_files.as_ref().is_some_and(|files| files.received.contains(&self.snapshot));
        applied.unwrap_or(0) < self.snapshot && !replaced && !report.live
    }

    fn wal_starts_late(&self) -> bool {
        let Evidence { report, start_files, .. } = self.evidence;
        let by_entries = report.log.as_ref().and_then(|log| log.whole_from?.checked_sub(1));
        let by_name = start_files.as_ref().and_then(|files| Some(files.segments.first()?.index));
        by_entries.max(by_name) > Some(self.snapshot) && !report.live
    }

    /// Finds the voters in the database that raft does not know.
    ///
    /// A restore by etcd 3.4 leaves the old cluster's members there. etcd 3.6 lists them again, and
    /// etcd 3.7 waits for their votes.
    pub(super) fn zombies(&self) -> Option<Zombies> {
        let evidence = self.evidence;
        // A later entry may remove a stored member, and the WAL may not record that it added one.
        let is_explained = |id| evidence.wal.late_changes.contains(&id);
        let stored =
            evidence.buckets.members().filter(|one| !one.is_learner && !is_explained(one.id));
        let ids: Vec<_> = stored
            .filter(|member| !evidence.members.contains_key(&member.id))
            .map(|member| format!("{:x}", member.id))
            .collect();
        let real = evidence.voters().len();
        if ids.is_empty() || real == 0 || self.minor < 6 {
            return None;
        }
        Some(Zombies {
            prevent_quorum: self.minor >= 7 && real < quorum(real + ids.len()),
            reason: format!(
                "the database lists voters that are not in the cluster ({}), and etcd 3.7 counts \
                 them toward its quorum",
                ids.join(", ")
            ),
            // etcd 3.5 removes the members that its v2 store lacks, but 3.6 copies them there.
            remedy: match evidence.written_by().minor() {
                ..=5 => format!(
                    "If etcd 3.6 has never run on this data, restart every member on 3.5.26 or a \
                     later 3.5 release, which removes them. Then run every member once with \
                     --snapshot-count=1 and write a key, because etcd 3.7 needs a later snapshot. \
                     If etcd 3.6 has run on it, {ZOMBIE_REPAIR}."
                ),
                _ => format!("While the cluster runs etcd 3.6, {ZOMBIE_REPAIR}."),
            },
        })
    }

    pub(super) fn zombie_blocker(&self) -> Option<Blocker> {
        let Zombies { prevent_quorum, reason, remedy } = self.zombies()?;
        prevent_quorum.then_some(Blocker { reason, remedy, effect: Start::Hangs })
    }

    /// Objects to a version that is more than one minor version ahead of a data directory.
    ///
    /// Such a member may start, and then panic on an entry from an older peer.
    pub(super) fn skipped_version(&self) -> Option<Blocker> {
        let Self { evidence, minor, .. } = *self;
        // A snapshot may skip versions. So may a restored directory before its first election.
        if evidence.directory.is_none() || evidence.wal.last_term == 1 {
            return None;
        }
        let cluster = [evidence.buckets.cluster_version(), evidence.wal.cluster_version.clone()];
        // A new cluster has version 3.0 until its members have exchanged their versions.
        let cluster = cluster.into_iter().flatten().filter(|it| it.major == 3 && it.minor > 0);
        let stored = cluster
            .map(|it| it.minor)
            .chain(evidence.required_version().map(EtcdVersion::minor))
            .max()?;
        let next = skipped_minor(stored, minor)?;
        Some(Blocker {
            reason: format!(
                "the cluster version is 3.{stored}, so 3.{minor} skips a minor version"
            ),
            remedy: format!(
                "Upgrade every member to 3.{next} first. etcd upgrades by one minor version at a \
                 time. If this member is down, start it on 3.{stored} or 3.{next} before you stop another."
            ),
            effect: self.blockers().iter().map(|it| it.effect).fold(Start::Unknown, Ord::max),
        })
    }

    /// Returns the reasons, other than findings, why this version does not start.
    pub(super) fn blockers(&self) -> Vec<Blocker> {
        let Self { evidence, minor, patch, snapshot, newest_data } = *self;
        let mut blockers = Vec::from_iter(self.zombie_blocker());
        let mut block =
            |reason, remedy| blockers.push(Blocker { reason, remedy, effect: Start::Fails });
        if let Some(required) =
            evidence.required_version().filter(|version| version.minor() > newest_data)
        {
            let downgrade = match required.minor() {
                5 => "use etcd 3.4.32 or later with --next-cluster-version-compatible",
                _ => "first run `ekctl downgrade enable` on the running cluster",
            };
            block(
                format!(
                    "the storage or cluster version is {required}, which is newer than 3.{minor}"
                ),
                format!("Start etcd {required}. To downgrade, {downgrade}."),
            );
        }
        let is_cut = evidence.findings().any(|(finding, cause)| {
            finding.severity == Severity::Torn && matches!(cause, Cause::Wal(Fault::Cut { .. }))
        });
        if is_cut && matches!((minor, patch), (5, Some(5 | 6))) {
            block(
                "etcd 3.5.5 and 3.5.6 exit if the WAL file ends inside a record".to_owned(),
                "Start etcd 3.5.7 or a later 3.5 release, which repairs the WAL.".to_owned(),
            );
        }
        let Some(files) = &evidence.start_files else { return blockers };
        let take_snapshot = format!(
            "Run etcd {} once with --snapshot-count=1 and write a key, so that it takes a snapshot. \
             Then run the doctor again, which checks that snapshot.",
            evidence.written_by()
        );
        let v2_entry =
            if minor == 6 { evidence.wal.last_unconvertible_v2 } else { evidence.wal.last_v2 };
        if minor >= 6 && v2_entry > snapshot {
            block(
                format!("WAL entry {v2_entry} is a v2 request, and no snapshot follows it"),
                take_snapshot.clone(),
            );
        }
        if minor == 6 && !files.v2_content.is_empty() {
            block(v2::describe(&files.v2_content), v2::remedy(&files.v2_content));
        }
        let learners = evidence.buckets.members().filter(|member| member.is_learner).count();
        let actual = evidence.members.values().filter(|member| member.is_learner).count();
        if minor >= 6 && learners > MAX_LEARNERS.max(actual) {
            block(
                format!(
                    "the database lists {learners} learners, although the cluster has {actual}"
                ),
                "Upgrade to the latest etcd 3.5 patch release first, which updates these records."
                    .to_owned(),
            );
        }
        if self.wal_starts_late() {
            block(
                format!("the WAL does not reach back to the usable snapshot at index {snapshot}"),
                take_snapshot,
            );
        } else if self.database_is_behind() {
            block(
                format!("the database is older than the snapshot at index {snapshot}"),
                take_snapshot,
            );
        }
        blockers
    }
}
