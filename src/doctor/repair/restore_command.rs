//! Builds the `ekutl snapshot restore` commands that the doctors and `salvage` print.
//!
//! The preflight of the restore chooses the route and the bump, so the restore accepts the command.

use std::path::Path;

use super::{Identity, Procedure, as_one, rename, set_aside, unused};
use crate::data_dir::layout;
use crate::inspect::Opening;
use crate::recovery::preflight::{
    Content, OldRevision, TargetError, check_replaceable, is_link_or_mount, other_owner,
};
use crate::text::shell::{quote, quote_path};

/// More revisions than a cluster that takes 1,000 writes per second uses in a week.
pub(crate) const REVISION_BUMP: u64 = 1_000_000_000;

/// Returns a bump that takes a backup beyond the old data, which is `ahead` revisions further.
pub(crate) fn revision_bump(ahead: u64) -> u64 {
    (ahead + REVISION_BUMP / 2).next_multiple_of(REVISION_BUMP)
}

pub(crate) fn bump_flags(bump: u64) -> String {
    format!("--bump-revision {bump} --mark-compacted")
}

/// Returns a token that gives a restored cluster another ID. It is the same on every member.
pub(crate) fn new_token(old_cluster: u64) -> String {
    format!("after-{old_cluster:x}")
}

/// The restore of a cluster of one member.
#[derive(Clone, Copy)]
pub(crate) struct RestoreCommand<'a> {
    /// `ekutl`, or a command that runs it in a container.
    pub(crate) program: &'a str,
    pub(crate) snapshot: &'a Path,
    /// If the snapshot does not exist yet, this has the lowest revision that it can have.
    pub(crate) content: Content,
    /// Without this, the result is etcd's default member.
    pub(crate) member: Option<&'a Identity>,
    pub(crate) token: Option<&'a str>,
    /// The lowest value of `--bump-revision`, or 0. The old data can require more.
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
        self.line(&directories(data, None))
    }

    /// Returns the steps that replace the data of a stopped member on this machine.
    ///
    /// `wal` is its separate WAL directory. `lacks_wal` says that it is known to have no WAL at all.
    pub(crate) fn replace(&self, data: &Path, wal: Option<&Path>, lacks_wal: bool) -> Procedure {
        let command = self.passing(data, wal);
        let steps = match (check_replaceable(data, wal), wal) {
            (Ok(()), _) => command.in_place_here(data, lacks_wal || wal.is_some()),
            (Err(TargetError::NoWal { .. }), _) if lacks_wal => command.in_place_here(data, true),
            (Err(TargetError::NoWal { .. }), _) => {
                let text = "Check that etcd has no --wal-dir. If it has one, start over, and pass \
                    that flag.";
                Procedure::new(text, []).then(command.in_place_here(data, true))
            }
            (Err(TargetError::Missing { .. }), _) => return command.recreate(data, wal),
            (Err(TargetError::SeparateWal), Some(wal)) => command.with_separate_wal(data, wal),
            (Err(TargetError::Link { path }), _) => command.beside(data, wal, &path),
            (Err(error), _) => {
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

    /// Returns the restore of a directory that the preflight cannot see from here.
    pub(super) fn in_place(&self, data: &Path, confirms_wal: bool) -> Procedure {
        let wal = confirms_wal.then(|| data.join(layout::WAL));
        let target = format!("--in-place{} {}", self.wait_flag, directories(data, wal.as_deref()));
        Procedure::new("Restore it in place, which keeps the old files.", [self.line(&target)])
    }

    fn in_place_here(&self, data: &Path, confirms_wal: bool) -> Procedure {
        let unfinished = data.join(layout::UNFINISHED_MEMBER);
        let restore = self.in_place(data, confirms_wal);
        if !unfinished.exists() {
            return restore;
        }
        let text = "Set the files of an interrupted restore aside.";
        Procedure::new(text, [set_aside(&unfinished)]).then(restore)
    }

    /// Raises the bump until it covers the old data.
    fn passing(&self, data: &Path, wal: Option<&Path>) -> Self {
        let bump = self.least_bump();
        if bump == 0 {
            return *self;
        }
        match OldRevision::compare(data, wal, self.content, bump, &Opening::default()) {
            OldRevision::Ahead(old) => {
                Self { bump: revision_bump(old.saturating_sub(self.content.revision)), ..*self }
            }
            OldRevision::Passed | OldRevision::Unknown => *self,
        }
    }

    fn least_bump(&self) -> u64 {
        if self.bump == 0 && self.content.is_kubernetes { REVISION_BUMP } else { self.bump }
    }

    fn recreate(&self, data: &Path, wal: Option<&Path>) -> Procedure {
        let old_wal = wal.filter(|wal| wal.exists()).map(set_aside);
        let first = old_wal.map(|command| Procedure::new("Set the old WAL aside.", [command]));
        first
            .unwrap_or_else(Procedure::empty)
            .then(Procedure::new("Restore it.", [self.line(&directories(data, wal))]))
            .then(Procedure::new("Give the new files to etcd's user.", []))
    }

    /// No single exchange can replace two directories, so `--in-place` rejects a separate WAL.
    fn with_separate_wal(&self, data: &Path, wal: &Path) -> Procedure {
        match check_replaceable(data, Some(&data.join(layout::WAL))) {
            Err(TargetError::Link { path }) => self.beside(data, Some(wal), &path),
            _ if !is_link_or_mount(wal) => self.swap_by_hand(data, wal),
            _ if data.join(layout::MEMBER).is_dir() => self.move_segments(data, wal),
            _ => self.beside(data, Some(wal), wal),
        }
    }

    /// Leaves the directory `wal` where it is, and restores while its segments are in `data`.
    fn move_segments(&self, data: &Path, wal: &Path) -> Procedure {
        let inside = data.join(layout::WAL);
        let move_all = |from: &Path, to: &Path| {
            let [from, to] = [&from.join("."), to].map(quote_path);
            format!("find {from} -maxdepth 1 -name '*.wal' -exec mv -t {to} {{}} +")
        };
        let mut before = Vec::from_iter(inside.exists().then(|| set_aside(&inside)));
        before.extend([format!("mkdir {}", quote_path(&inside)), move_all(wal, &inside)]);
        let after = [move_all(&inside, wal), format!("rmdir {}", quote_path(&inside))];
        Procedure::new("Move the old WAL into the data directory.", [as_one(&before)])
            .then(self.in_place_here(data, false))
            .then(Procedure::new(
                "Move the WAL back, even if the restore has failed. etcd must not start before that.",
                [as_one(&after)],
            ))
            .then(Procedure::note(
                "To go back, run the command that the restore prints between the same two moves.",
            ))
    }

    fn swap_by_hand(&self, data: &Path, wal: &Path) -> Procedure {
        let member = data.join(layout::MEMBER);
        let [new_data, new_wal] = [&*member, wal].map(|path| unused(path, ".restored"));
        let restore = self.line(&directories(&new_data, Some(&new_wal)));
        let owner = if member.exists() { &member } else { data };
        let [owner, data_word, wal_word] = [owner, &new_data, &new_wal].map(quote_path);
        let mut swap = vec![format!("chown -R --reference={owner} {data_word} {wal_word}")];
        // The WAL is first, so nothing changes if it turns out to be a bind mount.
        for (old, new) in [(wal, new_wal), (&*member, new_data.join(layout::MEMBER))] {
            swap.extend(old.exists().then(|| set_aside(old)));
            swap.push(rename(&new, old));
        }
        Procedure::new("Restore it.", [restore]).then(Procedure::new(
            "Swap the directories. etcd must not start until this command has finished.",
            [as_one(&swap)],
        ))
    }

    /// A rename would replace a link instead of the files behind it, and fails for a mount point.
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

    fn line(&self, target: &str) -> String {
        let mut words = vec![format!(
            "{} snapshot restore {} {target}",
            self.program,
            quote_path(self.snapshot)
        )];
        words.extend(self.member.map(|member| member.restore_flags(&member.cluster_entries())));
        words.extend(self.token.map(|token| format!("--initial-cluster-token {}", quote(token))));
        words.extend(Some(self.least_bump()).filter(|bump| *bump > 0).map(bump_flags));
        words.join(" ")
    }
}

fn directories(data: &Path, wal: Option<&Path>) -> String {
    let wal = wal.map(|wal| format!(" --wal-dir {}", quote_path(wal))).unwrap_or_default();
    format!("--data-dir {}{wal}", quote_path(data))
}
