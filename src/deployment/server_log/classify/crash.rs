//! The failures that Go prints outside the log: panics and unknown flags.
//!
//! Every Go program prints the same first line, so the lines after it decide whose failure it is.

use crate::base::causes::{CauseGroup, CauseId};
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::deployment::server_log::report::LogSpan;

/// The number of lines with text in the usage message after a flag error.
const USAGE_LINES: u64 = 17;

fn is_panic(text: &str) -> bool {
    text.starts_with("panic: ") || text.starts_with("fatal error: ") || is_signal(text)
}

fn is_signal(text: &str) -> bool {
    text.strip_prefix("SIG").is_some_and(|rest| {
        ["ABRT: ", "BUS: ", "ILL: ", "QUIT: ", "SEGV: ", "SYS: ", "TRAP: "]
            .iter()
            .any(|name| rest.starts_with(name))
    })
}

fn is_flag_error(text: &str) -> bool {
    text.starts_with("flag provided but not defined: ")
        || text.starts_with("flag needs an argument: ")
        || text.starts_with("invalid value ") && text.contains(" for flag -")
        || text.starts_with("invalid boolean value ") && text.contains(" for -")
}

/// Returns whether `text` looks like a line of a stack trace.
pub(crate) fn is_stack_line(text: &str) -> bool {
    let first = text.split(' ').next().unwrap_or_default();
    let is_heading = ["goroutine ", "created by ", "[signal ", "panic("]
        .iter()
        .any(|heading| text.starts_with(heading));
    let is_source_position = first.contains(".go:") || first.contains(".s:");
    let is_call = first.contains('(') && text.ends_with(')');
    let is_function = first.contains('.') && (first == text || is_call);
    is_heading || is_source_position || is_function
}

#[derive(Debug)]
pub(crate) struct Crash {
    pub(crate) text: Excerpt,
    pub(crate) span: LogSpan,
    pub(crate) lines: u64,
    goroutines: u64,
    /// A later line names some program's code.
    has_trace: bool,
    names_etcd: bool,
    /// The goroutine that failed was inside bbolt.
    in_bbolt: bool,
}

impl Crash {
    pub(crate) fn starts_at(text: &str) -> bool {
        is_panic(text) || is_flag_error(text)
    }

    pub(crate) fn new(text: &str, span: LogSpan) -> Self {
        let text = Excerpt::new(text, TextOrigin::Known);
        Self {
            text,
            span,
            lines: 1,
            goroutines: 0,
            has_trace: false,
            names_etcd: false,
            in_bbolt: false,
        }
    }

    pub(crate) fn is_panic(&self) -> bool {
        is_panic(&self.text)
    }

    /// Takes a later line, if it belongs to this failure.
    pub(crate) fn take(&mut self, text: &str) -> bool {
        if Self::starts_at(text) {
            // Take a second panic only before the trace, where a deferred function can panic again.
            let is_second_panic = self.is_panic() && is_panic(text) && !self.has_trace;
            if !is_second_panic {
                return false;
            }
        } else if !self.is_panic() && self.lines <= USAGE_LINES {
            self.has_trace |= text.starts_with("Usage");
            self.names_etcd |= text.contains("etcd [flags]");
        } else if is_stack_line(text) {
            let has = |names: [&str; 2]| names.iter().any(|name| text.contains(name));
            if text.starts_with("goroutine ") {
                self.goroutines += 1;
            }
            self.has_trace |= text.contains(".go:") && !text.contains("runtime/");
            self.names_etcd |= has(["/etcdserver", "/etcdmain"])
                || has(["go.etcd.io/", "/etcd/"])
                    && (has(["/server/", "/raft"]) || has(["/mvcc.", "/mvcc/backend"]));
            self.in_bbolt |= self.goroutines <= 1 && has(["/bbolt", "boltdb/bolt"]);
        } else {
            return false;
        }
        self.lines += 1;
        true
    }

    pub(crate) fn kind(&self) -> CauseId {
        if !self.is_panic() {
            return CauseId::InvalidSettings;
        }
        let kind = CauseId::of_exit(&self.text);
        // Do not blame the database if etcd used a transaction after its end.
        if self.text.contains("tx closed") {
            return kind;
        }
        if kind == CauseId::UnknownFatal && self.in_bbolt && !is_signal(&self.text) {
            return CauseId::DamagedDatabase;
        }
        kind
    }

    /// Returns whether etcd printed this failure, and not another program in the same log.
    ///
    /// `follows_etcd` means that the previous line with this prefix was etcd's.
    pub(crate) fn is_etcds(&self, follows_etcd: bool, has_prefix: bool) -> bool {
        if self.names_etcd {
            return true;
        }
        // Without a trace that could name a program, the previous line decides.
        if follows_etcd && !self.has_trace {
            return true;
        }
        // Attribute damaged data to etcd, unless the prefix belongs to another program.
        (follows_etcd || !has_prefix) && self.kind().is_in(CauseGroup::Data)
    }
}
