//! The method table: routes a call by its path and runs the handler.

use std::collections::HashMap;
use std::fmt;
use std::pin::Pin;
use std::rc::Rc;

use hyper::body::Incoming as RequestBody;
use hyper::header::{HeaderMap, HeaderName, HeaderValue};
use hyper::{Method as Verb, Request, Response, StatusCode};
use prost::Message;
use tokio::time::{Instant, timeout_at};

use super::body::{self, ResponseBody};
use super::call::{self, ClientPeer, ServerCall, content_type};
use super::connection::TransportLimits;
use super::frame::{
    self, Bounds, Chunks, FrameSource, GrpcEncoding, HandlerReply, Messages, Undecodable,
};
use super::hooks::{Admit, CallTracker};
use super::injection::{Handler, Injection};
use super::observer::{CallLog, Rejected};
use super::reply_queue::ReplyFrame;
use super::stream::{Incoming, Outgoing, Running, Streams};
use super::unary::{self, OnDeadline};
use crate::base::go::flags::quoted;
use crate::pb::status::Code;
use crate::server::error::{Refused, texts};

/// Tells a [`MethodTable::blocking`] handler when to stop waiting.
#[derive(Debug)]
pub(crate) struct CallInterrupt {
    deadline: Option<Instant>,
    streams: Rc<Streams>,
}

impl CallInterrupt {
    /// Waits until the deadline passes or the server stops, and returns the status to reply with.
    pub(crate) async fn wait(&self) -> Refused {
        match self.deadline {
            None => self.streams.ended().await,
            Some(at) => timeout_at(at, self.streams.ended()).await.unwrap_or(texts::DEADLINE),
        }
    }
}

pub(crate) type AnswerFuture = Pin<Box<dyn Future<Output = Response<ResponseBody>>>>;

/// A call with its body, on the way to its handler.
pub(super) struct Started<S> {
    pub(super) state: Rc<S>,
    streams: Rc<Streams>,
    pub(super) call: ServerCall,
    pub(super) content_type: HeaderValue,
    pub(super) messages: Messages,
}

impl<S: Admit> Started<S> {
    pub(super) fn interrupt(&self) -> CallInterrupt {
        CallInterrupt { deadline: self.call.deadline, streams: Rc::clone(&self.streams) }
    }

    pub(super) fn gzip(&self) -> bool {
        self.call.encoding == GrpcEncoding::Gzip
    }
}

struct Entry<S> {
    path: &'static str,
    streams: bool,
    run: Box<dyn Fn(Started<S>) -> AnswerFuture>,
}

type Plain<S> = Box<dyn Fn(Rc<S>, Request<RequestBody>) -> AnswerFuture>;

/// The methods of a server.
pub struct MethodTable<S> {
    methods: HashMap<&'static str, Entry<S>>,
    plain: Plain<S>,
    log: Option<Box<dyn CallLog>>,
}

impl<S> fmt::Debug for MethodTable<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.methods.keys()).finish()
    }
}

impl<S: Admit> MethodTable<S> {
    /// Creates a table without methods. `plain` handles the HTTP requests that are not gRPC.
    pub fn new<F, A>(plain: F) -> Self
    where
        F: Fn(Rc<S>, Request<RequestBody>) -> A + 'static,
        A: Future<Output = Response<ResponseBody>> + 'static,
    {
        let plain = Box::new(move |state, request| Box::pin(plain(state, request)) as AnswerFuture);
        Self { methods: HashMap::new(), plain, log: None }
    }

    fn add(
        mut self,
        path: &'static str,
        streams: bool,
        run: impl Fn(Started<S>) -> AnswerFuture + 'static,
    ) -> Self {
        let entry = Entry { path, streams, run: Box::new(run) };
        let before = self.methods.insert(path, entry);
        assert!(before.is_none(), "{path} is registered twice");
        self
    }

