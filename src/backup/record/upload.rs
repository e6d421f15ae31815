//! Stores files in an order that survives a crash and a second writer.

use std::sync::Arc;
use std::time::Duration;

use super::Recorder;
use super::batch::Sealed;
use crate::backup::Error;
use crate::backup::catalog::read_latest;
use crate::backup::error::finding;
use crate::backup::format::{HEAD, Header, LATEST, chain_number, changes_name, decode, kind};
use crate::backup::storage::Store;

const RETRY_DELAY: Duration = Duration::from_secs(1);

impl Recorder {
    /// Runs storage calls on another thread.
    pub(super) async fn blocking<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let recorder = self.clone();
        tokio::task::spawn_blocking(move || work(&recorder))
            .await
            .expect("storage calls do not panic")
    }

    /// Stores a change file and its head, and waits out a storage outage.
    pub(super) async fn upload(self: Arc<Self>, sealed: Sealed) -> Result<(), Error> {
        let (sealed, mut failures) = (Arc::new(sealed), 0);
        loop {
            let sealed = sealed.clone();
            match self.blocking(move |recorder| publish(&*recorder.store, &sealed)).await {
                Err(error @ Error::Io { .. }) if !self.settings.once => {
                    self.report_retry(&error, &mut failures);
                    tokio::time::sleep(RETRY_DELAY).await;
                }
                result => {
                    if failures > 0 {
                        self.observer.note("the storage is available again");
                    }
                    return result;
                }
            }
        }
    }
}

/// This can be repeated after a failure at any step.
fn publish(store: &dyn Store, Sealed { file, head }: &Sealed) -> Result<(), Error> {
    let (chain, is_new) = (&head.origin.name, head.sequence == 0 && file.is_some());
    if has_rival(store, chain, is_new)?
        || !is_new && finding(read_latest(store))?.as_ref() != Ok(chain)
    {
        return Err(Error::Conflict);
    }
    let name = changes_name(chain, head.sequence);
    // An earlier attempt may have stored the file and lost the reply.
    if let Some(content) = file
        && !store.create(&name, content)?
        && store.read(&name)? != *file
    {
        return Err(Error::Conflict);
    }
    // On an idle cluster, nothing else would reveal that another writer has extended the chain.
    if file.is_none() && store.open(&changes_name(chain, head.sequence + 1))?.is_some() {
        return Err(Error::Conflict);
    }
    store.write(&format!("{chain}/{HEAD}"), &mut &head.to_file(&[])[..])?;
    if is_new { write_latest(store, chain) } else { Ok(()) }
}

/// Returns whether another writer has finished a chain that supersedes this one.
fn has_rival(store: &dyn Store, chain: &str, is_new: bool) -> Result<bool, Error> {
    for name in store.list("")?.keys().map(String::as_str) {
        if chain_number(name) >= chain_number(chain)
            && (name > chain || is_new && name != chain)
            && let Some(head) = store.read(&format!("{name}/{HEAD}"))?
            && finding(decode(name, &head))?
                .is_ok_and(|(head, _)| head.kind == kind::HEAD && head.origin.name == name)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

pub(super) fn write_latest(store: &dyn Store, chain: &str) -> Result<(), Error> {
    store.write(LATEST, &mut &Header::naming(kind::LATEST, chain).to_file(&[])[..]).map(drop)
}

/// Returns whether the storage refuses to replace a file. Some S3 services ignore the condition.
pub(super) fn has_conditional_writes(store: &dyn Store, chain: &str) -> Result<bool, Error> {
    let name = changes_name(chain, 0);
    let content = store.read(&name)?.ok_or(Error::Conflict)?;
    Ok(!store.create(&name, &content)?)
}
