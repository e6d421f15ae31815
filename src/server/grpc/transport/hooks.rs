//! Hooks that admit a call and record its outcome.

use std::cell::Cell;
use std::rc::Rc;

use bytes::Bytes;
use tokio::time::Instant;

use super::call::ServerCall;
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::metrics::Traffic;

/// The state that handlers share, with hooks that run around every call.
pub trait Admit: 'static {
    /// Runs before the handler. An error rejects the call with that status.
    fn admit(&self, call: &ServerCall) -> Result<(), Refused>;

    /// Runs when the response headers are ready.
    fn answered(&self, method: &'static str, code: Code);

    /// Runs when a call that reached [`Admit::admit`] finishes or is canceled.
    fn ended(&self, _call: &CallOutcome) {}

    /// Runs after [`Admit::ended`] for a unary call.
    ///
    /// `request` is present if a handler of the KV service ran, and `reply` if the call succeeded.
    /// A large reply lacks the fields that are encoded while it is sent.
    fn unary_ended(&self, _call: &CallOutcome, _request: Option<&Bytes>, _reply: Option<&[u8]>) {}
}

/// The outcome of a call.
#[derive(Debug)]
pub struct CallOutcome {
    pub method: &'static str,
    pub streams: bool,
    pub code: Code,
    pub traffic: Traffic,
    pub took: std::time::Duration,
    pub peer: Option<std::net::SocketAddr>,
}

/// Tracks a running call and reports its outcome, at the latest on drop.
pub(super) struct CallTracker<S: Admit> {
    pub(super) state: Rc<S>,
    pub(super) method: &'static str,
    peer: Option<std::net::SocketAddr>,
    begun: Instant,
    admitted: bool,
    pub(super) code: Code,
    pub(super) traffic: Traffic,
    pub(super) streamed: Option<Rc<Cell<(u64, u64)>>>,
    pub(super) request: Option<Bytes>,
}

impl<S: Admit> CallTracker<S> {
    pub(super) fn new(state: &Rc<S>, call: &ServerCall) -> Self {
        Self {
            state: Rc::clone(state),
            method: call.method,
            peer: call.peer,
            begun: Instant::now(),
            admitted: false,
            code: Code::Canceled,
            traffic: Traffic::default(),
            streamed: None,
            request: None,
        }
    }

    pub(super) fn admit(&mut self, call: &ServerCall) -> Result<(), Refused> {
        self.admitted = true;
        self.state.admit(call)
    }

    pub(super) fn done<T>(&mut self, outcome: &Result<T, Refused>) {
        self.code = outcome.as_ref().map_or_else(|refused| refused.code, |_| Code::Ok);
    }

    /// Reports the outcome, unless it was reported already. `reply` is that of a unary call.
    pub(super) fn report(&mut self, reply: Option<&[u8]>) {
        if !std::mem::take(&mut self.admitted) {
            return;
        }
        if let Some(sent) = &self.streamed {
            self.traffic.sent = sent.get();
        }
        let call = CallOutcome {
            method: self.method,
            streams: self.streamed.is_some(),
            code: self.code,
            traffic: self.traffic,
            took: self.begun.elapsed(),
            peer: self.peer,
        };
        self.state.ended(&call);
        if !call.streams {
            self.state.unary_ended(&call, self.request.as_ref(), reply);
        }
    }
}

impl<S: Admit> Drop for CallTracker<S> {
    fn drop(&mut self) {
        self.report(None);
    }
}
