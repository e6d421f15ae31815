//! Compares the settings with the stored membership, and plans how a member joins again.

use std::net::IpAddr;

use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::excerpt::Url;
use crate::base::text::host;
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::data::advice::{compare_first, rejoin};
use crate::doctor::repair::{
    ClusterRestore, Fix, MemberPresence, Procedure, Repair, RepairPlan, StepEffect,
};
use crate::format::data_dir::layout;
use crate::recovery::preflight::revision_bump;

pub(super) fn check(member: &ExaminedMember<'_>, is_damaged: bool, found: &mut Findings) {
    let ExaminedMember { name, settings, .. } = member;
    let has_wal = !member.wal_files().is_empty();
    if member.is_empty
        && !has_wal
        && settings.text(Flag::Name).is_some()
        && settings.is_known(Flag::InitialCluster)
        && settings.initial_cluster().iter().all(|(listed, _)| listed != name)
    {
        let text = format!("--initial-cluster has no entry for {name}");
        found.fault(
            CauseId::WrongInitialCluster,
            StartForecast::Fails,
            text,
            correct_initial_cluster(member),
        );
    }
    if member.has_nobody_to_join() && !has_wal {
        let text = format!(
            "{name} has no data and --initial-cluster-state is existing, but --initial-cluster \
             lists no other member to join"
        );
        let repair = format!(
            "If its data is on a volume that is not mounted, mount it. If it must join a running \
             cluster, list all members in --initial-cluster. Only to create a new, empty cluster, \
             set --initial-cluster-state to new in {}.",
            settings.place()
        );
        found.fault(CauseId::NotJoined, StartForecast::Fails, text, Procedure::new(repair, []));
    }
    match other_owner(member) {
        Some(owner) => {
            let text = format!("{name} is configured with the data of another member, {owner}");
            let repair = Procedure::new(
                "Do not run etcd on these files. If its own data still exists, use that and skip \
                 the rest.",
                [],
            );
            let kind = CauseId::ForeignData;
            found.fault(kind, StartForecast::Hangs, text, repair.then(replace(member, kind)));
        }
        None => check_peer_urls(member, is_damaged, found),
    }
}

/// Names the member that wrote the data, if the settings advertise and serve another member's URL.
fn other_owner(member: &ExaminedMember<'_>) -> Option<String> {
    let data = member.data()?;
    let settings = member.settings;
    let own = data.own_id.filter(|id| data.members.contains_key(id))?;
    let listeners = settings.urls(Flag::ListenPeerUrls);
    let mut urls = settings.urls(Flag::InitialAdvertisePeerUrls);
    urls.retain(|url| listeners.iter().any(|it| may_serve(it, url)));
    let others = data
        .members
        .iter()
        .filter(|(id, it)| **id != own && it.name.as_deref() == Some(member.name));
    let is_other = others.flat_map(|(_, it)| it.peer_url_list()).any(|url| url.is_among(&urls));
    is_other.then(|| format!("{own:x} at {}", Url::join(&member.peer_urls(), ",")))
}

/// How a member's settings differ from the peer URLs that the cluster has stored for it.
struct PeerUrlFit {
    /// The settings advertise none of the stored URLs.
    has_moved: bool,
    /// A listener can accept connections to a stored URL.
    is_served: bool,
    /// The member listens only on loopback, but its peers dial other addresses.
    is_loopback_only: bool,
    /// No stored URL is advertised, and every listener is bound to a different IP address.
    has_other_address: bool,
}

impl PeerUrlFit {
    fn of(stored: &[Url], listeners: &[Url], advertised: &[Url]) -> Self {
        let is_served = |url: &Url| listeners.iter().any(|listener| may_serve(listener, url));
        let is_elsewhere = |url: &Url| {
            !url.is_among(advertised)
                && listeners.iter().all(|listener| has_other_ip(listener, url))
        };
        Self {
            has_moved: !advertised.is_empty() && !advertised.iter().any(|url| url.is_among(stored)),
            is_served: stored.iter().any(is_served),
            is_loopback_only: listeners.iter().all(is_loopback) && !stored.iter().any(is_loopback),
            has_other_address: stored.iter().all(is_elsewhere),
        }
    }
}

