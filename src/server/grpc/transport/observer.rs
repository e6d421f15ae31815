//! Lets a log follow the messages and the outcome of each call.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::rc::Rc;

use bytes::Bytes;

use super::call::ServerCall;
use super::injection::Injection;
use crate::server::error::Refused;

/// Follows one call. If the client cancels the call, this is dropped without [`Self::ended`].
pub(crate) trait CallObserver: std::fmt::Debug {
    /// Reports that a test control fails or delays the call. This precedes the other reports.
    fn injected(&mut self, injection: &Injection);

    /// Reports a request, which may not be a valid message.
    fn received(&mut self, request: &Bytes);

    /// Reports a reply, without its frame prefix and before compression. A large unary
    /// reply lacks the fields that are encoded while it is sent.
    fn sent(&mut self, reply: &[u8]);

    /// Reports the final status, before the client receives it. `None` means OK.
    fn ended(&mut self, error: Option<&Refused>);
}

/// The observer of a call, if the server has a [`CallLog`].
#[derive(Debug, Clone, Default)]
pub(crate) struct Observed(Option<Rc<RefCell<dyn CallObserver>>>);

impl Observed {
    pub(crate) fn by(observer: impl CallObserver + 'static) -> Self {
        Self(Some(Rc::new(RefCell::new(observer))))
    }

    pub(super) fn is_set(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn report(&self, report: impl FnOnce(&mut dyn CallObserver)) {
        if let Some(observer) = &self.0 {
            report(&mut *observer.borrow_mut());
        }
    }
}

/// A call that was rejected before it reached a method.
#[derive(Debug)]
pub(crate) struct Rejected<'a> {
    /// The path that the client sent, without its query.
    pub(crate) path: &'a str,
    pub(crate) peer: Option<SocketAddr>,
    pub(crate) via_gateway: bool,
    pub(crate) error: &'a Refused,
}

/// Receives every call of a method table.
pub(crate) trait CallLog {
    fn observe(&self, call: &ServerCall) -> Observed;

    fn rejected(&self, call: &Rejected<'_>);
}
