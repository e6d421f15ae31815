//! Detects the kind of an input and runs the checks that apply to it.

use std::path::{Path, PathBuf};

use super::cross_check::{RaftFiles, StartFiles};
use super::findings::{FindingCause, Findings};
use super::{As, DatabaseFacts, KeyScan, Kind, Report, Severity, database, single_file};
use crate::base::disk::Image;
use crate::format::data_dir::{self, DataDir};
use crate::format::wal::{self, Wal};
use crate::inspect::{OpenError, Opening, with_steady_image};

/// An error that prevents verification. Damage is a finding, not an error.
#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    #[error(transparent)]
    Kind(#[from] data_dir::Error),
    #[error(transparent)]
    Open(#[from] OpenError),
    /// The path exists but cannot be accessed.
    #[error("{}: {source}", path.display())]
    Unreadable { path: PathBuf, source: std::io::Error },
    #[error(transparent)]
    Disk(#[from] crate::base::disk::Error),
    #[error(
        "{}: expected a data directory, database, snapshot, WAL segment or .snap file, but the \
         file is none of them", path.display()
    )]
    Foreign { path: PathBuf },
}

impl VerifyError {
    /// Returns the I/O error, if this is one. Contention with a writer is not.
    fn io_error(&self) -> Option<&crate::base::disk::Error> {
        use crate::inspect::{BoltError, DiskError};
        match self {
            Self::Open(OpenError::Disk(error) | OpenError::Bolt(BoltError::Disk(error)))
            | Self::Disk(error) => (!matches!(error, DiskError::Locked { .. })).then_some(error),
            _ => None,
        }
    }
}

/// Returns whether `path` does not exist. An inaccessible path is an error, not a missing file.
pub(super) fn is_missing(path: &Path) -> Result<bool, VerifyError> {
    match std::fs::metadata(path) {
        Ok(_) => Ok(false),
        Err(source) if source.kind() == std::io::ErrorKind::NotFound => Ok(true),
        Err(source) => Err(VerifyError::Unreadable { path: path.to_owned(), source }),
    }
}

/// A report, plus the details that the `recovery` module needs to predict whether a server starts.
#[derive(Debug)]
pub(crate) struct Examination {
    pub(crate) report: Report,
    /// Present if the input is a data directory with a readable WAL.
    pub(crate) start_files: Option<StartFiles>,
    /// The database is proven to agree with the WAL, so a replay would find no difference.
    pub(crate) matches_wal: bool,
    /// The WAL of a stopped member, if it has no finding of its own.
    pub(crate) intact_wal: Option<Wal>,
}

/// Replaces [`wal::check`], and also returns whether the database agrees with the WAL.
pub(crate) type MatchWal<'a> =
    &'a mut dyn FnMut(&dyn Image, Option<&KeyScan>, &Wal) -> (wal::Report, bool);

/// Takes the database after it is verified, so that a further check sees the same commit. The last
/// argument is the index of the WAL's last entry.
type OnDatabase<'a> = &'a mut dyn FnMut(&dyn Image, &DatabaseFacts, Option<u64>);

