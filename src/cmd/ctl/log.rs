//! The JSON log lines of compatibility mode.
//!
//! The `caller` of a log line is its source location in etcd 3.7.1.

use std::io::{self, Write};
use std::time::SystemTime;

use super::super::config;
use super::super::output::json::JsonObject;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::compat::zap;
use crate::cmd::output::{stderr, write_stderr};
use crate::deployment::server_config::rules::LOG_LEVELS;

/// A zap log line. Its members are `level`, `ts`, `logger` if named, `caller`, `msg`, the fields,
/// and `stacktrace` from the error level up.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LogLine<'a> {
    pub(crate) level: &'a str,
    pub(crate) logger: &'a str,
    pub(crate) caller: &'a str,
    pub(crate) msg: &'a str,
    pub(crate) fields: &'a [(&'a str, Field<'a>)],
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Field<'a> {
    Text(&'a str),
    Number(u64),
}

/// The variable that sets the log level of etcd's client.
const CLIENT_LEVEL: &str = "ETCD_CLIENT_DEBUG";

fn level_of(text: &str) -> Option<usize> {
    if text.is_empty() || text == "true" {
        return Some(1);
    }
    let lower = text.to_ascii_lowercase();
    LOG_LEVELS.iter().position(|level| *level == lower)
}

fn client_level() -> Option<usize> {
    let text = config::variable(CLIENT_LEVEL).unwrap_or_default();
    level_of(&text.to_string_lossy())
}

/// Returns whether etcd's default client logger prints warnings. The debug output of clientv3 and
/// grpc-go is not reproduced.
pub(crate) fn client_warns() -> bool {
    client_level().unwrap_or(1) <= 2
}

/// Warns about an invalid log level. etcdctl does so at startup and for each new client.
pub(crate) fn check_client_level() {
    if client_level().is_none() {
        let date = log_date(SystemTime::now());
        write_stderr(&format!(
            "{date} Invalid value for environment variable '{CLIENT_LEVEL}'. Using default level: 'info'\n"
        ));
    }
}

impl LogLine<'_> {
    /// Writes the line to stderr, and ignores a failure.
    pub(crate) fn write(&self) {
        let mut line = Vec::new();
        self.encode(SystemTime::now(), &mut line).expect("writing to memory");
        let _ = stderr().write_all(&line);
    }

    fn encode(&self, at: SystemTime, line: &mut Vec<u8>) -> io::Result<()> {
        let mut object = JsonObject::open(line)?;
        object.always_text("level", self.level)?;
        object.always_text("ts", &zap::stamp(at))?;
        object.text("logger", self.logger)?;
        object.always_text("caller", self.caller)?;
        write_zap_string("msg", self.msg, &mut object)?;
        for (name, value) in self.fields {
            match value {
                Field::Text(value) => write_zap_string(name, value, &mut object)?,
                Field::Number(number) => object.value(name, *number)?,
            }
        }
        if matches!(self.level, "error" | "fatal") {
            object.always_text("stacktrace", self.caller)?;
        }
        object.close()?;
        line.push(b'\n');
        Ok(())
    }
}

/// Writes a member whose value is escaped as zap escapes it.
fn write_zap_string(name: &str, text: &str, object: &mut JsonObject<'_>) -> io::Result<()> {
    let mut quoted = String::with_capacity(text.len() + 2);
    zap::string(&mut quoted, text);
    object.member(name)?.write_all(quoted.as_bytes())
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use super::*;

    #[test]
    fn levels_parse_as_in_zap() {
        for (text, level) in [
            ("", Some(1)),
            ("true", Some(1)),
            ("TRUE", None),
            ("debug", Some(0)),
            ("Warn", Some(2)),
            ("ERROR", Some(3)),
            ("x", None),
            ("1", None),
        ] {
            assert_eq!(level_of(text), level, "{text}");
        }
    }

    #[test]
    fn line_has_the_zap_format() {
        let line = LogLine {
            level: "warn",
            logger: "etcd-client",
            caller: "v3/retry_interceptor.go:68",
            msg: "retrying of unary invoker failed",
            fields: &[("attempt", Field::Number(0)), ("error", Field::Text("a \"b\" <c>"))],
        };
        let mut out = Vec::new();
        line.encode(UNIX_EPOCH + Duration::from_micros(1_764_438_940_847_611), &mut out).unwrap();
        assert_eq!(
            String::from_utf8(out).unwrap(),
            r#"{"level":"warn","ts":"2025-11-29T17:55:40.847611Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:68","msg":"retrying of unary invoker failed","attempt":0,"error":"a \"b\" <c>"}
"#
        );
    }
}
