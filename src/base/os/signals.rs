//! Process-wide signal handling for the binaries.

#![expect(unsafe_code, reason = "installs signal handlers; each block states why it is sound")]

use std::io::{self, Read};
use std::os::fd::IntoRawFd;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI32, AtomicU8, Ordering};

use nix::libc;
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, raise, sigaction};

/// Sets the action of a signal and returns the previous one.
fn set_handler(signal: Signal, handler: SigHandler) -> nix::Result<SigAction> {
    let action = SigAction::new(handler, SaFlags::SA_RESTART, SigSet::empty());
    // Safety: every handler in this module calls only async-signal-safe functions.
    unsafe { sigaction(signal, &action) }
}

/// Makes SIGBUS print an error and exit with the code `exit`.
///
/// The signal is raised when a mapped file is truncated, or the disk fails, during a read.
pub(crate) fn exit_on_sigbus(exit: u8) {
    static EXIT: AtomicU8 = AtomicU8::new(1);
    extern "C" fn report(_signal: libc::c_int) {
        const MESSAGE: &[u8] = b"Error: a file became shorter while it was read, or a disk failed \
            (SIGBUS); the output is incomplete\n\
            hint: run the command with --no-mmap, which names the file that fails\n";
        // Safety: both functions are async-signal-safe, and the message is static.
        unsafe {
            libc::write(2, MESSAGE.as_ptr().cast(), MESSAGE.len());
            libc::_exit(EXIT.load(Ordering::Relaxed).into());
        }
    }
    EXIT.store(exit, Ordering::Relaxed);
    let _ = set_handler(Signal::SIGBUS, SigHandler::Handler(report));
}

/// Discards the signals that Go programs discard, such as SIGUSR1 and SIGXFSZ.
///
/// A write beyond `ulimit -f` then fails with EFBIG. Child processes keep the default actions.
pub(crate) fn discard_nonfatal_signals() {
    use Signal::{SIGALRM, SIGPROF, SIGUSR1, SIGUSR2, SIGVTALRM, SIGXCPU, SIGXFSZ};
    extern "C" fn discard(_signal: libc::c_int) {}
    for signal in [SIGXFSZ, SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGXCPU] {
        let _ = set_handler(signal, SigHandler::Handler(discard));
    }
    #[cfg(any(target_os = "linux", target_os = "android"))]
    for signal in [Signal::SIGIO, Signal::SIGPWR] {
        let _ = set_handler(signal, SigHandler::Handler(discard));
    }
}

const TERMINATION_SIGNALS: [Signal; 3] = [Signal::SIGINT, Signal::SIGTERM, Signal::SIGHUP];

/// Makes SIGINT, SIGTERM and SIGHUP remove temporary files, and end the process even if it is PID 1.
///
/// The kernel discards a signal to a container's first process if the signal has no handler.
pub(crate) fn prepare_termination() {
    super::temporary_path::remove_all_on_termination();
    if std::process::id() != 1 {
        return;
    }
    for signal in TERMINATION_SIGNALS {
        if is_default(signal) {
            let _ = set_handler(signal, default_handler(signal));
        }
    }
}

/// Returns the handler that gives `signal` its usual effect in this process.
fn default_handler(signal: Signal) -> SigHandler {
    if std::process::id() == 1 && TERMINATION_SIGNALS.contains(&signal) {
        SigHandler::Handler(terminate)
    } else {
        SigHandler::SigDfl
    }
}

extern "C" fn terminate(signal: libc::c_int) {
    // If a command has installed a tokio handler, that handler calls this function too. Do not exit
    // then, because the command shuts down by itself.
    if is_handled_by(signal, terminate) {
        // Safety: `_exit` is async-signal-safe.
        unsafe { libc::_exit(128 + signal) };
    }
}

/// Ignores a signal or restores its default action. Returns whether it was ignored before.
pub(crate) fn ignore_signal(signal: Signal, ignore: bool) -> bool {
    let handler = if ignore { SigHandler::SigIgn } else { default_handler(signal) };
    set_handler(signal, handler).is_ok_and(|before| matches!(before.handler(), SigHandler::SigIgn))
}

/// Ends the process with `signal`, so that a calling shell stops too. Returns only in PID 1.
pub(crate) fn terminate_with(signal: Signal) {
    let _ = set_handler(signal, SigHandler::SigDfl);
    let _ = SigSet::from(signal).thread_unblock();
    let _ = raise(signal);
}

/// The write end of the pipe that wakes the cleanup thread.
static WAKE_FD: AtomicI32 = AtomicI32::new(-1);

/// Runs a cleanup function before SIGINT, SIGTERM or SIGHUP ends the process.
///
/// Signals that are ignored or already handled are left alone. Dropping the hook removes it.
#[derive(Debug)]
pub(crate) struct TerminationHook {
    signals: Vec<Signal>,
}

