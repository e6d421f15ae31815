//! Reads the next page of a paginated range while the client processes the current one.
//!
//! Kubernetes lists a large range page by page at a fixed revision, so the next request is
//! predictable and its result cannot change. Prefetching starts once the second page is requested.
//! A client that reads only one page therefore causes no extra read, and an abandoned listing
//! wastes at most one page. The cache holds a few pages of up to about 4 MiB, each for at most a
//! second.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::Duration;

use tokio::sync::oneshot;

use super::Page;
use super::reply::MAX_BUFFERED_BYTES;
use crate::pb::etcdserverpb::RangeRequest;
use crate::server::node::ServerNode;
use crate::store::{Error, StoreView};

/// The maximum number of listings that one runtime tracks.
const MAX_LISTINGS: usize = 4;

/// The page sizes to prefetch. Smaller pages gain little, and larger ones cost too much memory.
const PAGE_SIZES: RangeInclusive<usize> = 32 << 10..=MAX_BUFFERED_BYTES;

const PAGE_TTL: Duration = Duration::from_secs(1);

/// Predicts and prefetches page requests.
#[derive(Debug, Default)]
pub(crate) struct Prefetcher {
    expected: RefCell<VecDeque<Prediction>>,
    next_id: Cell<u64>,
}

#[derive(Debug)]
struct Prediction {
    id: u64,
    request: RangeRequest,
    /// The prefetched page, or `None` if the request is only predicted.
    page: Option<oneshot::Receiver<Page>>,
}

impl Prefetcher {
    /// Returns a prefetched page, or reads the page from `view`. Fails if the revision is compacted
    /// or in the future, or if the store cannot be read.
    pub(crate) async fn page(
        self: &Rc<Self>,
        node: &ServerNode,
        view: &StoreView,
        mut request: RangeRequest,
    ) -> Result<Page, Error> {
        // `serializable` does not affect the result, so clear it before matching a prediction.
        request.serializable = false;
        let expected = self.take(&request);
        // Check the revision again, because it may have been compacted since the page was
        // prefetched.
        view.at(request.revision)?;
        let prefetch = expected.is_some();
        let read = match expected.and_then(|expected| expected.page) {
            // If the prefetch failed, the page is read again below.
            Some(page) => page.await.ok(),
            None => None,
        };
        let page = match read {
            Some(page) => page,
            None => Page::read(view, &request, 0).await?,
        };
        if let Some(next) = &page.next
            && PAGE_SIZES.contains(&page.size())
        {
            self.predict(node, next, page.size(), prefetch);
        }
        Ok(page)
    }

    fn take(&self, request: &RangeRequest) -> Option<Prediction> {
        let mut expected = self.expected.borrow_mut();
        let at = expected.iter().position(|expected| expected.request == *request)?;
        expected.remove(at)
    }

    /// Records the predicted `request`, and starts reading its page if `prefetch` is set. `size` is
    /// the size of the previous page.
    fn predict(
        self: &Rc<Self>,
        node: &ServerNode,
        request: &RangeRequest,
        size: usize,
        prefetch: bool,
    ) {
        let id = self.next_id.get();
        self.next_id.set(id + 1);
        let page = if prefetch {
            let (sender, page) = oneshot::channel();
            let prefetcher = Rc::downgrade(self);
            let node = node.clone();
            let request = request.clone();
            tokio::task::spawn_local(async move {
                read(node, request, size, sender).await;
                if let Some(prefetcher) = prefetcher.upgrade() {
                    prefetcher.expected.borrow_mut().retain(|expected| expected.id != id);
                }
            });
            Some(page)
        } else {
            None
        };
        let mut expected = self.expected.borrow_mut();
        if expected.len() == MAX_LISTINGS {
            expected.pop_front();
        }
        expected.push_back(Prediction { id, request: request.clone(), page });
    }
}

