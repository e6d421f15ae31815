//! The server's log: etcd's JSON or console format, or plain text on a terminal.
//!
//! ```text
//!  json     {"level":"info","ts":"2026-01-02T15:04:05.000000Z","caller":"server/run.rs:12","msg":"ready",...}
//!  console  2026-01-02T15:04:05.000000Z, info, server/run.rs:12, ready, {"port": 1}    tab-separated
//!  text     15:04:05.000 info ready port=1                                         on a terminal
//! ```
//! Stored values are never logged. Other text from clients is escaped.

use std::fmt::{self, Write as _};
use std::fs::{File, OpenOptions};
use std::io::{self, IsTerminal as _, Write};
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use rustix::event::{PollFd, PollFlags, poll};
use rustix::io::{Errno, retry_on_intr};
use tracing::field::{Field, Visit};
use tracing::level_filters::LevelFilter;
use tracing::span;
use tracing::{Event, Level, Metadata, Subscriber};

use crate::cmd::compat::{go_error, zap};
use crate::deployment::server_config::rules::{check_log, log_level, log_outputs};
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::RequestEntry;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Json,
    Console,
    Text,
}

#[derive(Debug)]
enum Output {
    Stderr,
    Stdout,
    File(Mutex<File>),
}

/// A `tracing` subscriber for events at or above a level.
#[derive(Debug)]
pub(super) struct Log {
    min_level: Level,
    form: Form,
    outputs: Vec<Output>,
    echoes_warnings: AtomicBool,
}

/// The `tracing` target for events that are logged at etcd's `fatal` level.
pub(super) const FATAL: &str = "etcdkit::fatal";

impl Log {
    /// Builds the log from the flags. Under the name `etcd`, a terminal gets JSON too, because
    /// test harnesses read it from one.
    ///
    /// # Errors
    /// A flag's value is invalid, or a file cannot be opened.
    pub(super) fn new(values: &FlagValues, as_etcd: bool) -> Result<Self, LogError> {
        let terminal = io::stderr().is_terminal() && !as_etcd;
        let has_log_flag = [Flag::LogLevel, Flag::LogFormat, Flag::LogOutputs]
            .into_iter()
            .any(|flag| values.is_set(flag));
        let min_level = if terminal && !has_log_flag {
            Level::WARN
        } else {
            log_level(values)
                .ok_or_else(|| LogError::Level(values.text(Flag::LogLevel).to_owned()))?
        };
        check_log(values)?;
        let outputs = log_outputs(values);
        let form = if values.text(Flag::LogFormat) == "console" {
            Form::Console
        } else if terminal && !values.is_set(Flag::LogFormat) && outputs.iter().eq(&["default"]) {
            Form::Text
        } else {
            Form::Json
        };
        let outputs = outputs.into_iter().map(open_output).collect::<Result<_, _>>()?;
        Ok(Self { min_level, form, outputs, echoes_warnings: false.into() })
    }

    /// The log for errors that occur before the log flags are known.
    pub(super) fn early() -> Self {
        let form = if io::stderr().is_terminal() { Form::Text } else { Form::Json };
        Self {
            min_level: Level::INFO,
            form,
            outputs: vec![Output::Stderr],
            echoes_warnings: false.into(),
        }
    }

    /// Returns a log in the default format.
    pub(super) fn in_file(file: File) -> Self {
        Self { form: Form::Json, outputs: vec![Output::File(Mutex::new(file))], ..Self::early() }
    }

    /// Replaces the outputs with `file`.
    pub(super) fn redirect(&mut self, file: File) {
        self.outputs = vec![Output::File(Mutex::new(file))];
    }

    /// Sets whether warnings also go to stderr, as text.
    pub(super) fn echo_warnings(&self, is_enabled: bool) {
        self.echoes_warnings.store(is_enabled, Ordering::Relaxed);
    }

