//! Checks one database file: its SHA-256, its page structure and its rows.

use std::cmp::Ordering;
use std::hash::RandomState;

use super::findings::{FindingCause, Findings};
use super::key_scan::{self, KeyScan};
use super::rows::{Find, Rows};
use super::{DatabaseFacts, Kind, Place, Severity, VerifyError};
use crate::base::disk::Image;
use crate::base::os::parallel;
use crate::base::release::{READABLE, VersionSupport};
use crate::format::bolt::check::{self, Problem};
use crate::format::bolt::{self, MetaFault, Reader};
use crate::format::mvcc::RowKey;
use crate::format::schema::{Bucket, Meta, StorageVersion, Version};
use crate::inspect::{Database, OpenError, trailer};

/// Checks the SHA-256, the pages and the rows.
///
/// `after_scan` runs after the pages are checked, while another thread checks the rows. It gets the
/// scan of bucket `key`, unless the tree has a finding or a row is doubtful.
pub(super) fn check(
    image: &dyn Image,
    kind: Kind,
    findings: &mut Findings,
    after_scan: impl FnOnce(Option<&KeyScan>),
) -> Result<DatabaseFacts, VerifyError> {
    let trailer = trailer(image).map_err(OpenError::from)?;
    // Hash on a separate thread, because hashing takes about as long as all other checks together.
    let (hash_problem, content) =
        parallel::join(|| check_hash(image, kind, trailer), || check_content(image, after_scan));
    if let Some((byte, what)) = hash_problem? {
        findings.add(Severity::Damaged, FindingCause::SnapshotHash, image.path(), Some(byte), what);
    }
    let (facts, mut content) = content?;
    findings.0.append(&mut content.0);
    Ok(DatabaseFacts { trailer, ..facts })
}

/// Says what is wrong with the SHA-256 of a database file. A file without one passes.
pub(crate) fn find_wrong_hash(database: &Database<'_>) -> Result<Option<String>, OpenError> {
    let image = database.reader().image();
    // Any other length is that of a database with a hash, or with a part of one.
    if database.live || image.len().is_multiple_of(512) {
        return Ok(None);
    }
    Ok(check_hash(image, Kind::Snapshot, database.trailer)?.map(|(_, problem)| problem))
}

/// Checks the SHA-256. If it is missing or wrong, returns the offset and message of the finding.
fn check_hash(
    image: &dyn Image,
    kind: Kind,
    trailer: Option<[u8; 32]>,
) -> Result<Option<(u64, String)>, OpenError> {
    let Some(stored) = trailer else {
        let expected = kind == Kind::Snapshot && !image.is_empty();
        return Ok(if expected { Some((image.len(), missing_hash(image)?)) } else { None });
    };
    let length = image.len() - 32;
    let what = match hashed_to(image, length)? {
        Some(computed) if computed == stored => return Ok(None),
        Some(computed) => format!(
            "the SHA-256 at the end does not match: stored {}, computed {} over {length} bytes",
            hex::encode(stored),
            hex::encode(computed),
        ),
        None => "the SHA-256 at the end is not compared, because the file has no valid meta \
             page or has a hole after its last page"
            .into(),
    };
    Ok(Some((length, what)))
}

/// Checks everything except the SHA-256.
fn check_content(
    image: &dyn Image,
    after_scan: impl FnOnce(Option<&KeyScan>),
) -> Result<(DatabaseFacts, Findings), VerifyError> {
    let seed = RandomState::new();
    let (structure, key_chunks) =
        check::check_and_scan(image, Bucket::Key.name().as_bytes(), &|chunk, page| {
            key_scan::add_leaf(chunk, page, &seed)
        })
        .map_err(OpenError::from)?;
    let keys = key_chunks.and_then(|chunks| KeyScan::new(chunks).ok());
    let check = || {
        let mut findings = Findings::default();
        let facts = check_rows(image, &structure, keys.as_ref(), &mut findings)?;
        Ok((facts, findings))
    };
    parallel::join(check, || after_scan(keys.as_ref())).0
}

