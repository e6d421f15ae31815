//! Looks up several keys of a bucket together, so that their cache misses overlap.
//!
//! The keys are sorted, and descend the tree in groups that share a page. A key's position within a
//! page is estimated from the two keys that bound the page in its parent.
//!
//! A single lookup stalls on about ten CPU cache misses in a row. To overlap the misses, all groups
//! descend together, one tree level at a time. At each level, the lookup prefetches all page
//! headers, then the elements at the estimated positions, and only then searches the pages.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::hint::black_box;

use super::bucket::{Bucket, Root};
use super::cursor::DEPTH;
use super::page::{Fault, Page, Pgid};
use super::reader::Error;

const PREFETCH_BYTES: usize = 1024;
const CACHE_LINE: usize = 64;

/// Sorted keys, each with its index in the request.
type Sorted<'k> = &'k [(&'k [u8], usize)];

/// Adjacent sorted keys that lead to the same page.
struct Group<'k> {
    page: Pgid,
    keys: Sorted<'k>,
    /// The estimated position of the first key in the page.
    fraction: Fraction,
}

impl<'i> Bucket<'i> {
    /// Borrows the values of several keys from a mapped file.
    ///
    /// The result has one entry per key. `None` does not prove that the key is absent: it is also
    /// the result for an unmapped file, an inline bucket or an error. Look such a key up again with
    /// [`Bucket::get`].
    pub fn lend<K: AsRef<[u8]>>(&self, keys: &[K]) -> Vec<Option<&'i [u8]>> {
        // Ignore errors here. The caller gets them when it retries the key with `get`.
        let mut values = self.lend_all(keys).unwrap_or_default();
        values.resize(keys.len(), None);
        values
    }

    fn lend_all<K: AsRef<[u8]>>(&self, keys: &[K]) -> Result<Vec<Option<&'i [u8]>>, Error> {
        let Root::Page(root) = *self.root() else { return Ok(Vec::new()) };
        let tx = self.tx();
        let reader = tx.reader();
        let image = tx.reader().image();
        let mut sorted: Vec<(&[u8], usize)> = keys.iter().map(K::as_ref).zip(0..).collect();
        sorted.sort_by(|a, b| compare(a.0, b.0));
        let mut values = vec![None; keys.len()];
        let mut groups = vec![Group { page: root, keys: &sorted, fraction: Fraction::default() }];
        let mut pages = Vec::with_capacity(keys.len());
        for _level in 0..DEPTH {
            if groups.is_empty() {
                break;
            }
            for group in &groups {
                black_box(image.warm(reader.offset(group.page)));
            }
            for group in groups.drain(..) {
                let page = tx.tree_page(group.page)?;
                if matches!(page.cow(), Cow::Owned(_)) {
                    return Ok(Vec::new());
                }
                pages.push((group.fraction.of(page.count()), page, group.keys));
            }
            for (guess, page, _) in &pages {
                black_box(key_at(page, *guess).ok().and_then(<[u8]>::first));
            }
            for (mut guess, page, keys) in pages.drain(..) {
                if page.is_leaf() {
                    for (key, position) in keys {
                        if let Some(value) = values.get_mut(*position) {
                            *value = value_near(&page, &mut guess, key);
                        }
                    }
                } else {
                    split(&page, guess, keys, &mut groups)
                        .map_err(|fault| tx.fault(&page, &fault))?;
                }
            }
        }
        for value in values.iter().flatten() {
            let lines = value.iter().take(PREFETCH_BYTES).step_by(CACHE_LINE);
            black_box(lines.fold(0, |all, byte| all ^ byte));
        }
        Ok(values)
    }
}

/// Compares two keys. 17-byte revision keys are compared as integers, which avoids calling memcmp.
#[inline(always)]
fn compare(a: &[u8], b: &[u8]) -> Ordering {
    match (a.split_first_chunk(), b.split_first_chunk()) {
        (Some((a, [a_last])), Some((b, [b_last]))) => {
            (u128::from_be_bytes(*a), a_last).cmp(&(u128::from_be_bytes(*b), b_last))
        }
        _ => a.cmp(b),
    }
}

