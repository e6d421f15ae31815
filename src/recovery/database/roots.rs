//! Finds the root pages of a database, and reads all buckets except `key` from the newest ones.
//!
//! Every commit writes a new root page, and old ones stay in the file until their space is reused.
//! The consistent index in bucket `meta` orders them when the meta pages cannot.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::carve;
use super::pages::{Pages, Step};
use crate::base::disk::Image;
use crate::format::bolt::{self, Page, Pgid, Root};
use crate::format::schema::Bucket;
use crate::recovery::buckets::{Buckets, is_valid};

/// The buckets of one commit.
#[derive(Default)]
pub(super) struct Commit<'i> {
    pub(super) buckets: BTreeMap<Bucket, Root<'i>>,
    unknown: Vec<Vec<u8>>,
    pub(super) damaged: bool,
    /// A valid meta page names this root.
    pub(super) has_meta_page: bool,
    /// Both meta pages are valid, and the newer one names this root.
    pub(super) is_last: bool,
}

impl<'i> Commit<'i> {
    pub(super) fn read(pages: &Pages<'i>, root: Pgid) -> Self {
        let mut commit = Self {
            has_meta_page: pages.meta_roots.contains(&root),
            is_last: matches!(pages.meta_roots[..], [last, _] if last == root),
            ..Self::default()
        };
        pages.walk(&Root::Page(root), &mut |step, _| match step {
            Step::Leaf(page) => (0..page.count()).for_each(|index| commit.add(pages, page, index)),
            Step::Lost(id, _) => {
                commit.damaged = true;
                let (offset, bytes) = pages.raw(id, 1);
                for bucket in Bucket::ALL {
                    let found =
                        carve::bucket(&bytes, offset, bucket.name().as_bytes(), pages.count());
                    if let Some(root) = found {
                        commit.buckets.entry(bucket).or_insert(root);
                    }
                }
            }
        });
        commit.damaged |=
            [Bucket::Key, Bucket::Meta].iter().any(|vital| !commit.buckets.contains_key(vital));
        commit
    }

    fn add(&mut self, pages: &Pages<'i>, page: &Page<'i>, index: usize) {
        let name = page.key(index).unwrap_or_default();
        match (Bucket::named(name), bolt::Bucket::of_element(pages.tx, page, index)) {
            (Some(bucket), Ok(found)) => drop(self.buckets.insert(bucket, found.root().clone())),
            (None, Ok(_)) if page.leaf(index).is_ok_and(|element| element.is_bucket()) => {
                self.unknown.push(name.to_vec());
            }
            _ => self.damaged = true,
        }
    }

    /// Adds the rows of `bucket` that `into` lacks. Returns whether the bucket is intact.
    pub(super) fn copy_bucket(
        &self,
        pages: &Pages<'i>,
        bucket: Bucket,
        into: &mut Buckets,
    ) -> bool {
        let Some(root) = self.buckets.get(&bucket) else {
            // Treat the bucket as really absent only if the commit is sound and has no unknown
            // bucket. An unknown bucket may be this one with a corrupt name.
            return self.has_meta_page && !self.damaged && self.unknown.is_empty();
        };
        let mut intact = true;
        pages.walk(root, &mut |step, _| match step {
            Step::Leaf(page) => intact &= copy_rows(page, bucket, into),
            Step::Lost(_, page) => {
                intact = false;
                if let Some(page) = page {
                    copy_rows(page, bucket, into);
                }
            }
        });
        intact
    }

    /// Reads all buckets except `key`. A damaged one is taken from `fallback`, and marked.
    pub(super) fn read_buckets(&self, pages: &Pages<'i>, fallback: &Buckets) -> Buckets {
        let mut buckets = Buckets::default();
        buckets.unknown.clone_from(&self.unknown);
        for bucket in Bucket::ALL.into_iter().filter(|bucket| *bucket != Bucket::Key) {
            if !self.copy_bucket(pages, bucket, &mut buckets) {
                buckets.copy_from(fallback, &[bucket]);
                buckets.damaged.insert(bucket);
            }
        }
        buckets
    }

    /// Returns a value that is greater for a later commit.
    pub(super) fn recency(&self, pages: &Pages<'i>) -> impl Ord + use<> {
        let mut buckets = Buckets::default();
        self.copy_bucket(pages, Bucket::Meta, &mut buckets);
        self.copy_bucket(pages, Bucket::Auth, &mut buckets);
        let meta = buckets.meta();
        let progress = (meta.consistent_index, meta.scheduled_compact, meta.finished_compact);
        (progress, buckets.auth_revision(), buckets.auth_enabled(), self.buckets.len())
    }
}

