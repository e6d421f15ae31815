//! The headers of the formats that etcd writes.
//!
//! ```text
//!  zap JSON     {"level":"warn","ts":"2026-01-02T03:04:05.6Z","caller":"wal/wal.go:1","msg":"text",...}
//!  zap console  2026-01-02T03:04:05.6Z  warn  [logger]  wal/wal.go:1  text  {...}
//!  capnslog     2026-01-02 03:04:05.678901 W | wal: text
//!  raft in 3.4  raft2026/01/02 03:04:05 INFO: text
//! ```

use std::borrow::Cow;

use super::fields::{FieldValue, ObjectMembers, split_string};
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::deployment::server_log::Time;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum RecordFormat {
    Zap,
    /// Local time without a zone.
    Capnslog,
    /// Local time in whole seconds.
    Raft,
    /// No header. Under systemd, capnslog writes only the message.
    #[default]
    Bare,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum RecordLevel {
    #[default]
    Info,
    Warning,
    Error,
    /// The process exits after this record.
    Fatal,
}

impl RecordLevel {
    fn named(name: &str) -> Option<Self> {
        Some(match name {
            "debug" | "info" | "DEBUG" | "INFO" | "D" | "I" | "N" => Self::Info,
            "warn" | "WARN" | "W" => Self::Warning,
            "error" | "dpanic" | "ERROR" | "E" => Self::Error,
            "panic" | "fatal" | "PANIC" | "FATAL" | "C" => Self::Fatal,
            _ => return None,
        })
    }
}

#[derive(Debug, Default)]
pub(crate) struct LogRecord<'a> {
    pub(crate) format: RecordFormat,
    pub(crate) time: Option<Time>,
    pub(crate) level: RecordLevel,
    /// The source file or the package.
    pub(crate) caller: &'a str,
    pub(crate) message: &'a str,
    pub(crate) fields: ObjectMembers<'a>,
}

impl<'a> LogRecord<'a> {
    /// Parses a record at the very start of `text`.
    pub(crate) fn parse(text: &'a str) -> Option<Self> {
        match text.as_bytes().first()? {
            b'{' => Self::zap_json(text).or_else(|| Self::any_json(text)),
            b'r' => Self::raft(text.strip_prefix("raft")?),
            _ => {
                let (time, rest) = Time::split(text)?;
                let record = Self::capnslog(rest).or_else(|| Self::console(rest))?;
                Some(Self { time: Some(time), ..record })
            }
        }
    }

