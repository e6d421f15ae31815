//! Checks that the data of each release still opens.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::etcd;
use crate::support::fixtures::fixture;
use crate::support::shell::bash;
use crate::support::sweep;

/// The commits of the releases, oldest first.
const RELEASES: &[&str] = &[
    "bc4599c", "3b5c887", "684d949", "2798943", "0d61962", "3d4dbb5", "8ea1279", "50b48e1",
    "6ae9700", "1d5249e", "b1bd5b5", "1aa3bfd",
];
const GET: &str = "get '' --from-key -w json";
const REVISIONS: [(u32, &str); 2] = [(0, "kvs.json"), (100, "kvs-at-100.json")];

/// The files that one release wrote, unpacked.
struct Release {
    fixture: PathBuf,
    home: TempDir,
}

impl Release {
    fn unpack(commit: &str) -> Self {
        let (fixture, home) = (fixture("released").join(commit), tempfile::tempdir().unwrap());
        let packed = fs::File::open(fixture.join("stored.tar.zst")).unwrap();
        tar::Archive::new(zstd::Decoder::new(packed).unwrap()).unpack(home.path()).unwrap();
        Self { fixture, home }
    }

    /// Returns the releases that have stored `name`. Only the `older` ones predate its format.
    /// A sample has the newest release.
    fn with(name: &str, older: usize) -> Vec<Self> {
        let mut found = Vec::new();
        for (at, commit) in sweep::last_or_all(RELEASES.iter().enumerate()) {
            let release = Self::unpack(commit);
            assert_eq!(release.home.path().join(name).exists(), at >= older, "{commit}: {name}");
            if at >= older {
                found.push(release);
            }
        }
        found
    }

    fn run(&self, script: &str) -> String {
        let key = "[ ! -f test-identity.txt ] || export ETCDKIT_IDENTITY_FILE=test-identity.txt";
        bash(self.home.path(), &format!("{key}\n{script}"))
    }

    /// Returns the keys that `script` prints, and those in a file of expected keys.
    fn keys(&self, script: &str, expected: &str) -> [Value; 2] {
        let mut found: Value = serde_json::from_str(&self.run(script)).unwrap();
        [found["kvs"].take(), self.expected(expected)]
    }

    fn expected(&self, file: &str) -> Value {
        serde_json::from_slice(&fs::read(self.fixture.join(file)).unwrap()).unwrap()
    }

    fn assert_keys(&self, script: &str, expected: &str) {
        let [found, expected] = self.keys(script, expected);
        assert_eq!(found, expected, "{}: {script}", self.fixture.display());
    }

    /// Serves `source`, and logs in as the user of the release's context, if it has one.
    fn assert_serves(&self, source: &str) {
        let has_user = self.run("cat config/ekctl/config.yaml").contains("user: app");
        let login = if has_user { "--user app:example-app" } else { "" };
        // The stored hashes make a login slow, so one transaction reads both revisions.
        let reads =
            REVISIONS.map(|(revision, _)| format!("get \"\" --from-key --rev {revision}\n"));
        fs::write(self.home.path().join("reads"), format!("\n{}\n\n", reads.concat())).unwrap();
        let script = format!("ekctl get a >anonymous 2>&1; ekctl {login} txn -w json <reads");
        let reply = self.run(&format!("ekd run {source} -- sh -c '{script}'"));
        let reply: Value = serde_json::from_str(&reply).unwrap();
        for (at, (_, file)) in REVISIONS.iter().enumerate() {
            let found = &reply["responses"][at]["Response"]["response_range"]["kvs"];
            assert_eq!(*found, self.expected(file), "{}: {source}", self.fixture.display());
        }
        assert_eq!(self.run("cat anonymous").contains("user name is empty"), has_user);
    }
}

#[test]
fn every_recorded_release_is_listed() {
    let entries = fs::read_dir(fixture("released")).unwrap();
    let recorded = BTreeSet::from_iter(entries.map(|entry| entry.unwrap().file_name()));
    assert_eq!(recorded, RELEASES.iter().map(Into::into).collect());
}

#[test]
fn data_directories_snapshots_and_contexts_open() {
    for release in Release::with("data", 0) {
        release.assert_serves("--data-dir data");
        release.assert_serves("--from snapshot.db");
        let context = release.run("XDG_CONFIG_HOME=$PWD/config ekctl context show");
        assert!(context.contains("local") && context.contains("127.0.0.1:34011"), "{context}");
        if release.run("cat config/ekctl/config.yaml").contains("reader:") {
            release.run(
                "(! XDG_CONFIG_HOME=$PWD/config ekctl --context reader put a b 2>&1) | grep read-only",
            );
        }
    }
}

