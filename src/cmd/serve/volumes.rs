//! The volumes of the container in which the server runs, and whether they hold its data.

use std::path::{Path, PathBuf};

use super::data_dir::{entries, has_store};
use super::load::own_image;
use crate::base::os::procfs::{self, MountEntry};
use crate::base::text::shell::quote_path;
use crate::deployment::server_config::FlagValues;
use crate::deployment::server_config::ignored::{IgnoredHarm, IgnoredSetting};
use crate::deployment::server_config::image::{OwnImage, bitnami};
use crate::format::data_dir::layout;
use crate::server::ServerOptions;

/// The paths at which etcd's images, its manual and common Compose files mount a data volume.
const USUAL_PATHS: [&str; 14] = [
    "/bitnami",
    "/bitnami/etcd",
    "/bitnami/etcd-data",
    bitnami::DATA_DIR,
    bitnami::OLD_DATA_DIR,
    "/data",
    "/data.etcd",
    "/default.etcd",
    "/etcd",
    "/etcd-data",
    "/etcd_data",
    "/var/etcd",
    "/var/lib/etcd",
    "/var/run/etcd",
];

/// The writable mounts that the user added to a container.
#[derive(Debug, Default)]
pub(super) struct Volumes {
    pub(super) is_container: bool,
    mount_points: Vec<PathBuf>,
}

impl Volumes {
    /// Finds no volumes outside a container.
    pub(super) fn read(is_drop_in: bool) -> Self {
        let has_marker =
            ["/.dockerenv", "/run/.containerenv"].iter().any(|it| Path::new(it).exists());
        // In the drop-in image, count anonymous volumes too. It declares none, so the user has
        // added them.
        Self::select(procfs::mounts("self"), has_marker, is_drop_in)
    }

    fn select(mounts: Vec<MountEntry>, has_marker: bool, counts_anonymous: bool) -> Self {
        let mut volumes = Self { is_container: has_marker, ..Self::default() };
        for mount in mounts {
            if mount.point == Path::new("/") {
                // Also detect a container by its overlay file system, because containerd creates no
                // marker file.
                volumes.is_container |= mount.file_system == "overlay";
            } else if mount.is_writable && (counts_anonymous || !is_anonymous(&mount.root)) {
                volumes.mount_points.push(mount.point);
            }
        }
        if volumes.is_container { volumes } else { Self::default() }
    }

    /// Returns whether a data directory is stored on a volume, even if it does not exist yet.
    pub(super) fn hold(&self, data_dir: &Path) -> bool {
        let member = resolve(data_dir).join(layout::MEMBER);
        self.mount_points.iter().any(|point| member.starts_with(point))
    }

    /// Reports each volume that was probably meant to hold the data, but does not.
    ///
    /// With `may_be_another_store`, a store beside the data directory is no reason to refuse.
    pub(super) fn unused(
        &self,
        options: &ServerOptions,
        may_be_another_store: bool,
        values: &mut FlagValues,
    ) {
        let data_dir = resolve(&options.data_dir);
        let wal_dir = options.wal_dir.as_deref().map(resolve);
        let is_used = |volume: &Path| {
            data_dir.starts_with(volume)
                || wal_dir.as_ref().is_some_and(|wal| wal.starts_with(volume))
        };
        let usual = USUAL_PATHS.iter().map(Path::new);
        for volume in usual.filter(|path| self.mount_points.iter().any(|point| point == path)) {
            // Skip a volume that holds the served store, even if it has another store too.
            if is_used(volume) && has_store(&data_dir) {
                continue;
            }
            let (problem, advice, path, is_certain) = match find_store(volume) {
                Some(store) => {
                    let is_certain = !(may_be_another_store && self.hold(&data_dir));
                    ("the data in a volume is not served", "to serve it", store, is_certain)
                }
                // The data is safe, or this volume has another purpose.
                None if is_used(volume) || self.hold(&data_dir) => continue,
                None => (
                    "the data directory is outside the volume, so the keys are lost when the container is removed",
                    "to keep them",
                    suggested_dir(volume),
                    // A volume at `/data` proves a mistake only in our own images. Another
                    // container can have it for any purpose.
                    volume != Path::new("/data") || own_image() != OwnImage::default(),
                ),
            };
            let text = format!(
                "{}: {problem}; {advice}, set --data-dir or ETCD_DATA_DIR to {}, or data-dir if you use a config file",
                volume.display(),
                quote_path(&path)
            );
            if is_certain {
                values.ignored.push(IgnoredSetting { text, harm: IgnoredHarm::NewStore });
            } else {
                values.warn(text);
            }
        }
    }
}

/// An image's `VOLUME` gets 64 random hex digits as its name, and the next container gets another.
fn is_anonymous(source: &Path) -> bool {
    let source = source.to_string_lossy();
    let name = source.trim_end_matches("/_data").rsplit('/').next().unwrap_or_default();
    name.len() == 64 && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Makes a path absolute, and resolves the links in the part that exists.
fn resolve(path: &Path) -> PathBuf {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    let resolved =
        |base: &Path| Some(base.canonicalize().ok()?.join(path.strip_prefix(base).ok()?));
    let found = path.ancestors().find_map(resolved);
    found.map_or(path, |found| found.components().collect())
}

fn suggested_dir(volume: &Path) -> PathBuf {
    let bitnami = Path::new(bitnami::DATA_DIR);
    if bitnami.starts_with(volume) { bitnami } else { volume }.to_owned()
}

/// Looks for a data directory at the root of a volume, and one level below it.
fn find_store(volume: &Path) -> Option<PathBuf> {
    [suggested_dir(volume), volume.to_owned()]
        .into_iter()
        .chain(entries(volume))
        .find(|it| has_store(it))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_writable_mounts_of_a_container_that_outlive_it_are_volumes() {
        let anonymous = "0123456789abcdef".repeat(4);
        let mounts = format!(
            "2 1 8:1 /docker/volumes/app_etcd/_data /named rw,relatime - ext4 /dev/sda1 rw\n\
             3 1 8:1 /home/dev/etcd /bind\\040mount rw,relatime master:1 - ext4 /dev/sda1 rw\n\
             4 1 8:1 /home/dev/seed /read-only ro,relatime - ext4 /dev/sda1 rw\n\
             5 1 8:1 /docker/volumes/{anonymous}/_data /docker rw - ext4 /dev/sda1 rw\n\
             6 1 8:1 /containers/c/volumes/{anonymous} /containerd rw - ext4 /dev/sda1 rw\n"
        );
        let points = |root: &str, has_marker| {
            let table = format!("1 0 0:9 / / rw - {root} rw\n{mounts}");
            Volumes::select(
                table.lines().filter_map(MountEntry::parse).collect(),
                has_marker,
                false,
            )
            .mount_points
        };
        let expected = ["/named", "/bind mount"].map(PathBuf::from);
        assert_eq!(points("overlay overlay", false), expected);
        assert_eq!(points("btrfs /dev/sda1", true), expected);
        assert!(points("ext4 /dev/sda1", false).is_empty());
    }
}
