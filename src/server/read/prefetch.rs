//! Reads the next page of a paginated range while the client processes the current one.
//!
//! Kubernetes lists a large range page by page at a fixed revision, so the next request is
//! predictable and its result cannot change. Prefetching starts once the second page is requested.
//! A single page therefore costs nothing extra, and an abandoned listing costs one page. The cache
//! holds a few small pages for at most a second.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::Duration;

use tokio::sync::oneshot;

use super::Page;
use crate::pb::etcdserverpb::RangeRequest;
use crate::server::node::Node;
use crate::store::{Error, View};

/// The maximum number of listings that one runtime tracks.
const LISTINGS: usize = 4;

/// The page sizes that are prefetched. Smaller pages gain little, and larger ones cost too much
/// memory.
const SIZES: RangeInclusive<usize> = 32 << 10..=4 << 20;

/// How long a prefetched page is kept.
const KEPT: Duration = Duration::from_secs(1);

/// Predicts and prefetches page requests.
#[derive(Debug, Default)]
pub struct Ahead {
    expected: RefCell<VecDeque<Expected>>,
    /// The ID of the next prediction.
    numbers: Cell<u64>,
}

#[derive(Debug)]
struct Expected {
    number: u64,
    request: RangeRequest,
    /// The prefetched page, or `None` if the request is only predicted.
    page: Option<oneshot::Receiver<Page>>,
}

impl Ahead {
    /// Returns a prefetched page, or reads the page from `view`.
    ///
    /// # Errors
    /// Fails if the revision is compacted or in the future, or if the store cannot be read.
    pub async fn page(
        self: &Rc<Self>,
        node: &Node,
        view: &View,
        mut request: RangeRequest,
    ) -> Result<Page, Error> {
        // The flag does not affect the result, so it must not prevent a match.
        request.serializable = false;
        let expected = self.take(&request);
        // The revision may have been compacted since the page was prefetched.
        view.at(request.revision)?;
        let listed = expected.is_some();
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
            && SIZES.contains(&page.size())
        {
            self.expect(node, next, page.size(), listed);
        }
        Ok(page)
    }

    fn take(&self, request: &RangeRequest) -> Option<Expected> {
        let mut expected = self.expected.borrow_mut();
        let at = expected.iter().position(|expected| expected.request == *request)?;
        expected.remove(at)
    }

    /// Records the next request, and prefetches it if `prefetch` is set. `size` is a size estimate.
    fn expect(self: &Rc<Self>, node: &Node, request: &RangeRequest, size: usize, listed: bool) {
        let number = self.numbers.get();
        self.numbers.set(number + 1);
        let page = listed.then(|| {
            let (sender, page) = oneshot::channel();
            let (ahead, node, request) = (Rc::downgrade(self), node.clone(), request.clone());
            tokio::task::spawn_local(async move {
                read(node, request, size, sender).await;
                if let Some(ahead) = ahead.upgrade() {
                    ahead.expected.borrow_mut().retain(|expected| expected.number != number);
                }
            });
            page
        });
        let mut expected = self.expected.borrow_mut();
        if expected.len() == LISTINGS {
            expected.pop_front();
        }
        expected.push_back(Expected { number, request: request.clone(), page });
    }
}

/// Reads a page and sends it to `sender`. Returns when the page should be evicted.
async fn read(node: Node, request: RangeRequest, size: usize, mut sender: oneshot::Sender<Page>) {
    // Let the current reply go out first.
    tokio::task::yield_now().await;
    let view = node.view();
    let page = tokio::select! {
        page = Page::read(&view, &request, size + size / 8) => page,
        // Newer listings have evicted this one.
        () = sender.closed() => return,
    };
    drop((view, node));
    if page.is_ok_and(|page| sender.send(page).is_ok()) {
        tokio::time::sleep(KEPT).await;
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::sync::Arc;

    use super::*;
    use crate::disk::{InMemory, Storage};
    use crate::pb::etcdserverpb::{CompactionRequest, PutRequest};
    use crate::server::bootstrap::start::{Options, start};
    use crate::server::read;
    use crate::server::write::propose::Checked;

    fn kept(ahead: &Ahead) -> Vec<bool> {
        ahead.expected.borrow().iter().map(|expected| expected.page.is_some()).collect()
    }

    async fn put(node: &Node, key: usize, value: &str) {
        let (key, value) = (format!("k{key:03}").into(), value.to_owned().into());
        let request = PutRequest { key, value, ..PutRequest::default() };
        node.propose(Checked::Put(request)).await.unwrap();
    }

    #[test]
    fn a_page_of_a_listing_is_read_before_it_is_asked_for() {
        let storage: Arc<dyn Storage> = Arc::new(InMemory::default());
        storage.create_dir_all(Path::new("data"), 0o700).unwrap();
        let options = Options::new("data", read::range);
        let (node, running) = start(&storage, &options).unwrap().run(storage).unwrap();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(tokio::task::LocalSet::new().run_until(async {
            for key in 0..60 {
                put(&node, key, &"v".repeat(8 << 10)).await;
            }
            let ahead = Rc::new(Ahead::default());
            let header = node.header_now();
            let ask = async |request: &RangeRequest| {
                let page = ahead.page(&node, &node.view(), request.clone()).await?;
                let next = page.next.clone();
                let alone = read::encoded(&node.view(), request, &header).await?;
                assert_eq!(page.with(&header).message(), alone.message());
                Ok::<_, Error>(next)
            };
            let begin = RangeRequest {
                key: "k".into(),
                range_end: "l".into(),
                limit: 10,
                ..RangeRequest::default()
            };
            let second = ask(&begin).await.unwrap().unwrap();
            assert_eq!(
                (second.revision, kept(&ahead)),
                (61, vec![false]),
                "one page is no listing"
            );
            // A later write does not appear in the listing.
            put(&node, 25, "new").await;
            let third = ask(&second).await.unwrap().unwrap();
            assert_eq!(kept(&ahead), [true]);
            let third = RangeRequest { serializable: true, ..third };
            let fourth = ask(&third).await.unwrap().unwrap();
            assert_eq!(kept(&ahead), [true]);
            // A request with a different limit does not match the prediction.
            let other = RangeRequest { limit: 11, ..fourth.clone() };
            ask(&other).await.unwrap().unwrap();
            assert_eq!(kept(&ahead), [true, false]);
            // A compaction invalidates a page that was already prefetched.
            let compact = CompactionRequest { revision: 62, physical: true };
            node.propose(Checked::Compact(compact)).await.unwrap();
            let late = ahead.page(&node, &node.view(), fourth).await;
            assert!(matches!(late, Err(Error::OutOfRange(_))));
            // Small pages are not prefetched.
            let mut next = Some(RangeRequest { limit: 2, ..begin.clone() });
            while let Some(request) = next {
                next = ask(&request).await.unwrap();
                assert!(!kept(&ahead).contains(&true));
            }
            for _ in 0..2 * LISTINGS {
                let second = ask(&begin).await.unwrap().unwrap();
                ask(&second).await.unwrap();
            }
            assert_eq!(kept(&ahead), [true; LISTINGS], "the oldest make room");
            tokio::time::sleep(KEPT + KEPT / 2).await;
            assert!(kept(&ahead).is_empty(), "none is kept for long");
        }));
        drop(node);
        running.stop().unwrap();
    }
}
