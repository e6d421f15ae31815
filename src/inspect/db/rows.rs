//! Formats the rows of a bucket in parallel and emits the text in order.

use std::ops::Range;

use crate::base::os::parallel::{self, Flush};
use crate::format::bolt::{self, Bucket, Entry, Parts, Pgid, Root, Tx};
use crate::inspect::keyspace::leaves::{bucket_in, out_of_order};

/// A key and value in a bucket.
pub type Row<'r> = Entry<'r>;

/// The location of a row in the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RowPlace {
    /// The leaf page that contains the row or its inline bucket.
    pub page: Pgid,
    /// The index of the row in that leaf or inline bucket.
    pub element: usize,
    /// The file offset of the value.
    pub byte: Option<u64>,
    /// Whether the row's bucket is stored inside a leaf of its parent.
    pub inline: bool,
}

/// A top-level bucket, with what is needed to find the file location of each row.
#[derive(Debug)]
pub struct Rows<'i> {
    /// The bucket whose rows are read.
    pub bucket: Bucket<'i>,
    /// The leaf of the root bucket that holds this bucket's name.
    pub(super) home: Pgid,
}

impl<'i> Rows<'i> {
    /// Opens a top-level bucket. Returns `None` if it does not exist.
    ///
    /// # Errors
    ///
    /// Fails if a page is damaged, or if misordered names could hide the bucket.
    pub fn of(tx: &Tx<'i>, name: &[u8]) -> Result<Option<Self>, bolt::Error> {
        let Some(bucket) = bucket_in(&tx.root(), name)? else { return Ok(None) };
        let mut cursor = tx.root().cursor();
        cursor.seek(name)?;
        let home = cursor.entry()?.map_or(Pgid(0), |entry| entry.page);
        Ok(Some(Self { bucket, home }))
    }

    /// Returns the location of one of this bucket's rows.
    pub fn place(&self, row: &Row<'_>) -> RowPlace {
        let (page, inline) = match self.bucket.root() {
            Root::Inline(page) => (Some(page.clone()), true),
            Root::Page(_) => (self.bucket.tx().tree_page(row.page).ok(), false),
        };
        let byte = page.and_then(|page| {
            let (_, _, value, _) = page.leaf_range(row.element).ok()?;
            Some(page.offset() + value as u64)
        });
        let page = if inline { self.home } else { row.page };
        RowPlace { page, element: row.element, byte, inline }
    }

    pub fn is_inline(&self) -> bool {
        matches!(self.bucket.root(), Root::Inline(_))
    }
}

/// The order in which keys are visited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Ascending,
    Descending,
}

const LEAVES_PER_JOB: usize = 32;
const FLUSH_BYTES: usize = 128 * 1024;
const MAX_THREADS: usize = 16;
/// A bucket with fewer leaves is formatted on one thread.
const MIN_PARALLEL_LEAVES: usize = 4 * LEAVES_PER_JOB;

/// Records the first key that is out of order.
struct OrderCheck<'b, 'i> {
    bucket: &'b Bucket<'i>,
    direction: Direction,
    /// The previous key, or empty at the start.
    before: Vec<u8>,
    misordered: Option<bolt::Error>,
}

impl<'b, 'i> OrderCheck<'b, 'i> {
    fn new(bucket: &'b Bucket<'i>, direction: Direction, before: Vec<u8>) -> Self {
        Self { bucket, direction, before, misordered: None }
    }

    #[inline]
    fn check(&mut self, entry: &Entry<'_>) {
        let is_in_order = match self.direction {
            Direction::Ascending => entry.key > &self.before[..],
            Direction::Descending => entry.key < &self.before[..],
        };
        if !is_in_order && !self.before.is_empty() && self.misordered.is_none() {
            self.misordered = Some(self.error_at(entry));
        }
        self.before.clear();
        self.before.extend_from_slice(entry.key);
    }

    #[cold]
    fn error_at(&self, entry: &Entry<'_>) -> bolt::Error {
        let tx = self.bucket.tx();
        let page = match self.bucket.root() {
            Root::Inline(page) => Ok(page.clone()),
            Root::Page(_) => tx.tree_page(entry.page),
        };
        let side = match self.direction {
            Direction::Ascending => "above",
            Direction::Descending => "below",
        };
        match page {
            Ok(page) => out_of_order(tx, &page, entry.element, side, &self.before),
            Err(error) => error,
        }
    }
}

