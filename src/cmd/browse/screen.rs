//! Takes over the terminal, and restores it however the browser ends.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::{self, IsTerminal, Write};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};

use nix::sys::signal::Signal::{self, SIGBUS, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP};
use ratatui::crossterm::terminal::{disable_raw_mode, enable_raw_mode};

use crate::base::os::signals::SignalTrap;

/// Selects the alternate screen. Turns off line wrapping and bidirectional reordering, which could
/// move text from one pane into another.
const ENTER: &str = "\x1b[?1049h\x1b[?7l\x1b[8l";
/// Undoes `ENTER`, resets the colors and shows the cursor.
const LEAVE: &str = "\x1b[0m\x1b[8h\x1b[?7h\x1b[?25h\x1b[?1049l";

/// Holds panic messages while a screen is active, because leaving the screen would erase them.
fn panics() -> MutexGuard<'static, Option<String>> {
    static PANICS: Mutex<Option<String>> = Mutex::new(None);
    PANICS.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) struct Screen {
    trap: SignalTrap,
}

impl Screen {
    pub(super) fn enter() -> io::Result<Self> {
        static HOOK: Once = Once::new();
        HOOK.call_once(|| {
            let previous = std::panic::take_hook();
            std::panic::set_hook(Box::new(move |info| {
                let mut panics = panics();
                let Some(text) = &mut *panics else { return previous(info) };
                *text += &format!("{info}\n");
                let trace = Backtrace::capture();
                if trace.status() == BacktraceStatus::Captured {
                    *text += &trace.to_string();
                }
            }));
        });
        // A thread that reads a truncated file repeats its SIGBUS until the trap is dropped.
        let trap = SignalTrap::install(&[SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGBUS]);
        enable_raw_mode()?;
        let screen = Self { trap };
        *panics() = Some(String::new());
        send(ENTER)?;
        Ok(screen)
    }

    /// Returns a pending signal. A closed terminal counts as SIGHUP.
    pub(super) fn signal(&self) -> Option<Signal> {
        self.trap.take().or_else(|| (!io::stdout().is_terminal()).then_some(SIGHUP))
    }

    pub(super) fn saw_panic(&self) -> bool {
        panics().as_ref().is_some_and(|text| !text.is_empty())
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        let _ = send(LEAVE);
        let _ = disable_raw_mode();
        let messages = panics().take().unwrap_or_default();
        let _ = io::stderr().write_all(messages.as_bytes());
    }
}

pub(super) fn send(sequence: &str) -> io::Result<()> {
    io::stdout().write_all(sequence.as_bytes())?;
    io::stdout().flush()
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::process::Command;

    use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
    use rustix::termios::tcgetattr;

    use super::*;

    #[test]
    fn panic_is_printed_after_the_terminal_is_restored() {
        const CHILD: &str = "ETCDKIT_PANIC_ON_SCREEN";
        if crate::cmd::config::is_set(CHILD) {
            let screen = Screen::enter().unwrap();
            std::thread::spawn(|| panic!("in a worker")).join().unwrap_err();
            panic!("noticed: {}", screen.saw_panic());
        }
        let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
        grantpt(&master).and_then(|()| unlockpt(&master)).unwrap();
        let terminal = File::open(ptsname(&master, Vec::new()).unwrap().to_str().unwrap()).unwrap();
        let before = tcgetattr(&terminal).unwrap().local_modes;
        let log = tempfile::NamedTempFile::new().unwrap();
        let [stdin, stdout, stderr] =
            [&terminal, log.as_file(), log.as_file()].map(|file| file.try_clone().unwrap());
        let mut child = Command::new(std::env::current_exe().unwrap());
        child.arg("panic_is_printed_after").env(CHILD, "1").env("RUST_BACKTRACE", "0");
        assert!(!child.stdin(stdin).stdout(stdout).stderr(stderr).status().unwrap().success());
        let text = std::fs::read_to_string(log.path()).unwrap();
        let (_, after) = text.split_once(LEAVE).unwrap();
        assert!(after.contains("in a worker") && after.contains("noticed: true"), "{text}");
        assert_eq!(tcgetattr(&terminal).unwrap().local_modes, before);
    }
}
