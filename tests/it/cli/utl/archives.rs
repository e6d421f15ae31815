//! Compressed, archived and piped input.

use std::collections::HashMap;
use std::fs;
use std::io::{Cursor, Write};
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::ExitStatusExt;
use std::process::Stdio;

use rustix::process::Signal;
use tar::EntryType;

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox, SNAPSHOT};
use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::send_signal;
use crate::support::sandbox::Outcome;
use crate::support::sweep;

type Files = Vec<(String, Vec<u8>)>;

const DATABASE_COMMANDS: &[&str] = &[
    "ekutl snapshot status input",
    "ekutl hashkv input",
    "ekutl verify input",
    "ekutl verify input -w json",
    "ekutl get '' --prefix input -w json",
    "ekutl get '' --prefix --deleted input",
    "ekutl top input -w json",
    "ekutl export input",
    "ekutl auth show input",
    "ek-dump-db iterate-bucket input key --decode",
    "ek-dump-db hash input",
    "ek-dump-db check input",
    "ek-dump-db pages input",
    "ekutl snapshot restore input --data-dir restored",
];
const DIRECTORY_COMMANDS: &[&str] = &[
    "ekutl members input",
    "ekutl churn input",
    "ekutl snap input -w json",
    "ekutl get '' --prefix --replay input",
    "ek-dump-logs input",
    "ek-dump-logs --all input",
];

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn zstd(bytes: &[u8]) -> Vec<u8> {
    zstd::encode_all(bytes, 1).unwrap()
}

fn xz(bytes: &[u8]) -> Vec<u8> {
    liblzma::encode_all(bytes, 0).unwrap()
}

fn zip(files: &Files) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        writer.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

/// The `zip` crate cannot write Deflate64, but a deflate stream without matches is valid in both.
fn zip_with_deflate64(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::DeflateEncoder::new(Vec::new(), flate2::Compression::none());
    encoder.write_all(bytes).unwrap();
    let packed = encoder.finish().unwrap();
    let mut crc = flate2::Crc::new();
    crc.update(bytes);
    let sizes = [crc.sum(), packed.len() as u32, bytes.len() as u32].map(u32::to_le_bytes).concat();
    // The version, flags, method 9, time and date. The lengths of the name and extra field follow.
    let header = [&[21, 0, 0, 0, 9, 0, 0, 0, 33, 0][..], &sizes, &[4, 0, 0, 0]].concat();
    let entry = [&b"PK\x03\x04"[..], &header, b"s.db", &packed].concat();
    let index = [&b"PK\x01\x02\x15\0"[..], &header, &[0; 14], b"s.db"].concat();
    let place = [index.len() as u32, entry.len() as u32].map(u32::to_le_bytes).concat();
    [&entry[..], &index, b"PK\x05\x06\0\0\0\0\x01\0\x01\0", &place, &[0; 2]].concat()
}

/// Encodes one tar entry without the builder, which rejects unsafe names.
fn tar_entry(name: &str, kind: EntryType, bytes: &[u8]) -> Vec<u8> {
    let mut header = tar::Header::new_ustar();
    header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
    header.set_entry_type(kind);
    header.set_size(bytes.len() as u64);
    if kind.is_symlink() {
        header.set_link_name("../..").unwrap();
    }
    header.set_cksum();
    let mut entry = [&header.as_bytes()[..], bytes].concat();
    entry.resize(entry.len().next_multiple_of(512), 0);
    entry
}

fn tar(files: &Files) -> Vec<u8> {
    let entries = files.iter().flat_map(|(name, bytes)| tar_entry(name, EntryType::Regular, bytes));
    entries.chain([0; 1024]).collect()
}

fn snapshot_at(name: &str) -> Files {
    vec![
        ("README".to_owned(), b"nightly backup".to_vec()),
        (name.to_owned(), read_fixture(SNAPSHOT)),
    ]
}

