//! Recognizes the output of `etcdctl backup`, a command of the v2 API that etcd 3.6 removed.
//!
//! That command writes a data directory without any v3 data. Its database has a consistent index
//! and no `key` bucket, which a server creates before it applies its first entry. Kubespray and
//! KubeKey save a snapshot into the same directory.

use std::path::Path;

use crate::base::disk::{self, Image};
use crate::format::bolt::{self, Reader};
use crate::format::data_dir::layout;

/// The buckets that the command of etcd 3.5 writes. That of etcd 3.4 writes only `meta`.
const BUCKETS: [&[u8]; 4] = [b"cluster", b"members", b"members_removed", b"meta"];

/// Returns whether `path` is such a directory, its `member` subdirectory or its database.
pub(super) fn is_v2_backup(path: &Path) -> bool {
    let places =
        [path.join(layout::DATABASE), path.join(layout::DATABASE_IN_MEMBER), path.to_owned()];
    let Some(database) = places.iter().find(|place| place.is_file()) else { return false };
    let image = disk::open_read_only(database).and_then(|file| disk::image(database, &file, true));
    // Return false for an unreadable database. The reader that opens it later reports the error.
    image.is_ok_and(|image| has_only_an_index(&*image).unwrap_or(false))
}

fn has_only_an_index(image: &dyn Image) -> Result<bool, bolt::Error> {
    let tx = Reader::open(image)?.tx();
    let has_other_bucket =
        tx.buckets()?.iter().any(|(name, _)| !BUCKETS.contains(&name.as_slice()));
    if has_other_bucket {
        return Ok(false);
    }
    let Some(meta) = tx.bucket(b"meta")? else { return Ok(false) };
    Ok(meta.get(b"consistent_index")?.is_some_and(|index| !disk::is_zero(&index)))
}
