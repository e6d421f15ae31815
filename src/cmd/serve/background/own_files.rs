//! The files in the directory of an instance that `ekd rm` may delete.
//!
//! Each file is chosen by its name, and no path leads through a link. A directory goes only once it
//! is empty. A store must be the very one that `ekd.instance` records as created, so that another
//! member's data at the same path is safe. A store of one member is also accepted if a restore in
//! place has put it there, or with `--force`.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::error::{Error, at};
use super::instance::{Instance, Stored};
use super::remove::Consent;
use crate::base::tls::MutualTlsFiles;
use crate::cmd::serve::temporary_dir::RESET_DIR;
use crate::deployment::local_cluster;
use crate::format::data_dir::{INSTANCE_FILE, LOG_FILE, layout};
use crate::inspect::Opening;
use crate::inspect::restored::{current_members, only_member};
use crate::server::{PASSWORD_FILE, STAGING_DIR, is_snap_file, is_wal_file};

/// Proves that `ekd` may delete every store in a directory.
#[derive(Default)]
pub(super) struct OwnFiles {
    /// The data directories, which can be empty.
    pub(super) stores: Vec<PathBuf>,
    /// In the order of deletion. A directory follows its files.
    paths: Vec<PathBuf>,
    /// Unfinished data, which is deleted with all its contents.
    staging: Vec<PathBuf>,
    pub(super) is_cluster: bool,
    consent: Consent,
}

impl OwnFiles {
    pub(super) fn find(directory: &Path, consent: Consent) -> Result<Self, Error> {
        let instance = match Instance::read(directory)? {
            Stored::Trusted(instance) => instance,
            Stored::Missing | Stored::Untrusted(_) => Instance::default(),
        };
        let mut own = Self { is_cluster: instance.is_cluster, consent, ..Self::default() };
        own.add_store(directory, &instance)?;
        if instance.is_cluster {
            own.add_cluster(directory, &instance)?;
        }
        own.add_credentials(directory, &instance);
        own.staging.extend([STAGING_DIR, RESET_DIR].map(|name| directory.join(name)));
        // This comes last, so that an interrupted command can be repeated.
        own.paths.extend([LOG_FILE, INSTANCE_FILE].map(|name| directory.join(name)));
        Ok(own)
    }

    fn add_store(&mut self, store: &Path, instance: &Instance) -> Result<(), Error> {
        let [member, snap, own_wal] =
            [layout::MEMBER, layout::SNAP, layout::WAL].map(|name| store.join(name));
        for path in [store, &member, &snap, &own_wal] {
            if path.is_symlink() {
                let target = path.canonicalize().map_err(at(path))?;
                return Err(Error::Link { link: path.to_owned(), target });
            }
        }
        let is_restored = instance.is_restored(store);
        let mut parts =
            vec![(own_wal, is_wal_file as fn(&str) -> bool), (snap.clone(), is_snap_file)];
        // Add a separate WAL only if it belongs to this store. A copy of the directory names the
        // WAL of its original.
        if let Some(wal) = instance.wal_dir.as_deref().map(Path::new)
            && (is_restored || instance.has_created(&snap))
            && instance.has_directory(wal)
        {
            parts.insert(0, (wal.to_owned(), is_wal_file));
        }
        let mut is_adopted = false;
        for (part, is_own) in parts {
            is_adopted |= self.add_part(&part, is_own)? && !instance.has_created(&part);
        }
        if is_adopted {
            self.check_adopted(store, is_restored)?;
        }
        self.paths.push(member);
        // A restore in place, or its undo, has set these aside.
        for name in names_in(store)? {
            let old = store.join(&name);
            let is_aside = layout::is_old_member(&name) || layout::is_undone_member(&name);
            let [snap, wal] = [layout::SNAP_NAME, layout::WAL_NAME].map(|name| old.join(name));
            if is_aside && !old.is_symlink() && instance.has_created(&snap) && !wal.is_symlink() {
                self.add_part(&wal, is_wal_file)?;
                self.add_part(&snap, is_snap_file)?;
                self.paths.push(old);
            }
        }
        self.stores.push(store.to_owned());
        Ok(())
    }

    /// Adds the `snap` or the WAL directory of a store. Returns whether it has any file.
    fn add_part(&mut self, part: &Path, is_own: fn(&str) -> bool) -> Result<bool, Error> {
        let names = names_in(part)?;
        self.paths.extend(names.iter().filter(|name| is_own(name)).map(|name| part.join(name)));
        self.paths.push(part.to_owned());
        Ok(!names.is_empty())
    }

    /// Fails unless a store that is not recorded may be deleted anyway.
    fn check_adopted(&self, store: &Path, is_restored: bool) -> Result<(), Error> {
        let members = current_members(store, &Opening::default());
        if members.as_ref().and_then(only_member).is_none() {
            Err(Error::NotOneMember(store.to_owned()))
        } else if is_restored {
            Ok(())
        } else if !self.consent.is_forced {
            Err(Error::Adopted(store.to_owned()))
        } else if self.consent.is_from_variable {
            Err(Error::ForcedByVariable(store.to_owned()))
        } else {
            Ok(())
        }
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
            instance.generated.iter().any(|path| file.starts_with(directory.join(path)))
        };
        for file in files.iter().filter(is_generated) {
            let chain = Vec::from_iter(file.ancestors().take_while(|path| *path != directory));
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
