//! Finds out which members answer and work, and which one leads.

use crate::base::excerpt::Url;
use crate::client::members::{LocatedMember, display_name, header};
use crate::client::{Client, Error};
use crate::ops::survey::{MemberSurvey, alarmed};
use crate::pb::etcdserverpb::{Member, StatusResponse};

const ALARMS: [&str; 2] = ["NOSPACE", "CORRUPT"];

pub(super) struct RollCall {
    pub(super) survey: MemberSurvey,
    /// In name order.
    pub(super) members: Vec<Attendee>,
}

pub(super) struct Attendee {
    pub(super) member: Member,
    pub(super) location: LocatedMember,
    /// Why it has failed the raft probe.
    pub(super) failure: Option<String>,
}

/// The order of the restarts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RestartRank {
    Silent,
    Failing,
    Follower,
    Leader,
}

impl RollCall {
    /// Also adds each voter to the client's endpoints, which must outlast the restart of any member.
    pub(super) async fn take(client: &Client, metrics_urls: &[Url]) -> Result<Self, Error> {
        let survey = MemberSurvey::list(client, metrics_urls).await?;
        let liveness = survey.liveness(client, client).await;
        let topology = &survey.topology;
        let mut members = Vec::new();
        let mut endpoints = client.endpoints();
        for member in survey.members() {
            let location = survey.locate(client, member).await.clone();
            let is_reached_by_seed =
                topology.seeds.iter().any(|seed| topology.reaches(seed, member));
            if location.status.is_ok() && !member.is_learner && !is_reached_by_seed {
                endpoints.push(location.endpoint.clone());
            }
            let failure = liveness[&member.id].failure().map(str::to_owned);
            members.push(Attendee { member: member.clone(), location, failure });
        }
        client.set_endpoints(&endpoints);
        Ok(Self { survey, members })
    }

    pub(super) fn find(&self, id: u64) -> Option<&Attendee> {
        self.members.iter().find(|it| it.member.id == id)
    }

    fn statuses(&self) -> impl Iterator<Item = &StatusResponse> {
        self.members.iter().filter_map(Attendee::status)
    }

    pub(super) fn alarms(&self) -> Vec<&'static str> {
        ALARMS.into_iter().filter(|alarm| !alarmed(self.statuses(), alarm).is_empty()).collect()
    }

    pub(super) fn revision(&self) -> i64 {
        self.statuses().map(|status| header(status).revision).max().unwrap_or(0)
    }

    /// Returns whether the cluster has too few voters for a quorum without this member.
    pub(super) fn always_needs(&self, attendee: &Attendee) -> bool {
        let voters = self.members.iter().filter(|it| !it.member.is_learner).count();
        voters < 3 && !attendee.member.is_learner
    }
}

impl Attendee {
    pub(super) fn name(&self) -> String {
        display_name(&self.member)
    }

    pub(super) fn status(&self) -> Option<&StatusResponse> {
        self.location.status.as_ref().ok()
    }

    pub(super) fn rank(&self) -> RestartRank {
        match self.status() {
            None => RestartRank::Silent,
            Some(_) if self.failure.is_some() => RestartRank::Failing,
            Some(status) if status.leader == self.member.id => RestartRank::Leader,
            Some(_) => RestartRank::Follower,
        }
    }
}
