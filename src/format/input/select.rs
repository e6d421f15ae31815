//! Finds the etcd data among the files of an unpacked archive or a backup directory.
//!
//! A directory with one snapshot directly in it means that snapshot, unless another file in it or
//! below it may be a backup. Archives, data directories, unreadable and zero-filled files count,
//! and so does a backup directly inside a linked directory. Compressed text, a tar file without
//! etcd data and OpenShift's `static_kuberesources*` do not. An unfinished `.part` file counts only
//! inside an archive, and only if it starts like a database.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;

use super::error::ErrorKind;
use super::extract::{Extractor, is_macos_metadata};
use super::format::{Format, peek};
use super::gardener;
use super::v2_backup::is_v2_backup;
use super::{InputSubject, decompress};
use crate::base::disk::parent_of;
use crate::format::data_dir::layout;
use crate::format::{snap, wal};

/// How likely an entry is to be what the user means, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// A data directory, or a database that may be compressed.
    Backup,
    /// An archive, or a backup that is damaged or in an unsupported format.
    Archive,
    /// A WAL segment or `.snap` file outside a data directory.
    RaftFile,
    Other,
}

/// The depth to which the subdirectories of a backup directory are searched.
const MAX_DEPTH: usize = 8;
/// The number of leading bytes that show whether a file is text or zero-filled.
const HEAD_BYTES: u64 = 8192;
/// The endings of backups that may not be recognizable by their content.
const BACKUP_SUFFIXES: [&str; 13] = [
    ".db", ".gz", ".tgz", ".zst", ".xz", ".zip", ".tar", ".bz2", ".lz4", ".7z", ".age", ".gpg",
    ".enc",
];

/// Returns the only best candidate under `selection`, relative to the archive's root.
///
/// `nested` is the path of this archive inside outer ones. Errors name entries by their full path.
pub(super) fn choose(
    archive: &Extractor<'_>,
    selection: Option<&Path>,
    nested: &Path,
    subject: InputSubject,
) -> Result<PathBuf, ErrorKind> {
    let is_explicit = selection.is_some();
    let selection = selection.unwrap_or(Path::new(""));
    // The selection names a file, or continues inside a nested archive.
    if let Some(file) = selection.ancestors().find(|path| archive.files.contains(*path)) {
        return Ok(file.to_owned());
    }
    let mut ranked: BTreeMap<Rank, BTreeSet<&Path>> = BTreeMap::new();
    for file in archive.files.iter().filter(|file| file.starts_with(selection)) {
        let (rank, path) = match data_directory(file) {
            Some(directory) => (Rank::Backup, directory),
            None => (rank(&archive.root.join(file)), file.as_path()),
        };
        ranked.entry(rank).or_default().insert(path);
    }
    // Rank every other possible backup with the best ones, so that it makes the choice ambiguous.
    if let Some(backups) = ranked.get(&Rank::Backup).or(ranked.get(&Rank::Archive)) {
        let is_rival = |path: &&Path| may_be_backup(&archive.root.join(path));
        let rivals: Vec<_> = ranked.values().flatten().copied().filter(is_rival).collect();
        let possible_backups = backups.iter().copied().chain(rivals).collect();
        ranked.insert(Rank::Backup, possible_backups);
    }
    // Choose an unrecognized file only if it is the only file.
    let best = ranked.pop_first().filter(|(rank, paths)| *rank != Rank::Other || paths.len() == 1);
    let mut candidates: Vec<&Path> = best.into_iter().flat_map(|(_, paths)| paths).collect();
    merge_v2_backups(&mut candidates, &archive.root, subject);
    if is_explicit && candidates.contains(&selection) {
        candidates = vec![selection];
    }
    let chosen = match (&candidates[..], archive.links.first()) {
        ([only], _) => *only,
        ([], Some(link)) => return Err(ErrorKind::Link(link.clone())),
        ([], None) if is_explicit && !archive.root.join(selection).exists() => {
            return Err(ErrorKind::NoSuchEntry(nested.join(selection)));
        }
        ([], None) => return Err(ErrorKind::NoCandidate),
        (many, _) => {
            return Err(ErrorKind::Ambiguous(many.iter().map(|path| nested.join(path)).collect()));
        }
    };
    // Reject a data directory with a part that was stored as a link, because that part is missing.
    let is_part = |link: &&PathBuf| data_directory(link).or_else(|| owner(link)) == Some(chosen);
    match archive.links.iter().find(is_part) {
        Some(link) => Err(ErrorKind::Link(link.clone())),
        None => Ok(chosen.to_owned()),
    }
}

