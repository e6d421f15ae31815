//! Gathers what one member reports about itself, for `status`, the doctor and every guard.
//!
//! [`MemberView::find`] starts the record. Each further step sends its own requests, so a caller
//! takes only the steps that it needs.

use std::time::Duration;

use tokio::time::Instant;

use super::{
    EvidenceGap, EvidenceSource, MemberEvidence, MemberMetrics, MemberProbe, MemberSurvey,
    Testimony, is_cut_off,
};
use crate::client::Client;
use crate::client::members::{LocatedMember, display_name};
use crate::pb::etcdserverpb::{Member, StatusResponse};

/// The record of one listed member.
#[derive(Debug)]
pub(crate) struct MemberView {
    pub(crate) id: u64,
    /// The member's name, or its ID if it has none.
    pub(crate) name: String,
    /// Where the further requests go. Empty if the member has no usable URL.
    pub(crate) endpoint: String,
    pub(crate) is_learner: bool,
    /// The result of the search for the member. No later step changes it.
    pub(crate) location: LocatedMember,
    /// The latest status, or the reason why the member gave no status.
    pub(crate) answer: Result<Answer, String>,
    /// Set by [`MemberView::check_cut_off`].
    pub(crate) is_cut_off: bool,
    /// `None` until [`MemberView::read_metrics`].
    pub(crate) metrics_reply: Option<MemberEvidence<MemberMetrics>>,
    /// A column of `status` needs the metrics.
    pub(super) shows_metrics: bool,
}

#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: StatusResponse,
    /// The duration of one status request on an open connection. Zero until
    /// [`MemberView::refresh_status`].
    pub(crate) response_time: Duration,
}

impl MemberView {
    /// Looks for a member of `survey`, and keeps the status with which it answers.
    pub(crate) async fn find(client: &Client, survey: &MemberSurvey, listed: &Member) -> Self {
        let location = survey.locate(client, listed).await.clone();
        let status = location.status.clone();
        Self {
            id: listed.id,
            name: display_name(listed),
            endpoint: location.endpoint.clone(),
            is_learner: listed.is_learner,
            location,
            answer: status.map(|status| Answer { status, response_time: Duration::ZERO }),
            is_cut_off: false,
            metrics_reply: None,
            shows_metrics: false,
        }
    }

    /// Finds out whether a member without a status runs, but has no leader.
    pub(crate) async fn check_cut_off(&mut self, client: &Client) {
        self.is_cut_off = is_cut_off(client, &self.location).await;
    }

    /// Asks a member that has answered for its status again.
    ///
    /// Call this for all members at once. Their first replies can be far apart in time if a dead
    /// member caused a timeout, and the writes in between would look like lag.
    pub(crate) async fn refresh_status(&mut self, client: &Client) {
        if self.answer.is_err() {
            return;
        }
        let started = Instant::now();
        let status = self.probe(client).status().await.required();
        self.answer = match status {
            Ok(status) => Ok(Answer { status, response_time: started.elapsed() }),
            Err(gap) => Err(gap.reason),
        };
    }

    /// Reads the metrics. A member without a status can have them at a separate listener.
    pub(crate) async fn read_metrics(&mut self, client: &Client, survey: &MemberSurvey) {
        let listed = survey.members().iter().find(|member| member.id == self.id);
        let listed = listed.expect("the view comes from this survey");
        self.metrics_reply = Some(survey.first_metrics(client, listed).await);
    }

    pub(crate) fn probe(&self, client: &Client) -> MemberProbe {
        MemberProbe::new(client, self.id, &self.name, &self.endpoint)
    }

    pub(crate) fn status(&self) -> Option<&StatusResponse> {
        self.answer.as_ref().ok().map(|answer| &answer.status)
    }

    pub(crate) fn status_gap(&self) -> Option<EvidenceGap> {
        let reason = self.answer.as_ref().err()?.clone();
        Some(EvidenceGap { member: self.name.clone(), source: EvidenceSource::Status, reason })
    }

    pub(crate) fn metrics(&self) -> Option<&MemberMetrics> {
        match self.metrics_reply.as_ref()? {
            MemberEvidence::Found(metrics) => Some(metrics),
            MemberEvidence::Missing(_) => None,
        }
    }

    pub(crate) fn metrics_gap(&self) -> Option<&EvidenceGap> {
        match self.metrics_reply.as_ref()? {
            MemberEvidence::Found(_) => None,
            MemberEvidence::Missing(gap) => Some(gap),
        }
    }

    pub(crate) fn testimony(&self) -> Testimony<'_> {
        Testimony {
            id: self.id,
            is_listed_as_learner: self.is_learner,
            status: self.status(),
            metrics: self.metrics(),
        }
    }
}
