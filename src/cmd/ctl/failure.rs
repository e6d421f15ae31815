//! Command errors: the exit code, the message and a hint.

use std::io;

use super::super::output::ShowError;
use super::super::{Exit, Mode};
use crate::client::{self, Cause, Code, Outcome};
use crate::pb::errors;

#[derive(Debug)]
pub(crate) enum Failure {
    /// A message that is printed as `Error: <text>`.
    Said { exit: Exit, text: String },
    /// The command has already reported the problem.
    Quiet(Exit),
    /// Writing to stdout failed.
    Stdout(io::Error),
}

impl Failure {
    /// Reports invalid arguments that the command itself detected.
    pub(crate) fn args(text: impl Into<String>) -> Self {
        Self::with(Exit::BadArgs, text)
    }

    pub(crate) fn error(text: impl Into<String>) -> Self {
        Self::with(Exit::Error, text)
    }

    pub(crate) fn unknown_format() -> Self {
        Self::with(Exit::Unsupported, "unsupported output format")
    }

    /// Returns whether the command rejected `--write-out` and gave no hint.
    pub(crate) fn is_about_format(&self) -> bool {
        matches!(self, Self::Said { exit: Exit::Unsupported, text } if text.ends_with("output format"))
    }

    pub(crate) fn with(exit: Exit, text: impl Into<String>) -> Self {
        Self::Said { exit, text: text.into() }
    }

    /// Returns the message without the `Error:` prefix.
    pub(crate) fn text(&self) -> String {
        match self {
            Self::Said { text, .. } => text.clone(),
            Self::Quiet(_) => String::new(),
            Self::Stdout(error) => error.to_string(),
        }
    }

    /// Adds a hint in native mode. Compatibility mode keeps etcdctl's exact message.
    pub(crate) fn hint(self, mode: Mode, hint: &str) -> Self {
        match mode {
            Mode::Compat => self,
            Mode::Native => self.map_message(|text| format!("{text}{HINT}{hint}")),
        }
    }

    /// Replaces the exit code of a failure that has a message.
    pub(crate) fn with_exit(self, exit: Exit) -> Self {
        match self {
            Self::Said { text, .. } => Self::Said { exit, text },
            other => other,
        }
    }

    /// Rewrites the message.
    pub(crate) fn map_message(self, words: impl FnOnce(String) -> String) -> Self {
        match self {
            Self::Said { exit, text } => Self::Said { exit, text: words(text) },
            other => other,
        }
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Stdout(error)
    }
}

impl From<ShowError> for Failure {
    fn from(error: ShowError) -> Self {
        match error {
            ShowError::Io(error) => Self::Stdout(error),
            other => Self::with(Exit::Unsupported, other.to_string()),
        }
    }
}

/// Returns the message for a client error, with a hint in native mode.
pub(crate) fn words(error: &client::Error, mode: Mode) -> String {
    match mode {
        Mode::Compat => error.upstream_text(),
        Mode::Native => match hint(error) {
            Some(hint) => format!("{error}{HINT}{hint}"),
            None => error.to_string(),
        },
    }
}

/// Formats `sentence (text)`, and keeps any hint in `text` on its own line.
pub(crate) fn bracketed(sentence: &str, text: &str) -> String {
    match text.split_once(HINT) {
        Some((what, hint)) => format!("{sentence} ({what}){HINT}{hint}"),
        None => format!("{sentence} ({text})"),
    }
}

/// Separates a message from its hint.
const HINT: &str = "\nhint: ";

pub(crate) const NO_LEADER: &str = "the member is cut off, or most members are down; list every member in --endpoints, run `ekctl doctor`, or read possibly stale data with `ekctl get --consistency s`";

