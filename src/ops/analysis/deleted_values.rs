//! Reads the values that deleted keys had.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use bytes::Bytes;
use tokio::runtime::Runtime;

use crate::client::{Client, Error, Pipeline};
use crate::keys::analysis::{KeyDeletion, PastValue, SourceError};
use crate::pb::errors;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

/// The most earlier values of one key that are read before the caller asks for them. Kubernetes
/// writes a Pod a few times while it terminates.
const READ_AHEAD: usize = 8;

/// Returns a key as it was before `revision`.
pub(super) async fn pair_before(
    client: &Client,
    key: Bytes,
    revision: i64,
) -> Result<Option<KeyValue>, Error> {
    let request = RangeRequest { key, revision: revision - 1, ..RangeRequest::default() };
    Ok(client.range(request).await?.kvs.pop())
}

pub(super) struct DeletedValues<'a> {
    client: &'a Client,
    runtime: &'a Runtime,
    pipeline: Pipeline,
}

impl<'a> DeletedValues<'a> {
    pub(super) fn new(client: &'a Client, runtime: &'a Runtime) -> Rc<Self> {
        Rc::new(Self { client, runtime, pipeline: Pipeline::eager() })
    }

    /// Reads the last value of each key, which comes with the revision of its deletion.
    pub(super) fn read_batch(
        self: &Rc<Self>,
        batch: &[(Bytes, i64)],
    ) -> Result<Vec<KeyDeletion<'a>>, Error> {
        let read =
            |(key, revision): &(Bytes, i64)| pair_before(self.client, key.clone(), *revision);
        let values = self.runtime.block_on(self.pipeline.call_each(batch, read))?;
        let chains = Rc::new(RefCell::new(Vec::new()));
        let mut deletions = Vec::new();
        for (last, (_, revision)) in values.into_iter().zip(batch) {
            let Some(last) = last else { continue };
            chains.borrow_mut().push(Chain { next: successor(&last), values: VecDeque::new() });
            let this = Rc::clone(self);
            let chains = Rc::clone(&chains);
            let index = deletions.len();
            let next = move || this.take_earlier(&mut chains.borrow_mut()[index..]).transpose();
            deletions.push(KeyDeletion {
                last: PastValue::stored(last),
                deleted_revision: Some(*revision),
                earlier: Box::new(std::iter::from_fn(next)),
            });
        }
        Ok(deletions)
    }

    /// Returns the next value of the first chain.
    ///
    /// A caller that needs an earlier value of one key usually needs it for the next keys too, as
    /// in a deleted namespace. Each read therefore also extends the other chains.
    fn take_earlier(&self, chains: &mut [Chain]) -> Result<Option<PastValue>, SourceError> {
        if chains[0].values.is_empty() && chains[0].next.is_some() {
            let short = chains.iter_mut().filter(|chain| chain.values.len() < READ_AHEAD);
            self.runtime.block_on(self.pipeline.call_each(short, |it| it.extend(self.client)))?;
        }
        Ok(chains[0].values.pop_front().map(PastValue::stored))
    }
}

/// The earlier values of one key, newest first.
struct Chain {
    /// The key and the mod revision of the oldest value that was read, unless it is the first.
    next: Option<(Bytes, i64)>,
    /// The values that the caller has not taken yet.
    values: VecDeque<KeyValue>,
}

impl Chain {
    async fn extend(&mut self, client: &Client) -> Result<(), Error> {
        let Some((key, revision)) = self.next.clone() else { return Ok(()) };
        let pair = match pair_before(client, key, revision).await {
            Err(error) if error.is(errors::COMPACTED) => None,
            reply => reply?,
        };
        self.next = pair.as_ref().and_then(successor);
        self.values.extend(pair);
        Ok(())
    }
}

/// Returns the key and the mod revision of a value that replaced another.
fn successor(pair: &KeyValue) -> Option<(Bytes, i64)> {
    (pair.version > 1).then(|| (pair.key.clone(), pair.mod_revision))
}
