//! Builds the `ekutl snapshot restore` commands that the doctors and `salvage` print.
//!
//! The preflight of the restore chooses the route and the bump, so the restore accepts the command.

use std::path::Path;

use super::{MemberIdentity, Procedure, as_one, unused};
use crate::base::text::shell::{quote, quote_path};
use crate::format::data_dir::layout;
use crate::inspect::Opening;
use crate::recovery::preflight::{
    DataContent, MemberDirectories, OldMember, TargetError, check_replaceable, other_owner,
    revision_bump,
};

pub(crate) fn bump_flags(bump: u64) -> String {
    format!("--bump-revision {bump} --mark-compacted")
}

/// The restore of a cluster of one member.
#[derive(Clone, Copy)]
pub(crate) struct RestoreCommand<'a> {
    /// `ekutl`, or a command that runs it in a container.
    pub(crate) program: &'a str,
    pub(crate) snapshot: &'a Path,
    /// If the snapshot does not exist yet, this has the lowest revision that it can have.
    pub(crate) content: DataContent,
    /// Without this, the result is etcd's default member.
    pub(crate) member: Option<&'a MemberIdentity>,
    pub(crate) token: Option<&'a str>,
    /// The lowest value of `--bump-revision`, or 0 to keep the history. The old data can require
    /// more. The restore chooses the bump of Kubernetes data itself.
    pub(crate) bump: u64,
    /// The flag that waits for etcd to exit, after a space, or nothing.
    pub(crate) wait_flag: &'a str,
}

impl RestoreCommand<'_> {
    /// Sends the owner of a backup of several members to the guide. One command on each host would
    /// create separate clusters.
    pub(crate) fn for_every_member(snapshot: &Path) -> Procedure {
        let text = format!(
            "The data has several members, and all of them need the same restore. Follow \
             \"Restore a cluster\" in docs/guides/backup-restore.md, with {} as the backup.",
            snapshot.display()
        );
        Procedure::new(text, [])
    }

    /// Returns the command that creates the data directory `data`, which must be unused.
    pub(crate) fn create(&self, data: &Path) -> String {
        self.line(&directories(data, None), false)
    }

    /// Returns the steps that replace the data of a stopped member on this machine.
    ///
    /// `wal` is its separate WAL directory. `lacks_wal` says that it is known to have no WAL at all.
    pub(crate) fn replace(&self, data: &Path, wal: Option<&Path>, lacks_wal: bool) -> Procedure {
        let directories = MemberDirectories { data_dir: data, wal_dir: wal, is_configured: false };
        let found = check_replaceable(directories);
        let command = self.with_sufficient_bump(data, found.as_ref().map_or(wal, Option::as_deref));
        let inside = data.join(layout::WAL);
        let steps = match found {
            Ok(_) => command.in_place(data, wal.or(lacks_wal.then_some(&inside))),
            Err(TargetError::NoWal { .. }) if !lacks_wal => {
                let text = "Check that etcd has no --wal-dir. If it has one, start over, and pass \
                    that flag.";
                Procedure::new(text, []).then(command.in_place(data, Some(&inside)))
            }
            Err(TargetError::NoWal { .. } | TargetError::NoMember { .. }) => {
                command.in_place(data, Some(&inside))
            }
            Err(TargetError::MissingWal { wal: missing }) => {
                let text =
                    "Create the WAL directory. If its disk is only unmounted, mount it instead.";
                let member = Some(data.join(layout::MEMBER)).filter(|member| member.exists());
                let create = create_like(&missing, member.as_deref().unwrap_or(data));
                Procedure::new(text, [create]).then(command.in_place(data, wal))
            }
            Err(TargetError::Missing { .. }) => return command.recreate(data, wal),
            Err(TargetError::Link { path }) => command.beside(data, wal, &path),
            Err(error) => {
                let text = format!(
                    "Find etcd's data directory, because {error}. Then restore {} as \
                     docs/guides/backup-restore.md describes.",
                    self.snapshot.display()
                );
                return Procedure::new(text, []);
            }
        };
        let user = other_owner(data).map(|owner| format!("Restore it as root or as user {owner}."));
        Procedure::note(user.unwrap_or_default()).then(steps)
    }

    /// Returns the restore in place, without a look at the directories.
    pub(super) fn in_place(&self, data: &Path, wal: Option<&Path>) -> Procedure {
        let target = format!("--in-place{} {}", self.wait_flag, directories(data, wal));
        Procedure::new(
            "Restore it in place, which keeps the old files.",
            [self.line(&target, true)],
        )
    }

    /// Returns this command with a bump that is large enough to exceed the revision of the old
    /// data.
    fn with_sufficient_bump(&self, data: &Path, wal: Option<&Path>) -> Self {
        let opening = Opening::default();
        let restored = self.content.revision;
        let new = restored.saturating_add(self.bump);
        let old = OldMember::last_used(data, wal, &opening);
        match old.and_then(|old| old.revision(new, &opening)) {
            Some(old) if old >= new && old > restored.max(1) => {
                Self { bump: revision_bump(old - restored), ..*self }
            }
            _ => *self,
        }
    }

    fn recreate(&self, data: &Path, wal: Option<&Path>) -> Procedure {
        if let Some(wal) = wal.filter(|wal| wal.exists()) {
            let create = Procedure::new("Create the data directory.", [create_like(data, wal)]);
            return create.then(self.in_place(data, Some(wal)));
        }
        Procedure::new("Restore it.", [self.line(&directories(data, wal), false)])
            .then(Procedure::new("Give the new files to etcd's user.", []))
    }

    /// Restores into a new directory, and leaves the swap to the user. A rename would replace a
    /// link instead of the files behind it, and fails for a mount point.
    fn beside(&self, data: &Path, wal: Option<&Path>, obstacle: &Path) -> Procedure {
        let new_data = unused(&data.join(layout::MEMBER), ".restored");
        let old_wal = wal.map_or_else(|| data.join(layout::WAL), Path::to_owned);
        let swap = format!(
            "No command can replace the link or mount point {}. Move the files in {} and {} to \
             another place. Put those in {} and {} there, and give them to etcd's user.",
            obstacle.display(),
            data.join(layout::SNAP).display(),
            old_wal.display(),
            new_data.join(layout::SNAP).display(),
            new_data.join(layout::WAL).display(),
        );
        Procedure::new("Restore it.", [self.create(&new_data)]).then(Procedure::new(swap, []))
    }

    fn line(&self, target: &str, is_in_place: bool) -> String {
        let mut words = vec![format!(
            "{} snapshot restore {} {target}",
            self.program,
            quote_path(self.snapshot)
        )];
        words.extend(self.member.map(|member| member.restore_flags(&member.cluster_entries())));
        words.extend(self.token.map(|token| format!("--initial-cluster-token {}", quote(token))));
        if !self.content.is_kubernetes {
            if self.bump > 0 {
                words.push(bump_flags(self.bump));
            } else if is_in_place {
                words.push("--bump-revision 0".to_owned());
            }
        }
        words.join(" ")
    }
}

fn directories(data: &Path, wal: Option<&Path>) -> String {
    let wal = wal.map(|wal| format!(" --wal-dir {}", quote_path(wal))).unwrap_or_default();
    format!("--data-dir {}{wal}", quote_path(data))
}

/// Returns the command that creates `directory` for the owner of `model`.
fn create_like(directory: &Path, model: &Path) -> String {
    let [directory, model] = [directory, model].map(quote_path);
    as_one(&[
        format!("mkdir -p -m 700 {directory}"),
        format!("chown --reference={model} {directory}"),
    ])
}
