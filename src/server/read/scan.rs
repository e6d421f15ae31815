//! Scans a range in slices, so that a long range does not block other requests.
//!
//! The steps run in etcd's order: count, walk the index, filter, sort, limit, emit.

use std::ops::ControlFlow;

use super::sink::{Projection, Sink};
use crate::format::mvcc::range_order::{self, within};
use crate::format::mvcc::{NotKeyValue, Revision};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::store::{
    Counting, End, Error, KeyRange, RangeItem, RangeSummary, StoreView, WalkOutcome,
};

/// How much a scan reads before it yields.
#[derive(Debug, Clone, Copy)]
pub(super) struct Slice {
    pub(super) rows: usize,
    pub(super) bytes: usize,
}

/// The maximum and the initial number of keys whose records are fetched together.
const MAX_BATCH: usize = 256;
const FIRST_BATCH: usize = 16;

pub(super) const SLICE: Slice = Slice { rows: 1000, bytes: 256 << 10 };

pub(super) fn unreadable(row: Revision, error: &NotKeyValue) -> Error {
    Error::Row { row, reason: error.to_string() }
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum SortKey {
    Key,
    Number(i64),
    Value(Box<[u8]>),
}

#[derive(Debug, PartialEq, Eq)]
enum Stage {
    /// Counting the keys. A count at an old revision also scans the changes after that revision.
    Count,
    Walk,
    /// Emitting the sorted keys, starting at this index.
    Emit(usize),
    Done,
}

/// A resumable range scan. Each step may use any view that can still read revision `at`.
#[derive(Debug)]
pub(super) struct Scan<'q> {
    request: &'q RangeRequest,
    pub(super) at: i64,
    /// `None` if the caller needs no count.
    count: Option<Counting>,
    limit: u64,
    /// The maximum number of keys to visit. As in etcd, the request's limit applies to the walk
    /// only if there are no filters and the order is the default.
    scan_limit: u64,
    scanned: u64,
    filters: bool,
    /// The sort target and whether it is descending. `None` emits keys as they are found.
    sort: Option<(SortTarget, bool)>,
    projection: Projection,
    sorted: Vec<(SortKey, Revision, Box<[u8]>)>,
    pub(super) emitted: u64,
    pub(super) more: bool,
    /// The number of keys to fetch next. It shrinks when values are large.
    batch: usize,
    stage: Stage,
    /// The key at which the walk resumes.
    next: Vec<u8>,
    /// The last emitted key. Set this to `Some` before the scan to enable tracking.
    pub(super) last: Option<Vec<u8>>,
}

/// Returns whether the request filters by create or mod revision.
pub(crate) fn has_filters(request: &RangeRequest) -> bool {
    let bounds = [
        request.min_mod_revision,
        request.max_mod_revision,
        request.min_create_revision,
        request.max_create_revision,
    ];
    bounds != [0; 4]
}

impl<'q> Scan<'q> {
    /// Starts a scan. Fails if the revision is compacted or in the future.
    pub(super) fn begin(view: &StoreView, request: &'q RangeRequest) -> Result<Self, Error> {
        Self::new(view, request, true)
    }

    fn new(view: &StoreView, request: &'q RangeRequest, counts: bool) -> Result<Self, Error> {
        let at = view.at(request.revision)?;
        let range = KeyRange::new(&request.key, &request.range_end);
        let count = counts.then(|| Counting::begin(view, range, at));
        let limit =
            u64::try_from(request.limit).ok().filter(|limit| *limit > 0).unwrap_or(u64::MAX);
        let target = SortTarget::try_from(request.sort_target).unwrap_or(SortTarget::Key);
        let order = SortOrder::try_from(request.sort_order).unwrap_or(SortOrder::None);
        let filters = has_filters(request);
        let descending = order == SortOrder::Descend;
        let default =
            order == SortOrder::None || (order == SortOrder::Ascend && target == SortTarget::Key);
        let sort = (target != SortTarget::Key || descending).then_some((target, descending));
        let scan_limit = range_order::scan_limit(request.limit, !default || filters);
        let projection = match (request.keys_only, target) {
            (false, _) => Projection::Full,
            (true, SortTarget::Value) => Projection::WithoutValue,
            (true, _) => Projection::Key,
        };
        let stage = if counts { Stage::Count } else { Stage::Walk };
        Ok(Self {
            request,
            at,
            count,
            limit,
            scan_limit,
            scanned: 0,
            filters,
            sort,
            projection,
            sorted: Vec::new(),
            emitted: 0,
            more: false,
            batch: FIRST_BATCH,
            stage,
            next: request.key.to_vec(),
            last: None,
        })
    }