/// Returns the key that comes just before the parts in `range` when walking in `direction`.
/// The result is empty if no key precedes those parts.
fn key_before(parts: &Parts<'_>, direction: Direction, range: &Range<usize>) -> Vec<u8> {
    // Ignore errors here. The job that formats an unreadable part reports the error.
    let key_of = |part: usize| {
        let mut cursor = parts.cursor(part);
        match direction {
            Direction::Ascending => cursor.last(),
            Direction::Descending => cursor.first(),
        }
        .ok()?;
        Some(cursor.entry().ok()??.key.to_vec())
    };
    match direction {
        Direction::Ascending => (0..range.start).rev().find_map(key_of),
        Direction::Descending => (range.end..parts.len()).find_map(key_of),
    }
    .unwrap_or_default()
}

/// Formats the rows of `bucket` in parallel, and passes the text to `sink` in order.
///
/// A `limit` of 0 means all rows. With any other limit, the rows are formatted on one thread.
///
/// # Errors
///
/// A damaged page is reported after the rows before it. Misordered keys are reported at the end.
pub fn render<E: From<bolt::Error> + Send>(
    bucket: &Bucket<'_>,
    direction: Direction,
    limit: u64,
    row: impl Fn(&Row<'_>, &mut Vec<u8>) -> Result<(), E> + Sync,
    sink: impl FnMut(&[u8]) -> Result<(), E>,
) -> Result<(), E> {
    if limit > 0 {
        return render_serially(bucket, direction, limit, row, sink);
    }
    let parts = bucket.parts()?;
    let count = parts.len();
    let threads = parallel::cores(MAX_THREADS);
    if count < MIN_PARALLEL_LEAVES || threads == 1 {
        return render_serially(bucket, direction, u64::MAX, row, sink);
    }
    let format = |job: usize, text: &mut Vec<u8>, flush: &mut Flush<'_>| {
        let (start, end) = (job * LEAVES_PER_JOB, ((job + 1) * LEAVES_PER_JOB).min(count));
        let range = match direction {
            Direction::Ascending => start..end,
            Direction::Descending => count - end..count - start,
        };
        let mut order = OrderCheck::new(bucket, direction, key_before(&parts, direction, &range));
        let visit = |entry: Entry<'_>| {
            order.check(&entry);
            row(&entry, text)?;
            if text.len() >= FLUSH_BYTES {
                flush(text);
            }
            Ok::<_, E>(())
        };
        match direction {
            Direction::Ascending => parts.each(range, visit),
            Direction::Descending => parts.each_back(range, visit),
        }
        .map(|()| order.misordered)
    };
    let mut misordered = None;
    parallel::ordered_output(count.div_ceil(LEAVES_PER_JOB), threads, format, sink, |result| {
        misordered = misordered.take().or(result?);
        Ok(())
    })?;
    misordered.map_or(Ok(()), |error| Err(error.into()))
}

fn render_serially<E: From<bolt::Error>>(
    bucket: &Bucket<'_>,
    direction: Direction,
    limit: u64,
    row: impl Fn(&Row<'_>, &mut Vec<u8>) -> Result<(), E>,
    mut sink: impl FnMut(&[u8]) -> Result<(), E>,
) -> Result<(), E> {
    let mut text = Vec::new();
    let mut order = OrderCheck::new(bucket, direction, Vec::new());
    let mut cursor = bucket.cursor();
    match direction {
        Direction::Ascending => cursor.first(),
        Direction::Descending => cursor.last(),
    }?;
    let mut left = limit;
    let walked = loop {
        if left == 0 {
            break Ok(());
        }
        let entry = match cursor.entry() {
            Ok(Some(entry)) => entry,
            Ok(None) => break Ok(()),
            Err(error) => break Err(error.into()),
        };
        order.check(&entry);
        if let Err(error) = row(&entry, &mut text) {
            break Err(error);
        }
        left -= 1;
        if text.len() >= FLUSH_BYTES {
            sink(&text)?;
            text.clear();
        }
        let moved = match direction {
            Direction::Ascending => cursor.forward(),
            Direction::Descending => cursor.backward(),
        };
        if let Err(error) = moved {
            break Err(error.into());
        }
    };
    sink(&text)?;
    walked?;
    order.misordered.map_or(Ok(()), |misordered| Err(misordered.into()))
}
