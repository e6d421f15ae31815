//! Reads a range of keys from a database file, and returns the same result as a server would.
//!
//! 1. Scan the rows, newest first, to find each key's newest row at the requested revision.
//! 2. Drop the deleted keys and count the rest.
//! 3. Apply the revision filters, the sort order and the limit.
//! 4. Pass the pairs to the caller one at a time.
//!
//! Only keys and row locations stay in memory. Values are read from the file when needed.

use super::history::{HistoryError, KeyBucket, RevisionRow, RowLocation};
use crate::format::mvcc::{End, KeyRange, KeyValue, range_order};
use crate::inspect::Database;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::mvccpb;

/// The keys to read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Keys {
    One(Vec<u8>),
    /// A half-open range: the start is included and the end is not.
    Range(Vec<u8>, Vec<u8>),
    From(Vec<u8>),
}

impl Keys {
    /// Selects all keys that start with `prefix`.
    pub fn prefix(prefix: &[u8]) -> Self {
        match range_order::prefix_end(prefix) {
            Some(end) => Self::Range(prefix.to_vec(), end),
            None => Self::From(prefix.to_vec()),
        }
    }

    /// Selects the keys of a request with these `key` and `range_end` fields.
    pub(crate) fn of_request(key: &[u8], range_end: &[u8]) -> Self {
        match KeyRange::new(key, range_end).end {
            End::One => Self::One(key.to_vec()),
            End::Before(end) => Self::Range(key.to_vec(), end.to_vec()),
            End::Open => Self::From(key.to_vec()),
        }
    }

    pub(crate) fn range(&self) -> KeyRange<'_> {
        match self {
            Self::One(key) => KeyRange::one(key),
            Self::Range(start, end) => KeyRange { start, end: End::Before(end) },
            Self::From(start) => KeyRange { start, end: End::Open },
        }
    }

    pub(crate) fn contain(&self, key: &[u8]) -> bool {
        self.range().holds(key)
    }
}

/// The field to sort by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SortBy {
    Key,
    Version,
    Create,
    Modified,
    Value,
}

/// The sort direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Order {
    /// No direction was given, so the sort is ascending. As in etcd, a request with a limit and no
    /// revision filter sorts only the first `limit + 1` keys in key order.
    #[default]
    Unsaid,
    Ascending,
    Descending,
}

/// An inclusive range of revisions. A bound of 0 is open.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Between {
    /// The lowest revision that matches.
    pub least: i64,
    /// The highest revision that matches.
    pub most: i64,
}

impl Between {
    fn filters(self) -> bool {
        self != Self::default()
    }

    pub(crate) fn contains(self, revision: i64) -> bool {
        range_order::within(revision, self.least, self.most)
    }
}

/// The parameters of [`get`], which match those of etcd's range request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GetRequest {
    /// The key or the range to read.
    pub keys: Keys,
    /// The revision to read at. Zero or less means the latest.
    pub revision: i64,
    /// The maximum number of pairs. Zero or less means no limit.
    pub limit: i64,
    /// The field to sort by.
    pub sort_by: SortBy,
    /// The direction of the sort.
    pub order: Order,
    /// Whether to leave the values out.
    pub keys_only: bool,
    /// Whether to return only the number of keys.
    pub count_only: bool,
    /// Keeps only the keys that were created at one of these revisions.
    pub created: Between,
    /// Keeps only the keys that were last written at one of these revisions.
    pub modified: Between,
}

impl GetRequest {
    /// Creates a request for the latest values of `keys`, in key order and without a limit.
    pub fn new(keys: Keys) -> Self {
        Self {
            keys,
            revision: 0,
            limit: 0,
            sort_by: SortBy::Key,
            order: Order::default(),
            keys_only: false,
            count_only: false,
            created: Between::default(),
            modified: Between::default(),
        }
    }

    pub(crate) fn of(range: &RangeRequest) -> Self {
        Self {
            keys: Keys::of_request(&range.key, &range.range_end),
            revision: range.revision,
            limit: range.limit,
            sort_by: match range.sort_target() {
                SortTarget::Key => SortBy::Key,
                SortTarget::Version => SortBy::Version,
                SortTarget::Create => SortBy::Create,
                SortTarget::Mod => SortBy::Modified,
                SortTarget::Value => SortBy::Value,
            },
            order: match range.sort_order() {
                SortOrder::None => Order::Unsaid,
                SortOrder::Ascend => Order::Ascending,
                SortOrder::Descend => Order::Descending,
            },
            keys_only: range.keys_only,
            count_only: range.count_only,
            created: Between { least: range.min_create_revision, most: range.max_create_revision },
            modified: Between { least: range.min_mod_revision, most: range.max_mod_revision },
        }
    }

    /// Returns how many keys etcd sorts. It takes them in key order.
    pub(crate) fn sorted_keys(&self) -> u64 {
        let filtered = self.created.filters() || self.modified.filters();
        range_order::scan_limit(self.limit, filtered || self.order != Order::Unsaid)
    }
}

/// The result of [`get`]. Values stay in the file until [`Found::each`] visits them.
#[derive(Debug)]
pub struct Found<'i> {
    history: KeyBucket<'i>,
    places: Vec<u64>,
    keys_only: bool,
    /// The latest revision of the database.
    pub revision: i64,
    /// The Raft term of the last applied entry. 0 before etcd 3.5.
    pub term: u64,
    /// The index of the last applied entry, if the database records it.
    pub consistent_index: Option<u64>,
    /// The number of keys in the range, before the filters and the limit.
    pub count: i64,
    /// Whether the limit excluded some keys.
    pub more: bool,
}