fn member_at(prefix: &str) -> Files {
    let mut files = vec![(format!("{prefix}snap/._0.snap"), b"macOS metadata".to_vec())];
    for directory in ["snap", "wal"] {
        for entry in fs::read_dir(fixture("data-3.6/member").join(directory)).unwrap() {
            let entry = entry.unwrap();
            let name = format!("{prefix}{directory}/{}", entry.file_name().display());
            files.push((name, fs::read(entry.path()).unwrap()));
        }
    }
    files
}

fn assert_same_results(fixture: &str, commands: &[&str], packagings: &[(&str, Vec<u8>)]) {
    let plain = OfflineSandbox::with_input(fixture);
    let cells = sweep::pairs(packagings.iter().map(|it| it.0), commands.iter().copied());
    let expected: HashMap<_, _> = commands.iter().map(|it| (*it, plain.succeeds(it))).collect();
    let hash = plain.succeeds("ekutl hashkv input").stdout;
    for (packaging, bytes) in packagings {
        let packed = OfflineSandbox::new();
        packed.write("input", bytes);
        for (_, line) in cells.iter().filter(|cell| cell.0 == *packaging) {
            assert_eq!(packed.run(line), expected[line], "{packaging}: {line}");
            if line.ends_with("--data-dir restored") {
                let hash = "ekutl hashkv restored";
                assert_eq!(packed.run(hash), plain.succeeds(hash), "{packaging}");
            }
        }
        assert_eq!(packed.succeeds("ekutl hashkv - <input").stdout, hash, "{packaging}");
    }
}

#[test]
fn every_packaging_of_a_snapshot_gives_the_same_results() {
    let bytes = read_fixture(SNAPSHOT);
    let (front, back) = bytes.split_at(10_000);
    let packagings = [
        ("plain", bytes.clone()),
        ("gzip", gzip(&bytes)),
        ("padded gzip members", [gzip(front), gzip(back), vec![0; 700]].concat()),
        ("zstd frames", [zstd(front), zstd(back)].concat()),
        ("xz streams", [xz(front), xz(back)].concat()),
        ("zip with an absolute name", zip(&snapshot_at("/backup/on-demand-17"))),
        ("zip with Deflate64", zip_with_deflate64(&bytes)),
        ("tar", tar(&snapshot_at("./a/b/c.db"))),
        ("gzip in tar.xz", xz(&tar(&vec![("a.db.gz".to_owned(), gzip(&bytes))]))),
    ];
    assert_same_results(SNAPSHOT, DATABASE_COMMANDS, &packagings);
}

#[test]
fn every_packaging_of_a_data_directory_gives_the_same_results() {
    let packagings = [
        ("tar", tar(&member_at("member/"))),
        ("tar.gz", gzip(&tar(&member_at("var/lib/etcd/member/")))),
        ("tar.zst", zstd(&tar(&member_at("./member/")))),
        ("tar.xz", xz(&tar(&member_at("/data/member/")))),
        ("zip", zip(&member_at("etcd\\member\\"))),
    ];
    assert_same_results("data-3.6", &[DATABASE_COMMANDS, DIRECTORY_COMMANDS].concat(), &packagings);
}

#[test]
fn pax_sparse_segment_is_expanded() {
    let mut files = member_at("member/");
    let (name, segment) = files.pop().unwrap();
    assert_eq!(name, FIRST_SEGMENT);
    let record = |text: String| format!("{} {text}\n", text.len() + 4);
    let pax =
        record(format!("GNU.sparse.name={name}")) + &record("GNU.sparse.realsize=1000000".into());
    let mut content = format!("2\n0\n512\n512\n{}\n", segment.len() - 512).into_bytes();
    content.resize(512, 0);
    content.extend(segment);
    let archive = [
        tar_entry("PaxHeaders/0", EntryType::XHeader, pax.as_bytes()),
        tar_entry("GNUSparseFile.0/0", EntryType::Regular, &content),
        tar(&files),
    ];
    assert_same_results("data-3.6", &["ek-dump-logs --all input"], &[("pax", archive.concat())]);
}

