//! Keeps a copy of a data directory in memory.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use bytes::Bytes;

/// The files of a data directory. Blocks of zeros, which fill most of a WAL segment, are omitted.
#[derive(Clone, Default)]
pub(crate) struct Archive(Vec<SparseFile>);

#[derive(Clone)]
struct SparseFile {
    path: PathBuf,
    length: u64,
    blocks: BTreeMap<u64, Bytes>,
}

impl Archive {
    pub(crate) fn read(data_dir: &Path) -> Self {
        const BLOCK: usize = 1 << 15;
        let (zeros, mut buffer) = (vec![0; BLOCK], vec![0; BLOCK]);
        let mut files = Vec::new();
        for directory in ["member/snap", "member/wal"] {
            for entry in fs::read_dir(data_dir.join(directory)).unwrap() {
                let path = Path::new(directory).join(entry.unwrap().file_name());
                let mut file = File::open(data_dir.join(&path)).unwrap();
                let (mut length, mut blocks) = (0, BTreeMap::new());
                while let count @ 1.. = file.read(&mut buffer).unwrap() {
                    if buffer[..count] != zeros[..count] {
                        blocks.insert(length, Bytes::copy_from_slice(&buffer[..count]));
                    }
                    length += count as u64;
                }
                files.push(SparseFile { path, length, blocks });
            }
        }
        Self(files)
    }

    pub(crate) fn unpack(&self, data_dir: &Path) {
        for SparseFile { path, length, blocks } in &self.0 {
            let path = data_dir.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            let file = File::create(path).unwrap();
            file.set_len(*length).unwrap();
            for (offset, block) in blocks {
                file.write_all_at(block, *offset).unwrap();
            }
        }
    }

    pub(crate) fn count(&self, extension: &str) -> usize {
        self.0.iter().filter(|file| file.path.extension() == Some(extension.as_ref())).count()
    }
}
