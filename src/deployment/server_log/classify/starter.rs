//! Reads the lines of other programs: those that start etcd, and its clients.
//!
//! There is no table of their messages. A starter that fails ends with its error, so only the last
//! error of each host or Pod is kept.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;

use crate::base::excerpt::{Excerpt, TextOrigin, clip};
use crate::deployment::server_log::attribute::writers::file_family;
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::parse::wrapper::{LinePrefix, logrus_message};
use crate::deployment::server_log::report::{LogSpan, StarterError};
use crate::deployment::server_log::{LogTimeRange, Time};

/// A program that writes more lines after an error has survived it.
const MAX_LATER_LINES: u64 = 100;
/// systemd reports a failure within this many lines of the program's own error.
const MAX_LINES_TO_STATUS: u64 = 3;
/// The most hosts and Pods in a file, and the most errors in all files.
const MAX_SOURCES: usize = 4096;
/// The programs that embed or supervise etcd. They log many errors, so only fatal ones count.
const DISTRIBUTIONS: [&str; 3] = ["k3s", "rke2", "k0s"];

fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

static ERROR: LazyLock<Regex> = LazyLock::new(|| {
    regex(concat!(
        r"(?i-u)\b(err|error|fatal|failed|cannot|can't|could not|unable|denied|refused|invalid",
        r"|not found|no such|not permitted|unbound variable|timed out|deadline exceeded)\b"
    ))
});
/// A shell trace, JSON, or a line whose level says that the program continues.
static SURVIVED: LazyLock<Regex> = LazyLock::new(|| {
    regex(r#"^[+$#{"]|(^| )\++ |^[IWE][0-9]{4} |(?-u:\b(level=|(INFO|DEBUG|WARN|WARNING)\b))"#)
});
static CLIENT: LazyLock<Regex> = LazyLock::new(|| {
    regex(concat!(
        "etcdserver: |etcd[- ]client|etcd-endpoints:|clientv3|:2379|Etcd[A-Z]|check-etcd",
        "|(to|with|from) etcd|etcd cluster"
    ))
});

/// Returns the message of a fatal line in the format of logrus or klog.
pub(crate) fn fatal_message(text: &str) -> Option<String> {
    let message = match text.as_bytes() {
        [b'F', b'0' | b'1', _, _, _, b' ', ..] => text.split_once("] ")?.1.into(),
        [b'F', b'A', b'T', b'A', b'[', ..] => text.split_once("] ")?.1.into(),
        [b't', ..] if text.contains(" level=fatal ") => FieldValue(logrus_message(text)?.0).text(),
        _ => return None,
    };
    // Ignore this error, with which k3s ends a requested stop.
    (!message.ends_with("context canceled")).then(|| message.into_owned())
}

/// Splits a line of systemd about a unit that runs etcd into that unit's program and the message.
pub(crate) fn unit_message<'a>(
    prefix: LinePrefix<'_>,
    text: &'a str,
) -> Option<(&'static str, &'a str)> {
    if prefix.program != "systemd" && !prefix.program.starts_with('(') {
        return None;
    }
    let (unit, message) = text.split_once(".service: ")?;
    let program = match unit.split('@').next()? {
        "etcd" | "etcd3" | "etcd-member" | "snap.etcd.etcd" => "etcd",
        "k3s" => "k3s",
        "rke2-server" => "rke2",
        "k0scontroller" => "k0s",
        _ => return None,
    };
    Some((program, message))
}

/// An error that is not redacted yet. Most are replaced by a later one.
type RawError = StarterError<String>;

/// The lines of one host or Pod in the current file.
#[derive(Debug, Default)]
struct Source {
    error: Option<RawError>,
    later_lines: u64,
    /// The latest error of any program in a journal. A failure of the unit confirms it.
    suspect: Option<RawError>,
    /// systemd has begun another attempt since the error.
    is_retried: bool,
    /// The lines are from a program that is known to start etcd.
    runs_etcd: bool,
    client_errors: Option<LogSpan>,
}

