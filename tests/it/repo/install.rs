//! Checks that `cargo install --git URL` needs no package name.

use std::fs;
use std::path::{Path, PathBuf};

/// Searches as Cargo does, which skips hidden directories and `target`.
fn packages(directory: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory).unwrap().map(Result::unwrap) {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name == "Cargo.toml" {
            found.push(directory.to_owned());
        } else if entry.file_type().unwrap().is_dir() && !name.starts_with('.') && name != "target"
        {
            found.extend(packages(&entry.path()));
        }
    }
    found
}

#[test]
fn only_one_package_has_binaries() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut found = packages(root);
    found.retain(|package| {
        fs::read_to_string(package.join("Cargo.toml")).unwrap().contains("[[bin]]")
            || ["src/main.rs", "src/bin"].iter().any(|path| package.join(path).exists())
    });
    assert_eq!(found, [root]);
}