    /// The fast path, for JSON exactly as zap writes it.
    fn zap_json(text: &'a str) -> Option<Self> {
        let rest = text.strip_prefix(r#"{"level":""#)?;
        // The name of a level has four or five letters.
        let length = if *rest.as_bytes().get(4)? == b'"' { 4 } else { 5 };
        let (level, rest) = rest.split_at_checked(length)?;
        let (time, rest) = Time::split(rest.strip_prefix(r#"","ts":""#)?)?;
        let rest = rest.strip_prefix(r#"","logger":"raft"#).unwrap_or(rest);
        let (caller, rest) = split_string(rest.strip_prefix(r#"","caller":""#)?)?;
        let rest = rest.strip_prefix(r#","msg":""#)?;
        let (message, rest) = split_string(rest).unwrap_or((rest, ""));
        let level = RecordLevel::named(level)?;
        let fields = ObjectMembers(rest);
        Some(Self { format: RecordFormat::Zap, time: Some(time), level, caller, message, fields })
    }

    fn any_json(text: &'a str) -> Option<Self> {
        let fields = ObjectMembers(text);
        let [level, ts, caller, message] =
            fields.get(["level", "ts", "caller", "msg"]).map(|value| value.0);
        if message.is_empty() {
            return None;
        }
        let level = RecordLevel::named(level)?;
        let time =
            Time::split(ts).map(|(time, _)| time).or_else(|| Time::from_seconds(ts.parse().ok()?));
        Some(Self { format: RecordFormat::Zap, time, level, caller, message, fields })
    }

    /// Accepts spaces between the columns, because a terminal turns tabs into spaces.
    fn console(text: &'a str) -> Option<Self> {
        let (level, rest) = split_word(text);
        if level.len() <= 1 {
            return None;
        }
        let level = RecordLevel::named(level)?;
        let first = split_word(rest);
        let is_caller = |(word, _): &(&str, &str)| word.contains(".go:") || word.contains(".rs:");
        let (caller, rest) = [first, split_word(first.1)].into_iter().find(is_caller)?;
        let (message, fields) = rest.split_at(rest.find("{\"").unwrap_or(rest.len()));
        let message = message.trim();
        let fields = ObjectMembers(fields);
        Some(Self { format: RecordFormat::Zap, time: None, level, caller, message, fields })
    }

    fn capnslog(text: &'a str) -> Option<Self> {
        let (level, rest) = split_word(text);
        let rest = rest.strip_prefix("| ")?;
        let (caller, message) = rest.split_once(": ").unwrap_or(("", rest));
        let level = RecordLevel::named(level)?;
        Some(Self { format: RecordFormat::Capnslog, level, caller, message, ..Self::default() })
    }

    fn raft(text: &'a str) -> Option<Self> {
        let (time, rest) = Time::split(text)?;
        let (word, message) = split_word(rest);
        // Only a panic has no level.
        let (level, message) = match word.strip_suffix(':').and_then(RecordLevel::named) {
            Some(level) => (level, message),
            None => (RecordLevel::Fatal, rest.trim_start()),
        };
        let time = Some(time);
        Some(Self {
            format: RecordFormat::Raft,
            time,
            level,
            caller: "raft",
            message,
            ..Self::default()
        })
    }

    /// Returns whether the caller is part of a server. Other programs use the same formats.
    pub(crate) fn has_server_caller(&self) -> bool {
        let end = self.caller.bytes().position(|byte| matches!(byte, b'/' | b'@'));
        let (package, file) = self.caller.split_at(end.unwrap_or(self.caller.len()));
        let is_one_of = |names: &[&str]| {
            let name = file.rsplit('/').next().unwrap_or_default();
            self.format == RecordFormat::Capnslog
                || names.iter().any(|start| name.starts_with(start))
        };
        match package {
            "etcdserver" | "etcdmain" | "etcdhttp" | "embed" | "raft" | "rafthttp"
            | "traceutil" => true,
            "mvcc" | "wal" | "snap" | "bbolt" | "membership" | "txn" | "cindex" => true,
            "fileutil" | "netutil" | "osutil" | "zapgrpc" | "v3rpc" | "v3alarm" => true,
            "v3compactor" | "v3discovery" | "v2discovery" | "v2store" | "v2http" => true,
            // Many programs have packages with these names.
            "api" => is_one_of(&["capability."]),
            "apply" => is_one_of(&["apply", "auth.", "backend.", "uber_applier."]),
            "auth" => is_one_of(&["store.", "simple_token.", "jwt.", "range_perm_cache."]),
            "backend" => is_one_of(&["backend.", "batch_tx.", "verify."]),
            "flags" => is_one_of(&["flag.", "ignored."]),
            "lease" => is_one_of(&["lessor."]),
            "read" | "schedule" | "verify" => is_one_of(&[package]),
            "schema" => is_one_of(&[
                "actions.",
                "alarm.",
                "auth",
                "confstate.",
                "membership.",
                "migration.",
                "schema.",
            ]),
            "storage" => is_one_of(&["backend.", "quota.", "storage.", "util."]),
            "transport" => is_one_of(&["listener"]),
            "version" => is_one_of(&["downgrade.", "manager.", "monitor."]),
            "pkg" | "compactor" | "discovery" => self.format == RecordFormat::Capnslog,
            // Decide by the file name, because the raft module and etcd's client share this
            // directory name.
            "v3" => is_one_of(&["raft.", "node.", "log.", "log_unstable."]),
            // `ekd`
            _ => file.contains(".rs:"),
        }
    }

    /// Returns whether `etcd grpc-proxy` or `etcd gateway` wrote the record.
    pub(crate) fn has_proxy_caller(&self) -> bool {
        ["etcdmain/grpc_proxy", "etcdmain/gateway", "grpcproxy/", "tcpproxy/"]
            .iter()
            .any(|start| self.caller.starts_with(start))
    }

    /// Returns the message without the escapes of JSON.
    pub(crate) fn text(&self) -> Cow<'a, str> {
        FieldValue(self.message).text()
    }

    /// Returns the field that explains the message. No other field may be shown.
    pub(crate) fn cause(&self) -> Cow<'a, str> {
        let [error, panic, reason] = self.fields.get(["error", "panic", "reason"]);
        let cause = [error, panic, reason].into_iter().find(|cause| !cause.is_empty());
        let cause = cause.unwrap_or_default().text();
        // Keep the cause whole, unless it is a failed health check, which lists the passed checks
        // too.
        if !cause.starts_with("[+]") && !cause.starts_with("[-]") {
            return cause;
        }
        Vec::from_iter(cause.lines().filter_map(|line| line.strip_prefix("[-]"))).join("; ").into()
    }

    /// Returns the message and its cause, as one text.
    pub(crate) fn error_text(&self) -> String {
        with_cause(&self.text(), &self.cause())
    }
}

pub(crate) fn with_cause(message: &str, cause: &str) -> String {
    [message, if cause.is_empty() { "" } else { ": " }, cause].concat()
}

/// Splits off the first word and the one space after it.
pub(crate) fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_ascii_start();
    match text.bytes().position(|byte| byte.is_ascii_whitespace()) {
        Some(end) => (&text[..end], &text[end + 1..]),
        None => (text, ""),
    }
}

impl RecordFormat {
    /// Quotes a message that has no rule. zap has the values of a message in its fields.
    pub(crate) fn quote(self, message: &str) -> Excerpt {
        let is_fixed = self == Self::Zap && !message.contains(['=', ':']);
        Excerpt::new(message, if is_fixed { TextOrigin::Message } else { TextOrigin::Unknown })
    }
}
