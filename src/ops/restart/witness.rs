//! Proves that a member has restarted, and that it is back.
//!
//! A hook can return before the member stops, or restart nothing, so a healthy member proves nothing.
//! A connection from before the hook must break. A tunnel can break it too, so the start time in the
//! member's metrics must also change, if there are metrics.
//!
//! etcd drains its listeners one after another, so the old process can still serve at another
//! address. Without a start time, the member must therefore answer where the connection broke.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use super::report::{Reporter, RestartError, RestartEvent, RestartProof};
use super::roll_call::{Attendee, RollCall};
use super::rolling::RestartOptions;
use crate::client::members::{display_name, header, reason};
use crate::client::{Client, HeldConnection};
use crate::ops::survey::{MemberProbe, MemberSurvey};
use crate::pb::etcdserverpb::Member;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const GREETING_POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long a member may take to accept the held connection, and then to answer on it.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a member that is back may lack the metrics that it had. A new setting can move them.
const METRICS_GRACE: Duration = Duration::from_secs(5);

/// What is known about a member just before its hook.
pub(super) struct Witness {
    pub(super) member: Member,
    pub(super) version: Option<String>,
    endpoint: String,
    /// `None` if the member accepts no connection.
    connection: Option<HeldConnection>,
    start_time: Option<f64>,
    cluster_id: u64,
    /// The cluster's revision.
    revision: i64,
}

/// How far a member's restart has come.
enum RestartStage {
    NotStopped,
    /// The text says why the member is not back.
    Away(String),
    Back {
        version: String,
        proof: RestartProof,
    },
}

impl Witness {
    pub(super) async fn take(
        client: &Client,
        call: &RollCall,
        attendee: &Attendee,
    ) -> Result<Self, RestartError> {
        let Attendee { member, location, .. } = attendee;
        let answers = attendee.status().is_some();
        let start_time = start_time(&call.survey.probe(client, member).await).await;
        let connection = match connect(client, &location.endpoint, answers).await {
            Ok(connection) => Some(connection),
            Err(reason) if answers => {
                return Err(RestartError::NoConnection { name: attendee.name(), reason });
            }
            Err(_) => None,
        };
        Ok(Self {
            member: member.clone(),
            version: attendee.status().map(|status| status.version.clone()),
            endpoint: location.endpoint.clone(),
            connection,
            start_time,
            cluster_id: call.survey.topology.cluster_id,
            revision: call.revision(),
        })
    }

    pub(super) fn proof(&self) -> RestartProof {
        match (&self.connection, self.start_time) {
            (_, Some(_)) => RestartProof::StartTime,
            (Some(_), None) => RestartProof::Connection,
            (None, None) => RestartProof::Answer,
        }
    }

    /// Waits until the member has restarted and caught up. Returns its version and the proof.
    pub(super) async fn await_return(
        &self,
        client: &Client,
        options: &RestartOptions<'_>,
        report: Reporter<'_>,
    ) -> Result<(String, RestartProof), RestartError> {
        let deadline = Instant::now() + options.wait;
        let mut first_without_metrics = None;
        loop {
            let stage = match self.examine(client, options).await? {
                RestartStage::Back { version, proof } => {
                    let since = first_without_metrics.get_or_insert_with(Instant::now);
                    if proof == self.proof() || since.elapsed() >= METRICS_GRACE {
                        return Ok((version, proof));
                    }
                    RestartStage::Away("its metrics do not show a new start time".to_owned())
                }
                stage => {
                    first_without_metrics = None;
                    stage
                }
            };
            let name = display_name(&self.member);
            let (event, failure) = match stage {
                RestartStage::Away(reason) => (
                    RestartEvent::AwaitsReturn(&self.member),
                    RestartError::NotBack { name, reason },
                ),
                _ => (RestartEvent::AwaitsStop(&self.member), RestartError::NotRestarted(name)),
            };
            if Instant::now() >= deadline {
                return Err(failure);
            }
            report(event)?;
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn examine(
        &self,
        client: &Client,
        options: &RestartOptions<'_>,
    ) -> Result<RestartStage, RestartError> {
        if self.connection.as_ref().is_some_and(|connection| !connection.is_broken()) {
            return Ok(RestartStage::NotStopped);
        }
        let name = display_name(&self.member);
        if !self.endpoint.is_empty()
            && let Ok(view) = client.at(&self.endpoint).view().await
            && let Some(cluster_id) = view.cluster_id
            && cluster_id != self.cluster_id
        {
            return Err(RestartError::OtherCluster { name, cluster_id });
        }
        // List the members again, because a new setting can change the member's client URL.
        let survey = match MemberSurvey::list(client, options.metrics_urls).await {
            Ok(survey) => survey,
            Err(error) => return Ok(RestartStage::Away(reason(&error))),
        };
        let Some(member) = survey.members().iter().find(|it| it.id == self.member.id) else {
            return Err(RestartError::Removed(name));
        };
        if let Err(why) = &survey.locate(client, member).await.status {
            return Ok(RestartStage::Away(why.clone()));
        }
        let probe = survey.probe(client, member).await;
        let mut proof = self.proof();
        if let Some(before) = self.start_time {
            match start_time(&probe).await {
                Some(after) if after.total_cmp(&before).is_eq() => {
                    return Ok(RestartStage::NotStopped);
                }
                Some(_) => {}
                None => proof = RestartProof::Connection,
            }
        }
        // Only a new process advertises other URLs, and it may have given up the old address.
        if proof == RestartProof::Connection
            && self.connection.is_some()
            && member.client_ur_ls == self.member.client_ur_ls
            && let Err(gap) =
                MemberProbe::new(client, member.id, &name, &self.endpoint).status().await.required()
        {
            return Ok(RestartStage::Away(gap.reason));
        }
        self.confirm_current(member, &probe, proof).await
    }

    /// Examines a member that has restarted, and answers.
    async fn confirm_current(
        &self,
        member: &Member,
        probe: &MemberProbe,
        proof: RestartProof,
    ) -> Result<RestartStage, RestartError> {
        if !member.is_learner
            && let Err(gap) = probe.confirm_caught_up().await
        {
            return Ok(RestartStage::Away(gap.reason));
        }
        let status = match probe.status().await.required() {
            Ok(status) => status,
            Err(gap) => return Ok(RestartStage::Away(gap.reason)),
        };
        let after = header(&status).revision;
        if member.is_learner && (status.leader == 0 || after < self.revision) {
            return Ok(RestartStage::Away("it has not caught up".to_owned()));
        }
        if after < self.revision {
            let name = display_name(member);
            return Err(RestartError::LostData { name, before: self.revision, after });
        }
        Ok(RestartStage::Back { version: status.version, proof })
    }
}

async fn start_time(probe: &MemberProbe) -> Option<f64> {
    probe.metrics().await.required().ok()?.start_time()
}

/// A member that `answers` must also do so on the new connection.
async fn connect(client: &Client, endpoint: &str, answers: bool) -> Result<HeldConnection, String> {
    let attempt = async {
        let connection = client.hold_connection(endpoint).await.map_err(|it| it.to_string())?;
        loop {
            sleep(GREETING_POLL_INTERVAL).await;
            if connection.is_broken() {
                return Err("the connection was closed".to_owned());
            }
            if !answers || connection.is_established() {
                return Ok(connection);
            }
        }
    };
    timeout(CONNECT_TIMEOUT, attempt).await.map_err(|_| "no answer".to_owned())?
}