/// Reads a page, sends it to `sender`, and waits for `PAGE_TTL`. The caller then evicts the page.
async fn read(
    node: ServerNode,
    request: RangeRequest,
    size: usize,
    mut sender: oneshot::Sender<Page>,
) {
    // Let the current reply go out first.
    tokio::task::yield_now().await;
    let view = node.view();
    let page = tokio::select! {
        page = Page::read(&view, &request, size + size / 8) => page,
        // Stop if the prediction was evicted, or its client has gone.
        () = sender.closed() => return,
    };
    drop((view, node));
    if page.is_ok_and(|page| sender.send(page).is_ok()) {
        tokio::time::sleep(PAGE_TTL).await;
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::sync::Arc;

    use super::*;
    use crate::base::disk::{InMemory, Storage};
    use crate::pb::etcdserverpb::{CompactionRequest, PutRequest};
    use crate::server::bootstrap::start::start;
    use crate::server::options::ServerOptions;
    use crate::server::read;
    use crate::server::write::propose::WriteRequest;

    fn prefetched(prefetcher: &Prefetcher) -> Vec<bool> {
        prefetcher.expected.borrow().iter().map(|expected| expected.page.is_some()).collect()
    }

    async fn put(node: &ServerNode, key: usize, value: &str) {
        let key = format!("k{key:03}").into();
        let value = value.to_owned().into();
        let request = PutRequest { key, value, ..PutRequest::default() };
        node.propose(WriteRequest::Put(request)).await.unwrap();
    }

    #[test]
    fn next_page_of_a_listing_is_prefetched() {
        let storage: Arc<dyn Storage> = Arc::new(InMemory::default());
        storage.create_dir_all(Path::new("data"), 0o700).unwrap();
        let options = ServerOptions::new("data");
        let (node, running) = start(&storage, &options).unwrap().run(storage).unwrap();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(tokio::task::LocalSet::new().run_until(async {
            for key in 0..60 {
                put(&node, key, &"v".repeat(8 << 10)).await;
            }
            let prefetcher = Rc::new(Prefetcher::default());
            let header = node.header_now();
            let fetch = async |request: &RangeRequest| {
                let page = prefetcher.page(&node, &node.view(), request.clone()).await?;
                let next = page.next.clone();
                let direct = read::encoded(&node.view(), request, &header).await?;
                let view = node.view();
                let page = page.with(&header).into_frame(&node, &view);
                assert_eq!(page.message(), direct.into_frame(&node, &view).message());
                Ok::<_, Error>(next)
            };
            let begin = RangeRequest {
                key: "k".into(),
                range_end: "l".into(),
                limit: 10,
                ..RangeRequest::default()
            };
            let second = fetch(&begin).await.unwrap().unwrap();
            assert_eq!(
                (second.revision, prefetched(&prefetcher)),
                (61, vec![false]),
                "a first page starts no prefetch"
            );
            // A later write does not appear in the listing.
            put(&node, 25, "new").await;
            let third = fetch(&second).await.unwrap().unwrap();
            assert_eq!(prefetched(&prefetcher), [true]);
            let third = RangeRequest { serializable: true, ..third };
            let fourth = fetch(&third).await.unwrap().unwrap();
            assert_eq!(prefetched(&prefetcher), [true]);
            // A request with a different limit does not match the prediction.
            let other = RangeRequest { limit: 11, ..fourth.clone() };
            fetch(&other).await.unwrap().unwrap();
            assert_eq!(prefetched(&prefetcher), [true, false]);
            // A compaction invalidates a page that was already prefetched.
            let compact = CompactionRequest { revision: 62, physical: true };
            node.propose(WriteRequest::Compact(compact)).await.unwrap();
            let late = prefetcher.page(&node, &node.view(), fourth).await;
            assert!(matches!(late, Err(Error::OutOfRange(_))));
            // Small pages are not prefetched.
            let mut next = Some(RangeRequest { limit: 2, ..begin.clone() });
            while let Some(request) = next {
                next = fetch(&request).await.unwrap();
                assert!(!prefetched(&prefetcher).contains(&true));
            }
            for _ in 0..2 * MAX_LISTINGS {
                let second = fetch(&begin).await.unwrap().unwrap();
                fetch(&second).await.unwrap();
            }
            assert_eq!(
                prefetched(&prefetcher),
                [true; MAX_LISTINGS],
                "the oldest listings are evicted"
            );
            tokio::time::sleep(PAGE_TTL + PAGE_TTL / 2).await;
            assert!(prefetched(&prefetcher).is_empty(), "prefetched pages expire");
        }));
        drop(node);
        running.stop().unwrap();
    }
}
