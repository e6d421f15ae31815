//! A distributed lock. The session with the oldest key under the lock's name holds the lock.

use bytes::Bytes;

use super::loss::LockLost;
use super::session::{RecipeError, Session, created_at, first_created, queue};
use crate::pb::etcdserverpb::{Compare, ResponseHeader};

/// A distributed lock. It is compatible with clientv3's `Mutex` and `etcdctl lock`.
///
/// The session holds the lock, not the handle. As in clientv3, **two handles with the same session
/// and name both hold the lock**, and either one releases it. If tasks share a session, use
/// [`LockGuard`](crate::client::LockGuard).
///
/// Stop working when [`lost`](Self::lost) completes. A holder that is paused cannot do that in time,
/// so also protect writes to etcd with [`guard`](Self::guard), and pass
/// [`revision`](Self::revision) to other systems as a fencing token. Dropping a `Mutex` does not
/// unlock it.
///
/// # Examples
///
/// ```no_run
/// use etcdkit::client::{Mutex, Session};
///
/// # async fn example(client: etcdkit::client::Client) -> Result<(), etcdkit::client::RecipeError> {
/// let session = Session::new(&client, 10).await?;
/// let mut mutex = Mutex::new(&session, b"migrations");
/// mutex.lock().await?;
/// println!("fencing token: {}", mutex.revision());
/// mutex.unlock().await?;
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct Mutex {
    session: Session,
    prefix: Bytes,
    key: Bytes,
    revision: i64,
    /// Whether this handle's key may exist.
    entered: bool,
    /// Whether the key reached the front of the queue, and has not been given up.
    is_held: bool,
}

impl Mutex {
    /// Creates a handle to the lock `name`, without acquiring it.
    pub fn new(session: &Session, name: &[u8]) -> Self {
        let prefix = queue(name);
        let key = session.key(&prefix);
        Self { session: session.clone(), prefix, key, revision: 0, entered: false, is_held: false }
    }

    /// Returns this session's key in the lock's queue.
    pub fn key(&self) -> &Bytes {
        &self.key
    }

    /// Returns the key's creation revision, which increases with each holder.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns a transaction comparison that succeeds while the acquired lock is still held.
    ///
    /// Call this only after [`lock`](Self::lock) has returned, because the comparison also succeeds
    /// for a handle that is still queued.
    pub fn guard(&self) -> Compare {
        // A create revision of 0 would match a missing key. Like clientv3, use -1 instead.
        created_at(&self.key, if self.revision == 0 { -1 } else { self.revision })
    }

    /// Waits for the lock. If you drop this future, call [`unlock`](Self::unlock) to leave the
    /// queue.
    ///
    /// # Errors
    ///
    /// Fails if a call fails or the session expires. The session then leaves the queue.
    pub async fn lock(&mut self) -> Result<ResponseHeader, RecipeError> {
        let result = self.wait().await;
        self.is_held = result.is_ok();
        if result.is_err() {
            // If the unlock fails too, the key is deleted when the lease ends.
            let _ = self.unlock().await;
        }
        result
    }

    async fn wait(&mut self) -> Result<ResponseHeader, RecipeError> {
        let (holds, header) = self.enter().await?;
        if holds {
            return Ok(header);
        }
        self.session.wait_for_turn(&self.prefix, self.revision).await?;
        self.session.is_ours(&self.key, self.revision).await
    }

    /// Acquires the lock without waiting.
    ///
    /// # Errors
    ///
    /// Returns [`RecipeError::Locked`] if another session holds it.
    pub async fn try_lock(&mut self) -> Result<ResponseHeader, RecipeError> {
        let (holds, header) = self.enter().await?;
        if holds {
            self.is_held = true;
            return Ok(header);
        }
        self.unlock().await?;
        Err(RecipeError::Locked)
    }

    async fn enter(&mut self) -> Result<(bool, ResponseHeader), RecipeError> {
        self.entered = true;
        self.is_held = false;
        self.revision = 0;
        let first = Some(first_created(&self.prefix));
        let entered = self.session.enter(&self.key, &Bytes::new(), first).await?;
        self.revision = entered.revision;
        let holder = entered.others.first().map(|kv| kv.create_revision);
        Ok((holder.is_none_or(|holder| holder == self.revision), entered.header))
    }

    /// Completes when the holder must stop its work.
    ///
    /// If renewals fail, it completes a third of the TTL before the lease can expire, and so before
    /// another holder can start. There is no such notice if someone deletes the key or revokes the
    /// lease, if the cluster is restored from a backup, or if this process is paused. It completes at
    /// once if the lock is not held when you call this method.
    ///
    /// The session may still own the lock afterwards, so call [`unlock`](Self::unlock) or
    /// [`Session::close`] once the work has stopped.
    ///
    /// The future does not borrow the lock, so you can spawn it. It keeps the session alive, and
    /// also completes after an unlock.
    ///
    /// While the future is polled, the lease is renewed every tenth of its TTL. A TTL of 10 s
    /// outlasts a leader election in the cluster.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe. Each call reads the key and starts a watch, so create the future
    /// outside a loop.
    ///
    /// # Examples
    ///
    /// ```
    /// use etcdkit::client::{Mutex, Session};
    ///
    /// # async fn migrate() {}
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # let server = etcdkit::server::embedded::Server::start()?;
    /// # let client = server.client();
    /// let session = Session::new(&client, 10).await?;
    /// let mut mutex = Mutex::new(&session, b"migrations");
    /// mutex.lock().await?;
    /// tokio::select! {
    ///     biased;
    ///     lost = mutex.lost() => eprintln!("{lost}"),
    ///     () = migrate() => {}
    /// }
    /// mutex.unlock().await?;
    /// # Ok(()) }
    /// ```
    pub fn lost(&self) -> impl Future<Output = LockLost> + Send + use<> {
        self.session.clone().loss(self.key.clone(), self.is_held.then_some(self.revision))
    }

    /// Releases the lock, or leaves its queue.
    ///
    /// # Errors
    ///
    /// Returns [`RecipeError::Released`] if this handle neither holds nor awaits the lock.
    pub async fn unlock(&mut self) -> Result<ResponseHeader, RecipeError> {
        self.is_held = false;
        if !self.entered {
            return Err(RecipeError::Released);
        }
        let header = self.session.delete(&self.key, self.revision).await?;
        self.entered = false;
        Ok(header)
    }
}