fn is_loopback(url: &Url) -> bool {
    host::is_loopback(&Endpoint::of(url).name)
}

/// Returns whether two URLs certainly name different addresses. A host name or a wildcard can stand
/// for any address.
fn has_other_ip(one: &Url, other: &Url) -> bool {
    let address = |url: &Url| {
        let address = Endpoint::of(url).name.parse::<IpAddr>().ok();
        address.filter(|address| !address.is_unspecified())
    };
    matches!((address(one), address(other)), (Some(one), Some(other)) if one != other)
}

/// Reports a member that its peers cannot reach at its stored peer URL.
///
/// etcd ignores `--initial-advertise-peer-urls` once it has a WAL, so the listeners decide.
fn check_peer_urls(member: &ExaminedMember<'_>, is_damaged: bool, found: &mut Findings) {
    let ExaminedMember { name, settings, .. } = member;
    let Some(id) = member.data().and_then(|data| data.own_id) else {
        return;
    };
    let stored = member.peer_urls();
    let listeners = settings.urls(Flag::ListenPeerUrls);
    let advertised = settings.urls(Flag::InitialAdvertisePeerUrls);
    if stored.is_empty() || listeners.is_empty() {
        return;
    }
    let PeerUrlFit { has_moved, is_served, is_loopback_only, has_other_address } =
        PeerUrlFit::of(&stored, &listeners, &advertised);
    let peer_urls = advertised.clone();
    let [stored, listeners, advertised] =
        [stored, listeners, advertised].map(|urls| Url::join(&urls, ","));
    let text =
        format!("the cluster dials {name} at the peer URL {stored}, but it listens on {listeners}");

    // Report a fault for k3s and RKE2 even without peers, because they check the address
    // themselves.
    if has_other_address
        && let Some(installer) = settings.installer
        && installer.supervisor().is_some()
    {
        let program = installer.name();
        let repair = format!(
            "{program} does not start with another address than the stored one. Give the node its \
             old address. Otherwise, replace this server, or if no quorum is left, stop {program} \
             and run `{program} server --cluster-reset`."
        );
        return found.fault(
            CauseId::WrongPeerUrl,
            StartForecast::Unknown,
            text,
            Procedure::new(repair, []),
        );
    }
    // Only warn for a single member. Nobody dials it until the cluster grows.
    if !member.has_peers() {
        if has_moved || has_other_address {
            found.warnings.push(format!(
                "{name}'s stored peer URL, {stored}, does not fit its settings; run `ekctl member \
                 update` before you add a member"
            ));
        }
        return;
    }
    // Report loopback listeners only if the member is down or has no quorum, because a proxy can
    // forward to them.
    if is_loopback_only && (!member.is_running() || member.lacks_quorum()) {
        let repair = format!(
            "Add that address to --listen-peer-urls in {}, and restart etcd.",
            settings.place()
        );
        found.fault(
            CauseId::WrongPeerUrl,
            StartForecast::Unknown,
            text,
            Procedure::new(repair, []),
        );
    } else if has_moved && !is_served && !is_loopback_only {
        let note = Procedure::note(format!(
            "If {name} has not moved, correct --listen-peer-urls and --data-dir in {} instead.",
            settings.place()
        ));
        // Damaged data needs no update here, because its repair registers the member at its
        // configured URL.
        let repair = if is_damaged {
            None
        } else {
            let update = Repair::Move { member: &member.for_repair(), id, peer_urls }.plan();
            Some(note.then(member.connection().via_peers(update)))
        };
        // Only warn if the member cannot start. The URL may already be updated, and the member
        // learns of that only after it has joined.
        if found.prevent_start() {
            found.warnings.push(format!(
                "{name}'s data has its old peer URL, {stored}; unless `ekctl member list` shows \
                 {advertised}, run `ekctl member update`, or add it anew if it is a learner"
            ));
        } else {
            found.fault(CauseId::WrongPeerUrl, StartForecast::Unknown, text, repair);
        }
    } else if has_other_address || (member.lacks_quorum() && (has_moved || !is_served)) {
        // Warn about a moved or unserved URL only during an outage, because address translation can
        // explain both.
        found.warnings.push(if has_moved {
            format!("{text} and advertises {advertised}")
        } else {
            text
        });
    }
}

