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
//!
//! Each link also has a jump to an older link of its key. A jump of level `n` goes back
//! `2^(n+1) - 1` links, and two adjacent jumps of one level merge into the next level. These are
//! Myers's skew-binary jump pointers. An append reads at most two links, and a lookup takes
//! logarithmic time.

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
    /// The distance to the previous row's link, or 0 if that row has none.
    previous_distance: u32,
    /// The jump's distance above [`LEVEL_BITS`], and its level in them. This is 0 for level 0,
    /// which leads to the previous link.
    jump: u32,
    /// The sub revision, with the tombstone flag in bit 31.
    sub: u32,
    previous_sub: u32,
}

const TOMBSTONE: u32 = 1 << 31;
/// The value of `previous_main` if the key has no previous row.
const NO_PREVIOUS: i64 = i64::MIN;
/// The distance to a link that is at least 128 GiB of links away. It counts as compacted.
const TOO_FAR: u32 = u32::MAX;
/// A position that no link has, and that is not [`Entry::NO_LINK`].
const DROPPED: u64 = Entry::NO_LINK - 1;
const LEVEL_BITS: u32 = 5;

fn pack(row: RowId) -> u32 {
    row.sub | if row.tombstone { TOMBSTONE } else { 0 }
}

fn unpack(main: i64, sub: u32) -> RowId {
    RowId { main, sub: sub & !TOMBSTONE, tombstone: sub & TOMBSTONE != 0 }
}

impl Link {
    /// Creates the link for `row`, with a jump of level 0. `previous` is the key's previous row and
    /// its link position.
    pub(super) fn new(position: u64, row: RowId, previous: Option<(RowId, u64)>) -> Self {
        let (previous_main, previous_sub) =
            previous.map_or((NO_PREVIOUS, 0), |(row, _)| (row.main, pack(row)));
        let previous_distance = match previous {
            None | Some((_, Entry::NO_LINK)) => 0,
            Some((_, link)) => u32::try_from(position - link).unwrap_or(TOO_FAR),
        };
        let (main, sub) = (row.main, pack(row));
        Self { main, sub, previous_main, previous_sub, previous_distance, jump: 0 }
    }

    pub(super) fn row(&self) -> RowId {
        unpack(self.main, self.sub)
    }

    pub(super) fn previous_row(&self) -> Option<RowId> {
        (self.previous_main != NO_PREVIOUS).then(|| unpack(self.previous_main, self.previous_sub))
    }

    /// Returns the position of the previous row's link. `position` is that of this link.
    pub(super) fn previous_link(&self, position: u64) -> u64 {
        match self.previous_distance {
            0 => Entry::NO_LINK,
            TOO_FAR => DROPPED,
            distance => position - u64::from(distance),
        }
    }

    fn jump_level(&self) -> u32 {
        self.jump & ((1 << LEVEL_BITS) - 1)
    }

