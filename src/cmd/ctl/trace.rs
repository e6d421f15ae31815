//! `--debug`: prints the client's `tracing` events on stderr, one per line.

use std::fmt::Debug;
use std::time::Instant;

use tracing::field::{Field, Visit};
use tracing::level_filters::LevelFilter;
use tracing::{Event, Metadata, Subscriber, span};

use crate::cmd::output::{single_line, write_stderr};

/// Starts the trace. Later calls have no effect.
pub(super) fn enable() {
    let _ = tracing::subscriber::set_global_default(Trace { started: Instant::now() });
}

struct Trace {
    started: Instant,
}

impl Subscriber for Trace {
    /// The events of other crates stay off, because those of HTTP/2 can hold a token.
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.target().starts_with("etcdkit::client")
    }

    fn max_level_hint(&self) -> Option<LevelFilter> {
        Some(LevelFilter::DEBUG)
    }

    fn event(&self, event: &Event<'_>) {
        let mut line = Line::default();
        event.record(&mut line);
        let Line { subject, message, details, cause } = line;
        // The cause of a lost connection repeats the message.
        let cause = cause.strip_prefix(&format!(": {message}")).unwrap_or(&cause);
        let text = single_line(&format!("{subject}{message}{details}{cause}"));
        write_stderr(&format!("debug: {:.3}s {text}\n", self.started.elapsed().as_secs_f64()));
    }

    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }

    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}

    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}

    fn enter(&self, _: &span::Id) {}

    fn exit(&self, _: &span::Id) {}
}

/// The parts of a line, in the order in which they are printed.
#[derive(Default)]
struct Line {
    subject: String,
    message: String,
    details: String,
    cause: String,
}

impl Visit for Line {
    fn record_str(&mut self, field: &Field, value: &str) {
        match field.name() {
            "method" => self.subject += &format!("{} ", value.rsplit('/').next().unwrap_or(value)),
            "endpoint" => self.subject += &format!("{value} "),
            "message" => self.message += value,
            "cause" | "reason" => self.cause += &format!(": {value}"),
            name => self.details += &format!(" ({name} {value})"),
        }
    }

    fn record_f64(&mut self, field: &Field, value: f64) {
        match field.name() {
            "took_seconds" => self.details += &format!(" after {:.1} ms", value * 1e3),
            "delay_seconds" if value == 0.0 => self.details += " at once",
            "delay_seconds" => self.details += &format!(" in {:.1} ms", value * 1e3),
            _ => self.record_debug(field, &value),
        }
    }

    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.record_str(field, &format!("{value:?}"));
    }
}
