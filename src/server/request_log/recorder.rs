//! Turns the calls of one runtime into entries.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::entry::{Origin, RequestEntry, RequestSink};
use super::watch::Watchers;
use super::{describe, replies};
use crate::format::request_text::{RequestWords, escaped};
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::ServerCall;
use crate::server::grpc::transport::injection::{InjectedEffect, Injection};
use crate::server::grpc::transport::observer::{CallLog, CallObserver, Observed, Rejected};
use crate::server::net::context::Local;

const CANCELED: Refused = Refused::new(Code::Canceled, "");

#[derive(Debug, Clone)]
pub(crate) struct CallRecorder {
    pub(crate) local: Rc<Local>,
    pub(crate) sink: RequestSink,
}

impl CallLog for CallRecorder {
    fn observe(&self, call: &ServerCall) -> Observed {
        let caller = self.local.node.caller(call).ok();
        let user = caller.as_ref().and_then(|caller| caller.user()).filter(|user| !user.is_empty());
        let method = method_name(call.method);
        let shape = match method {
            "Watch" => Shape::Watch(Watchers::default()),
            "LeaseKeepAlive" => Shape::KeepAlive(VecDeque::new()),
            _ if call.streams => Shape::ServerStream { replies: 0, bytes: 0 },
            _ => Shape::Unary,
        };
        let lines = Lines {
            recorder: self.clone(),
            client: call.peer,
            user: user.map(|user| escaped(user.as_bytes())),
            via_gateway: call.via_gateway(),
            method,
            injection: None,
            written: 0,
        };
        Observed::by(OpenCall {
            lines,
            shape,
            request: None,
            line: Line::new(RequestWords::default()),
            has_ended: false,
        })
    }

    fn rejected(&self, call: &Rejected<'_>) {
        // Log the whole path of a call to an unknown method.
        let is_unknown = matches!(call.error.code, Code::Unimplemented | Code::NotFound);
        let is_rpc = !is_unknown && !call.path.starts_with("/v3/");
        let method = if is_rpc { method_name(call.path) } else { call.path };
        (self.sink.0)(&RequestEntry {
            client: Origin::Client(call.peer),
            user: None,
            via_gateway: call.via_gateway,
            method: &escaped(method.as_bytes()),
            keys: None,
            request: "",
            error: Some(call.error),
            injected: None,
            result: "",
            revision: None,
            took: Duration::ZERO,
        });
    }
}

/// The health service keeps its name, because it has a `Watch` too.
fn method_name(path: &str) -> &str {
    let qualified = path.strip_prefix("/grpc.health.v1.");
    qualified.or_else(|| path.rsplit('/').next()).unwrap_or(path)
}

/// The parts of an entry that differ within one call.
#[derive(Debug)]
pub(super) struct Line {
    pub(super) request: RequestWords,
    pub(super) result: RequestWords,
    pub(super) revision: Option<i64>,
    begun: Instant,
}

impl Line {
    pub(super) fn new(request: RequestWords) -> Self {
        Self { request, result: RequestWords::default(), revision: None, begun: Instant::now() }
    }
}

/// Writes the entries of one call.
#[derive(Debug)]
pub(super) struct Lines {
    recorder: CallRecorder,
    client: Option<SocketAddr>,
    user: Option<String>,
    via_gateway: bool,
    method: &'static str,
    injection: Option<Injection>,
    written: u64,
}

impl Lines {
    /// Writes `line` and clears its result.
    pub(super) fn write(&mut self, line: &mut Line, error: Option<&Refused>) {
        let (error, injected) =
            match self.injection.as_ref().map(|it| (&it.effect, it.after_handler)) {
                None => (error, None),
                Some((InjectedEffect::Error(error), false)) => (Some(error), Some("before")),
                Some((InjectedEffect::Error(error), true)) => (Some(error), Some("after")),
                Some((InjectedEffect::Delay(_), false)) => (error, Some("delay-before")),
                Some((InjectedEffect::Delay(_), true)) => (error, Some("delay-after")),
            };
        (self.recorder.sink.0)(&RequestEntry {
            client: Origin::Client(self.client),
            user: self.user.as_deref(),
            via_gateway: self.via_gateway,
            method: self.method,
            keys: line.request.keys.as_ref(),
            request: &line.request.text,
            error,
            injected,
            result: &std::mem::take(&mut line.result).text,
            revision: line.revision,
            took: line.begun.elapsed(),
        });
        self.written += 1;
    }

