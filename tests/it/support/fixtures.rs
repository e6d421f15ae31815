//! Access to the files under `tests/fixtures`.

use std::path::{Path, PathBuf};

use super::files::copy_dir;

/// Returns the path of a fixture.
pub(crate) fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name)
}

/// Returns the contents of a fixture.
pub(crate) fn read_fixture(name: &str) -> Vec<u8> {
    std::fs::read(fixture(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Returns the path of a fixture in `bolt`.
pub(crate) fn bolt_fixture(name: &str) -> PathBuf {
    fixture("bolt").join(name)
}

/// Copies a fixture's data directory to a new temporary directory.
pub(crate) fn copy_data_dir(name: &str) -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    copy_dir(&fixture(name).join("member"), &dir.path().join("member"));
    dir
}
