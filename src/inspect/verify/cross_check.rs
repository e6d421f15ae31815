//! Checks the WAL and the `.snap` files of a data directory, and compares them with the database.
//!
//! The raft indexes in these files must be in this order:
//!
//! ```text
//!  first WAL entry - 1  <=  snapshot index  <=  consistent index  <=  last WAL entry
//!                           snapshot index  <=  commit index      <=  last WAL entry
//! ```
//! Otherwise a server either fails to start or silently skips new writes.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::findings::{FindingCause, Findings};
use super::run::is_missing;
use super::single_file::read_snap;
use super::voters::{self, Sources};
use super::{DatabaseFacts, LogFacts, Place, Severity};
use crate::base::disk;
use crate::base::os::procfs;
use crate::format::bolt::check;
use crate::format::data_dir::DataDir;
use crate::format::schema::{Bucket, Version};
use crate::format::snap::{self, FileKind, Snap};
use crate::format::wal::{self, Access, Fault, Listing, Report, Wal};
use crate::inspect::logs::{EndProblem, MemberFiles, has_writer, pin};

/// Facts about the files that a server reads at startup.
#[derive(Debug)]
pub(crate) struct StartFiles {
    /// The member that wrote the WAL.
    pub(crate) member_id: Option<u64>,
    /// The index of the `.snap` file that etcd 3.6 and older start from, or 0.
    pub(crate) snap_index: u64,
    /// The cluster version in that file's v2 store.
    pub(crate) v2_version: Option<Version>,
    /// The paths in that file's v2 store that etcd 3.6 rejects.
    pub(crate) v2_content: Vec<String>,
    /// The indexes of the `.snap.db` files.
    pub(crate) received: Vec<u64>,
    pub(crate) segments: Vec<wal::SegmentName>,
}

struct DirectoryCheck<'r> {
    findings: &'r mut Findings,
    database: Option<&'r DatabaseFacts>,
    database_file: PathBuf,
    /// The WAL's segment files, in order.
    segments: Vec<PathBuf>,
}

/// The WAL and the `.snap` files, each checked on its own.
pub(super) struct RaftFiles {
    snaps: Snaps,
    wal: Wal,
    /// Whether a server is writing the WAL.
    is_written: bool,
    report: Report,
    facts: LogFacts,
    pub(super) matches_database: bool,
}

impl RaftFiles {
    /// Returns `None` if the WAL cannot be opened. An unreadable file is reported, and the checks
    /// that depend on it are skipped. `check` is like [`super::MatchWal`].
    pub(super) fn read(
        directory: &DataDir,
        live: bool,
        findings: &mut Findings,
        check: impl FnOnce(&Wal) -> (Report, bool),
    ) -> Option<Self> {
        let database_file = directory.database();
        let mut walk =
            DirectoryCheck { findings, database: None, database_file, segments: Vec::new() };
        let snaps = walk.snap_directory(&directory.snap(), live);
        let (wal, is_written) = pin(walk.open(directory.wal(), live)?, live);
        let (report, matches_database) = check(&wal);
        let (report, facts) = walk.log(&wal, report);
        Some(Self { snaps, wal, is_written, report, facts, matches_database })
    }

    pub(super) fn last_index(&self) -> Option<u64> {
        self.facts.last_index
    }

    /// Compares all files with each other.
    pub(super) fn compare(
        &self,
        directory: &DataDir,
        database: Option<&DatabaseFacts>,
        live: bool,
        findings: &mut Findings,
    ) -> (LogFacts, StartFiles) {
        let segments = self.wal.segments().iter().map(|one| one.path().to_owned()).collect();
        let database_file = directory.database();
        DirectoryCheck { findings, database, database_file, segments }
            .compare_files(directory, self, live)
    }

    /// Returns the WAL, unless it has a finding or a server can still change it.
    pub(super) fn into_intact_wal(self) -> Option<Wal> {
        if self.is_written || !self.report.findings.is_empty() {
            return None;
        }
        Some(self.wal)
    }
}

