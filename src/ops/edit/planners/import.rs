//! Plans the changes that write a key file to a cluster.
//!
//! A plan omits the keys that already match, so running an interrupted import again completes it.

use tokio::runtime::Runtime;

use super::cover::Cover;
use super::states::{States, batches_of};
use crate::client::Client;
use crate::keys::analysis::{
    Fetch, KeyScope, KeySelector, KeySource, NO_PROGRESS, OnProgress, join,
};
use crate::keys::key_file::seed::KeyFile;
use crate::ops::analysis;
use crate::ops::edit::write::next_batch;
use crate::ops::edit::{
    EditAction, EditError, EditPlan, EditSummary, EditWriter, KeyEdit, PlanCoverage, Review,
};
use crate::pb::mvccpb::KeyValue;

#[derive(Clone, Copy)]
pub(crate) struct Import<'a> {
    pub(crate) file: &'a KeyFile,
    /// The keys of the file to import.
    pub(crate) selector: &'a KeySelector,
    pub(crate) overwrite: bool,
    /// Imports every key without its lease.
    pub(crate) ignore_leases: bool,
}

pub(crate) struct Prune {
    pub(crate) plan: EditPlan,
    pub(crate) coverage: PlanCoverage,
}

impl Import<'_> {
    /// Returns a short selection that has every key to import, and that the user may read.
    pub(crate) fn cover(
        &self,
        client: &Client,
        runtime: &Runtime,
    ) -> Result<KeySelector, EditError> {
        let mut may_read = |prefix: &[u8]| {
            runtime.block_on(analysis::may_read(client, &KeyScope::Prefix(prefix.to_vec())))
        };
        let mut cover = Cover::default();
        for pair in self.file.pairs() {
            let key = pair?.key;
            if self.selector.contains(&key) {
                cover.add(&key, &mut may_read)?;
            }
        }
        let selector = cover.into_selector().under(self.selector.root().clone());
        Ok(selector.matching(self.selector.patterns().clone()))
    }

    /// Compares the keys of the file with the cluster. It reads no other key of the selection.
    pub(crate) fn plan(
        &self,
        review: Review<'_>,
        progress: OnProgress<'_>,
    ) -> Result<EditPlan, EditError> {
        let pairs = self.file.pairs().zip(1..).filter_map(|(pair, done)| {
            progress(done, self.file.key_count());
            pair.map(|pair| self.selector.contains(&pair.key).then_some(pair)).transpose()
        });
        self.compare(&mut pairs.map(|pair| Ok(pair?)), review)
    }

    /// Like [`Import::plan`], but also deletes the selected keys that the file lacks.
    pub(crate) fn plan_prune(
        &self,
        cluster: &dyn KeySource,
        mut review: Review<'_>,
        progress: OnProgress<'_>,
    ) -> Result<Prune, EditError> {
        let wanted = self.file.scan(self.selector, Fetch::Values, progress)?;
        let current = cluster.scan(self.selector, Fetch::Values, NO_PROGRESS)?;
        let mut coverage = PlanCoverage::new(self.selector);
        for batch in batches_of(join(wanted, current)) {
            let batch = batch?;
            self.read_ahead(&batch, &mut review)?;
            for states in batch {
                match states {
                    [Some(wanted), current] => {
                        coverage.record_wanted(&wanted.key);
                        self.add(&wanted, current.as_ref(), &mut review)?;
                    }
                    [None, Some(current)] => {
                        if !review.spares(&current) {
                            coverage.record_deletion(&current.key);
                        }
                        review.add(KeyEdit::delete(&current), Some(&current), None)?;
                    }
                    [None, None] => {}
                }
            }
        }
        Ok(Prune { plan: review.finish()?, coverage })
    }

    /// Plans the rejected changes again, because another client changed their keys or because a
    /// short lease expired during the import. It leaves out the changes that are too large.
    pub(crate) fn plan_retry(
        &self,
        rejected: &EditPlan,
        review: Review<'_>,
    ) -> Result<EditPlan, EditError> {
        let mut pairs = rejected.changes()?.filter_map(|change| match change {
            Ok(change) if change.action() == EditAction::TooLarge => None,
            Ok(KeyEdit { key, value, lease, .. }) => {
                Some(Ok(KeyValue { key, value, lease, ..KeyValue::default() }))
            }
            Err(error) => Some(Err(error.into())),
        });
        self.compare(&mut pairs, review)
    }

    /// Writes the values that are too large for a transaction with plain puts, which are slightly
    /// smaller. Requires `overwrite`, because a put cannot check for a concurrent write.
    pub(crate) async fn put_oversized(
        &self,
        writer: &mut EditWriter<'_>,
        rejected: &EditPlan,
        summary: &mut EditSummary,
    ) -> Result<(), EditError> {
        for change in rejected.changes()? {
            let mut change = change?;
            if change.action() != EditAction::TooLarge || writer.is_stopped() {
                continue;
            }
            let too_large =
                EditError::TooLarge { key: change.key.clone(), bytes: change.value.len() };
            if !self.overwrite {
                return Err(too_large);
            }
            if let Err(error) = writer.put_unchecked(&change).await {
                return Err(if error.is_request_too_large() { too_large } else { error.into() });
            }
            change.set_action(if change.revision == 0 {
                EditAction::Create
            } else {
                EditAction::Overwrite
            });
            summary.count(&change);
        }
        Ok(())
    }

    fn compare(
        &self,
        pairs: &mut dyn Iterator<Item = Result<KeyValue, EditError>>,
        mut review: Review<'_>,
    ) -> Result<EditPlan, EditError> {
        let mut reader = EditWriter::new(review.survey.client);
        loop {
            let batch = next_batch(pairs, |pair| pair.key.len() + pair.value.len())?;
            if batch.is_empty() {
                return review.finish();
            }
            let keys = batch.iter().map(|pair| pair.key.clone()).collect();
            let current = review.survey.runtime.block_on(reader.read(keys))?;
            let batch = Vec::from_iter(batch.into_iter().map(Some).zip(current).map(States::from));
            self.read_ahead(&batch, &mut review)?;
            for states in &batch {
                if let [Some(wanted), current] = states {
                    self.add(wanted, current.as_ref(), &mut review)?;
                }
            }
        }
    }

    /// Looks up the leases that [`Import::add`] needs for a batch, concurrently.
    fn read_ahead(&self, batch: &[States], review: &mut Review<'_>) -> Result<(), EditError> {
        let leased = batch.iter().filter_map(|[wanted, current]| {
            let wanted = wanted.as_ref().filter(|it| it.lease != 0 && !self.ignore_leases)?;
            Some((wanted, current))
        });
        if matches!(self.file, KeyFile::Get(_)) {
            return Ok(review.survey.read_leases(leased.map(|(wanted, _)| wanted.lease))?);
        }
        // A key that has a lease in the cluster is on a live lease, whatever the new one is.
        let new = leased.filter(|(_, current)| current.as_ref().is_none_or(|it| it.lease == 0));
        Ok(review.read_ahead(&Vec::from_iter(new.map(|(wanted, _)| wanted)))?)
    }

    fn add(
        &self,
        wanted: &KeyValue,
        current: Option<&KeyValue>,
        review: &mut Review<'_>,
    ) -> Result<(), EditError> {
        let lease = if self.ignore_leases { 0 } else { wanted.lease };
        let mut change = KeyEdit::put(wanted.key.clone(), wanted.value.clone(), lease, current);
        // The import can grant a lease only if the file has its TTL. The output of `get` has no
        // TTLs, so its leases must still exist in the cluster.
        let has_lease = lease == 0
            || match self.file {
                KeyFile::Get(_) => review.survey.has_lease(lease)?,
                file => file.ttl(lease).is_some(),
            };
        if !has_lease {
            change.set_action(EditAction::Expired);
        } else if change.action() == EditAction::Overwrite && !self.overwrite {
            change.set_action(EditAction::Exists);
        }
        review.add(change, current, Some(wanted))
    }
}
