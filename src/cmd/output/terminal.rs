//! Keeps stored bytes from controlling a terminal.
//!
//! In native mode, [`Output`](super::Output) and [`stderr`] escape everything that they write to a
//! terminal, so a command does not have to. Only progress bars and the browser bypass them.

use std::borrow::Cow;
use std::fmt::{Display, Write as _};
use std::io::{self, IsTerminal, Write};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::blocked::WatchedStderr;
use super::color::{self, Color};
use super::escape_controls;
use crate::base::diagnostic::Diagnostic;

/// Whether [`stderr`] escapes. It is global because messages come from any thread and callback.
static ESCAPES_STDERR: AtomicBool = AtomicBool::new(false);

/// How an escaped character is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Notation {
    /// `\x1b` and `\u009b`. JSON escapes the C0 controls itself, so it stays valid.
    Terminal,
    /// `\u{1b}` and `\u{9b}`.
    Rust,
}

/// Escapes control characters other than newline and tab.
///
/// [`Notation::Terminal`] also escapes the bidirectional controls that reorder the rest of a line.
/// The other notation is used in pipes too, which keep them.
pub(super) fn escape_text(text: &str, notation: Notation) -> Cow<'_, str> {
    let is_command = |c: char| match c {
        '\n' | '\t' => false,
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => notation == Notation::Terminal,
        _ => c.is_control(),
    };
    if !text.contains(is_command) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        if !is_command(c) {
            escaped.push(c);
        } else if c == '\r' || notation == Notation::Rust {
            escaped.extend(c.escape_default());
        } else if c < ' ' {
            _ = write!(escaped, "\\x{:02x}", u32::from(c));
        } else {
            _ = write!(escaped, "\\u{:04x}", u32::from(c));
        }
    }
    Cow::Owned(escaped)
}

/// Returns `text` as [`Escaping`] would write it.
pub(crate) fn escape_for_terminal(text: &str) -> String {
    escape_text(text, Notation::Terminal).into_owned()
}

/// A writer that can escape invalid UTF-8, and control characters other than newline and tab.
///
/// It also replaces the markers of painted text.
#[derive(Debug)]
pub(crate) struct Escaping<W: Write> {
    inner: W,
    pub(super) is_enabled: bool,
    is_stderr: bool,
    /// The start of a character that the next write may complete.
    partial: Vec<u8>,
}

impl<W: Write> Escaping<W> {
    pub(crate) fn new(inner: W, is_enabled: bool) -> Self {
        Self { inner, is_enabled, is_stderr: false, partial: Vec::new() }
    }

    /// Makes the writer follow the color setting of stderr, and color labels such as `Error:`.
    pub(crate) fn for_stderr(mut self) -> Self {
        self.is_stderr = true;
        self
    }

    fn has_color(&self) -> bool {
        if self.is_stderr { color::is_enabled_on_stderr() } else { color::is_enabled() }
    }

    fn is_transparent(&self) -> bool {
        !self.is_enabled && !color::is_enabled() && !self.has_color()
    }

    fn write_converted(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        let mut converted = Vec::with_capacity(bytes.len());
        while let Some((before, color, after)) = color::split_at_marker(bytes) {
            self.push_text(before, &mut converted)?;
            converted.extend(std::mem::take(&mut self.partial).escape_ascii());
            if self.has_color() {
                match color {
                    Color::Plain => write!(converted, "{}", anstyle::Reset)?,
                    _ => write!(converted, "{}", color.style())?,
                }
            }
            bytes = after;
        }
        self.push_text(bytes, &mut converted)?;
        self.inner.write_all(&converted)
    }

    fn push_text(&mut self, bytes: &[u8], converted: &mut Vec<u8>) -> io::Result<()> {
        if !self.is_stderr || !self.has_color() {
            self.push_escaped(bytes, converted);
            return Ok(());
        }
        for mut line in bytes.split_inclusive(|byte| *byte == b'\n') {
            if let Some((color, label, rest)) = color::split_label(line) {
                let style = color.style().bold();
                write!(converted, "{style}{label}{style:#}")?;
                line = rest;
            }
            self.push_escaped(line, converted);
        }
        Ok(())
    }

