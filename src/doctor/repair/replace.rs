//! Removes members from a cluster that has a quorum, and adds them again without their data.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use super::member::access_note;
use super::plan::check_all;
use super::shell::or_fail;
use super::{
    DataPersistence, Deployment, FileAccess, Fix, MemberIdentity, RepairCommand, RepairMember,
    RepairPlan, Site, StepEffect, check, set_aside, unused, without_quorum,
};
use crate::base::text::shell::quote_path;
use crate::format::data_dir::layout;
use crate::ops::membership::Upgrade;

#[derive(Default)]
pub(crate) struct Replace {
    /// The members to remove, each with its ID or name. etcd adds no member while a voter is down,
    /// so all removals come first.
    pub(crate) remove: Vec<(RepairMember, String)>,
    /// What to do between the removals and the additions.
    pub(crate) between: Vec<RepairPlan>,
    pub(crate) add: Vec<RepairMember>,
    /// The members that stay, if they are known.
    pub(crate) staying: Vec<MemberIdentity>,
    /// The oldest minor version of etcd 3 among them, if each has reported its version.
    pub(crate) oldest_minor: Option<i64>,
    /// The cluster version, as a minor version, if it is known.
    pub(crate) cluster_minor: Option<i64>,
    /// The cluster has just listed the members to remove. Files do not show an earlier removal.
    pub(crate) is_listed: bool,
}

impl Replace {
    pub(super) fn plan(self) -> RepairPlan {
        let members = self.remove.iter().map(|(member, _)| member).chain(&self.add);
        if let Some(manager) = members.clone().find_map(|member| member.site.manager.as_ref()) {
            let backups = members
                .map(|it| it.declare(StepEffect::Restart))
                .fold(RepairPlan::empty(), RepairPlan::then);
            let text = format!(
                "{manager} manages the members, so do not remove or add one by hand. Follow its \
                 procedure for a failed member, and keep the old volume. That needs a quorum of \
                 the other members. Without one, follow its procedure for disaster recovery."
            );
            return backups.then(RepairPlan::manual(text)).then(check());
        }
        let limit = if self.add.iter().any(has_spare_voter) {
            " etcd can refuse a new member while another voter is down."
        } else {
            ""
        };
        let otherwise = without_quorum(members.map(|member| &member.site));
        let last_check = check_all(&self.add);
        let note = RepairPlan::note(format!(
            "This needs a quorum of the other members. Without one, {otherwise}.{limit}{}{}",
            self.version_rule(),
            self.interruption_rule()
        ));
        let note = self.add.iter().map(prepare_wal_dir).fold(note, RepairPlan::then);
        let removals =
            self.remove.iter().map(|(member, selector)| remove(member, selector, self.is_listed));
        let steps = removals.chain(self.between).chain(join_all(self.add, self.staying));
        steps.fold(note, RepairPlan::then).then(last_check)
    }

    /// Says which version a new member needs. The cluster version is the oldest version of all
    /// members, and no older member can join.
    fn version_rule(&self) -> String {
        if self.add.is_empty() {
            return String::new();
        }
        let removes = !self.remove.is_empty();
        let Some(oldest) = self.oldest_minor else {
            let upgrade = if removes { ", and the removal finishes the upgrade" } else { "" };
            return format!(
                " If all others run a newer minor version of etcd, the new member needs it \
                 too{upgrade}."
            );
        };
        let upgrade = match self.cluster_minor {
            Some(current) if removes && Upgrade::between(current, oldest).is_some() => format!(
                " The removal finishes the upgrade from 3.{current}, so a rollback then needs \
                 etcd's downgrade procedure."
            ),
            None if removes => {
                " If the old member has an older version, its removal finishes the upgrade.".into()
            }
            _ => String::new(),
        };
        format!(" A new member needs at least etcd 3.{oldest}.{upgrade}")
    }

    /// Says how to continue an interrupted plan that removes several members. One removal needs no
    /// such advice: it leaves an even number of voters, which `ekctl doctor` points out.
    fn interruption_rule(&self) -> &'static str {
        if self.is_listed && self.remove.len() > 1 {
            " The doctor does not see removed members, so after an interruption, continue with the \
             next step."
        } else {
            ""
        }
    }
}

/// Returns whether the other voters have a quorum while one of them is down.
fn has_spare_voter(member: &RepairMember) -> bool {
    let voters = member.state.cluster.voters;
    let other_voters = if member.identity.is_learner { voters } else { voters.saturating_sub(1) };
    // With two other voters, the quorum already needs both.
    other_voters > 2
}

