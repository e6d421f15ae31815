//! Decodes the Kubernetes objects that a WAL entry writes, for `--k8s`.

use prost::Message;
use serde_json::Value;

use super::args::Options;
use crate::cmd::analysis::KubernetesPrinter;
use crate::cmd::dump_db::kubernetes::append;
use crate::inspect::logs::Entry;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{PutRequest, TxnRequest};

/// Appends an entry's line with `write_line`, masking its secrets and moving decoded values to a list at its end.
pub(super) fn write_entry(
    options: &Options,
    entry: &Entry<'_>,
    out: &mut Vec<u8>,
    write_line: impl FnOnce(&Entry<'_>, &mut Vec<u8>),
) {
    let split = options.kubernetes.as_ref().and_then(|printer| split_entry(printer, entry));
    let Some((request, objects)) = split else {
        return options.with_masked(entry, |entry| write_line(entry, out));
    };
    write_line(&Entry { data: Some(&request), ..*entry }, out);
    append(out, options.format.is_json(), "objects", &objects);
}

/// Returns the request without its Kubernetes values, and those values as objects.
fn split_entry(printer: &KubernetesPrinter, entry: &Entry<'_>) -> Option<(Vec<u8>, Value)> {
    let mut request = entry.request()?;
    let mut objects = Vec::new();
    let mut take = |put: &mut PutRequest| {
        if let Some(object) = printer.object(&put.key, &put.value, 0) {
            objects.push(object);
            put.value.clear();
        }
    };
    if let Some(put) = &mut request.put {
        take(put);
    }
    if let Some(txn) = &mut request.txn {
        for_each_put(txn, &mut take);
    }
    if objects.is_empty() {
        return None;
    }
    Some((request.encode_to_vec(), objects.into()))
}

/// The decoder limits how deeply transactions nest.
fn for_each_put(txn: &mut TxnRequest, visit: &mut dyn FnMut(&mut PutRequest)) {
    for operation in txn.success.iter_mut().chain(&mut txn.failure) {
        match &mut operation.request {
            Some(Request::RequestPut(put)) => visit(put),
            Some(Request::RequestTxn(nested)) => for_each_put(nested, visit),
            _ => {}
        }
    }
}
