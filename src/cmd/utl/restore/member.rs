//! The member that a restore in place replaces, as its flags and its configuration describe it.

use std::path::{Path, PathBuf};

use super::{Context, RestoreArgs};
use crate::cmd::Error;
use crate::deployment::server_config::Flag;
use crate::deployment::{self, Installer, Root};
use crate::format::data_dir::layout;
use crate::recovery::preflight::Directories;

#[derive(Default)]
pub(super) struct Member {
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    pub(super) is_configured: bool,
    /// The configuration confirms the data directory.
    has_configured_path: bool,
    pub(super) name: Option<String>,
    /// The value of `--initial-advertise-peer-urls`.
    pub(super) peer_urls: Option<String>,
    /// The user that runs etcd.
    pub(super) user: Option<u32>,
}

impl Member {
    /// A flag overrides the configuration, as it does for the doctor.
    pub(super) fn of(args: &RestoreArgs, context: &Context) -> Result<Self, Error> {
        let given = |flag, value: &String| super::is_given(flag, context).then(|| value.clone());
        let flags = Self {
            data_dir: PathBuf::from(&args.data_dir),
            wal_dir: args.wal_dir().map(Path::to_owned),
            name: given("name", &args.name),
            peer_urls: given("initial-advertise-peer-urls", &args.initial_advertise_peer_urls),
            ..Self::default()
        };
        match &args.config {
            Some(file) => flags.complete_from(file),
            None if args.data_dir.is_empty() => {
                Err(Error::usage("--in-place needs the --data-dir of one member, or its --config"))
            }
            None => Ok(flags),
        }
    }

    /// Never takes `--initial-cluster` from `file`, because it differs between kubeadm's nodes.
    fn complete_from(self, file: &Path) -> Result<Self, Error> {
        let settings = deployment::load(file, &Root::default())?;
        if let Some(supervisor) = settings.installer.and_then(Installer::supervisor) {
            return Err(Error::new(format!("{supervisor} has its own restore command"))
                .hint("see \"k3s and RKE2\" in docs/guides/lost-quorum.md"));
        }
        let unknown = |flag: &'static str| {
            move |reason| {
                Error::new(format!("{}: {reason}", file.display()))
                    .hint(format!("pass the directory's path on this machine as {flag}"))
            }
        };
        let data_dir = match self.data_dir.as_os_str().is_empty() {
            true => settings.data_dir().map_err(unknown("--data-dir"))?,
            false => self.data_dir,
        };
        let has_configured_path = settings.has_data_dir(&data_dir);
        let is_other_directory = !has_configured_path && settings.data_dir().is_ok();
        let wal_dir = match self.wal_dir {
            // The configured member would be left with its old database and the new WAL.
            None if is_other_directory && settings.is_set(Flag::WalDir) => {
                return Err(Error::usage(format!(
                    "the WAL directory in {} belongs to another --data-dir",
                    file.display()
                ))
                .hint("leave out --data-dir, or also pass --wal-dir"));
            }
            None => settings.path(Flag::WalDir).map_err(unknown("--wal-dir"))?,
            given => given,
        };
        let facts = settings.member_facts();
        Ok(Self {
            wal_dir: wal_dir.or_else(|| settings.is_complete.then(|| data_dir.join(layout::WAL))),
            data_dir,
            is_configured: true,
            has_configured_path,
            name: self.name.or(facts.name),
            peer_urls: self.peer_urls.or(facts.peer_urls.map(|urls| urls.join(","))),
            user: settings.user_id,
        })
    }

    pub(super) fn directories(&self) -> Directories<'_> {
        Directories {
            data_dir: &self.data_dir,
            wal_dir: self.wal_dir.as_deref(),
            is_configured: self.has_configured_path,
        }
    }
}