    /// Returns whether a background server still has the caller's stderr.
    pub(super) fn echoes_warnings(&self) -> bool {
        self.echoes_warnings.load(Ordering::Relaxed)
    }

    pub(super) fn is_plain_text(&self) -> bool {
        self.form == Form::Text
    }

    pub(super) fn uses_stdout(&self) -> bool {
        self.outputs.iter().any(|output| matches!(output, Output::Stdout))
    }

    /// Writes a line without going through `tracing`.
    pub(super) fn write_line(&self, level: &str, message: &str, fields: &[(&str, &str)]) {
        let mut line = Line { form: self.form, message: message.to_owned(), fields: String::new() };
        for (name, text) in fields {
            line.put(name, text);
        }
        self.write(&line.text(level, None, SystemTime::now()));
    }

    /// Records the error that a background start has printed, for `ekd logs`.
    pub(super) fn write_failed_start(&self, error: &str) {
        self.write_line("fatal", "start failed", &[("error", error)]);
    }

    /// Writes a line of `--log-requests`, whatever the level is.
    pub(super) fn write_request(&self, entry: &RequestEntry<'_>) {
        let now = SystemTime::now();
        self.write(&match self.form {
            Form::Json => Line::of_request(entry).text("info", None, now),
            Form::Console => format!("{}\tinfo\t{entry}\n", zap::stamp(now)),
            Form::Text => format!("{} {entry}\n", time_of_day(&zap::stamp(now))),
        });
    }

    fn write(&self, line: &str) {
        for output in &self.outputs {
            // Ignore a failure, which must not stop the server.
            let _ = match output {
                Output::Stderr => write_whole(io::stderr().lock(), line),
                Output::Stdout => write_whole(io::stdout().lock(), line),
                Output::File(file) => {
                    file.lock().unwrap_or_else(PoisonError::into_inner).write_all(line.as_bytes())
                }
            };
        }
    }
}

/// Opens one item of `--log-outputs`.
fn open_output(output: &str) -> Result<Output, String> {
    match output {
        "default" | "stderr" => Ok(Output::Stderr),
        "stdout" => Ok(Output::Stdout),
        // etcd also falls back to stderr if there is no journal.
        "systemd/journal" => Ok(Output::Stderr),
        path => {
            let file = OpenOptions::new().create(true).append(true).open(path);
            file.map(|file| Output::File(Mutex::new(file)))
                .map_err(|error| format!("open sink {path:?}: open {path}: {}", go_error(&error)))
        }
    }
}

pub(super) fn write_stderr(text: &str) {
    // There is nowhere to report a closed stderr.
    let _ = write_whole(io::stderr().lock(), text);
}

/// Waits for a full pipe even if it is non-blocking. Node sets that mode on a pipe that it shares.
fn write_whole(stream: impl AsFd, text: &str) -> io::Result<()> {
    let mut rest = text.as_bytes();
    while !rest.is_empty() {
        match retry_on_intr(|| rustix::io::write(&stream, rest)) {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(written) => rest = &rest[written..],
            Err(Errno::AGAIN) => {
                retry_on_intr(|| poll(&mut [PollFd::new(&stream, PollFlags::OUT)], None))?;
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

impl Subscriber for Log {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        // `ekd cluster` polls members that it has stopped, so the client's events would be noise.
        let target = metadata.target();
        *metadata.level() <= self.min_level
            && target.starts_with("etcdkit")
            && !target.starts_with("etcdkit::client")
    }

    /// Without this, each of h2's many trace points makes a call on every request.
    fn max_level_hint(&self) -> Option<LevelFilter> {
        Some(self.min_level.into())
    }

    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }

    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}

    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}

    fn event(&self, event: &Event<'_>) {
        let metadata = event.metadata();
        let level = if metadata.target() == FATAL {
            "fatal"
        } else {
            match *metadata.level() {
                Level::ERROR => "error",
                Level::WARN => "warn",
                Level::INFO => "info",
                _ => "debug",
            }
        };
        let caller = metadata.file().zip(metadata.line());
        let text = |form| {
            let mut line = Line { form, message: String::new(), fields: String::new() };
            event.record(&mut line);
            line.text(level, caller, SystemTime::now())
        };
        self.write(&text(self.form));
        if *metadata.level() <= Level::WARN && self.echoes_warnings() {
            write_stderr(&text(Form::Text));
        }
    }

    fn enter(&self, _: &span::Id) {}

    fn exit(&self, _: &span::Id) {}
}

