//! What the meta pages and the root bucket show about a database, before any row is read.
//!
//! These functions take no lock and report no error. The reader that follows them does both.

use std::fmt;
use std::path::{Path, PathBuf};

use super::database_path;
use crate::base::disk::{self, Image};
use crate::format::bolt::{self, MetaFault, Metas, Reader};
use crate::format::schema::Bucket;

/// One of the two meta pages is invalid, so a reader uses the other.
///
/// The invalid page held either the previous transaction or a later one, and nothing shows which.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LostMeta {
    file: PathBuf,
    page: usize,
    fault: MetaFault,
}

impl LostMeta {
    /// Examines a database, a snapshot or the database of a data directory.
    pub(crate) fn find(path: &Path) -> Option<Self> {
        let image = open(path)?;
        // A page that a server was writing is valid on the second read.
        Self::in_image(&*image).filter(|first| Self::in_image(&*image).as_ref() == Some(first))
    }

    fn in_image(image: &dyn Image) -> Option<Self> {
        let (page, fault) = match Metas::read(image).ok()?.pages {
            [Err(fault), Ok(_)] => (0, fault),
            [Ok(_), Err(fault)] if fault != MetaFault::Missing => (1, fault),
            _ => return None,
        };
        Some(Self { file: image.path().to_owned(), page, fault })
    }
}

impl fmt::Display for LostMeta {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { file, page, fault } = self;
        write!(
            f,
            "{}: meta page {page} is invalid ({fault}), so the result may be one transaction old",
            file.display()
        )
    }
}

/// Returns whether `file` is an intact bbolt database that etcd did not write.
///
/// Damage can change the name of one of etcd's buckets, but hardly of half of them.
pub(crate) fn is_of_another_program(file: &Path) -> bool {
    let Some(names) = bucket_names(file) else { return false };
    if !file.is_file() {
        return false;
    }
    let known: Vec<_> = names.iter().filter_map(|name| Bucket::named(name)).collect();
    !names.is_empty() && !known.contains(&Bucket::Key) && known.len() * 2 <= names.len()
}

/// Returns whether the database has readable buckets, and `key` is not among them.
pub(crate) fn lacks_key_bucket(path: &Path) -> bool {
    let is_key = |name: &Vec<u8>| Bucket::named(name) == Some(Bucket::Key);
    bucket_names(path).is_some_and(|names| !names.is_empty() && !names.iter().any(is_key))
}

fn bucket_names(path: &Path) -> Option<Vec<Vec<u8>>> {
    let read = |image: &dyn Image| -> Result<_, bolt::Error> {
        let buckets = super::db::buckets(&Reader::open(image)?.tx())?;
        Ok(buckets.into_iter().map(|(name, _)| name).collect())
    };
    read(&*open(path)?).ok()
}

fn open(path: &Path) -> Option<Box<dyn Image>> {
    let path = database_path(path);
    disk::image(&path, &*disk::open_read_only(&path).ok()?, true).ok()
}