    fn push_escaped(&mut self, bytes: &[u8], escaped: &mut Vec<u8>) {
        if !self.is_enabled {
            return escaped.extend_from_slice(bytes);
        }
        let mut joined = std::mem::take(&mut self.partial);
        joined.extend_from_slice(bytes);
        let mut chunks = joined.utf8_chunks().peekable();
        while let Some(chunk) = chunks.next() {
            escaped.extend_from_slice(escape_text(chunk.valid(), Notation::Terminal).as_bytes());
            let is_cut = str::from_utf8(chunk.invalid()).is_err_and(|it| it.error_len().is_none());
            if is_cut && chunks.peek().is_none() {
                self.partial = chunk.invalid().to_vec();
            } else {
                escaped.extend(chunk.invalid().escape_ascii());
            }
        }
    }

    fn write_partial(&mut self) -> io::Result<()> {
        let escaped: Vec<_> = std::mem::take(&mut self.partial).escape_ascii().collect();
        self.inner.write_all(&escaped)
    }
}

impl<W: Write> Write for Escaping<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !self.is_transparent() {
            return self.write_converted(bytes).map(|()| bytes.len());
        }
        self.inner.write(bytes)
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        if self.is_transparent() {
            self.inner.write_all(bytes)
        } else {
            self.write_converted(bytes)
        }
    }

    /// Formats the whole text first, so that messages from two threads do not mix.
    fn write_fmt(&mut self, text: std::fmt::Arguments<'_>) -> io::Result<()> {
        if !self.is_transparent() {
            return self.write_converted(text.to_string().as_bytes());
        }
        self.inner.write_fmt(text)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.write_partial()?;
        self.inner.flush()
    }
}

impl<W: Write> Drop for Escaping<W> {
    fn drop(&mut self) {
        let _ = self.write_partial();
    }
}

/// Makes [`stderr`] escape from now on, if it is a terminal. Native mode calls this at startup.
pub(crate) fn escape_stderr() {
    ESCAPES_STDERR.store(io::stderr().is_terminal(), Relaxed);
}

/// Returns the stderr for messages and prompts.
pub(crate) fn stderr() -> Escaping<WatchedStderr> {
    Escaping::new(WatchedStderr, ESCAPES_STDERR.load(Relaxed)).for_stderr()
}

/// Writes to stderr. A failure is ignored, because there is nowhere left to report it.
pub(crate) fn write_stderr(text: &str) {
    let _ = stderr().write_all(text.as_bytes());
}

/// Writes a message and a newline to stderr.
pub(crate) fn write_stderr_line(message: impl Display) {
    write_stderr(&format!("{message}\n"));
}

/// Prints a warning on stderr.
pub(crate) fn warn(text: impl Display) {
    write_stderr_line(escape_controls(&Diagnostic::warning(text).to_string()));
}

/// Prints a note on stderr.
pub(crate) fn write_note(note: impl Display) {
    write_stderr_line(escape_controls(&Diagnostic::lone_note(note).to_string()));
}

/// Prints a hint on stderr.
pub(crate) fn write_hint(hint: impl Display) {
    write_stderr_line(escape_controls(&Diagnostic::lone_hint(hint).to_string()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escaping_does_not_depend_on_how_the_bytes_are_split() {
        let bytes = b"a\x1b[2J\r\x07\x7f\t\n\xc2\x9b \x9b \xe9\x8d\xb5 \xe9\x8d.\xf0\x9f";
        let expected = "a\\x1b[2J\\r\\x07\\u007f\t\n\\u009b \\x9b 鍵 \\xe9\\x8d.\\xf0\\x9f";
        for size in 1..=bytes.len() {
            for (is_enabled, expected) in [(true, expected.as_bytes()), (false, bytes)] {
                let mut written = Vec::new();
                let mut writer = Escaping::new(&mut written, is_enabled);
                bytes.chunks(size).for_each(|chunk| writer.write_all(chunk).unwrap());
                drop(writer);
                assert_eq!(written, expected, "{size}");
            }
        }
    }
}
