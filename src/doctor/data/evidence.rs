//! Gathers everything that a diagnosis is based on.

use std::collections::{BTreeMap, BTreeSet};

use super::logged_writes::LoggedWrites;
use super::wal_content::WalContent;
use crate::base::disk::Image;
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::base::release::{EtcdVersion, Version, VersionSupport};
use crate::doctor::repair::MemberIdentity;
use crate::format::bolt::Metas;
use crate::format::bolt::check::Problem;
use crate::format::data_dir::DataDir;
use crate::format::schema::{Bucket, Row};
use crate::inspect::restored::stored_members;
use crate::inspect::verify::{Examination, Finding, FindingCause, Report, Severity, StartFiles};
use crate::inspect::{self, MemberFacts, MembersReport, Membership};
use crate::pb::etcdserverpb::AlarmType;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::recovery::{
    Buckets, Depth, Error, RecoveryInput, WalIndex, WalSummary, assess_and_scan, infer_auth_flag,
    read_buckets,
};

pub(crate) struct DataEvidence {
    pub(crate) report: Report,
    pub(crate) has_unread_file: bool,
    pub(crate) directory: Option<DataDir>,
    pub(crate) start_files: Option<StartFiles>,
    pub(crate) buckets: Buckets,
    pub(crate) page_size: u64,
    pub(crate) wal: WalContent,
    pub(crate) members: BTreeMap<u64, MemberFacts>,
    /// The index as of which `members` is current.
    pub(crate) members_index: u64,
    pub(crate) removed: BTreeSet<u64>,
    /// The member that owns the directory.
    pub(crate) own_id: Option<u64>,
    /// Its settings, as far as any file has them.
    pub(crate) own_facts: MemberFacts,
    /// Differences in membership between the files.
    pub(crate) disagreements: Vec<Excerpt>,
}

/// What a member's files show about its removal from the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Removal {
    /// This WAL entry requests it, and the member did not learn the outcome.
    Proposed(u64),
    Committed,
}

impl DataEvidence {
    pub(crate) fn gather(input: RecoveryInput<'_>, depth: Depth) -> Result<Self, Error> {
        let directory = input.directory()?;
        let mut summary = WalSummary::default();
        let mut writes = LoggedWrites::default();
        let (Examination { report, start_files, .. }, scanned) =
            assess_and_scan(input, None, depth, |located| {
                summary.add(located);
                writes.record(located);
            })?;
        let members =
            directory.as_ref().map(|it| inspect::read_members(it, scanned.as_ref(), input.opening));
        let has_unread_file = report.unread_files() > 0;
        let read = |image: &dyn Image, log: Option<WalIndex>| {
            let mut buckets = read_buckets(image);
            let applied = buckets.meta().consistent_index;
            infer_auth_flag(&mut buckets, log.as_slice())?;
            let wal =
                log.map(|log| WalContent::read(&log, writes, &buckets, applied)).transpose()?;
            let page_size = Metas::read(image)?.page_size.map_or(0, u64::from);
            Ok((buckets, page_size, wal.unwrap_or_default()))
        };
        let content = match directory.as_ref().zip(scanned) {
            Some((directory, scanned)) => {
                let log = WalIndex::of_checked(directory, scanned, summary);
                input.open_database(|image, _| read(image, Some(log)))
            }
            None => {
                drop(summary);
                input.open(read)
            }
        };
        // Ignore the error if a file cannot be read, because the report already names that file.
        let (buckets, page_size, wal) =
            if has_unread_file { content.unwrap_or_default() } else { content? };
        let mut evidence = Self {
            own_id: wal.writer.map(|writer| writer.node_id),
            report,
            has_unread_file,
            directory,
            start_files,
            buckets,
            page_size,
            wal,
            members: BTreeMap::new(),
            members_index: 0,
            removed: BTreeSet::new(),
            own_facts: MemberFacts::default(),
            disagreements: Vec::new(),
        };
        if let Some(members) = members {
            evidence.read_members(members);
        }
        Ok(evidence)
    }

