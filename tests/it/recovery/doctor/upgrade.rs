//! What `ekutl` says before an upgrade, and about data from later releases.
//!
//! `tests/fixtures/README.md` says what real etcd does with each directory.

use serde_json::json;

use super::node::{POD_LOG, READY, START, write, write_log};
use crate::recovery::workspace::{DB, Workspace};
use crate::support::database::set;

#[test]
fn v2_content_is_judged_as_etcd_does() {
    for (name, error) in [
        ("v2-requests-3.5.33", "Error: detected custom v2 content in WAL records\n"),
        ("v2-directory-3.5.33", "Error: detected custom content in v2store\n"),
        ("v2-leftover-3.5.33", ""),
    ] {
        let work = Workspace::archived(name);
        let code = i32::from(!error.is_empty());
        let ran = work.expect(code, "ekutl check v2store --data-dir data");
        assert!(ran.stderr.starts_with(error), "{ran:?}");
        let clean = "No custom content found in both v2store and WAL records.\n";
        assert_eq!(ran.stdout, if code == 0 { clean } else { "" });
        let diagnosis = work.json(code, "ekutl doctor data --etcd-version 3.6");
        assert_eq!(diagnosis["start"], if code == 0 { "starts" } else { "fails" });
    }
}

#[test]
fn remedy_names_each_v2_node() {
    let work = Workspace::archived("v2-directory-3.5.33");
    let blockers = work.json(0, "ekutl doctor data")["upgradeBlockers"].to_string();
    for path in ["/v2/keys/overlay?recursive=true", "/v2/auth/users/root"] {
        assert!(blockers.contains(path), "{blockers}");
    }
}

#[test]
fn unreadable_files_are_not_free_of_v2_content() {
    let work = Workspace::archived("v2-leftover-3.5.33");
    let ran = work.expect(1, "rm -r data/member/wal; ekutl check v2store --data-dir data");
    assert!(ran.stdout.is_empty() && ran.stderr.contains("no WAL segments"), "{ran:?}");
}

#[test]
fn zombie_members_block_etcd_3_7() {
    let work = Workspace::archived("zombies-3.6.14");
    let blockers = work.json(0, "ekutl doctor data")["upgradeBlockers"].to_string();
    assert!(blockers.contains("etcd 3.7 counts them toward its quorum"), "{blockers}");
    let diagnosis = work.json(1, "ekutl doctor data --etcd-version 3.7");
    assert_eq!(diagnosis["start"], "hangs");
    assert!(diagnosis["causes"][0].to_string().contains("the database lists voters"));
    work.expect(0, "ekutl snapshot restore data --data-dir new");
    work.expect(0, "ekutl doctor new --etcd-version 3.7");
}

#[test]
fn etcd_3_8_data_is_read() {
    let work = Workspace::archived("two-keys-3.8.0-alpha.0");
    for input in ["data", "snapshot.db"] {
        work.expect(0, &format!("ekutl verify {input}"));
        let diagnosis = work.json(0, &format!("ekutl doctor {input}"));
        assert_eq!([&diagnosis["etcdVersion"], &diagnosis["steps"]], [&json!("3.8"), &json!([])]);
        work.expect(1, &format!("ekutl doctor {input} --etcd-version 3.7"));
        work.expect(0, &format!("rm -f out.db; ekutl salvage {input} --out out.db"));
        assert_eq!(work.keys("out.db").as_array().unwrap().len(), 2);
    }
    assert_eq!(work.keys("--replay data"), work.keys("out.db"));
    work.expect(0, "ekutl members data");
}

#[test]
fn unknown_version_gives_no_verdict() {
    for version in ["3.9", "4.0"] {
        let work = Workspace::archived("two-keys-3.8.0-alpha.0");
        set(&work.path(DB), "meta", b"storageVersion", Some(format!("{version}.0").as_bytes()));
        set(&work.path(DB), "lease", b"12345678", Some(b"\xff in a new format"));
        assert!(work.expect(2, "ekutl verify data").stdout.ends_with("data: cannot tell\n"));
        let diagnosis = work.json(2, "ekutl doctor data");
        let answers = ["verdict", "start", "etcdVersion"].map(|field| &diagnosis[field]);
        assert_eq!(answers, ["unknown", "unknown", version]);
        assert!(!diagnosis["steps"].to_string().contains("salvage"), "{diagnosis}");
    }
}

