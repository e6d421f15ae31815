//! Runs the tree walk, and checks the meta pages, the file length and the freelist.

use std::ops::Range;
use std::sync::atomic::{AtomicU8, Ordering};

use super::by_level;
use super::finding::{Finding, Problem};
use super::walk::{self, FREE, REACHABLE};
use crate::base::disk::{self, Fields, Image};
use crate::format::bolt::alloc::{Alloc, Bitmap};
use crate::format::bolt::meta::Meta;
use crate::format::bolt::page::{Fault, Kind, Page, PageHeader, Pgid};
use crate::format::bolt::reader::{Metas, Reader, meta_at};
use crate::format::bolt::tx::Tx;

/// The findings of a check, and its page counts.
#[derive(Debug, Default)]
pub struct Report {
    /// The findings in this order: meta pages, file length, tree pages in key order, freelist. The
    /// list is empty for a healthy file.
    pub findings: Vec<Finding>,
    /// The number of pages in use, including the meta pages and a stored freelist.
    pub in_use: u64,
    /// The high-water mark.
    pub hwm: u64,
    /// The number of pages below the high-water mark that the file contains.
    pub present: u64,
    /// `None` if there is a finding.
    pub(crate) used_pages: Option<UsedPages>,
}

/// The pages that one commit uses. Only a check without findings constructs this.
///
/// With it, a writer can open a copy of the checked file without another walk of the tree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedPages {
    meta: Meta,
    pages: Bitmap,
}

impl UsedPages {
    fn new(meta: Meta, marks: &Marks) -> Self {
        let mut pages = Bitmap::new(meta.hwm.0);
        for id in (0..meta.hwm.0).filter(|id| marks.get(*id) & REACHABLE != 0) {
            pages.set(id);
        }
        Self { meta, pages }
    }

    /// Returns an allocator of the other pages, or `None` if `meta` is not the checked commit.
    pub(in crate::format::bolt) fn allocator(&self, meta: &Meta) -> Option<Alloc> {
        (self.meta == *meta).then(|| Alloc::rebuild(meta.hwm.0, &self.pages))
    }
}

/// Checks a whole file. Damage is reported as findings, so this fails only on a read error.
pub fn check(image: &dyn Image) -> Result<Report, disk::Error> {
    Ok(check_and_scan(image, b"", &|(), _| {})?.0)
}

