//! Finds real etcd binaries under `ETCDKIT_LIVE`, which has one directory per version.
//!
//! 3.4 and 3.5.1 are required. 3.6.14 and 3.7.1 have no package, so tests cover them when their
//! directories exist. A test that would cover no version fails.

use std::path::PathBuf;

const REQUIRED: [&str; 2] = ["3.4", "3.5.1"];

fn directory(version: &str) -> PathBuf {
    let root = std::env::var_os("ETCDKIT_LIVE");
    PathBuf::from(root.expect("set ETCDKIT_LIVE as CONTRIBUTING.md describes")).join(version)
}

/// Returns the path of a program. Panics if it is missing.
pub(crate) fn binary(version: &str, name: &str) -> PathBuf {
    let path = directory(version).join(name);
    assert!(path.exists(), "this test needs {}", path.display());
    path
}

/// Like [`binary`], but returns `None` for an optional version that is not installed.
pub(crate) fn optional(version: &str, name: &str) -> Option<PathBuf> {
    (REQUIRED.contains(&version) || directory(version).exists()).then(|| binary(version, name))
}

/// Returns the server of each installed version. Panics if there is none.
pub(crate) fn servers<'a>(versions: &[&'a str]) -> Vec<(&'a str, PathBuf)> {
    let found: Vec<_> =
        versions.iter().filter_map(|&each| Some((each, optional(each, "etcd")?))).collect();
    assert!(!found.is_empty(), "this test needs one of etcd {versions:?}");
    found
}

/// Returns the newest installed server.
pub(crate) fn newest() -> PathBuf {
    servers(&["3.7.1", "3.6.14", "3.5.1"]).remove(0).1
}
