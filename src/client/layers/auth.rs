//! The layer that attaches the auth token to each attempt.

use std::task::{Context, Poll};

use futures_util::future::BoxFuture;
use tokio::time::Instant;
use tower::{Service, ServiceExt};

use super::call::{Authenticated, CallRequest, LayerError, TokenChoice};
use crate::client::error::Error;
use crate::client::state::login::Token;

/// Supplies tokens, logging in when necessary.
pub(crate) trait TokenSource: Clone + Send + Sync + 'static {
    /// Returns a token that is newer than `rejected`, or the current token if `rejected` is `None`.
    fn token(
        &self,
        rejected: Option<Token>,
        deadline: Option<Instant>,
    ) -> impl Future<Output = Result<Token, Error>> + Send;
}

/// Attaches the token that a request's [`TokenChoice`] selects. If that needs a login and the login
/// fails, the request is not sent.
#[derive(Debug, Clone)]
pub(crate) struct TokenAuth<S, T> {
    pub(crate) inner: S,
    pub(crate) tokens: T,
}

impl<S, T: TokenSource> Service<CallRequest> for TokenAuth<S, T>
where
    S: Service<Authenticated, Error = LayerError, Future: Send> + Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = LayerError;
    type Future = BoxFuture<'static, Result<S::Response, LayerError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), LayerError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, CallRequest { call, token }: CallRequest) -> Self::Future {
        let Self { inner, tokens } = self.clone();
        Box::pin(async move {
            let token = match token {
                TokenChoice::Current => tokens.token(None, call.deadline).await,
                TokenChoice::NewerThan(old) => tokens.token(Some(old), call.deadline).await,
                TokenChoice::Fixed(token) => Ok(token),
            };
            let token = token.map_err(LayerError::Aborted)?;
            inner.oneshot(Authenticated { call, token }).await
        })
    }
}
