//! Asks one member for each kind of evidence.

use std::time::Duration;

use futures_util::future::join_all;
use serde::de::DeserializeOwned;
use tokio::time::sleep;

use super::{EvidenceGap, EvidenceSource, MemberEvidence, MemberMetrics, Reply};
use crate::client::members::{header, reason};
use crate::client::{Client, Error};
use crate::ops::hashing::hash_in_turn;
use crate::pb::etcdserverpb::{
    HashKvResponse, MemberListRequest, MemberListResponse, StatusResponse,
};

/// How often a request is sent while a load balancer passes it to other members.
pub(super) const MAX_ATTEMPTS: u32 = 16;
/// How many replies in a row must come from one member to rule out a balancer of single requests.
const ADDRESS_SAMPLES: usize = 8;

/// The way to one member. Its requests have the timeout of the client that it was made with.
#[derive(Debug, Clone)]
pub(crate) struct MemberProbe {
    pub(crate) id: u64,
    /// What messages call the member.
    pub(crate) name: String,
    /// A handle for its client port, or why it has none.
    pub(super) port: Result<Client, String>,
    /// A handle for the port that has its metrics, if one is known.
    pub(super) metrics_port: Option<Client>,
    /// Why the given metrics URLs are unusable, if none of them belongs to this member.
    pub(super) listener_errors: Vec<String>,
}

/// A linearizable read. Its sender had applied every write that was acknowledged before it.
#[derive(Debug)]
pub(crate) struct Read {
    sender: Option<u64>,
    /// `None` if etcd denied the read, which it does only after the member has caught up.
    pub(crate) revision: Option<i64>,
}

impl MemberProbe {
    /// Returns the probe of a member that has answered at `endpoint`.
    pub(crate) fn new(client: &Client, id: u64, name: &str, endpoint: &str) -> Self {
        let port = client.at(endpoint);
        Self {
            id,
            name: name.to_owned(),
            metrics_port: Some(port.clone()),
            port: Ok(port),
            listener_errors: Vec::new(),
        }
    }

    pub(crate) fn gap(&self, source: EvidenceSource, reason: impl Into<String>) -> EvidenceGap {
        EvidenceGap { member: self.name.clone(), source, reason: reason.into() }
    }

    pub(crate) async fn status(&self) -> MemberEvidence<StatusResponse> {
        self.ask(EvidenceSource::Status, fetch_status).await
    }

    /// Like [`MemberProbe::status`], but fails if the endpoint passes single requests to other
    /// members.
    ///
    /// Only then does the evidence also apply to a call whose reply names no member, such as a
    /// snapshot or a defragmentation.
    pub(crate) async fn exclusive_status(&self) -> MemberEvidence<StatusResponse> {
        let Ok(port) = &self.port else { return self.status().await };
        let replies = join_all((0..ADDRESS_SAMPLES).map(|_| fetch_status(port))).await;
        let (source, reply) = match replies.into_iter().collect::<Result<Vec<_>, _>>() {
            Ok(mut replies) => {
                let other = replies.iter().position(|reply| reply.sender() != Some(self.id));
                (EvidenceSource::Address, Ok(replies.swap_remove(other.unwrap_or(0))))
            }
            Err(reason) => (EvidenceSource::Status, Err(reason)),
        };
        MemberEvidence::new(self.id, &self.name, source, reply)
    }

    /// Makes a linearizable read, which proves that the member has every committed entry.
    pub(crate) async fn read(&self) -> MemberEvidence<Read> {
        let read = async |port: &Client| {
            let (_, header) = port.read_linearizably().await.map_err(|error| reason(&error))?;
            let sender = match header {
                Some(header) => header.member_id,
                // A denial has no header, so the status must confirm who answers.
                None => self.exclusive_status().await.required().map(|_| self.id)?,
            };
            Ok(Read { sender: Some(sender), revision: header.map(|header| header.revision) })
        };
        self.ask(EvidenceSource::Read, read).await
    }

