//! Summarizes a data directory, snapshot or database for `ekutl status`.
//!
//! A figure that damage makes uncertain is `None`. The summary checks only what it reads, so the
//! absence of problems does not prove that the input is sound.

use std::path::Path;

use serde::Serialize;

use super::database::read_opened_buckets;
use super::{Buckets, Error, RecoveryInput, WalIndex, v2_keys};
use crate::format::data_dir::{DataDir, Kind};
use crate::format::schema::{Bucket, Membership, Row};
use crate::format::wal::{EntryPayload, Listing, ScannedWal};
use crate::inspect::logs::expects_snap_files;
use crate::inspect::restored::stored_members;
use crate::inspect::snap::SnapListing;
use crate::inspect::verify::find_wrong_hash;
use crate::inspect::{self, Database, LostMeta, OpenError, StatusError};
use crate::store::ReplayedStore;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum InputKind {
    DataDir,
    Snapshot,
    #[default]
    Db,
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct InputOverview {
    pub(crate) kind: InputKind,
    /// Whether another process has the database open for writing.
    pub(crate) live: bool,
    pub(crate) member_name: Option<String>,
    pub(crate) member_id: Option<String>,
    pub(crate) cluster_id: Option<String>,
    /// The voters and learners.
    pub(crate) members: Option<u64>,
    /// Unknown without a WAL, because some releases do not record a promotion in the database.
    pub(crate) learners: Option<u64>,
    pub(crate) cluster_version: Option<String>,
    pub(crate) storage_version: Option<String>,
    #[serde(flatten)]
    pub(crate) content: ContentFigures,
    pub(crate) size_bytes: Option<u64>,
    pub(crate) size_in_use_bytes: Option<u64>,
    pub(crate) max_v2_keys: Option<u64>,
    /// The last entry that the database has applied.
    pub(crate) consistent_index: Option<u64>,
    /// The last entry that `content` includes, if the WAL was replayed.
    pub(crate) replayed_index: Option<u64>,
    pub(crate) wal: Option<FileSpan>,
    /// Whether entries are missing inside the span, as after a snapshot from the leader.
    pub(crate) wal_has_gap: Option<bool>,
    pub(crate) snap: Option<FileSpan>,
    /// What could not be read, and a wrong SHA-256.
    pub(crate) problems: Vec<String>,
}

/// The figures that a replay of the WAL changes.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ContentFigures {
    pub(crate) revision: Option<i64>,
    /// 0 if the history was never compacted.
    pub(crate) compact_revision: Option<i64>,
    pub(crate) keys: Option<u64>,
    pub(crate) leases: Option<u64>,
    pub(crate) alarms: Option<Vec<Alarm>>,
    pub(crate) auth_enabled: Option<bool>,
    pub(crate) users: Option<u64>,
    pub(crate) roles: Option<u64>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Alarm {
    pub(crate) alarm: &'static str,
    pub(crate) member_id: String,
}

/// The WAL segments or the `.snap` files, and the entries that they span.
#[derive(Debug, Serialize)]
pub(crate) struct FileSpan {
    pub(crate) files: u64,
    pub(crate) size_bytes: u64,
    pub(crate) first_index: Option<u64>,
    pub(crate) last_index: Option<u64>,
    /// The term of the entry at `last_index`.
    pub(crate) last_term: Option<u64>,
}

impl InputOverview {
    /// Reads an input. Calls `replay` if the WAL is ahead of a readable database.
    ///
    /// Fails only if nothing can be read.
    pub(crate) fn read(
        input: RecoveryInput<'_>,
        replay: impl FnOnce(Option<&ScannedWal>) -> Result<ReplayedStore, String>,
    ) -> Result<Self, Error> {
        let kind = Kind::with_database(input.path)?;
        let stored = inspect::with_database(input.path, input.opening, |database| {
            let (mut overview, buckets) = Self::of_database(database);
            if !matches!(kind, Kind::DataDir(_))
                && let Some(problem) = find_wrong_hash(database)?
            {
                overview.problems.push(format!("{}: {problem}", database.file().display()));
            }
            Ok::<_, OpenError>((overview, buckets))
        });
        let lost_meta = LostMeta::find(input.path).map(|lost| lost.to_string());
        let Kind::DataDir(directory) = kind else {
            let (mut overview, _) = stored?;
            overview.problems.extend(lost_meta);
            if matches!(kind, Kind::Snapshot(_)) {
                overview.kind = InputKind::Snapshot;
            }
            overview.check_length(input.path);
            return Ok(overview);
        };
        let (mut overview, buckets) = match stored {
            Ok(stored) => stored,
            Err(error) if error.is_timeout() => return Err(error.into()),
            Err(error) => {
                (Self { problems: vec![error.to_string()], ..Self::default() }, Buckets::default())
            }
        };
        overview.kind = InputKind::DataDir;
        let can_replay = overview.problems.is_empty();
        let directory = directory.with_wal_in(input.wal_dir);
        let mut log = None;
        if let Err(error) = WalIndex::read(&directory, input.opening.no_mmap, overview.live)
            .and_then(|read| overview.add_wal(log.insert(read), &directory, input, &buckets))
        {
            overview.problems.push(error.to_string());
        }
        if let Err(error) = overview.add_snap_files(&directory, input) {
            overview.problems.push(error.to_string());
        }
        if can_replay
            && overview.is_behind_wal()
            && let Err(error) = replay(log.as_ref().and_then(WalIndex::scanned))
                .and_then(|replayed| overview.add_replay(&replayed))
        {
            overview.problems.push(format!("cannot replay the WAL: {error}"));
        }
        overview.problems.extend(lost_meta);
        Ok(overview)
    }

    /// Returns whether the WAL, or a snapshot from the leader, continues after the database.
    pub(crate) fn is_behind_wal(&self) -> bool {
        let last = [&self.wal, &self.snap].into_iter().flatten().map(|span| span.last_index).max();
        self.wal.is_some() && last.flatten() > self.consistent_index
    }

    fn of_database(database: &Database<'_>) -> (Self, Buckets) {
        let buckets = read_opened_buckets(database.reader().image());
        let meta = buckets.are_intact(&[Bucket::Meta]).then(|| buckets.meta());
        let version =
            if buckets.are_intact(&[Bucket::Cluster]) { buckets.cluster_version() } else { None };
        let mut overview = Self {
            live: database.live,
            members: rows(&buckets, Bucket::Members),
            cluster_version: version.map(|version| version.to_string()),
            consistent_index: meta.as_ref().map(|meta| meta.consistent_index.unwrap_or(0)),
            storage_version: meta.and_then(|meta| Some(meta.storage_version?.ok()?.to_string())),
            content: ContentFigures::of(database, &buckets),
            size_bytes: Some(database.reader().offset(database.tx().meta().hwm)),
            ..Self::default()
        };
        let file = database.file().display();
        match inspect::status_with_usage(database) {
            Ok((status, in_use)) => {
                // Do not count the key without a name that `--bump-revision` adds, because no
                // client can see it.
                overview.content.keys =
                    Some(status.total_key.saturating_sub(status.unnamed.into()));
                overview.size_in_use_bytes = Some(in_use);
            }
            Err(StatusError::Damaged { findings, .. }) if findings.len() == 1 => {
                overview.problems.push(format!("{file}: {}", findings[0]));
            }
            Err(error) => overview.problems.push(error.to_string()),
        }
        let damaged: Vec<_> = buckets.damaged.iter().map(|bucket| bucket.name()).collect();
        if !damaged.is_empty() {
            overview
                .problems
                .push(format!("{file}: missing or damaged buckets: {}", damaged.join(", ")));
        }
        (overview, buckets)
    }

    /// A truncation explains every other problem of a file.
    fn check_length(&mut self, file: &Path) {
        if let Some((expected, found)) = inspect::truncation(file)
            && !self.live
        {
            let file = file.display();
            self.problems =
                vec![format!("{file} is truncated: expected {expected} bytes, found {found}")];
        }
    }

    fn add_wal(
        &mut self,
        log: &WalIndex,
        directory: &DataDir,
        input: RecoveryInput<'_>,
        buckets: &Buckets,
    ) -> Result<(), Error> {
        let folder = directory.wal().display();
        let segments = Listing::read(directory.wal()).map(|it| it.segments).unwrap_or_default();
        if segments.is_empty() {
            self.problems
                .push(format!("{folder}: no WAL found; if it is stored elsewhere, use --wal-dir"));
            return Ok(());
        }
        let first_index = log.runs().next().map(|run| *run.start());
        self.wal = Some(FileSpan {
            files: segments.len() as u64,
            size_bytes: segments
                .iter()
                .flat_map(|(_, file)| file.metadata())
                .map(|it| it.len())
                .sum(),
            first_index,
            last_index: first_index.map(|_| log.last_index()),
            last_term: first_index.map(|_| log.summary.term),
        });
        self.wal_has_gap = Some(log.runs().count() > 1);
        if let Some(writer) = log.summary.metadata {
            self.member_id = Some(format!("{:x}", writer.node_id));
            self.cluster_id = Some(format!("{:x}", writer.cluster_id));
            let report = inspect::read_members(directory, log.scanned(), input.opening);
            let own = stored_members(&report).remove(&writer.node_id);
            self.member_name = own.and_then(|own| own.name).filter(|name| !name.is_empty());
        }
        // Report no lost end for a member that has not heard from a leader yet. It has no entry to
        // lose.
        let is_new_member = first_index.is_none() && self.consistent_index == Some(0);
        let mut problem =
            if is_new_member { None } else { log.end_problem(self.consistent_index, false) };
        if problem.is_none() && log.summary.damaged {
            problem = Some("some records are damaged or missing".to_owned());
        }
        if let Some(problem) = problem {
            self.problems.push(format!("{folder}: {problem}"));
            return Ok(());
        }
        self.add_cluster(log, buckets)?;
        if log.v2_store().is_some() || log.run_end(1).unwrap_or(0) >= log.snapshot_index() {
            self.max_v2_keys = Some(v2_keys::count(log)?);
        } else if expects_snap_files(&directory.snap(), input.opening.no_mmap) {
            let folder = directory.snap();
            let index = log.snapshot_index();
            self.problems
                .push(format!("{}: no readable .snap file for entry {index}", folder.display()));
        }
        Ok(())
    }

    /// Applies the changes of members and of the cluster version, which a replay does not store.
    fn add_cluster(&mut self, log: &WalIndex, buckets: &Buckets) -> Result<(), Error> {
        let (roster, committed) = log.replay_membership(buckets);
        let learners = roster.learners() as u64;
        // Only the database shows whether a change was applied before the WAL recorded its commit.
        let are_changes_known = self.consistent_index.is_some()
            || log.summary.changes.iter().all(|change| change.index <= committed);
        self.members = Some(roster.voters().count() as u64 + learners)
            .filter(|count| are_changes_known && *count > 0);
        self.learners = self.members.map(|_| learners);
        log.each_entry(self.consistent_index.unwrap_or(0).saturating_add(1)..=committed, |entry| {
            if let Some(version) =
                EntryPayload::decode(entry).ok().as_ref().and_then(EntryPayload::cluster_version)
            {
                self.cluster_version = Some(version.to_owned());
            }
            Ok(())
        })
    }

    fn add_snap_files(
        &mut self,
        directory: &DataDir,
        input: RecoveryInput<'_>,
    ) -> Result<(), Error> {
        let SnapListing { directory, mut files, .. } =
            SnapListing::with_records(directory.snap(), Err("not read".into()), input.opening)?;
        // Drop the files that a running member has purged since the listing.
        files.retain(|file| !self.live || directory.join(&file.name).exists());
        self.problems.extend(files.iter_mut().filter_map(|file| {
            let error = file.error.take()?;
            (file.index, file.term) = (None, None);
            Some(error)
        }));
        files.retain(|file| Path::new(&file.name).extension().is_some_and(|end| end == "snap"));
        let newest = files.iter().max_by_key(|file| file.index);
        self.snap = Some(FileSpan {
            files: files.len() as u64,
            size_bytes: files.iter().map(|file| file.size).sum(),
            first_index: files.iter().filter_map(|file| file.index).min(),
            last_index: newest.and_then(|file| file.index),
            last_term: newest.and_then(|file| file.term),
        });
        Ok(())
    }

    fn add_replay(&mut self, replayed: &ReplayedStore) -> Result<(), String> {
        let database = Database::of(&*replayed.image).map_err(|error| error.to_string())?;
        let keys = Some(replayed.count().map_err(|error| error.to_string())?);
        let buckets = read_opened_buckets(database.reader().image());
        self.content = ContentFigures { keys, ..ContentFigures::of(&database, &buckets) };
        self.replayed_index = Some(replayed.to).filter(|to| Some(*to) > self.consistent_index);
        if self.problems.is_empty() {
            self.problems.extend(replayed.corruption.clone());
        }
        Ok(())
    }
}

impl ContentFigures {
    /// Reads everything except the number of keys, which takes a scan.
    fn of(database: &Database<'_>, buckets: &Buckets) -> Self {
        let is_intact = |bucket| buckets.are_intact(&[bucket]);
        let alarms = buckets.decoded(Bucket::Alarm).filter_map(|row| match row {
            Row::Alarm(it) => Some(Alarm {
                alarm: it.alarm().as_str_name(),
                member_id: format!("{:x}", it.member_id),
            }),
            _ => None,
        });
        Self {
            revision: inspect::current_revision(database.tx()).ok(),
            compact_revision: is_intact(Bucket::Meta).then(|| buckets.compacted().max(0)),
            keys: None,
            leases: rows(buckets, Bucket::Lease),
            alarms: is_intact(Bucket::Alarm).then(|| alarms.collect()),
            auth_enabled: is_intact(Bucket::Auth).then(|| buckets.auth_enabled()),
            users: rows(buckets, Bucket::AuthUsers),
            roles: rows(buckets, Bucket::AuthRoles),
        }
    }
}

fn rows(buckets: &Buckets, bucket: Bucket) -> Option<u64> {
    buckets.are_intact(&[bucket]).then(|| buckets.get(bucket).len() as u64)
}
