//! Copies, reads and edits files on disk.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::wal;

/// Copies a directory recursively.
pub(crate) fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let to = to.join(entry.file_name());
        if entry.metadata().unwrap().is_dir() {
            copy_dir(&entry.path(), &to);
        } else {
            fs::copy(entry.path(), to).unwrap();
        }
    }
}

/// Returns the contents of every file under a directory.
pub(crate) fn files(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files(&path));
        } else {
            found.insert(path.clone(), fs::read(&path).unwrap());
        }
    }
    found
}

/// Applies `change` to the contents of a file.
pub(crate) fn edit_file(path: &Path, change: impl FnOnce(&mut Vec<u8>)) {
    let mut bytes = fs::read(path).unwrap();
    change(&mut bytes);
    fs::write(path, bytes).unwrap();
}

/// Opens the WAL of a stopped server for appending.
pub(crate) fn open_wal(data_dir: &Path, release: Release) -> wal::OpenedWal {
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let options = wal::Options { ahead: wal::Preallocation::Never, ..wal::Options::new(release) };
    wal::open(&storage, &data_dir.join("member/wal"), wal::Start::default(), 0, &options).unwrap()
}

/// Writes `text` to `dir/name`, and returns that path.
pub(crate) fn write_file(dir: &Path, name: &str, text: &str) -> PathBuf {
    let path = dir.join(name);
    fs::write(&path, text).unwrap();
    path
}