    fn jump_target(&self, position: u64) -> u64 {
        match self.jump >> LEVEL_BITS {
            0 => self.previous_link(position),
            distance => position - u64::from(distance),
        }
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

    /// Sets a blank link. The links of one key must be set from the oldest to the newest.
    pub(super) fn set(&mut self, position: u64, row: RowId, previous: Option<(RowId, u64)>) {
        let at = (position - self.first) as usize;
        self.chunks[at / LINKS_PER_CHUNK][at % LINKS_PER_CHUNK] =
            self.new_link(position, row, previous);
    }

    fn new_link(&self, position: u64, row: RowId, previous: Option<(RowId, u64)>) -> Link {
        let link = Link::new(position, row, previous);
        let jump = self.merged_jump(position, link.previous_link(position));
        Link { jump: jump.unwrap_or(0), ..link }
    }

    /// Returns the jump over the two jumps that start at `previous`, if they have the same level.
    fn merged_jump(&self, position: u64, previous: u64) -> Option<u32> {
        let first = self.get(previous)?;
        let middle = first.jump_target(previous);
        let second = self.get(middle).filter(|link| link.jump_level() == first.jump_level())?;
        let distance = u32::try_from(position.checked_sub(second.jump_target(middle))?).ok()?;
        Some(distance.checked_mul(1 << LEVEL_BITS)? | (first.jump_level() + 1))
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
        let link = self.new_link(position, row, previous);
        self.chunks.back_mut().expect("pushed above").push(link);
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
        if newest.modified <= at {
            return Lookup::Row(RowId::of(newest));
        }
        let next = match self.path(newest.link, at).last() {
            None => newest.link,
            Some((position, link)) => match link.previous_row() {
                Some(row) if row.main <= at => return Lookup::Row(row),
                _ => link.previous_link(position),
            },
        };
        if next == Entry::NO_LINK { Lookup::Absent } else { Lookup::Compacted }
    }

    /// Returns the steps from the link at `start` to the key's oldest link after revision `at`.
    fn path(&self, start: u64, at: i64) -> impl Iterator<Item = (u64, &Link)> {
        let later = move |position| Some((position, self.get(position).filter(|it| it.main > at)?));
        std::iter::successors(later(start), move |&(position, link)| {
            if link.previous_main <= at {
                return None;
            }
            later(link.jump_target(position)).or_else(|| later(link.previous_link(position)))
        })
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
        let mut previous = row(1, false);
        let mut link = Entry::NO_LINK;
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
        let mut seen = 0;
        let mut from = Some(0);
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

    /// The rows of one key, each with the position of its link.
    type Rows = Vec<(RowId, u64)>;

    fn append(history: &mut History, rows: &mut Rows, row: RowId) {
        let link = match rows.last() {
            None if !row.tombstone => Entry::NO_LINK,
            previous => history.push(row, previous.copied()),
        };
        rows.push((row, link));
    }

    fn newest(rows: &Rows) -> Entry {
        let (RowId { main, sub, tombstone }, link) = rows[rows.len() - 1];
        Entry { modified: main, sub, tombstone, created: 1, version: 1, link }
    }

    #[test]
    fn lookup_agrees_with_a_list_of_rows() {
        for (seed, keys) in [(1, 1), (2, 3), (3, 40), (4, 3000)] {
            let mut random = fastrand::Rng::with_seed(seed);
            let mut history = History::default();
            let mut model = vec![Rows::new(); keys];
            for main in 1..15_000 {
                for sub in 0..random.u32(1..4) {
                    let row = RowId { main, sub, tombstone: random.u8(..5) == 0 };
                    let busiest = random.usize(1..=keys);
                    append(&mut history, &mut model[random.usize(..busiest)], row);
                }
                if main % 4000 == 0 {
                    history.drop_before(random.i64(main / 2..main));
                }
                let rows = &model[random.usize(..keys)];
                let at = random.i64(0..=main);
                if rows.is_empty() {
                    continue;
                }
                let (earlier, later) = rows.split_at(rows.partition_point(|it| it.0.main <= at));
                let oldest_link = later.iter().map(|it| it.1).find(|it| *it != Entry::NO_LINK);
                let expected = if oldest_link.is_some_and(|link| link < history.first) {
                    Lookup::Compacted
                } else {
                    earlier.last().map_or(Lookup::Absent, |(row, _)| Lookup::Row(*row))
                };
                assert_eq!(history.at(&newest(rows), at), expected, "seed {seed}, {at} of {main}");
            }
        }
    }

    #[test]
    fn lookup_takes_logarithmic_steps_in_links_of_32_bytes() {
        assert_eq!(size_of::<Link>(), 32);
        let mut history = History::default();
        let mut rows = Rows::new();
        for main in 1..=130_000 {
            append(&mut history, &mut rows, row(main, main % 3 == 0));
            if main == 40_000 {
                history.drop_before(30_000);
            }
        }
        for at in (0..130_000).step_by(7) {
            let steps = history.path(newest(&rows).link, at).count();
            assert!(steps <= 3 * 17, "{steps} steps to revision {at}");
        }
    }

    #[test]
    fn distant_links_do_not_wrap() {
        let mut history = History::default();
        let mut rows = Rows::new();
        (1..10).for_each(|main| append(&mut history, &mut rows, row(main, false)));
        history = History { first: 1 << 32, ..History::default() };
        (10..30).for_each(|main| append(&mut history, &mut rows, row(main, false)));
        assert_eq!(history.at(&newest(&rows), 9), Lookup::Row(row(9, false)));
        assert_eq!(history.at(&newest(&rows), 8), Lookup::Compacted);
    }
}
