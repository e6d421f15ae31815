//! One line of the request log.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use crate::format::request_text::{EscapedKeys, escaped};
use crate::pb::status::Code;
use crate::server::error::Refused;

/// Receives each entry, on the thread that serves the call and before the client has the reply.
#[derive(Clone)]
pub(crate) struct RequestSink(pub(crate) Arc<dyn Fn(&RequestEntry<'_>) + Send + Sync>);

impl RequestSink {
    /// Logs a change that no call has asked for, such as the expiry of a lease.
    pub(crate) fn log_event(&self, name: &str, details: &str, revision: Option<i64>) {
        (self.0)(&RequestEntry {
            client: Origin::Server,
            user: None,
            via_gateway: false,
            method: name,
            keys: None,
            request: details,
            error: None,
            injected: None,
            result: "",
            revision,
            took: Duration::ZERO,
        });
    }
}

impl fmt::Debug for RequestSink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RequestSink")
    }
}

/// Who has caused an entry.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Origin {
    /// A client on a Unix socket has no address.
    Client(Option<SocketAddr>),
    Server,
}

/// A call, or one step of a stream. Any text from the client is escaped and limited in length.
#[derive(Debug)]
pub(crate) struct RequestEntry<'a> {
    pub(crate) client: Origin,
    pub(crate) user: Option<&'a str>,
    pub(crate) via_gateway: bool,
    pub(crate) method: &'a str,
    /// The keys of a request that names one key or one range.
    pub(crate) keys: Option<&'a EscapedKeys>,
    /// The whole request, including its keys.
    pub(crate) request: &'a str,
    pub(crate) error: Option<&'a Refused>,
    /// What a test control has done to the call.
    pub(crate) injected: Option<&'static str>,
    /// What the reply says, such as `count=3`.
    pub(crate) result: &'a str,
    /// The revision in the header of the reply.
    pub(crate) revision: Option<i64>,
    pub(crate) took: Duration,
}

impl RequestEntry<'_> {
    pub(crate) fn outcome(&self) -> Code {
        self.error.map_or(Code::Ok, |error| error.code)
    }

    /// Returns the error's message, unless it may quote a value or a token.
    pub(crate) fn error_text(&self) -> Option<String> {
        let Refused { code, text } = self.error.filter(|error| !error.text.is_empty())?;
        // Hide the text of the errors for malformed JSON and headers, because they quote their
        // input.
        let is_composed = matches!(text, std::borrow::Cow::Owned(_));
        if is_composed && matches!(code, Code::InvalidArgument | Code::Internal) {
            return Some("malformed request".to_owned());
        }
        Some(escaped(text.as_bytes()))
    }

    pub(crate) fn client_text(&self) -> String {
        match self.client {
            Origin::Client(Some(address)) => address.to_string(),
            Origin::Client(None) => "unix".to_owned(),
            Origin::Server => "server".to_owned(),
        }
    }
}

impl fmt::Display for RequestEntry<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let client = self.client_text();
        let error = self.error_text();
        let line = RequestLine {
            client: &client,
            via: self.via_gateway.then_some("gateway"),
            user: self.user,
            method: self.method,
            request: self.request,
            outcome: &self.outcome(),
            error: error.as_deref(),
            injected: self.injected,
            result: self.result,
            revision: self.revision,
            took_seconds: self.took.as_secs_f64(),
        };
        line.fmt(f)
    }
}

/// The readable form: `127.0.0.1:50412 app Put "a" value_size=1 -> OK revision=2 0.153ms`.
///
/// Its parts come from a [`RequestEntry`], or from the fields of a line in the JSON log.
pub(crate) struct RequestLine<'a> {
    pub(crate) client: &'a str,
    pub(crate) via: Option<&'a str>,
    pub(crate) user: Option<&'a str>,
    pub(crate) method: &'a str,
    pub(crate) request: &'a str,
    pub(crate) outcome: &'a dyn fmt::Display,
    pub(crate) error: Option<&'a str>,
    pub(crate) injected: Option<&'a str>,
    pub(crate) result: &'a str,
    pub(crate) revision: Option<i64>,
    pub(crate) took_seconds: f64,
}

impl fmt::Display for RequestLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.client)?;
        if let Some(via) = self.via {
            write!(f, "/{via}")?;
        }
        match self.user {
            None => f.write_str(" -")?,
            Some(user) if user.contains(' ') || user == "-" => write!(f, " \"{user}\"")?,
            Some(user) => write!(f, " {user}")?,
        }
        write!(f, " {}", self.method)?;
        if !self.request.is_empty() {
            write!(f, " {}", self.request)?;
        }
        write!(f, " -> {}", self.outcome)?;
        if let Some(text) = self.error {
            write!(f, " \"{text}\"")?;
        }
        if let Some(when) = self.injected {
            write!(f, " injected={when}")?;
        }
        if !self.result.is_empty() {
            write!(f, " {}", self.result)?;
        }
        if let Some(revision) = self.revision {
            write!(f, " revision={revision}")?;
        }
        write!(f, " {:.3}ms", self.took_seconds * 1e3)
    }
}