/// Asks the user to check that etcd can create a separate WAL directory. etcd creates it beside
/// `--wal-dir`, and renames it. This step comes first, because the member would otherwise fail only
/// after its removal.
fn prepare_wal_dir(RepairMember { identity, site, .. }: &RepairMember) -> RepairPlan {
    let is_on_host = matches!(site.deployment, Deployment::Systemd { .. } | Deployment::Unknown);
    let parent = match &site.files {
        FileAccess::Local { data, wal: Some(wal), may_be_copy } if !wal.starts_with(data) => {
            let parent = if is_on_host && !may_be_copy { wal.parent() } else { None };
            if parent.is_some_and(|parent| owner_can_replace(wal, parent)) {
                return RepairPlan::empty();
            }
            parent
        }
        FileAccess::Container { data, wal: Some(wal) } if !wal.starts_with(data) => None,
        _ => return RepairPlan::empty(),
    };
    let parent = parent.map_or("its parent directory".to_owned(), |it| it.display().to_string());
    RepairPlan::manual(format!(
        "The new {} must create its --wal-dir, and fails if it cannot. Before you continue, make \
         sure that etcd's user can write to {parent}. If --wal-dir is a mount point, plan to use a \
         directory inside it instead.",
        identity.name
    ))
}

/// Returns whether the owner of the directory `wal` can put another one in its place.
fn owner_can_replace(wal: &Path, parent: &Path) -> bool {
    let (Ok(wal), Ok(parent)) = (wal.metadata(), parent.metadata()) else { return false };
    wal.dev() == parent.dev() && wal.uid() == parent.uid() && parent.mode() & 0o300 == 0o300
}

/// Removes one member. `is_listed` says that the cluster has just listed it.
fn remove(member: &RepairMember, selector: &str, is_listed: bool) -> RepairPlan {
    let name = &member.identity.name;
    // Leave out `--if-safe` where it would always refuse: if the member still runs, or if the
    // command cannot see its stop.
    let keeps_running = !member.site.can_stop_alone() && member.state.is_up();
    let if_safe = !keeps_running && !member.state.cluster.hides_metrics;
    let declaration = member.declare(StepEffect::Remove(selector.to_owned()));
    let resume = if is_listed { RepairPlan::empty() } else { resume_after_removal(selector) };
    if let Deployment::Rancher(rancher) = &member.site.deployment {
        // Leave out the note for a member that is down. It then gets no quorum check, which is the
        // only command here that could fail to find it.
        let resume = if member.state.may_be_up() { resume } else { RepairPlan::empty() };
        return resume.then(declaration).then(rancher.remove(name));
    }
    let could_hit_successor = selector == name && (member.state.is_up() || !if_safe);
    let guard =
        if could_hit_successor { refuse_second_run(&member.site) } else { RepairPlan::empty() };
    let removal = Fix::Remove { member: selector.to_owned(), if_safe };
    guard
        .then(resume)
        .then(declaration)
        .then(RepairPlan::ekctl(format!("Remove {name} from the cluster."), [removal]))
}

/// Says what to do if an earlier run has already removed the member. It is harmless to remove an
/// unstarted successor, and the next addition prints its settings again.
fn resume_after_removal(selector: &str) -> RepairPlan {
    RepairPlan::note(format!(
        "If a command finds no member {selector}, it may be removed already, so look for its peer \
         URL in `ekctl member list`. If only the other members are listed, skip that command. If \
         its entry is unstarted, repeat the command with that ID. If it has started, follow `ekctl \
         doctor` instead of this plan."
    ))
}

/// Returns a check that fails if this plan has run before, so that it cannot remove the new member.
/// That member has the old name, so the check looks for the renamed data.
fn refuse_second_run(site: &Site) -> RepairPlan {
    let FileAccess::Local { data, .. } = &site.files else { return RepairPlan::empty() };
    let old = unused(&data.join(layout::MEMBER), layout::OLD_SUFFIX);
    let check = format!("test ! -e {}", quote_path(&old));
    let command = or_fail(check, "this plan is outdated; run the doctor again");
    RepairPlan::shell("Check that this plan has not run before.", [command])
}

/// Adds members that the cluster does not list, one at a time.
pub(super) fn join_all(
    mut members: Vec<RepairMember>,
    mut cluster: Vec<MemberIdentity>,
) -> impl Iterator<Item = RepairPlan> {
    // etcd allows one learner by default, so a member that stays a learner goes last.
    members.sort_by_key(|member| member.identity.is_learner);
    let knows_other_members = !cluster.is_empty();
    members.into_iter().map(move |member| {
        cluster.push(member.identity.clone());
        let entries: Vec<_> = cluster.iter().map(MemberIdentity::cluster_entries).collect();
        let knows_all_entries = knows_other_members && cluster.iter().all(MemberIdentity::is_exact);
        let steps = join(&member, knows_all_entries.then(|| entries.join(",")));
        member.declare(StepEffect::Join).then(steps.on(&member))
    })
}

