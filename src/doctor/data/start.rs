//! Predicts whether a given etcd version starts on the data.
//!
//! etcd opens the database, picks a snapshot, reads the WAL from there, and then applies the
//! entries. Damage only matters if one of these steps reads the damaged bytes.

use super::evidence::DataEvidence;
use super::v2;
use crate::base::release::patches::{SKIPS_V2_METADATA, STARTS_ON_NEXT_VERSION};
use crate::base::release::{EtcdVersion, skipped_minor};
use crate::doctor::StartForecast;
use crate::doctor::repair::ZOMBIE_REPAIR;
use crate::doctor::upgrade::{TURN_OFF_V2_API, V2_API_DANGER};
use crate::format::bolt::check::Problem;
use crate::format::schema::{Bucket, MAX_LEARNERS, quorum};
use crate::format::wal::Fault;
use crate::inspect::verify::{Finding, FindingCause, Severity};

/// The number of skipped entries that delays a start only briefly. etcd 3.6 and later serve once
/// the entry that publishes the member is past the database's index. The election and each attempt
/// add one entry, and etcd makes three attempts within 15 seconds.
const QUICKLY_SKIPPED: u64 = 3;
/// Skipping this many entries takes up to a minute, which a supervisor may or may not allow.
const SLOWLY_SKIPPED: u64 = 8;

/// A reason why one etcd version rejects data that may be undamaged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Blocker {
    pub(super) reason: String,
    pub(super) remedy: String,
    pub(super) effect: StartForecast,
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
    evidence: &'e DataEvidence,
    minor: i64,
    patch: Option<i64>,
    /// The index of the snapshot that this version starts from.
    snapshot: u64,
    /// The newest minor version whose data it accepts.
    newest_data: i64,
    /// The member serves the v2 API.
    pub(super) has_v2_api: bool,
}

impl<'e> Boot<'e> {
    pub(super) fn new(evidence: &'e DataEvidence, version: EtcdVersion) -> Self {
        let minor = version.minor();
        let patch = version.patch();
        // etcd 3.7 needs only the snapshot record in the WAL. Older versions need its `.snap` file.
        let snapshot = match (&evidence.report.log, &evidence.start_files) {
            (Some(log), _) if minor >= 7 => log.snapshot_index,
            (_, Some(files)) => files.snap_index,
            _ => 0,
        };
        Self { evidence, minor, patch, snapshot, newest_data: minor, has_v2_api: false }
    }

    /// Applies `--next-cluster-version-compatible`, if this release has it.
    pub(super) fn accept_next_version(&mut self) {
        let first = STARTS_ON_NEXT_VERSION.of_minor(self.minor);
        if first.is_some_and(|first| self.patch.is_none_or(|patch| patch >= first)) {
            self.newest_data = self.minor + 1;
        }
    }

