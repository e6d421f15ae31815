//! Splits a stream into lines, in bounded memory.

use std::borrow::Cow;
use std::io::{self, BufRead};

/// Longer lines are skipped and counted.
pub(crate) const MAX_LINE_BYTES: usize = 1 << 20;

/// Calls `visit` with each line, or with `None` for a line that is too long.
pub(super) fn for_each_line(
    mut input: impl BufRead,
    terminator: u8,
    mut visit: impl FnMut(Option<&str>),
) -> io::Result<()> {
    let mut emit =
        |line: &[u8]| visit((line.len() <= MAX_LINE_BYTES).then(|| clean(line)).as_deref());
    let append = |partial: &mut Vec<u8>, bytes: &[u8]| {
        // A power loss or logrotate's `copytruncate` leaves zeros before a line.
        let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
        if partial.len() <= MAX_LINE_BYTES {
            partial.extend_from_slice(&bytes[zeros..]);
        }
    };
    let mut partial = Vec::new();
    loop {
        let buffer = match input.fill_buf() {
            Ok([]) => break,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            other => other?,
        };
        let mut start = 0;
        for end in memchr::memchr_iter(terminator, buffer) {
            if partial.is_empty() {
                emit(&buffer[start..end]);
            } else {
                append(&mut partial, &buffer[start..end]);
                emit(&partial);
                partial.clear();
            }
            start = end + 1;
        }
        append(&mut partial, &buffer[start..]);
        let length = buffer.len();
        input.consume(length);
    }
    if !partial.is_empty() {
        emit(&partial);
    }
    Ok(())
}

/// Removes colors and the line ending, and replaces invalid UTF-8.
fn clean(mut line: &[u8]) -> Cow<'_, str> {
    while let [rest @ .., b'\r'] | [0, rest @ ..] = line {
        line = rest;
    }
    // `from_utf8` is several times faster than the lossy conversion.
    let text = str::from_utf8(line).map_or_else(|_| String::from_utf8_lossy(line), Cow::Borrowed);
    if memchr::memchr(0x1b, line).is_none() {
        return text;
    }
    let mut parts = text.split("\x1b[");
    let first = parts.next();
    let rest = parts.map(|it| it.split_once(|c| matches!(c, '@'..='~')).map_or("", |it| it.1));
    first.into_iter().chain(rest).collect()
}
