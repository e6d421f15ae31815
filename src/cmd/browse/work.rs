//! Reads the store on behalf of the UI thread.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use super::detail::{Renderer, Subject, Tab};
use super::document::Document;
use crate::cmd::analysis::count;
use crate::keys::analysis::browse::{BrowseStore, ChildrenPage, ChildrenRequest, Update};
use crate::keys::analysis::{Fetch, KeySource, SourceError};
use crate::keys::kubernetes::ResourceName;

pub(super) const LANES: usize = 4;
const MAX_RESULTS: u64 = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Query {
    Search(String),
    /// The deleted keys with a prefix.
    Deleted(Vec<u8>),
    /// The objects of a Kubernetes resource.
    Resource(String),
}

/// The state of a query that both threads use.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) query: Query,
    pub(super) canceled: AtomicBool,
    pub(super) percent: AtomicU64,
}

pub(super) enum Request {
    List(ChildrenRequest),
    /// Finds out whether a directory has any key.
    Check(ChildrenRequest),
    Detail(Subject),
    Find(Arc<Job>),
}

impl Request {
    /// Returns the thread for this request. Slow reads have their own, so they delay no others.
    pub(super) fn lane(&self) -> usize {
        match self {
            Self::List(_) | Self::Check(_) => 0,
            Self::Detail(Subject { tab: Tab::Value, deleted: false, .. }) => 1,
            Self::Detail(_) => 2,
            Self::Find(_) => 3,
        }
    }
}

pub(super) enum Reply {
    Update(Update),
    Listed(ChildrenRequest, Result<ChildrenPage, String>),
    Checked(Vec<u8>, ChildrenPage),
    Detail(Subject, Document),
    Found(Arc<Job>, Vec<u8>),
    Finished(Arc<Job>, Result<Summary, String>),
    /// A lane can take its next request.
    Idle(usize),
}

impl Reply {
    /// Returns whether replies of this kind can arrive too often to draw each one.
    pub(super) fn can_wait(&self) -> bool {
        matches!(self, Self::Update(Update::Changes(_)) | Self::Found(..))
    }
}

pub(super) struct Summary {
    pub(super) revision: i64,
    /// Why keys may be missing from the result.
    pub(super) gaps: Vec<String>,
}

pub(super) struct Worker<'a> {
    store: &'a dyn BrowseStore,
    renderer: Renderer,
    /// Held from the start of a listing until it is queued, so that no newer change overtakes it.
    order: Mutex<()>,
}

impl<'a> Worker<'a> {
    pub(super) fn new(store: &'a dyn BrowseStore, renderer: Renderer) -> Self {
        Self { store, renderer, order: Mutex::default() }
    }

    pub(super) fn follow(&self, reply: &dyn Fn(Reply)) {
        for update in self.store.updates() {
            let is_ordered = matches!(update, Update::Reset { .. } | Update::Changes(_));
            let _order = is_ordered.then(|| self.order.lock());
            reply(Reply::Update(update));
        }
    }

    pub(super) fn serve(&self, request: Request, reply: &dyn Fn(Reply)) {
        let lane = request.lane();
        match request {
            Request::List(listing) => {
                let _order = self.order.lock().unwrap_or_else(PoisonError::into_inner);
                let page = self.store.list(&listing).map_err(|error| self.store.describe(&error));
                reply(Reply::Listed(listing, page));
            }
            Request::Check(mut listing) => {
                let _order = self.order.lock().unwrap_or_else(PoisonError::into_inner);
                // A failed check is repeated after the next tick.
                while let Ok(mut page) = self.store.list(&listing) {
                    match page.next.take() {
                        Some(next) if page.entries.is_empty() => listing.from = next,
                        _ => {
                            reply(Reply::Checked(listing.prefix, page));
                            break;
                        }
                    }
                }
            }
            Request::Detail(subject) => {
                let document = self.renderer.render(self.store, &subject);
                reply(Reply::Detail(subject, document));
            }
            Request::Find(job) => {
                let summary =
                    self.store.source().and_then(|source| self.find(&*source, &job, reply));
                reply(Reply::Finished(job, summary.map_err(|error| self.store.describe(&error))));
            }
        }
        reply(Reply::Idle(lane));
    }

    fn find(
        &self,
        source: &dyn KeySource,
        job: &Arc<Job>,
        reply: &dyn Fn(Reply),
    ) -> Result<Summary, SourceError> {
        let selector = self.store.selector();
        let progress =
            |done: u64, total: u64| job.percent.store(done * 100 / total.max(1), Relaxed);
        let mut gaps = Vec::new();
        let mut found = 0;
        // Returns whether to continue.
        let mut emit = |key: &[u8]| {
            found += 1;
            let wanted = found <= MAX_RESULTS && !job.canceled.load(Relaxed);
            if wanted {
                reply(Reply::Found(job.clone(), key.to_vec()));
            }
            wanted
        };
        match &job.query {
            Query::Search(pattern) => {
                let matcher = self.renderer.matcher(pattern)?;
                let skipped = AtomicU64::new(0);
                let unfinished = AtomicU64::new(0);
                let stopped = AtomicBool::new(false);
                let test = |key: &[u8], value: &[u8], _| {
                    if job.canceled.load(Relaxed) {
                        // One more match returns control to the loop below.
                        return !stopped.swap(true, Relaxed);
                    }
                    let found = matcher.find_first(&self.renderer.decoder, key, value);
                    if !found.is_match() && found.error.is_some() {
                        skipped.fetch_add(1, Relaxed);
                    } else if !found.is_match() && found.limit.is_some() {
                        unfinished.fetch_add(1, Relaxed);
                    }
                    found.is_match()
                };
                for pair in source.scan(selector, Fetch::Matching(&test), &progress)? {
                    if !emit(&pair?.key) {
                        break;
                    }
                }
                if let skipped @ 1.. = skipped.load(Relaxed) {
                    gaps.push(format!(
                        "{} not searched",
                        count(skipped, "encrypted or undecodable value")
                    ));
                }
                if let unfinished @ 1.. = unfinished.load(Relaxed) {
                    gaps.push(format!("{} not fully searched", count(unfinished, "large value")));
                }
            }
            Query::Resource(name) => {
                let objects = selector.with_resource(ResourceName::new(name));
                for pair in source.scan(&objects, Fetch::Keys, &progress)? {
                    let key = pair?.key;
                    if selector.contains(&key) && !emit(&key) {
                        break;
                    }
                }
            }
            Query::Deleted(prefix) => {
                let scopes = selector.scopes().iter().filter_map(|scope| scope.within(prefix));
                let selector = selector.restricted_to(scopes.collect());
                for deletion in source.deleted(&selector, &progress)?.keys {
                    if !emit(&deletion?.last.pair.key) {
                        break;
                    }
                }
                gaps.push("A compaction removes deleted keys from this list".into());
            }
        }
        if found > MAX_RESULTS {
            gaps.insert(0, format!("Only the first {MAX_RESULTS} keys are listed"));
        }
        Ok(Summary { revision: source.revision(), gaps })
    }
}
