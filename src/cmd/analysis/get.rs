//! Answers a `get` from a [`KeySource`], for a selection that one range request cannot express.

use std::io::{self, IsTerminal, Write};
use std::slice;

use bytes::Bytes;

use super::KubernetesPrinter;
use super::deleted::{DeletedView, has_exact_keys, warn_compacted};
use crate::cmd::output::{OutputOptions, RangeWriter, ShowError, write_count, write_note};
use crate::cmd::selection::SelectionCoverage;
use crate::inspect::analysis::{DeletedKey, DeletedKeys, arrange};
use crate::inspect::{GetRequest, Order, SortBy};
use crate::keys::analysis::{
    Fetch, KeySelector, KeySource, NO_PROGRESS, SourceError, SourceStream, sort_and_limit,
};
use crate::pb::etcdserverpb::ResponseHeader;
use crate::pb::mvccpb::KeyValue;

/// The error of `get --strict`.
pub(crate) const NO_KEY: &str = "no key matches";

/// A read of the keys that are in both `selector` and `request`.
pub(crate) struct Get<'a> {
    pub(crate) selector: &'a KeySelector,
    pub(crate) request: &'a GetRequest,
    pub(crate) header: ResponseHeader,
    pub(crate) output: OutputOptions,
    pub(crate) printer: Option<&'a KubernetesPrinter>,
}

impl Get<'_> {
    /// Prints the live keys. Returns whether any was found, and every exact key.
    ///
    /// As in etcd, the count includes the keys that the limit and the revision filters remove.
    pub(crate) fn write_live(
        &self,
        source: &dyn KeySource,
        out: &mut dyn Write,
    ) -> Result<bool, SourceError> {
        let request = self.request;
        let needs_values =
            !request.count_only && (!request.keys_only || request.sort_by == SortBy::Value);
        let fetch = if needs_values { Fetch::Values } else { Fetch::Keys };
        let coverage = SelectionCoverage::new(self.selector);
        let descending = request.order == Order::Descending;
        let is_sorted = descending || request.sort_by != SortBy::Key;
        let limit = if request.limit > 0 { request.limit } else { i64::MAX };
        let pairs = source.scan(self.selector, fetch, NO_PROGRESS)?;
        let mut writer = if request.count_only || self.printer.is_some() {
            None
        } else {
            Some(RangeWriter::begin(self.output, Some(&self.header), out)?)
        };
        let mut count = 0;
        let mut passed = 0;
        let mut named = 0;
        let mut pairs: SourceStream<'_, KeyValue> = Box::new(pairs.filter(|pair| {
            let Ok(pair) = pair else { return true };
            if !request.keys.contain(&pair.key) {
                return false;
            }
            coverage.add(&pair.key);
            count += 1;
            if self.selector.names(&pair.key) {
                named += 1;
            }
            let passes = request.created.contains(pair.create_revision)
                && request.modified.contains(pair.mod_revision);
            if passes {
                passed += 1;
            }
            passes && (is_sorted || passed <= limit)
        }));
        if is_sorted {
            let mut all: Vec<_> = pairs.collect::<Result<_, _>>()?;
            sort_and_limit(&mut all, descending, limit, |a, b| match request.sort_by {
                SortBy::Key => a.key.cmp(&b.key),
                SortBy::Version => a.version.cmp(&b.version),
                SortBy::Create => a.create_revision.cmp(&b.create_revision),
                SortBy::Modified => a.mod_revision.cmp(&b.mod_revision),
                SortBy::Value => a.value.cmp(&b.value),
            });
            pairs = Box::new(all.into_iter().map(Ok));
        }
        self.write_pairs(pairs, writer.as_mut(), out)?;
        if let Some(writer) = writer {
            writer.end(passed > limit, count, out)?;
        } else if request.count_only {
            write_count(count, Some(&self.header), &self.output, out)?;
        }
        out.flush()?;
        // As with etcdctl, a script gets no message about a single missing key.
        let exact_keys = self.selector.exact_keys().len();
        let names_several = exact_keys > 1 || (exact_keys > named && count > 0);
        if names_several || self.selector.objects().is_set() || io::stdout().is_terminal() {
            coverage.warn();
        }
        let has_keys = if request.count_only { count > 0 } else { passed > 0 };
        Ok(has_keys && named == exact_keys)
    }

    /// Reads all pairs, and prints them with `writer` or the Kubernetes printer, if there is one.
    fn write_pairs(
        &self,
        pairs: SourceStream<'_, KeyValue>,
        writer: Option<&mut RangeWriter>,
        out: &mut dyn Write,
    ) -> Result<(), SourceError> {
        let GetRequest { keys_only, count_only, .. } = *self.request;
        let mut pairs = pairs.map(|pair| match pair {
            Ok(pair) if keys_only => Ok(KeyValue { value: Bytes::new(), ..pair }),
            other => other,
        });
        match (writer, self.printer) {
            (Some(writer), _) => {
                pairs.try_for_each(|pair| Ok(writer.pairs(slice::from_ref(&pair?), out)?))
            }
            (None, Some(printer)) if !count_only => printer.write_pairs(pairs, out),
            (None, _) => pairs.try_for_each(|pair| pair.map(drop)),
        }
    }

    /// Prints the deleted keys. Returns whether any was found, and every exact key.
    pub(crate) fn write_deleted(
        &self,
        source: &dyn KeySource,
        out: &mut dyn Write,
    ) -> Result<bool, SourceError> {
        let Self { request, printer, .. } = *self;
        let deletions = source.deleted(self.selector, NO_PROGRESS)?;
        let mut pairs = Vec::new();
        let mut keys = Vec::new();
        for deletion in deletions.keys {
            let deletion = deletion?;
            if request.keys.contain(&deletion.last.pair.key) {
                keys.push(DeletedKey {
                    last_value: pairs.len(),
                    deleted_revision: deletion.deleted_revision,
                    outcome_unknown: false,
                });
                pairs.push(deletion.last.pair);
            }
        }
        let has_exact_keys = has_exact_keys(self.selector, pairs.iter().map(|pair| &pair.key[..]));
        let compacted = deletions.compacted;
        let all = DeletedKeys { count: keys.len(), keys, more: false, compacted };
        let load = &|index: &usize| io::Result::Ok(pairs[*index].clone());
        let found = arrange(all, request, load)?;
        warn_compacted(&found, 0);
        if found.count == 0 {
            write_note(
                "found no deleted keys; those deleted before the last compaction need a backup",
            );
        }
        let view = DeletedView { revision: self.header.revision, load, request, found, printer };
        match self.output.show(&view, out) {
            Ok(()) => Ok(view.has_keys() && has_exact_keys),
            Err(ShowError::Io(error)) => Err(error.into()),
            Err(error) => Err(SourceError::other(error.to_string())),
        }
    }
}