#[derive(Debug, Default)]
pub(crate) struct Starters {
    sources: BTreeMap<String, Source>,
    /// The current file has had an error.
    has_error: bool,
    errors: Vec<RawError>,
    /// The last errors of inputs that show no relation to etcd.
    unrelated: Vec<RawError>,
    /// When etcd was last ready, by the family of the file and the prefix.
    ready: BTreeMap<(String, String), Time>,
    pub(crate) client_errors: Option<LogSpan>,
}

impl Starters {
    /// Counts one of etcd's records as a line that follows the latest error of `source`.
    pub(crate) fn record(&mut self, source: &str) {
        if self.has_error
            && let Some(source) = self.sources.get_mut(source)
        {
            source.later_lines += 1;
        }
    }

    /// Notes that a start succeeded, so that the errors before it are over.
    pub(crate) fn ready(&mut self, (family, source): (&str, &str), time: Time) {
        if let Some(source) = self.sources.get_mut(source) {
            source
                .error
                .take_if(|error| error.span.last == Time::UNKNOWN || error.span.last <= time);
        }
        if time != Time::UNKNOWN {
            let latest = self.ready.entry((family.into(), source.into())).or_insert(time);
            *latest = time.max(*latest);
        }
    }

    /// Reads a line that has no header of etcd.
    pub(crate) fn line(&mut self, prefix: LinePrefix<'_>, text: &str, span: &dyn Fn() -> LogSpan) {
        if !self.sources.contains_key(prefix.source) && self.sources.len() < MAX_SOURCES {
            self.sources.insert(prefix.source.to_owned(), Source::default());
        }
        let Some(source) = self.sources.get_mut(prefix.source) else { return };
        let name = |name: &str| (!name.is_empty()).then(|| clip(name).to_owned());
        let error = |text: &str| RawError {
            source: name(prefix.source),
            program: name(prefix.program),
            text: clip(text).to_owned(),
            is_status: false,
            span: span(),
        };
        if let Some((_, message)) = unit_message(prefix, text) {
            self.has_error = true;
            return source.unit(message, error(text));
        }
        let is_distribution = DISTRIBUTIONS.contains(&prefix.program);
        let is_starter = is_distribution || prefix.program.is_empty();
        // Bitnami's scripts put the product's name before the time.
        let is_script = matches!(text.as_bytes(), [b'e', b't', b'c', b'd', b' ', _, _, b':', ..]);
        source.runs_etcd |= is_distribution || is_script;
        if is_starter {
            source.later_lines += 1;
        }
        let fatal = fatal_message(text);
        let is_error = ERROR.is_match(text);
        if is_error && prefix.program != "etcd" && CLIENT.is_match(text) {
            add(&mut source.client_errors, span());
        }
        // Such a script can wait forever after a warning, so a warning counts as its error. Drop
        // the warning when a later step shows that the script went on.
        if is_script && text.contains(" INFO ") {
            source.error.take_if(|error| error.text.contains(" WARN "));
        }
        let may_be_waiting = is_script
            && text.contains(" WARN ")
            && source.error.as_ref().is_none_or(|earlier| earlier.text.contains(" WARN "));
        let may_end_start = (is_error && !SURVIVED.is_match(text)) || may_be_waiting;
        if fatal.is_none() && !may_end_start {
            return;
        }
        let text = fatal.as_deref().unwrap_or(text);
        // From a distribution, only a fatal message proves a failed start.
        if is_starter && (fatal.is_some() || !is_distribution) {
            self.has_error = true;
            source.fail(error(text));
        } else if prefix.program != "systemd" {
            source.suspect = Some(error(text));
        }
    }

    /// Reads the error of a structured record of another program.
    pub(crate) fn foreign_record(
        &mut self,
        source: &str,
        fields: &str,
        span: &dyn Fn() -> LogSpan,
    ) {
        if CLIENT.is_match(fields) && self.sources.len() < MAX_SOURCES {
            add(&mut self.sources.entry(source.to_owned()).or_default().client_errors, span());
        }
    }