    /// Decides who the members are, and which of them owns the directory.
    fn read_members(&mut self, report: MembersReport) {
        // The readable sources, starting with the one that is usually the newest.
        let sources: Vec<_> =
            [&report.log, &report.database, &report.snap].into_iter().flatten().collect();
        self.members = stored_members(&report);
        let newest = sources.iter().find(|source| !source.members.is_empty());
        self.members_index = newest.map_or(0, |source| source.index);
        // Add the later changes that the database knows. The WAL can lack them, because its commit
        // index is not synced.
        if let Ok(database) = &report.database
            && database.index > self.members_index
        {
            self.apply_later_changes(database);
        }
        // Any source can lag, so collect the removals of all. A restore can reuse a removed ID, so
        // `removal` also checks that the ID is not a member.
        self.removed = sources.iter().flat_map(|source| &source.removed).copied().collect();

        self.identify_owner(&sources);
        // A start without the old WAL writes a new one, under another ID than the database has.
        if let Ok(database) = &report.database
            && self.has(&FindingCause::OtherCluster)
            && self.report.verdict() == Severity::Damaged
        {
            self.take_former_id(&database.members);
        }
        self.disagreements = report
            .disagreements
            .iter()
            .map(|text| Excerpt::new(text, TextOrigin::Setting))
            .collect();
    }

    fn apply_later_changes(&mut self, database: &Membership) {
        for id in &database.removed {
            if !database.members.contains_key(id) {
                self.members.remove(id);
            }
        }
        // Accept an added member only if the WAL has its entry, because a database can list stale
        // members.
        for (id, facts) in &database.members {
            if self.wal.late_changes.contains(id) {
                self.members.entry(*id).or_insert_with(|| facts.clone());
            }
        }
        self.members_index = database.index;
    }

    fn identify_owner(&mut self, sources: &[&Membership]) {
        // Only the WAL names the owner. Without one, a single member is the only candidate.
        if let Some(id) = self.start_files.as_ref().and_then(|files| files.member_id) {
            self.own_id = Some(id);
        } else if self.own_id.is_none() && self.members.len() == 1 {
            self.own_id = self.members.keys().next().copied();
        }
        // The newest record counts, and the others fill in what it lacks.
        let records = sources.iter().filter_map(|source| source.members.get(&self.own_id?));
        let mut records = records.chain([&self.wal.own_facts]);
        self.own_facts = records.next().cloned().unwrap_or_default();
        for older in records {
            self.own_facts.fill_in(older);
        }
    }

    /// Finds this member among the `stored` ones, if etcd has written a new WAL under another ID.
    ///
    /// The cluster knows the member by its former ID, so that ID is not a peer.
    fn take_former_id(&mut self, stored: &BTreeMap<u64, MemberFacts>) {
        let Some(writer) = self.own_id else { return };
        let is_alone = stored.len() == 1
            && self.members.keys().all(|id| *id == writer || stored.contains_key(id));
        let urls = &self.own_facts.peer_urls;
        let is_own =
            |member: &MemberFacts| is_alone || (urls.is_some() && member.peer_urls == *urls);
        let Some((id, former)) = stored.iter().find(|(_, member)| is_own(member)) else { return };
        self.own_facts.fill_in(former);
        self.members.clone_from(stored);
        self.members.insert(*id, self.own_facts.clone());
        self.own_id = Some(*id);
    }

