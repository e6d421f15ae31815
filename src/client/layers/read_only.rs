//! The layer that rejects changes on a read-only client.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::{Either, Ready, ready};
use tower::Service;

use super::call::CallRequest;
use crate::client::error::Error;

/// Fails every call that can change the cluster, before anything is sent.
#[derive(Debug, Clone)]
pub(crate) struct ReadOnly<S> {
    pub(crate) inner: S,
    /// What made the client read-only, such as `context prod`. `None` allows changes.
    pub(crate) source: Option<Arc<str>>,
}

impl<S: Service<CallRequest, Error = Error>> Service<CallRequest> for ReadOnly<S> {
    type Response = S::Response;
    type Error = Error;
    type Future = Either<S::Future, Ready<Result<S::Response, Error>>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: CallRequest) -> Self::Future {
        let method = request.call.method;
        match &self.source {
            Some(source) if method.changes_cluster() => {
                let name = method.name();
                Either::Right(ready(Err(Error::ReadOnly { by: source.to_string(), method: name })))
            }
            _ => Either::Left(self.inner.call(request)),
        }
    }
}
