//! Restores a backup or salvaged data as a cluster of one, and adds the other members to it.

use std::path::{Path, PathBuf};

use super::container::Container;
use super::disk::OTHER_DISK;
use super::member::access_note;
use super::plan::check_all;
use super::replace::join_all;
use super::{
    DataPersistence, Deployment, FileAccess, Fix, Procedure, Rancher, RepairCommand, RepairMember,
    RepairPlan, RestoreCommand, Step, StepEffect, await_answer, check, unused,
};
use crate::base::disk::parent_of;
use crate::base::text::shell::quote_path;
use crate::format::data_dir::layout;
use crate::recovery::preflight::DataContent;

/// How to get rid of members that the database lists, but raft does not know.
pub(crate) const ZOMBIE_REPAIR: &str = "save a snapshot and restore every member from it with \
     `ekutl snapshot restore`, which drops them";

const BACKUP_NOTE: &str = "BACKUP is the full path of your newest snapshot.";

pub(crate) struct ClusterRestore<'a> {
    pub(crate) member: RepairMember,
    /// Without this, the plan restores the file `BACKUP`.
    pub(crate) salvage: Option<Salvage<'a>>,
    /// A new cluster token, which keeps the old members out.
    pub(crate) token: Option<String>,
    /// The value of `--bump-revision`, or 0.
    pub(crate) bump: u64,
    /// The lowest revision that the snapshot can have, before the bump.
    pub(crate) revision: i64,
    /// The member has no WAL in its data directory, and its settings show that it has no other.
    pub(crate) lacks_wal: bool,
    pub(crate) others: Vec<RepairMember>,
}

pub(crate) struct Salvage<'a> {
    pub(crate) input: &'a Path,
    pub(crate) wal_dir: Option<&'a Path>,
    pub(crate) bases: Vec<&'a Path>,
    pub(crate) include_uncommitted: bool,
    /// The file `BACKUP` is a further base.
    pub(crate) uses_backup: bool,
    /// What the files show about the result.
    pub(crate) content: DataContent,
    /// The number of members that the input lists, if it is a file and not a data directory.
    pub(crate) members_in_file: Option<usize>,
}

