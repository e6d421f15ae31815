//! Compares the doctor's verdict on a config file with what real etcd did with that file.

use std::fs;

use super::*;
use crate::deployment::server_log::Time;
use crate::deployment::{self, MemberSettings, NodeRoot};
use crate::doctor::node::NodeEvidence;
use crate::inspect::Opening;

const RECORD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/config-keys.txt");

/// etcd checks the text of these keys after it has opened its ports, so the record does not show it.
const CHECKED_LATE: [&str; 2] = ["auth-token", "auto-compaction-retention"];

/// etcd rejects some values of the right type for these keys, by rules that the doctor lacks.
const UNKNOWN_RULES: [&str; 8] = [
    "discovery-config.client.endpoints",
    "discovery-config.token",
    "discovery-fallback",
    "experimental-compact-hash-check-time",
    "experimental-enable-lease-checkpoint",
    "experimental-enable-lease-checkpoint-persist",
    "log-outputs",
    "proxy",
];

/// Reads a file that has a key, as the record spells it, beside two valid ones.
fn load(key: &str, value: &str) -> MemberSettings {
    let mut text = "name: default\nmax-wals: 5".to_owned();
    for (depth, name) in key.split('.').enumerate() {
        text += &format!("\n{}{name}:", "  ".repeat(depth));
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, format!("{text} {value}\n")).unwrap();
    deployment::load(file.path(), &NodeRoot::default()).unwrap()
}

/// Returns the findings about the settings for each version.
fn judge(settings: &MemberSettings, versions: &[Option<EtcdVersion>]) -> Vec<Findings> {
    let node = NodeEvidence {
        settings,
        log: None,
        starter_errors: &[],
        answer: None,
        lists_all_checks: false,
        data_dir: None,
        archive: None,
        wal_dir: None,
        version: None,
        opening: &Opening::default(),
        now: Time::now(),
    };
    let mut data = Ok(None);
    let member = ExaminedMember::new(&node, None, &mut data, &mut Findings::default());
    let check_version = |version: &Option<EtcdVersion>| {
        let mut found = Findings::default();
        let is_exact = version.is_some();
        check(
            &NextStart {
                member: &member,
                version: *version,
                is_exact,
                installed: None,
                is_blocked: false,
            },
            &mut found,
        );
        found
    };
    versions.iter().map(check_version).collect()
}

#[test]
fn verdict_on_each_key_and_value_agrees_with_etcd() {
    let record = fs::read_to_string(RECORD).unwrap();
    let mut lines = record.lines().filter(|line| !line.starts_with('#'));
    let releases = Vec::from_iter(lines.next().unwrap().split(' ').skip(1));
    let versions = Vec::from_iter(releases.iter().map(|release| EtcdVersion::parse(release)));
    let values = Vec::from_iter(lines.next().unwrap()["values ".len()..].split(" | "));
    let mut compared = 0;
    let mut wrong = Vec::new();
    for line in lines {
        let (words, key) = line.rsplit_once(' ').unwrap();
        let words = Vec::from_iter(words.split(' ').map(str::as_bytes));
        for (column, value) in values.iter().enumerate() {
            let verdicts = judge(&load(key, value.trim_start_matches("(none)")), &versions);
            let is_text = value.starts_with('"') || *value == "5s";
            for ((release, word), found) in releases.iter().zip(&words).zip(verdicts) {
                let names_key = found.faults.iter().any(|fault| fault.message.contains(key));
                let agrees = match word[column] {
                    b'T' => names_key,
                    b'x' => names_key || UNKNOWN_RULES.contains(&key) && *value != "(none)",
                    _ => found.faults.is_empty() || is_text && CHECKED_LATE.contains(&key),
                };
                if !agrees || found.is_inconclusive {
                    let etcd = char::from(word[column]);
                    wrong.push(format!("{release} ({etcd}) {key}: {value}"));
                }
                compared += 1;
            }
        }
    }
    assert_eq!(wrong, [""; 0]);
    assert!(compared > 10_000, "the record has only {compared} results");
}

#[test]
fn wrong_type_is_a_fault_only_if_the_version_is_known_to_read_the_key() {
    let (new, old) = ("warning-apply-duration", "experimental-warning-apply-duration");
    for (key, version, expected) in [
        ("grpc-keepalive-timeout", "", "fault"),
        (new, "", "cannot tell"),
        (new, "3.5", "warning"),
        (new, "3.6", "fault"),
        (new, "3.8", "fault"),
        (old, "", "cannot tell"),
        (old, "3.4", "cannot tell"),
        (old, "3.4.15", "warning"),
        (old, "3.4.16", "fault"),
        (old, "3.5", "fault"),
        (old, "3.7", "warning"),
        ("Warning-Apply-Duration", "3.6", "fault"),
        ("unknown.grpc-keepalive-timeout", "3.6", "nothing"),
    ] {
        let found = judge(&load(key, "5s"), &[EtcdVersion::parse(version)]).remove(0);
        let verdict = match (found.faults.len(), found.warnings.len(), found.is_inconclusive) {
            (1, 0, false) => "fault",
            (0, 1, true) => "cannot tell",
            (0, 1, false) => "warning",
            (0, 0, false) => "nothing",
            other => panic!("{key} on {version:?}: {other:?}"),
        };
        assert_eq!(verdict, expected, "{key} on {version:?}");
    }
}