pub(super) fn is_io_error(finding: &wal::Finding) -> bool {
    matches!(finding.fault, Fault::Disk { .. })
}

#[derive(Default)]
struct Snaps {
    /// The valid `.snap` files, oldest first.
    sound: Vec<Snap>,
    /// The `.snap.db` files that a leader sent, each with the index in its name.
    databases: Vec<(Option<u64>, PathBuf)>,
    /// Whether the directory or a file in it could not be read.
    unread: bool,
    /// All files in the directory.
    files: Vec<(PathBuf, FileKind)>,
}

impl Snaps {
    /// Returns the `.snap` file that etcd 3.6 and older start from, which is the newest one that
    /// has a committed snapshot record in the WAL.
    fn start(&self, report: &Report, commit: u64) -> Option<&Snap> {
        let is_committed = |snap: &&Snap| {
            let mut records = report.snapshots.iter();
            snap.index <= commit
                && records.any(|record| record.index == snap.index && record.term == snap.term)
        };
        self.sound.iter().filter(is_committed).max_by_key(|snap| snap.index)
    }
}

/// Returns whether a running server has removed `file` since the directory was listed.
fn was_removed_by_server(file: &Path, live: bool) -> bool {
    live && is_missing(file).is_ok_and(|missing| missing)
}

/// Returns whether `/proc` shows that the server of `database` has only deleted segments open.
fn writes_deleted_wal(database: &Path) -> bool {
    let Ok(database) = database.metadata() else { return false };
    let is_server = |lock: &procfs::Flock| {
        lock.has_inode(database.ino()) && lock.has_device(database.dev() as rustix::fs::Dev)
    };
    let Some(server) = procfs::flocks().into_iter().find(is_server) else { return false };
    let files = procfs::open_files(server.pid.into());
    let has_open = |end: &str| files.iter().any(|file| file.to_string_lossy().ends_with(end));
    has_open(".wal (deleted)") && !has_open(".wal")
}

