//! Locked, buffered stdout.

use std::io::{self, BufWriter, IsTerminal, Write};

use super::Format;
use crate::kubernetes::contains_binary_object;

/// Buffered stdout that knows whether it is a terminal.
#[derive(Debug)]
pub struct Output {
    out: BufWriter<io::StdoutLock<'static>>,
    terminal: bool,
    escapes: bool,
    escaped_object: bool,
}

impl Output {
    /// Locks stdout for as long as the command runs.
    pub fn stdout() -> Self {
        let stdout = io::stdout();
        let terminal = stdout.is_terminal();
        Self {
            out: BufWriter::with_capacity(64 * 1024, stdout.lock()),
            terminal,
            escapes: false,
            escaped_object: false,
        }
    }

    /// Returns whether stdout is a terminal.
    pub fn is_terminal(&self) -> bool {
        self.terminal
    }

    /// Escapes all further output if `format` would send stored bytes to a terminal.
    /// Write each key or value in one call, so that no character is split.
    pub(crate) fn escape_on_terminal(&mut self, format: Format) {
        self.escapes = self.terminal && matches!(format, Format::Simple | Format::Raw);
    }

    /// Returns whether the escaped output included a binary Kubernetes object.
    pub(crate) fn escaped_object(&self) -> bool {
        self.escaped_object
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.escapes {
            self.write_all(bytes).map(|()| bytes.len())
        } else {
            self.out.write(bytes)
        }
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        if self.escapes {
            self.escaped_object |= contains_binary_object(bytes);
            return self.out.write_all(&escape(bytes));
        }
        self.out.write_all(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// Escapes invalid UTF-8, and control characters other than newline and tab.
fn escape(bytes: &[u8]) -> Vec<u8> {
    let mut escaped = Vec::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for (start, character) in chunk.valid().char_indices() {
            let encoded = &chunk.valid().as_bytes()[start..][..character.len_utf8()];
            if character.is_control() && !matches!(character, '\n' | '\t') {
                escaped.extend(encoded.escape_ascii());
            } else {
                escaped.extend_from_slice(encoded);
            }
        }
        escaped.extend(chunk.invalid().escape_ascii());
    }
    escaped
}