/// Counts the output of `etcdctl backup` and the snapshot in its directory as one candidate.
fn merge_v2_backups(candidates: &mut Vec<&Path>, root: &Path, subject: InputSubject) {
    let is_v2_directory =
        |path: &&Path| candidates.contains(path) && is_v2_backup(&root.join(path));
    let parents = candidates.iter().copied().filter_map(Path::parent);
    let directories: Vec<&Path> = parents.filter(is_v2_directory).collect();
    // Keep the snapshot if the caller reads the database, and the directory if it reads raft files.
    candidates.retain(|path| match subject {
        InputSubject::Keys | InputSubject::Member | InputSubject::Buckets => {
            !directories.contains(path)
        }
        InputSubject::RaftFiles => {
            let is_inside = path.parent().is_some_and(|parent| directories.contains(&parent));
            !is_inside
        }
    });
}

/// Returns the only snapshot directly inside a backup directory, as OpenShift and kOps write them.
///
/// Returns `None` for a file, for a data directory or a part of one, and if there is no snapshot.
pub(super) fn snapshot_in(directory: &Path) -> Result<Option<PathBuf>, ErrorKind> {
    let mut files: Vec<_> = names_in(directory).map(|name| directory.join(name)).collect();
    let v2_backup = Some(directory.join(layout::MEMBER)).filter(|member| is_v2_backup(member));
    files.retain(|file| Some(file) != v2_backup.as_ref());
    if files.iter().any(|file| is_server_file(file)) {
        return Ok(None);
    }
    files.retain(|file| file.is_file() && may_be_backup(file));
    if !files.iter().any(|file| rank(file) == Rank::Backup) {
        return Ok(None);
    }
    add_nested_backups(directory, 0, &mut files);
    files.retain(|file| !v2_backup.as_ref().is_some_and(|member| file.starts_with(member)));
    files.sort();
    if files.len() > 1 { Err(ErrorKind::SeveralSnapshots(files)) } else { Ok(files.pop()) }
}

fn is_server_file(file: &Path) -> bool {
    let names = [layout::MEMBER, layout::SNAP_NAME, layout::WAL_NAME, layout::DATABASE_NAME];
    is_raft_file(file) || names.iter().any(|name| file.ends_with(name))
}

/// Returns whether `path` is a data directory, or a database that may be compressed.
pub(crate) fn is_backup(path: &Path) -> bool {
    if path.is_file() {
        return rank(path) == Rank::Backup;
    }
    [layout::MEMBER, layout::DATABASE_IN_MEMBER].iter().any(|name| path.join(name).exists())
}

/// Adds the data directories and the possible backups in the subdirectories of `directory`.
fn add_nested_backups(directory: &Path, depth: usize, found: &mut Vec<PathBuf>) {
    for path in names_in(directory).map(|name| directory.join(name)) {
        // The caller has already listed the files at depth 0.
        if path.join(layout::MEMBER).is_dir()
            || (depth > 0 && path.is_file() && may_be_backup(&path))
        {
            found.push(path);
        } else if path.is_dir() && depth < MAX_DEPTH {
            if !path.is_symlink() {
                add_nested_backups(&path, depth + 1, found);
            } else if !leads_back(&path, directory) {
                // A link can lead anywhere, so the search ends in its target.
                add_nested_backups(&path, MAX_DEPTH, found);
            }
        }
    }
}

/// Returns whether `link` resolves to `directory` or to one of its ancestors.
fn leads_back(link: &Path, directory: &Path) -> bool {
    let resolved = link.canonicalize().ok().zip(directory.canonicalize().ok());
    resolved.is_some_and(|(target, directory)| directory.starts_with(target))
}

/// Returns whether `file` can be a backup.
///
/// Archives and unreadable files count, because an older snapshot must not be read in their place.
pub(crate) fn may_be_backup(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    // OpenShift stores its static pods in an archive next to the snapshot. A `.part` file is an
    // unfinished download.
    if name.starts_with("static_kuberesources")
        || name.ends_with(".part")
        || gardener::is_delta(file)
        || !file.is_file()
    {
        return false;
    }
    File::open(file).and_then(|mut file| may_hold_backup(&name, &mut file, true)).unwrap_or(true)
}

/// Returns whether a file has a usual name of a snapshot, or one that a save derives from that.
pub(crate) fn is_named_snapshot(file: &Path) -> bool {
    static ENDING: LazyLock<Regex> = LazyLock::new(|| {
        let pattern = concat!(
            r"\.(db|snap|snapshot)(\.(gz|zst|xz))?(\.age)?",
            r"(\.(before|doubtful)-[0-9]+(-bytes)?(\.[0-9]+)*)?$"
        );
        Regex::new(pattern).expect("the pattern is valid")
    });
    // A server gives this name to its own `.snap` files.
    static TERM_AND_INDEX: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"^[0-9a-f]{16}-[0-9a-f]{16}\.snap$").expect("the pattern is valid")
    });
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    ENDING.is_match(&name) && !TERM_AND_INDEX.is_match(&name)
}

