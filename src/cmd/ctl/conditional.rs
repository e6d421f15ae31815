//! Conditional writes: `--if-rev`, `--if-absent` and `--if-value`.

use bytes::Bytes;

use super::session::CtlSession;
use crate::base::go::flags::quoted;
use crate::client::Client;
use crate::cmd::{Error, ErrorKind, Exit};
use crate::pb::etcdserverpb::compare::CompareResult::Equal;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, DeleteRangeResponse, PutRequest, PutResponse, RangeRequest,
    ResponseHeader, TxnRequest, TxnResponse,
};

/// The condition that a key must meet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Condition {
    /// The key has this mod revision. 0 means that it does not exist.
    Revision(i64),
    Absent,
    Value(Bytes),
}

impl Condition {
    /// Builds the condition from the flags, of which at most one may be set.
    pub(super) fn of(
        revision: Option<i64>,
        absent: bool,
        value: Option<Bytes>,
    ) -> Result<Option<Self>, Error> {
        match (revision, absent, value) {
            (None, false, None) => Ok(None),
            (Some(revision), false, None) if revision < 0 => {
                Err(Error::usage(format!("--if-rev {revision}: a revision cannot be negative")))
            }
            (Some(revision), false, None) => Ok(Some(Self::Revision(revision))),
            (None, true, None) => Ok(Some(Self::Absent)),
            (None, false, Some(value)) => Ok(Some(Self::Value(value))),
            _ => Err(Error::usage("--if-rev, --if-absent and --if-value cannot be used together")),
        }
    }

    fn compare(&self, key: &Bytes) -> Compare {
        match self {
            Self::Revision(revision) => Compare::mod_revision(key, Equal, *revision),
            Self::Absent => Compare::version(key, Equal, 0),
            Self::Value(value) => Compare::value(key, Equal, value),
        }
    }

    fn wanted(&self) -> String {
        match self {
            Self::Revision(0) | Self::Absent => "absent".to_owned(),
            Self::Revision(revision) => format!("at revision {revision}"),
            Self::Value(value) => format!("equal to {}", quoted(value)),
        }
    }
}

/// Writes a key if the condition holds.
pub(super) fn put(
    request: PutRequest,
    condition: &Condition,
    client: &Client,
    session: &CtlSession,
) -> Result<PutResponse, Error> {
    let key = request.key.clone();
    Ok(match apply(&key, condition, Request::RequestPut(request), client, session)? {
        (Some(Response::ResponsePut(put)), header) => PutResponse { header, ..put },
        (_, header) => PutResponse { header, ..Default::default() },
    })
}

/// Deletes a key if the condition holds.
pub(super) fn delete(
    request: DeleteRangeRequest,
    condition: &Condition,
    client: &Client,
    session: &CtlSession,
) -> Result<DeleteRangeResponse, Error> {
    let key = request.key.clone();
    Ok(match apply(&key, condition, Request::RequestDeleteRange(request), client, session)? {
        (Some(Response::ResponseDeleteRange(deleted)), header) => {
            DeleteRangeResponse { header, ..deleted }
        }
        (_, header) => DeleteRangeResponse { header, ..Default::default() },
    })
}

/// Fails as a write of `key` would if the condition does not hold.
pub(super) fn check(
    key: &Bytes,
    condition: &Condition,
    client: &Client,
    session: &CtlSession,
) -> Result<(), Error> {
    let read = RangeRequest { count_only: true, ..RangeRequest::new(key) };
    apply(key, condition, Request::RequestRange(read), client, session).map(drop)
}

/// Runs `request` if the condition holds, and returns its response with the transaction's header.
/// Otherwise fails with `Exit::Conflict` and describes the key's current state.
fn apply(
    key: &Bytes,
    condition: &Condition,
    request: Request,
    client: &Client,
    session: &CtlSession,
) -> Result<(Option<Response>, Option<ResponseHeader>), Error> {
    // Omit the value, which may be large.
    let output = RangeRequest { keys_only: true, ..RangeRequest::new(key) };
    let txn = TxnRequest::new().when(condition.compare(key)).then(request).otherwise(output);
    let reply = session.run(client.txn(txn))?;
    let answer = reply.responses.first().and_then(|first| first.response.clone());
    if reply.succeeded {
        return Ok((answer, reply.header));
    }
    Err(Error::with(Exit::Conflict, conflict(key, condition, &reply))
        .with_kind(ErrorKind::ConditionFailed))
}

fn conflict(key: &[u8], condition: &Condition, reply: &TxnResponse) -> String {
    let found = match reply.responses.first().and_then(|first| first.response.as_ref()) {
        Some(Response::ResponseRange(range)) => range.kvs.first(),
        _ => None,
    };
    let verb = if matches!(condition, Condition::Value(_)) { "has another value" } else { "is" };
    let found = match found {
        Some(pair) => format!("{verb} at revision {}, version {}", pair.mod_revision, pair.version),
        None => "is absent".to_owned(),
    };
    format!("conflict: expected {} to be {}, but it {found}", quoted(key), condition.wanted())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::{RangeResponse, ResponseOp};
    use crate::pb::mvccpb::KeyValue;

    #[test]
    fn the_flags_exclude_each_other() {
        let of = |revision, absent, value: Option<&'static str>| {
            Condition::of(revision, absent, value.map(Bytes::from)).map_err(|f| format!("{f:?}"))
        };
        assert_eq!(of(None, false, None), Ok(None));
        assert_eq!(of(Some(0), false, None), Ok(Some(Condition::Revision(0))));
        assert_eq!(of(None, true, None), Ok(Some(Condition::Absent)));
        assert!(of(Some(1), true, None).unwrap_err().contains("cannot be used together"));
        assert!(of(None, true, Some("v")).unwrap_err().contains("cannot be used together"));
        assert!(of(Some(-1), false, None).unwrap_err().contains("--if-rev -1"));
    }

    #[test]
    fn conflict_describes_the_current_state() {
        let reply = |pairs: Vec<KeyValue>| TxnResponse {
            responses: vec![ResponseOp {
                response: Some(Response::ResponseRange(RangeResponse {
                    kvs: pairs,
                    ..Default::default()
                })),
            }],
            ..Default::default()
        };
        let pair = KeyValue { mod_revision: 7, version: 3, ..Default::default() };
        assert_eq!(
            conflict(b"k", &Condition::Revision(0), &reply(vec![pair.clone()])),
            "conflict: expected \"k\" to be absent, but it is at revision 7, version 3"
        );
        assert_eq!(
            conflict(b"k", &Condition::Value("v".into()), &reply(vec![pair.clone()])),
            "conflict: expected \"k\" to be equal to \"v\", but it has another value at \
             revision 7, version 3"
        );
        assert_eq!(
            conflict(b"k", &Condition::Revision(5), &reply(vec![pair])),
            "conflict: expected \"k\" to be at revision 5, but it is at revision 7, version 3"
        );
        assert_eq!(
            conflict(b"k\n", &Condition::Value("v".into()), &reply(Vec::new())),
            "conflict: expected \"k\\n\" to be equal to \"v\", but it is absent"
        );
    }
}
