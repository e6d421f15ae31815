//! The member that a restore in place replaces, as its flags and its configuration describe it.

use std::path::{Path, PathBuf};

use super::node_wal::NodeWal;
use super::static_pod::{self, StaticPod};
use super::{RestoreArgs, UtlContext};
use crate::cmd::Error;
use crate::deployment::server_config::Flag;
use crate::deployment::{self, Installer, MemberSettings, NodeRoot};
use crate::format::data_dir::layout;
use crate::maintain::{DiskError, FileOwner};
use crate::recovery::preflight::MemberDirectories;

#[derive(Default)]
pub(super) struct TargetMember {
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    pub(super) name: Option<String>,
    /// The value of `--initial-advertise-peer-urls`.
    pub(super) peer_urls: Option<String>,
    /// The user that runs etcd.
    pub(super) user: Option<u32>,
    /// What `--config` has.
    pub(super) settings: Option<MemberSettings>,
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
            if data_dir.as_os_str().is_empty() {
                static_pod::reject_outdated_copy(file)?;
            }
            // The line of a dry run also works before the manifest has moved.
            let unmoved = if file.exists() { None } else { StaticPod::of(file) };
            member = member.complete_from(unmoved.as_ref().map_or(file, |pod| &pod.active))?;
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
        let settings = deployment::load(file, &NodeRoot::default())
            .map_err(|error| Error::from(error).hints(static_pod::moved_hint(file)))?;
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
        let wal_dir = match self.wal_dir {
            // Refuse, because the configured member would be left with its old database and the new
            // WAL.
            None if names_other_directory(&settings, &data_dir)
                && settings.is_set(Flag::WalDir) =>
            {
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
            name: self.name.or(facts.name),
            peer_urls: self.peer_urls.or(facts.peer_urls.map(|urls| urls.join(","))),
            user,
            settings: Some(settings),
        })
    }

    pub(super) fn is_configured(&self) -> bool {
        self.settings.is_some()
    }

    /// Says that etcd would start with its old data, if the settings name another directory.
    pub(super) fn warn_about_other_directory(&self, context: &UtlContext) {
        let Some(settings) = &self.settings else { return };
        if !names_other_directory(settings, &self.data_dir) {
            return;
        }
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let mut change = format!("change it to {}", absolute(&self.data_dir).display());
        // With the old WAL, etcd would repeat the writes that the restore has discarded.
        if let Some(wal_dir) = &self.wal_dir
            && (settings.is_set(Flag::WalDir) || *wal_dir != self.data_dir.join(layout::WAL))
        {
            change += &format!(", and the WAL directory to {},", absolute(wal_dir).display());
        }
        context.warn(format_args!(
            "{} names another data directory; {change} before you start etcd",
            settings.place()
        ));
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
        // The user confirms another directory than the configured one by creating it.
        let is_configured = (self.settings.as_ref()).is_some_and(|settings| {
            settings.has_data_dir(&self.data_dir) || is_new(&self.data_dir)
        });
        MemberDirectories {
            data_dir: &self.data_dir,
            wal_dir: self.wal_dir.as_deref(),
            is_configured,
        }
    }
}

fn names_other_directory(settings: &MemberSettings, data_dir: &Path) -> bool {
    !settings.has_data_dir(data_dir) && settings.data_dir().is_ok()
}

/// Returns whether `directory` exists and is empty, as a new file system is.
fn is_new(directory: &Path) -> bool {
    let Ok(mut entries) = directory.read_dir() else { return false };
    entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == "lost+found"))
}
