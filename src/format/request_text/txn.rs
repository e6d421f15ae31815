//! Describes a transaction: `if [mod("a") = 3] then [Put "a" value_size=1; Range "b"]`.

use super::{Describe, RequestWords, reply};
use crate::base::text::count;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{Compare, RequestOp, TxnRequest};

/// Beyond this length, comparisons and operations are only counted. This also bounds the nesting.
const MAX_TEXT_BYTES: usize = 4096;

/// `TxnResponse.responses`.
const RESPONSES: u32 = 3;
/// `ResponseOp.response_range`.
const RANGE_RESPONSE: u32 = 1;
/// `ResponseOp.response_txn`.
const NESTED_RESPONSE: u32 = 4;

/// Shows the branch that `reply` reports. Without a reply, it shows both.
pub(crate) fn describe<'a>(
    words: &'a mut RequestWords,
    request: &TxnRequest,
    reply: Option<&[u8]>,
) -> &'a mut RequestWords {
    list(words, "if", &request.compare, comparison);
    for (name, branch, when) in
        [("then", &request.success, true), ("else", &request.failure, false)]
    {
        if reply.is_none_or(|reply| reply::succeeded(reply) == when) {
            let mut responses = reply::parts(reply.unwrap_or_default(), RESPONSES);
            list(words, name, branch, |words, op| operation(words, op, responses.next()));
        }
    }
    // No single key stands for a transaction.
    words.keys = None;
    words
}

fn list<T>(
    words: &mut RequestWords,
    name: &str,
    items: &[T],
    mut show: impl FnMut(&mut RequestWords, &T),
) {
    words.word(name).word('[');
    for (index, item) in items.iter().enumerate() {
        if index > 0 {
            words.append(';');
        }
        if words.text.len() > MAX_TEXT_BYTES {
            words.word(format_args!("{} more", items.len() - index));
            break;
        }
        show(words, item);
    }
    words.append(']');
}

/// Uses the names of `etcdctl txn`. As in the store, an operand of another target counts as zero.
fn comparison(words: &mut RequestWords, compare: &Compare) {
    let target = match compare.target() {
        CompareTarget::Version => "version(",
        CompareTarget::Create => "create(",
        CompareTarget::Mod => "mod(",
        CompareTarget::Value => "value(",
        CompareTarget::Lease => "lease(",
    };
    let operator = match compare.result() {
        CompareResult::Equal => "=",
        CompareResult::NotEqual => "!=",
        CompareResult::Greater => ">",
        CompareResult::Less => "<",
    };
    words.word(target).range(&compare.key, &compare.range_end).append(')').word(operator);
    match (compare.target(), &compare.target_union) {
        (CompareTarget::Version, Some(TargetUnion::Version(number)))
        | (CompareTarget::Create, Some(TargetUnion::CreateRevision(number)))
        | (CompareTarget::Mod, Some(TargetUnion::ModRevision(number))) => words.word(number),
        (CompareTarget::Lease, Some(TargetUnion::Lease(id))) => {
            words.word(format_args!("{id:016x}"))
        }
        (CompareTarget::Value, Some(TargetUnion::Value(value))) => {
            words.word(format_args!("({})", count(value.len() as u64, "byte")))
        }
        (CompareTarget::Value, _) => words.word("(0 bytes)"),
        _ => words.word(0),
    };
}

fn operation(words: &mut RequestWords, op: &RequestOp, response: Option<&[u8]>) {
    match &op.request {
        Some(Request::RequestRange(range)) => {
            range.describe(words.word("Range"));
            match response.map(|response| reply::part(response, RANGE_RESPONSE)) {
                Some(result) => words.field("count", reply::range_count(result)),
                None => words,
            }
        }
        Some(Request::RequestPut(put)) => put.describe(words.word("Put")),
        Some(Request::RequestDeleteRange(delete)) => delete.describe(words.word("DeleteRange")),
        Some(Request::RequestTxn(nested)) => {
            let reply = response.map(|response| reply::part(response, NESTED_RESPONSE));
            describe(words.word("Txn"), nested, reply)
        }
        None => words.word("empty"),
    };
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::PutRequest;

    #[test]
    fn large_transaction_is_cut() {
        let put = PutRequest::new([b'k'; 100], "v");
        let wide = (0..128).fold(TxnRequest::new(), |txn, _| txn.then(put.clone()));
        let nest = |txn| RequestOp { request: Some(Request::RequestTxn(txn)) };
        let deep = (0..100).fold(wide.clone(), |txn, _| wide.clone().otherwise(nest(txn)));
        for request in [wide, deep] {
            let mut words = RequestWords::default();
            describe(&mut words, &request, None);
            assert!(words.text.len() < MAX_TEXT_BYTES + 200, "{}", words.text);
            assert!(words.text.contains("value_size=1; 94 more]"), "{}", words.text);
        }
    }
}
