//! Links each row to the previous row of the same key, for reads at older revisions.
//!
//! ```text
//!  History, in revision order. A link's position is its number, which never changes.
//!    +------------+------------+-----+------------------+
//!    | 4096 links | 4096 links | ... | up to 4096 links |
//!    +------------+------------+-----+------------------+
//!    ^ position `first`                                 ^ position `end()`
//!
//!  A key that was put at revisions 2, 5 and 9:
//!    index entry   newest row 9, link at position 7
//!    link 7        row 9, previous row 5, previous link at position 3
//!    link 3        row 5, previous row 2, no previous link
//! ```
//! A key's first put has no link, so a key that was written once uses no memory here. Every
//! tombstone has a link. Links are immutable and are stored in chunks. Compaction drops the oldest
//! chunks. Readers must hold the history's `RwLock` only briefly, because they block the writer.

use std::collections::VecDeque;

use super::index::Entry;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowId {
    pub(super) main: i64,
    pub(super) sub: u32,
    pub(super) tombstone: bool,
}

impl RowId {
    pub(super) fn of(entry: &Entry) -> Self {
        Self { main: entry.modified, sub: entry.sub, tombstone: entry.tombstone }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Link {
    main: i64,
    previous_main: i64,
    previous_link: u64,
    /// The sub revision, with the tombstone flag in bit 31.
    sub: u32,
    previous_sub: u32,
}

const TOMBSTONE: u32 = 1 << 31;
/// The value of `previous_main` if the key has no previous row.
const NO_PREVIOUS: i64 = i64::MIN;

fn pack(row: RowId) -> u32 {
    row.sub | if row.tombstone { TOMBSTONE } else { 0 }
}

fn unpack(main: i64, sub: u32) -> RowId {
    RowId { main, sub: sub & !TOMBSTONE, tombstone: sub & TOMBSTONE != 0 }
}

impl Link {
    /// Creates the link for `row`. `previous` is the key's previous row and its link position.
    pub(super) fn new(row: RowId, previous: Option<(RowId, u64)>) -> Self {
        let (previous_main, previous_sub, previous_link) = previous
            .map_or((NO_PREVIOUS, 0, Entry::NO_LINK), |(row, link)| (row.main, pack(row), link));
        Self { main: row.main, sub: pack(row), previous_main, previous_sub, previous_link }
    }

    pub(super) fn row(&self) -> RowId {
        unpack(self.main, self.sub)
    }

    /// Returns the previous row of the key, and the position of that row's link.
    pub(super) fn previous(&self) -> Option<(RowId, u64)> {
        let row = unpack(self.previous_main, self.previous_sub);
        (self.previous_main != NO_PREVIOUS).then_some((row, self.previous_link))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lookup {
    Row(RowId),
    /// The key had no row at that revision.
    Absent,
    /// Compaction dropped a link that the lookup needs.
    Compacted,
}

const LINKS_PER_CHUNK: usize = 4096;

#[derive(Debug, Default)]
pub(super) struct History {
    chunks: VecDeque<Vec<Link>>,
    /// The position of the oldest remaining link.
    first: u64,
}

impl History {
    /// Creates `len` blank links. The caller must [`set`](Self::set) each one.
    pub(super) fn with_len(len: usize) -> Self {
        let chunk = |start| vec![Link::default(); LINKS_PER_CHUNK.min(len - start)];
        Self { chunks: (0..len).step_by(LINKS_PER_CHUNK).map(chunk).collect(), first: 0 }
    }

    pub(super) fn set(&mut self, position: u64, link: Link) {
        let at = (position - self.first) as usize;
        self.chunks[at / LINKS_PER_CHUNK][at % LINKS_PER_CHUNK] = link;
    }

    /// Appends a link from `row` to the `previous` row of its key, and returns the link's position.
    pub(super) fn push(&mut self, row: RowId, previous: Option<(RowId, u64)>) -> u64 {
        if self.chunks.back().is_none_or(|chunk| chunk.len() == LINKS_PER_CHUNK) {
            self.chunks.push_back(Vec::with_capacity(if self.chunks.is_empty() {
                0
            } else {
                LINKS_PER_CHUNK
            }));
        }
        let position = self.end();
        self.chunks.back_mut().expect("pushed above").push(Link::new(row, previous));
        position
    }

    fn end(&self) -> u64 {
        let last = self.chunks.back().map_or(0, Vec::len);
        self.first + (self.chunks.len().saturating_sub(1) * LINKS_PER_CHUNK + last) as u64
    }

    pub(super) fn get(&self, position: u64) -> Option<&Link> {
        let at = usize::try_from(position.checked_sub(self.first)?).ok()?;
        self.chunks.get(at / LINKS_PER_CHUNK)?.get(at % LINKS_PER_CHUNK)
    }

    /// Follows a key's links from its `newest` row to the newest row at or before revision `at`.
    pub(super) fn at(&self, newest: &Entry, at: i64) -> Lookup {
        let (mut row, mut link) = (RowId::of(newest), newest.link);
        while row.main > at {
            if link == Entry::NO_LINK {
                return Lookup::Absent;
            }
            let Some(found) = self.get(link) else { return Lookup::Compacted };
            match found.previous() {
                Some(previous) => (row, link) = previous,
                None => return Lookup::Absent,
            }
        }
        Lookup::Row(row)
    }

    /// Returns the links for rows up to revision `main`, starting at position `from`.
    ///
    /// One call reads at most one chunk. If more links may follow, it also returns where to resume.
    pub(super) fn up_to(&self, from: u64, main: i64) -> (Vec<Link>, Option<u64>) {
        let from = from.max(self.first);
        let at = usize::try_from(from - self.first).expect("an in-memory position fits in usize");
        let Some(chunk) = self.chunks.get(at / LINKS_PER_CHUNK) else { return (Vec::new(), None) };
        let rest = &chunk[at % LINKS_PER_CHUNK..];
        let count = rest.partition_point(|link| link.main <= main);
        let more = count == rest.len() && self.chunks.len() > at / LINKS_PER_CHUNK + 1;
        (rest[..count].to_vec(), more.then_some(from + count as u64))
    }

    /// Drops the chunks whose rows are all before revision `main`. Always keeps the last chunk.
    pub(super) fn drop_before(&mut self, main: i64) {
        while let Some(chunk) = self.chunks.front() {
            if self.chunks.len() < 2 || chunk.last().is_some_and(|last| last.main >= main) {
                break;
            }
            self.first += chunk.len() as u64;
            self.chunks.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(main: i64, tombstone: bool) -> RowId {
        RowId { main, sub: 0, tombstone }
    }

    #[test]
    fn lookup_follows_links_until_they_are_compacted() {
        let mut history = History::default();
        let (mut previous, mut link) = (row(1, false), Entry::NO_LINK);
        for main in 2..20_000 {
            let next = row(main, main % 10 == 0);
            link = history.push(next, Some((previous, link)));
            previous = next;
        }
        let newest = Entry {
            modified: previous.main,
            sub: 0,
            tombstone: previous.tombstone,
            created: 1,
            version: 1,
            link,
        };
        for at in [1, 2, 10, 4095, 4096, 4097, 12_345, 19_999, 50_000] {
            let expected = row(at.min(19_999), at % 10 == 0 && at < 20_000);
            assert_eq!(history.at(&newest, at), Lookup::Row(expected));
        }
        assert_eq!(history.at(&newest, 0), Lookup::Absent);
        let (mut seen, mut from) = (0, Some(0));
        while let Some(position) = from {
            let (links, next) = history.up_to(position, 9000);
            seen += links.len();
            from = next;
        }
        assert_eq!(seen, 8999);
        history.drop_before(9000);
        assert_eq!(history.at(&newest, 8999), Lookup::Row(row(8999, false)));
        assert_eq!(history.at(&newest, 5), Lookup::Compacted);
        assert_eq!(history.at(&newest, 19_000), Lookup::Row(row(19_000, true)));
    }
}