/// A key that passed the filters.
struct Hit {
    key: Box<[u8]>,
    place: u64,
    /// The sort key, when sorting by version or revision.
    number: i64,
}

/// Reads a range of keys at any revision that has not been compacted.
///
/// # Errors
///
/// Fails if the revision is compacted or in the future, or if a row or page is damaged.
pub fn get<'i>(database: &Database<'i>, request: &GetRequest) -> Result<Found<'i>, HistoryError> {
    let history = KeyBucket::open(database.tx())?;
    let bounds = history.bounds()?;
    let at = bounds.read_at(request.revision)?;
    let mut hits = Vec::new();
    let mut count = 0;
    let found = collect(&history, request, at, |hit| {
        count += 1;
        hits.extend(hit);
    });
    found.map_err(|error| history.first_fault(error))?;
    hits.sort_unstable_by(|a, b| a.key.cmp(&b.key));
    hits.truncate(usize::try_from(request.sorted_keys()).unwrap_or(usize::MAX));
    let more = sort_and_limit(&history, request, &mut hits)?;
    Ok(Found {
        places: hits.iter().map(|hit| hit.place).collect(),
        keys_only: request.keys_only,
        revision: bounds.current,
        term: history.meta.term.unwrap_or(0),
        consistent_index: history.meta.consistent_index,
        count,
        more,
        history,
    })
}

/// Calls `found` for every live key in the range. The argument is `None` if the key is only
/// counted, because of a filter or `count_only`.
fn collect(
    history: &KeyBucket<'_>,
    request: &GetRequest,
    at: i64,
    mut found: impl FnMut(Option<Hit>),
) -> Result<(), HistoryError> {
    // Skip rows below revision 1, as etcd's key index does.
    let wanted = |row: &RevisionRow<'_>| {
        (1..=at).contains(&row.bucket_key.revision.main) && request.keys.contain(row.kv.key)
    };
    let hit = |row: &RevisionRow<'_>| {
        let kv = &row.kv;
        let shown = !request.count_only
            && request.created.contains(kv.create)
            && request.modified.contains(kv.modified);
        if !shown {
            return None;
        }
        let number = match request.sort_by {
            SortBy::Key | SortBy::Value => 0,
            SortBy::Version => kv.version,
            SortBy::Create => kv.create,
            SortBy::Modified => kv.modified,
        };
        Some(Hit { key: kv.key.into(), place: row.place.packed(), number })
    };
    if let Keys::One(_) = request.keys {
        let last = history.last_of(wanted, |row| (!row.bucket_key.tombstone).then(|| hit(row)))?;
        last.flatten().into_iter().for_each(found);
        return Ok(());
    }
    history.newest(wanted, |row| {
        if !row.bucket_key.tombstone {
            found(hit(row));
        }
    })
}

/// Applies the request's order and limit. Returns whether the limit removed any hit.
fn sort_and_limit(
    history: &KeyBucket<'_>,
    request: &GetRequest,
    hits: &mut Vec<Hit>,
) -> Result<bool, HistoryError> {
    let descending = request.order == Order::Descending;
    let mut failed = None;
    let mut value = |hit: &Hit| value(history, hit.place).map_err(|error| failed = Some(error));
    let more = range_order::sort_and_limit(hits, descending, request.limit, |a, b| {
        match request.sort_by {
            SortBy::Key => a.key.cmp(&b.key),
            SortBy::Value => value(a).cmp(&value(b)),
            SortBy::Version | SortBy::Create | SortBy::Modified => a.number.cmp(&b.number),
        }
    });
    failed.map_or(Ok(more), Err)
}

fn value(history: &KeyBucket<'_>, place: u64) -> Result<Vec<u8>, HistoryError> {
    history.at(RowLocation::unpacked(place), |row| row.kv.value.to_vec())
}

impl Found<'_> {
    /// Calls `visit` for each pair, in the requested order.
    pub fn each<E: From<HistoryError>>(
        &self,
        mut visit: impl FnMut(&mvccpb::KeyValue) -> Result<(), E>,
    ) -> Result<(), E> {
        self.pairs().try_for_each(|pair| visit(&pair?))
    }

    pub(crate) fn pairs(&self) -> impl Iterator<Item = Result<mvccpb::KeyValue, HistoryError>> {
        self.places.iter().map(|&place| {
            self.history.at(RowLocation::unpacked(place), |row| {
                let value = if self.keys_only { &[][..] } else { row.kv.value };
                KeyValue { value, ..row.kv }.to_message()
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_ends_where_the_next_begins() {
        let range = |a: &[u8], b: &[u8]| Keys::Range(a.to_vec(), b.to_vec());
        assert_eq!(Keys::prefix(b"foo"), range(b"foo", b"fop"));
        assert_eq!(Keys::prefix(b"a\xff"), range(b"a\xff", b"b"));
        assert_eq!(Keys::prefix(b"\xff\xff"), Keys::From(b"\xff\xff".to_vec()));
        assert_eq!(Keys::prefix(b""), Keys::From(Vec::new()));
    }
}
