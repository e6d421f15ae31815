//! Constructors for the common requests.

use bytes::Bytes;

use super::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use super::etcdserverpb::request_op::Request;
use super::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
    WatchCreateRequest,
};

/// `Into<Bytes>` would avoid the copy, but it rejects a borrowed string.
fn copy(bytes: impl AsRef<[u8]>) -> Bytes {
    Bytes::copy_from_slice(bytes.as_ref())
}

/// Returns the first key after all keys with this prefix, or `None` if no such key exists.
pub(crate) fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let last = prefix.iter().rposition(|byte| *byte < 0xff)?;
    let mut end = prefix.get(..=last)?.to_vec();
    *end.last_mut()? += 1;
    Some(end)
}

/// Returns the `key` and `range_end` of a prefix. In both fields, `\0` stands for no bound.
fn prefix_range(prefix: &[u8]) -> (Bytes, Bytes) {
    let unbounded = || Bytes::from_static(b"\0");
    let key = if prefix.is_empty() { unbounded() } else { copy(prefix) };
    (key, prefix_end(prefix).map_or_else(unbounded, Bytes::from))
}

impl PutRequest {
    /// Creates a request that sets `key` to `value`.
    #[must_use]
    pub fn new(key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Self {
        Self { key: copy(key), value: copy(value), ..Self::default() }
    }
}

impl RangeRequest {
    /// Creates a request that reads one key.
    #[must_use]
    pub fn new(key: impl AsRef<[u8]>) -> Self {
        Self { key: copy(key), ..Self::default() }
    }

    /// Creates a request that reads all keys that start with `prefix`.
    ///
    /// The empty prefix selects every key.
    #[must_use]
    pub fn prefix(prefix: impl AsRef<[u8]>) -> Self {
        let (key, range_end) = prefix_range(prefix.as_ref());
        Self { key, range_end, ..Self::default() }
    }
}

impl DeleteRangeRequest {
    /// Creates a request that deletes one key.
    #[must_use]
    pub fn new(key: impl AsRef<[u8]>) -> Self {
        Self { key: copy(key), ..Self::default() }
    }

    /// Creates a request that deletes all keys that start with `prefix`.
    ///
    /// The empty prefix selects every key.
    #[must_use]
    pub fn prefix(prefix: impl AsRef<[u8]>) -> Self {
        let (key, range_end) = prefix_range(prefix.as_ref());
        Self { key, range_end, ..Self::default() }
    }
}

impl WatchCreateRequest {
    /// Creates a request that watches one key.
    #[must_use]
    pub fn new(key: impl AsRef<[u8]>) -> Self {
        Self { key: copy(key), ..Self::default() }
    }

    /// Creates a request that watches all keys that start with `prefix`.
    ///
    /// The empty prefix selects every key.
    #[must_use]
    pub fn prefix(prefix: impl AsRef<[u8]>) -> Self {
        let (key, range_end) = prefix_range(prefix.as_ref());
        Self { key, range_end, ..Self::default() }
    }
}

impl Compare {
    /// Compares the value of `key` with `value`.
    ///
    /// If the key does not exist, the comparison is false, even with `NotEqual`.
    #[must_use]
    pub fn value(key: impl AsRef<[u8]>, result: CompareResult, value: impl AsRef<[u8]>) -> Self {
        Self::of(copy(key), result, TargetUnion::Value(copy(value)))
    }

    /// Compares the number of puts since `key` was created, which is 0 for a missing key.
    #[must_use]
    pub fn version(key: impl AsRef<[u8]>, result: CompareResult, version: i64) -> Self {
        Self::of(copy(key), result, TargetUnion::Version(version))
    }

    /// Compares the revision that created `key`, which is 0 for a missing key.
    #[must_use]
    pub fn create_revision(key: impl AsRef<[u8]>, result: CompareResult, revision: i64) -> Self {
        Self::of(copy(key), result, TargetUnion::CreateRevision(revision))
    }

    /// Compares the revision that last changed `key`, which is 0 for a missing key.
    #[must_use]
    pub fn mod_revision(key: impl AsRef<[u8]>, result: CompareResult, revision: i64) -> Self {
        Self::of(copy(key), result, TargetUnion::ModRevision(revision))
    }

    /// Compares the lease ID of `key`, which is 0 if the key is missing or has no lease.
    #[must_use]
    pub fn lease(key: impl AsRef<[u8]>, result: CompareResult, lease: i64) -> Self {
        Self::of(copy(key), result, TargetUnion::Lease(lease))
    }

    /// Returns the mod revision that a compare-and-swap expects, which is 0 for a missing key.
    pub(crate) fn expected_revision(&self) -> Option<i64> {
        let Some(TargetUnion::ModRevision(revision)) = self.target_union else { return None };
        let is_swap = self.target() == CompareTarget::Mod && self.result() == CompareResult::Equal;
        is_swap.then_some(revision)
    }

    fn of(key: Bytes, result: CompareResult, operand: TargetUnion) -> Self {
        let target = match operand {
            TargetUnion::Version(_) => CompareTarget::Version,
            TargetUnion::CreateRevision(_) => CompareTarget::Create,
            TargetUnion::ModRevision(_) => CompareTarget::Mod,
            TargetUnion::Value(_) => CompareTarget::Value,
            TargetUnion::Lease(_) => CompareTarget::Lease,
        };
        let result = result.into();
        let target = target.into();
        Self { key, result, target, target_union: Some(operand), range_end: Bytes::new() }
    }
}

impl TxnRequest {
    /// Creates a transaction without comparisons or operations.
    ///
    /// # Examples
    ///
    /// ```
    /// use etcdkit::pb::etcdserverpb::compare::CompareResult::Equal;
    /// use etcdkit::pb::etcdserverpb::{Compare, PutRequest, RangeRequest, TxnRequest};
    ///
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # let server = etcdkit::server::embedded::Server::start()?;
    /// # let client = server.client();
    /// let create = TxnRequest::new()
    ///     .when(Compare::version("owner", Equal, 0))
    ///     .then(PutRequest::new("owner", "web-1"))
    ///     .otherwise(RangeRequest::new("owner"));
    /// assert!(client.txn(create.clone()).await?.succeeded);
    /// assert!(!client.txn(create).await?.succeeded);
    /// # Ok(()) }
    /// ```
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a comparison. The transaction succeeds if all its comparisons are true.
    #[must_use]
    pub fn when(mut self, compare: Compare) -> Self {
        self.compare.push(compare);
        self
    }

    /// Adds an operation that runs if all comparisons are true.
    #[must_use]
    pub fn then(mut self, operation: impl Into<RequestOp>) -> Self {
        self.success.push(operation.into());
        self
    }

    /// Adds an operation that runs if any comparison is false.
    #[must_use]
    pub fn otherwise(mut self, operation: impl Into<RequestOp>) -> Self {
        self.failure.push(operation.into());
        self
    }
}

impl From<Request> for RequestOp {
    fn from(request: Request) -> Self {
        Self { request: Some(request) }
    }
}

impl From<PutRequest> for RequestOp {
    fn from(request: PutRequest) -> Self {
        Request::RequestPut(request).into()
    }
}

impl From<RangeRequest> for RequestOp {
    fn from(request: RangeRequest) -> Self {
        Request::RequestRange(request).into()
    }
}

impl From<DeleteRangeRequest> for RequestOp {
    fn from(request: DeleteRangeRequest) -> Self {
        Request::RequestDeleteRange(request).into()
    }
}

impl From<TxnRequest> for RequestOp {
    fn from(request: TxnRequest) -> Self {
        Request::RequestTxn(request).into()
    }
}