/// Adds the valid rows of a leaf that `into` lacks. Returns whether all rows are valid.
fn copy_rows(page: &Page<'_>, bucket: Bucket, into: &mut Buckets) -> bool {
    let rows = (0..page.count()).filter_map(|index| page.leaf(index).ok());
    let mut valid = 0;
    for row in rows.filter(|row| is_valid(bucket, row.key, row.value)) {
        into.get_mut(bucket).entry(row.key.to_vec()).or_insert_with(|| row.value.to_vec());
        valid += 1;
    }
    valid == page.count()
}

/// Reads all buckets except `key`, as far as they are readable.
pub(crate) fn read_buckets(image: &dyn Image) -> Buckets {
    let pages = Pages::open(image);
    let (_, mut buckets) = read_commits(&pages);
    if pages.meta_roots.len() < 2 {
        // Mark every bucket as damaged, because a later commit may be lost.
        buckets.damaged.extend(Bucket::ALL);
    }
    buckets
}

/// Like [`read_buckets`], but reads the commit that etcd opens even if a later one may be lost.
pub(crate) fn read_opened_buckets(image: &dyn Image) -> Buckets {
    let pages = Pages::open(image);
    match pages.meta_roots[..] {
        [only] => Commit::read(&pages, only).read_buckets(&pages, &Buckets::default()),
        _ => read_buckets(image),
    }
}

/// Returns the known commits, newest first, and the newest readable content of each bucket.
pub(super) fn read_commits<'i>(pages: &Pages<'i>) -> (Vec<Commit<'i>>, Buckets) {
    let mut commits: Vec<_> =
        pages.meta_roots.iter().map(|root| Commit::read(pages, *root)).collect();
    let ordered = if commits.len() == 2 { 2 } else { 0 };
    if matches!(&commits[..], [newest, _] if !newest.damaged) {
        let (buckets, _) = combine(pages, &commits);
        if buckets.damaged.is_empty() {
            return (commits, buckets);
        }
    }
    commits.extend(orphaned_commits(pages));
    commits.split_at_mut(ordered).1.sort_by_cached_key(|commit| Reverse(commit.recency(pages)));
    let (mut buckets, lost) = combine(pages, &commits);
    // Scan the file for the leaves of lost buckets. Only these buckets outgrow the root page and
    // have rows that identify their bucket.
    for bucket in [Bucket::Lease, Bucket::AuthUsers, Bucket::AuthRoles] {
        if lost.contains(&bucket) {
            for page in pages.all().filter(|page| is_leaf_of(bucket, page)) {
                copy_rows(&page, bucket, &mut buckets);
            }
        }
    }
    (commits, buckets)
}

/// Returns whether `page` is a leaf whose rows are all valid in `bucket`.
fn is_leaf_of(bucket: Bucket, page: &Page<'_>) -> bool {
    let valid = |index| page.leaf(index).is_ok_and(|row| is_valid(bucket, row.key, row.value));
    page.is_leaf() && (0..page.count()).all(valid)
}

/// Scans the file for root pages that no valid meta page names.
pub(super) fn orphaned_commits<'i>(pages: &Pages<'i>) -> impl Iterator<Item = Commit<'i>> {
    let is_root = |page: &Page<'_>| {
        let names_buckets = !page.is_leaf() || page.leaf(0).is_ok_and(|first| first.is_bucket());
        names_buckets && page.key(0).and_then(Bucket::named).is_some()
    };
    let ids = pages.ids().filter(|id| !pages.meta_roots.contains(id));
    ids.filter_map(|id| pages.get(id)).filter(is_root).map(|page| Commit::read(pages, page.id()))
}

/// Reads each bucket from ever older commits until one has it intact. Also returns the buckets for
/// which no commit with a meta page does.
fn combine<'i>(pages: &Pages<'i>, commits: &[Commit<'i>]) -> (Buckets, Vec<Bucket>) {
    let mut buckets = Buckets::default();
    let mut lost = Vec::new();
    buckets.unknown = commits.first().map(|commit| commit.unknown.clone()).unwrap_or_default();
    for bucket in Bucket::ALL.into_iter().filter(|bucket| *bucket != Bucket::Key) {
        let intact =
            commits.iter().position(|commit| commit.copy_bucket(pages, bucket, &mut buckets));
        if intact != Some(0) {
            buckets.damaged.insert(bucket);
            let source = intact.and_then(|number| commits.get(number));
            if source.is_none_or(|commit| !commit.has_meta_page) {
                lost.push(bucket);
            }
        }
    }
    (buckets, lost)
}
