//! Finds the transactions of the earlier runs of a resumed change, so that its undo can name them.
//!
//! etcd does not record who wrote a revision. A revision after the cutoff counts as part of the
//! change if it did what the change would have done. One key of it can show that, because a
//! revision belongs to one client.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::Cutoff;
use crate::client::{Client, Error};
use crate::ops::edit::{CopyOptions, EditAction, EditWriter, KeyEdit, RevisionSet};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

/// What a change does, apart from putting the values of its plan.
#[derive(Clone, Copy)]
pub(crate) enum Goal<'a> {
    Puts,
    /// It deletes the selected keys that the function accepts, unless the plan has a value for them.
    Deletes(&'a dyn Fn(&[u8]) -> bool),
    Copies(CopyOptions<'a>),
}

impl Goal<'_> {
    fn deletes(&self, key: &[u8]) -> bool {
        match self {
            Self::Puts => false,
            Self::Deletes(accepts) => accepts(key),
            Self::Copies(options) => options.delete_sources && options.has_source(key),
        }
    }
}

/// What a plan has seen of the revisions after its cutoff.
#[derive(Debug, Default)]
pub(crate) struct Traces {
    /// The revisions that gave a key the value that the plan has for it.
    matching: BTreeSet<i64>,
    /// The revisions that deleted a key for which the plan has a value.
    foreign: BTreeSet<i64>,
    /// One key of each revision that wrote a destination of `cp`, whose source may have changed.
    destinations: BTreeMap<i64, Bytes>,
}

/// A revision is part of the change if `original` was unchanged since the cutoff at `read_at`, and
/// if the revision gave `copy` its value.
struct Claim {
    revision: i64,
    original: Bytes,
    read_at: i64,
    copy: Option<Bytes>,
}

impl Traces {
    /// Notes a change that has a value for its key.
    pub(super) fn add_put(&mut self, change: &KeyEdit, cutoff: &Cutoff) {
        if change.action() == EditAction::Keep
            && !change.writes()
            && change.revision > cutoff.revision
        {
            self.matching.insert(change.revision);
        }
        self.foreign.extend(cutoff.deleted.as_ref().and_then(|deleted| deleted.get(&change.key)));
    }

    pub(super) fn add_destination(&mut self, pair: &KeyValue, cutoff: &Cutoff) {
        if pair.mod_revision > cutoff.revision {
            let key = || Bytes::copy_from_slice(&pair.key);
            self.destinations.entry(pair.mod_revision).or_insert_with(key);
        }
    }

    /// Returns the revisions of the earlier runs.
    pub(crate) async fn earlier_runs(
        &self,
        client: &Client,
        cutoff: &Cutoff,
        goal: Goal<'_>,
    ) -> Result<RevisionSet, Error> {
        let mut own = self.matching.clone();
        let mut reader = EditWriter::new(client);
        // The batches bound the values in memory.
        for claims in self.claims(cutoff, goal).chunks(64) {
            let read = |key: &Bytes, revision| RangeRequest { revision, ..RangeRequest::new(key) };
            let originals = claims.iter().map(|it| read(&it.original, it.read_at));
            let originals = reader.ranges(originals.collect()).await?;
            let copies = claims.iter().filter_map(|it| Some(read(it.copy.as_ref()?, it.revision)));
            let mut copies = reader.ranges(copies.collect()).await?.into_iter();
            for (claim, original) in claims.iter().zip(originals) {
                let copy = claim.copy.as_ref().map(|_| copies.next().flatten());
                let Some(original) = original else { continue };
                let is_copied =
                    copy.is_none_or(|copy| copy.is_some_and(|it| it.value == original.value));
                if original.mod_revision <= cutoff.revision && is_copied {
                    own.insert(claim.revision);
                }
            }
        }
        Ok(own.into_iter().map(|revision| revision..=revision).collect())
    }

    fn claims(&self, cutoff: &Cutoff, goal: Goal<'_>) -> Vec<Claim> {
        let mut foreign = self.foreign.clone();
        let mut deletions = BTreeMap::<i64, &Bytes>::new();
        for (key, &revision) in cutoff.deleted.iter().flatten() {
            if !goal.deletes(key) {
                foreign.insert(revision);
            }
            deletions.entry(revision).and_modify(|first| *first = key.min(*first)).or_insert(key);
        }
        deletions.retain(|revision, _| !foreign.contains(revision));

        let options = if let Goal::Copies(options) = goal { Some(options) } else { None };
        let mut claims = Vec::new();
        for (revision, key) in deletions {
            let copy = options.map(|options| options.destination_of(key).into());
            claims.push(Claim { revision, original: key.clone(), read_at: revision - 1, copy });
        }
        for (&revision, key) in &self.destinations {
            let Some(options) = options else { break };
            let original = Bytes::from(options.source_of(key));
            if options.has_source(&original) {
                let copy = Some(key.clone());
                claims.push(Claim { revision, original, read_at: cutoff.revision, copy });
            }
        }
        claims.retain(|claim| !self.matching.contains(&claim.revision));
        claims
    }
}
