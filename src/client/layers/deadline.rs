//! The layer that ends a call at its deadline.

use std::task::{Context, Poll};

use futures_util::future::BoxFuture;
use tower::Service;

use super::call::CallRequest;
use crate::client::error::Error;
use crate::client::grpc::trace::{DEADLINE_PASSED, not_retrying};

/// Fails with [`Error::Deadline`] if all attempts together take too long.
#[derive(Debug, Clone)]
pub(crate) struct Deadline<S> {
    pub(crate) inner: S,
}

impl<S> Service<CallRequest> for Deadline<S>
where
    S: Service<CallRequest, Error = Error, Future: Send + 'static>,
{
    type Response = S::Response;
    type Error = Error;
    type Future = BoxFuture<'static, Result<S::Response, Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: CallRequest) -> Self::Future {
        let call = request.call.clone();
        let response = self.inner.call(request);
        Box::pin(async move {
            call.limit(response).await.unwrap_or_else(|| {
                not_retrying(call.method, DEADLINE_PASSED);
                Err(call.timed_out())
            })
        })
    }
}
