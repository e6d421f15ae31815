//! The member that a restore in place replaces, as its flags and its configuration describe it.

use std::path::{Path, PathBuf};

use super::node_wal::NodeWal;
use super::{RestoreArgs, UtlContext};
use crate::cmd::Error;
use crate::deployment::server_config::Flag;
use crate::deployment::{self, Installer, NodeRoot};
use crate::format::data_dir::layout;
use crate::maintain::{DiskError, FileOwner};
use crate::recovery::preflight::MemberDirectories;

#[derive(Default)]
pub(super) struct TargetMember {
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

impl TargetMember {
    pub(super) fn of(args: &RestoreArgs, context: &UtlContext) -> Result<Self, Error> {
        Self::at(Path::new(&args.data_dir), args, context)
    }

    /// `data_dir` may be empty. A flag overrides the configuration, as it does for the doctor.
    pub(super) fn at(
        data_dir: &Path,
        args: &RestoreArgs,
        context: &UtlContext,
    ) -> Result<Self, Error> {
        let given = |flag, value: &String| super::is_given(flag, context).then(|| value.clone());
        let mut member = Self {
            data_dir: data_dir.to_owned(),
            wal_dir: args.wal_dir().map(Path::to_owned),
            name: given("name", &args.name),
            peer_urls: given("initial-advertise-peer-urls", &args.initial_advertise_peer_urls),
            ..Self::default()
        };
        if let Some(file) = &args.config {
            member = member.complete_from(file)?;
        } else if data_dir.as_os_str().is_empty() {
            return Err(Error::usage(
                "--in-place needs the --data-dir of one member, or its --config",
            ));
        }
        if member.wal_dir.is_none()
            && let Some(wal) = NodeWal::of(&member.data_dir)
            && wal.belongs_to(&member.data_dir, args, context)?
        {
            member.wal_dir = Some(wal.directory);
        }
        Ok(member)
    }

    /// Never takes `--initial-cluster` from `file`, because it differs between kubeadm's nodes.
    fn complete_from(self, file: &Path) -> Result<Self, Error> {
        let settings = deployment::load(file, &NodeRoot::default())?;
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
        let data_dir = if self.data_dir.as_os_str().is_empty() {
            settings.data_dir().map_err(unknown("--data-dir"))?
        } else {
            self.data_dir
        };
        let has_configured_path = settings.has_data_dir(&data_dir);
        let is_other_directory = !has_configured_path && settings.data_dir().is_ok();
        let wal_dir = match self.wal_dir {
            // Refuse, because the configured member would be left with its old database and the new
            // WAL.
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
        // An environment file leaves the user to the unit that reads it.
        let user = settings.user_id.or_else(|| deployment::settings_of(&data_dir)?.user_id);
        Ok(Self {
            wal_dir: match wal_dir {
                None if settings.is_complete => Some(data_dir.join(layout::WAL)),
                known => known,
            },
            data_dir,
            is_configured: true,
            has_configured_path,
            name: self.name.or(facts.name),
            peer_urls: self.peer_urls.or(facts.peer_urls.map(|urls| urls.join(","))),
            user,
        })
    }

    /// Returns etcd's user, if this process can give files to it.
    pub(super) fn owner(&self) -> Option<FileOwner> {
        FileOwner::of_user(self.user?)
    }

    /// Gives etcd's user the directories themselves, which belong to root on a new disk.
    pub(super) fn hand_over_directories(&self) -> Result<(), DiskError> {
        let Some(owner) = self.owner() else { return Ok(()) };
        owner.take_directory(&self.data_dir)?;
        // Do not hand over `member/wal`, because etcd's user could have made it a link to anywhere.
        match &self.wal_dir {
            Some(wal_dir) if !wal_dir.ends_with(layout::WAL) => owner.take_directory(wal_dir),
            _ => Ok(()),
        }
    }

    pub(super) fn directories(&self) -> MemberDirectories<'_> {
        MemberDirectories {
            data_dir: &self.data_dir,
            wal_dir: self.wal_dir.as_deref(),
            is_configured: self.has_configured_path,
        }
    }
}