#[test]
fn skipped_minor_version_is_an_error_without_a_workaround() {
    for work in [Workspace::fixture("killed-3.5"), Workspace::archived("v2-leftover-3.5.33")] {
        let diagnosis = work.json(1, "ekutl doctor data --etcd-version 3.7");
        let cause = "the cluster version is 3.5, so 3.7 skips a minor version, 3.6";
        assert_eq!(diagnosis["causes"], json!([cause]));
        let steps = diagnosis["steps"].to_string();
        assert!(steps.contains("to 3.6 first") && !steps.contains("snapshot-count"), "{steps}");
    }
}

#[test]
fn blockers_are_listed_only_for_the_next_minor_version() {
    let work = Workspace::fixture("killed-3.5");
    assert_eq!(work.json(0, "ekutl doctor data --etcd-version 3.6")["upgradeBlockers"], json!([]));
    set(&work.path(DB), "cluster", b"clusterVersion", Some(b"3.6.0"));
    let blockers = work.json(0, "ekutl doctor data")["upgradeBlockers"].to_string();
    assert!(blockers.contains("3.7 would not start: WAL entry 4 is a v2 request"), "{blockers}");
}

/// Writes a setting as a flag, a variable and a YAML key, and returns the three files.
fn write_each_form(work: &Workspace, name: &str, value: &str) -> [&'static str; 3] {
    let variable = name.to_uppercase().replace('-', "_");
    write(work, "etcd.service", &format!("[Service]\nExecStart=etcd --{name}={value}\n"));
    write(work, "etcd.env", &format!("ETCD_{variable}={value}\n"));
    write(work, "etcd.yml", &format!("name: m0\n{name}: {value}\n"));
    ["etcd.service", "etcd.env", "etcd.yml"]
}

/// The exit codes say whether etcd 3.5.33 and 3.6.14 exit on each form.
#[test]
fn removed_value_is_found_in_every_form() {
    for (data, target, name, value, codes) in [
        ("data-3.4", "3.5", "logger", "capnslog", [1, 1, 1]),
        ("killed-3.5", "3.6", "discovery-fallback", "proxy", [1, 1, 0]),
        ("killed-3.5", "3.6", "v2-deprecation", "not-yet", [1, 1, 0]),
    ] {
        let work = Workspace::fixture(data);
        for (file, code) in write_each_form(&work, name, value).into_iter().zip(codes) {
            let doctor = format!("ekutl doctor data --config {file}");
            work.json(0, &doctor);
            let causes = &work.json(code, &format!("{doctor} --etcd-version {target}"))["causes"];
            assert_eq!(causes.to_string().contains(value), code == 1, "{name} in {file}");
        }
    }
}

#[test]
fn removed_setting_names_its_successor_in_the_same_form() {
    let work = Workspace::fixture("data-3.6");
    let files = write_each_form(&work, "experimental-initial-corrupt-check", "true");
    let advice = [
        (1, "steps", "with --feature-gates=InitialCorruptCheck=true"),
        (0, "warnings", "use InitialCorruptCheck=true in ETCD_FEATURE_GATES"),
        (0, "warnings", "use InitialCorruptCheck=true in feature-gates"),
    ];
    for (file, (code, list, text)) in files.into_iter().zip(advice) {
        let report =
            work.json(code, &format!("ekutl doctor data --config {file} --etcd-version 3.7"));
        assert!(report[list].to_string().contains(text), "{report:#}");
    }
}

#[test]
fn no_edit_stops_the_installed_release() {
    let plan = |data, name, value, target| {
        let work = Workspace::fixture(data);
        write_each_form(&work, name, value);
        let doctor = format!("ekutl doctor data --config etcd.service --etcd-version {target}");
        work.json(1, &doctor)["steps"].to_string()
    };
    let skipping = plan("killed-3.5", "experimental-initial-corrupt-check", "true", "3.7");
    assert!(skipping.contains("to 3.6 first") && !skipping.contains("feature-gates"), "{skipping}");
    let renamed = plan("data-3.4", "experimental-backend-bbolt-freelist-type", "map", "3.5");
    assert!(renamed.contains("When you install etcd 3.5, and not before, replace"), "{renamed}");
}

#[test]
fn exact_release_is_compared_with_the_production_minimum() {
    let work = Workspace::fixture("killed-3.5");
    for (version, is_below) in [("3.5", false), ("3.5.0", true), ("3.5.6", false)] {
        let diagnosis = work.json(0, &format!("ekutl doctor data --etcd-version {version}"));
        assert_eq!(diagnosis["warnings"].to_string().contains("production minimum"), is_below);
    }
}