/// Returns whether a connection to `url` can arrive at `listener`. Names are not resolved.
pub(super) fn may_serve(listener: &Url, url: &Url) -> bool {
    let [listener, url] = [listener, url].map(Endpoint::of);
    let is_same_host = match [&listener, &url].map(|it| it.name.parse::<IpAddr>()) {
        [Ok(bound), Ok(dialed)] => bound.is_unspecified() || bound == dialed,
        _ => true,
    };
    is_same_host
        && listener.tls == url.tls
        && listener.authority.port_u16() == url.authority.port_u16()
}

/// Judges a member without data, whose log shows no failure that explains it.
pub(super) fn check_empty(member: &ExaminedMember<'_>, found: &mut Findings) {
    let Some(directory) = member.data_dir else { return };
    let state = format!("{} has no data in {}", member.name, directory.display());
    let has_served = member.log.as_ref().is_some_and(|log| match log.failure() {
        Some(failure) if failure.kind.is_in(CauseGroup::Data) => {
            failure.kind != CauseId::RemovedMember
        }
        _ => (log.member.last_start.is_some() || log.member.id.is_some()) && !log.never_joined(),
    });
    let was_started_before =
        member.subject.is_some() && member.log.is_none() && found.faults.is_empty();
    // An interrupted replacement leaves `member.old` behind. Look for it even if the settings list
    // no peers, as on a cluster's first member.
    let was_renamed = found.faults.is_empty() && has_old_files(member);
    if !member.is_running() && (has_served || was_started_before || was_renamed) {
        let reason = if has_served {
            "its log shows that it had some"
        } else if was_renamed {
            "member.old shows that it had some"
        } else {
            "it was started before"
        };
        let text = format!("{state}, although {reason}");
        let mut repair = recover_lost_data(member, found);
        if !has_served && !was_renamed {
            repair = Procedure::new(
                "If the cluster is new, start all its members and skip the rest.",
                [],
            )
            .then(repair);
        }
        found.fault(CauseId::LostEntries, StartForecast::Unknown, text, repair);
    } else if member.runs_without_file
        || (has_served
            && member.settings.is_complete
            && member.is_in_place()
            && !member.may_be_copy()
            && directory.exists())
    {
        let text =
            format!("{state}, although it runs; its files were deleted or moved after its start");
        report_lost_file(member, text, found);
    } else if found.faults.is_empty() && !(member.is_running() && member.has_peers()) {
        found.warnings.push(if member.has_peers() {
            format!("{state}, so it can join only as a new member")
        } else {
            format!("{state}, so etcd would create a new, empty cluster")
        });
    }
}

fn has_old_files(member: &ExaminedMember<'_>) -> bool {
    member.data_dir.is_some_and(|directory| directory.join(layout::OLD_MEMBER).is_dir())
}

/// Reports sound files that are not the ones which the running etcd has open.
pub(super) fn check_replaced(member: &ExaminedMember<'_>, found: &mut Findings) {
    if member.runs_without_file {
        let text = format!(
            "{} runs on a database that was deleted or replaced after its start, so a restart \
             loses the data that it serves",
            member.name
        );
        report_lost_file(member, text, found);
    }
}