impl DirectoryCheck<'_> {
    fn compare_files(
        &mut self,
        directory: &DataDir,
        raft: &RaftFiles,
        live: bool,
    ) -> (LogFacts, StartFiles) {
        let RaftFiles { ref snaps, ref wal, is_written, ref report, ref facts, .. } = *raft;
        let start = snaps.start(report, facts.commit);
        let store = start.and_then(|snap| snap.store().ok());
        let files = StartFiles {
            member_id: report.metadata.map(|metadata| metadata.node_id),
            snap_index: start.map_or(0, |snap| snap.index),
            v2_version: store.as_ref().and_then(|store| Version::parse(store.version.as_ref()?)),
            v2_content: store.map(|store| store.custom_content()).unwrap_or_default(),
            received: snaps.databases.iter().filter_map(|(index, _)| *index).collect(),
            segments: wal.segments().iter().map(|segment| segment.name).collect(),
        };
        if report.findings.iter().any(is_io_error) {
            return (facts.clone(), files);
        }
        self.snapshots(directory, report, snaps, facts.commit, live);
        self.received(snaps, facts, live);
        self.wal_end(wal, report, snaps, is_written);
        // Do not compare the indexes of a running server. It has advanced since the database was
        // read.
        if !live {
            self.indexes(directory, report, facts);
        }
        if !live && !snaps.unread {
            self.recovery(directory, report, facts, snaps);
        }
        if self.membership(directory.wal(), report) && !live && facts.exact && !snaps.unread {
            self.voters(directory, report, facts, snaps);
        }
        if live && !has_writer(wal) {
            self.excuse_unused_wal(directory.wal());
        }
        (facts.clone(), files)
    }

    fn snap_directory(&mut self, folder: &Path, live: bool) -> Snaps {
        let mut found = Snaps::default();
        let files = match snap::list(folder) {
            Ok(files) => files,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let what = "the directory is missing".into();
                self.findings.damaged(FindingCause::SnapFile, folder, what);
                return found;
            }
            Err(error) => {
                self.findings.unread(folder, error.to_string());
                found.unread = true;
                return found;
            }
        };
        found.files.clone_from(&files);
        for (file, kind) in files {
            match kind {
                FileKind::Snap(name) => {
                    let before = self.findings.0.len();
                    match read_snap(&file, true, self.findings) {
                        Ok(Some(snap)) => found.sound.push(snap),
                        // etcd never generates this file name, and skips a `.snap` file that it
                        // cannot read. Damage in this file is therefore only a note.
                        Ok(None) if name.is_none() => {
                            for finding in &mut self.findings.0[before..] {
                                finding.severity = Severity::Note;
                                finding.what.push_str(
                                    " (etcd never uses this name, and does not need the file)",
                                );
                            }
                        }
                        Ok(None) => {}
                        Err(_) if was_removed_by_server(&file, live) => {}
                        Err(error) => {
                            self.findings.unread(&file, error.reason());
                            found.unread = true;
                        }
                    }
                }
                FileKind::SnapDb(index) => found.databases.push((index, file)),
                FileKind::Broken => {
                    let what = "etcd could not read this .snap file, and it was set aside".into();
                    self.findings.note(&file, what);
                }
                FileKind::DefragScratch => {
                    let what =
                        "left over from an interrupted defragmentation; etcd ignores it".into();
                    self.findings.note(&file, what);
                }
                FileKind::Partial => {
                    let what =
                        "a partly received database; etcd deletes it at the next start".into();
                    self.findings.note(&file, what);
                }
                FileKind::Db | FileKind::Other => {}
            }
        }
        found
    }

    /// Checks the `.snap.db` files that a leader sent. An invalid file is damage only if a server
    /// needs it: the file has the index of the starting snapshot, and the database is older.
    fn received(&mut self, snaps: &Snaps, facts: &LogFacts, live: bool) {
        let applied = self.database.and_then(|database| database.consistent_index).unwrap_or(0);
        for (index, file) in &snaps.databases {
            let opened = disk::open_read_only(file);
            let image = opened.and_then(|opened| disk::image(file, &opened, false));
            let structure = match image.and_then(|image| check::check(&*image)) {
                Ok(structure) => structure,
                // A running server has renamed the file to `db` since the listing.
                Err(_) if was_removed_by_server(file, live) => continue,
                Err(error) => {
                    self.findings.unread(file, error.reason());
                    continue;
                }
            };
            let needed = *index == Some(facts.snapshot_index) && facts.snapshot_index > applied;
            let first = structure.findings.first();
            let (severity, what) = match structure.findings.split_first() {
                None => (
                    Severity::Note,
                    "a database received from the leader, not installed yet".into(),
                ),
                Some((first, rest)) => {
                    let more = match rest.len() {
                        0 => String::new(),
                        more => format!(" (and {more} more findings)"),
                    };
                    let what = format!(
                        "the database received from the leader is invalid: {}{more}",
                        check::WithoutByte(first)
                    );
                    (if needed { Severity::Damaged } else { Severity::Note }, what)
                }
            };
            let place = first.map_or(Place::UNKNOWN, Place::from);
            self.findings.add(severity, FindingCause::ReceivedDatabase, file, place, what);
        }
    }

    fn open(&mut self, folder: &Path, live: bool) -> Option<Wal> {
        let listing = match Listing::read(folder) {
            Ok(listing) if !listing.segments.is_empty() => listing,
            Err(wal::Error::Folder { folder, source })
                if source.kind() != std::io::ErrorKind::NotFound =>
            {
                self.findings.unread(&folder, source.to_string());
                return None;
            }
            Ok(_) | Err(wal::Error::Folder { .. }) if live => {
                self.running_without_wal(folder);
                return None;
            }
            Ok(_) | Err(wal::Error::Folder { .. }) => {
                let what = "no WAL segments found, so etcd would start a new WAL with this \
                     database; if the WAL is stored elsewhere, pass --wal-dir"
                    .into();
                self.findings.damaged(FindingCause::WalMissing, folder, what);
                return None;
            }
            Err(error) => {
                self.findings.damaged(FindingCause::WalMissing, folder, error.to_string());
                return None;
            }
        };
        // Do not mmap the segments. A running server truncates its last segment when it starts a
        // new one, and reading the truncated part of a mapping raises SIGBUS.
        match Wal::open(&listing, 0..listing.segments.len(), Access::Positioned) {
            Ok(wal) => Some(wal),
            Err(wal::Error::Disk(error)) => {
                self.findings.unread(error.file(), error.reason());
                None
            }
            Err(error) => {
                self.findings.damaged(FindingCause::WalMissing, folder, error.to_string());
                None
            }
        }
    }

    /// Reports that a running server has no WAL in `folder`. Its WAL is elsewhere, or was deleted.
    fn running_without_wal(&mut self, folder: &Path) {
        let (severity, what) = if writes_deleted_wal(&self.database_file) {
            (Severity::Damaged, "the WAL was deleted while a server has it open")
        } else {
            (
                Severity::Unread,
                "no WAL segments found, but a running server has the database open; pass its WAL \
                 directory with --wal-dir",
            )
        };
        self.findings.add(severity, FindingCause::WalMissing, folder, None, what.into());
    }

    /// Replaces the findings that the WAL does not fit the database with advice to pass
    /// `--wal-dir`.
    ///
    /// A WAL that the running server has not locked can be an old copy.
    fn excuse_unused_wal(&mut self, folder: &Path) {
        let count = self.findings.0.len();
        self.findings.0.retain(|finding| {
            let is_mismatch = matches!(
                finding.cause,
                FindingCause::IndexBeyondWal(_) | FindingCause::OtherCluster
            );
            !(is_mismatch && finding.severity == Severity::Damaged)
        });
        if self.findings.0.len() < count {
            let what = "this WAL does not fit the database, and the running server has not locked \
                 it; pass the server's WAL directory with --wal-dir";
            self.findings.add(
                Severity::Unread,
                FindingCause::WalMissing,
                folder,
                None,
                what.into(),
            );
        }
    }

    /// Records the findings of the WAL's own check, and summarizes the WAL.
    fn log(&mut self, wal: &Wal, mut report: Report) -> (Report, LogFacts) {
        drop_after_io_error(&mut report);
        self.segments = wal.segments().iter().map(|segment| segment.path().to_owned()).collect();
        let mut facts = LogFacts::of(&report, self.segments.len());
        facts.exact = true;
        for finding in &report.findings {
            let severity =
                if is_io_error(finding) { Severity::Unread } else { finding.severity.into() };
            facts.exact &= severity < Severity::Unread;
            let cause = FindingCause::Wal(finding.fault.clone());
            self.findings.add(severity, cause, &finding.file, finding, finding.fault.to_string());
        }
        (report, facts)
    }

    /// Compares the WAL's snapshot records with the `.snap` files.
    fn snapshots(
        &mut self,
        directory: &DataDir,
        report: &Report,
        snaps: &Snaps,
        commit: u64,
        live: bool,
    ) {
        // A crash can leave the last snapshot record uncommitted, because etcd writes that record
        // before the hard state.
        let last = report.snapshots.last().zip(report.snapshots_at.last());
        if let Some((record, &(segment, byte))) = last
            && record.index > commit
            && report.hard_state.is_some()
            && !live
        {
            let file =
                self.segments.get(segment).map_or(directory.wal(), PathBuf::as_path).to_owned();
            let what = format!(
                "the snapshot record at index {} is above commit index {commit}, so etcd ignores \
                 it",
                record.index
            );
            self.findings.add(Severity::Note, FindingCause::Other, &file, Some(byte), what);
        }
        for snap in &snaps.sound {
            let (index, term) = (snap.index, snap.term);
            let record = report.snapshots.iter().rfind(|record| record.index == index);
            if let Some(record) = record
                && record.term != term
            {
                let what = format!(
                    "the snapshot at index {index} has term {term}, but its WAL record has term {}",
                    record.term
                );
                self.findings.damaged(FindingCause::SnapFile, &snap.file, what);
            } else if record.is_none() && report.first_index.is_some_and(|first| index >= first) {
                // Report a missing record only within the WAL's range, because the record of an
                // older snapshot may have been purged with its segment.
                let what = format!(
                    "the WAL has no snapshot record at index {index}, so etcd ignores this file"
                );
                self.findings.note(&snap.file, what);
            } else if index > commit && report.hard_state.is_some() {
                let what = format!(
                    "index {index} is above commit index {commit}, so etcd ignores this file"
                );
                self.findings.note(&snap.file, what);
            }
        }
    }

    fn indexes(&mut self, directory: &DataDir, report: &Report, facts: &LogFacts) {
        let Some(database) = self.database else { return };
        let db = self.database_file.clone();
        let applied = database.consistent_index;
        if applied.unwrap_or(0) == 0 && database.revisions > 0 && facts.commit > 0 {
            let what = format!(
                "expected a positive consistent_index, found {}, although bucket key has {} rows: \
                 etcd would apply the WAL a second time",
                applied.map_or("none", |_| "0"),
                database.revisions
            );
            self.findings.damaged(FindingCause::IndexMissing, &db, what);
        }
        let terms = report.hard_state.as_ref().map_or(0, |state| state.term());
        let terms = terms.max(report.last.map_or(0, |(_, term)| term));
        // A restore by etcdctl 3.4 keeps the term of a newer snapshot until the first start.
        let is_just_restored = terms == 1 && applied == Some(facts.snapshot_index);
        if let Some(term) = database.term
            && term > terms
            && !is_just_restored
            && report.hard_state.is_some()
        {
            let what = format!(
                "bucket meta: term {term} is greater than the last term in the WAL, {terms}"
            );
            self.findings.damaged(FindingCause::Inconsistent(Bucket::Meta), &db, what);
        }
        if report.hard_state.is_none() && facts.exact && applied.unwrap_or(0) > facts.snapshot_index
        {
            let what = format!(
                "expected a hard state that commits entry {}, which the database has applied, \
                 found none: etcd 3.6 and older hang at start",
                applied.unwrap_or(0)
            );
            let file = self.segments.last().map_or(directory.wal(), PathBuf::as_path).to_owned();
            self.findings.damaged(FindingCause::NoHardState, &file, what);
        }
    }

    /// Reports that entries are missing after the last one, or may be.
    fn wal_end(&mut self, wal: &Wal, report: &Report, snaps: &Snaps, is_live: bool) {
        let applied = self.database.and_then(|database| database.consistent_index);
        let member_files = MemberFiles { applied, snap_files: snaps.files.clone(), is_live };
        let Some(problem) = EndProblem::find(wal, report, &member_files) else { return };
        let severity = if problem.is_certain() { Severity::Damaged } else { Severity::Unread };
        let (cause, file) = match problem {
            EndProblem::BehindDatabase { applied, last, .. } => {
                (FindingCause::IndexBeyondWal(applied - last), &self.database_file)
            }
            _ => (FindingCause::WalEnd, self.segments.last().unwrap_or(&self.database_file)),
        };
        self.findings.add(severity, cause, file, None, problem.to_string());
    }

    /// Checks that a server could start: the database must have reached the starting snapshot, and
    /// the WAL must hold every later entry.
    fn recovery(&mut self, directory: &DataDir, report: &Report, facts: &LogFacts, snaps: &Snaps) {
        let Some(database) = self.database else { return };
        let applied = database.consistent_index;
        let snapshot = facts.snapshot_index;
        // etcd 3.7 needs only the WAL record. Older versions also need its `.snap` file.
        let by_record = database
            .storage_version
            .as_ref()
            .is_some_and(|version| (version.major, version.minor) >= (3, 7));
        let start = if by_record {
            snapshot
        } else {
            snaps.start(report, facts.commit).map_or(0, |snap| snap.index)
        };
        let bridged = snaps.databases.iter().any(|(index, _)| *index == Some(snapshot));
        // Any `.snap.db` file with the snapshot's index counts. `received` reports an invalid one.
        if snapshot > applied.unwrap_or(0) && database.complete && !bridged {
            // etcd 3.4 stores an index with each snapshot, so a database without one is new.
            let enough = start <= applied.unwrap_or(0);
            let severity = if enough { Severity::Note } else { Severity::Damaged };
            let before = if enough {
                "; etcd 3.6 and older start from an older .snap file, but 3.7 does not start"
            } else {
                ""
            };
            let what = format!(
                "consistent_index {} is below the newest snapshot, index {snapshot}, and there is \
                 no {snapshot:016x}.snap.db to replace the database{before}",
                applied.map_or("(none)".to_owned(), |index| index.to_string()),
            );
            self.findings.add(
                severity,
                FindingCause::IndexBelowSnapshot,
                &self.database_file,
                None,
                what,
            );
        }
        let Some(first) = facts.whole_from else { return };
        if first <= start.saturating_add(1) {
            return;
        }
        let missing = first - start - 1;
        let entries = if missing == 1 { "entry is" } else { "entries are" };
        let from = match (start, snapshot) {
            (0, 0) => "there is no snapshot to start from".to_owned(),
            (0, _) => format!(
                "etcd 3.6 and older need a .snap file, but none is usable (the newest snapshot \
                 record has index {snapshot})"
            ),
            _ => format!("the newest usable snapshot has index {start}"),
        };
        let what = if facts.first_index == Some(first) {
            format!("the WAL begins at entry {first}: {from}; {missing} {entries} missing")
        } else {
            let last = first - 1;
            format!("a snapshot from the leader replaced the entries up to {last}: {from}")
        };
        let file = self.segments.first().map_or(directory.wal(), PathBuf::as_path).to_owned();
        self.findings.damaged(FindingCause::WalStartsLate, &file, what);
    }

    /// Checks that the database lists the member that wrote the WAL. Returns false if the voter
    /// checks should be skipped.
    fn membership(&mut self, wal: &Path, report: &Report) -> bool {
        let Some(database) = self.database else { return false };
        let Some(metadata) = report.metadata else {
            let gone = report.findings.iter().any(|finding| finding.fault == Fault::EmptySegment);
            if !gone {
                let what =
                    "the WAL has no metadata record, so its member and cluster IDs are unknown"
                        .into();
                self.findings.damaged(FindingCause::NoWalMetadata, wal, what);
            }
            return false;
        };
        let id = metadata.node_id;
        let known = database.members.iter().any(|member| member.id == id);
        let partly = !database.complete || database.members_in_part;
        if known || partly || database.members.is_empty() {
            return true;
        }
        let db = self.database_file.clone();
        let ids: Vec<String> = database.members.iter().map(|one| format!("{:x}", one.id)).collect();
        let ids = ids.join(", ");
        if database.removed.contains(&id) {
            let what = format!("this member ({id:x}) was removed from the cluster");
            self.findings.add(Severity::Note, FindingCause::MemberRemoved, &db, None, what);
        } else {
            // A restore with etcd 3.4 leaves the old cluster's members in the database, so the
            // mismatch is only a note for a 3.4 database.
            let old = database.storage_version.is_none() && database.term.is_none();
            let severity = if old { Severity::Note } else { Severity::Damaged };
            let what = format!(
                "bucket members lists {ids}, but member {id:x} of cluster {:x} wrote the WAL: the \
                 database and the WAL come from different clusters",
                metadata.cluster_id
            );
            self.findings.add(severity, FindingCause::OtherCluster, &db, None, what);
        }
        false
    }

    /// Checks the voters that the database, the `.snap` file and the WAL record.
    fn voters(&mut self, directory: &DataDir, report: &Report, facts: &LogFacts, snaps: &Snaps) {
        let (Some(database), Some(metadata)) = (self.database, report.metadata) else { return };
        let snap = snaps.start(report, facts.commit);
        // The voters are unknown if there is no snapshot and the WAL does not start at entry 1.
        if snap.is_none() && facts.whole_from.is_none_or(|first| first > 1) {
            return;
        }
        let is_live = |change: &&wal::Change| report.live.contains(change.at, change.index);
        let changes: Vec<&wal::Change> = report.changes.iter().filter(is_live).collect();
        let sources = Sources {
            database,
            database_file: &self.database_file,
            snap,
            wal: directory.wal(),
            changes: &changes,
            whole_from: report.whole_from,
            own: metadata.node_id,
        };
        voters::check(&sources, self.findings);
    }
}