#[test]
fn several_candidates_are_listed_and_can_be_chosen() {
    let sandbox = OfflineSandbox::new();
    let inner = tar(&[snapshot_at("monday.db"), member_at("node/member/")].concat());
    for (prefix, bytes) in
        [("", inner.clone()), ("all.tar/", zip(&vec![("all.tar".into(), inner)]))]
    {
        sandbox.write("input", bytes);
        let list = format!("2 possible inputs:\n  {prefix}monday.db\n  {prefix}node\nhint: ");
        sandbox.fails("ekutl hashkv input", 1, &list);
        let choose =
            |name: &str| format!("ekutl hashkv input -w json --archive-path {prefix}{name}");
        for (name, revision) in [("monday.db", 703), ("node/", 711), ("node/member/snap/db", 711)] {
            assert_eq!(sandbox.succeeds(&choose(name)).json_lines()[0]["hashRevision"], revision);
        }
        sandbox.fails(&choose("friday.db"), 1, "has no entry");
    }
}

#[test]
fn bad_input_is_named_and_leaves_nothing_behind() {
    let (bytes, files) = (read_fixture(SNAPSHOT), snapshot_at("a.db"));
    let half = |packed: Vec<u8>| packed[..packed.len() / 2].to_vec();
    let without_end = |packed: Vec<u8>, count: usize| packed[..packed.len() - count].to_vec();
    let after_link =
        |name, files: &Files| [tar_entry(name, EntryType::Symlink, b""), tar(files)].concat();
    let mut big_endian = bytes.clone();
    big_endian[16..20].reverse();
    big_endian[4112..4116].reverse();
    let cases = [
        (half(gzip(&bytes)), "is truncated"),
        (half(zstd(&bytes)), "is truncated"),
        (half(xz(&bytes)), "is truncated"),
        (half(zip(&files)), "is truncated"),
        (half(tar(&files)), "is truncated"),
        (without_end(tar(&files), 1024), "is truncated"),
        ([without_end(gzip(&tar(&files)), 8), vec![1; 8]].concat(), "is corrupt"),
        (tar(&snapshot_at("../../escaped")), "contains the unsafe path"),
        (zip(&snapshot_at("..\\..\\escaped")), "contains the unsafe path"),
        (after_link("up", &snapshot_at("up/escaped")), "contains the unsafe path"),
        (
            after_link("member/wal", &snapshot_at("member/snap/db")),
            "stores \"member/wal\" as a link",
        ),
        (zip(&Files::new()), "contains no snapshot"),
        ((0..5).fold(bytes.clone(), |inner, _| gzip(&inner)), "exceeds the limit of 4 nested"),
        (gzip(b""), "is empty"),
        (b"\xef\xbb\xbf\r\n<!DOCTYPE html>".to_vec(), "is an HTML page"),
        (gzip(b"<?xml version=\"1.0\"?><Error>"), "is an XML document"),
        (b"version https://git-lfs.github.com/spec/v1\n".to_vec(), "is a Git LFS pointer"),
        (b"SQLite format 3\0\x10\0".to_vec(), "is a SQLite database"),
        (big_endian, "is a big-endian database"),
    ];
    let sandbox = OfflineSandbox::new();
    for (content, message) in cases {
        sandbox.write("input", content);
        for tool in ["ekutl snapshot restore --data-dir new", "ek-dump-db hash", "ek-dump-logs"] {
            let stderr =
                sandbox.fails(&format!("{tool} input"), 1, &format!("input {message}")).stderr;
            assert!(stderr.contains("hint: ") && !stderr.contains("skip-hash"), "{stderr}");
        }
        assert_eq!(fs::read_dir(sandbox.path("")).unwrap().count(), 2, "{message}");
    }
}

