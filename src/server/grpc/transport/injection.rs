//! Runs a call with the error or the delay that a test control has chosen for it.

use std::rc::Rc;
use std::time::Duration;

use futures_util::FutureExt as _;
use tokio::time::{sleep, timeout_at};

use super::body;
use super::hooks::Admit;
use super::router::{AnswerFuture, Started};
use crate::server::error::{Refused, texts};

#[derive(Debug, Clone)]
pub(crate) struct Injection {
    pub(crate) effect: InjectedEffect,
    /// Whether the handler runs before the effect.
    pub(crate) after_handler: bool,
}

#[derive(Debug, Clone)]
pub(crate) enum InjectedEffect {
    /// Replaces the result of the call.
    Error(Refused),
    Delay(Duration),
}

pub(super) type Handler<S> = Rc<dyn Fn(Started<S>) -> AnswerFuture>;

impl Injection {
    pub(super) fn run<S: Admit>(self, handler: &Handler<S>, started: Started<S>) -> AnswerFuture {
        started.messages.observed.report(|observer| observer.injected(&self));
        match self.effect {
            InjectedEffect::Error(error) if self.after_handler => {
                let response = body::refused(started.content_type.clone(), Some(&error));
                Box::pin(handler(started).map(|_| response))
            }
            InjectedEffect::Error(error) => fail(started, error),
            InjectedEffect::Delay(delay) if self.after_handler => {
                delay_reply(handler, started, delay)
            }
            InjectedEffect::Delay(delay) => delay_request(Rc::clone(handler), started, delay),
        }
    }
}

fn fail<S>(started: Started<S>, error: Refused) -> AnswerFuture {
    let Started { mut messages, call, content_type, .. } = started;
    Box::pin(async move {
        // Read the request first. Otherwise a client that is still sending could see a stream reset
        // instead of the error.
        if !call.streams {
            match call.deadline {
                None => _ = messages.next().await,
                Some(at) => {
                    if timeout_at(at, messages.next()).await.is_err() {
                        return body::refused(content_type, Some(&texts::DEADLINE));
                    }
                }
            }
        }
        body::refused(content_type, Some(&error))
    })
}

fn delay_request<S: Admit>(
    handler: Handler<S>,
    mut started: Started<S>,
    delay: Duration,
) -> AnswerFuture {
    Box::pin(async move {
        let interrupt = started.interrupt();
        let wait = async {
            // Read the request now, or it would use up the flow-control window of the connection's
            // other calls.
            if !started.call.streams {
                started.messages.read_ahead().await;
            }
            sleep(delay).await;
        };
        let error = tokio::select! {
            biased;
            error = interrupt.wait() => Some(error),
            () = wait => None,
        };
        let Some(error) = error else { return handler(started).await };
        started.messages.observed.report(|observer| observer.ended(Some(&error)));
        body::refused(started.content_type, Some(&error))
    })
}

fn delay_reply<S: Admit>(
    handler: &Handler<S>,
    started: Started<S>,
    delay: Duration,
) -> AnswerFuture {
    let interrupt = started.interrupt();
    let content_type = started.content_type.clone();
    let answer = handler(started);
    Box::pin(async move {
        let response = answer.await;
        tokio::select! {
            biased;
            error = interrupt.wait() => body::refused(content_type, Some(&error)),
            () = sleep(delay) => response,
        }
    })
}
