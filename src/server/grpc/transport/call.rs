//! The context of a call: metadata, deadline and client identity.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use hyper::header::{AUTHORIZATION, HeaderMap, HeaderName, HeaderValue};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use tokio::time::Instant;

use super::frame::GrpcEncoding;
use crate::base::go::flags::quoted;
use crate::pb::redact::debug_only;
use crate::pb::status::Code;
use crate::server::error::Refused;

/// The client of a connection.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientPeer {
    /// `None` on a Unix socket.
    pub(crate) address: Option<SocketAddr>,
    pub(crate) tls: bool,
    /// The common name of the verified client certificate. Empty if the certificate has none.
    pub(crate) common_name: Option<Arc<str>>,
}

/// Everything a handler knows about a call except its messages.
#[derive(Clone)]
pub struct ServerCall {
    /// The method's full path: `/etcdserverpb.KV/Put`.
    pub method: &'static str,
    /// Whether the method streams requests or replies.
    pub streams: bool,
    /// The client's deadline. When it passes, the handler is dropped or interrupted.
    pub deadline: Option<Instant>,
    /// The client's address, or `None` on a Unix socket.
    pub peer: Option<SocketAddr>,
    pub(crate) headers: HeaderMap,
    pub(crate) encoding: GrpcEncoding,
    pub(crate) common_name: Option<Arc<str>>,
    pub(crate) via_gateway: bool,
}

// Omit the headers, which hold the caller's token.
debug_only!(ServerCall: method, streams, deadline, peer);

impl ServerCall {
    /// Returns the first value of a metadata key.
    pub fn metadata(&self, key: &HeaderName) -> Option<&[u8]> {
        self.headers.get(key).map(HeaderValue::as_bytes)
    }

    /// Returns the auth token from `token` or `authorization`, without a `Bearer ` prefix.
    pub(crate) fn token(&self) -> Option<&[u8]> {
        static TOKEN: HeaderName = HeaderName::from_static("token");
        let value = self.metadata(&TOKEN).or_else(|| self.metadata(&AUTHORIZATION))?;
        Some(value.strip_prefix(b"Bearer ").unwrap_or(value))
    }

    /// Returns the common name of the verified client certificate.
    ///
    /// A gateway call has none, because a gateway's certificate does not identify its clients.
    pub(crate) fn common_name(&self) -> Option<&str> {
        let name = self.common_name.as_deref()?;
        if self.via_gateway() { None } else { Some(name) }
    }

    /// Returns whether a reply is compressed or converted to JSON, so that it cannot have a gap.
    pub(crate) fn needs_whole_replies(&self) -> bool {
        self.encoding == GrpcEncoding::Gzip || self.via_gateway
    }

    /// Returns whether the call came through the JSON gateway or an external grpc-gateway.
    pub(crate) fn via_gateway(&self) -> bool {
        static GATEWAY_ACCEPT: HeaderName = HeaderName::from_static("grpcgateway-accept");
        self.via_gateway || self.headers.contains_key(&GATEWAY_ACCEPT)
    }
}

/// Returns whether a request has one of gRPC's content types.
pub(crate) fn is_grpc(headers: &HeaderMap) -> bool {
    const GRPC: &[u8] = b"application/grpc";
    let value = headers.get(hyper::header::CONTENT_TYPE).map(HeaderValue::as_bytes);
    value.and_then(|value| value.get(..GRPC.len())).is_some_and(|v| v.eq_ignore_ascii_case(GRPC))
}

/// Returns the content type for the response. Fails if the request is not gRPC.
pub(crate) fn content_type(headers: &HeaderMap) -> Result<HeaderValue, Refused> {
    let value = headers.get(hyper::header::CONTENT_TYPE);
    let bytes = value.map(HeaderValue::as_bytes).unwrap_or_default();
    if bytes.eq_ignore_ascii_case(b"application/grpc") {
        return Ok(HeaderValue::from_static("application/grpc"));
    }
    match bytes.to_ascii_lowercase().strip_prefix(b"application/grpc") {
        Some([b'+', subtype @ ..]) => {
            let echoed = [b"application/grpc+", subtype].concat();
            let value = HeaderValue::from_maybe_shared(Bytes::from(echoed));
            Ok(value.expect("the bytes come from a valid header value"))
        }
        Some([b';', ..]) => Ok(HeaderValue::from_static("application/grpc")),
        _ => {
            let text = format!("invalid gRPC request content-type {}", quoted(bytes));
            Err(Refused::with(Code::InvalidArgument, text))
        }
    }
}

/// Parses a `grpc-timeout` value: up to eight digits and a unit.
pub(crate) fn timeout(value: &[u8]) -> Result<Duration, Refused> {
    let bad = |reason: String| {
        Err(Refused::with(Code::Internal, format!("malformed grpc-timeout: {reason}")))
    };
    let (digits, unit) = match value {
        [_, .., _] if value.len() > 9 => {
            return bad(format!("transport: timeout string is too long: {}", quoted(value)));
        }
        [digits @ .., unit] if !digits.is_empty() => (digits, unit),
        _ => return bad(format!("transport: timeout string is too short: {}", quoted(value))),
    };
    let unit = match unit {
        b'H' => Duration::from_secs(3600),
        b'M' => Duration::from_secs(60),
        b'S' => Duration::from_secs(1),
        b'm' => Duration::from_millis(1),
        b'u' => Duration::from_micros(1),
        b'n' => Duration::from_nanos(1),
        _ => {
            return bad(format!("transport: timeout unit is not recognized: {}", quoted(value)));
        }
    };
    if !digits.iter().all(u8::is_ascii_digit) {
        let text = quoted(digits);
        return bad(format!("strconv.ParseUint: parsing {text}: invalid syntax"));
    }
    let count = digits.iter().fold(0u32, |count, digit| count * 10 + u32::from(digit - b'0'));
    Ok(unit * count)
}