    pub(crate) fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.report.findings.iter()
    }

    pub(crate) fn damage(&self) -> impl Iterator<Item = &Finding> {
        self.findings().filter(|finding| finding.severity == Severity::Damaged)
    }

    pub(crate) fn has(&self, cause: &FindingCause) -> bool {
        self.report.has(cause)
    }

    /// Returns whether a server runs on the data, and has its WAL in a directory that was not given.
    pub(crate) fn has_unseen_wal(&self) -> bool {
        self.findings()
            .any(|it| it.severity == Severity::Unread && it.cause == FindingCause::WalMissing)
    }

    /// Returns whether this is the directory of a member that never joined, or that was wiped.
    pub(crate) fn is_empty(&self) -> bool {
        // Allow one entry per member, which each founder of a cluster logs before it contacts the
        // others.
        let founders = if self.members.len() > 1 { self.members.len() as u64 } else { 0 };
        // Allow only findings about something that is missing. Any other damage could hide data.
        let is_absence = |cause: &FindingCause| {
            matches!(
                cause,
                FindingCause::WalMissing
                    | FindingCause::DatabaseMissing
                    | FindingCause::MissingBucket(_)
                    | FindingCause::Structure(Problem::Empty)
            )
        };
        self.directory.is_some()
            && !self.has_unread_file
            && self.wal.last_index.max(self.wal.highest_committed) <= founders
            && self.wal.newest_snap_file == 0
            && self.report.log.as_ref().is_none_or(|log| log.snapshot_index == 0)
            && self.report.database.as_ref().is_none_or(|facts| facts.revisions == 0)
            && self.damage().all(|it| is_absence(&it.cause))
    }

    /// Returns the stored version that is newer than any known one.
    pub(crate) fn unknown_version(&self) -> Option<EtcdVersion> {
        let storage = self.buckets.meta().storage_version.and_then(Result::ok);
        let versions = storage.into_iter().chain(self.buckets.cluster_version());
        versions
            .filter(|one| one.support() == VersionSupport::Unknown)
            .map(|one| EtcdVersion::new(one.major, one.minor))
            .max()
    }

    /// Returns the cluster version, if it is 2.x.
    pub(crate) fn etcd_2_version(&self) -> Option<EtcdVersion> {
        let version = self.cluster_version()?;
        (version.major == 2).then(|| EtcdVersion::new(version.major, version.minor))
    }

    /// Returns whether there is damage, and all of it is in `.snap` files.
    pub(crate) fn only_snap_files_damaged(&self) -> bool {
        self.damage().next().is_some()
            && self
                .damage()
                .all(|it| matches!(it.cause, FindingCause::SnapFile | FindingCause::SnapStore(_)))
    }

    /// Returns the highest index that a checksummed file shows to be committed.
    pub(crate) fn proven_commit(&self) -> u64 {
        let is_snap = |finding: &Finding| finding.file.extension().is_some_and(|end| end == "snap");
        if self.report.findings.iter().any(is_snap) {
            return self.wal.logged_commit;
        }
        self.wal.logged_commit.max(self.wal.newest_snap_file)
    }

    /// Returns the newest revision in the readable part of the database.
    pub(crate) fn revision(&self) -> i64 {
        let facts = self.report.database.as_ref();
        facts.and_then(|facts| facts.last_revision.max(facts.compacted)).unwrap_or(1)
    }

    /// Returns a revision that the data has certainly reached. A damaged page can name any revision.
    pub(crate) fn proven_revision(&self) -> i64 {
        let is_sound = self.has_all_rows() && !self.has(&FindingCause::OtherCluster);
        let logged = if self.wal.is_full_history { self.wal.certain_writes + 1 } else { 1 };
        logged.max(if is_sound { self.revision() } else { 1 })
    }

    /// Returns whether every row of the database was readable, as far as any check shows.
    pub(crate) fn has_all_rows(&self) -> bool {
        self.report.database.as_ref().is_some_and(|facts| facts.exact)
            && !self.has(&FindingCause::StaleRoot)
    }

    /// Returns whether the database is gone. A failed start then creates an empty one.
    pub(crate) fn has_lost_database(&self) -> bool {
        let has_no_rows = self.report.database.as_ref().is_none_or(|it| it.revisions == 0);
        self.damage().any(|it| match it.cause {
            FindingCause::DatabaseMissing | FindingCause::Structure(Problem::Empty) => true,
            FindingCause::IndexBelowSnapshot => has_no_rows,
            _ => false,
        })
    }

    pub(crate) fn removal(&self) -> Option<Removal> {
        let id = self.own_id?;
        // Require that the ID is no member either. A restore by etcd 3.4 keeps the removed IDs of
        // the old cluster, and can reuse one.
        if self.removed.contains(&id) && !self.members.contains_key(&id) {
            return Some(Removal::Committed);
        }
        match self.wal.own_removal {
            Some(index) if index <= self.wal.committed => Some(Removal::Committed),
            index => index.map(Removal::Proposed),
        }
    }

    /// Returns the members that an active alarm names, where 0 is none in particular.
    pub(crate) fn alarmed(&self, kind: AlarmType) -> BTreeSet<u64> {
        let stored = self.buckets.decoded(Bucket::Alarm).filter_map(|row| match row {
            Row::Alarm(alarm) if alarm.alarm == kind as i32 => Some(alarm.member_id),
            _ => None,
        });
        let mut members: BTreeSet<_> = stored.collect();
        for request in self.wal.alarm_requests.iter().filter(|request| request.alarm() == kind) {
            match request.action() {
                AlarmAction::Activate => members.insert(request.member_id),
                AlarmAction::Deactivate => members.remove(&request.member_id),
                AlarmAction::Get => continue,
            };
        }
        members
    }

    /// Returns a member's name, or its ID if the name is unknown.
    pub(crate) fn name_of(&self, id: u64) -> String {
        let name = self.members.get(&id).and_then(|member| member.name.clone());
        name.filter(|name| !name.is_empty()).unwrap_or_else(|| format!("{id:x}"))
    }

    /// Returns the listed member that has the name and a peer URL of `identity`, or else `own_id`.
    ///
    /// The two differ if the WAL is lost, or if it is a copy of another member's. A name alone
    /// proves nothing, because people copy the settings of a peer.
    pub(super) fn listed_id(&self, identity: &MemberIdentity) -> Option<u64> {
        let found = self.members.iter().find(|(_, member)| {
            member.name.as_ref() == Some(&identity.name)
                && member.peer_url_list().iter().any(|url| url.is_among(&identity.peer_urls))
        });
        found.map(|(id, _)| *id).or(self.own_id)
    }

    pub(crate) fn voters(&self) -> Vec<&MemberFacts> {
        self.members.values().filter(|member| !member.is_learner).collect()
    }

    /// Returns the voters other than this member.
    pub(crate) fn other_voters(&self) -> Vec<&MemberFacts> {
        self.voters_except(self.own_id)
    }

    pub(super) fn voters_except(&self, own: Option<u64>) -> Vec<&MemberFacts> {
        let others =
            self.members.iter().filter(|(id, member)| Some(**id) != own && !member.is_learner);
        others.map(|(_, member)| member).collect()
    }

    /// Returns the cluster version in the database, or else in the WAL.
    pub(super) fn cluster_version(&self) -> Option<Version> {
        self.buckets.cluster_version().or_else(|| self.wal.cluster_version.clone())
    }

    /// Returns the target of a downgrade that is in progress.
    pub(super) fn downgrade_target(&self) -> Option<EtcdVersion> {
        let target = self.buckets.decoded(Bucket::Cluster).find_map(|row| match row {
            Row::Downgrade(job) if job.enabled => Version::parse(&job.target_version),
            _ => None,
        })?;
        Some(EtcdVersion::new(target.major, target.minor))
    }

    /// Returns whether no server has run on the data: it is a snapshot, or was just restored.
    pub(super) fn is_unstarted(&self) -> bool {
        self.directory.is_none() || self.wal.last_term == 1
    }

    /// Returns the oldest etcd version that supports the recorded storage and cluster versions.
    pub(crate) fn required_version(&self) -> Option<EtcdVersion> {
        let storage = self.buckets.meta().storage_version.and_then(Result::ok);
        [storage, self.cluster_version()].iter().flatten().filter_map(EtcdVersion::of).max()
    }

    /// Returns the etcd version that most likely wrote the data.
    pub(crate) fn written_by(&self) -> EtcdVersion {
        let meta = self.buckets.meta();
        self.unknown_version().or(self.required_version()).unwrap_or(
            match (meta.consistent_index, meta.term) {
                (Some(_), None) => EtcdVersion::new(3, 4),
                (_, Some(_)) => EtcdVersion::new(3, 5),
                (None, None) => EtcdVersion::ASSUMED,
            },
        )
    }

    /// Returns the alarms that are active.
    pub(super) fn alarms(&self) -> Vec<AlarmType> {
        let raised = |kind: &AlarmType| !self.alarmed(*kind).is_empty();
        [AlarmType::Nospace, AlarmType::Corrupt].into_iter().filter(raised).collect()
    }

    /// Returns the size of the database and of its free pages, or zeros if the tree is damaged.
    pub(super) fn sizes(&self) -> (u64, u64) {
        let Some(facts) = self.report.database.as_ref().filter(|facts| facts.exact) else {
            return (0, 0);
        };
        let bytes = |pages: u64| pages.saturating_mul(self.page_size);
        (
            bytes(facts.high_water_mark),
            bytes(facts.high_water_mark.saturating_sub(facts.pages_in_use)),
        )
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn sound_wal_is_read_once() {
        let path = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/data-3.6"));
        let input = RecoveryInput { path, wal_dir: None, opening: &Default::default() };
        cov_mark::check_count!(wal_read_to_end, 1);
        let evidence = DataEvidence::gather(input, Depth::Full).unwrap();
        assert_eq!((evidence.wal.last_index, evidence.members.len()), (718, 1));
    }
}