impl TerminationHook {
    /// Installs the hook. Only the `cleanup` of the first call in a process is used.
    pub(crate) fn install(cleanup: fn()) -> Self {
        static STARTED: OnceLock<bool> = OnceLock::new();
        let started = *STARTED.get_or_init(|| start_cleanup_thread(cleanup).is_ok());
        let mut signals = TERMINATION_SIGNALS.to_vec();
        signals.retain(|&signal| {
            started && is_default(signal) && set_handler(signal, SigHandler::Handler(wake)).is_ok()
        });
        Self { signals }
    }
}

impl Drop for TerminationHook {
    fn drop(&mut self) {
        for &signal in &self.signals {
            if is_handled_by(signal as libc::c_int, wake) {
                let _ = set_handler(signal, default_handler(signal));
            }
        }
    }
}

extern "C" fn wake(signal: libc::c_int) {
    // As in `terminate`, a tokio handler that was installed later has taken over the signal.
    if is_handled_by(signal, wake) {
        let number = [signal as u8];
        // Safety: `write` is async-signal-safe, and the pipe is never closed.
        unsafe { libc::write(WAKE_FD.load(Ordering::Acquire), number.as_ptr().cast(), 1) };
    }
}

fn is_handled_by(signal: libc::c_int, handler: extern "C" fn(libc::c_int)) -> bool {
    current_handler(signal) == Some(handler as libc::sighandler_t)
}

/// Returns whether `signal` is neither ignored nor handled.
pub(crate) fn is_default(signal: Signal) -> bool {
    let defaults = [libc::SIG_DFL, terminate as *const () as libc::sighandler_t];
    current_handler(signal as libc::c_int).is_some_and(|handler| defaults.contains(&handler))
}

/// Returns the installed handler of `signal`. This function is async-signal-safe.
fn current_handler(signal: libc::c_int) -> Option<libc::sighandler_t> {
    // Safety: all zeros is a valid `sigaction`, and a null action only queries the current one.
    unsafe {
        let mut current: libc::sigaction = std::mem::zeroed();
        (libc::sigaction(signal, std::ptr::null(), &raw mut current) == 0)
            .then_some(current.sa_sigaction)
    }
}

#[expect(clippy::disallowed_methods, reason = "a termination signal must end the process")]
fn start_cleanup_thread(cleanup: fn()) -> io::Result<()> {
    let (mut reader, writer) = io::pipe()?;
    std::thread::Builder::new().name("cleanup".to_owned()).spawn(move || {
        // Block all signals, because this thread outlives the hook, and must not take signals that
        // other threads wait for.
        let _ = SigSet::all().thread_block();
        let mut number = [0];
        if reader.read_exact(&mut number).is_ok()
            && let Ok(signal) = Signal::try_from(i32::from(number[0]))
        {
            cleanup();
            terminate_with(signal);
            // Exit explicitly, because the default action does not terminate PID 1 in a container.
            std::process::exit(128 + signal as i32);
        }
    })?;
    WAKE_FD.store(writer.into_raw_fd(), Ordering::Release);
    Ok(())
}

/// Records signals instead of acting on them. Dropping it restores their previous actions.
pub(crate) struct SignalTrap(Vec<(Signal, SigAction)>);

static TRAPPED: AtomicI32 = AtomicI32::new(0);

impl SignalTrap {
    pub(crate) fn install(signals: &[Signal]) -> Self {
        extern "C" fn record(signal: libc::c_int) {
            TRAPPED.store(signal, Ordering::Relaxed);
        }
        let trap = |&signal| Some((signal, set_handler(signal, SigHandler::Handler(record)).ok()?));
        Self(signals.iter().filter_map(trap).collect())
    }

    /// Returns the last signal that arrived since the previous call.
    pub(crate) fn take(&self) -> Option<Signal> {
        Signal::try_from(TRAPPED.swap(0, Ordering::Relaxed)).ok()
    }
}

/// Delays SIGINT, SIGTERM and SIGHUP. Dropping it lets a signal that has arrived end the process.
pub(crate) struct DelayedTermination {
    trap: SignalTrap,
    signal: Option<Signal>,
}

impl DelayedTermination {
    /// Signals that are ignored or already handled are left alone.
    pub(crate) fn begin() -> Self {
        let mut signals = TERMINATION_SIGNALS.to_vec();
        signals.retain(|signal| is_default(*signal));
        Self { trap: SignalTrap::install(&signals), signal: None }
    }

    pub(crate) fn is_pending(&mut self) -> bool {
        self.signal = self.signal.or(self.trap.take());
        self.signal.is_some()
    }
}

impl Drop for DelayedTermination {
    fn drop(&mut self) {
        // Restore the actions first, so that no later signal is recorded and lost.
        drop(SignalTrap(std::mem::take(&mut self.trap.0)));
        if let Some(signal) = self.signal.or(self.trap.take()) {
            let _ = raise(signal);
        }
    }
}

impl Drop for SignalTrap {
    fn drop(&mut self) {
        for (signal, action) in &self.0 {
            // Safety: the action was installed for this signal before.
            let _ = unsafe { sigaction(*signal, action) };
        }
    }
}