/// Returns whether a file is empty or starts with zeros, as after a failed job or a crash.
pub(crate) fn is_blank(file: &Path) -> io::Result<bool> {
    let mut head = Vec::new();
    File::open(file)?.take(HEAD_BYTES).read_to_end(&mut head)?;
    Ok(head.iter().all(|byte| *byte == 0))
}

/// Returns false if neither the name nor the content suggests a backup, or the content rules it out.
fn may_hold_backup(name: &str, file: &mut dyn Read, opens_tar: bool) -> io::Result<bool> {
    let (outer, file) = peek(file)?;
    let is_compressed = matches!(outer, Format::Gzip | Format::Zstd | Format::Xz);
    let (format, mut content) = peek(decompress(file)?)?;
    match format {
        Format::Tar if opens_tar => return tar_may_hold_backup(&mut content),
        Format::Foreign(foreign) if !foreign.may_be_backup => {}
        Format::Other => {}
        _ => return Ok(true),
    }
    let mut head = Vec::new();
    content.take(HEAD_BYTES).read_to_end(&mut head)?;
    if is_compressed && !name.contains(".db.") {
        // An empty stream is a failed backup, or a rotated log.
        let is_text = if head.is_empty() {
            name.split('.').any(|part| part.ends_with("log"))
        } else {
            head.iter().all(|byte| *byte >= b'\t')
        };
        return Ok(!is_text);
    }
    // A crash can leave a backup filled with zeros. etcd's preallocated `.tmp` files look the same.
    let is_zeroed = !head.is_empty() && head.iter().all(|byte| *byte == 0);
    Ok(is_compressed
        || BACKUP_SUFFIXES.iter().any(|end| name.ends_with(end))
        || is_zeroed && !name.ends_with(".tmp") && !is_raft_file(Path::new(name)))
}

fn tar_may_hold_backup(stream: &mut dyn Read) -> io::Result<bool> {
    // The limit bounds the time, and the memory for an entry's headers.
    const MAX_BYTES: u64 = 256 << 20;
    let mut archive = tar::Archive::new(stream.take(MAX_BYTES));
    for entry in archive.entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if data_directory(&path).is_some()
            || name == "db"
            || is_raft_file(&path)
            || may_hold_backup(&name, &mut entry, false)?
        {
            return Ok(true);
        }
    }
    Ok(archive.into_inner().limit() == 0)
}

/// Returns the entries of the directory that holds `file`.
pub(super) fn siblings(file: &Path) -> Vec<PathBuf> {
    names_in(parent_of(file)).map(|name| file.with_file_name(name)).collect()
}

/// An unreadable directory counts as empty. The reader that opens it reports the error.
fn names_in(directory: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = directory.read_dir().into_iter().flatten().flatten();
    entries.map(|entry| PathBuf::from(entry.file_name())).filter(|name| !is_macos_metadata(name))
}

/// Returns the data directory that `file` belongs to.
fn data_directory(file: &Path) -> Option<&Path> {
    let directory = file.parent()?;
    let in_member = directory.parent()?.ends_with(layout::MEMBER);
    // Without a `member` directory above them, `snap` and `wal` could be anything.
    let has_etcd_name = file.ends_with(layout::DATABASE_NAME)
        || file.to_string_lossy().ends_with(".snap.db")
        || is_raft_file(file);
    if in_member || has_etcd_name { owner(directory) } else { None }
}

/// Returns the data directory that has `directory` as its `snap` or `wal` directory.
fn owner(directory: &Path) -> Option<&Path> {
    if !directory.ends_with(layout::SNAP_NAME) && !directory.ends_with(layout::WAL_NAME) {
        return None;
    }
    let member = directory.parent()?;
    if member.ends_with(layout::MEMBER) { member.parent() } else { Some(member) }
}

pub(super) fn is_raft_file(file: &Path) -> bool {
    let name = file.to_string_lossy();
    wal::is_named_segment(&name) || snap::is_named_snap(&name)
}

fn rank(file: &Path) -> Rank {
    let format = File::open(file).and_then(decompress).and_then(peek).map(|(format, _)| format);
    match format {
        Ok(Format::Database) => Rank::Backup,
        Ok(Format::Foreign(foreign)) if foreign.may_be_backup => Rank::Archive,
        Ok(Format::Foreign(_)) => Rank::Other,
        Ok(Format::Other) if is_raft_file(file) => Rank::RaftFile,
        // A database with both meta pages damaged is recognizable only by its name.
        Ok(Format::Other) if file.extension().is_some_and(|end| end == "db") => Rank::Backup,
        Ok(Format::Other) => Rank::Other,
        // A decompression error is reported if the file is chosen.
        Ok(_) | Err(_) => Rank::Archive,
    }
}
