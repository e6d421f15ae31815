//! etcd's `request stats` line. The message, the fields and their values are those of etcd 3.7.

use std::time::SystemTime;

use bytes::Bytes;
use prost::Message;

use super::{etcd_text, replies};
use crate::base::calendar::Timestamp;
use crate::base::go::flags::GoDuration;
use crate::pb::etcdserverpb::TxnRequest;
use crate::pb::nested::Deep;
use crate::server::grpc::CallOutcome;

#[derive(Debug, Default)]
struct Stats {
    request_count: i64,
    request_size: i64,
    response_count: i64,
    response_size: i64,
    content: String,
}

/// Logs a unary call. As in etcd, a slow call is a warning only if the debug level is off.
///
/// `request` is `None` unless a handler of the KV service ran. `reply` is `None` after an error.
pub(crate) fn log(
    call: &CallOutcome,
    is_slow: bool,
    request: Option<&Bytes>,
    reply: Option<&[u8]>,
) {
    let is_debug = tracing::enabled!(tracing::Level::DEBUG);
    if !is_debug && !is_slow {
        return;
    }
    let stats = request.and_then(|request| measure(call, request, reply)).unwrap_or(Stats {
        request_count: -1,
        request_size: -1,
        response_count: -1,
        response_size: -1,
        content: String::new(),
    });
    let start = Timestamp::from(SystemTime::now() - call.took);
    let took = GoDuration::from(call.took);
    macro_rules! log {
        ($level:ident) => {
            tracing::$level!(
                "start time" = start.to_rfc3339_micros(),
                "time spent" = %took,
                // Go prints `@` for the client of a Unix socket.
                "remote" = call.peer.map_or_else(|| "@".to_owned(), |peer| peer.to_string()),
                "response type" = call.method,
                "request count" = stats.request_count,
                "request size" = stats.request_size,
                "response count" = stats.response_count,
                "response size" = stats.response_size,
                "request content" = stats.content,
                "request stats"
            )
        };
    }
    if is_debug { log!(debug) } else { log!(warn) }
}

/// Returns `None` for a method whose requests etcd does not describe.
fn measure(call: &CallOutcome, request: &Bytes, reply: Option<&[u8]>) -> Option<Stats> {
    let mut stats = match call.method.strip_prefix("/etcdserverpb.KV/")? {
        "Range" => Stats {
            response_count: reply.map_or(0, replies::range_count),
            ..describe(request, etcd_text::range)?
        },
        "Put" => Stats { request_count: 1, ..describe(request, etcd_text::put)? },
        "DeleteRange" => Stats {
            response_count: reply.map_or(0, replies::deleted),
            ..describe(request, etcd_text::delete)?
        },
        "Txn" => {
            // etcd describes only a transaction that has a reply, and measures the branch that ran.
            let Some(reply) = reply else { return Some(Stats::default()) };
            let Deep(txn) = Deep::<TxnRequest>::decode(request.clone()).ok()?;
            let branch = if replies::succeeded(reply) { &txn.success } else { &txn.failure };
            Stats {
                request_count: signed(branch.len()),
                request_size: signed(branch.iter().map(Message::encoded_len).sum()),
                content: etcd_text::txn(&txn),
                ..Stats::default()
            }
        }
        _ => return None,
    };
    stats.response_size = call.traffic.sent.1.cast_signed();
    Some(stats)
}

fn describe<Q: Message + Default>(request: &Bytes, text: fn(&Q) -> String) -> Option<Stats> {
    let request = Q::decode(request.clone()).ok()?;
    let request_size = signed(request.encoded_len());
    Some(Stats { request_size, content: text(&request), ..Stats::default() })
}

fn signed(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}