    pub(crate) async fn member_list(
        &self,
        linearizable: bool,
    ) -> MemberEvidence<MemberListResponse> {
        let list = async |port: &Client| {
            let list = port.member_list(MemberListRequest { linearizable }).await;
            list.map_err(|error| reason(&error))
        };
        self.ask(EvidenceSource::MemberList, list).await
    }

    /// Returns the hash of the member's keys at `revision` (0 = latest).
    ///
    /// A hash is too expensive to repeat until a load balancer picks the right member.
    pub(crate) async fn hash(
        &self,
        revision: i64,
    ) -> Result<MemberEvidence<HashKvResponse>, Error> {
        Ok(match &self.port {
            Ok(port) => {
                let reply = hash_in_turn(port, revision).await?;
                MemberEvidence::new(self.id, &self.name, EvidenceSource::Hash, Ok(reply))
            }
            Err(why) => MemberEvidence::Missing(self.gap(EvidenceSource::Status, why)),
        })
    }

    pub(crate) async fn metrics(&self) -> MemberEvidence<MemberMetrics> {
        let mut evidence = match (&self.metrics_port, &self.port) {
            (Some(port), _) | (None, Ok(port)) => {
                self.repeat(EvidenceSource::Metrics, async || MemberMetrics::fetch(port).await)
                    .await
            }
            (None, Err(why)) => MemberEvidence::Missing(self.gap(EvidenceSource::Status, why)),
        };
        if let MemberEvidence::Missing(gap) = &mut evidence {
            for error in &self.listener_errors {
                gap.reason += &format!("; {error}");
            }
        }
        evidence
    }

    /// Reads `/debug/vars`. `subject` names the part of it that `T` needs.
    pub(super) async fn debug_vars<T: Reply + DeserializeOwned>(
        &self,
        subject: &str,
    ) -> MemberEvidence<T> {
        let fetch = async |port: &Client| {
            let page = port.http_page("/debug/vars").await.map_err(|error| reason(&error))?;
            // Do not pass on the parser's message, which could quote the page.
            serde_json::from_str(&page).map_err(|_| format!("/debug/vars has no {subject}"))
        };
        self.ask(EvidenceSource::DebugVars, fetch).await
    }

    async fn ask<T: Reply>(
        &self,
        source: EvidenceSource,
        request: impl AsyncFn(&Client) -> Result<T, String>,
    ) -> MemberEvidence<T> {
        match &self.port {
            Ok(port) => self.repeat(source, async || request(port).await).await,
            Err(why) => MemberEvidence::Missing(self.gap(EvidenceSource::Status, why)),
        }
    }

    async fn repeat<T: Reply>(
        &self,
        source: EvidenceSource,
        request: impl AsyncFn() -> Result<T, String>,
    ) -> MemberEvidence<T> {
        let mut reply = request().await;
        for attempt in 1..MAX_ATTEMPTS {
            match reply.as_ref().map(Reply::sender) {
                Ok(Some(sender)) if sender != self.id => pause(self.id, attempt).await,
                _ => break,
            }
            reply = request().await;
        }
        MemberEvidence::new(self.id, &self.name, source, reply)
    }
}

/// Waits for up to 3 ms. Concurrent probes would otherwise keep their turns at a round-robin
/// balancer, and each miss its member every time.
pub(super) async fn pause(id: u64, attempt: u32) {
    sleep(Duration::from_millis(id.rotate_right(2 * attempt) % 4)).await;
}

async fn fetch_status(port: &Client) -> Result<StatusResponse, String> {
    port.status().await.map_err(|error| reason(&error))
}

impl Reply for Read {
    fn sender(&self) -> Option<u64> {
        self.sender
    }
}

impl Reply for StatusResponse {
    fn sender(&self) -> Option<u64> {
        Some(header(self).member_id)
    }
}

impl Reply for MemberListResponse {
    fn sender(&self) -> Option<u64> {
        Some(self.header?.member_id)
    }
}

impl Reply for HashKvResponse {
    fn sender(&self) -> Option<u64> {
        Some(self.header?.member_id)
    }
}
