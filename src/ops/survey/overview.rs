//! Takes the status of every member at one moment.

use std::collections::BTreeMap;

use futures_util::future::{join, join_all, join3};

use super::{
    FSYNC, Liveness, MemberMetrics, MemberSurvey, MemberView, RaftRoles, Unchecked, alarmed, lag,
};
use crate::base::calendar::Timestamp;
use crate::base::excerpt::Url;
use crate::client::members::{Topology, header, is_outside, reason};
use crate::client::{Client, Error};
use crate::ops::space::quota_of;
use crate::pb::etcdserverpb::StatusResponse;

const ALARMS: [&str; 2] = ["CORRUPT", "NOSPACE"];

#[derive(Debug)]
pub(crate) struct ClusterOverview {
    pub(crate) time: Timestamp,
    pub(crate) cluster_id: u64,
    pub(crate) members: Vec<MemberView>,
    /// Why the member list is unavailable. `members` then covers only the client's endpoints.
    pub(crate) list_error: Option<String>,
    /// See [`is_outside`].
    pub(crate) is_outside: bool,
    /// The given endpoints that belong to another cluster.
    pub(crate) foreign_endpoints: Vec<Url>,
    /// One error per unusable metrics URL.
    pub(crate) metrics_errors: Vec<String>,
    pub(crate) roles: RaftRoles,
    /// By member ID. Empty if no probe was sent.
    liveness: BTreeMap<u64, Liveness>,
}

/// What an overview has besides the statuses.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OverviewExtent {
    /// Without this, missing metrics are an error only if the status lacks the quota.
    pub(crate) metrics: bool,
    /// Each probe appends to the raft log.
    pub(crate) probes: bool,
}

/// What a member did between two overviews.
#[derive(Debug, Default, serde::Serialize)]
pub(crate) struct MemberActivity {
    pub(crate) writes_per_second: Option<f64>,
    pub(crate) reads_per_second: Option<f64>,
    pub(crate) watchers: Option<u64>,
    pub(crate) fsync_mean_seconds: Option<f64>,
}

impl ClusterOverview {
    /// Asks all members concurrently, so the silent ones cost one timeout of `client` in all.
    pub(crate) async fn take(
        client: &Client,
        extent: OverviewExtent,
        metrics_urls: &[Url],
    ) -> Result<Self, Error> {
        let survey = &MemberSurvey::new(Topology::discover_quickly(client).await?, metrics_urls);
        let limited = &client.limit().map_or_else(|| client.clone(), |at| client.with_deadline(at));
        Ok(Self::ask_members(client, limited, survey, extent).await)
    }

    /// Finds the members, and asks each one. `limited` has the deadline for finding them.
    async fn ask_members(
        client: &Client,
        limited: &Client,
        survey: &MemberSurvey,
        extent: OverviewExtent,
    ) -> Self {
        let topology = &survey.topology;
        let search = join_all(topology.members.iter().map(async |listed| {
            let mut member = MemberView::find(limited, survey, listed).await;
            if member.location.cause.is_some() {
                member.check_cut_off(client).await;
            }
            if member.is_cut_off {
                member.answer = Err("it runs, but it has no leader".to_owned());
            }
            member
        }));
        let (mut members, strays, listeners) =
            join3(search, topology.strays(limited), survey.listeners(limited)).await;
        let is_outside = is_outside(members.iter().map(|member| &member.location));
        join_all(members.iter_mut().map(|member| member.refresh_status(client))).await;
        let may_mislist = members.iter().filter_map(MemberView::status).any(RaftRoles::may_mislist);
        // Send the probes and read the metrics last. They would affect the response times, and a
        // probe would look like lag.
        let probes = async {
            if extent.probes { survey.liveness(limited, client).await } else { BTreeMap::new() }
        };
        let metrics = join_all(members.iter_mut().map(async |member| {
            let Some(status) = member.status() else { return };
            let lacks_quota = status.db_size_quota == 0;
            member.shows_metrics = extent.metrics || lacks_quota;
            if member.shows_metrics || may_mislist || listeners.has(member.id) {
                member.read_metrics(client, survey).await;
            }
        }));
        let (liveness, _) = join(probes, metrics).await;
        Self {
            liveness,
            roles: RaftRoles::decide(members.iter().map(MemberView::testimony)),
            foreign_endpoints: strays.iter().map(Url::new).collect(),
            metrics_errors: listeners.errors.clone(),
            time: Timestamp::now(),
            cluster_id: topology.cluster_id,
            members,
            list_error: topology.list_error.as_ref().map(reason),
            is_outside,
        }
    }

    fn statuses(&self) -> impl Iterator<Item = &StatusResponse> {
        self.members.iter().filter_map(MemberView::status)
    }