    /// Starts the scan of one RangeStream chunk, which skips the count and tracks the last key.
    pub(super) fn begin_chunk(view: &StoreView, request: &'q RangeRequest) -> Result<Self, Error> {
        Ok(Self { last: Some(Vec::new()), ..Self::new(view, request, false)? })
    }

    /// Reads about one slice. Returns whether the scan is complete.
    pub(super) fn step(
        &mut self,
        view: &StoreView,
        sink: &mut impl Sink,
        slice: Slice,
    ) -> Result<bool, Error> {
        if self.stage == Stage::Count {
            let range = KeyRange::new(&self.request.key, &self.request.range_end);
            let counted = self.count.as_mut().map_or(Ok(true), |count| count.step(view, range))?;
            if !counted {
                return Ok(false);
            }
            self.stage = if self.request.count_only { Stage::Done } else { Stage::Walk };
        }
        match self.stage {
            Stage::Count | Stage::Done => {}
            Stage::Walk => self.walk(view, sink, slice)?,
            Stage::Emit(from) => self.emit_sorted(view, sink, from, slice)?,
        }
        Ok(self.stage == Stage::Done)
    }

    /// Runs the scan to completion, and yields to other tasks between slices.
    pub(super) async fn finish(
        &mut self,
        view: &StoreView,
        sink: &mut impl Sink,
    ) -> Result<(), Error> {
        while !self.step(view, sink, SLICE)? {
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    fn walk(&mut self, view: &StoreView, sink: &mut impl Sink, slice: Slice) -> Result<(), Error> {
        let start = std::mem::take(&mut self.next);
        let end = KeyRange::new(&self.request.key, &self.request.range_end).end;
        let mut rows = 0;
        let mut bytes = 0;
        let at = self.at;
        let mut batch = Vec::new();
        let ended = view.walk(KeyRange { start: &start, end }, at, |found| {
            rows += 1;
            if self.scanned < self.scan_limit && !self.more {
                self.scanned += 1;
                if self.passes_filters(&found)? {
                    bytes += self.collect(found, &mut batch)?;
                }
            }
            let at_limit = self.scanned >= self.scan_limit || self.more;
            let full = rows >= slice.rows || bytes >= slice.bytes || batch.len() >= self.batch;
            if at_limit || full {
                self.resume_after(found.key);
                return Ok(ControlFlow::Break(()));
            }
            Ok(ControlFlow::Continue(()))
        })?;
        if !self.emit_batch(view, &batch, sink, slice.bytes)? {
            return Ok(());
        }
        let at_limit = self.scanned >= self.scan_limit || self.more;
        match ended {
            WalkOutcome::Paused(key) if !at_limit => self.next = key,
            // The closure above has already set `next`, where the walk resumes.
            WalkOutcome::Broken if end != End::One && !at_limit => {}
            _ => {
                self.next.clear();
                self.finish_walk();
            }
        }
        Ok(())
    }

    /// Emits records up to about `max` bytes. Returns whether the whole batch was emitted.
    ///
    /// After a partial batch, the walk resumes after the last emitted key.
    fn emit_batch(
        &mut self,
        view: &StoreView,
        batch: &[RangeItem<'_>],
        sink: &mut impl Sink,
        max: usize,
    ) -> Result<bool, Error> {
        let mut emitted = 0_usize;
        let mut bytes = 0;
        view.encoded_each(batch, |found, record| {
            let added = sink.record(found.modified, record, self.projection);
            bytes += added.map_err(|error| unreadable(found.modified, &error))?;
            emitted += 1;
            Ok(if bytes < max { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
        })?;
        let Some(last) = emitted.checked_sub(1).map(|last| batch[last].key) else {
            return Ok(true);
        };
        if self.emitted == 0 && !self.filters {
            let remaining = self.counted().min(self.limit).saturating_sub(emitted as u64);
            // Add 8 bytes per record for its tag and length.
            sink.reserve((remaining as usize).saturating_mul(bytes / emitted + 8));
        }
        self.emitted += emitted as u64;
        if let Some(last_key) = &mut self.last {
            last_key.clear();
            last_key.extend_from_slice(last);
        }
        if emitted == batch.len() {
            self.batch = (self.batch * 2).min(MAX_BATCH);
            return Ok(true);
        }
        self.batch = emitted;
        // The keys that were not emitted will be visited again, so they must not count as scanned.
        self.scanned = self.emitted;
        self.more = false;
        self.resume_after(last);
        Ok(false)
    }

    fn resume_after(&mut self, key: &[u8]) {
        self.next.clear();
        self.next.extend_from_slice(key);
        self.next.push(0);
    }

    fn passes_filters(&self, found: &RangeItem<'_>) -> Result<bool, Error> {
        if !self.filters {
            return Ok(true);
        }
        let request = self.request;
        if !within(found.modified.main, request.min_mod_revision, request.max_mod_revision) {
            return Ok(false);
        }
        if request.min_create_revision == 0 && request.max_create_revision == 0 {
            return Ok(true);
        }
        found.record(|record| {
            within(record.create, request.min_create_revision, request.max_create_revision)
        })
    }

    /// Adds a key to `batch`, or to `sorted` when sorting. Returns the bytes added to `sorted`.
    fn collect<'v>(
        &mut self,
        found: RangeItem<'v>,
        batch: &mut Vec<RangeItem<'v>>,
    ) -> Result<usize, Error> {
        let Some((target, _)) = self.sort else {
            if self.emitted + batch.len() as u64 >= self.limit {
                self.more = true;
            } else {
                batch.push(found);
            }
            return Ok(0);
        };
        let sort_key = match target {
            SortTarget::Key => SortKey::Key,
            SortTarget::Mod => SortKey::Number(found.modified.main),
            SortTarget::Version => SortKey::Number(found.record(|record| record.version)?),
            SortTarget::Create => SortKey::Number(found.record(|record| record.create)?),
            SortTarget::Value => SortKey::Value(found.record(|record| record.value.into())?),
        };
        let bytes = if let SortKey::Value(value) = &sort_key { value.len() } else { 0 };
        self.sorted.push((sort_key, found.modified, found.key.into()));
        Ok(bytes + found.key.len())
    }

    /// Sorts the collected keys if necessary, and moves to the next stage.
    fn finish_walk(&mut self) {
        let Some((target, descending)) = self.sort else {
            self.stage = Stage::Done;
            return;
        };
        self.more = range_order::sort_and_limit(
            &mut self.sorted,
            descending,
            self.request.limit,
            |a, b| {
                if target == SortTarget::Key { a.2.cmp(&b.2) } else { a.0.cmp(&b.0) }
            },
        );
        self.stage = Stage::Emit(0);
    }

    fn emit_sorted(
        &mut self,
        view: &StoreView,
        sink: &mut impl Sink,
        from: usize,
        slice: Slice,
    ) -> Result<(), Error> {
        let mut at = from;
        let mut bytes = 0;
        while let Some((_, row, key)) = self.sorted.get(at) {
            if at - from >= slice.rows || bytes >= slice.bytes {
                self.stage = Stage::Emit(at);
                return Ok(());
            }
            let projection = self.projection;
            let emitted = view.get(key, self.at, |record| sink.record(*row, record, projection))?;
            let emitted = emitted.transpose().map_err(|error| unreadable(*row, &error))?;
            bytes += emitted.unwrap_or(0);
            self.emitted += 1;
            at += 1;
        }
        self.stage = Stage::Done;
        Ok(())
    }

    pub(super) fn answer(&self) -> RangeSummary {
        RangeSummary { count: self.counted(), more: self.more }
    }

    pub(super) fn counted(&self) -> u64 {
        self.count.as_ref().map_or(0, Counting::count)
    }
}
