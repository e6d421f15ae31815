//! Finds real etcd binaries under `ETCDKIT_LIVE`, which has one directory per version.
//!
//! 3.4 and 3.5.1 are required. Tests cover the other versions if their directories exist, and
//! `ETCDKIT_REQUIRE_ALL=1` requires them too. A test that would cover no version fails.

use std::env;
use std::path::PathBuf;

use super::sandbox::{self, Outcome};
use super::sweep;

/// The directory names, oldest first. Only `3.5.1` names an exact release.
///
/// Compare a name with a minor version only by `<` or `>=`, because `"3.5.1" > "3.5"`.
const VERSIONS: [&str; 5] = ["3.4", "3.5.1", "3.5", "3.6", "3.7"];

/// A version that no loop includes. One test checks how it is rejected.
pub(crate) const UNSUPPORTED: &str = "3.2";

const REQUIRED: [&str; 2] = ["3.4", "3.5.1"];

fn directory(version: &str) -> PathBuf {
    assert!(
        VERSIONS.contains(&version) || version == UNSUPPORTED,
        "etcd {version} is not one of {VERSIONS:?}"
    );
    let root = env::var_os("ETCDKIT_LIVE");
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
    let is_required = REQUIRED.contains(&version)
        || env::var_os("ETCDKIT_REQUIRE_ALL").is_some_and(|value| value == "1");
    (is_required || directory(version).exists()).then(|| binary(version, name))
}

/// Returns the server of each installed version, oldest first.
pub(crate) fn servers() -> Vec<(&'static str, PathBuf)> {
    servers_where(|_| true)
}

/// Like [`servers`], for a test whose subject is not the version. A sample has the newest one.
pub(crate) fn sampled_servers() -> Vec<(&'static str, PathBuf)> {
    sweep::last_or_all(servers())
}

/// Like [`servers`], but only for the versions that `filter` accepts.
/// Panics if no such version is installed.
pub(crate) fn servers_where(filter: impl Fn(&str) -> bool) -> Vec<(&'static str, PathBuf)> {
    let versions: Vec<_> = VERSIONS.into_iter().filter(|version| filter(version)).collect();
    let found: Vec<_> =
        versions.iter().filter_map(|&each| Some((each, optional(each, "etcd")?))).collect();
    assert!(!found.is_empty(), "this test needs one of etcd {versions:?}");
    found
}

/// Returns the newest installed version, or the one in `ETCDKIT_NEWEST`.
#[expect(clippy::print_stderr, reason = "a failed test shows which version it used")]
pub(crate) fn newest_version() -> &'static str {
    let version = match env::var("ETCDKIT_NEWEST") {
        Ok(chosen) => VERSIONS.into_iter().find(|version| *version == chosen),
        Err(_) => servers().pop().map(|(version, _)| version),
    };
    let version = version.unwrap_or_else(|| panic!("ETCDKIT_NEWEST must be one of {VERSIONS:?}"));
    eprintln!("using etcd {version}");
    version
}

/// Returns the server of [`newest_version`].
pub(crate) fn newest() -> PathBuf {
    binary(newest_version(), "etcd")
}

/// Returns a version without its patch number.
pub(crate) fn minor(version: &str) -> &str {
    &version[..3]
}

/// Returns the minor version that `version` can be upgraded to.
pub(crate) fn next_minor(version: &str) -> Option<&'static str> {
    VERSIONS.into_iter().map(minor).find(|each| *each > minor(version))
}

/// Returns the minor version that `version` can be downgraded to.
pub(crate) fn previous_minor(version: &str) -> Option<&'static str> {
    VERSIONS.into_iter().map(minor).rfind(|each| *each < minor(version))
}

/// Asks the installed server for its patch number.
pub(crate) fn patch(version: &str) -> u32 {
    let mut command = sandbox::command(&directory(version), binary(version, "etcd"));
    let text = Outcome::from(command.arg("--version").output().unwrap()).ok();
    let rest = text.strip_prefix(&format!("etcd Version: {}.", minor(version)));
    rest.and_then(|rest| rest.split(['\n', '-']).next()?.parse().ok())
        .unwrap_or_else(|| panic!("expected etcd {version}, found {text}"))
}
