//! Locked, buffered stdout.

use std::io::{self, BufWriter, IsTerminal, Write};

use super::blocked::WatchedStdout;
use super::terminal::Escaping;
use crate::cmd::Mode;
use crate::keys::kubernetes::contains_binary_object;

/// Buffered stdout that knows whether it is a terminal.
#[derive(Debug)]
pub(crate) struct Output {
    out: Escaping<BufWriter<WatchedStdout>>,
    terminal: bool,
    escaped_object: bool,
}

impl Output {
    /// Locks stdout for as long as the command runs. Nothing is escaped.
    pub(crate) fn stdout() -> Self {
        let stdout = io::stdout();
        let terminal = stdout.is_terminal();
        let out =
            Escaping::new(BufWriter::with_capacity(64 * 1024, WatchedStdout(stdout.lock())), false);
        Self { out, terminal, escaped_object: false }
    }

    /// Like [`Output::stdout`]. In native mode, control characters are escaped on a terminal.
    pub(crate) fn for_mode(mode: Mode) -> Self {
        let mut output = Self::stdout();
        output.out.is_enabled = output.terminal && mode == Mode::Native;
        output
    }

    /// Returns whether stdout is a terminal.
    pub(crate) fn is_terminal(&self) -> bool {
        self.terminal
    }

    /// Returns whether the escaped output included a binary Kubernetes object.
    pub(crate) fn escaped_object(&self) -> bool {
        self.escaped_object
    }

    fn inspect(&mut self, bytes: &[u8]) {
        self.escaped_object |= self.out.is_enabled && contains_binary_object(bytes);
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.inspect(bytes);
        self.out.write(bytes)
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.inspect(bytes);
        self.out.write_all(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}