#[test]
fn contexts_keep_their_pod_and_api_server() {
    let commits = ["50b48e1", "6ae9700", "1d5249e", "b1bd5b5"];
    for commit in sweep::last_or_all(commits) {
        let release = Release::unpack(commit);
        let context = release.run("XDG_CONFIG_HOME=$PWD/config ekctl context show gateway");
        for value in ["apisix/etcd-0", "prod", "https://127.0.0.1:34012"] {
            assert!(context.contains(value), "{context}");
        }
    }
}

#[test]
fn access_files_apply() {
    for release in Release::with("access.yaml", 8) {
        let exported = release.run(
            "WEB_PASSWORD=example-web ekd run -- sh -ec 'ekctl auth apply access.yaml --yes >&2
             ekctl --user web:example-web put /app/a b >&2
             ekctl --user root:example-root auth export'",
        );
        assert_eq!(
            exported,
            fs::read_to_string(release.fixture.join("access-export.yaml")).unwrap()
        );
    }
}

#[test]
fn export_and_seed_files_load() {
    for release in Release::with("export.ndjson", 1) {
        let script = format!("ekd run -- sh -c \"ekctl import export.ndjson >&2 && ekctl {GET}\"");
        let [found, expected] = release.keys(&script, "kvs.json").map(|keys| {
            let keys = keys.as_array().unwrap().iter();
            Vec::from_iter(keys.map(|it| ["key", "value", "lease"].map(|field| it[field].clone())))
        });
        assert_eq!(found, expected, "{}", release.fixture.display());
    }
    for release in Release::with("seed.yaml", 2) {
        release.assert_keys(&format!("ekd run --seed seed.yaml -- ekctl {GET}"), "seed-kvs.json");
    }
}

#[test]
fn yaml_maps_import() {
    for release in Release::with("map.yaml", 9) {
        let script = format!("ekd run -- sh -c \"ekctl import map.yaml >&2 && ekctl {GET}\"");
        let [found, mut expected] = release.keys(&script, "kvs.json");
        // Since 0.12.0, a YAML export leaves out the leased key.
        if !["1d5249e", "b1bd5b5"].iter().any(|older| release.fixture.ends_with(older)) {
            expected.as_array_mut().unwrap().retain(|pair| pair["lease"].is_null());
        }
        let [found, expected] = [found, expected].map(|keys| {
            let keys = keys.as_array().unwrap().iter();
            Vec::from_iter(keys.map(|it| ["key", "value"].map(|field| it[field].clone())))
        });
        assert_eq!(found, expected, "{}", release.fixture.display());
    }
}

#[test]
fn background_servers_start_with_their_saved_password() {
    for release in Release::with("started", 9) {
        let output = release.run(
            "trap 'ekd stop --data-dir started >&2' EXIT
             ekd start --data-dir started --port 0 --auto-auth >&2
             eval \"$(ekd env --data-dir started)\"
             ekctl get color; ekd logs --data-dir started | grep -c 'ready to serve'",
        );
        assert_eq!(output, "color\ngreen\n1\n");
    }
}

#[test]
fn background_servers_start_with_their_remembered_settings() {
    for release in Release::with("remembered", 11) {
        let output = release.run(
            "trap 'ekd stop --all' EXIT
             ekd start --data-dir remembered | cut -d: -f1
             eval \"$(ekd env --data-dir remembered)\"
             ekctl put key $(printf %0400d 0) 2>log || grep -c 'request is too large' log",
        );
        assert_eq!(output, "unixs\n1\n");
    }
}

#[test]
fn plain_and_encrypted_backups_restore() {
    for (backup, older) in [("backup", 2), ("encrypted", 4)] {
        for release in Release::with(backup, older) {
            release.run(&format!(
                "ekutl backup verify {backup}; ekutl backup restore {backup} --out new.db"
            ));
            release.assert_keys(&format!("ekutl {GET} {backup}@100"), "kvs-at-100.json");
            release.assert_serves("--from new.db");
        }
    }
    for release in Release::with("snapshot.db.age", 4) {
        release.assert_serves("--from snapshot.db.age");
    }
}

#[test]
#[ignore = "needs etcd 3.5 in ETCDKIT_LIVE"]
fn manual_local_clusters_resume() {
    let etcd = etcd::binary("3.5", "etcd");
    for release in Release::with("cluster", 4) {
        let script = format!(
            "ekd cluster --etcd '{}' --data-dir cluster -- ekctl get color",
            etcd.display()
        );
        assert_eq!(release.run(&script), "color\nblue\n");
    }
}