/// Adds the member as a learner, starts it without data, and promotes it. `cluster` is the new
/// value of `--initial-cluster`, if it is known.
fn join(RepairMember { identity, site, .. }: &RepairMember, cluster: Option<String>) -> RepairPlan {
    let name = &identity.name;
    let add = Fix::AddLearner { name: name.clone(), peer_urls: identity.peer_urls.clone() };
    let add = identity
        .placeholder_note()
        .then(RepairPlan::ekctl(format!("Add {name} as a learner."), [add]));
    let promote = if identity.is_learner {
        RepairPlan::empty()
    } else {
        RepairPlan::ekctl("Promote it.", [Fix::Promote { member: name.clone() }])
    };
    let start = match &site.deployment {
        Deployment::Rancher(rancher) => return rancher.join(),
        Deployment::StatefulSet(set) => return set.join(add, promote, site.storage),
        Deployment::Kubeadm(kubeadm) => kubeadm.configure_join(cluster).then(kubeadm.start()),
        Deployment::Unknown => RepairPlan::manual(format!(
            "Start {name} with the settings that `member add` printed, in place of its old ones."
        )),
        deployment => RepairPlan::manual(format!(
            "Put the settings that `member add` printed into {}, in place of \
             the old initial-cluster and initial-cluster-state. Where it has a flag, change \
             that flag, because etcd rejects a variable for the same setting.",
            site.config.as_deref().unwrap_or("its configuration")
        ))
        .then(expect_existing(site))
        .then(deployment.restart(name, true)),
    };
    // Set the data aside only after the addition, which proves that there is a quorum.
    add.then(set_data_aside(name, site)).then(start).then(promote)
}

/// Starts and promotes a member that was added, but has failed to start.
pub(crate) fn finish_join(member: &RepairMember) -> Option<RepairPlan> {
    let RepairMember { identity, site, .. } = member;
    if site.manager.is_some() || matches!(site.deployment, Deployment::Rancher(_)) {
        return None;
    }
    let promote = RepairPlan::ekctl(
        "Promote it. Skip this if it was added as a voter, or if it stays a learner.",
        [Fix::Promote { member: identity.name.clone() }],
    );
    Some(member.restart(&identity.name, true).then(promote).then(check()))
}

/// Returns a check that the cluster state is `existing`. With its old settings, a member without
/// data could found a new, empty cluster.
fn expect_existing(site: &Site) -> RepairPlan {
    let files: Vec<_> = site.config_files.iter().map(|it| quote_path(it)).collect();
    let check = if !files.is_empty() {
        let search = format!("grep -sq '^[^#]*existing' {}", files.join(" "));
        or_fail(search, "initial-cluster-state is not existing")
    } else if let Deployment::Container(container) = &site.deployment
        && let Some(check) = container.expect_existing()
    {
        check
    } else {
        return RepairPlan::empty();
    };
    RepairPlan::shell("Check that its cluster state is now `existing`.", [check])
}

fn set_data_aside(name: &str, site: &Site) -> RepairPlan {
    if matches!(site.storage, DataPersistence::Volatile(_)) {
        return RepairPlan::empty();
    }
    if site.data_on_no_volume().is_some() {
        return RepairPlan::note("Keep the copy, but do not give it to the new container.");
    }
    let mut text = format!("Keep the old data of {name} under another name.");
    if let (Deployment::Container(container), FileAccess::Container { data, wal }) =
        (&site.deployment, &site.files)
    {
        let paths = [data.join(layout::MEMBER)].into_iter().chain(wal.clone());
        let commands: Option<Vec<_>> = paths.map(|path| container.set_aside(&path)).collect();
        if let Some(commands) = commands {
            return RepairPlan::each(text, commands.into_iter().map(RepairCommand::Shell));
        }
    }
    let FileAccess::Local { data, wal, may_be_copy } = &site.files else {
        return RepairPlan::manual(format!(
            "Set the data of {name} aside: rename `member` in its data directory. If it has \
             a --wal-dir, rename that too, and let etcd's user write to its parent directory."
        ));
    };
    if *may_be_copy {
        text += " If this directory is a copy, do that on the member's node.";
    }
    let paths = [data.join(layout::MEMBER)].into_iter().chain(wal.clone());
    // Also cover a directory that is missing now, because a failed start can create it after the
    // doctor has run.
    let commands = paths.map(|path| {
        if path.exists() {
            set_aside(&path)
        } else {
            format!("test ! -e {} || {}", quote_path(&path), set_aside(&path))
        }
    });
    access_note(data).then(RepairPlan::each(text, commands.map(RepairCommand::Shell)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::excerpt::Url;

    #[test]
    fn members_on_a_tmpfs_are_never_told_to_stop_together() {
        for (storage, stops) in
            [(DataPersistence::Lasting, true), (DataPersistence::Volatile("a tmpfs"), false)]
        {
            let identity = MemberIdentity::new(Some("m1"), &[Url::new("http://m1:2380")], false);
            let member = RepairMember {
                identity,
                site: Site { storage, ..Site::default() },
                state: Default::default(),
            };
            let note = Replace { add: vec![member], ..Replace::default() }.plan().text(" ");
            assert_eq!(note.contains("stop all members"), stops, "{note}");
            assert_eq!(note.contains("snapshot save"), !stops, "{note}");
        }
    }
}
