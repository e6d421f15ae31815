//! Access to the files under `tests/fixtures`.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use super::files::copy_dir;

/// Returns the path of a fixture.
pub(crate) fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name)
}

/// Returns a path in the checkout, spelled with a space. Use it for a shell variable, so that a
/// script that does not quote the variable fails in every checkout.
pub(crate) fn path_with_space(relative: &str) -> PathBuf {
    static CHECKOUT: LazyLock<PathBuf> = LazyLock::new(|| {
        // The rename replaces a link from an earlier run, also while another run uses it.
        let parent = Path::new(env!("CARGO_TARGET_TMPDIR"));
        let (staging, link) = (tempfile::tempdir_in(parent).unwrap(), parent.join("the checkout"));
        let new_link = staging.path().join("link");
        std::os::unix::fs::symlink(env!("CARGO_MANIFEST_DIR"), &new_link).unwrap();
        std::fs::rename(new_link, &link).unwrap();
        link
    });
    CHECKOUT.join(relative)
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