    /// Returns how a finding affects this start.
    pub(super) fn effect(&self, finding: &Finding) -> StartForecast {
        let minor = self.minor;
        let has_peers = !self.evidence.other_voters().is_empty();
        let cause = &finding.cause;
        if finding.severity == Severity::Unread
            && !matches!(cause, FindingCause::WalEnd | FindingCause::DiffersFromWal)
        {
            return StartForecast::Unknown;
        }
        let is_about_members =
            matches!(cause, FindingCause::Membership(_) | FindingCause::MemberRemoved);
        if finding.severity != Severity::Damaged && !is_about_members {
            return StartForecast::Starts;
        }
        let fails = match cause {
            FindingCause::WalEnd | FindingCause::DiffersFromWal => false,
            FindingCause::Membership(minors) => minors.contains(&minor),
            FindingCause::MemberRemoved => true,
            FindingCause::IndexBeyondWal(..=QUICKLY_SKIPPED) => false,
            // The start fails, because the peers know that this member has already been
            // bootstrapped.
            FindingCause::WalMissing if has_peers => true,
            // The outcome depends on the leader. A new one sends the missing entries, but one that
            // remembers them as stored does not.
            FindingCause::IndexBeyondWal(_) if has_peers => return StartForecast::Unknown,
            FindingCause::NoHardState if has_peers && minor <= 6 => return StartForecast::Unknown,
            // These releases start, because they publish the member in the v2 store, which skips no
            // entry.
            FindingCause::IndexBeyondWal(_) | FindingCause::WalMissing if minor <= 5 => false,
            FindingCause::IndexBeyondWal(_) | FindingCause::WalMissing => {
                let is_soon_over = self.skipped_entries(cause) <= SLOWLY_SKIPPED;
                return if is_soon_over { StartForecast::Unknown } else { StartForecast::Hangs };
            }
            FindingCause::NoHardState if minor <= 6 => return StartForecast::Hangs,
            FindingCause::UnknownVersion => return StartForecast::Unknown,
            FindingCause::ZeroedValue(_) | FindingCause::StaleRoot => false,
            FindingCause::SnapshotHash
            | FindingCause::NoWalMetadata
            | FindingCause::ReceivedDatabase => true,
            // Without a snapshot, every version rebuilds the database from the WAL.
            FindingCause::DatabaseMissing => {
                (minor <= 5 && self.snapshot > 0) || self.database_is_behind()
            }
            FindingCause::Structure(wrong) if minor <= 5 && depends_on_bbolt(wrong) => {
                return StartForecast::Unknown;
            }
            FindingCause::Structure(wrong) => self.rejects_page(wrong),
            FindingCause::Undecodable(Bucket::Meta | Bucket::Auth) => false,
            FindingCause::Undecodable(
                Bucket::Members | Bucket::MembersRemoved | Bucket::Cluster,
            )
            | FindingCause::Inconsistent(Bucket::Members)
            | FindingCause::Version
            | FindingCause::OtherCluster => minor >= 6,
            FindingCause::Undecodable(_) => true,
            // A server creates a missing bucket, but the restore of a file needs it.
            FindingCause::MissingBucket(_) => self.evidence.directory.is_none(),
            // etcd 3.6 applies the first membership change again, and panics.
            FindingCause::IndexMissing => minor == 6,
            FindingCause::IndexBelowSnapshot => self.database_is_behind(),
            FindingCause::WalStartsLate => self.wal_starts_late(),
            FindingCause::SnapStore(index) => minor <= 6 && *index > self.snapshot,
            // Early patch releases exit on a length that the later ones take for a torn write.
            FindingCause::Wal(fault @ Fault::Length { .. })
                if minor <= 5 && !self.rejects_record(finding, fault) =>
            {
                return StartForecast::Unknown;
            }
            FindingCause::Wal(fault) => self.rejects_record(finding, fault),
            FindingCause::Inconsistent(_)
            | FindingCause::SnapFile
            | FindingCause::NoHardState
            | FindingCause::Other => false,
        };
        if fails { StartForecast::Fails } else { StartForecast::Starts }
    }

    /// Returns how many new entries etcd ignores, because its database counts them as applied.
    fn skipped_entries(&self, cause: &FindingCause) -> u64 {
        match cause {
            FindingCause::IndexBeyondWal(entries) => *entries,
            // The new WAL begins with the entry that adds the member.
            FindingCause::WalMissing => self.applied().saturating_sub(1),
            _ => 0,
        }
    }

    /// Says how a server that starts despite a finding misbehaves.
    pub(super) fn consequence(&self, finding: &Finding) -> Option<String> {
        let drops_writes = self.skipped_entries(&finding.cause) > QUICKLY_SKIPPED
            && self.effect(finding) == StartForecast::Starts;
        drops_writes
            .then(|| format!("etcd 3.{} serves reads, but its first writes time out", self.minor))
    }

    fn applied(&self) -> u64 {
        self.evidence.report.database.as_ref().and_then(|it| it.consistent_index).unwrap_or(0)
    }

