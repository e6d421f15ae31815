//! Stores files in an order that survives a crash and a second writer.
//!
//! Each function can be repeated after a failure at any step.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::part::{Part, Sealed};
use super::recorder::BackupRecorder;
use super::status::FailedPart;
use super::volume::ends_before;
use crate::backup::catalog::read_latest;
use crate::backup::chain::Chain;
use crate::backup::error::finding;
use crate::backup::format::{
    Encryption, HEAD, Header, LATEST, chain_number, changes_name, decode, kind,
};
use crate::backup::storage::BackupStore;
use crate::backup::{BackupTime, Error};

pub(super) const RETRY_DELAY: Duration = Duration::from_secs(1);
/// A request for a small file that takes this long is logged.
const SLOW_REQUEST: Duration = Duration::from_secs(15);

impl BackupRecorder {
    /// Repeats `attempt` until a storage outage is over. With `--once`, it tries only once.
    pub(super) async fn retry<T>(
        &self,
        mut attempt: impl AsyncFnMut() -> Result<T, Error>,
    ) -> Result<T, Error> {
        let mut failures = 0;
        loop {
            match attempt().await {
                Err(error @ Error::Io { .. }) if !self.is_fatal(&error) && !self.settings.once => {
                    self.report_retry(FailedPart::Storage, &error, &mut failures);
                    self.make_room(&error).await;
                    sleep(RETRY_DELAY).await;
                }
                result => {
                    if failures > 0 && result.is_ok() {
                        self.status.note("the storage is available again");
                    }
                    return result;
                }
            }
        }
    }

