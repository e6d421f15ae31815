//! Checks that an entry holds a request or a membership change that etcd can apply.

use super::{Fault, UnsupportedRequest};
use crate::format::wal::{ConfChange, ConfChangeType, Entry, EntryKind};
use crate::pb::fields;
use crate::pb::wire::{self, Wire};

impl Entry<'_> {
    /// Returns the reason why etcd cannot apply this entry, if there is one.
    pub(crate) fn content_fault(&self) -> Option<Fault> {
        let index = self.index;
        let kind = self.kind;
        let data = self.data();
        let request = || Fault::Request { entry: index, kind, bytes: data.len() };
        match kind {
            EntryKind::Normal if self.plain_put().is_some() => None,
            EntryKind::Normal => {
                // etcd falls back to a v2 request if the data is not a v3 request.
                if wire::check(&fields::ETCDSERVERPB_INTERNALRAFTREQUEST, data).is_ok() {
                    return why_unsupported(data).map(|why| Fault::Unserved { entry: index, why });
                }
                wire::check(&fields::ETCDSERVERPB_REQUEST, data).is_err().then(request)
            }
            EntryKind::ConfChange => match ConfChange::decode(data) {
                Ok(change) => context(index, &change),
                Err(_) => Some(request()),
            },
            EntryKind::ConfChangeV2 | EntryKind::Unknown(_) => {
                Some(Fault::EntryType { entry: index, kind })
            }
        }
    }
}

/// Returns why etcd would panic on the request in `data`, if it would. `data` must be decodable.
///
/// The empty entry that a new leader writes is valid, and so is a v2 request without a header.
fn why_unsupported(data: &[u8]) -> Option<UnsupportedRequest> {
    let message = &fields::ETCDSERVERPB_INTERNALRAFTREQUEST;
    let mut has_operation = false;
    let mut v2 = false;
    let mut has_id = false;
    let mut unknown = None;
    let mut wire = Wire::new(data);
    while let Ok(Some(tag)) = wire.tag() {
        match message.field(tag.number).map(|(_, field)| field.name) {
            None => unknown = unknown.or(Some(tag.number)),
            Some("header") => has_id = true,
            Some("ID") => {
                has_id |= wire.number(tag).is_ok_and(|id| id != 0);
                continue;
            }
            Some(name) => {
                has_operation = true;
                v2 |= name == "v2";
            }
        }
        wire.skip(tag).ok()?;
    }
    if data.is_empty() || v2 {
        return None;
    }
    if !has_operation {
        return Some(UnsupportedRequest::Nothing { unknown });
    }
    if !has_id {
        return Some(UnsupportedRequest::NoHeader);
    }
    None
}

/// Checks the member JSON in a membership change, except in a removal, where etcd ignores it.
fn context(entry: u64, change: &ConfChange<'_>) -> Option<Fault> {
    if !matches!(
        change.kind,
        ConfChangeType::AddNode | ConfChangeType::AddLearnerNode | ConfChangeType::UpdateNode
    ) {
        return None;
    }
    let bytes = change.context.len();
    let sentence = match serde_json::from_slice::<serde::de::IgnoredAny>(change.context) {
        Err(error) => error.to_string(),
        Ok(_) if change.context.trim_ascii_start().first() != Some(&b'{') => {
            "not an object".to_owned()
        }
        Ok(_) => return None,
    };
    Some(Fault::Context { entry, bytes, sentence })
}