    /// Returns whether a damaged page makes the start fail. bbolt walks the whole tree when it
    /// opens a file, to find the free pages.
    fn rejects_page(&self, wrong: &Problem) -> bool {
        match wrong {
            Problem::Empty => self.evidence.directory.is_none() || self.database_is_behind(),
            Problem::Short { in_use, .. } => !in_use.is_empty(),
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

    /// Returns whether a damaged WAL record makes the start fail. etcd checks the checksums of all
    /// segments, but only uses the records after its snapshot.
    fn rejects_record(&self, finding: &Finding, fault: &Fault) -> bool {
        let segments = self.evidence.start_files.as_ref().map_or(&[][..], |files| &files.segments);
        let number = segments.iter().position(|name| finding.file.ends_with(name.to_string()));
        match fault {
            // These are fatal except in the last segment, which etcd truncates at that point.
            // Another finding reports lost applied entries.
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
        let DataEvidence { report, start_files, .. } = self.evidence;
        let replaced =
            start_files.as_ref().is_some_and(|files| files.received.contains(&self.snapshot));
        self.applied() < self.snapshot && !replaced && !report.live
    }

    fn wal_starts_late(&self) -> bool {
        let DataEvidence { report, start_files, .. } = self.evidence;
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
        // Ignore a member with a late change. A later entry may remove a stored member, and the WAL
        // may not record that it added one.
        let has_late_change = |id| evidence.wal.late_changes.contains(&id);
        let stored =
            evidence.buckets.members().filter(|one| !one.is_learner && !has_late_change(one.id));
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
        prevent_quorum.then_some(Blocker { reason, remedy, effect: StartForecast::Hangs })
    }

    /// Objects to a version that is more than one minor version ahead of a data directory.
    ///
    /// Such a member may start, and then panic on an entry from an older peer.
    pub(super) fn skipped_version(&self) -> Option<Blocker> {
        let Self { evidence, minor, .. } = *self;
        // A snapshot may skip versions. So may a restored directory before its first election.
        if evidence.is_unstarted() {
            return None;
        }
        let effect =
            self.blockers().iter().map(|it| it.effect).fold(StartForecast::Unknown, Ord::max);
        if let Some(target) = evidence.downgrade_target()
            && skipped_minor(target.minor(), minor).is_some()
        {
            let reason = format!(
                "a downgrade to {target} is in progress, so 3.{minor} skips a minor version"
            );
            return Some(Blocker { reason, remedy: cancel_downgrade(target), effect });
        }
        let cluster = [evidence.buckets.cluster_version(), evidence.wal.cluster_version.clone()];
        // Ignore version 3.0, which a new cluster has until its members have exchanged their
        // versions.
        let cluster = cluster.into_iter().flatten().filter(|it| it.major == 3 && it.minor > 0);
        let stored = cluster
            .map(|it| it.minor)
            .chain(evidence.required_version().map(EtcdVersion::minor))
            .max()?;
        let next = skipped_minor(stored, minor)?;
        Some(Blocker {
            reason: format!(
                "the cluster version is 3.{stored}, so 3.{minor} skips a minor version, 3.{next}"
            ),
            remedy: format!(
                "Upgrade every member to 3.{next} first. etcd upgrades by one minor version at a \
                 time. If this member is down, start it on 3.{stored} or 3.{next} before you stop another."
            ),
            effect,
        })
    }

    /// Returns the version of data that is too new for this release, and what that does to a start.
    ///
    /// etcd 3.5 and older ignore the versions in the database. They check only the cluster version in
    /// the `.snap` file and in the later entries, and a restore leaves none there.
    fn newer_data(&self) -> Option<(EtcdVersion, StartForecast)> {
        let Self { evidence, minor, snapshot, newest_data, .. } = *self;
        let required = evidence.required_version().filter(|it| it.minor() > newest_data)?;
        let in_snap = evidence.start_files.as_ref().and_then(|files| files.v2_version.as_ref());
        // For etcd 3.4, count only the v2 entries, because it does not read the form that 3.6
        // writes.
        let replayed = evidence.wal.version_changes.iter();
        let replayed = replayed.filter(|it| it.index > snapshot && (it.is_v2 || minor > 4));
        let seen = replayed.map(|it| it.minor).chain(in_snap.map(|it| it.minor)).max();
        let has_run_here = evidence.cluster_version().is_some_and(|it| it.minor <= newest_data);
        let effect = if minor >= 6 || seen > Some(newest_data) {
            StartForecast::Fails
        } else if evidence.is_unstarted() || has_run_here {
            StartForecast::Starts
        } else {
            // The outcome depends on the entries that it must apply, and on its peers.
            StartForecast::Unknown
        };
        Some((required, effect))
    }

    /// Warns if this release starts on newer data only because it does not notice.
    pub(super) fn unsupported_data(&self) -> Option<String> {
        let (required, StartForecast::Starts) = self.newer_data()? else { return None };
        Some(format!(
            "the data comes from etcd {required}; 3.{} does not notice that, but etcd does not \
             support going back in this way",
            self.minor
        ))
    }

    /// Returns the reasons why this release rejects the recorded versions, whatever else is wrong.
    pub(super) fn version_blockers(&self) -> Vec<Blocker> {
        let mut blockers = Vec::new();
        if let Some((required, effect)) = self.newer_data()
            && effect != StartForecast::Starts
        {
            let downgrade = match required.minor() {
                5 => "use etcd 3.4.32 or later with --next-cluster-version-compatible",
                _ => "first run `ekctl downgrade enable` on the running cluster",
            };
            blockers.push(Blocker {
                reason: format!(
                    "the storage or cluster version is {required}, which is newer than 3.{}",
                    self.minor
                ),
                remedy: format!("Start etcd {required}. To downgrade, {downgrade}."),
                effect,
            });
        }
        if let Some(target) = self.evidence.downgrade_target()
            && self.minor == 5
            && target.minor() != 5
        {
            blockers.push(Blocker {
                reason: format!("etcd 3.5 exits at its start during a downgrade to {target}"),
                remedy: match self.evidence.directory {
                    Some(_) => cancel_downgrade(target),
                    None => "Take a new snapshot after `ekctl downgrade cancel --endpoints \
                         CLIENT_URLS`, or restore this one for etcd 3.6 and cancel the downgrade \
                         there."
                        .to_owned(),
                },
                effect: StartForecast::Fails,
            });
        }
        blockers
    }

    fn take_snapshot(&self) -> String {
        format!(
            "Run etcd {} once with --snapshot-count=1 and write a key, so that it takes a snapshot. \
             If the member has a config file or already sets that count, change it there, because \
             etcd rejects a flag beside its variable. Then run the doctor again, which checks that \
             snapshot. Afterwards, put the old count back, because 1 slows a busy cluster.",
            self.evidence.written_by()
        )
    }

    /// Returns the first patch of this minor version that skips the v2 entries which etcd 3.5 writes
    /// itself, unless this release is known to get past them.
    fn missing_v2_fix(&self) -> Option<i64> {
        let fix = SKIPS_V2_METADATA.of_minor(self.minor)?;
        let is_fixed = match self.patch {
            Some(patch) => patch >= fix,
            // Each start replays those entries, so a release that has run on them has the fix.
            None => self.evidence.cluster_version().is_some_and(|it| it.minor >= self.minor),
        };
        (!is_fixed).then_some(fix)
    }

    /// Returns what the v2 API has left in the way of this release. One remedy covers all of it.
    fn v2_blockers(&self) -> Vec<Blocker> {
        let Self { evidence, minor, snapshot, .. } = *self;
        let Some(files) = &evidence.start_files else { return Vec::new() };
        if minor < 6 {
            return Vec::new();
        }
        let wal = &evidence.wal;
        let fix = self.missing_v2_fix();
        let can_serve_v2 = evidence.written_by().minor() < 6 && !evidence.is_unstarted();
        let has_content = minor == 6 && !files.v2_content.is_empty();
        let entry = if fix.is_some() { wal.last_v2 } else { wal.last_unconvertible_v2 };

        let mut found = Vec::new();
        if entry > snapshot {
            let reason = format!("WAL entry {entry} is a v2 request, and no snapshot follows it");
            found.push((reason, StartForecast::Fails));
        }
        if has_content {
            found.push((v2::describe(&files.v2_content), StartForecast::Fails));
        }
        if self.has_v2_api && can_serve_v2 {
            found.push((format!("the v2 API is on, so {V2_API_DANGER}"), StartForecast::Starts));
        }
        let remedy = if has_content {
            v2::remedy(&files.v2_content)
        } else if entry <= snapshot {
            TURN_OFF_V2_API.to_owned()
        } else if let Some(fix) = fix
            && wal.last_unconvertible_v2 <= snapshot
        {
            format!(
                "etcd 3.{minor}.{fix} and later skip that entry, so install such a release, and \
                 name it in --etcd-version. An older one needs a snapshot first. {}",
                self.take_snapshot()
            )
        } else if can_serve_v2 {
            // Turn the API off first. While any member has it on, another v2 entry can follow the
            // snapshot.
            format!("{TURN_OFF_V2_API} {}", self.take_snapshot())
        } else {
            self.take_snapshot()
        };
        let blocker = |(reason, effect)| Blocker { reason, remedy: remedy.clone(), effect };
        found.into_iter().map(blocker).collect()
    }

    /// Returns the reasons, other than findings, why this version does not start.
    pub(super) fn blockers(&self) -> Vec<Blocker> {
        let Self { evidence, minor, patch, snapshot, .. } = *self;
        let mut blockers = Vec::from_iter(self.zombie_blocker());
        blockers.extend(self.version_blockers());
        blockers.extend(self.v2_blockers());
        let mut block = |reason, remedy| {
            blockers.push(Blocker { reason, remedy, effect: StartForecast::Fails })
        };
        let is_cut = evidence.findings().any(|finding| {
            finding.severity == Severity::Torn
                && matches!(finding.cause, FindingCause::Wal(Fault::Cut { .. }))
        });
        if is_cut && matches!((minor, patch), (5, Some(5 | 6))) {
            block(
                "etcd 3.5.5 and 3.5.6 exit if the WAL file ends inside a record".to_owned(),
                "Start etcd 3.5.7 or a later 3.5 release, which repairs the WAL.".to_owned(),
            );
        }
        if evidence.start_files.is_none() {
            return blockers;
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
                self.take_snapshot(),
            );
        } else if self.database_is_behind() {
            block(
                format!("the database is older than the snapshot at index {snapshot}"),
                self.take_snapshot(),
            );
        }
        blockers
    }
}

/// Returns whether only newer releases of bbolt fail on a problem. The patch releases of etcd 3.4
/// and 3.5 have both kinds.
fn depends_on_bbolt(wrong: &Problem) -> bool {
    matches!(
        wrong,
        Problem::Order { .. }
            | Problem::Duplicate { .. }
            | Problem::BelowAncestor { .. }
            | Problem::AboveAncestor { .. }
            | Problem::FreeOutside { .. }
            | Problem::FreeTwice { .. }
            | Problem::FreeInUse { .. }
    )
}

fn cancel_downgrade(target: EtcdVersion) -> String {
    match target.minor() {
        ..=4 => "Run `ekctl downgrade cancel --endpoints CLIENT_URLS` before any member stops. \
             etcd applies that request even if it times out. A member that is already down cannot \
             learn of it, so replace that one. If no quorum runs, start the members on 3.6 and \
             cancel there, which upgrades the cluster."
            .to_owned(),
        minor => format!(
            "Run every member on 3.{0}, and end the downgrade with `ekctl downgrade cancel \
             --endpoints CLIENT_URLS`. The cluster version then returns to 3.{0} within seconds.",
            minor + 1
        ),
    }
}
