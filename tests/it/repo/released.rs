//! Data written by each release still opens, with the same keys and history.

use std::fs;

use serde_json::Value;

use crate::support::fixtures::fixture;
use crate::support::shell::bash;

#[test]
fn data_from_every_release_opens() {
    let releases: Vec<_> = fs::read_dir(fixture("released")).unwrap().collect();
    assert!(!releases.is_empty());
    for release in releases {
        let (release, home) = (release.unwrap().path(), tempfile::tempdir().unwrap());
        let packed = fs::File::open(release.join("stored.tar.zst")).unwrap();
        tar::Archive::new(zstd::Decoder::new(packed).unwrap()).unpack(home.path()).unwrap();

        for source in ["--data-dir data", "--from snapshot.db"] {
            for (revision, file) in [(0, "kvs.json"), (100, "kvs-at-100.json")] {
                let get =
                    format!("ekd run {source} -- ekctl get '' --from-key -w json --rev {revision}");
                let found: Value = serde_json::from_str(&bash(home.path(), &get)).unwrap();
                let expected: Value =
                    serde_json::from_slice(&fs::read(release.join(file)).unwrap()).unwrap();
                assert_eq!(found["kvs"], expected, "{}: {get}", release.display());
            }
        }
        let context = bash(home.path(), "XDG_CONFIG_HOME=$PWD/config ekctl context show");
        assert!(context.contains("local") && context.contains("127.0.0.1:34011"), "{context}");
    }
}
