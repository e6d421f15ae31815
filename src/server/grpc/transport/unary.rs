//! Runs a call that has one request and one reply.
//!
//! Thousands of calls can wait for one fsync, so the size of a waiting call decides how much of the
//! server fits in the CPU cache. Each stage therefore has its own future, which holds only what the
//! later stages need.

use std::future::ready;
use std::rc::Rc;

use bytes::Bytes;
use futures_util::FutureExt as _;
use hyper::Response;
use hyper::header::HeaderValue;
use prost::Message;
use tokio::time::timeout_at;

use super::body::{self, ResponseBody};
use super::call::ServerCall;
use super::frame::{self, Undecodable};
use super::hooks::{Admit, CallTracker};
use super::observer::Observed;
use super::reply_queue::ReplyFrame;
use super::router::{AnswerFuture, Started};
use crate::server::error::{Refused, texts};

/// What happens to a running handler when the deadline of its call passes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OnDeadline {
    DropHandler,
    /// The handler watches the deadline itself.
    KeepHandler,
}

/// Reads the request and passes it to `handler`. As in grpc-go, later messages are ignored.
pub(super) fn start<S, Q, R, F, A>(
    handler: F,
    started: Started<S>,
    on_deadline: OnDeadline,
) -> AnswerFuture
where
    S: Admit,
    Q: Message + Default,
    R: Into<ReplyFrame> + 'static,
    F: FnOnce(Rc<S>, ServerCall, Q) -> A + 'static,
    A: Future<Output = Result<R, Refused>> + 'static,
{
    let gzip = started.gzip();
    let Started { state, call, content_type, mut messages, .. } = started;
    let tracker = CallTracker::new(&state, &call);
    let observed = messages.observed.clone();
    let responder = Responder { tracker, observed, content_type, gzip, on_deadline };
    // Try without waiting first, because the request usually arrives together with its headers.
    if let Some(message) = messages.next().now_or_never() {
        return handle(handler, call, message, responder);
    }
    Box::pin(async move {
        let message = match call.deadline {
            None => messages.next().await,
            Some(at) => timeout_at(at, messages.next()).await.unwrap_or(Err(texts::DEADLINE)),
        };
        // Free the receive buffer before the handler waits, because its memory no longer counts
        // toward `TransportLimits::unfinished`.
        drop(messages);
        handle(handler, call, message, responder).await
    })
}

fn handle<S, Q, R, A>(
    handler: impl FnOnce(Rc<S>, ServerCall, Q) -> A,
    call: ServerCall,
    message: Result<Option<Bytes>, Refused>,
    mut responder: Responder<S>,
) -> AnswerFuture
where
    S: Admit,
    Q: Message + Default,
    R: Into<ReplyFrame> + 'static,
    A: Future<Output = Result<R, Refused>> + 'static,
{
    let request = match responder.admit(&call, message) {
        Ok(request) => request,
        Err(error) => return Box::pin(ready(responder.finish(Err(error)))),
    };
    let deadline =
        if responder.on_deadline == OnDeadline::DropHandler { call.deadline } else { None };
    let work = handler(Rc::clone(&responder.tracker.state), call, request);
    let finish = move |reply: Result<R, Refused>| responder.finish(reply.map(R::into));
    // Use combinators, because an async block would store `work` twice: as a capture and as the
    // awaited future.
    match deadline {
        None => Box::pin(work.map(finish)),
        Some(at) => Box::pin(
            timeout_at(at, work).map(|reply| finish(reply.unwrap_or(Err(texts::DEADLINE)))),
        ),
    }
}

/// The state that turns a handler's result into a response.
struct Responder<S: Admit> {
    tracker: CallTracker<S>,
    observed: Observed,
    content_type: HeaderValue,
    gzip: bool,
    on_deadline: OnDeadline,
}

impl<S: Admit> Responder<S> {
    /// Decodes the request and runs the admission hook.
    fn admit<Q: Message + Default>(
        &mut self,
        call: &ServerCall,
        message: Result<Option<Bytes>, Refused>,
    ) -> Result<Q, Refused> {
        let bytes = message?.ok_or_else(|| Refused::unknown("EOF"))?;
        self.tracker.traffic.received = (1, bytes.len() as u64);
        // Keep no other request: a login may wait for minutes, and would hold its receive buffer.
        let kept = call.method.starts_with("/etcdserverpb.KV/").then(|| bytes.clone());
        let request = frame::decode(bytes, Undecodable::Unary)?;
        self.tracker.admit(call)?;
        self.tracker.request = kept;
        Ok(request)
    }

    fn finish(self, reply: Result<ReplyFrame, Refused>) -> Response<ResponseBody> {
        let Self { mut tracker, observed, content_type, gzip, .. } = self;
        let reply =
            reply.and_then(|frame| frame::check_reply_size(frame.message_len()).map(|()| frame));
        tracker.done(&reply);
        tracker.state.answered(tracker.method, tracker.code);
        match reply {
            Ok(frame) => {
                let message = frame.message();
                tracker.traffic.sent = (1, frame.message_len() as u64);
                tracker.report(Some(message));
                observed.report(|observer| {
                    observer.sent(message);
                    observer.ended(None);
                });
                body::reply(content_type, gzip, frame)
            }
            Err(error) => {
                observed.report(|observer| observer.ended(Some(&error)));
                body::refused(content_type, Some(&error))
            }
        }
    }
}