/// Checks that every `-bin` header is base64. grpc-go does so even for headers that go unused.
pub(crate) fn check_binary_metadata(headers: &HeaderMap) -> Result<(), Refused> {
    let binary = headers.iter().filter(|(name, _)| name.as_str().ends_with("-bin"));
    for (name, value) in binary {
        if let Some(at) = base64_error_offset(value.as_bytes()) {
            let name = quoted(name.as_str().as_bytes());
            let value = quoted(value.as_bytes());
            let text = format!(
                "malformed binary metadata {value} in header {name}: illegal base64 data at input byte {at}"
            );
            return Err(Refused::with(Code::Internal, text));
        }
    }
    Ok(())
}

/// Returns the offset at which Go rejects `text` as base64, or `None` if it is valid.
///
/// Padding is optional, and unused trailing bits may have any value.
fn base64_error_offset(text: &[u8]) -> Option<usize> {
    let digits = text.iter().take_while(|b| b.is_ascii_alphanumeric() || b"+/".contains(b)).count();
    match (digits == text.len(), text.len() % 4, &text[digits..]) {
        // A final group of one digit cannot encode a byte.
        (true, 1, _) => Some(digits - 1),
        (true, ..) => None,
        (false, 0, b"=") if digits % 4 == 3 => None,
        (false, 0, b"==") if digits % 4 == 2 => None,
        // Data follows the padding.
        (false, 0, [b'=', ..]) if digits % 4 == 3 => Some(digits + 1),
        (false, 0, [b'=', b'=', ..]) if digits % 4 == 2 => Some(digits + 2),
        _ => Some(digits),
    }
}

/// Encodes a `grpc-message` value. `%` and bytes outside printable ASCII become `%XX`.
pub(crate) fn percent_encoded(text: &str) -> HeaderValue {
    const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');
    HeaderValue::try_from(utf8_percent_encode(text, ESCAPED).to_string()).expect("printable ASCII")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timeout_parsing_matches_grpc_go() {
        let read = |text: &str| timeout(text.as_bytes()).map_err(|refused| refused.text);
        assert_eq!(read("5S"), Ok(Duration::from_secs(5)));
        assert_eq!(read("0n"), Ok(Duration::ZERO));
        assert_eq!(read("99999999H"), Ok(Duration::from_secs(99_999_999 * 3600)));
        assert_eq!(read("20u"), Ok(Duration::from_micros(20)));
        for (text, reason) in [
            ("S", "transport: timeout string is too short: \"S\""),
            ("", "transport: timeout string is too short: \"\""),
            ("123456789S", "transport: timeout string is too long: \"123456789S\""),
            ("5x", "transport: timeout unit is not recognized: \"5x\""),
            ("-5S", "strconv.ParseUint: parsing \"-5\": invalid syntax"),
        ] {
            assert_eq!(read(text).unwrap_err(), format!("malformed grpc-timeout: {reason}"));
        }
    }

    #[test]
    fn base64_error_offsets_match_go() {
        for (text, at) in [
            ("", None),
            ("YQ", None),
            ("YQ==", None),
            ("YWI", None),
            ("YWI=", None),
            ("YWJj", None),
            ("YR==", None),
            ("YWJjY", Some(4)),
            ("Y", Some(0)),
            ("!!", Some(0)),
            ("YW!j", Some(2)),
            ("YQ=", Some(2)),
            ("YQ=a", Some(2)),
            ("Y===", Some(1)),
            ("====", Some(0)),
            ("YWI=YWI=", Some(4)),
            ("YQ==YQ==", Some(4)),
            ("YWJj====", Some(4)),
            ("YQ,YQ", Some(2)),
            ("YW-_", Some(2)),
            ("YWJjYW==!!!!", Some(8)),
            ("YWJj=AAA", Some(4)),
            ("YWJjAA!!!", Some(6)),
        ] {
            assert_eq!(base64_error_offset(text.as_bytes()), at, "{text}");
        }
    }

    #[test]
    fn grpc_content_types_are_accepted_and_echoed() {
        let answer = |value: &'static str| {
            let value = HeaderValue::from_static(value);
            content_type(&HeaderMap::from_iter([(hyper::header::CONTENT_TYPE, value)]))
        };
        assert_eq!(answer("application/grpc").unwrap(), "application/grpc");
        assert_eq!(answer("Application/GRPC+Proto").unwrap(), "application/grpc+proto");
        assert_eq!(answer("application/grpc; x=y").unwrap(), "application/grpc");
        let refused = answer("application/grpcx").unwrap_err();
        assert_eq!(refused.text, "invalid gRPC request content-type \"application/grpcx\"");
        let none = content_type(&HeaderMap::new()).unwrap_err();
        assert_eq!(none.text, "invalid gRPC request content-type \"\"");
    }

    #[test]
    fn texts_are_percent_encoded() {
        assert_eq!(percent_encoded("etcdserver: key \"a\""), "etcdserver: key \"a\"");
        assert_eq!(percent_encoded("100% é\n"), "100%25 %C3%A9%0A");
    }
}