/// Reports the findings of the structural check, and checks the rows of all buckets.
fn check_rows(
    image: &dyn Image,
    structure: &check::Report,
    keys: Option<&KeyScan>,
    findings: &mut Findings,
) -> Result<DatabaseFacts, VerifyError> {
    let find: &mut Find<'_> = &mut |severity, cause, place: Place, what| {
        findings.add(severity, cause, image.path(), place, what);
    };
    for finding in &structure.findings {
        let cause = FindingCause::Structure(finding.wrong.clone());
        find(Severity::Damaged, cause, finding.into(), check::WithoutByte(finding).to_string());
    }
    let mut facts = DatabaseFacts {
        pages_in_use: structure.in_use,
        high_water_mark: structure.hwm,
        used_pages: structure.used_pages.clone(),
        ..DatabaseFacts::default()
    };
    let reader = match Reader::open(image) {
        Ok(reader) => reader,
        Err(bolt::Error::Disk(error)) => return Err(OpenError::from(error).into()),
        // The structural check has already reported the invalid meta pages.
        Err(_) => {
            facts.foreign = !structure.findings.iter().any(|found| suggests_database(&found.wrong));
            return Ok(facts);
        }
    };

    let mut rows = Rows::new(image);
    let structure_is_sound = structure.findings.is_empty();
    let summary = keys.and_then(|keys| key_scan::summarize(keys).ok());
    facts.lacks_kubernetes_keys =
        summary.as_ref().is_some_and(|summary| !summary.has_kubernetes_keys);
    facts.complete = rows.read(&reader.tx(), structure_is_sound, summary, find);
    facts.exact = facts.complete && structure.findings.iter().all(|found| found.path.is_empty());
    copy_facts(&rows, &mut facts);

    if let Some(version) = &facts.storage_version {
        check_storage_version(version, find);
    }
    check_compaction(&rows.meta, facts.last_revision, find);
    if facts.complete {
        check_lost_rows(&rows, find);
        check_missing_buckets(&rows, find);
    }
    note_unknown_buckets(&rows, find);
    Ok(facts)
}

/// Returns whether a problem suggests that a file without a valid meta page was a database.
fn suggests_database(problem: &Problem) -> bool {
    match problem {
        Problem::Meta { fault, .. } => {
            !matches!(fault, MetaFault::Missing | MetaFault::Magic { .. })
        }
        Problem::NoMeta { leaves: 1.., .. } | Problem::Empty => true,
        _ => false,
    }
}

/// Copies what the rows have shown into `facts`.
fn copy_facts(rows: &Rows<'_>, facts: &mut DatabaseFacts) {
    let meta = &rows.meta;
    facts.revisions = rows.history.rows;
    facts.keys = rows.history.live_keys;
    facts.last_revision = rows.history.last.map(|revision| revision.main);
    facts.consistent_index = meta.consistent_index;
    facts.term = meta.term;
    facts.compacted =
        main_revision(meta.finished_compact).max(main_revision(meta.scheduled_compact));
    facts.members.clone_from(&rows.members);
    facts.members_in_part = rows.members_in_part;
    facts.removed.clone_from(&rows.removed);
    if let StorageVersion::Stored(version) = meta.version() {
        facts.storage_version = Some(version);
    }
}

fn main_revision(mark: Option<RowKey>) -> Option<i64> {
    mark.map(|row| row.revision.main)
}

fn check_storage_version(version: &Version, find: &mut Find<'_>) {
    if let Some((cause, what)) = version_problem(version, version.storage_support()) {
        let what = format!("bucket meta: storageVersion {what}");
        find(Severity::Damaged, cause, Place::UNKNOWN, what);
    }
}

/// Compares the revisions of the scheduled and the finished compaction.
fn check_compaction(meta: &Meta, last_revision: Option<i64>, find: &mut Find<'_>) {
    let scheduled = main_revision(meta.scheduled_compact);
    let finished = main_revision(meta.finished_compact);
    let show = |revision: Option<i64>| revision.map_or("none".to_owned(), |main| main.to_string());
    // `None` is less than any revision.
    match finished.cmp(&scheduled) {
        Ordering::Equal => {}
        Ordering::Greater => {
            let what = format!(
                "bucket meta: finishedCompactRev {} is greater than scheduledCompactRev {} \
                 (last revision in bucket key: {})",
                show(finished),
                show(scheduled),
                show(last_revision)
            );
            find(Severity::Damaged, FindingCause::Inconsistent(Bucket::Meta), Place::UNKNOWN, what);
        }
        Ordering::Less => {
            let what = format!(
                "bucket meta: the compaction at revision {} is not finished; a server resumes it",
                show(scheduled)
            );
            find(Severity::Note, FindingCause::Other, Place::UNKNOWN, what);
        }
    }
}

fn check_lost_rows(rows: &Rows<'_>, find: &mut Find<'_>) {
    for loss in rows.history.losses(&rows.meta) {
        find(
            Severity::Damaged,
            FindingCause::Inconsistent(Bucket::Key),
            loss.byte.into(),
            loss.what,
        );
    }
}

fn check_missing_buckets(rows: &Rows<'_>, find: &mut Find<'_>) {
    for bucket in Bucket::ALL {
        if rows.seen.contains(&bucket) {
            continue;
        }
        // etcd creates any missing bucket, which is usually harmless. Without `key` or `meta`,
        // however, etcd treats the database as new.
        let vital = matches!(bucket, Bucket::Key | Bucket::Meta);
        let severity = if vital { Severity::Damaged } else { Severity::Note };
        let what = format!("bucket {} is missing", bucket.name());
        find(severity, FindingCause::MissingBucket(bucket), Place::UNKNOWN, what);
    }
}

fn note_unknown_buckets(rows: &Rows<'_>, find: &mut Find<'_>) {
    for (name, at) in &rows.unknown {
        let name = name.escape_ascii();
        let what = format!("unknown bucket \"{name}\": no version of etcd writes it");
        find(Severity::Note, FindingCause::Other, Place::from(*at), what);
    }
}

