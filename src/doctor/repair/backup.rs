//! The steps that save a running member, and that compare its keys with the cluster's.

use std::path::PathBuf;

use super::disk::placeholder_note;
use super::{DataPersistence, Fix, MemberPresence, RepairMember, RepairPlan, unused};
use crate::base::text::shell::quote_path;

/// Whether a plan can save a member.
enum Chance {
    None,
    /// The doctor cannot see whether it runs.
    IfRunning,
    /// Its login needs a quorum, which is probably lost.
    IfQuorum,
    Good,
}

/// Returns whether a backup of `member` can succeed. A plan that `stops_cluster` is also meant for
/// a cluster without a quorum, so it assumes none unless the member reports one.
fn chance(member: &RepairMember, stops_cluster: bool) -> Chance {
    let state = &member.state;
    let cluster = state.cluster;
    let is_only_copy =
        state.has_lost_file || matches!(member.site.storage, DataPersistence::Volatile(_));
    let lacks_quorum =
        cluster.view.map_or(stops_cluster && cluster.voters > 1, |it| !it.has_quorum);
    if matches!(
        state.presence,
        MemberPresence::Down | MemberPresence::Displaced | MemberPresence::Silent
    ) {
        return Chance::None;
    }
    // If the cluster needs a login, a learner cannot be saved, because it rejects logins.
    if cluster.needs_login && member.identity.is_learner {
        return Chance::None;
    }
    if cluster.needs_login && lacks_quorum && !is_only_copy {
        return Chance::IfQuorum;
    }
    if state.presence == MemberPresence::Unknown { Chance::IfRunning } else { Chance::Good }
}

pub(super) fn save(member: &RepairMember, stops_cluster: bool) -> RepairPlan {
    let remark = match chance(member, stops_cluster) {
        Chance::None => return RepairPlan::empty(),
        Chance::IfRunning => return save_by_hand(member, "answers", ""),
        Chance::IfQuorum => {
            let otherwise = " Otherwise, no password login works, so go on: its files are kept.";
            return save_by_hand(member, "answers with a quorum", otherwise);
        }
        Chance::Good if member.state.has_lost_file => {
            " Do not stop it before that, because its database file is gone."
        }
        Chance::Good if member.state.presence == MemberPresence::Runs => {
            " Skip this only if it answers no client."
        }
        Chance::Good => "",
    };
    RepairPlan::ekctl(
        format!("Save the data of {}.{remark}", member.identity.name),
        [member.backup()],
    )
    .via(&[member.state.id])
    .then(copy_open_file(member))
}

/// Tells the user to save the member if that is possible. `condition` continues the sentence "If
/// the member still".
fn save_by_hand(member: &RepairMember, condition: &str, otherwise: &str) -> RepairPlan {
    let text = format!(
        "If {} still {condition}, save its data with `ekctl {}` and its client URL in \
         --endpoints.{otherwise}",
        member.identity.name,
        member.backup()
    );
    RepairPlan::note(placeholder_note(&member.backup_file()).unwrap_or_default())
        .then(RepairPlan::manual(text))
}

/// Saves a member that answers by now, even if the plan had to start it.
pub(super) fn save_history(member: &RepairMember) -> RepairPlan {
    let remark = match member.state.disk.free.data {
        Some(_) => "",
        None => " Use another disk than etcd's if you can, because the next step needs room there.",
    };
    let text = format!("Save the data of {}.{remark}", member.identity.name);
    RepairPlan::ekctl(text, [member.backup()]).via(&[member.state.id])
}

/// Offers `cp` of the deleted database, for a backup that needs a quorum for an export or a login.
/// Without a quorum, nothing changes the database, so the copy is consistent.
fn copy_open_file(member: &RepairMember) -> RepairPlan {
    let state = &member.state;
    let needs_quorum = state.needs_export() || state.cluster.needs_login;
    if !needs_quorum {
        return RepairPlan::empty();
    }
    let Some(file) = &state.open_file else { return RepairPlan::empty() };
    RepairPlan::note(format!(
        "Run `cp {} {}` instead if that fails for lack of a quorum, and give the copy to \
         `ekutl salvage` with --base.",
        quote_path(file),
        quote_path(&unused(&member.backup_file().with_extension(""), ".db"))
    ))
}

/// Checks that the cluster has every key that [`save`] has saved.
pub(super) fn compare(member: &RepairMember, stops_cluster: bool) -> RepairPlan {
    let name = &member.identity.name;
    match chance(member, stops_cluster) {
        Chance::Good => find_missing_keys(member, member.backup_file()),
        Chance::IfQuorum if member.state.runs() => RepairPlan::manual(format!(
            "If you saved {name}, check that the other members have its keys with `ekctl {}`.",
            Fix::FindMissing { data: member.backup_file() }
        )),
        _ => RepairPlan::empty(),
    }
}

/// Fails if `data` has keys that the cluster lacks, and says how to go on.
pub(crate) fn find_missing_keys(member: &RepairMember, data: PathBuf) -> RepairPlan {
    let name = &member.identity.name;
    let mut check = format!("Check that the other members have every key of {name}.");
    if member.state.presence == MemberPresence::Runs && !member.state.has_lost_file {
        check += " Skip this if you had to skip its backup.";
    }
    RepairPlan::ekctl(check, [Fix::FindMissing { data }]).then(RepairPlan::note(format!(
        "If that check fails, only {name} has the keys with -. Go on if clients have deleted them, \
         or if their names are damaged. Otherwise, you can rebuild the cluster from {name} with \
         `ekutl doctor --quorum-lost DIR`, but that loses the keys with + and the others' values \
         of the keys with ~."
    )))
}