pub(super) fn escape_log_line(text: &str) -> String {
    text.chars().fold(String::new(), |mut escaped, c| {
        match c {
            '"' | '\'' | '\\' => escaped.push(c),
            _ => escaped.extend(c.escape_debug()),
        }
        escaped
    })
}

/// Returns the value of a field in the text form.
pub(super) fn quote_field(text: &str) -> String {
    let is_plain = !text.is_empty() && text.chars().all(|c| c.is_ascii_graphic() && c != '"');
    if is_plain { text.to_owned() } else { format!("\"{}\"", text.escape_debug()) }
}

fn time_of_day(stamp: &str) -> &str {
    stamp.get(11..23).unwrap_or_default()
}

struct Line {
    form: Form,
    message: String,
    fields: String,
}

impl Line {
    /// Builds the JSON form. A field without a value is left out.
    fn of_request(entry: &RequestEntry<'_>) -> Self {
        let fields = String::with_capacity(256);
        let mut line = Self { form: Form::Json, message: "request".to_owned(), fields };
        for (name, text) in [
            ("client", &*entry.client_text()),
            ("via", if entry.via_gateway { "gateway" } else { "" }),
            ("user", entry.user.unwrap_or_default()),
            ("method", entry.method),
            ("key", entry.keys.map_or("", |keys| &keys.key)),
            ("range-end", entry.keys.map_or("", |keys| &keys.range_end)),
            ("request", entry.request),
            ("outcome", &entry.outcome().to_string()),
            ("error", &entry.error_text().unwrap_or_default()),
            ("injected", entry.injected.unwrap_or_default()),
            ("result", entry.result),
        ] {
            if !text.is_empty() {
                line.put(name, text);
            }
        }
        if let Some(revision) = entry.revision {
            line.bare("revision", revision);
        }
        let took = entry.took;
        line.bare("took-seconds", format_args!("{}.{:06}", took.as_secs(), took.subsec_micros()));
        line
    }

    fn text(&self, level: &str, caller: Option<(&str, u32)>, at: SystemTime) -> String {
        let stamp = zap::stamp(at);
        // As in zap: the last directory and the file name.
        let caller = caller.map_or(String::new(), |(file, line)| {
            let start = file.rmatch_indices('/').nth(1).map_or(0, |(at, _)| at + 1);
            format!("{}:{line}", &file[start..])
        });
        match self.form {
            Form::Json => {
                let mut text = format!("{{\"level\":\"{level}\",\"ts\":\"{stamp}\"");
                if !caller.is_empty() {
                    let _ = write!(text, ",\"caller\":\"{caller}\"");
                }
                text.push_str(",\"msg\":");
                zap::string(&mut text, &self.message);
                text + &self.fields + "}\n"
            }
            Form::Console => {
                let mut text = format!("{stamp}\t{level}\t");
                if !caller.is_empty() {
                    text = text + &caller + "\t";
                }
                text.push_str(&self.message);
                if let Some(fields) = self.fields.strip_prefix(',') {
                    text = text + "\t{" + fields + "}";
                }
                text + "\n"
            }
            Form::Text => {
                let time = time_of_day(&stamp);
                format!("{time} {level} {}{}\n", escape_log_line(&self.message), self.fields)
            }
        }
    }

