//! Splits a stream into lines, in bounded memory.

use std::borrow::Cow;
use std::io::{self, BufRead};

use super::quoted::starts_json;
use super::record::LogRecord;

/// Longer lines are skipped and counted.
pub(crate) const MAX_LINE_BYTES: usize = 1 << 20;

#[derive(Debug, Clone, Copy)]
pub(crate) enum RawLine<'a> {
    /// A line, or the rest of one after its pieces.
    Text(&'a str),
    /// A piece of a long line of JSON. An export can have all its entries in one line.
    Piece(&'a str),
    TooLong,
}

pub(crate) fn for_each_line(
    mut input: impl BufRead,
    terminator: u8,
    mut visit: impl FnMut(RawLine<'_>),
) -> io::Result<()> {
    let mut partial = Vec::new();
    let mut has_pieces = false;
    loop {
        let buffer = match input.fill_buf() {
            Ok([]) => break,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            other => other?,
        };
        let mut start = 0;
        for end in memchr::memchr_iter(terminator, buffer) {
            if partial.is_empty() {
                emit(&buffer[start..end], &mut visit);
            } else {
                append(&mut partial, &buffer[start..end]);
                emit(&partial, &mut visit);
                partial.clear();
            }
            start = end + 1;
            has_pieces = false;
        }
        append(&mut partial, &buffer[start..]);
        if (MAX_LINE_BYTES / 2..=MAX_LINE_BYTES).contains(&partial.len())
            && (has_pieces || is_export(&partial))
            && let Some(end) = last_comma(&partial)
        {
            visit(RawLine::Piece(&clean(&partial[..end])));
            partial.drain(..end);
            has_pieces = true;
        }
        let length = buffer.len();
        input.consume(length);
    }
    if !partial.is_empty() {
        emit(&partial, &mut visit);
    }
    Ok(())
}

/// Adds bytes to an incomplete line, unless that line is already too long.
fn append(partial: &mut Vec<u8>, bytes: &[u8]) {
    // Skip the zeros that a power loss or logrotate's `copytruncate` leaves before a line.
    let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
    if partial.len() <= MAX_LINE_BYTES {
        partial.extend_from_slice(&bytes[zeros..]);
    }
}

fn emit(line: &[u8], visit: &mut impl FnMut(RawLine<'_>)) {
    if line.len() > MAX_LINE_BYTES {
        visit(RawLine::TooLong)
    } else {
        visit(RawLine::Text(&clean(line)))
    }
}

fn is_export(line: &[u8]) -> bool {
    let line = clean(line);
    starts_json(&line) && LogRecord::parse(&line).is_none()
}

/// Finds the last comma that is not inside a string.
fn last_comma(json: &[u8]) -> Option<usize> {
    let mut last = None;
    let mut in_string = false;
    let mut bytes = json.iter().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'\\' => _ = bytes.next(),
            b'"' => in_string = !in_string,
            b',' if !in_string => last = Some(at),
            _ => {}
        }
    }
    last
}

/// Removes colors and the line ending, and replaces invalid UTF-8.
fn clean(mut line: &[u8]) -> Cow<'_, str> {
    while let [rest @ .., b'\r'] | [0, rest @ ..] = line {
        line = rest;
    }
    // Try `from_utf8` first, which is several times faster than the lossy conversion.
    let text = str::from_utf8(line).map_or_else(|_| String::from_utf8_lossy(line), Cow::Borrowed);
    if memchr::memchr(0x1b, line).is_none() {
        return text;
    }
    let mut parts = text.split("\x1b[");
    let first = parts.next();
    let rest = parts.map(|it| it.split_once(|c| matches!(c, '@'..='~')).map_or("", |it| it.1));
    first.into_iter().chain(rest).collect()
}