#[test]
fn migrate_refuses_if_the_older_etcd_will_not_start() {
    let work = Workspace::fixture("data-3.7");
    let migrate = "ekutl migrate --data-dir data --force --target-version";
    let warning = "etcd 3.6 will not start, because the cluster version is still 3.7";
    work.expect(1, "ekutl migrate --data-dir data --target-version 3.6").warns(warning);
    assert!(work.expect(0, "ekutl snapshot status data").stdout.ends_with("3.7.0\n"));
    assert!(work.expect(0, &format!("{migrate} 3.6 --dry-run")).stdout.contains(warning));
    work.expect(0, &format!("{migrate} 3.6")).warns(warning);
    assert!(!work.expect(0, &format!("{migrate} 3.7")).stderr.contains("will not start"));
}

#[test]
fn downgrade_in_progress_is_cancelled_before_an_upgrade() {
    let enable = |work: &Workspace, target: &str| {
        let job = json!({"target-version": target, "enabled": true}).to_string();
        set(&work.path(DB), "cluster", b"downgrade", Some(job.as_bytes()));
    };
    let work = Workspace::fixture("data-3.6");
    enable(&work, "3.5.0");
    let warnings = work.json(0, "ekutl doctor data")["warnings"].to_string();
    assert!(warnings.contains("no member can join") && warnings.contains("downgrade cancel"));
    let report = work.json(1, "ekutl doctor data --etcd-version 3.7");
    let cause = "a downgrade to 3.5 is in progress, so 3.7 skips a minor version";
    assert_eq!(report["causes"], json!([cause]));
    assert!(report["steps"].to_string().contains("downgrade cancel"), "{report}");

    let work = Workspace::fixture("killed-3.5");
    enable(&work, "3.4.0");
    let report = work.json(1, "ekutl doctor data");
    assert_eq!(report["start"], "fails");
    assert!(report["steps"].to_string().contains("downgrade cancel"), "{report}");
}

#[test]
fn snapshot_of_a_newer_release_gets_a_warning() {
    let work = Workspace::fixture("data-3.6");
    work.salvage(0, "data");
    let report = work.json(0, "ekutl doctor out.db --etcd-version 3.5");
    assert_eq!([&report["start"], &report["steps"]], [&json!("starts"), &json!([])]);
    assert!(report["warnings"].to_string().contains("does not support going back"), "{report}");
}

#[test]
fn v2_api_stops_the_upgrade_in_every_form() {
    let first_step = |report: &serde_json::Value| report["steps"][0]["description"].to_string();
    let work = Workspace::fixture("killed-3.5");
    for file in write_each_form(&work, "enable-v2", "true") {
        let doctor = format!("ekutl doctor data --config {file}");
        work.json(0, &doctor);
        let report = work.json(1, &format!("{doctor} --etcd-version 3.6"));
        assert!(first_step(&report).contains("Turn the v2 API off on every"), "{report:#}");
    }
    // This member already runs 3.6, although its cluster does not.
    write_log(&work, &[&START.replace("3.5.21", "3.6.14"), READY]);
    work.json(0, &format!("ekutl doctor data --config etcd.env --log {POD_LOG}"));
    write_each_form(&work, "enable-v2", "false");
    work.json(0, "ekutl doctor data --config etcd.env --etcd-version 3.6");

    // The setting has no effect after the upgrade.
    let work = Workspace::fixture("data-3.6");
    write_each_form(&work, "enable-v2", "true");
    work.json(0, "ekutl doctor data --config etcd.env --etcd-version 3.6");

    // Another member can have written the entry, so these settings do not matter.
    let work = Workspace::archived("v2-requests-3.5.33");
    let report = work.json(1, "ekutl doctor data --etcd-version 3.6");
    assert!(first_step(&report).contains("Turn the v2 API off on every"), "{report:#}");
}

#[test]
fn etcd_3_7_4_skips_only_the_v2_entries_that_3_5_writes_itself() {
    for (work, codes) in [
        (Workspace::fixture("killed-3.5"), [1, 1, 0]),
        (Workspace::archived("v2-requests-3.5.33"), [1, 1, 1]),
    ] {
        set(&work.path(DB), "cluster", b"clusterVersion", Some(b"3.6.0"));
        for (version, code) in ["3.7", "3.7.3", "3.7.4"].into_iter().zip(codes) {
            let report = work.json(code, &format!("ekutl doctor data --etcd-version {version}"));
            assert_eq!(report["causes"].to_string().contains("is a v2 request"), code == 1);
        }
        // Only a release with the fix can have raised the cluster version.
        set(&work.path(DB), "cluster", b"clusterVersion", Some(b"3.7.0"));
        work.json(codes[2], "ekutl doctor data");
    }
}
