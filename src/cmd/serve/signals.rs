//! Signal handling: every thread blocks the shutdown signals, and one thread waits for them.

use std::io;
use std::path::Path;
use std::process::ExitStatus;
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex, PoisonError};

use nix::sys::signal::{SigSet, Signal, raise};

use crate::base::os::signals::ignore_signal;

/// What the main thread waits for.
pub(super) enum Event {
    Signal {
        signal: Signal,
        /// A terminal sent it to its whole foreground process group.
        from_terminal: bool,
    },
    ServerFailed,
    ChildExited(ExitStatus),
}

/// Blocks the shutdown signals. Call this before starting any thread, so that all inherit the mask.
///
/// As in etcd, SIGHUP and SIGQUIT kill the process at once, unless it `needs_cleanup`.
pub(super) fn block(needs_cleanup: bool) -> nix::Result<SigSet> {
    let mut signals = Signal::SIGTERM | Signal::SIGINT;
    if needs_cleanup {
        signals.add(Signal::SIGQUIT);
    }
    let under_nohup = ignore_signal(Signal::SIGHUP, false);
    if under_nohup {
        ignore_signal(Signal::SIGHUP, true);
    } else if needs_cleanup {
        signals.add(Signal::SIGHUP);
    }
    signals.thread_block()?;
    Ok(signals)
}

/// While this guard exists, a signal ends the process at once.
///
/// Startup cannot be cancelled and may take long: it can wait for a lock or read a large backup.
pub(super) struct Startup(Arc<Mutex<bool>>);

impl Drop for Startup {
    fn drop(&mut self) {
        // Blocks if a signal is ending the process, so errors from its cleanup are not reported.
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = false;
    }
}

/// Sends each signal to `events`. During startup, removes `temporary` and exits instead.
pub(super) fn forward(
    signals: SigSet,
    events: Sender<Event>,
    temporary: Option<&Path>,
) -> io::Result<Startup> {
    let starting = Arc::new(Mutex::new(true));
    let guard = Startup(Arc::clone(&starting));
    let source = SignalSource::new(signals)?;
    let temporary = temporary.map(Path::to_owned);
    let wait = move || {
        while let Ok((signal, from_terminal)) = source.next() {
            let starting = starting.lock().unwrap_or_else(PoisonError::into_inner);
            if *starting {
                if let Some(path) = &temporary {
                    remove_during_startup(path);
                }
                die_by(signal);
            }
            if events.send(Event::Signal { signal, from_terminal }).is_err() {
                return;
            }
        }
    };
    std::thread::Builder::new().name("signals".to_owned()).spawn(wait)?;
    Ok(guard)
}

/// Repeats the removal while the directory is not empty, because the main thread may still be
/// creating files.
fn remove_during_startup(directory: &Path) {
    while let Err(error) = std::fs::remove_dir_all(directory) {
        if error.kind() != io::ErrorKind::DirectoryNotEmpty {
            break;
        }
    }
}

/// Terminates the process with `signal`, as etcd does. PID 1 cannot, and exits with status 0.
#[expect(clippy::disallowed_methods, reason = "stands in for a signal, from any thread")]
pub(super) fn die_by(signal: Signal) -> ! {
    if std::process::id() != 1 {
        ignore_signal(signal, false);
        let _ = SigSet::from(signal).thread_unblock().and_then(|()| raise(signal));
    }
    std::process::exit(0)
}

pub(super) fn go_name(signal: Signal) -> &'static str {
    match signal {
        Signal::SIGTERM => "terminated",
        Signal::SIGINT => "interrupt",
        other => other.as_str(),
    }
}

/// Yields each blocked signal, and whether a terminal sent it.
#[cfg(target_os = "linux")]
struct SignalSource(nix::sys::signalfd::SignalFd);

#[cfg(target_os = "linux")]
impl SignalSource {
    fn new(blocked: SigSet) -> io::Result<Self> {
        use nix::sys::signalfd::{SfdFlags, SignalFd};
        Ok(Self(SignalFd::with_flags(&blocked, SfdFlags::SFD_CLOEXEC)?))
    }

    fn next(&self) -> io::Result<(Signal, bool)> {
        loop {
            match self.0.read_signal() {
                Ok(Some(sent)) => {
                    let signal = i32::try_from(sent.ssi_signo).map(Signal::try_from);
                    let signal = signal.map_err(io::Error::other)??;
                    // The kernel sends signals on behalf of a terminal.
                    return Ok((signal, sent.ssi_code == nix::libc::SI_KERNEL));
                }
                Ok(None) | Err(nix::Error::EINTR) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }
}

#[cfg(not(target_os = "linux"))]
struct SignalSource(SigSet);

#[cfg(not(target_os = "linux"))]
impl SignalSource {
    fn new(blocked: SigSet) -> io::Result<Self> {
        Ok(Self(blocked))
    }

    fn next(&self) -> io::Result<(Signal, bool)> {
        // sigwait does not report the sender, so this is a guess.
        Ok((self.0.wait()?, io::IsTerminal::is_terminal(&io::stdin())))
    }
}
