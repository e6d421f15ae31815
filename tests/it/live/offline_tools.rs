//! Runs `ekutl snapshot restore`, `defrag` and `migrate` on etcd's directories and snapshots.
//!
//! Each result must have the same rows as the result of etcd's own tool. etcd must then serve it
//! with the original keys, HashKV, members, leases and auth data, and accept a write.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Output;

use etcdkit::disk::OnDisk;
use serde_json::Value;

use super::interchange::assert_etcd_tools_accept;
use crate::support::database::{Rows, rows_of};
use crate::support::etcd;
use crate::support::recorded_responses::number;
use crate::support::sandbox::EKUTL;
use crate::support::scenarios::{
    BUMP_FLAGS, Etcd, Fixture, assert_success, each_fixture, offline_tool, run,
};

const PEER: &str = "http://127.0.0.1:23999";

fn rows(db: &Path) -> Rows {
    rows_of(&OnDisk::default(), db)
}

/// Asserts that two databases have the same rows in the buckets that `include` selects.
fn assert_same_rows(ours: &Path, theirs: &Path, include: impl Fn(&str) -> bool, context: &str) {
    let (ours, theirs) = (rows(ours), rows(theirs));
    let only = |rows: &Rows, other: &Rows| -> Vec<String> {
        let other: BTreeSet<_> = other.iter().collect();
        let rows = rows.iter().filter(|row| include(&row.0) && !other.contains(row));
        rows.take(5)
            .map(|(bucket, key, value)| {
                let value = &value[..value.len().min(200)];
                let (key, value) = (key.escape_ascii(), value.escape_ascii());
                format!("{bucket}/{key}: {value}")
            })
            .collect()
    };
    let (extra, missing) = (only(&ours, &theirs), only(&theirs, &ours));
    assert!(
        extra.is_empty() && missing.is_empty(),
        "{context}: ours {extra:#?} theirs {missing:#?}"
    );
}

/// Reads a file without its trailing zeros.
fn read_trimmed(path: &Path) -> Vec<u8> {
    let mut bytes = std::fs::read(path).unwrap();
    bytes.truncate(bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1));
    bytes
}

fn is_user_data(bucket: &str) -> bool {
    bucket == "key" || bucket == "lease" || bucket.starts_with("auth")
}

fn ekutl(args: &[&str], directory: &Path) -> Output {
    run(Path::new(EKUTL), args, directory)
}

/// An etcd that runs on a directory derived from a fixture.
struct Served<'f> {
    fixture: &'f Fixture,
    etcd: Etcd,
    context: String,
}

