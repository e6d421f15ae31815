//! Compares the doctor's prediction of a start with what each release of etcd did.
//!
//! `damaged/starts.tsv` has one line per input, and one column per release. The doctor may answer
//! "cannot tell" only in a cell that ends in `?`. With `UPDATE=1`, the manual test records the
//! outcomes again, and keeps those marks in the lines that stay the same.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::rows;
use crate::support::database::set;
use crate::support::etcd;
use crate::support::files::{copy_dir, edit_file};
use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::Server;
use crate::support::sandbox::{self, Outcome};
use crate::support::sweep;
use crate::support::wal_records::{Record, RewrittenWal, SEGMENT, encode};

const RECORDING: &str = "damaged/starts.tsv";
const DB: &str = "member/snap/db";

/// Returns the inputs by name. Each is a snapshot, or the directory of a cluster's only member.
/// An input that is not needed can be missing.
fn inputs(dir: &Path, is_needed: impl Fn(&str) -> bool) -> BTreeMap<String, PathBuf> {
    let [damaged, segments, metas] = ["damaged", "segments", "metas"].map(|name| dir.join(name));
    let mut rows = rows::damaged(&damaged);
    rows.extend(rows::segments(&segments).into_iter().chain(rows::meta_pages(&metas)));
    let mut inputs: BTreeMap<_, _> = rows.into_iter().map(|row| (row.name, row.input)).collect();
    for name in ["compacted-3.6.14.db", "compacted-3.7.1.db", "restored-3.6.14", "snapped-3.5.1"] {
        inputs.insert(name.to_owned(), damaged.join(name));
    }

    // etcd 3.5 rejects the version of these directories before it meets their damage.
    let of_3_6 = inputs.iter().filter(|(name, input)| {
        name.starts_with("db-") && fs::read_dir(input.join("member/snap")).unwrap().count() == 1
    });
    let of_3_6: Vec<_> = of_3_6.map(|(name, input)| (name.clone(), input.clone())).collect();
    let mut add = |name: String, source: &Path, change: &dyn Fn(&Path)| {
        if !is_needed(&name) {
            return;
        }
        let input = dir.join(&name);
        copy_dir(&source.join("member"), &input.join("member"));
        change(&input);
        inputs.insert(name, input);
    };
    for (name, source) in of_3_6 {
        add(format!("{name}-as-3.5"), &source, &|input| {
            edit_file(&input.join(DB), |bytes| relabel_as_3_5(bytes));
            edit_wal(input, |records| {
                records.iter_mut().for_each(|it| relabel_as_3_5(&mut it.data))
            });
        });
    }

    let sound = ["data-3.4", "killed-3.5", "data-3.6", "data-3.7"].map(fixture);
    for source in sound.into_iter().chain([damaged.join("snapped-3.5.1")]) {
        let name = source.file_name().unwrap().display().to_string();
        add(format!("{name}-copy"), &source, &|_| {});
        add(format!("{name}-no-db"), &source, &|input| fs::remove_file(input.join(DB)).unwrap());
        add(format!("{name}-no-wal"), &source, &|input| {
            fs::remove_dir_all(input.join("member/wal")).unwrap();
        });
        add(format!("{name}-half-wal"), &source, &|input| {
            edit_wal(input, |records| records.truncate(records.len() / 2));
        });
        add(format!("{name}-restored"), &source, &|input| {
            sandbox::run(input, "ekutl", &["snapshot", "restore", ".", "--data-dir=new"]).ok();
            fs::remove_dir_all(input.join("member")).unwrap();
            fs::rename(input.join("new/member"), input.join("member")).unwrap();
        });
    }
    add("killed-3.5-downgrading".to_owned(), &fixture("killed-3.5"), &|input| {
        let job = br#"{"target-version":"3.4.0","enabled":true}"#;
        set(&input.join(DB), "cluster", b"downgrade", Some(job));
    });
    inputs
}

fn relabel_as_3_5(bytes: &mut [u8]) {
    while let Some(at) = bytes.windows(5).position(|window| window == b"3.6.0") {
        bytes[at + 2] = b'5';
    }
}

/// Rewrites a WAL of one segment. Zeros follow its records, as in etcd's own files.
fn edit_wal(input: &Path, change: impl FnOnce(&mut Vec<Record>)) {
    let copy = RewrittenWal { folder: tempfile::tempdir().unwrap() };
    copy_dir(&input.join("member/wal"), &copy.wal());
    let mut records = copy.records();
    change(&mut records);
    let segment = [encode(&records), vec![0; 4096]].concat();
    fs::write(input.join("member/wal").join(SEGMENT), segment).unwrap();
}

/// Returns the doctor's prediction in the words of [`start`], or `unknown`.
fn predict(input: &Path, release: &str) -> String {
    let args = ["doctor", input.to_str().unwrap(), "--etcd-version", release, "-w", "json"];
    let Outcome { stdout, stderr, .. } = sandbox::run(input.parent().unwrap(), "ekutl", &args);
    let report: Value = serde_json::from_str(&stdout).unwrap_or_else(|_| panic!("{stderr}"));
    match report["start"].as_str().unwrap() {
        "starts" if report["causes"].to_string().contains("writes time out") => "drops".to_owned(),
        start => start.to_owned(),
    }
}