    /// Ends a file. `has_etcd` says whether it has records of etcd behind a prefix.
    pub(crate) fn close(&mut self, file: &str, has_etcd: impl Fn(&str) -> bool) {
        self.has_error = false;
        for (name, source) in std::mem::take(&mut self.sources) {
            let runs_etcd = source.runs_etcd || has_etcd(&name) || is_named_after_etcd(file, &name);
            if !runs_etcd && let Some(span) = source.client_errors {
                add(&mut self.client_errors, span);
            }
            let list = if runs_etcd { &mut self.errors } else { &mut self.unrelated };
            if source.later_lines <= MAX_LATER_LINES && list.len() < MAX_SOURCES {
                list.extend(source.error);
            }
        }
    }

    /// Returns the last error of each log. `is_named` says whether the user asked for a file.
    pub(crate) fn finish(
        self,
        options: LogTimeRange,
        is_named: impl Fn(&str) -> bool,
    ) -> Vec<StarterError> {
        let mut errors = self.errors;
        // Use the error of an unrelated input only if the user named the file, and only one of its
        // prefixes has an error. A file with several prefixes holds the logs of other programs.
        let files = self.unrelated.chunk_by(|a, b| a.span.file == b.span.file);
        let named = files
            .filter(|file_errors| file_errors.len() == 1 && is_named(&file_errors[0].span.file))
            .flatten();
        errors
            .extend(named.filter(|error| error.source.is_none() || self.ready.is_empty()).cloned());
        errors.sort_by_key(|error| error.span.last);
        let mut latest = BTreeMap::new();
        for error in errors.into_iter().filter(|error| !options.is_late(error.span.last)) {
            let log = (file_family(&error.span.file), error.source.clone().unwrap_or_default());
            let became_ready_later =
                self.ready.get(&log).is_some_and(|ready| *ready > error.span.last);
            if !became_ready_later {
                latest.insert(log, error);
            }
        }
        let redacted = |RawError { source, program, text, is_status, span }| {
            let text = Excerpt::new(&text, TextOrigin::Unknown);
            StarterError { source, program, text, is_status, span }
        };
        latest.into_values().map(redacted).collect()
    }
}

impl Source {
    fn fail(&mut self, error: RawError) {
        // Keep the newest error by time, because an export can have the newest line first.
        let is_newer = |known: &RawError| !known.span.last.since(error.span.last).is_zero();
        if !self.error.as_ref().is_some_and(is_newer) {
            self.error = Some(error);
            self.later_lines = 0;
            self.is_retried = false;
        }
    }

    /// Reads a line of systemd. Its first error in an attempt is the cause of the others.
    fn unit(&mut self, message: &str, error: RawError) {
        self.runs_etcd = true;
        let is_exit = message.contains("rocess exited, ")
            && !["status=0/", "status=15/"].iter().any(|status| message.contains(status));
        let is_result = message.starts_with("Failed with result");
        let is_first_of_attempt =
            self.error.is_none() || self.is_retried || self.later_lines > MAX_LATER_LINES;
        if is_result && self.error.is_some() {
            self.is_retried = true;
        } else if is_first_of_attempt && (is_exit || ERROR.is_match(message)) {
            // Prefer the program's own error, if it came just before systemd's report of the exit.
            if let Some(suspect) = self.suspect.take()
                && suspect.span.line + MAX_LINES_TO_STATUS >= error.span.line
                && message.contains("=exited")
            {
                self.fail(suspect);
            } else {
                self.fail(RawError { is_status: is_exit || is_result, ..error });
            }
        }
    }
}

/// Returns whether the prefix, or else the path of a log file, names etcd's Pod or container.
fn is_named_after_etcd(file: &str, source: &str) -> bool {
    static NAME: LazyLock<Regex> =
        LazyLock::new(|| regex(r"(^|[/_-])etcd(-?[0-9]+)?(/logs/(current|previous))?$"));
    if source.is_empty() {
        NAME.is_match(&file_family(file)) && file.contains(".log")
    } else {
        NAME.is_match(source)
    }
}

fn add(total: &mut Option<LogSpan>, span: LogSpan) {
    match total {
        Some(total) => total.merge(&span),
        None => *total = Some(span),
    }
}
