//! Describes each failure of an S3 request, and decides whether it is permanent.

use std::error::Error as StdError;
use std::fmt;
use std::io::{self, ErrorKind};

use http::{HeaderMap, StatusCode};
use tokio_rustls::rustls::{self, CertificateError};

use crate::backup::error::BadToken;
use crate::base::diagnostic::Diagnostic;
use crate::base::tls;

const MAX_TEXT_LENGTH: usize = 400;

/// Codes of temporary failures that come with a status from 400 to 499.
const TEMPORARY_CODES: &[&str] = &[
    "BadDigest",
    "IncompleteBody",
    "InternalError",
    "InvalidPart",
    "KMS.KMSInternalException",
    "KMS.KeyUnavailableException",
    "NoSuchUpload",
    "RequestTimeTooSkewed",
    "RequestTimeout",
    "SlowDown",
    "XAmzContentSHA256Mismatch",
];
const EXPIRY_CODES: &[&str] = &[
    "ExpiredToken",
    "InvalidAccessKeyId",
    "InvalidToken",
    "InvalidTokenId",
    "TokenRefreshRequired",
];

/// Where the credentials of a request came from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Credentials {
    /// They are in the environment, so this process cannot get new ones.
    Static,
    /// Like `Static`, but they include a session token, which expires.
    Session,
    /// The client renews them.
    Renewed,
    /// The request asked STS or a metadata service for credentials.
    Requested,
}

/// An error response.
#[derive(Debug, Clone, thiserror::Error)]
pub(super) struct Rejection {
    status: StatusCode,
    code: String,
    message: String,
    /// The bucket's region, if the response names it.
    region: Option<String>,
    credentials: Credentials,
}

impl Rejection {
    /// Keeps only the code, the message and the region, because a body can repeat credentials.
    pub(super) fn new(
        status: StatusCode,
        headers: &HeaderMap,
        body: &str,
        credentials: Credentials,
        secrets: &[String],
    ) -> Self {
        let error = body.split_once("<Error").map_or("", |(_, error)| error);
        let text = |name| element(error, name).map(|text| sanitize(&text, secrets));
        let header = headers.get("x-amz-bucket-region").and_then(|value| value.to_str().ok());
        Self {
            status,
            code: text("Code").unwrap_or_default(),
            message: text("Message").unwrap_or_default(),
            region: text("Region").or(header.map(|region| sanitize(region, secrets))),
            credentials,
        }
    }

    /// Returns the response behind an error from [`to_io`].
    pub(super) fn of(error: &io::Error) -> Option<&Self> {
        error.get_ref()?.downcast_ref()
    }

    /// Returns the class of the failure. `Error::is_permanent` interprets it.
    pub(super) fn kind(&self) -> ErrorKind {
        let code = self.code.as_str();
        let is_temporary = TEMPORARY_CODES.contains(&code)
            || code.contains("Throttl")
            || (self.credentials == Credentials::Renewed && EXPIRY_CODES.contains(&code));
        if code == "AccessDenied" {
            return ErrorKind::PermissionDenied;
        }
        // Treat a failed request for credentials as temporary. The token file is renewed by another
        // process, and a metadata service can be starting.
        if is_temporary || self.credentials == Credentials::Requested {
            return ErrorKind::Other;
        }
        match (self.status.as_u16(), code) {
            (507, _) => ErrorKind::StorageFull,
            (_, code) if code.contains("QuotaExceeded") => ErrorKind::QuotaExceeded,
            (405 | 501, _) | (_, "NotImplemented") => ErrorKind::Unsupported,
            (_, "NoSuchBucket") => ErrorKind::InvalidInput,
            (404, _) if self.is_bare_not_found() => ErrorKind::Other,
            (404, _) | (_, "NoSuchKey") => ErrorKind::NotFound,
            (304 | 412, _) => ErrorKind::AlreadyExists,
            (409, _) => ErrorKind::ResourceBusy,
            (401 | 403, _) => ErrorKind::PermissionDenied,
            (301 | 308 | 400 | 411 | 413, _) => ErrorKind::InvalidInput,
            _ => ErrorKind::Other,
        }
    }

    /// Returns whether the same request is worth repeating at once.
    pub(super) fn is_retryable(&self) -> bool {
        let is_busy = self.status.is_server_error()
            || matches!(self.status.as_u16(), 408 | 429)
            || matches!(&*self.code, "InternalError" | "RequestTimeout" | "SlowDown");
        is_busy && self.kind() == ErrorKind::Other
    }

    /// Returns whether the request lacked a checksum, as a bucket with Object Lock requires.
    pub(super) fn asks_for_checksum(&self) -> bool {
        let message = self.message.to_lowercase();
        self.status == StatusCode::BAD_REQUEST
            && (self.code == "MissingContentMD5"
                || message.contains("content-md5")
                || message.contains("x-amz-checksum"))
    }