impl Served<'_> {
    fn assert_keys(&self) {
        let (stored, context) = (self.fixture.json("get-all.json"), &self.context);
        let found = self.etcd.ctl(&["get", "", "--from-key"]);
        assert!(found["kvs"] == stored["kvs"], "{context}: keys");
        assert_eq!(number(&found["count"]), number(&stored["count"]), "{context}");
        let revision = |response: &Value| number(&response["header"]["revision"]);
        assert_eq!(revision(&found), revision(&stored), "{context}");
        let hash = self.fixture.json("hashkv.json");
        let hash = &hash[0]["HashKV"];
        let found = self.etcd.ctl(&["endpoint", "hashkv", "--rev", &revision(&stored).to_string()]);
        assert_eq!(found[0]["HashKV"]["hash"], hash["hash"], "{context}: HashKV");
        assert_eq!(found[0]["HashKV"]["compact_revision"], hash["compact_revision"], "{context}");
    }

    fn assert_leases(&self) {
        let ids = |response: &Value| -> BTreeSet<u64> {
            let list = response["leases"].as_array().cloned().unwrap_or_default();
            list.iter().map(|lease| lease["id"].as_u64().unwrap()).collect()
        };
        let stored = ids(&self.fixture.json("leases.json"));
        assert_eq!(ids(&self.etcd.ctl(&["lease", "list"])), stored, "{}", self.context);
        let keys = |response: &Value| -> BTreeSet<String> {
            let list = response["keys"].as_array().cloned().unwrap_or_default();
            list.iter().map(|key| key.as_str().unwrap().to_owned()).collect()
        };
        for lease in self.fixture.json("lease-ttls.json").as_array().unwrap() {
            let id = format!("{:x}", lease["id"].as_u64().unwrap());
            let found = self.etcd.ctl(&["lease", "timetolive", &id, "--keys"]);
            assert_eq!(found["granted-ttl"], lease["granted-ttl"], "{}: lease {id}", self.context);
            assert_eq!(keys(&found), keys(lease), "{}: lease {id}", self.context);
        }
    }

    fn assert_auth(&self) {
        let Some(stored) = self.fixture.response("auth.json") else { return };
        let stored: Value = serde_json::from_str(&stored).unwrap();
        if !stored["status"].is_null() {
            let status = self.etcd.ctl(&["auth", "status"]);
            assert_eq!(status["enabled"], stored["status"]["enabled"], "{}", self.context);
            assert_eq!(
                status["authRevision"], stored["status"]["authRevision"],
                "{}",
                self.context
            );
        }
        for (kind, field, all) in [("user", "roles", "users"), ("role", "perm", "roles")] {
            // The root role has no stored permissions. Newer versions add one to the response.
            let own = |name: &String| kind != "role" || name != "root";
            for (name, one) in stored[all].as_object().unwrap().iter().filter(|one| own(one.0)) {
                let found = self.etcd.ctl(&[kind, "get", name]);
                assert_eq!(found[field], one[field], "{}: {kind} {name}", self.context);
            }
        }
    }

    fn assert_members(&self) {
        let summarize = |response: &Value| -> Vec<[Value; 4]> {
            let list = response["members"].as_array().cloned().unwrap_or_default();
            let one = |member: &Value| {
                ["ID", "name", "peerURLs", "isLearner"].map(|field| member[field].clone())
            };
            list.iter().map(one).collect()
        };
        let stored = summarize(&self.fixture.json("members.json"));
        let found = summarize(&self.etcd.ctl(&["member", "list"]));
        if self.fixture.is("members") {
            // `--force-new-cluster` leaves one member.
            assert_eq!(found.len(), 1, "{}", self.context);
            assert!(stored.contains(&found[0]), "{}: {found:?}", self.context);
        } else {
            assert_eq!(found, stored, "{}", self.context);
        }
    }

    fn assert_writable(&self) {
        if self.fixture.is("alarm") {
            self.etcd.ctl(&["alarm", "disarm"]);
        }
        let before = self.etcd.ctl(&["get", "after"])["header"]["revision"].clone();
        let put = self.etcd.ctl(&["put", "after", "1"]);
        assert_eq!(number(&put["header"]["revision"]), number(&before) + 1, "{}", self.context);
        let found = self.etcd.ctl(&["get", "after"]);
        assert_eq!(found["kvs"][0]["value"].as_str(), Some("MQ=="), "{}", self.context);
    }
}

/// Starts etcd on `data_dir`, and asserts that it serves the fixture's data and accepts a write.
fn assert_served_as_before(
    fixture: &Fixture,
    version: &'static str,
    data_dir: &Path,
    context: &str,
) {
    let flags: &[_] = if fixture.is("members") { &["--force-new-cluster"] } else { &[] };
    let etcd = Etcd::start(version, data_dir, flags);
    let served =
        Served { fixture, etcd, context: format!("{} {context} on {version}", fixture.name()) };
    served.assert_keys();
    served.assert_leases();
    served.assert_auth();
    served.assert_members();
    served.assert_writable();
}

