//! Runs bcrypt off the runtime threads, with bounds on running and waiting requests.

use std::sync::Arc;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};

use crate::base::os::parallel;
use crate::server::error::{Refused, texts};
use crate::store::auth::{DEFAULT_BCRYPT_COST, MAX_PASSWORD_BYTES, hash_password, verify_password};

/// The slots in one queue. A request that finds too few is rejected at once.
const QUEUE_SLOTS: usize = 32_768;

/// A request leaves the queue this long before its deadline, at most.
///
/// In a long queue, every hash would otherwise start just before its client gives up.
const DEADLINE_MARGIN: Duration = Duration::from_millis(500);

/// Returns how many places in the queue a hash takes. Each step in cost doubles the work.
fn slots(cost: u32) -> u32 {
    1 << (cost.clamp(12, 18) - 12)
}

/// Reads the cost from a hash such as `$2a$10$...`.
fn cost_of(hash: &[u8]) -> Option<u32> {
    str::from_utf8(hash).ok()?.split('$').nth(2)?.parse().ok()
}

fn check_length(password: &str) -> Result<(), Refused> {
    if password.len() > MAX_PASSWORD_BYTES { Err(texts::PASSWORD_TOO_LONG) } else { Ok(()) }
}

fn encoded_hash(password: &str, cost: u32) -> Result<String, Refused> {
    Ok(BASE64_STANDARD.encode(hash_password(password.as_bytes(), cost).map_err(Refused::unknown)?))
}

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
        let cores = parallel::cores(usize::MAX);
        Self { cost, logins: Queue::new((cores / 2).max(2)), changes: Queue::new(1) }
    }

    /// Hashes a new password and encodes the hash for a WAL entry.
    pub(crate) async fn hash(&self, password: &str) -> Result<String, Refused> {
        check_length(password)?;
        let password = password.to_owned();
        let cost = self.cost;
        self.changes.run(cost, None, move || encoded_hash(&password, cost)).await?
    }

    /// Like [`Self::hash`], but blocks the calling thread and bypasses the queue.
    pub(crate) fn hash_blocking(&self, password: &str) -> Result<String, Refused> {
        check_length(password)?;
        encoded_hash(password, self.cost)
    }

    pub(crate) async fn verify(
        &self,
        password: String,
        hash: Bytes,
        deadline: Option<Instant>,
    ) -> Result<bool, Refused> {
        // Keep only what bcrypt reads, so that a waiting login holds little memory.
        let prefix: Vec<u8> = password.bytes().take(MAX_PASSWORD_BYTES).collect();
        drop(password);
        let cost = cost_of(&hash).unwrap_or(self.cost);
        self.logins.run(cost, deadline, move || verify_password(&prefix, &hash)).await
    }
}

struct Queue {
    waiting: Semaphore,
    running: Arc<Semaphore>,
}

impl Queue {
    fn new(threads: usize) -> Self {
        Self { waiting: Semaphore::new(QUEUE_SLOTS), running: Arc::new(Semaphore::new(threads)) }
    }

    async fn run<T: Send + 'static>(
        &self,
        cost: u32,
        deadline: Option<Instant>,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Refused> {
        let waiting =
            self.waiting.try_acquire_many(slots(cost)).map_err(|_| texts::TOO_MANY_REQUESTS)?;
        let turn = Arc::clone(&self.running).acquire_owned();
        let permit = match deadline {
            Some(deadline) => {
                let margin = DEADLINE_MARGIN.min((deadline - Instant::now()) / 4);
                timeout_at(deadline - margin, turn).await.map_err(|_| texts::TIMEOUT)?
            }
            None => turn.await,
        };
        let permit = permit.map_err(|_| texts::STOPPED)?;
        drop(waiting);
        // The thread owns the permit, because a cancelled call does not stop the hash.
        let task = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        task.await.map_err(|_| texts::STOPPED)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_the_clients_deadline_ends_the_wait() {
        let queue = Queue::new(0);
        let start = Instant::now();
        let deadline = start + Duration::from_secs(600);
        let impatient = async {
            assert_eq!(queue.run(10, Some(deadline), || 1).await, Err(texts::TIMEOUT));
            assert_eq!(start.elapsed().as_secs(), 599);
            queue.running.add_permits(1);
        };
        assert_eq!(tokio::join!(queue.run(10, None, || 2), impatient).0, Ok(2));
    }
}