    /// Returns whether this is a 404 without an S3 error. A proxy sends that while its backend is down.
    pub(super) fn is_bare_not_found(&self) -> bool {
        self.status == StatusCode::NOT_FOUND
            && self.code.is_empty()
            && self.credentials != Credentials::Requested
    }

    /// Returns whether the service may be hiding that the object does not exist.
    pub(super) fn is_access_denied(&self) -> bool {
        self.code == "AccessDenied" && self.credentials != Credentials::Requested
    }
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.diagnostic().fmt(f)
    }
}

impl Rejection {
    fn diagnostic(&self) -> Diagnostic {
        let mut text = String::new();
        if self.credentials == Credentials::Requested {
            text += "cannot get credentials: ";
        }
        // A response with the status 200 can hold an error too.
        text += &match (self.status.is_success(), &*self.code) {
            (true, code) => code.to_owned(),
            (false, "") => self.status.to_string(),
            (false, code) => format!("{} ({code})", self.status),
        };
        if !self.message.is_empty() {
            text += &format!(": {}", self.message);
        }
        Diagnostic::new(text).hints(self.hint())
    }

    fn hint(&self) -> Option<String> {
        let is_from_s3 = !self.code.is_empty() || self.region.is_some();
        let is_wrong_region = (self.status == StatusCode::MOVED_PERMANENTLY && is_from_s3)
            || matches!(&*self.code, "AuthorizationHeaderMalformed" | "InvalidRegion");
        if is_wrong_region {
            return Some(match &self.region {
                Some(region) => format!("set AWS_REGION={region}"),
                None => "set AWS_REGION to the bucket's region".to_owned(),
            });
        }
        if !self.status.is_redirection() {
            return None;
        }
        Some("redirects are not followed; check AWS_ENDPOINT_URL".to_owned())
    }
}

/// Returns the text of the first XML element called `name`.
fn element(xml: &str, name: &str) -> Option<String> {
    let (_, rest) = xml.split_once(&format!("<{name}>"))?;
    let (text, _) = rest.split_once('<')?;
    Some(quick_xml::escape::unescape(text).unwrap_or(text.into()).into_owned())
}

/// Returns `text` as one short line without credentials.
fn sanitize(text: &str, secrets: &[String]) -> String {
    let text =
        secrets.iter().fold(text.to_owned(), |text, secret| text.replace(secret, "[hidden]"));
    let printable = text.trim().chars().map(|each| if each.is_control() { ' ' } else { each });
    printable.take(MAX_TEXT_LENGTH).collect()
}

