//! Finds the configuration of the etcd on a node.

use std::borrow::Borrow;
use std::fmt;
use std::path::{Path, PathBuf};

use super::config::unit;
use super::error::unreadable;
use super::{Error, Installer, MemberSettings, NodeRoot, load};
use crate::base::disk::parent_of;
use crate::deployment::server_config::Flag;
use crate::format::data_dir::{layout, member_of};
use crate::format::input::SeparateWal;
use crate::format::wal::has_segments;

/// The file of a second etcd on the node.
pub(crate) struct OtherConfiguration(PathBuf);

impl fmt::Display for OtherConfiguration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "another configuration: pass --config {}", self.0.display())
    }
}

/// Returns the settings of the etcd on this machine whose data directory is `data_dir`.
///
/// Settings that cannot be read name no directory.
pub(crate) fn settings_of(data_dir: &Path) -> Option<MemberSettings> {
    let root = NodeRoot::default();
    let first = discover(&root).ok()?;
    if first.has_data_dir(data_dir) {
        return Some(first);
    }
    let others = first.other_configurations.iter();
    others
        .filter_map(|other| load(&other.0, &root).ok())
        .find(|settings| settings.has_data_dir(data_dir))
}

/// Returns the configured WAL of `path`, which is a data directory or the database in one.
///
/// `find` returns the settings that name a data directory. They count only if `member/wal` has no
/// segments, because a stale unit can name the WAL of earlier data.
pub(crate) fn configured_wal<S: Borrow<MemberSettings>>(
    path: &Path,
    find: impl FnOnce(&Path) -> Option<S>,
) -> Option<SeparateWal> {
    let lacks_segments = |directory: &Path| matches!(has_segments(directory), Ok(false));
    let member = member_of(path)?;
    let spellings = [std::path::absolute(&member), member.canonicalize()];
    // Require the name `member`, because the configured WAL does not belong to `member.old`.
    let member = spellings.into_iter().flatten().find(|path| path.ends_with(layout::MEMBER))?;
    let usual = member.join(layout::WAL_NAME);
    if !lacks_segments(&usual) {
        return None;
    }
    let settings = find(parent_of(&member))?;
    let settings = settings.borrow();
    let directory = settings.path(Flag::WalDir).ok()??;
    // If the configured WAL is missing, ignore it for a database file, which can be read alone.
    // Return it for a directory, so that the errors name it.
    if directory == usual || (!path.is_dir() && lacks_segments(&directory)) {
        return None;
    }
    Some(SeparateWal { directory, configured_in: Some(settings.place()) })
}

pub(crate) fn discover(root: &NodeRoot) -> Result<MemberSettings, Error> {
    let top = root.directory().unwrap_or(Path::new("/"));
    let places = Installer::ALL.map(|installer| top.join(installer.configuration()));
    // A file that cannot be examined counts, so that its error is reported.
    let present = |files: &[PathBuf]| -> Vec<_> {
        files
            .iter()
            .filter(|file| root.confine(file).try_exists().unwrap_or(true))
            .cloned()
            .collect()
    };
    // A unit says which environment file is in use, so it comes before those files.
    let (kubernetes, variables) = places.split_at(3);
    let units =
        ["etcd.service", "etcd-events.service"].iter().filter_map(|name| unit::find(name, root));
    let found = [present(kubernetes), units.collect(), present(variables)].concat();

    let has_kubeadm_files = || {
        let files = ["/etc/kubernetes/pki/etcd/peer.crt", "/etc/kubernetes/etcd.yaml"];
        files.iter().any(|file| root.locate(file).exists())
    };
    let lacks_tls =
        |file: &PathBuf| load(file, root).is_ok_and(|settings| !settings.is_set(Flag::CertFile));
    // Moving the manifest away is how kubeadm's etcd is stopped. An etcd without TLS is another one.
    if present(kubernetes).is_empty() && has_kubeadm_files() && found.first().is_none_or(lacks_tls)
    {
        return Err(Error::MissingManifest(places[0].clone()));
    }
    let Some((first, others)) = found.split_first() else {
        return Err(Error::NotFound(places.into()));
    };
    let mut settings = load(first, root)?;
    for other in others.iter().filter(|file| !settings.files.contains(&root.confine(file))) {
        if let Err(error) = root.confine(other).try_exists() {
            let error = unreadable(other, error);
            settings.skipped.push(format!("whether there is another configuration: {error}"));
            continue;
        }
        let other = OtherConfiguration(other.clone());
        settings.skipped.push(other.to_string());
        settings.other_configurations.push(other);
    }
    Ok(settings)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn configured_wal_is_only_for_the_named_member_without_segments() {
        let top = tempfile::tempdir().unwrap();
        let path = |name: &str| top.path().join(name);
        let create = |name: &str| {
            fs::create_dir_all(parent_of(&path(name))).unwrap();
            fs::write(path(name), "").unwrap();
        };
        for member in ["data/member", "data/member.old", "copy/member"] {
            create(&format!("{member}/snap/db"));
        }
        let mut settings = MemberSettings::default();
        settings.set(Flag::DataDir, path("data").to_str().unwrap());
        settings.set(Flag::WalDir, path("disk").to_str().unwrap());
        let find = |data: &Path| settings.has_data_dir(data).then_some(&settings);
        let wal_of = |name: &str| Some(configured_wal(&path(name), find)?.directory);

        assert_eq!(wal_of("data"), Some(path("disk")));
        assert_eq!(wal_of("data/member/snap/db"), None);
        create("disk/0000000000000000-0000000000000000.wal");
        for input in ["data", "data/member", "data/member/snap/..", "data/member/snap/db"] {
            assert_eq!(wal_of(input), Some(path("disk")), "{input}");
        }
        for input in ["copy", "data/member.old", "data/member.old/snap/db"] {
            assert_eq!(wal_of(input), None, "{input}");
        }
        create("data/member/wal/0000000000000000-0000000000000000.wal");
        assert_eq!(wal_of("data"), None);
    }
}