fn check_restore(fixture: &Fixture, directory: &Path) {
    let Some(snapshot) = &fixture.snapshot else { return };
    std::fs::write(directory.join("snapshot.db"), snapshot).unwrap();
    let name = "m0";
    let cluster = format!("{name}={PEER}");
    let call = |program: &Path, to: &str| {
        let mut args = vec!["snapshot", "restore", "snapshot.db", "--data-dir", to, "--name", name];
        args.extend(["--initial-cluster", &cluster, "--initial-advertise-peer-urls", PEER]);
        if fixture.is("bumped") {
            args.extend(BUMP_FLAGS);
        } else if program == Path::new(EKUTL) {
            // Some fixtures have a Kubernetes key, and only an explicit bump gives etcdutl's result.
            args.extend(["--bump-revision", "0"]);
        }
        run(program, &args, directory)
    };
    assert_success(&call(Path::new(EKUTL), "ours"), &fixture.name());
    let part = |at: &str, part: &str| directory.join(at).join("member").join(part);
    // Our restore follows etcdutl 3.7, so every file must match.
    if let Some(etcdutl) = etcd::optional("3.7", "etcdutl") {
        assert_success(&call(&etcdutl, "theirs"), &fixture.name());
        assert_same_rows(
            &part("ours", "snap/db"),
            &part("theirs", "snap/db"),
            |_| true,
            &fixture.name(),
        );
        let names = |at: &str, of: &str| -> Vec<_> {
            let names = std::fs::read_dir(part(at, of)).unwrap();
            let mut names: Vec<_> = names.map(|entry| entry.unwrap().file_name()).collect();
            names.sort();
            names
        };
        for of in ["snap", "wal"] {
            let mut theirs = names("theirs", of);
            theirs.retain(|name| name != "0.tmp");
            assert_eq!(names("ours", of), theirs, "{}", fixture.name());
            for name in theirs.iter().filter(|name| *name != "db") {
                let name = format!("{of}/{}", name.display());
                let (ours, theirs) =
                    (read_trimmed(&part("ours", &name)), read_trimmed(&part("theirs", &name)));
                assert!(ours == theirs, "{}: {name}", fixture.name());
            }
        }
    }
    // Older tools write different metadata, but the same user data.
    if fixture.version != "3.7" {
        assert_success(&call(&offline_tool(fixture.version), "own"), &fixture.name());
        assert_same_rows(
            &part("ours", "snap/db"),
            &part("own", "snap/db"),
            is_user_data,
            &fixture.name(),
        );
    }
    let ours = directory.join("ours");
    assert_etcd_tools_accept(&ours, &fixture.name());
    if !fixture.etcd_can_restart() {
        return;
    }
    let etcd = Etcd::start(fixture.version, &ours, &[]);
    let served = Served { fixture, etcd, context: format!("{} restored", fixture.name()) };
    served.assert_keys();
    served.assert_leases();
    served.assert_auth();
    let members = served.etcd.ctl(&["member", "list"])["members"].clone();
    assert_eq!(members.as_array().unwrap().len(), 1, "{members}");
    assert_eq!((&members[0]["name"], &members[0]["peerURLs"][0]), (&name.into(), &PEER.into()));
    served.assert_writable();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn restore_matches_etcd_for_every_snapshot() {
    each_fixture(check_restore);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn defrag_matches_etcd_for_every_directory() {
    each_fixture(|fixture, directory| {
        let db = |at: &str| directory.join(at).join("member/snap/db");
        fixture.files.unpack(&directory.join("theirs"));
        let tool = offline_tool(fixture.version);
        assert_success(
            &run(&tool, &["defrag", "--data-dir", "theirs"], directory),
            &fixture.name(),
        );
        let before = rows(&db("data"));
        assert_success(&ekutl(&["defrag", "--data-dir", "data"], directory), &fixture.name());
        assert!(rows(&db("data")) == before, "{}", fixture.name());
        assert_etcd_tools_accept(&directory.join("data"), &fixture.name());
        assert_same_rows(&db("data"), &db("theirs"), |_| true, &fixture.name());
        if fixture.etcd_can_restart() {
            assert_served_as_before(
                fixture,
                fixture.version,
                &directory.join("data"),
                "defragmented",
            );
        }
    });
}

/// The comparison with etcdutl needs 3.7, and serving an upgraded directory needs the newer etcd.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn migrate_keeps_the_user_data_of_every_directory() {
    each_fixture(|fixture, directory| {
        let db = |at: &str| directory.join(at).join("member/snap/db");
        for target in ["3.5", "3.6", "3.7"] {
            let context = format!("{} to {target}", fixture.name());
            let migrate = |program: &Path, at: &str| {
                fixture.files.unpack(&directory.join(at));
                run(program, &["migrate", "--target-version", target, "--data-dir", at], directory)
            };
            let (our_dir, their_dir) = (format!("ours-{target}"), format!("theirs-{target}"));
            let ours = migrate(Path::new(EKUTL), &our_dir);
            assert_same_rows(&db(&our_dir), &db("data"), is_user_data, &context);
            assert_etcd_tools_accept(&directory.join(&our_dir), &context);
            if let Some(etcdutl) = etcd::optional("3.7", "etcdutl") {
                let theirs = migrate(&etcdutl, &their_dir);
                let both = || format!("{context}: ours {ours:?} theirs {theirs:?}");
                // etcdutl also migrates a directory on which the target version cannot start.
                let stderr = String::from_utf8_lossy(&ours.stderr);
                if ["will not start", "cannot apply"].iter().any(|text| stderr.contains(text)) {
                    assert_same_rows(&db(&our_dir), &db("data"), |_| true, &context);
                    continue;
                }
                assert_eq!(ours.status.success(), theirs.status.success(), "{}", both());
                assert_same_rows(&db(&our_dir), &db(&their_dir), |_| true, &context);
            }
            let next = etcd::next_minor(fixture.version);
            let Some(next) = next.filter(|next| *next == target && target >= "3.6") else {
                continue;
            };
            if fixture.is("basic") {
                assert_success(&ours, &context);
            }
            // etcd 3.5.1 does not record a promotion in the `members` bucket. Newer versions read
            // that bucket, and refuse to start with two learners.
            let has_stale_learner = fixture.version == "3.5.1" && fixture.is("members");
            if ours.status.success() && !has_stale_learner && etcd::optional(next, "etcd").is_some()
            {
                assert_served_as_before(fixture, next, &directory.join(our_dir), "migrated");
            }
        }
    });
}