    fn describe(&self, request: &Bytes, reply: Option<&[u8]>) -> RequestWords {
        describe::request(&self.recorder.local.node, self.method, request, reply)
    }
}

#[derive(Debug)]
enum Shape {
    Unary,
    ServerStream {
        replies: u64,
        bytes: u64,
    },
    /// Holds the keepalives that wait for their replies, oldest first.
    KeepAlive(VecDeque<Line>),
    Watch(Watchers),
}

#[derive(Debug)]
struct OpenCall {
    lines: Lines,
    shape: Shape,
    /// A unary request. It is described with its reply, which tells the branch of a transaction.
    request: Option<Bytes>,
    /// The entry for the call as a whole.
    line: Line,
    has_ended: bool,
}

impl CallObserver for OpenCall {
    fn injected(&mut self, injection: &Injection) {
        self.lines.injection = Some(injection.clone());
    }

    fn received(&mut self, request: &Bytes) {
        match &mut self.shape {
            Shape::Unary => self.request = Some(request.clone()),
            Shape::ServerStream { .. } => {
                self.line.request = self.lines.describe(request, None);
                // Like a watch, this stream has no end of its own.
                if self.lines.method == "Observe" {
                    self.line.result.word("started");
                    self.lines.write(&mut self.line, None);
                    self.line.result.word("ended");
                }
            }
            Shape::KeepAlive(waiting) => {
                waiting.push_back(Line::new(self.lines.describe(request, None)));
            }
            Shape::Watch(watchers) => watchers.received(request),
        }
    }

    fn sent(&mut self, reply: &[u8]) {
        let method = self.lines.method;
        match &mut self.shape {
            Shape::Unary => {
                let request = self.request.take().unwrap_or_default();
                self.line.request = self.lines.describe(&request, Some(reply));
                self.line.revision = replies::revision(reply);
                replies::describe(&mut self.line.result, method, reply);
            }
            Shape::ServerStream { replies, bytes } => {
                *replies += 1;
                *bytes += reply.len() as u64;
                // Each reply of RangeStream wraps a `RangeResponse`.
                let reply = if method == "RangeStream" { replies::part(reply, 1) } else { reply };
                self.line.revision = replies::revision(reply).or(self.line.revision);
            }
            Shape::KeepAlive(waiting) => {
                let Some(mut line) = waiting.pop_front() else { return };
                line.revision = replies::revision(reply);
                replies::describe(&mut line.result, method, reply);
                self.lines.write(&mut line, None);
            }
            Shape::Watch(watchers) => watchers.sent(reply, &mut self.lines),
        }
    }

    fn ended(&mut self, error: Option<&Refused>) {
        if std::mem::replace(&mut self.has_ended, true) {
            return;
        }
        let (mut open, is_whole_call) = match &mut self.shape {
            Shape::Unary => {
                if let Some(request) = self.request.take() {
                    self.line.request = self.lines.describe(&request, None);
                }
                (Vec::new(), true)
            }
            Shape::ServerStream { replies, bytes } => {
                self.line.result.field("replies", replies).field("bytes", bytes);
                (Vec::new(), true)
            }
            Shape::KeepAlive(waiting) => (waiting.drain(..).collect(), false),
            Shape::Watch(watchers) => (watchers.close(), false),
        };
        // Each call gets an entry, and so does each error other than the client's cancellation.
        let is_failure = error.is_some_and(|error| *error != CANCELED);
        if open.is_empty() && (is_whole_call || is_failure || self.lines.written == 0) {
            self.lines.write(&mut self.line, error);
        }
        open.iter_mut().for_each(|line| self.lines.write(line, error));
    }
}

impl Drop for OpenCall {
    fn drop(&mut self) {
        self.ended(Some(&CANCELED));
    }
}