/// Drops the findings that follow the first I/O error, because that error may have caused them.
pub(super) fn drop_after_io_error(report: &mut Report) {
    if let Some(first) = report.findings.iter().position(is_io_error) {
        report.findings.truncate(first + 1);
    }
}

#[cfg(test)]
mod tests {
    use std::borrow::Cow;

    use super::*;
    use crate::base::disk::{Image, MemoryImage};
    use crate::format::schema::Member;
    use crate::format::wal::{Segment, SegmentName};

    /// A file in which every read past `end` fails.
    struct Failing {
        file: MemoryImage,
        end: u64,
    }

    impl Image for Failing {
        fn path(&self) -> &Path {
            self.file.path()
        }

        fn len(&self) -> u64 {
            self.file.len()
        }

        fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, disk::Error> {
            if offset + length as u64 > self.end {
                let file = self.path().to_owned();
                let source = std::io::Error::from_raw_os_error(5);
                return Err(disk::Error::Io { file, source });
            }
            self.file.bytes(offset, length)
        }
    }

    #[test]
    fn io_error_is_the_only_finding() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/data-3.6");
        let directory = DataDir::open(&folder).unwrap();
        let name = SegmentName { sequence: 0, index: 0 };
        let content = std::fs::read(directory.wal().join(name.to_string())).unwrap();
        let database = DatabaseFacts {
            consistent_index: Some(718),
            members: vec![Member { id: 0x9174365267f7af9, ..Member::default() }],
            revisions: 712,
            complete: true,
            ..DatabaseFacts::default()
        };
        for end in [0, 4096, 90_000] {
            let file = MemoryImage { name: "0.wal".into(), content: content.clone() };
            let segment = Segment::new(name, Box::new(Failing { file, end }));
            let mut findings = Findings::default();
            let mut walk = DirectoryCheck {
                findings: &mut findings,
                database: Some(&database),
                database_file: directory.database(),
                segments: Vec::new(),
            };
            // A second segment that has only its CRC and metadata records.
            let frame = |at: usize| {
                let head: [u8; 8] = content[at..at + 8].try_into().unwrap();
                let length = u64::from_le_bytes(head) << 8 >> 8;
                let padding = head[7] & 7;
                at + 8 + usize::try_from(length).unwrap() + usize::from(padding)
            };
            let file =
                MemoryImage { name: "1.wal".into(), content: content[..frame(frame(0))].to_vec() };
            let next = Segment::new(SegmentName { sequence: 1, index: 719 }, Box::new(file));
            let wal = Wal::new(vec![segment, next]);
            let (report, facts) = walk.log(&wal, wal::check(&wal));
            let raft = RaftFiles {
                snaps: Snaps::default(),
                wal,
                is_written: false,
                report,
                facts,
                matches_database: false,
            };
            let (facts, _) = walk.compare_files(&directory, &raft, false);
            let findings = findings.0;
            let messages: Vec<_> = findings.iter().map(ToString::to_string).collect();
            assert_eq!(messages.len(), 1, "{end}: {messages:#?}");
            assert_eq!(findings[0].severity, Severity::Unread, "{messages:#?}");
            assert!(messages[0].starts_with("unread: 0.wal: byte "), "{messages:#?}");
            assert!(messages[0].contains(": Input/output error"), "{messages:#?}");
            assert!(!facts.exact);
        }
    }
}
