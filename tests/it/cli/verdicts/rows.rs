//! The inputs of the matrix, each with what real etcd makes of it.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use crate::support::files::{copy_dir, edit_file};
use crate::support::fixtures::{fixture, read_fixture};
use crate::support::wal_records::{
    Field, Record, RewrittenWal, decoded, encode, entry_position, message,
};

/// What a server does with an input. `live::manual_etcd_does_what_the_rows_record` checks it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Etcd {
    /// It serves every acknowledged write.
    Serves,
    /// It serves, but lacks an acknowledged write.
    Loses,
    /// It exits or hangs.
    Refuses,
}

/// Which part of an input was changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Harm {
    None,
    /// A write that was never acknowledged is incomplete.
    Torn,
    Wal,
    Snap,
    Database,
    LostMeta,
    /// The database and the WAL contradict each other.
    Mismatch,
    V2Backup {
        has_snapshot: bool,
    },
}

#[derive(Debug)]
pub(super) struct Row {
    pub(super) name: String,
    pub(super) input: PathBuf,
    /// The input before the change.
    pub(super) source: PathBuf,
    pub(super) harm: Harm,
    pub(super) etcd: Etcd,
}

impl Row {
    /// Copies the directory `source` into `dir`, and applies `change` to the copy.
    fn changed(
        dir: &Path,
        source: &Path,
        name: &str,
        (harm, etcd): (Harm, Etcd),
        change: impl FnOnce(&Path),
    ) -> Self {
        let name = format!("{}-{name}", source.file_name().unwrap().display());
        let input = dir.join(&name);
        copy_dir(&source.join("member"), &input.join("member"));
        change(&input);
        Self { name, input, source: source.to_owned(), harm, etcd }
    }
}

pub(super) fn sound(dir: &Path) -> Vec<Row> {
    let names =
        ["data-3.4", "data-3.5", "data-3.7", "killed-3.7", "bolt/compacted-3.6.14.snapshot.db"];
    let split = [split(dir, "data-3.6", 1 << 14), split(dir, "killed-3.5", 1 << 9)];
    let row = |input: PathBuf| Row {
        name: input.file_name().unwrap().display().to_string(),
        source: input.clone(),
        input,
        harm: Harm::None,
        etcd: Etcd::Serves,
    };
    names.map(fixture).into_iter().chain(split).map(row).collect()
}

/// Intact members of etcd 3.6 with a special history. `keys.txt` has what etcd served.
pub(super) fn recorded_members(dir: &Path) -> Vec<Row> {
    unpack("damaged/sound-members.tar.zst", dir);
    let row = |name: &str| Row {
        name: name.to_owned(),
        input: dir.join(name),
        source: dir.join(name),
        harm: Harm::None,
        etcd: Etcd::Serves,
    };
    ["full-disk", "leader-snapshot", "learner", "purged", "running", "separate-wal"].map(row).into()
}

/// Returns the `--wal-dir` of an input, if it has one.
pub(super) fn separate_wal(input: &Path) -> Option<PathBuf> {
    Some(input.join("log")).filter(|wal| wal.is_dir())
}

/// The database of `data-3.6` has every write. That of `killed-3.5` is far behind its WAL.
pub(super) fn segments(dir: &Path) -> Vec<Row> {
    use Etcd::{Loses, Refuses};
    let mut rows = Vec::new();
    for (source, without_end) in
        [(split(dir, "data-3.6", 1 << 14), Refuses), (split(dir, "killed-3.5", 1 << 9), Loses)]
    {
        let last = segment_files(&source).len() - 1;
        rows.push(Row::changed(dir, &source, "missing-last", (Harm::Wal, without_end), |input| {
            fs::remove_file(&segment_files(input)[last]).unwrap();
        }));
        for (name, number, etcd) in [
            ("truncated-old", 0, Refuses),
            ("truncated-middle", last - 1, Refuses),
            ("truncated-last", last, without_end),
        ] {
            rows.push(Row::changed(dir, &source, name, (Harm::Wal, etcd), |input| {
                edit_file(&segment_files(input)[number], |bytes| {
                    let used = bytes.iter().rposition(|byte| *byte != 0).unwrap();
                    // Frames start at multiples of 8, so an odd length is inside one.
                    bytes.truncate((used * 2 / 3) | 1);
                });
            }));
        }
    }
    // An interrupted copy ends at a multiple of 512 bytes, and here a record ends there too.
    let (source, kind) = (fixture("killed-3.5"), (Harm::Wal, Loses));
    rows.push(Row::changed(dir, &source, "truncated-between-records", kind, |input| {
        let mut records = RewrittenWal::of("killed-3.5", |_| {}).records();
        records.truncate(entry_position(&records, 16));
        // The decoder skips this unknown field of the hard state.
        let padded = |length: usize| {
            let mut records = records.clone();
            records.last_mut().unwrap().data.extend(message(&[Field::Bytes(9, &vec![1; length])]));
            encode(&records)
        };
        let segment = (0..512).map(padded).find(|bytes| bytes.len() % 512 == 0).unwrap();
        fs::write(&segment_files(input)[0], segment).unwrap();
    }));
    rows
}

