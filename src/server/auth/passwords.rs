//! Runs bcrypt off the runtime threads, with bounds on running and waiting requests.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use tokio::sync::Semaphore;

use crate::server::error::{Refused, texts};
use crate::server::node::PATIENCE;
use crate::store::auth::{DEFAULT_BCRYPT_COST, MAX_PASSWORD_BYTES, hash_password, verify_password};

/// Requests that may wait in one queue. Further requests are rejected at once.
const MAX_WAITING: usize = 512;

pub(crate) struct Passwords {
    cost: u32,
    logins: Queue,
    /// A separate queue lets root change a password during a flood of logins.
    changes: Queue,
}

impl Passwords {
    pub(super) fn new(mut cost: u32) -> Self {
        if !(4..=31).contains(&cost) {
            tracing::warn!(cost, "--bcrypt-cost must be 4 to 31; using {DEFAULT_BCRYPT_COST}");
            cost = DEFAULT_BCRYPT_COST;
        }
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self { cost, logins: Queue::new((cores / 2).max(2)), changes: Queue::new(1) }
    }

    /// Hashes a new password and encodes the hash for a WAL entry.
    pub(crate) async fn hash(&self, password: &str) -> Result<String, Refused> {
        if password.len() > MAX_PASSWORD_BYTES {
            return Err(texts::PASSWORD_TOO_LONG);
        }
        let (password, cost) = (password.to_owned(), self.cost);
        let hash = self.changes.run(move || hash_password(password.as_bytes(), cost)).await?;
        Ok(BASE64_STANDARD.encode(hash.map_err(Refused::unknown)?))
    }

    pub(super) async fn verify(&self, password: String, hash: Bytes) -> Result<bool, Refused> {
        // Keep only what bcrypt reads, so that a waiting login holds little memory.
        let prefix: Vec<u8> = password.bytes().take(MAX_PASSWORD_BYTES).collect();
        drop(password);
        self.logins.run(move || verify_password(&prefix, &hash)).await
    }
}

struct Queue {
    waiting: Semaphore,
    running: Arc<Semaphore>,
}

impl Queue {
    fn new(threads: usize) -> Self {
        Self { waiting: Semaphore::new(MAX_WAITING), running: Arc::new(Semaphore::new(threads)) }
    }

    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Refused> {
        let waiting = self.waiting.try_acquire().map_err(|_| texts::TOO_MANY_REQUESTS)?;
        let turn = tokio::time::timeout(PATIENCE, Arc::clone(&self.running).acquire_owned());
        let permit = turn.await.map_err(|_| texts::TIMEOUT)?.map_err(|_| texts::STOPPED)?;
        drop(waiting);
        // The thread owns the permit, because a cancelled call does not stop the hash.
        let task = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        task.await.map_err(|_| texts::STOPPED)
    }
}