    /// Like [`BackupRecorder::blocking`], for work that should be quick.
    pub(super) async fn request<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Arc<dyn BackupStore>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let mut request = pin!(self.blocking(work));
        if let Ok(result) = timeout(SLOW_REQUEST, &mut request).await {
            return result;
        }
        let seconds = SLOW_REQUEST.as_secs();
        self.status.warn(format_args!("a storage request has taken {seconds} seconds so far"));
        request.await
    }

    pub(super) async fn read_part(&self, chain: &Chain, sequence: u64) -> Result<Part, Error> {
        let chain = chain.clone();
        self.request(move |_| Part::read(&chain.file(sequence)?)).await
    }

    /// Extends the newest chain, and waits out a storage outage.
    pub(super) async fn append(&self, sealed: &Arc<Sealed>) -> Result<(), Error> {
        self.retry(async || {
            // Check for another writer of the chain. If there is no file to create, nothing else
            // would reveal one.
            self.check_newest(&sealed.head, sealed.file.is_none()).await?;
            self.create_file(sealed.clone()).await?;
            self.write_head(sealed.head.clone()).await
        })
        .await?;
        self.mark_stored(&sealed.head);
        Ok(())
    }

    /// Extends a chain that may no longer be the newest, so that `prune` can remove it at any time.
    pub(super) async fn append_to_earlier(&self, sealed: &Arc<Sealed>) -> Result<(), Error> {
        self.create_file(sealed.clone()).await?;
        let chain = sealed.head.origin.name.clone();
        let content = self.keyring.encode(&sealed.head, &[])?;
        self.request(move |store| {
            // Do not write to a pruned chain, because a new head would make it look damaged.
            if !is_finished(&**store, &chain)? {
                return Err(Error::Conflict);
            }
            store.write(&format!("{chain}/{HEAD}"), &mut &content[..]).map(drop)
        })
        .await
    }

    /// Fails if a later chain exists. With `is_end`, also fails if a file follows `head`.
    pub(super) async fn check_newest(&self, head: &Header, is_end: bool) -> Result<(), Error> {
        let chain = head.origin.name.clone();
        let next = is_end.then(|| changes_name(&chain, head.sequence + 1));
        let stored = self.status.head().expect("a session has read or written its chain");
        let is_superseded = move |store: &Arc<dyn BackupStore>| {
            Ok(has_rival(&**store, &chain, false)?
                || finding(read_latest(&**store))?.map(|(name, _)| name) != Ok(chain)
                || ends_before(&**store, &stored)?
                || next.map(|next| store.open(&next)).transpose()?.flatten().is_some())
        };
        while self.request(is_superseded.clone()).await? {
            if !self.wait_for_volume().await? {
                return Err(Error::Conflict);
            }
        }
        Ok(())
    }

    /// Stores the change file of `sealed`, if it has one.
    pub(super) async fn create_file(&self, sealed: Arc<Sealed>) -> Result<(), Error> {
        if sealed.file.is_none() {
            return Ok(());
        }
        self.request(move |store| {
            let name = changes_name(&sealed.head.origin.name, sealed.head.sequence);
            let content = sealed.file.as_deref().unwrap_or_default();
            // Accept an existing file with the same content, because an earlier attempt may have
            // stored the file and lost the reply.
            let has_own_content =
                store.create(&name, content)? || store.read(&name)? == sealed.file;
            if has_own_content { Ok(()) } else { Err(Error::Conflict) }
        })
        .await
    }

    pub(super) async fn write_head(&self, head: Header) -> Result<(), Error> {
        self.write_header(format!("{}/{HEAD}", head.origin.name), head).await
    }

    pub(super) async fn write_latest(&self, chain: &str) -> Result<(), Error> {
        let mut latest = Header::naming(kind::LATEST, chain);
        // This gives the file a version at which releases without encryption stop.
        latest.origin.encryption = self.keyring.encrypts().then(Encryption::default);
        self.write_file(LATEST.to_owned(), latest.to_file(&[])).await
    }

    /// Fails if the location has been encrypted since the survey, and this process does not encrypt.
    pub(super) async fn check_writable(&self) -> Result<(), Error> {
        if self.keyring.encrypts() {
            return Ok(());
        }
        let latest = self.request(|store| finding(read_latest(&**store))).await?;
        self.keyring.check_writable(matches!(latest, Ok((_, true))))
    }

    pub(super) async fn write_header(&self, name: String, header: Header) -> Result<(), Error> {
        self.write_file(name, self.keyring.encode(&header, &[])?).await
    }

    async fn write_file(&self, name: String, content: Vec<u8>) -> Result<(), Error> {
        self.request(move |store| store.write(&name, &mut &content[..]).map(drop)).await
    }

    /// Makes a new chain the newest one. Its files must already be stored.
    ///
    /// A failed attempt may have taken effect, so the previous chain cannot go on after this call.
    pub(super) async fn publish(&self, head: &mut Header) -> Result<(), Error> {
        self.retry(async || {
            head.end_incidents(self.now());
            let chain = head.origin.name.clone();
            let name = chain.clone();
            let next = changes_name(&chain, head.sequence + 1);
            let own = self.chain_of(head)?;
            // Check for a conflict on each attempt, because another process can take the chain over
            // between two attempts, or prune it as abandoned.
            let is_superseded = move |store: &Arc<dyn BackupStore>| {
                Ok(has_rival(&**store, &name, true)?
                    || store.open(&next)?.is_some()
                    || !own.has_all_files()?)
            };
            if self.request(is_superseded).await? {
                return Err(Error::Conflict);
            }
            self.unfinished.take();
            self.write_head(head.clone()).await?;
            // Check again, because two writers can pass the first check at once. The later one sees
            // the other here.
            let name = chain.clone();
            if self.request(move |store| has_rival(&**store, &name, true)).await? {
                self.write_head(Header::naming(kind::PRUNED, &chain)).await?;
                return Err(Error::Conflict);
            }
            self.write_latest(&chain).await
        })
        .await?;
        self.mark_stored(head);
        Ok(())
    }

    fn mark_stored(&self, head: &Header) {
        self.volume.lost_at.take();
        self.status.stored(head, self.now().since(BackupTime(head.state.confirmed.time)));
    }
}

/// Returns whether another writer has finished a chain that supersedes this one.
fn has_rival(store: &dyn BackupStore, chain: &str, is_new: bool) -> Result<bool, Error> {
    for name in store.list("")?.keys().map(String::as_str) {
        if chain_number(name) >= chain_number(chain)
            && (name > chain || (is_new && name != chain))
            && is_finished(store, name)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn is_finished(store: &dyn BackupStore, chain: &str) -> Result<bool, Error> {
    Ok(read_head(store, chain)?.is_some())
}

/// Returns the stored head of a finished chain, or `None` if it has no readable one.
pub(super) fn read_head(store: &dyn BackupStore, chain: &str) -> Result<Option<Header>, Error> {
    let Some(content) = store.read(&format!("{chain}/{HEAD}"))? else { return Ok(None) };
    let head = finding(decode(chain, &content))?.ok().map(|(head, _)| head);
    Ok(head.filter(|head| head.kind == kind::HEAD && head.origin.name == chain))
}

/// Returns whether the storage refuses to replace a file. Some S3 services ignore the condition.
pub(super) fn has_conditional_writes(store: &dyn BackupStore, chain: &str) -> Result<bool, Error> {
    let name = changes_name(chain, 0);
    let content = store.read(&name)?.ok_or(Error::Conflict)?;
    Ok(!store.create(&name, &content)?)
}
