//! Gathers everything that a diagnosis is based on.

use std::collections::BTreeMap;

use super::EtcdVersion;
use crate::bolt::Metas;
use crate::data_dir::DataDir;
use crate::inspect::verify::{Cause, Examination, Finding, Report, Severity, StartFiles, examine};
use crate::inspect::{self, MemberFacts, MembersReport};
use crate::recovery::buckets::Buckets;
use crate::recovery::database::read_buckets;
use crate::recovery::log::Log;
use crate::recovery::{Error, Input};
use crate::schema::{Bucket, Row, Version};
use crate::snap::Attributes;
use crate::wal::Payload;

pub(super) struct Evidence {
    pub(super) report: Report,
    causes: Vec<Cause>,
    pub(super) directory: Option<DataDir>,
    pub(super) start_files: Option<StartFiles>,
    pub(super) buckets: Buckets,
    pub(super) page_size: u64,
    pub(super) wal: WalContent,
    pub(super) members: BTreeMap<u64, MemberFacts>,
    /// Differences in membership between the files.
    pub(super) disagreements: Vec<String>,
}

/// What the usable WAL entries hold.
#[derive(Default)]
pub(super) struct WalContent {
    /// The entries run without a gap from the cluster's creation past the database's index.
    pub(super) is_full_history: bool,
    /// Why entries may be missing from the end, given that the input is damaged.
    pub(super) end_problem: Option<String>,
    /// The index of the last v2 request, or 0. etcd 3.7 cannot decode these.
    pub(super) last_v2: u64,
    /// The same without the two kinds that etcd 3.6 converts: member attributes and the version.
    pub(super) last_unconvertible_v2: u64,
    cluster_version: Option<Version>,
}

impl WalContent {
    fn read(log: &Log, applied: Option<u64>) -> Result<Self, Error> {
        let last = log.last_index();
        let is_full_history = log.initial_run_end() == Some(last) && Some(last) >= applied;
        let end_problem = log.end_problem(applied, true);
        let mut content = Self { is_full_history, end_problem, ..Self::default() };
        log.each_entry(0..=last, |entry| {
            match Payload::decode(entry) {
                Ok(Payload::V2(request)) => {
                    content.last_v2 = entry.index;
                    match (request.method(), request.path()) {
                        ("PUT", "/0/version") => {
                            content.cluster_version = Version::parse(request.val())
                        }
                        ("PUT", path) if Attributes::member_at(path).is_some() => {}
                        _ => content.last_unconvertible_v2 = entry.index,
                    }
                }
                Ok(Payload::V3(request)) => {
                    if let Some(set) = &request.cluster_version_set {
                        content.cluster_version = Version::parse(&set.ver);
                    }
                }
                _ => {}
            }
            Ok(())
        })?;
        Ok(content)
    }
}

impl Evidence {
    pub(super) fn gather(input: Input<'_>) -> Result<Self, Error> {
        let directory = input.directory()?;
        let Examination { report, causes, start_files } =
            examine(input.path, None, input.wal_dir, input.opening)?;
        let content = input.open(|image, log| {
            let buckets = read_buckets(image);
            let applied = buckets.meta().consistent_index;
            let wal = log.map(|log| WalContent::read(&log, applied)).transpose()?;
            let page_size = Metas::read(image)?.page_size.map_or(0, u64::from);
            Ok((buckets, page_size, wal.unwrap_or_default()))
        });
        // The report already names a file that cannot be read.
        let unread = report.findings.iter().any(|finding| finding.severity == Severity::Unread);
        let (buckets, page_size, wal) = if unread { content.unwrap_or_default() } else { content? };
        let (mut members, mut disagreements) = (BTreeMap::new(), Vec::new());
        if directory.is_some() {
            let sources = inspect::members(input.path, input.wal_dir, input.opening)?;
            (members, disagreements) = (merge_members(&sources), sources.disagreements);
        }
        Ok(Self {
            report,
            causes,
            directory,
            start_files,
            buckets,
            page_size,
            wal,
            members,
            disagreements,
        })
    }

    pub(super) fn findings(&self) -> impl Iterator<Item = (&Finding, &Cause)> {
        self.report.findings.iter().zip(&self.causes)
    }

    pub(super) fn damage(&self) -> impl Iterator<Item = (&Finding, &Cause)> {
        self.findings().filter(|(finding, _)| finding.severity == Severity::Damaged)
    }

    /// Returns whether there is damage, and all of it is in `.snap` files.
    pub(super) fn only_snap_files_damaged(&self) -> bool {
        self.damage().next().is_some()
            && self
                .damage()
                .all(|(_, cause)| matches!(cause, Cause::SnapFile | Cause::SnapStore(_)))
    }

    /// Returns the ID and the settings of the member that owns the directory.
    pub(super) fn own_member(&self) -> Option<(u64, &MemberFacts)> {
        let only = self.members.keys().next().copied().filter(|_| self.members.len() == 1);
        let id = self.start_files.as_ref().and_then(|files| files.member_id).or(only)?;
        Some((id, self.members.get(&id)?))
    }

    /// Returns the voters other than this member.
    pub(super) fn other_voters(&self) -> Vec<&MemberFacts> {
        let own = self.own_member().map(|(id, _)| id);
        let others =
            self.members.iter().filter(|(id, member)| Some(**id) != own && !member.is_learner);
        others.map(|(_, member)| member).collect()
    }

    /// Returns the oldest etcd version that accepts the recorded storage and cluster versions.
    pub(super) fn required_version(&self) -> Option<EtcdVersion> {
        let storage = self.buckets.meta().storage_version.and_then(Result::ok);
        let cluster = self.buckets.decoded(Bucket::Cluster).find_map(|row| match row {
            Row::ClusterVersion(version) => Some(version),
            _ => None,
        });
        let cluster = cluster.or_else(|| self.wal.cluster_version.clone());
        [storage, cluster].iter().flatten().filter_map(EtcdVersion::of).max()
    }

    /// Returns the etcd version that most likely wrote the data.
    pub(super) fn written_by(&self) -> EtcdVersion {
        let meta = self.buckets.meta();
        self.required_version().unwrap_or(match (meta.consistent_index, meta.term) {
            (Some(_), None) => EtcdVersion(4),
            (_, Some(_)) => EtcdVersion(5),
            (None, None) => EtcdVersion::NEWEST,
        })
    }
}

/// Takes the members from the most reliable source, and missing details from the other sources.
fn merge_members(report: &MembersReport) -> BTreeMap<u64, MemberFacts> {
    let mut sources = [&report.log, &report.database, &report.snap]
        .into_iter()
        .flatten()
        .filter(|source| !source.members.is_empty());
    let mut members = sources.next().map(|source| source.members.clone()).unwrap_or_default();
    for (id, other) in sources.flat_map(|source| &source.members) {
        if let Some(member) = members.get_mut(id) {
            member.name = member.name.take().or_else(|| other.name.clone());
            member.peer_urls = member.peer_urls.take().or_else(|| other.peer_urls.clone());
            member.client_urls = member.client_urls.take().or_else(|| other.client_urls.clone());
        }
    }
    members
}