impl ClusterRestore<'_> {
    pub(super) fn plan(self) -> RepairPlan {
        let RepairMember { identity, site, .. } = &self.member;
        if let Some(2..) = self.members_in_file() {
            let (salvage, snapshot) =
                self.snapshot(&unused(self.stem(), ".salvaged.db"), "ekutl", None);
            let restore = RestoreCommand::for_every_member(&snapshot);
            return access_note(parent_of(self.stem())).then(salvage).then(into_plan(restore));
        }
        let name =
            if self.token.is_some() && identity.is_known() { &identity.name } else { "etcd" };
        if let DataPersistence::Volatile(_) = site.storage
            && let Some(obstacle) = self.member.obstacle(name, false)
        {
            return obstacle;
        }
        let repair = match (&site.deployment, &site.files) {
            (Deployment::Rancher(rancher), FileAccess::Local { data, may_be_copy: true, .. }) => {
                self.reset_from_copy(rancher, data)
            }
            (Deployment::Rancher(rancher), _) => {
                let (salvage, snapshot) = self.snapshot(&rancher.snapshot_file(), "ekutl", None);
                salvage.then(rancher.reset(&snapshot)).on(&self.member)
            }
            (Deployment::StatefulSet(set), _) => set.repair_volume(),
            (Deployment::Container(container), FileAccess::Container { data, wal }) => {
                self.in_container(container, data, wal.as_deref())
            }
            (_, FileAccess::Local { data, wal, may_be_copy }) => {
                self.in_directory(data, wal.as_deref(), *may_be_copy)
            }
            (_, FileAccess::Container { .. }) => RepairPlan::manual(
                "As root on the engine's host, run `ekutl doctor DIR` on the data directory in its \
                 volume, and then the salvage and restore commands that it prints.",
            ),
            (_, FileAccess::Elsewhere) => self.elsewhere(),
        };
        let pause = match self.only_copy() {
            Some(_) => RepairPlan::manual(
                "Stop the clients that write, because only the saved data returns.",
            ),
            None => RepairPlan::empty(),
        };
        let plan = pause
            .then(self.member.stop(name))
            .then(self.stop_others())
            .then(self.member.declare(StepEffect::Restore))
            .then(repair)
            .then(site.start(name).on(&self.member))
            .then(self.import());
        let revision = match site.deployment {
            // Expect no revision here. The doctor that runs on the volume decides whether it rises.
            Deployment::StatefulSet(_) => 0,
            _ => self.revision.max(1).saturating_add_unsigned(self.bump),
        };
        if self.others.is_empty() {
            return plan.then(check()).expecting(revision);
        }
        let plan = match &site.manager {
            Some(manager) => plan.then(check()).then(RepairPlan::manual(format!(
                "{manager} manages the members, so follow its procedure to add the others."
            ))),
            None => {
                let last_check = check_all(&self.others);
                // Verify the restored member first, so that the others do not give up their data
                // for one that started empty.
                let joins = join_all(self.others, vec![identity.clone()]);
                let verify = RepairPlan::ekctl(
                    "Check that it has the restored data.",
                    [Fix::Verify { revision }],
                );
                let version = RepairPlan::note(format!(
                    "The other members need at least the minor version of etcd that {} runs.",
                    identity.label()
                ));
                let first = plan.then(await_answer()).then(verify).then(version);
                joins.fold(first, RepairPlan::then).then(last_check)
            }
        };
        plan.expecting(revision)
    }

    /// Stops the other members, which would otherwise form a second cluster.
    fn stop_others(&self) -> RepairPlan {
        if self.token.is_some() && self.others.is_empty() {
            return RepairPlan::manual(
                "Stop every other member, and whatever restarts it. First run `ekctl snapshot \
                 save --force` on each one that answers.",
            );
        }
        self.others
            .iter()
            .map(|it| it.stop(&it.identity.name))
            .fold(RepairPlan::empty(), RepairPlan::then)
    }

    /// Returns the file that the plan saves from a process whose database file is gone.
    fn rescued(&self) -> Option<PathBuf> {
        let state = &self.member.state;
        (state.runs() && state.has_lost_file).then(|| self.member.backup_file())
    }

    /// Returns the rescued snapshot, if no WAL and no other member can add anything to it.
    fn only_copy(&self) -> Option<PathBuf> {
        let has_no_other_base = self.salvage.as_ref().is_some_and(|it| it.bases.is_empty());
        if !has_no_other_base || !self.lacks_wal || self.member.state.needs_export() {
            return None;
        }
        self.rescued()
    }

    /// Puts the keys of a rescued export back. This follows the start, because an export cannot be
    /// a base of the salvage.
    fn import(&self) -> RepairPlan {
        if !self.member.state.needs_export() {
            return RepairPlan::empty();
        }
        let Some(file) = self.rescued() else { return RepairPlan::empty() };
        RepairPlan::manual(format!(
            "If you accepted a loss, put the saved keys back with \
             `ekctl import {} --overwrite --endpoints CLIENT_URLS`. That file has no users or \
             roles.",
            quote_path(&file)
        ))
    }

    fn in_directory(&self, data: &Path, wal: Option<&Path>, may_be_copy: bool) -> RepairPlan {
        let (salvage, snapshot) =
            self.snapshot(&unused(&data.join("salvaged"), ".db"), "ekutl", None);
        let restore = self.command("ekutl", &snapshot).replace(data, wal, self.lacks_wal);
        let restore = self.member.identity.placeholder_note().then(into_plan(restore));
        let copy = "If this directory is a copy, restore the snapshot on the member's node \
             instead, or mount the copy as the data directory of its container.";
        RepairPlan::note(if may_be_copy { copy } else { "" })
            .then(access_note(data))
            .then(salvage)
            .then(restore)
    }

    /// Salvages on this machine, and resets the server on its node.
    fn reset_from_copy(&self, rancher: &Rancher, data: &Path) -> RepairPlan {
        let data = std::path::absolute(data).unwrap_or_else(|_| data.to_owned());
        let out = unused(&parent_of(&data).join("salvaged"), ".db");
        let (salvage, snapshot) = self.snapshot(&out, "ekutl", None);
        let on_node = rancher.snapshot_file();
        let transfer = RepairPlan::manual(format!(
            "Put {} on the node of {}, as {}.",
            snapshot.display(),
            self.member.identity.label(),
            on_node.display()
        ));
        salvage.then(transfer).then(rancher.reset(&on_node).on(&self.member))
    }

    /// Repairs data that this user reaches only through the container engine.
    fn in_container(&self, container: &Container, data: &Path, wal: Option<&Path>) -> RepairPlan {
        if wal.is_some() {
            return RepairPlan::manual(
                "Its WAL is in a separate directory. Run the doctor with sudo on the engine's \
                 host, and follow its steps.",
            );
        }
        let (preparation, ekutl, data) = if container.has_volume(data) {
            (container.image_note(data), container.ekutl(), data.to_owned())
        } else {
            (RepairPlan::empty(), "ekutl".to_owned(), container.copy_path())
        };
        // Make the name unique to this repair. The doctor cannot list that directory, and the file
        // of an earlier repair must not be used.
        let out = data.join(format!("salvaged-{}.db", container.repair_tag()));
        let (salvage, snapshot) = self.snapshot(&out, &ekutl, Some(&data));
        let wal = self.lacks_wal.then(|| data.join(layout::WAL));
        let restore = self.command(&ekutl, &snapshot).in_place(&data, wal.as_deref());
        let placeholders = self.member.identity.placeholder_note();
        preparation.then(salvage).then(placeholders).then(into_plan(restore))
    }

    fn members_in_file(&self) -> Option<usize> {
        self.salvage.as_ref()?.members_in_file
    }

    /// Returns the start of the names of the files that are written next to the input.
    fn stem(&self) -> &Path {
        let input = self.salvage.as_ref().map(|salvage| salvage.input);
        let stem =
            input.filter(|it| it.exists() && it.file_name().is_some() && !it.ends_with("snap/db"));
        stem.unwrap_or(Path::new("etcd"))
    }

    /// Restores next to an input that is not the member's data directory.
    fn elsewhere(&self) -> RepairPlan {
        let stem = self.stem();
        let (salvage, snapshot) = self.snapshot(&unused(stem, ".salvaged.db"), "ekutl", None);
        let restored = unused(stem, ".restored");
        let restore = self.command("ekutl", &snapshot).create(&restored);
        let scope = match self.members_in_file() {
            Some(0) => {
                "The file names no members. If the cluster has several, follow \"Restore a \
                 cluster\" in docs/guides/backup-restore.md with that snapshot, and skip the rest."
            }
            _ => "",
        };
        let swap = RepairPlan::manual(format!(
            "In etcd's data directory, rename `member` to member.old. Put {} in its place, and \
             give it to etcd's user. If etcd has a --wal-dir, do the same with the `wal` \
             directory.",
            restored.join(layout::MEMBER).display()
        ));
        access_note(parent_of(stem))
            .then(salvage)
            .then(RepairPlan::note(scope))
            .then(RepairPlan::shell("Restore it.", [restore]))
            .then(swap.on(&self.member))
    }

    /// Returns the step that provides the snapshot, and its path. `input` overrides the salvage's.
    fn snapshot(&self, out: &Path, ekutl: &str, input: Option<&Path>) -> (RepairPlan, PathBuf) {
        let Some(salvage) = &self.salvage else {
            return (RepairPlan::note(BACKUP_NOTE), "BACKUP".into());
        };
        if let Some(file) = self.only_copy() {
            if file.starts_with(OTHER_DISK) {
                return (RepairPlan::empty(), file);
            }
            // Use an absolute path, because the program that restores it can have another working
            // directory.
            return (RepairPlan::empty(), std::path::absolute(&file).unwrap_or(file));
        }
        let mut command = format!("{ekutl} salvage {}", quote_path(input.unwrap_or(salvage.input)));
        command.extend(salvage.wal_dir.map(|wal| format!(" --wal-dir {}", quote_path(wal))));
        command.extend(salvage.bases.iter().map(|base| format!(" --base {}", quote_path(base))));
        if salvage.include_uncommitted {
            command += " --include-uncommitted";
        }
        let mut note = "";
        if !self.member.state.needs_export()
            && let Some(file) = self.rescued()
        {
            command += &format!(" --base {}", quote_path(&file));
        } else if salvage.uses_backup {
            command += " --base BACKUP";
            note = BACKUP_NOTE;
        }
        command += &format!("{} --on-loss stop --out {}", self.wait_flag(), quote_path(out));
        let text = "Salvage the data. This fails if keys are lost, and says how to use a backup \
             or to accept the loss.";
        (RepairPlan::note(note).then(RepairPlan::shell(text, [command])), out.to_owned())
    }

    /// Returns the flag that waits for etcd to exit. Only kubeadm needs it, because the kubelet
    /// stops etcd some time after its manifest is gone.
    fn wait_flag(&self) -> &'static str {
        if matches!(self.member.site.deployment, Deployment::Kubeadm(_)) {
            " --timeout=5m"
        } else {
            ""
        }
    }

    fn command<'s>(&'s self, program: &'s str, snapshot: &'s Path) -> RestoreCommand<'s> {
        let RepairMember { identity, site, .. } = &self.member;
        // Leave out the identity for a lone file that names no member, so that it gets etcd's
        // default one.
        let has_identity = identity.is_known()
            || self.token.is_some()
            || !matches!(site.files, FileAccess::Elsewhere);
        let is_kubernetes = matches!(site.deployment, Deployment::Kubeadm(_));
        let of_backup = DataContent { is_kubernetes, ..DataContent::default() };
        RestoreCommand {
            program,
            snapshot,
            content: self.salvage.as_ref().map_or(of_backup, |salvage| salvage.content),
            member: has_identity.then_some(identity),
            token: self.token.as_deref(),
            bump: self.bump,
            wait_flag: self.wait_flag(),
        }
    }
}

fn into_plan(steps: Procedure) -> RepairPlan {
    steps.steps.into_iter().fold(RepairPlan::empty(), |plan, step| {
        let commands = step.commands.into_iter().map(RepairCommand::Shell).collect();
        plan.then(Step::new(step.kind, step.description, commands).into())
    })
}