fn report_lost_file(member: &ExaminedMember<'_>, text: String, found: &mut Findings) {
    let mut target = member.for_repair();
    target.state.presence = MemberPresence::Runs;
    let condition = if member.has_peers() {
        let check = Fix::CanStop { member: target.identity.name.clone() };
        format!(", but only when `ekctl {check}` succeeds")
    } else {
        String::new()
    };
    let repair = RepairPlan::note("Do not stop etcd yet, because it still has its database open.")
        .then(target.declare(StepEffect::Restart))
        .then(RepairPlan::manual(format!(
            "If the files were moved, move them back. Otherwise, stop etcd{condition}. The saved \
             file is then your backup: restore a snapshot, or load an export with `ekctl import`."
        )));
    found.fault(
        CauseId::LostEntries,
        StartForecast::Unknown,
        text,
        member.connection().via_member(repair),
    );
}

pub(super) fn recover_lost_data(member: &ExaminedMember<'_>, found: &mut Findings) -> Procedure {
    let find = "If the data is on a volume that is not mounted, or in another directory, correct \
        that and skip the rest.";
    // Without peers in the settings, offer both a replacement and a restore. The settings of a
    // cluster's first member often list no other.
    let otherwise = if member.has_peers() {
        "Restore a backup only if no member has data left. Otherwise, replace this one."
    } else {
        let introduction = if has_old_files(member) {
            "The data in member.old can be newer than any backup, so first put it back as \
             `member`, and run the doctor again. Restore a backup only if no member has data left."
        } else {
            "Only if no member has data left, restore a backup."
        };
        found.last_resort = Some(restore(member, introduction));
        "If this was the only member, use the last option."
    };
    Procedure::new(format!("{find} {otherwise}"), []).then(replace(member, CauseId::LostEntries))
}

/// Plans the restore of a member whose data is gone or out of reach.
pub(super) fn restore(member: &ExaminedMember<'_>, introduction: &str) -> Procedure {
    let restore = ClusterRestore {
        member: member.for_repair(),
        salvage: None,
        token: None,
        bump: revision_bump(member.data().map_or(0, |data| data.proven_revision().unsigned_abs())),
        revision: 1,
        lacks_wal: member.settings.is_complete
            && member.subject.is_some()
            && member.wal_files().is_empty(),
        others: Vec::new(),
    };
    member
        .connection()
        .via_member(RepairPlan::note(introduction).then(Repair::Restore(Box::new(restore)).plan()))
}

/// Plans how the member joins under a new ID, after a problem of this kind.
pub(super) fn replace(member: &ExaminedMember<'_>, kind: CauseId) -> Procedure {
    use CauseId::{ClusterIdMismatch, Divergence, RemovedMember};
    let target = member.for_repair();
    let may_be_ahead =
        !member.is_empty && matches!(kind, ClusterIdMismatch | Divergence | RemovedMember);
    let first = if may_be_ahead { compare_first(&target) } else { RepairPlan::empty() };
    // Select the member by its name, because the cluster may know it by another ID than these files
    // have.
    let selector = (kind != RemovedMember).then(|| target.identity.name.clone());
    member.connection().via_peers(first.then(rejoin(member.subject, target, selector)))
}

pub(super) fn correct_initial_cluster(member: &ExaminedMember<'_>) -> Procedure {
    let text = format!(
        "Set --initial-cluster in {} to NAME=PEER_URL for every member, including this one with \
         its --name and --initial-advertise-peer-urls. A running cluster must list exactly those \
         peer URLs. If it lacks this member, run `ekctl member add` first. If it has a \
         mistyped URL, run `ekctl member update ID --peer-urls URL` for a voter, but remove a \
         learner and add it again. These commands need a quorum.",
        member.settings.place()
    );
    member.connection().via_peers(
        RepairPlan::manual(text)
            .then(RepairPlan::ekctl("List the cluster's peer URLs.", [Fix::ListMembers])),
    )
}