    fn name(&mut self, name: &str) {
        let _ = match self.form {
            Form::Json => write!(self.fields, ",\"{}\":", name.replace('_', "-")),
            Form::Console => {
                let comma = if self.fields.is_empty() { "," } else { ", " };
                write!(self.fields, "{comma}\"{}\": ", name.replace('_', "-"))
            }
            Form::Text => write!(self.fields, " {}=", name.replace('_', "-")),
        };
    }

    fn put(&mut self, name: &str, text: &str) {
        if name == "message" {
            self.message = text.to_owned();
            return;
        }
        self.name(name);
        match self.form {
            Form::Text => self.fields += &quote_field(text),
            Form::Json | Form::Console => zap::string(&mut self.fields, text),
        }
    }

    fn bare(&mut self, name: &str, value: impl fmt::Display) {
        self.name(name);
        let _ = write!(self.fields, "{value}");
    }
}

impl Visit for Line {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.put(field.name(), &format!("{value:?}"));
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.put(field.name(), value);
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.bare(field.name(), value);
    }

    fn record_u64(&mut self, field: &Field, value: u64) {
        self.bare(field.name(), value);
    }

    fn record_f64(&mut self, field: &Field, value: f64) {
        self.bare(field.name(), value);
    }

    fn record_bool(&mut self, field: &Field, value: bool) {
        self.bare(field.name(), value);
    }
}

/// An invalid log flag.
#[derive(Debug, thiserror::Error)]
pub(super) enum LogError {
    /// etcd panics on this, so it has the exit code of a usage error.
    #[error("unrecognized level: {0:?}")]
    Level(String),
    #[error("{0}")]
    Other(String),
}

impl From<String> for LogError {
    fn from(text: String) -> Self {
        Self::Other(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::{Duration, UNIX_EPOCH};

    #[test]
    fn levels_and_formats_parse_as_in_zap() {
        let of = |line: &str| Log::new(&FlagValues::from_line(line), true);
        for (level, min_level) in [
            ("INFO", Level::INFO),
            ("", Level::INFO),
            ("Warn", Level::WARN),
            ("warning", Level::WARN),
            ("deBug", Level::DEBUG),
            ("DPanic", Level::ERROR),
        ] {
            let log = of(&format!("--log-level={level}")).unwrap();
            assert_eq!(log.min_level, min_level, "{level}");
            assert_eq!(log.max_level_hint(), Some(min_level.into()), "{level}");
        }
        assert_eq!(of("--log-format=").unwrap().form, Form::Json);
        for (line, message) in [
            ("--log-level=Foo", "unrecognized level: \"Foo\""),
            ("--log-format=JSON", "unknown log format: JSON, supported values json, console"),
            ("--log-outputs=", "open sink \"\": open : no such file or directory"),
            (
                "--log-outputs=default,stderr",
                "multi logoutput for \"default\" is not supported yet",
            ),
        ] {
            assert_eq!(of(line).unwrap_err().to_string(), message);
        }
    }

    #[test]
    fn each_format_renders_a_line() {
        let line = |form| {
            let mut line = Line { form, message: String::new(), fields: String::new() };
            line.put("message", "a \"b\"\n");
            line.put("data_dir", "/x y");
            line.bare("port", 1);
            let at = UNIX_EPOCH + Duration::from_millis(1500);
            line.text("info", Some(("src/server/run.rs", 12)), at)
        };
        assert_eq!(
            line(Form::Json),
            "{\"level\":\"info\",\"ts\":\"1970-01-01T00:00:01.500000Z\",\"caller\":\"server/run.rs:12\",\"msg\":\"a \\\"b\\\"\\n\",\"data-dir\":\"/x y\",\"port\":1}\n"
        );
        assert_eq!(
            line(Form::Console),
            "1970-01-01T00:00:01.500000Z\tinfo\tserver/run.rs:12\ta \"b\"\n\t{\"data-dir\": \"/x y\", \"port\": 1}\n"
        );
        assert_eq!(line(Form::Text), "00:00:01.500 info a \"b\"\\n data-dir=\"/x y\" port=1\n");
    }
}