/// Runs the checks that need no recovery code. `recovery::assess` adds the others.
pub(crate) fn examine(
    path: &Path,
    taken_for: Option<As>,
    wal: Option<&Path>,
    opening: &Opening,
    match_wal: Option<MatchWal<'_>>,
    on_database: OnDatabase<'_>,
) -> Result<Examination, VerifyError> {
    let found = data_dir::Kind::of(path)?;
    let kind = match (&found, taken_for) {
        (data_dir::Kind::DataDir(_), _) => Kind::DataDir,
        (_, Some(As::Database)) | (data_dir::Kind::Database(_), None) => Kind::Database,
        (_, Some(As::Snapshot)) | (data_dir::Kind::Snapshot(_), None) => Kind::Snapshot,
        (data_dir::Kind::Segment(_), None) => Kind::Segment,
        (data_dir::Kind::Snap(_), None) => Kind::Snap,
    };
    let mut report = Report {
        path: path.to_owned(),
        kind,
        without_hash: false,
        live: false,
        database: None,
        log: None,
        findings: Vec::new(),
    };
    let mut findings = Findings::default();
    let mut start_files = None;
    let mut matches_wal = false;
    let mut intact_wal = None;
    match (kind, found) {
        (Kind::Segment, _) => report.log = single_file::segment(path, &mut findings)?,
        (Kind::Snap, _) => single_file::snap(path, &mut findings)?,
        (_, data_dir::Kind::DataDir(directory)) => {
            let directory = directory.with_wal_in(wal);
            let raft = read_directory(
                &directory,
                opening,
                &mut report,
                &mut findings,
                match_wal,
                on_database,
            )?;
            matches_wal = raft.as_ref().is_some_and(|raft| raft.matches_database);
            let facts = report.database.as_ref();
            (report.log, start_files) = raft
                .as_ref()
                .map(|raft| raft.compare(&directory, facts, report.live, &mut findings))
                .unzip();
            intact_wal = raft.and_then(RaftFiles::into_intact_wal);
        }
        _ => {
            with_steady_image(path, opening, |image, live| {
                let facts = database::check(image, kind, &mut findings, |_| {})?;
                on_database(image, &facts, None);
                report.database = Some(facts);
                report.live = live;
                Ok::<_, VerifyError>(())
            })?;
            if taken_for.is_none() && !is_named_db(path) {
                check_detected_kind(&mut report, &mut findings)?;
            }
        }
    }
    findings.allow_for_unknown_version();
    report.findings = findings.0;
    // A database that a leader has sent can be newer than the one that was matched.
    matches_wal &= report.verdict() <= Severity::Torn
        && start_files.as_ref().is_some_and(|files| files.received.is_empty());
    Ok(Examination { report, start_files, matches_wal, intact_wal })
}

/// Checks the pages of the database, and then its rows and the other files on two threads.
fn read_directory(
    directory: &DataDir,
    opening: &Opening,
    report: &mut Report,
    findings: &mut Findings,
    mut match_wal: Option<MatchWal<'_>>,
    on_database: OnDatabase<'_>,
) -> Result<Option<RaftFiles>, VerifyError> {
    let mut read_raft = |image: Option<&dyn Image>, keys: Option<&KeyScan>, live| {
        let mut found = Findings::default();
        let files = RaftFiles::read(directory, live, &mut found, |wal| {
            match match_wal.as_mut().zip(image) {
                Some((match_wal, image)) => match_wal(image, keys, wal),
                None => (wal::check(wal), false),
            }
        });
        (files, found)
    };
    let file = directory.database();
    let mut raft = None;
    if is_missing(&file).is_ok_and(|missing| missing) {
        let what = "expected the database, found no such file";
        findings.damaged(FindingCause::DatabaseMissing, &file, what.into());
    } else {
        let checked = with_steady_image(&file, opening, |image, live| {
            report.live = live;
            let facts = database::check(image, Kind::DataDir, findings, |keys| {
                raft = Some(read_raft(Some(image), keys, live));
            })?;
            let files = raft.as_ref().and_then(|(files, _)| files.as_ref());
            on_database(image, &facts, files.and_then(RaftFiles::last_index));
            Ok::<_, VerifyError>(facts)
        });
        match checked.as_ref().err().and_then(VerifyError::io_error) {
            // Record an I/O error as a finding, so that the other files are still checked.
            Some(error) => findings.unread(&file, error.reason()),
            None => report.database = Some(checked?),
        }
    }
    let (files, mut found) = raft.unwrap_or_else(|| read_raft(None, None, report.live));
    findings.0.append(&mut found.0);
    Ok(files)
}

fn is_named_db(path: &Path) -> bool {
    let named = |path: &Path| path.file_name().is_some_and(|name| name == "db");
    named(path) || std::fs::canonicalize(path).is_ok_and(|target| named(&target))
}

/// Runs the extra checks for a file whose kind was detected from its content. Fails if the file is
/// not a database. Adds a note if the database has no SHA-256, because the user may have mistaken
/// the file for a saved snapshot.
fn check_detected_kind(report: &mut Report, findings: &mut Findings) -> Result<(), VerifyError> {
    if report.database.as_ref().is_some_and(|facts| facts.foreign) {
        return Err(VerifyError::Foreign { path: report.path.clone() });
    }
    let bare = |facts: &DatabaseFacts| facts.trailer.is_none() && facts.pages_in_use > 0;
    report.without_hash =
        report.kind == Kind::Database && report.database.as_ref().is_some_and(bare);
    if report.without_hash {
        let what = "this is a plain database, not a saved snapshot: it has no SHA-256, so a \
             changed value cannot be detected; restore it with --skip-hash-check";
        findings.note(&report.path, what.into());
    }
    Ok(())
}