pub(super) fn meta_pages(dir: &Path) -> Vec<Row> {
    let zero = |page: usize| {
        let (name, kind) = (format!("meta-{page}"), (Harm::LostMeta, Etcd::Serves));
        Row::changed(dir, &fixture("killed-3.7"), &name, kind, |input| {
            edit_file(&input.join("member/snap/db"), |db| db[page * 4096..][..4096].fill(0));
        })
    };
    vec![zero(0), zero(1)]
}

pub(super) fn v2_backups(dir: &Path) -> Vec<Row> {
    let mut rows = Vec::new();
    for has_snapshot in [true, false] {
        let dir = dir.join(has_snapshot.to_string());
        unpack("damaged/v2-backups.tar.zst", &dir);
        for version in ["3.4.23", "3.5.33"] {
            let input = dir.join(version);
            if !has_snapshot {
                fs::remove_file(input.join("snapshot.db")).unwrap();
            }
            let name = format!("v2-{version}{}", if has_snapshot { "" } else { "-alone" });
            let harm = Harm::V2Backup { has_snapshot };
            rows.push(Row { name, source: input.clone(), input, harm, etcd: Etcd::Loses });
        }
    }
    rows
}

pub(super) fn damaged(dir: &Path) -> Vec<Row> {
    unpack("damaged/inputs.tar.zst", dir);
    let row = |line: &str| {
        let [name, source, harm, etcd, _] = Vec::from_iter(line.split('\t'))[..] else {
            panic!("{line}");
        };
        let harm = match harm {
            "none" => Harm::None,
            "torn" => Harm::Torn,
            "wal" => Harm::Wal,
            "snap" => Harm::Snap,
            "database" => Harm::Database,
            "lost-meta" => Harm::LostMeta,
            "mismatch" => Harm::Mismatch,
            other => panic!("{other}"),
        };
        let etcd = match etcd {
            "serves" => Etcd::Serves,
            "loses" => Etcd::Loses,
            "refuses" => Etcd::Refuses,
            other => panic!("{other}"),
        };
        Row { name: name.to_owned(), input: dir.join(name), source: dir.join(source), harm, etcd }
    };
    String::from_utf8(read_fixture("damaged/cases.tsv")).unwrap().lines().skip(1).map(row).collect()
}

fn unpack(name: &str, dir: &Path) {
    let packed = zstd::Decoder::new(File::open(fixture(name)).unwrap()).unwrap();
    tar::Archive::new(packed).unpack(dir).unwrap();
}

pub(super) fn segment_files(data_dir: &Path) -> Vec<PathBuf> {
    let wal = separate_wal(data_dir).unwrap_or_else(|| data_dir.join("member/wal"));
    let files = fs::read_dir(wal).unwrap().map(|it| it.unwrap().path());
    let mut files: Vec<_> =
        files.filter(|it| it.extension().is_some_and(|end| end == "wal")).collect();
    files.sort();
    files
}

/// Copies a fixture into `dir`, and cuts its WAL as etcd would with segments of `size` bytes.
pub(super) fn split(dir: &Path, name: &str, size: usize) -> PathBuf {
    const METADATA: u64 = 1;
    const STATE: u64 = 3;
    const CRC: u64 = 4;
    let original = RewrittenWal::of(name, |_| {}).records();
    let metadata = original.iter().find(|record| record.kind == METADATA).unwrap();
    // Each start is the position of a segment's first record, and the index in its name.
    let (mut records, mut starts) = (Vec::new(), vec![(0, 0)]);
    let (mut used, mut next_index) = (0, 0);
    // A frame has a length field, and about 10 bytes for the type, the checksum and the size.
    let frame_length = |record: &Record| (record.data.len() + 18).next_multiple_of(8);
    for (position, record) in original.iter().enumerate() {
        records.push(record.clone());
        used += frame_length(record);
        next_index = decoded(record).map_or(next_index, |entry| entry.index + 1);
        let entries_left = original[position..].iter().filter_map(decoded).count();
        if record.kind == STATE && used >= size && entries_left > 1 {
            starts.push((records.len(), next_index));
            records.extend([
                Record { kind: CRC, data: Vec::new() },
                metadata.clone(),
                record.clone(),
            ]);
            used = 16 + frame_length(metadata) + frame_length(record);
        }
    }
    assert!(starts.len() >= 3, "{starts:?}");
    let (data_dir, bytes) = (dir.join(name), encode(&records));
    copy_dir(&fixture(name).join("member"), &data_dir.join("member"));
    let offset = |(position, _): &(usize, u64)| encode(&records[..*position]).len();
    for (sequence, start) in starts.iter().enumerate() {
        let end = starts.get(sequence + 1).map(offset);
        let mut segment = bytes[offset(start)..end.unwrap_or(bytes.len())].to_vec();
        if end.is_none() {
            segment.resize(size.max(segment.len() + 8), 0);
        }
        let file = format!("member/wal/{sequence:016x}-{:016x}.wal", start.1);
        fs::write(data_dir.join(file), segment).unwrap();
    }
    data_dir
}
