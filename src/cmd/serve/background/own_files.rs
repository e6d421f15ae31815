//! The files in the directory of an instance that `ekd rm` may delete.
//!
//! Each file is chosen by its name, and no path leads through a link. A directory goes only once it
//! is empty. A store must be the very one that `ekd.instance` records as created, so that another
//! member's data at the same path is safe.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::error::{Error, at};
use super::instance::{Instance, Stored};
use crate::base::tls::MutualTlsFiles;
use crate::deployment::local_cluster;
use crate::format::data_dir::{INSTANCE_FILE, LOG_FILE, layout};
use crate::server::{PASSWORD_FILE, STAGING_DIR, is_snap_file, is_wal_file};

/// Proves that every store in a directory was created by `ekd`.
#[derive(Default)]
pub(super) struct OwnFiles {
    /// The data directories, which can be empty.
    pub(super) stores: Vec<PathBuf>,
    /// In the order of deletion. A directory follows its files.
    paths: Vec<PathBuf>,
    /// Unfinished data, which is deleted with all its contents.
    staging: Vec<PathBuf>,
    pub(super) is_cluster: bool,
}

impl OwnFiles {
    pub(super) fn find(directory: &Path) -> Result<Self, Error> {
        let instance = match Instance::read(directory)? {
            Stored::Trusted(instance) => instance,
            Stored::Missing | Stored::Untrusted(_) => Instance::default(),
        };
        let mut own = Self { is_cluster: instance.is_cluster, ..Self::default() };
        own.add_store(directory, &instance)?;
        if instance.is_cluster {
            own.add_cluster(directory, &instance)?;
        }
        own.add_credentials(directory, &instance);
        own.staging.push(directory.join(STAGING_DIR));
        // This comes last, so that an interrupted command can be repeated.
        own.paths.extend([LOG_FILE, INSTANCE_FILE].map(|name| directory.join(name)));
        Ok(own)
    }

    fn add_store(&mut self, store: &Path, instance: &Instance) -> Result<(), Error> {
        let [member, snap, own_wal] =
            [layout::MEMBER, layout::SNAP, layout::WAL].map(|name| store.join(name));
        let adopted = || Error::Adopted(store.to_owned());
        if store.is_symlink() || member.is_symlink() || member.is_file() {
            return Err(adopted());
        }
        let is_created = |path: &Path| instance.has_created(path);
        let mut parts =
            vec![(own_wal, is_wal_file as fn(&str) -> bool), (snap.clone(), is_snap_file)];
        // A copy of the directory names the WAL of its original.
        if let Some(wal) = instance.wal_dir.as_ref().filter(|_| is_created(&snap)) {
            parts.insert(0, (wal.into(), is_wal_file));
        }
        for (part, is_own) in parts {
            let names = names_in(&part)?;
            if (!names.is_empty() || part.is_symlink()) && !is_created(&part) {
                return Err(adopted());
            }
            self.paths.extend(names.iter().filter(|name| is_own(name)).map(|name| part.join(name)));
            self.paths.push(part);
        }
        self.paths.push(member);
        self.stores.push(store.to_owned());
        Ok(())
    }

    fn add_cluster(&mut self, directory: &Path, instance: &Instance) -> Result<(), Error> {
        let is_member =
            |name: &str| name.strip_prefix('m').is_some_and(|it| it.parse::<u32>().is_ok());
        for name in names_in(directory)? {
            let path = directory.join(&name);
            if is_member(&name) && path.is_dir() {
                self.add_store(&path, instance)?;
                self.paths.push(path);
            } else if name.strip_suffix(".log").is_some_and(is_member) {
                self.paths.push(path);
            }
        }
        self.paths.extend(local_cluster::OWN_FILES.map(|name| directory.join(name)));
        self.staging.push(directory.join(local_cluster::STAGING_DIRECTORY));
        Ok(())
    }

    fn add_credentials(&mut self, directory: &Path, instance: &Instance) {
        let MutualTlsFiles { ca, server, client } = MutualTlsFiles::below(directory);
        let self_signed = directory.join(crate::cmd::serve::settings::SELF_SIGNED_DIR);
        let files = [
            ca,
            server.cert,
            server.key,
            client.cert,
            client.key,
            self_signed.join("cert.pem"),
            self_signed.join("key.pem"),
            directory.join(PASSWORD_FILE),
        ];
        let is_generated = |file: &&PathBuf| {
            instance.generated.iter().any(|it| file.starts_with(directory.join(it)))
        };
        for file in files.iter().filter(is_generated) {
            let chain = Vec::from_iter(file.ancestors().take_while(|it| *it != directory));
            if chain[1..].iter().all(|parent| parent.is_dir() && !parent.is_symlink()) {
                self.paths.extend(chain.into_iter().map(Path::to_owned));
            }
        }
    }

    pub(super) fn delete(self) -> Result<(), Error> {
        for path in &self.staging {
            ignore_kept(fs::remove_dir_all(path)).map_err(at(path))?;
        }
        for path in &self.paths {
            let is_dir = path.is_dir() && !path.is_symlink();
            let removed = if is_dir { fs::remove_dir(path) } else { fs::remove_file(path) };
            ignore_kept(removed).map_err(at(path))?;
        }
        Ok(())
    }
}

/// A directory stays if it has other files, or if it is a mount point.
fn ignore_kept(result: io::Result<()>) -> io::Result<()> {
    use ErrorKind::{DirectoryNotEmpty, NotFound, ResourceBusy};
    match result {
        Err(error) if matches!(error.kind(), NotFound | DirectoryNotEmpty | ResourceBusy) => Ok(()),
        result => result,
    }
}

/// Returns the sorted names in a directory, which may be missing.
pub(super) fn names_in(directory: &Path) -> Result<Vec<String>, Error> {
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(at(directory))?,
    };
    let names = entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()));
    let mut names = names.collect::<io::Result<Vec<_>>>().map_err(at(directory))?;
    names.sort();
    Ok(names)
}
