//! Prompts for a password, with echo turned off if stdin is a terminal.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::AsFd;

use rustix::termios::{
    LocalModes, OptionalActions, SpecialCodeIndex, Termios, tcgetattr, tcsetattr,
};

use crate::base::password::MAX_INPUT_BYTES;
use crate::base::text::bounded::Bounded;

/// The bytes that Ctrl-C and Ctrl-\ send.
const INTERRUPT: u8 = 3;
const QUIT: u8 = 0x1c;

/// Writes `prompt` to `out` and reads one line of stdin, trimmed as etcdctl trims it.
///
/// With `warns`, it reports trimmed spaces, because a password file keeps them.
/// Ctrl-C fails with [`io::ErrorKind::Interrupted`].
pub(crate) fn ask(prompt: &str, out: &mut dyn Write, warns: bool) -> io::Result<Vec<u8>> {
    let answer = ask_untrimmed(prompt, out)?;
    let password = answer.trim_ascii();
    if warns && !password.is_empty() && password != answer {
        super::output::warn(
            "the spaces around the password are ignored; --password-file keeps them",
        );
    }
    Ok(password.to_vec())
}

/// Like [`ask`], but keeps the spaces around the answer.
pub(crate) fn ask_untrimmed(prompt: &str, out: &mut dyn Write) -> io::Result<Vec<u8>> {
    let terminal = HiddenInput::begin();
    write!(out, "{prompt}")?;
    out.flush()?;
    let answer = match terminal {
        Some(mut terminal) => read_line(&mut terminal)?,
        None => read_line(&mut unbuffered_stdin()?)?,
    };
    out.write_all(b"\n")?;
    out.flush()?;
    Ok(answer)
}

/// Returns stdin without the buffer of [`io::stdin`], which would read past the password.
pub(crate) fn unbuffered_stdin() -> io::Result<File> {
    Ok(io::stdin().as_fd().try_clone_to_owned()?.into())
}

/// A terminal with echo turned off. Dropping it restores the terminal.
struct HiddenInput {
    saved: Termios,
    #[cfg(target_os = "linux")]
    signals: linux::DeferredSignals,
}

impl HiddenInput {
    /// Returns `None` if stdin is not a terminal.
    fn begin() -> Option<Self> {
        let input = Self {
            saved: tcgetattr(io::stdin()).ok()?,
            #[cfg(target_os = "linux")]
            signals: linux::DeferredSignals::begin().ok()?,
        };
        let mut hidden = input.saved.clone();
        // Ctrl-C becomes a byte that ends the line, so the terminal is restored before exit.
        hidden.local_modes.remove(LocalModes::ECHO | LocalModes::ISIG);
        hidden.special_codes[SpecialCodeIndex::VEOL] = INTERRUPT;
        hidden.special_codes[SpecialCodeIndex::VEOL2] = QUIT;
        tcsetattr(io::stdin(), OptionalActions::Now, &hidden).ok()?;
        Some(input)
    }
}

impl Read for HiddenInput {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        #[cfg(target_os = "linux")]
        self.signals.wait_for_stdin()?;
        Ok(rustix::io::read(io::stdin(), bytes)?)
    }
}

impl Drop for HiddenInput {
    fn drop(&mut self) {
        // Ignore a failure, because the terminal may have been closed.
        let _ = tcsetattr(io::stdin(), OptionalActions::Now, &self.saved);
    }
}

/// Other systems lack `signalfd`. There, SIGTERM ends the process without restoring echo.
#[cfg(target_os = "linux")]
mod linux {
    use std::io;

    use nix::sys::signal::{SigSet, Signal};
    use nix::sys::signalfd::SignalFd;
    use rustix::event::{PollFd, PollFlags, poll};

    /// Blocks SIGTERM and SIGHUP until it is dropped.
    pub(super) struct DeferredSignals {
        blocked: SigSet,
        pending: SignalFd,
    }

    impl DeferredSignals {
        pub(super) fn begin() -> nix::Result<Self> {
            let blocked = SigSet::from_iter([Signal::SIGTERM, Signal::SIGHUP]);
            let pending = SignalFd::new(&blocked)?;
            blocked.thread_block()?;
            Ok(Self { blocked, pending })
        }

        /// Waits until stdin is readable. Fails if a blocked signal arrives first.
        pub(super) fn wait_for_stdin(&self) -> io::Result<()> {
            let stdin = io::stdin();
            let mut ready =
                [PollFd::new(&self.pending, PollFlags::IN), PollFd::new(&stdin, PollFlags::IN)];
            rustix::io::retry_on_intr(|| poll(&mut ready, None))?;
            if !ready[0].revents().is_empty() {
                return Err(io::Error::new(io::ErrorKind::Interrupted, "terminated"));
            }
            Ok(())
        }
    }

    impl Drop for DeferredSignals {
        fn drop(&mut self) {
            let _ = self.blocked.thread_unblock();
        }
    }
}

/// Reads one byte at a time, because the input after the line belongs to the command.
fn read_line(input: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut input = Bounded::new(input, MAX_INPUT_BYTES);
    let mut answer = Vec::new();
    let mut byte = [0];
    loop {
        match input.read(&mut byte) {
            Ok(0) => break,
            Ok(_) if byte[0] == b'\n' => break,
            Ok(_) if matches!(byte[0], INTERRUPT | QUIT) => {
                return Err(io::Error::new(io::ErrorKind::Interrupted, "interrupted"));
            }
            Ok(_) => answer.push(byte[0]),
            Err(error) => return Err(error),
        }
    }
    let line = super::config::strip_bom(&answer);
    Ok(line.strip_suffix(b"\r").unwrap_or(line).to_vec())
}

#[cfg(test)]
mod tests {
    #[test]
    fn line_has_no_bom_or_line_break() {
        for (input, answer) in [
            ("pw\nrest", "pw"),
            (" a b \r\n", " a b "),
            ("\u{feff}pw\r\n", "pw"),
            ("", ""),
            ("end", "end"),
        ] {
            assert_eq!(super::read_line(&mut input.as_bytes()).unwrap(), answer.as_bytes());
        }
    }
}
