//! The result of probing one member: its reply, or the reason why the reply is missing.

use std::fmt;
use std::ops::Deref;

const WRONG_SENDER: &str = "its endpoint also leads to other members";
const NO_SENDER: &str = "the reply does not name a member of etcd";

/// A reply that says which member sent it.
pub(crate) trait Reply {
    fn sender(&self) -> Option<u64>;
}

/// The result of asking one member.
///
/// It has no default, and converts only to a `Result` that keeps the gap. A check without the reply
/// must refuse, or report the gap in an [`Unchecked`](super::Unchecked).
#[derive(Debug)]
#[must_use]
pub(crate) enum MemberEvidence<T> {
    Found(Verified<T>),
    Missing(EvidenceGap),
}

/// A reply from the member that was asked. Only [`MemberEvidence::new`] creates one.
#[derive(Debug)]
pub(crate) struct Verified<T> {
    reply: T,
}

/// Why a member's evidence is missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct EvidenceGap {
    /// The member's name, or its endpoint.
    pub(crate) member: String,
    pub(crate) source: EvidenceSource,
    pub(crate) reason: String,
}

/// Where evidence comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EvidenceSource {
    Status,
    Read,
    /// The probe of [`Liveness`](super::Liveness).
    Raft,
    MemberList,
    Hash,
    Metrics,
    DebugVars,
    /// Several replies from one endpoint, which show whether it is a load balancer.
    Address,
    /// The metrics of both ends of a peer connection.
    Link,
}

impl<T: Reply> MemberEvidence<T> {
    /// Accepts `reply` only if the member `id` sent it. A load balancer can pass on that of another.
    pub(crate) fn new(
        id: u64,
        name: &str,
        source: EvidenceSource,
        reply: Result<T, String>,
    ) -> Self {
        let reason = match reply {
            Ok(reply) => match reply.sender() {
                Some(sender) if sender == id => return Self::Found(Verified { reply }),
                Some(_) => WRONG_SENDER.to_owned(),
                None => NO_SENDER.to_owned(),
            },
            Err(reason) => reason,
        };
        Self::Missing(EvidenceGap { member: name.to_owned(), source, reason })
    }
}

impl<T> MemberEvidence<T> {
    /// Makes the gap an error, for a check that cannot go on without the reply.
    pub(crate) fn required(self) -> Result<T, EvidenceGap> {
        match self {
            Self::Found(found) => Ok(found.into_reply()),
            Self::Missing(gap) => Err(gap),
        }
    }
}

impl<T> Verified<T> {
    pub(crate) fn into_reply(self) -> T {
        self.reply
    }
}

impl<T> Deref for Verified<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.reply
    }
}

impl fmt::Display for EvidenceGap {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { member, source, reason } = self;
        match source {
            EvidenceSource::Status => write!(out, "no status from {member}: {reason}"),
            EvidenceSource::Read => write!(out, "no linearizable read from {member}: {reason}"),
            EvidenceSource::Raft => write!(out, "no request through raft on {member}: {reason}"),
            EvidenceSource::MemberList => write!(out, "no member list from {member}: {reason}"),
            EvidenceSource::Hash => write!(out, "no hash from {member}: {reason}"),
            EvidenceSource::Metrics => write!(out, "cannot read the metrics of {member}: {reason}"),
            EvidenceSource::DebugVars => {
                write!(out, "cannot read /debug/vars of {member}: {reason}")
            }
            EvidenceSource::Address | EvidenceSource::Link => write!(out, "{member}: {reason}"),
        }
    }
}

impl From<EvidenceGap> for String {
    fn from(gap: EvidenceGap) -> Self {
        gap.to_string()
    }
}