/// Converts an error of the client. The kind of the result is the class of the failure.
pub(super) fn to_io(error: object_store::Error) -> io::Error {
    let causes = || std::iter::successors(Some(&error as &(dyn StdError + 'static)), next_cause);
    if let Some(rejection) = causes().find_map(|cause| cause.downcast_ref::<Rejection>()) {
        return io::Error::new(rejection.kind(), rejection.clone());
    }
    if let Some(error) = causes().find_map(|cause| cause.downcast_ref::<rustls::Error>()) {
        let problem = tls::describe(error, "S3 service's");
        return match error {
            // Treat these as temporary. The service can get a new certificate, and a wrong clock
            // can be corrected.
            rustls::Error::InvalidCertificate(
                CertificateError::Expired
                | CertificateError::ExpiredContext { .. }
                | CertificateError::NotValidYet
                | CertificateError::NotValidYetContext { .. },
            ) => io::Error::other(problem),
            rustls::Error::InvalidCertificate(_) => io::Error::new(
                ErrorKind::InvalidInput,
                Diagnostic::new(problem).hint("AWS_CA_BUNDLE names more certificates to trust"),
            ),
            _ => io::Error::other(tls::describe(error, "S3 service")),
        };
    }
    // Keep only the innermost cause, because the outer errors can contain a URL with a token.
    io::Error::other(causes().last().map(ToString::to_string).unwrap_or_default())
}

/// Returns the message and hints of an error from [`to_io`], if it is of a kind that has hints.
pub(in crate::backup) fn diagnostic_of(error: &io::Error) -> Option<Diagnostic> {
    let rejection = Rejection::of(error).map(Rejection::diagnostic);
    rejection.or_else(|| error.get_ref()?.downcast_ref().cloned())
}

/// Returns why an error from [`to_io`] rejects the session token, if it does.
pub(in crate::backup) fn bad_token(error: &io::Error) -> Option<BadToken> {
    let rejection = Rejection::of(error)?;
    match &*rejection.code {
        "ExpiredToken" | "TokenRefreshRequired" => Some(BadToken::Expired),
        "InvalidAccessKeyId" if rejection.credentials != Credentials::Session => None,
        code => EXPIRY_CODES.contains(&code).then_some(BadToken::Unknown),
    }
}

/// Returns the error of a service that does not know the access key of a session.
#[cfg(test)]
pub(in crate::backup) fn unknown_session() -> io::Error {
    let status = StatusCode::FORBIDDEN;
    let body = "<Error><Code>InvalidAccessKeyId</Code></Error>";
    let rejection = Rejection::new(status, &HeaderMap::new(), body, Credentials::Session, &[]);
    io::Error::new(rejection.kind(), rejection)
}

/// Like [`StdError::source`], which skips the error that an [`io::Error`] wraps.
fn next_cause<'a>(error: &&'a (dyn StdError + 'static)) -> Option<&'a (dyn StdError + 'static)> {
    match error.downcast_ref::<io::Error>() {
        Some(error) => error.get_ref().map(|inner| inner as _),
        None => (*error).source(),
    }
}

#[cfg(test)]
mod tests {
    use super::Credentials::{Renewed, Requested, Static};
    use super::*;
    use crate::backup::Error;

    fn rejection(status: u16, body: &str, credentials: Credentials) -> Rejection {
        let status = StatusCode::from_u16(status).unwrap();
        Rejection::new(status, &HeaderMap::new(), body, credentials, &["my-token".to_owned()])
    }

    #[test]
    fn responses_are_classed_by_status_and_code() {
        for (status, code, credentials, is_permanent) in [
            (403, "AccessDenied", Renewed, true),
            (403, "InvalidObjectState", Static, true),
            (400, "KMS.DisabledException", Static, true),
            (400, "ExpiredToken", Static, true),
            (404, "NoSuchBucket", Static, true),
            (301, "PermanentRedirect", Static, true),
            (501, "NotImplemented", Static, true),
            (200, "AccessDenied", Static, true),
            (403, "AccessDenied", Requested, true),
            (400, "ExpiredToken", Renewed, false),
            (400, "ExpiredTokenException", Requested, false),
            (404, "", Requested, false),
            (404, "", Static, false),
            (400, "RequestTimeout", Static, false),
            (400, "KMS.ThrottlingException", Static, false),
            (400, "XMinioAdminBucketQuotaExceeded", Static, false),
            (403, "RequestTimeTooSkewed", Static, false),
            (404, "NoSuchUpload", Static, false),
            (409, "ConditionalRequestConflict", Static, false),
            (429, "", Static, false),
            (502, "", Static, false),
            (503, "SlowDown", Static, false),
            (507, "XMinioStorageFull", Static, false),
            (200, "InternalError", Static, false),
        ] {
            let body = format!("<Error><Code>{code}</Code></Error>");
            let error = Error::io("name")(rejection(status, &body, credentials).kind().into());
            assert_eq!(error.is_permanent(), is_permanent, "{status} {code} {credentials:?}");
        }
    }

    #[test]
    fn an_expired_certificate_is_temporary() {
        for (problem, is_permanent) in [
            (CertificateError::Expired, false),
            (CertificateError::NotValidYet, false),
            (CertificateError::UnknownIssuer, true),
        ] {
            let source = Box::new(io::Error::other(rustls::Error::InvalidCertificate(problem)));
            let error = to_io(object_store::Error::Generic { store: "S3", source });
            assert_eq!(Error::io("name")(error).is_permanent(), is_permanent);
        }
    }

    #[test]
    fn hints_stay_apart_from_the_message() {
        let moved = rejection(301, "<Error><Region>north-1</Region></Error>", Static);
        let untrusted = rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer);
        let sources: [(Box<dyn StdError + Send + Sync>, _); 2] = [
            (moved.into(), "set AWS_REGION=north-1"),
            (untrusted.into(), "AWS_CA_BUNDLE names more certificates to trust"),
        ];
        for (source, hint) in sources {
            let error = to_io(object_store::Error::Generic { store: "S3", source });
            let Diagnostic { text, hints, .. } = Error::io("name")(error).diagnostic();
            assert!(text.starts_with("name: ") && !text.contains(hint), "{text}");
            assert_eq!(hints, [hint]);
        }
    }

    #[test]
    fn errors_have_the_message_but_no_credentials() {
        let body = "<Error><Code>InvalidToken</Code><Message>&quot;my-token&quot; is\nbad</Message>\
                    <Token-0>secret</Token-0></Error>";
        assert_eq!(
            rejection(403, body, Static).to_string(),
            "403 Forbidden (InvalidToken): \"[hidden]\" is bad"
        );
    }
}