#[inline(always)]
fn key_at<'p>(page: &'p Page<'_>, at: usize) -> Result<&'p [u8], Fault> {
    if page.is_leaf() { Ok(page.leaf(at)?.key) } else { Ok(page.branch(at)?.key) }
}

/// Divides keys among the children of a branch.
fn split<'k>(
    page: &Page<'_>,
    mut guess: usize,
    mut keys: Sorted<'k>,
    groups: &mut Vec<Group<'k>>,
) -> Result<(), Fault> {
    while let [(key, _), rest @ ..] = keys {
        let at = gallop(page, guess, key)?.unwrap_or_else(|next| next.saturating_sub(1));
        let element = page.branch(at)?;
        let (others, fraction) = match page.branch(at + 1) {
            Ok(next) => (
                rest.iter().take_while(|(other, _)| compare(other, next.key).is_lt()).count(),
                Fraction::between(element.key, key, next.key),
            ),
            Err(_) => (rest.len(), Fraction::default()),
        };
        let (own, later) = keys.split_at(1 + others);
        groups.push(Group { page: element.child, keys: own, fraction });
        (keys, guess) = (later, at + 1);
    }
    Ok(())
}

/// Returns the value of a key in a leaf, and moves `guess` past that key.
fn value_near<'i>(page: &Page<'i>, guess: &mut usize, key: &[u8]) -> Option<&'i [u8]> {
    let Cow::Borrowed(bytes) = *page.cow() else { return None };
    let at = gallop(page, *guess, key).ok()?.ok()?;
    *guess = at + 1;
    let (flags, _, start, end) = page.leaf_range(at).ok()?;
    if page.is_leaf() && flags & 1 == 0 { bytes.get(start..end) } else { None }
}

/// Searches a page like `binary_search`, but starts at `guess` and doubles the step each time.
fn gallop(page: &Page<'_>, guess: usize, key: &[u8]) -> Result<Result<usize, usize>, Fault> {
    let mut low = 0;
    let mut high = page.count();
    let mut at = guess;
    let mut step = 1;
    while low < high {
        at = at.clamp(low, high - 1);
        match compare(key_at(page, at)?, key) {
            Ordering::Equal => return Ok(Ok(at)),
            Ordering::Less => (low, at) = (at + 1, at + step),
            Ordering::Greater => (high, at) = (at, at.saturating_sub(step)),
        }
        if low > 0 && high < page.count() {
            at = low.midpoint(high);
        }
        step *= 2;
    }
    Ok(Err(low))
}

/// The approximate position of a key between two other keys, in units of 1/65,536.
#[derive(Debug, Clone, Copy, Default)]
struct Fraction(u16);

impl Fraction {
    fn between(from: &[u8], key: &[u8], to: &[u8]) -> Self {
        let common = from.iter().zip(to).take_while(|(one, other)| one == other).count();
        // Interpolate on the eight bytes after the common prefix of the bounds.
        let [from, key, to] =
            [from, key, to].map(|key| leading_number(key.get(common..).unwrap_or_default()));
        let distance = key.saturating_sub(from);
        let range = to.saturating_sub(from).max(1);
        // Drop low bits from both values, so that the shift by 16 cannot overflow.
        let excess_bits = 16_u32.saturating_sub(range.leading_zeros());
        let parts = ((distance.min(range) >> excess_bits) << 16) / (range >> excess_bits);
        Self(u16::try_from(parts).unwrap_or(u16::MAX))
    }

    /// Returns the index at this position among `count` elements.
    fn of(self, count: usize) -> usize {
        (usize::from(self.0) * count + (1 << 15)) >> 16
    }
}

/// Reads the first eight bytes as a big-endian number. Shorter input is padded with zeros.
fn leading_number(bytes: &[u8]) -> u64 {
    if let Some(eight) = bytes.first_chunk() {
        return u64::from_be_bytes(*eight);
    }
    let mut eight = [0; 8];
    eight.iter_mut().zip(bytes).for_each(|(into, byte)| *into = *byte);
    u64::from_be_bytes(eight)
}
