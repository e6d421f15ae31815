//! The repairs that the doctors choose from.

use super::{
    ClusterRestore, Fix, FreeSpace, Procedure, RaiseQuota, RepairCommand, RepairMember, Replace,
    StepEffect,
};
use crate::base::excerpt::Url;

/// A procedure whose `ekctl` commands have no connection flags yet.
pub(crate) type RepairPlan = Procedure<RepairCommand>;

pub(crate) enum Repair<'a> {
    /// Restart a member whose files or settings were corrected, and continue with `then`.
    Restart {
        member: &'a RepairMember,
        has_new_settings: bool,
        then: Option<RepairPlan>,
    },
    /// Give the member with this ID other peer URLs.
    Move {
        member: &'a RepairMember,
        id: u64,
        peer_urls: Vec<Url>,
    },
    FreeSpace(Box<FreeSpace>),
    RaiseQuota(RaiseQuota),
    Replace(Replace),
    Restore(Box<ClusterRestore<'a>>),
}

impl Repair<'_> {
    pub(crate) fn plan(self) -> RepairPlan {
        match self {
            Self::Restart { member, has_new_settings, then } => {
                member.obstacle("etcd", has_new_settings).unwrap_or_else(|| {
                    let rest = then.map_or_else(check, |rest| await_answer().then(rest));
                    member.restart("etcd", has_new_settings).then(rest)
                })
            }
            Self::Move { member, id, peer_urls } => relocate(member, id, peer_urls),
            Self::FreeSpace(space) => space.plan(),
            Self::RaiseQuota(quota) => quota.plan(),
            Self::Replace(replace) => replace.plan(),
            Self::Restore(restore) => restore.plan(),
        }
    }
}

fn relocate(member: &RepairMember, id: u64, peer_urls: Vec<Url>) -> RepairPlan {
    let name = &member.identity.name;
    let mut moved = member.clone();
    moved.identity.peer_urls.clone_from(&peer_urls);
    if member.identity.is_learner {
        let remove = vec![(member.clone(), format!("{id:x}"))];
        return RepairPlan::note("On older releases, an update breaks a learner, so add it anew.")
            .then(Replace { remove, add: vec![moved], ..Replace::default() }.plan());
    }
    if let Some(obstacle) = member.obstacle(name, false) {
        return obstacle;
    }
    let mut conditions = "The update needs a quorum of the other members. Without one, start each \
        member with its stored peer URL, or run `ekutl doctor --quorum-lost DIR...`."
        .to_owned();
    if member.state.cluster.hides_metrics {
        conditions += " Add the leader's metrics URL to the update with --metrics-urls, or it \
            cannot tell whether it is safe.";
    }
    let text = "Tell the other members its new peer URL. This refuses if the files are a copy of a \
        running member's.";
    RepairPlan::note(conditions)
        .then(moved.declare(StepEffect::Move))
        .then(RepairPlan::ekctl(text, [Fix::UpdatePeerUrls { id, peer_urls }]))
        .then(member.site.resume(name).on(member))
        // Send the check to the member itself, because the cluster lists its old client URL until
        // it has joined.
        .then(check().via(&[id]))
}

pub(crate) fn await_answer() -> RepairPlan {
    RepairPlan::ekctl("Wait until etcd answers.", [Fix::AwaitAnswer])
}

pub(crate) fn check() -> RepairPlan {
    check_after("Wait until etcd is healthy.", false)
}

/// Like [`check`], but waits for every member, also those that the commands do not connect to.
/// `added` has the members that have just joined.
pub(super) fn check_all(added: &[RepairMember]) -> RepairPlan {
    // With a learner, do not check the whole cluster, because a learner fails every health check.
    if let Some(learner) = added.iter().map(|it| &it.identity).find(|it| it.is_learner) {
        let wait = format!("Wait until `ekctl member list` shows {} as started.", learner.name);
        return RepairPlan::manual(wait).then(check());
    }
    check_after("Wait until all members are healthy.", true)
}

fn check_after(text: &str, whole_cluster: bool) -> RepairPlan {
    let verify = RepairPlan::ekctl("Check the result.", [Fix::Verify { revision: 0 }]);
    RepairPlan::ekctl(text, [Fix::AwaitHealth { whole_cluster }]).then(verify).complete()
}