#[test]
fn limits_are_enforced_and_adjustable() {
    let sandbox = OfflineSandbox::new();
    let files = snapshot_at("a.db");
    for (content, flag, too_low, enough) in [
        (gzip(&files[1].1), "--max-unpacked-size", "40991", "40992"),
        (tar(&files), "--max-unpacked-size", "40KiB", "1MB"),
        (zip(&files), "--max-unpacked-size", "40KiB", "1MB"),
        (tar(&files), "--max-archive-entries", "1", "2"),
        (zip(&files), "--max-archive-entries", "1", "2"),
    ] {
        sandbox.write("input", content);
        sandbox.fails(&format!("ekutl hashkv input {flag} {too_low}"), 1, flag);
        sandbox.succeeds(&format!("ekutl hashkv input {flag} {enough}"));
    }
}

/// Reports wrap lines at a space, and escape `&` in JSON. Neither may hide a temporary path.
#[test]
fn reports_of_damage_contain_no_temporary_path() {
    let sandbox = OfflineSandbox::new();
    let temporary = sandbox.path("tmp/a & b");
    fs::create_dir(&temporary).unwrap();
    for damaged in ["/db", ".snap", ".wal"] {
        let mut files = member_at("member/");
        for (_, bytes) in files.iter_mut().filter(|(name, _)| name.ends_with(damaged)) {
            bytes.truncate(301);
        }
        files.push(("member/wal/stray.wal".to_owned(), vec![1]));
        sandbox.write("input", tar(&files));
        for line in [
            "ekutl verify input",
            "ekutl members input",
            "ekutl snap input",
            "ekutl doctor input",
            "ekutl doctor input input",
            "ekutl salvage input --out out",
            "ek-dump-logs input",
        ] {
            for line in sweep::last_or_all([&format!("{line} -w json"), line]) {
                let output = sandbox.command(line).env("TMPDIR", &temporary).output().unwrap();
                let Outcome { stdout, stderr, code } = output.into();
                let text = stdout + &stderr;
                assert!(code <= 2 && !text.contains("etcdkit-"), "{damaged}: {line}: {text}");
                let _ = fs::remove_file(sandbox.path("out"));
            }
        }
    }
}

#[test]
fn temporary_files_are_private_sparse_and_removed_on_a_signal() {
    let sandbox = OfflineSandbox::new();
    let mut child = sandbox.command("ekutl hashkv -").stdin(Stdio::piped()).spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    // This exceeds every buffer, so the child has written the first file when the call returns.
    let archive = tar(&vec![("0.wal".into(), vec![0; 2 << 20]), ("db".into(), vec![1; 3 << 20])]);
    stdin.write_all(&archive).unwrap();
    let directory = sandbox.temporary_files().remove(0);
    assert_eq!(directory.metadata().unwrap().mode() & 0o777, 0o700);
    let segment = directory.join("0/0.wal").metadata().unwrap();
    assert!(segment.len() == 2 << 20 && segment.blocks() < 100, "{segment:?}");

    send_signal(&child, Signal::TERM);
    assert_eq!(child.wait().unwrap().signal(), Some(Signal::TERM.as_raw()));
    assert!(!directory.exists());
}

#[test]
fn compatibility_mode_does_not_unpack() {
    let sandbox = OfflineSandbox::new();
    sandbox.write("input", tar(&snapshot_at("a.db")));
    sandbox.fails("etcdutl snapshot restore input", 1, "snapshot missing hash");
}

#[test]
fn zip_with_an_unknown_method_is_not_called_damaged() {
    const BZIP2: u8 = 12;
    let mut bytes = zip(&vec![("a.db".to_owned(), vec![0; 4096])]);
    let index = memchr::memmem::rfind(&bytes, b"PK\x01\x02").unwrap();
    (bytes[8], bytes[index + 10]) = (BZIP2, BZIP2);
    let sandbox = OfflineSandbox::new();
    sandbox.write("a.zip", bytes);
    let outcome = sandbox.run("ekutl verify a.zip");
    assert!(outcome.code == 2 && format!("{outcome:?}").contains("unsupported"), "{outcome:?}");
}