/// Like [`check`], but also passes each leaf of a top-level bucket to `visit`. That saves the caller
/// a second pass over the file.
///
/// The leaves arrive in file order, on several threads. Each piece of the file has its own state.
/// The result has those states only if the tree has no finding.
pub(crate) fn check_and_scan<'i, S: Default + Send>(
    image: &'i dyn Image,
    bucket: &[u8],
    visit: &(dyn Fn(&mut S, &Page<'i>) + Sync),
) -> Result<(Report, Option<Vec<S>>), disk::Error> {
    let mut report = Report::default();
    if image.is_empty() {
        report.findings.push(Finding::of_file(Problem::Empty));
        return Ok((report, None));
    }
    let metas = Metas::read(image)?;
    check_metas(image, &metas, &mut report.findings)?;
    let Ok(reader) = Reader::open(image) else {
        let (page_size, leaves) = guess_page_size(image)?;
        report.findings.push(Finding::of_file(Problem::NoMeta {
            length: image.len(),
            page_size,
            leaves,
        }));
        return Ok((report, None));
    };
    let tx = reader.tx();
    let mut marks = Marks::new(&tx);
    let mut found = Vec::new();
    let states = by_level::walk(&tx, &marks, bucket, visit)?;
    if states.is_none() {
        marks = Marks::new(&tx);
        found = walk::in_order(&tx, &marks)?;
    }
    report.findings.extend(check_pages(&tx, &marks, found)?);
    report.in_use = 2 + marks.count(REACHABLE);
    report.hwm = tx.meta().hwm.0;
    report.present = tx.meta().hwm.0.min(image.len() / u64::from(reader.page_size()));
    if report.findings.is_empty() {
        report.used_pages = Some(UsedPages::new(*tx.meta(), &marks));
    }
    Ok((report, states))
}

/// Checks only the subtree at `page`, without the freelist, like `bbolt check --from-page`.
pub fn check_below(tx: &Tx<'_>, page: Pgid) -> Result<Vec<Finding>, disk::Error> {
    walk::below(tx, &Marks::new(tx), page)
}

/// The set of pages that are reachable from a transaction's root.
pub struct Reached(Marks);

impl Reached {
    /// Returns whether page `id` is part of the tree. The meta pages and the freelist are not.
    pub fn contains(&self, id: Pgid) -> bool {
        self.0.get(id.0) & REACHABLE != 0
    }
}

/// Returns the reachable pages. Damage is not an error here, but can make the set smaller.
pub fn reachable(tx: &Tx<'_>) -> Result<Reached, disk::Error> {
    if let Some(reached) = reachable_if_sound(tx)? {
        return Ok(reached);
    }
    let marks = Marks::new(tx);
    walk::in_order(tx, &marks)?;
    Ok(Reached(marks))
}

/// Returns the reachable pages, or `None` if the tree has a finding.
pub(in crate::format::bolt) fn reachable_if_sound(
    tx: &Tx<'_>,
) -> Result<Option<Reached>, disk::Error> {
    let marks = Marks::new(tx);
    Ok(by_level::walk(tx, &marks, b"", &|(), _| {})?.map(|_| Reached(marks)))
}

/// The `REACHABLE` and `FREE` flags of each page in the file.
pub(super) struct Marks {
    pages: Vec<AtomicU8>,
}

impl Marks {
    fn new(tx: &Tx<'_>) -> Self {
        // Cover every page of the file, because the walk also goes above the high-water mark.
        let count = usize::try_from(tx.reader().file_pages()).unwrap_or(usize::MAX);
        Self { pages: std::iter::repeat_with(AtomicU8::default).take(count).collect() }
    }

    /// Sets a mark, and returns whether it was already set. Ignores pages past the end of the file.
    pub(super) fn set(&self, id: u64, mark: u8) -> bool {
        let page = usize::try_from(id).ok().and_then(|id| self.pages.get(id));
        page.is_some_and(|page| page.fetch_or(mark, Ordering::Relaxed) & mark != 0)
    }

    fn get(&self, id: u64) -> u8 {
        let page = usize::try_from(id).ok().and_then(|id| self.pages.get(id));
        page.map_or(0, |page| page.load(Ordering::Relaxed))
    }

    fn count(&self, mark: u8) -> u64 {
        self.pages.iter().filter(|page| page.load(Ordering::Relaxed) & mark != 0).count() as u64
    }

    fn highest(&self, mark: u8) -> Option<u64> {
        let found = self.pages.iter().rposition(|page| page.load(Ordering::Relaxed) & mark != 0);
        found.map(|id| id as u64)
    }
}

/// Checks each meta page, and that the two agree on the page size.
fn check_metas(
    image: &dyn Image,
    metas: &Metas,
    findings: &mut Vec<Finding>,
) -> Result<(), disk::Error> {
    for (number, (at, page)) in metas.at.into_iter().zip(metas.pages).enumerate() {
        let id = Pgid(number as u64);
        match page {
            Err(fault) => {
                let size = u64::from(metas.page_size.unwrap_or(4096));
                let wrong = Problem::Meta { fault, page: at..at.saturating_add(size) };
                findings.push(Finding::new(id, at + fault.byte(), wrong));
            }
            Ok(_) => {
                let bytes = image.bytes(at, PageHeader::SIZE)?;
                let header = PageHeader::decode(&mut Fields::new(&bytes));
                if let Ok(header) = header
                    && (header.id != id || header.kind() != Some(Kind::Meta))
                {
                    findings.push(Finding::new(id, at, Problem::MetaHeader(header)));
                }
            }
        }
    }
    let Some(claimed) = metas.page_size else { return Ok(()) };
    // Look for meta page 1 at an offset that contradicts the declared page size.
    for shift in 9..=24 {
        let at = 1u64 << shift;
        let elsewhere = at != u64::from(claimed) && metas.pages.iter().any(Result::is_err);
        if elsewhere && meta_at(image, at)?.is_ok() {
            let bytes = image.bytes(at, PageHeader::SIZE)?;
            let header = PageHeader::decode(&mut Fields::new(&bytes));
            if header.is_ok_and(|header| header.id == Pgid(1) && header.kind() == Some(Kind::Meta))
            {
                findings.push(Finding::new(Pgid(0), 24, Problem::PageSize { claimed, at }));
            }
        }
    }
    let sizes = metas.pages.map(|page| page.ok().map(|meta| meta.page_size));
    if let [Some(zero), Some(one)] = sizes
        && zero != one
    {
        let [_, at] = metas.at;
        findings.push(Finding::new(Pgid(1), at + 24, Problem::PageSizes { zero, one }));
    }
    Ok(())
}

/// Checks the file length, the high-water mark and the freelist against the pages that a walk has
/// marked. The result includes the walk's findings, `found`, just before the freelist findings.
fn check_pages(
    tx: &Tx<'_>,
    marks: &Marks,
    mut found: Vec<Finding>,
) -> Result<Vec<Finding>, disk::Error> {
    let mut findings = Vec::new();
    let image = tx.reader().image();
    let meta = tx.meta();
    let page_size = u64::from(tx.reader().page_size());
    let needed = meta.hwm.0.saturating_mul(page_size);
    let reached = found.iter().filter_map(Finding::reached_past_end);
    let mut in_use: Vec<Pgid> = reached.collect();
    in_use.sort_unstable();
    in_use.dedup();
    if image.len() < needed {
        let first = image.len() / page_size;
        let missing = Pgid(first)..meta.hwm;
        let length = image.len();
        let wrong = Problem::Short { length, needed, missing, in_use };
        findings.push(Finding::of_file(wrong));
    }
    if let Some(highest) = marks.highest(REACHABLE)
        && highest >= meta.hwm.0
    {
        let current = tx.reader().metas().current().unwrap_or(0);
        let at = tx.reader().metas().at.get(current).copied().unwrap_or(0);
        let wrong = Problem::HighWater { hwm: meta.hwm, highest: Pgid(highest) };
        findings.push(Finding::new(Pgid(current as u64), at + 56, wrong));
    }
    findings.append(&mut found);
    check_freelist(tx, meta, marks, &mut findings)?;
    Ok(findings)
}

fn check_freelist(
    tx: &Tx<'_>,
    meta: &Meta,
    marks: &Marks,
    findings: &mut Vec<Finding>,
) -> Result<(), disk::Error> {
    let Some(id) = meta.freelist_page() else { return Ok(()) };
    let offset = tx.reader().offset(id);
    // Read the freelist even if it is above the high-water mark, to report its other problems.
    let limit = Pgid(tx.reader().file_pages().max(meta.hwm.0));
    if id >= meta.hwm {
        let fault = Fault::BeyondHighWater { hwm: meta.hwm };
        findings.push(Finding::new(id, offset, Problem::Freelist(fault)));
    }
    let page = match tx.reader().page(id, limit)? {
        Ok(page) => page,
        Err(fault) => {
            let (byte, _, _) = fault.describe();
            let at = offset.saturating_add(byte);
            findings.push(Finding::new(id, at, Problem::Freelist(fault)));
            return Ok(());
        }
    };
    if let Some(found) = page.header().kind()
        && found != Kind::Freelist
    {
        let fault = Fault::Kind { expected: "freelist", found };
        findings.push(Finding::new(id, offset + 8, Problem::Freelist(fault)));
        return Ok(());
    }
    for page in id.0..=id.0.saturating_add(page.header().overflow.into()) {
        if marks.set(page, REACHABLE) {
            findings.push(Finding::new(Pgid(page), offset, Problem::FreelistInTree));
        }
    }
    let ids = match page.free_ids() {
        Ok(ids) => ids,
        Err(fault) => {
            findings.push(Finding::new(id, offset + 10, Problem::Freelist(fault)));
            return Ok(());
        }
    };
    let start = page.freelist().map_or(PageHeader::SIZE, |(_, start)| start);
    let mut before = None;
    for (index, free) in ids.enumerate() {
        let wrong = if free.0 < 2 || free >= meta.hwm {
            Some(Problem::FreeOutside { list: offset, free, hwm: meta.hwm })
        } else if marks.set(free.0, FREE) {
            Some(Problem::FreeTwice { free })
        } else if marks.get(free.0) & REACHABLE != 0 {
            Some(Problem::FreeInUse { free })
        } else if before.is_some_and(|before| before >= free) {
            Some(Problem::FreeOrder { free })
        } else {
            None
        };
        // Leave an out-of-range entry out of the order check. Otherwise the valid entry after it
        // could be reported as out of order.
        if !matches!(wrong, Some(Problem::FreeOutside { .. })) {
            before = Some(free);
        }
        if let Some(wrong) = wrong {
            let at = offset + (start + index * 8) as u64;
            findings.push(Finding { element: Some(index), ..Finding::new(id, at, wrong) });
        }
    }
    // Find the pages that are neither reachable nor free. Stop at the end of the file, because
    // `Problem::Short` already reports the missing pages. This also bounds the loop if the
    // high-water mark is corrupt.
    let present = meta.hwm.0.min(tx.reader().file_pages());
    let mut lost: Option<Range<u64>> = None;
    for page in 2..=present {
        let unknown = page < present && marks.get(page) == 0;
        match (&mut lost, unknown) {
            (Some(range), true) => range.end = page + 1,
            (None, true) => lost = Some(page..page + 1),
            (_, false) => {
                if let Some(range) = lost.take() {
                    let pages = Pgid(range.start)..Pgid(range.end);
                    let at = tx.reader().offset(pages.start);
                    findings.push(Finding::new(pages.start, at, Problem::Unreachable { pages }));
                }
            }
        }
    }
    Ok(())
}

/// The number of bytes scanned between two checks for a hole in a sparse file.
const HOLE_CHECK_INTERVAL: u64 = 1 << 20;

/// Once a page size yields this many leaves, the remaining sizes are not tried.
const CONCLUSIVE_LEAVES: u64 = 1000;

/// Guesses the page size by counting, for each candidate size, the leaves whose ID matches their
/// position. Returns the size with the highest count, and that count.
pub(crate) fn guess_page_size(image: &dyn Image) -> Result<(u32, u64), disk::Error> {
    let mut best = (4096, 0);
    for shift in (12..=16).chain(9..12) {
        if best.1 >= CONCLUSIVE_LEAVES {
            break;
        }
        let size = 1u32 << shift;
        let mut leaves = 0;
        let mut id = 2;
        let mut next_hole_check = 0;
        while id < image.len() / u64::from(size) {
            let at = id * u64::from(size);
            if at >= next_hole_check {
                // Skip holes, which contain no pages.
                let Some(data) = image.data_from(at) else { break };
                next_hole_check = data.saturating_add(HOLE_CHECK_INTERVAL);
                if data / u64::from(size) > id {
                    id = data / u64::from(size);
                    continue;
                }
            }
            let bytes = image.bytes(at, PageHeader::SIZE)?;
            let header = PageHeader::decode(&mut Fields::new(&bytes));
            let leaf = |header: PageHeader| header.id.0 == id && header.kind() == Some(Kind::Leaf);
            if header.is_ok_and(leaf) {
                leaves += 1;
            }
            id += 1;
        }
        if leaves > best.1 {
            best = (size, leaves);
        }
    }
    Ok(best)
}