#[test]
fn prediction_never_contradicts_a_release() {
    let recording = String::from_utf8(read_fixture(RECORDING)).unwrap();
    let mut lines = recording.lines().map(|line| Vec::from_iter(line.split('\t')));
    let releases = lines.next().unwrap();
    let mut cells = Vec::new();
    for line in lines {
        let outcomes = releases.iter().zip(&line).skip(1);
        cells.extend(outcomes.map(|(release, recorded)| (line[0], *release, *recorded)));
    }
    // The first word of a name is the damaged file or the source of the input.
    let cells = sweep::choose(cells, |(name, release, recorded)| {
        [format!("{} {recorded}", name.split('-').next().unwrap()), format!("{release} {recorded}")]
    });
    let dir = tempfile::tempdir().unwrap();
    let inputs = inputs(dir.path(), |name| cells.iter().any(|cell| cell.0 == name));
    let mut wrong = Vec::new();
    for (name, release, recorded) in &cells {
        let predicted = predict(&inputs[*name], release);
        let is_right = match predicted.as_str() {
            "unknown" => recorded.ends_with('?'),
            outcome => outcome == recorded.trim_end_matches('?'),
        };
        if !is_right {
            wrong.push(format!("{name} on {release}: predicted {predicted}, found {recorded}"));
        }
    }
    assert!(wrong.is_empty(), "{} of {} cells:\n{}", wrong.len(), cells.len(), wrong.join("\n"));
}

/// Runs etcd on a copy of `input`, and returns what it does:
///
/// - `starts`: It answers a read and a write.
/// - `drops`: It answers a read, but the first write times out.
/// - `hangs`: It answers no read within 20 seconds.
/// - `fails`: It exits, or the snapshot cannot be restored.
fn start(etcd: &Path, input: &Path) -> &'static str {
    let dir = tempfile::tempdir().unwrap();
    let restore = ["snapshot", "restore", input.to_str().unwrap(), "--data-dir=data"];
    if input.is_dir() {
        copy_dir(&input.join("member"), &dir.path().join("data/member"));
    } else if sandbox::run(dir.path(), "ekutl", &restore).code != 0 {
        return "fails";
    }
    let mut server = Server::start(etcd, &dir.path().join("data"), &[]);
    let connection = ["--endpoints", &server.endpoint, "--command-timeout=3s"];
    let answers = |request: &[&str]| {
        let outcome = sandbox::run(dir.path(), "ekctl", &[&connection, request].concat());
        outcome.code == 0 || outcome.stderr.contains("user name is empty")
    };
    let (deadline, mut outcome) = (Instant::now() + Duration::from_secs(20), "hangs");
    while Instant::now() < deadline && server.child.try_wait().unwrap().is_none() {
        if answers(&["get", "k"]) {
            outcome = if answers(&["put", "k", "v"]) { "starts" } else { "drops" };
            break;
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    if server.child.try_wait().unwrap().is_some() { "fails" } else { outcome }
}

#[test]
#[ignore = "needs etcd 3.4 to 3.7, and waits for the servers that hang"]
fn manual_releases_start_as_recorded() {
    let dir = tempfile::tempdir().unwrap();
    let inputs = inputs(dir.path(), |_| true);
    let versions = ["3.4", "3.5.1", "3.5", "3.6", "3.7"];
    let column = |version: &str| {
        let etcd = etcd::binary(version, "etcd");
        Vec::from_iter(inputs.values().map(|input| start(&etcd, input)))
    };
    let columns = std::thread::scope(|threads| {
        versions.map(|version| threads.spawn(move || column(version))).map(|it| it.join().unwrap())
    });
    let line = |(at, name): (usize, &String)| {
        format!("{name}\t{}", columns.each_ref().map(|column| column[at]).join("\t"))
    };
    let lines: Vec<_> = inputs.keys().enumerate().map(line).collect();
    let recording = String::from_utf8(read_fixture(RECORDING)).unwrap();
    let recorded = |line: &str| recording.lines().find(|old| old.replace('?', "") == line);
    if std::env::var_os("UPDATE").is_some() {
        let releases = versions.map(|it| format!("{}.{}", etcd::minor(it), etcd::patch(it)));
        let lines = Vec::from_iter(lines.iter().map(|line| recorded(line).unwrap_or(line)));
        let text = format!("input\t{}\n{}\n", releases.join("\t"), lines.join("\n"));
        return fs::write(fixture(RECORDING), text).unwrap();
    }
    let unrecorded: Vec<_> = lines.iter().filter(|line| recorded(line).is_none()).collect();
    assert!(unrecorded.is_empty(), "{unrecorded:#?}");
}