    /// Adds a method with one request and one reply.
    #[must_use]
    pub fn unary<Q, R, F, A>(self, path: &'static str, handler: F) -> Self
    where
        Q: Message + Default + 'static,
        R: Into<ReplyFrame> + 'static,
        F: Fn(Rc<S>, ServerCall, Q) -> A + Clone + 'static,
        A: Future<Output = Result<R, Refused>> + 'static,
    {
        self.add(path, false, move |started| {
            unary::start(handler.clone(), started, OnDeadline::DropHandler)
        })
    }

    /// Adds a unary method that can wait indefinitely.
    ///
    /// The handler is not dropped at the deadline. It must return when its [`CallInterrupt`] fires.
    pub(crate) fn blocking<Q, R, F, A>(self, path: &'static str, handler: F) -> Self
    where
        Q: Message + Default + 'static,
        R: HandlerReply,
        F: Fn(Rc<S>, ServerCall, Q, CallInterrupt) -> A + Copy + 'static,
        A: Future<Output = Result<R, Refused>> + 'static,
    {
        self.add(path, false, move |started| {
            let interrupt = started.interrupt();
            let handler = move |state, call, request| handler(state, call, request, interrupt);
            unary::start(handler, started, OnDeadline::KeepHandler)
        })
    }

    /// Adds a method with one request and a stream of replies.
    #[must_use]
    pub fn server_stream<Q, R, F, A>(self, path: &'static str, handler: F) -> Self
    where
        Q: Message + Default + 'static,
        R: HandlerReply,
        F: Fn(Rc<S>, ServerCall, Q, Outgoing<R>) -> A + Clone + 'static,
        A: Future<Output = Result<(), Refused>> + 'static,
    {
        self.add(path, true, move |started| {
            let handler = handler.clone();
            streaming(started, move |state, call, mut messages, outgoing| async move {
                // Unlike a unary call, a server stream in grpc-go requires exactly one request.
                let Some(bytes) = messages.next().await? else {
                    let text = "cardinality violation: received no request message from \
                                non-client-streaming RPC";
                    return Err(Refused::new(Code::Internal, text));
                };
                let request = frame::decode(bytes, Undecodable::Stream)?;
                if messages.next().await?.is_some() {
                    let text = "cardinality violation: received multiple request messages for \
                                non-client-streaming RPC";
                    return Err(Refused::new(Code::Internal, text));
                }
                handler(state, call, request, outgoing).await
            })
        })
    }

    /// Adds a bidirectional streaming method.
    #[must_use]
    pub fn bidi<Q, R, F, A>(self, path: &'static str, handler: F) -> Self
    where
        Q: Message + Default + 'static,
        R: HandlerReply,
        F: Fn(Rc<S>, ServerCall, Incoming<Q>, Outgoing<R>) -> A + Clone + 'static,
        A: Future<Output = Result<(), Refused>> + 'static,
    {
        self.add(path, true, move |started| {
            let handler = handler.clone();
            streaming(started, move |state, call, messages, outgoing| {
                handler(state, call, Incoming::new(messages), outgoing)
            })
        })
    }

    /// Wraps every method, so that a call gets the injection that `choose` returns for its path.
    pub(crate) fn with_injections(
        mut self,
        choose: impl Fn(&'static str) -> Option<Injection> + Clone + 'static,
    ) -> Self {
        for Entry { path, streams, run } in std::mem::take(&mut self.methods).into_values() {
            let choose = choose.clone();
            let run = Handler::<S>::from(run);
            self = self.add(path, streams, move |started| match choose(path) {
                Some(injection) => injection.run(&run, started),
                None => run(started),
            });
        }
        self
    }

    /// Reports every call to `log`.
    pub(crate) fn with_log(self, log: impl CallLog + 'static) -> Self {
        Self { log: Some(Box::new(log)), ..self }
    }

    pub(crate) fn log_rejected(&self, call: &Rejected<'_>) {
        if let Some(log) = &self.log {
            log.rejected(call);
        }
    }

    fn start(&self, entry: &Entry<S>, mut started: Started<S>) -> AnswerFuture {
        if let Some(log) = &self.log {
            started.messages.observed = log.observe(&started.call);
        }
        (entry.run)(started)
    }

    pub(crate) fn is_stream(&self, path: &str) -> bool {
        self.methods.get(path).is_some_and(|entry| entry.streams)
    }

    pub(crate) fn paths(&self) -> impl Iterator<Item = &'static str> {
        self.methods.keys().copied()
    }

    /// Handles an HTTP request that is not gRPC.
    pub(crate) fn plain(&self, state: &Rc<S>, request: Request<RequestBody>) -> AnswerFuture {
        (self.plain)(Rc::clone(state), request)
    }

    /// Starts a call from inside the server, with the same limits and hooks as a gRPC call.
    pub(crate) fn call_in_process(
        &self,
        state: &Rc<S>,
        streams: &Rc<Streams>,
        limits: &TransportLimits,
        call: ServerCall,
        frames: Chunks,
    ) -> Result<AnswerFuture, Refused> {
        let entry = self.entry(call.method)?;
        let bounds = Bounds { message: limits.receive, unfinished: limits.unfinished };
        let source = FrameSource::InProcess(frames);
        Ok(self.start(
            entry,
            Started {
                state: Rc::clone(state),
                streams: Rc::clone(streams),
                messages: Messages::new(source, bounds, call.encoding, streams.unfinished.clone()),
                call,
                content_type: HeaderValue::from_static("application/grpc"),
            },
        ))
    }

    /// Starts a gRPC call. The checks run in grpc-go's order.
    pub(crate) fn call(
        &self,
        state: &Rc<S>,
        streams: &Rc<Streams>,
        limits: &TransportLimits,
        peer: &ClientPeer,
        request: Request<RequestBody>,
    ) -> Result<AnswerFuture, Box<Response<ResponseBody>>> {
        let begun = Instant::now();
        let (parts, body) = request.into_parts();
        let reject = |status, answer_type, error: &Refused| {
            let path = parts.uri.path();
            let peer = peer.address;
            self.log_rejected(&Rejected { path, peer, via_gateway: false, error });
            rejection(status, answer_type, error)
        };
        let answer_type = content_type(&parts.headers).map_err(|refused| {
            let plain = HeaderValue::from_static("application/grpc");
            reject(StatusCode::UNSUPPORTED_MEDIA_TYPE, plain, &refused)
        })?;
        let refuse = |status, refused: &Refused| Err(reject(status, answer_type.clone(), refused));
        let metadata = call::check_binary_metadata(&parts.headers);
        let timeout = match metadata.and_then(|()| timeout(&parts.headers)) {
            Ok(timeout) => timeout,
            Err(refused) => return refuse(StatusCode::BAD_REQUEST, &refused),
        };
        if parts.method != Verb::POST {
            let verb = quoted(parts.method.as_str().as_bytes());
            let text = format!("Received a HEADERS frame with :method {verb} which should be POST");
            let refused = Refused::with(Code::Internal, text);
            return refuse(StatusCode::METHOD_NOT_ALLOWED, &refused);
        }
        let deadline = timeout.and_then(|timeout| begun.checked_add(timeout));
        // As in grpc-go, an expired deadline is reported before an unknown method.
        if deadline.is_some_and(|at| at <= Instant::now()) {
            return refuse(StatusCode::OK, &texts::DEADLINE);
        }
        // As in grpc-go, a query string is part of the method name.
        let path = parts.uri.path_and_query().map_or("", |path| path.as_str());
        let entry = match self.entry(path) {
            Ok(entry) => entry,
            Err(refused) => return refuse(StatusCode::OK, &refused),
        };
        let encoding = match encoding(&parts.headers) {
            Ok(encoding) => encoding,
            Err(refused) => return refuse(StatusCode::OK, &refused),
        };
        let bounds = Bounds { message: limits.receive, unfinished: limits.unfinished };
        let messages =
            Messages::new(FrameSource::Network(body), bounds, encoding, streams.unfinished.clone());
        let call = ServerCall {
            method: entry.path,
            streams: entry.streams,
            deadline,
            peer: peer.address,
            headers: parts.headers,
            encoding,
            common_name: peer.common_name.clone(),
            via_gateway: false,
        };
        Ok(self.start(
            entry,
            Started {
                state: Rc::clone(state),
                streams: Rc::clone(streams),
                call,
                content_type: answer_type,
                messages,
            },
        ))
    }

    fn entry(&self, path: &str) -> Result<&Entry<S>, Refused> {
        if let Some(entry) = self.methods.get(path) {
            return Ok(entry);
        }
        let Some((service, method)) = path.strip_prefix('/').and_then(|path| path.rsplit_once('/'))
        else {
            let text = format!("malformed method name: {}", quoted(path.as_bytes()));
            return Err(Refused::with(Code::Unimplemented, text));
        };
        let known = |path: &str| path[1..].rsplit_once('/').is_some_and(|(s, _)| s == service);
        let text = if self.paths().any(known) {
            format!("unknown method {method} for service {service}")
        } else {
            format!("unknown service {service}")
        };
        Err(Refused::with(Code::Unimplemented, text))
    }
}

/// Builds the response for a call that is rejected before its handler starts.
fn rejection(
    status: StatusCode,
    answer_type: HeaderValue,
    refused: &Refused,
) -> Box<Response<ResponseBody>> {
    let mut response = body::refused(answer_type, Some(refused));
    *response.status_mut() = status;
    Box::new(response)
}

fn timeout(headers: &HeaderMap) -> Result<Option<std::time::Duration>, Refused> {
    static TIMEOUT: HeaderName = HeaderName::from_static("grpc-timeout");
    headers.get(&TIMEOUT).map(|value| call::timeout(value.as_bytes())).transpose()
}

fn encoding(headers: &HeaderMap) -> Result<GrpcEncoding, Refused> {
    static ENCODING: HeaderName = HeaderName::from_static("grpc-encoding");
    match headers.get(&ENCODING).map(HeaderValue::as_bytes) {
        None | Some(b"" | b"identity") => Ok(GrpcEncoding::Identity),
        Some(b"gzip") => Ok(GrpcEncoding::Gzip),
        Some(other) => {
            let name = quoted(other);
            let text = format!("grpc: Decompressor is not installed for grpc-encoding {name}");
            Err(Refused::with(Code::Unimplemented, text))
        }
    }
}

fn streaming<S, R, F, A>(started: Started<S>, handler: F) -> AnswerFuture
where
    S: Admit,
    R: HandlerReply,
    F: FnOnce(Rc<S>, ServerCall, Messages, Outgoing<R>) -> A + 'static,
    A: Future<Output = Result<(), Refused>> + 'static,
{
    let gzip = started.gzip();
    let method = started.call.method;
    let deadline = started.call.deadline;
    let Started { state, streams, call, content_type, messages } = started;
    let outgoing = Outgoing::<R>::new(gzip, messages.observed.clone());
    let host = Rc::clone(&state);
    let own = outgoing.clone();
    let mut tracker = CallTracker::new(&state, &call);
    tracker.streamed = Some(outgoing.sent());
    let work = async move {
        tracker.admit(&call)?;
        let work = handler(state, call, messages, own);
        let outcome = match deadline {
            None => work.await,
            Some(at) => timeout_at(at, work).await.unwrap_or(Err(texts::DEADLINE)),
        };
        tracker.done(&outcome);
        outcome
    };
    let running = Running::spawn(&outgoing, &streams, Box::pin(work));
    // As in grpc-go, the headers are sent only with the first reply or the final status.
    Box::pin(async move {
        match running.status_without_replies().await {
            Some(outcome) => {
                let error = outcome.err();
                host.answered(method, error.as_ref().map_or(Code::Ok, |refused| refused.code));
                body::refused(content_type, error.as_ref())
            }
            None => {
                host.answered(method, Code::Ok);
                body::stream(content_type, gzip, running)
            }
        }
    })
}