/// Describes a version that is not a known one.
pub(super) fn version_problem(
    version: &Version,
    support: VersionSupport,
) -> Option<(FindingCause, String)> {
    let newest = READABLE.newest;
    let newer = format!("{version} is newer than any known version (3.{newest})");
    Some(match support {
        VersionSupport::Known => return None,
        VersionSupport::Unknown => {
            (FindingCause::UnknownVersion, newer + ", so use a newer etcdkit")
        }
        VersionSupport::Invalid if version.major > 3 => {
            (FindingCause::Version, newer + ", so etcd rejects it")
        }
        VersionSupport::Invalid => (
            FindingCause::Version,
            format!("{version} is not between 3.5 and 3.{newest}, so etcd rejects it"),
        ),
    })
}

/// Explains why a snapshot has no SHA-256.
fn missing_hash(image: &dyn Image) -> Result<String, OpenError> {
    let length = image.len();
    let expected = "expected the SHA-256 of a saved snapshot (32 bytes after the last page), found";
    let end = match Reader::open(image) {
        Ok(reader) => Some(reader.offset(reader.tx().meta().hwm)),
        Err(bolt::Error::Disk(error)) => return Err(error.into()),
        Err(_) => None,
    };
    Ok(match end {
        Some(end) if length == end => format!(
            "{expected} none: the file ends with its last page, at byte {end}. It is either a \
             truncated snapshot or a copy of member/snap/db, which has no hash. Check such a copy \
             with `ekutl verify --as db`, and restore it with --skip-hash-check"
        ),
        Some(end) if length < end => {
            format!("{expected} none: cut short by {} bytes", end.saturating_add(32) - length)
        }
        Some(end) if length < end.saturating_add(32) => {
            format!("{expected} {} bytes of it: cut short", length - end)
        }
        Some(end) => format!(
            "{expected} {} bytes there: this looks like a plain database; check it with \
             `ekutl verify --as db`",
            length - end
        ),
        None => format!("{expected} none: the file is cut short or is not a snapshot"),
    })
}

/// Hashes the first `length` bytes. Returns `None` if the file has no valid meta page or has a
/// sparse hole after its last page, because such a file is not a snapshot and may be huge.
fn hashed_to(image: &dyn Image, length: u64) -> Result<Option<[u8; 32]>, OpenError> {
    let Ok(reader) = Reader::open(image) else { return Ok(None) };
    // A snapshot's pages end exactly at the high-water mark, so a snapshot has no hole there.
    let end = reader.offset(reader.tx().meta().hwm);
    if end < length && image.data_from(end) != Some(end) {
        return Ok(None);
    }
    Ok(Some(bolt::trailer::digest(image, length)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::inspect::aged_image::AgedImage;

    fn check_image(image: &AgedImage) -> (DatabaseFacts, Vec<String>) {
        let (facts, findings) = check_content(image, |_| {}).unwrap();
        let all = findings.0.into_iter().map(|finding| finding.what);
        (facts, all.filter(|what| !what.ends_with(" is missing")).collect())
    }

    #[test]
    fn scattered_leaves_are_read_in_file_order() {
        let image = AgedImage::new(|_| {});
        let (facts, findings) = check_image(&image);
        image.assert_read_in_file_order();
        assert_eq!(findings, [""; 0]);
        assert_eq!(facts.revisions, image.rows.len() as u64);
        assert_eq!(facts.keys, image.live.len() as u64);
    }

    #[test]
    fn scan_has_the_offset_of_each_scattered_row() {
        let image = AgedImage::new(|_| {});
        let mut scanned = Vec::new();
        check_content(&image, |keys| scanned.extend(keys.unwrap().rows())).unwrap();
        assert_eq!(scanned.len(), image.rows.len());
        for ((row, offset, length), (key, kv)) in scanned.into_iter().zip(&image.rows) {
            assert_eq!(row, RowKey::decode(key).unwrap());
            assert_eq!(image.bytes(offset, length).unwrap(), prost::Message::encode_to_vec(kv));
        }
    }

    #[test]
    fn problem_in_scattered_leaves_is_named_with_its_key() {
        let expect = |text: &str, edit: fn(&mut crate::pb::mvccpb::KeyValue)| {
            let mut key = String::new();
            let image = AgedImage::new(|rows| {
                let (_, kv) = rows.iter_mut().rfind(|(_, kv)| kv.version > 1).unwrap();
                edit(kv);
                key = format!("\"{}\"", kv.key.escape_ascii());
            });
            let (_, findings) = check_image(&image);
            let is_named = |what: &String| what.contains(text) && what.contains(&key);
            assert!(findings.iter().any(is_named), "{findings:?}");
        };
        expect("a version after", |kv| kv.version += 1);
        expect("expected an earlier row", |kv| kv.key = "/other".into());
        expect("is not in bucket lease", |kv| kv.lease = 5);
    }
}
