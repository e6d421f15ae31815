//! Describes a reply for the request log.

use crate::format::request_text::RequestWords;
pub(super) use crate::format::request_text::reply::*;

/// Describes the reply to a unary call or a keepalive. The numbers are those of `proto/`.
pub(super) fn describe(words: &mut RequestWords, method: &str, reply: &[u8]) {
    match method {
        "Range" => words.field("count", range_count(reply)).flag("more", integer(reply, 3) != 0),
        "DeleteRange" => words.field("deleted", deleted(reply)),
        "Txn" => words.field("succeeded", succeeded(reply)),
        "LeaseGrant" => words.lease(integer(reply, 2)).field("ttl", integer(reply, 3)),
        "LeaseKeepAlive" | "LeaseTimeToLive" => words.field("ttl", integer(reply, 3)),
        "Lock" => words.name("key", part(reply, 2)),
        "Campaign" => words.name("key", part(part(reply, 2), 2)),
        "Leader" => words.name("key", part(part(reply, 2), 1)),
        _ => words,
    };
}