/// Names the etcd release that added an unimplemented method.
fn version_hint(text: &str) -> Option<&'static str> {
    const CALLS: [(&str, &str); 4] = [
        ("RangeStream", "this needs etcd 3.7 or later; upgrade the server, or bypass any proxy"),
        ("AuthStatus", "this needs etcd 3.5 or later; upgrade the server, or bypass any proxy"),
        ("Downgrade", "this needs etcd 3.5 or later; upgrade the server, or bypass any proxy"),
        ("MemberPromote", "this needs etcd 3.4 or later; upgrade the server, or bypass any proxy"),
    ];
    CALLS.iter().find(|(name, _)| text.contains(name)).map(|(_, version_hint)| *version_hint)
}

fn hint(error: &client::Error) -> Option<&'static str> {
    match error {
        client::Error::MixedClusters(_) | client::Error::SplitCluster { .. } => {
            return Some("list the endpoints of only one cluster");
        }
        client::Error::ReadOnly { .. } => {
            return Some("to make changes, use --context with a context that is not read-only");
        }
        _ => {}
    }
    let text = error.status().map(|status| status.message.as_str()).unwrap_or_default();
    match text {
        errors::USER_EMPTY => {
            return Some("authentication is enabled; pass --user NAME or a client certificate");
        }
        errors::NO_SPACE => {
            return Some(
                "the write may still have been applied; `ekctl doctor` prints the `defrag` command that frees space and clears the alarm",
            );
        }
        errors::NOT_FOR_LEARNER => {
            return Some(
                "a learner serves only `get --consistency=s` and `endpoint status`; use another endpoint, or run `member promote`",
            );
        }
        errors::ROOT_USER_MISSING => {
            return Some("create it with `ekctl user add root`");
        }
        errors::NO_LEADER => return Some(NO_LEADER),
        errors::COMPACTED => {
            return Some(
                "use a newer revision; `ekctl endpoint status -w fields` shows the current one",
            );
        }
        _ => {}
    }
    if error.status().is_some_and(|status| status.code == Code::Unimplemented) {
        return version_hint(text);
    }
    let failures = error.failures();
    let leaderless = |cause: &Cause| match cause {
        Cause::Leaderless(_) => true,
        Cause::Status(status) => status.message == errors::NO_LEADER,
        _ => false,
    };
    match (error.outcome(), failures.iter().any(|failure| leaderless(&failure.cause))) {
        (Outcome::Unknown, true) => {
            return Some(
                "it may have been applied; run `ekctl doctor`, and check the result before you retry",
            );
        }
        (Outcome::Unknown, false) => {
            return Some("it may have been applied; check the result before you retry");
        }
        (_, true) if matches!(error, client::Error::Login(_)) => {
            return Some(
                "a password login needs a leader; list every member in --endpoints, use a client certificate, or read a data directory with `ekutl`",
            );
        }
        (_, true) => return Some(NO_LEADER),
        (_, false) => {}
    }
    failures.iter().find_map(|failure| match &failure.cause {
        Cause::SpeaksTls => {
            Some("use an https:// endpoint, and --cacert if the server has a private CA")
        }
        Cause::SpeaksPlaintext => Some("use an http:// endpoint"),
        Cause::UnknownAuthority => Some("pass the server's CA certificate with --cacert FILE"),
        Cause::WrongName { .. } => Some("use one of the certificate's names in --endpoints"),
        Cause::ClientCertificate(text) if text.contains("asked for one") => {
            Some("pass a client certificate with --cert and --key")
        }
        Cause::ClientCertificate(_) => Some(
            "--cert must allow clientAuth and be signed by a CA in the server's --trusted-ca-file",
        ),
        Cause::BadAddress(_) => Some("endpoints look like 127.0.0.1:2379 or https://host:2379"),
        Cause::Refused => {
            Some("check that etcd is running and that --endpoints has the right port")
        }
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn hint_follows_the_parentheses() {
        let words = |text| super::bracketed("Failed to get it", text);
        assert_eq!(words("refused"), "Failed to get it (refused)");
        assert_eq!(words("refused\nhint: call it"), "Failed to get it (refused)\nhint: call it");
    }
}