    pub(crate) fn member(&self, id: u64) -> Option<&MemberView> {
        self.members.iter().find(|member| member.id == id)
    }

    pub(crate) fn leader(&self) -> Option<u64> {
        self.roles.leader.map(|(_, id)| id)
    }

    pub(crate) fn revision(&self) -> Option<i64> {
        self.statuses().map(|status| header(status).revision).max()
    }

    /// Returns each alarm with the ID of its member, which can be 0 or that of a removed member.
    pub(crate) fn alarms(&self) -> Vec<(&'static str, u64)> {
        let of = |alarm: &'static str| {
            alarmed(self.statuses(), alarm).into_iter().map(move |id| (alarm, id))
        };
        ALARMS.into_iter().flat_map(of).collect()
    }

    /// Returns how many voters answer, and how many there are.
    pub(crate) fn voters(&self) -> Option<(usize, usize)> {
        if self.list_error.is_some() {
            return None;
        }
        let voters = || self.members.iter().filter(|member| self.roles.voters.contains(&member.id));
        Some((voters().filter_map(MemberView::status).count(), voters().count()))
    }

    /// Returns how far `member` is behind the leader. Only a leader knows how much is committed, so
    /// this is `None` unless it answers.
    pub(crate) fn lag(&self, member: &MemberView) -> Option<u64> {
        lag(member.status()?, self.member(self.leader()?)?.status()?.raft_index)
    }

    /// Says why a member has failed its probe.
    pub(crate) fn stall(&self, member: &MemberView) -> Option<&str> {
        self.liveness.get(&member.id)?.failure()
    }

    /// Returns the voters that answer, but that may really be learners, or that reject the probe.
    pub(crate) fn unchecked(&self) -> Unchecked {
        let unverified = self.roles.unverified.iter().filter_map(|id| self.member(*id));
        let gaps: Vec<_> = unverified.filter_map(|it| it.metrics_gap().cloned()).collect();
        let names: Vec<_> = gaps.iter().map(|gap| gap.member.clone()).collect();
        let mut unchecked = Unchecked::default();
        if !gaps.is_empty() {
            unchecked.add(RaftRoles::question(&names), gaps);
        }
        for member in self.members.iter().filter(|it| it.answer.is_ok() && !it.is_learner) {
            if let Some(Liveness::Unknown(gap)) = self.liveness.get(&member.id) {
                unchecked.add(format!("whether {} works", member.name), [gap.clone()]);
            }
        }
        unchecked
    }

    /// Returns whether all members work and follow one leader, and nothing else is wrong.
    pub(crate) fn is_ok(&self) -> bool {
        let follows = |status: &StatusResponse| Some(status.leader) == self.leader();
        self.list_error.is_none()
            && self.alarms().is_empty()
            && self.foreign_endpoints.is_empty()
            && self.roles.mislisted.is_empty()
            && self.members.iter().all(|member| self.stall(member).is_none())
            && self.members.iter().all(|member| member.status().is_some_and(follows))
    }
}

impl MemberView {
    /// Says why the metrics that a column needs are missing.
    pub(crate) fn metrics_error(&self) -> Option<&String> {
        if !self.shows_metrics {
            return None;
        }
        self.metrics_gap().map(|gap| &gap.reason)
    }

    pub(crate) fn quota(&self) -> Option<i64> {
        quota_of(self.status()?, self.metrics().map_or("", |metrics| &metrics.text))
    }

    pub(crate) fn activity(&self, earlier: Option<&ClusterOverview>) -> MemberActivity {
        let earlier = earlier.and_then(|overview| overview.member(self.id)?.metrics());
        self.metrics().map(|latest| MemberActivity::between(earlier, latest)).unwrap_or_default()
    }
}

impl MemberActivity {
    fn between(earlier: Option<&MemberMetrics>, latest: &MemberMetrics) -> Self {
        let sample = earlier.and_then(|earlier| latest.since(earlier));
        let rate = |name: &str| {
            let sample = latest.value(name).and(sample)?;
            let [before, after] = sample.values(name, &[]);
            // Give no rate if the count has fallen. Where etcd reports no start time, only that
            // shows a restart.
            (after >= before).then(|| (after - before) / sample.seconds)
        };
        Self {
            writes_per_second: ["etcd_mvcc_put_total", "etcd_mvcc_delete_total"]
                .into_iter()
                .map(rate)
                .sum(),
            reads_per_second: rate("etcd_mvcc_range_total"),
            watchers: latest
                .value("etcd_debugging_mvcc_watcher_total")
                .filter(|count| *count >= 0.0)
                .map(|count| count as u64),
            fsync_mean_seconds: sample
                .and_then(|sample| sample.histogram(FSYNC, &[]).mean())
                .filter(|seconds| *seconds >= 0.0),
        }
    }
}
