//! Turns a line of the JSON log into the text that a server in the foreground shows on a terminal.

use std::fmt::Write as _;

use serde_json::{Map, Value};

use crate::cmd::output::Color;
use crate::cmd::serve::log::{escape_log_line, quote_field};
use crate::server::RequestLine;

type Fields = Map<String, Value>;

/// Any other line, such as a panic message, is only escaped.
pub(super) fn readable(line: &str) -> String {
    from_json(line).unwrap_or_else(|| escape_log_line(&line.replace('\t', " ")))
}

fn from_json(line: &str) -> Option<String> {
    let mut fields: Fields = serde_json::from_str(line).ok()?;
    let mut take = |name| Some(escape_log_line(fields.shift_remove(name)?.as_str()?));
    let stamp = take("ts")?;
    let level = take("level")?;
    let message = take("msg")?;
    fields.shift_remove("caller");
    // Keep the date. Unlike a terminal's output, a log can span days.
    let time = stamp.get(.."2026-01-02T15:04:05.000".len())?.replace('T', " ");
    let time = Color::Faint.paint(time);
    if message == "request"
        && let Some(request) = describe_request(&fields)
    {
        return Some(format!("{time} {}", escape_log_line(&request)));
    }
    let color = match level.as_str() {
        "debug" | "info" => Color::Plain,
        "warn" => Color::Warning,
        _ => Color::Failure,
    };
    let mut text = format!("{time} {} {message}", color.paint(level));
    for (name, value) in &fields {
        let value = value.as_str().map_or_else(|| escape_log_line(&value.to_string()), quote_field);
        let _ = write!(text, " {}={value}", escape_log_line(name));
    }
    Some(text)
}

/// Rebuilds a line of `--log-requests`.
fn describe_request(fields: &Fields) -> Option<String> {
    let field = |name: &str| fields.get(name).and_then(Value::as_str);
    let line = RequestLine {
        client: field("client")?,
        via: field("via"),
        user: field("user"),
        method: field("method")?,
        request: field("request").unwrap_or_default(),
        outcome: &field("outcome")?,
        error: field("error"),
        injected: field("injected"),
        result: field("result").unwrap_or_default(),
        revision: fields.get("revision").and_then(Value::as_i64),
        took_seconds: fields.get("took-seconds")?.as_f64()?,
    };
    Some(line.to_string())
}
