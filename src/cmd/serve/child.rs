//! Runs and supervises the command of `ekd run` or `ekd cluster`.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::os::unix::process::{CommandExt as _, ExitStatusExt as _};
use std::process::{Command, ExitStatus};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::credentials::Credentials;
use super::error::Error;
use super::file_limit;
use super::signals::Event;
use crate::cmd::config;
use crate::cmd::config::env_history::{LAST_CALL, SAVED_PREFIX};
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::{ENDPOINT_VARIABLES, MARKER, marker_after};
use crate::deployment::local_cluster::reset_inherited_state;
use crate::deployment::server_config::own_variables;

pub(super) const ADDRESS_VARIABLES: [&str; 2] = ["EKD_HOST", "EKD_PORT"];

/// Changes to an environment. A variable without a value is removed.
pub(super) type Changes = BTreeMap<&'static str, Option<OsString>>;

/// The flags whose variables would send a client to other servers than those in its endpoints.
const REDIRECTING_FLAGS: [Flag; 6] = [
    Flag::Container,
    Flag::DiscoverySrv,
    Flag::DiscoverySrvName,
    Flag::KubeContext,
    Flag::Member,
    Flag::Pod,
];

/// How long the command has between SIGTERM and SIGKILL after the server fails.
pub(super) const KILL_TIMEOUT: Duration = Duration::from_secs(10);

/// Returns the variables that lead a client to `endpoints` and nowhere else.
pub(super) fn variables(endpoints: &[&str], credentials: &Credentials) -> Changes {
    let all = endpoints.join(",");
    let first = endpoints.first().copied().unwrap_or_default();
    let mut changes = credentials.variables();
    let urls = [&all, &all, first, first].map(|url| Some(url.into()));
    changes.extend(ENDPOINT_VARIABLES.into_iter().zip(urls));
    let address = match tcp_address(first) {
        Some(it) => [it.ip().to_string(), it.port().to_string()].map(|part| Some(part.into())),
        // Unset the host and the port for a Unix socket, because inherited values would name
        // another server.
        None => [None, None],
    };
    changes.extend(ADDRESS_VARIABLES.into_iter().zip(address));
    changes.extend(REDIRECTING_FLAGS.map(|flag| (flag.variable(), None)));
    changes
}

/// Builds the command, with the [`variables`] of `endpoints`.
pub(super) fn command(
    words: &[OsString],
    endpoints: &[&str],
    credentials: &Credentials,
) -> Command {
    let mut command = Command::new(words.first().cloned().unwrap_or_default());
    command.args(words.iter().skip(1));
    let mut changes = variables(endpoints, credentials);
    let marker = marker_after(&endpoints.join(","), |name| changes.get(name).cloned());
    changes.insert(MARKER, marker.map(Into::into));
    for (name, value) in changes {
        match value {
            Some(value) => command.env(name, value),
            None => command.env_remove(name),
        };
    }
    // Remove the saved variables, so that `ekd env --unset` cannot lead the command away from this
    // server.
    command.env_remove(LAST_CALL);
    for (name, _) in config::whole_environment() {
        if name.as_encoded_bytes().starts_with(SAVED_PREFIX.as_bytes()) {
            command.env_remove(name);
        }
    }
    // The seed belongs to this server, and not to those that the command starts.
    command.env_remove(own_variables::SEED);
    command
}

/// Returns `None` for a Unix socket.
pub(super) fn tcp_address(endpoint: &str) -> Option<SocketAddr> {
    endpoint.strip_prefix("http://").or_else(|| endpoint.strip_prefix("https://"))?.parse().ok()
}

/// Starts the command and returns its PID. Its exit is sent to `events`.
#[expect(unsafe_code, reason = "only pre_exec can change the signal mask of one child")]
pub(super) fn spawn(mut child: Command, events: Sender<Event>) -> Result<u32, Error> {
    let program = child.get_program().to_owned();
    let reset = || {
        file_limit::restore();
        reset_inherited_state()
    };
    // SAFETY: `reset` only makes system calls. It does not allocate or take locks.
    let spawned = unsafe { child.pre_exec(reset) }.spawn();
    let mut child = spawned.map_err(|source| Error::Command { program: program.into(), source })?;
    let pid = child.id();
    let wait = move || {
        if let Ok(status) = child.wait() {
            let _ = events.send(Event::ChildExited(status));
        }
    };
    std::thread::Builder::new().name("child".to_owned()).spawn(wait).map_err(Error::Thread)?;
    Ok(pid)
}

/// Forwards signals until the command exits. Returns its status, or `None` if the server failed.
pub(super) fn supervise(pid: u32, events: &Receiver<Event>, kill_timeout: Duration) -> Option<u8> {
    // Ignore a failure, because the command may have exited already.
    let send = |signal: Signal| kill(Pid::from_raw(pid.cast_signed()), signal).unwrap_or_default();
    let mut server_failed = false;
    let mut kill_at = None::<Instant>;
    loop {
        let timeout = kill_at.map(|at| at.saturating_duration_since(Instant::now()));
        match events.recv_timeout(timeout.unwrap_or(Duration::MAX)) {
            // Do not forward Ctrl-C, because the terminal has delivered it to the command too.
            Ok(Event::Signal { signal: Signal::SIGINT, from_terminal: true })
                if is_in_our_group(pid) => {}
            Ok(Event::Signal { signal, .. }) => send(signal),
            Ok(Event::ServerFailed) => {
                server_failed = true;
                kill_at = Instant::now().checked_add(kill_timeout);
                send(Signal::SIGTERM);
            }
            Ok(Event::ChildExited(_)) if server_failed => return None,
            Ok(Event::ChildExited(status)) => return Some(exit_code(status)),
            Err(RecvTimeoutError::Timeout) => {
                kill_at = None;
                send(Signal::SIGKILL);
            }
            Err(RecvTimeoutError::Disconnected) => return None,
        }
    }
}

fn is_in_our_group(pid: u32) -> bool {
    use rustix::process::{Pid, getpgid, getpgrp};
    Pid::from_raw(pid.cast_signed()).is_some_and(|pid| getpgid(Some(pid)) == Ok(getpgrp()))
}

/// The command's exit code, or 128 plus the signal that killed it.
pub(super) fn exit_code(status: ExitStatus) -> u8 {
    let code = status.code().or_else(|| status.signal().map(|signal| 128 + signal));
    code.and_then(|code| u8::try_from(code & 0xff).ok()).unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use std::io::{self, Read as _};
    use std::process::{Child, Stdio};
    use std::sync::mpsc;

    use super::*;

    /// Starts a shell, and waits until it has installed `traps`.
    #[expect(unsafe_code, reason = "only pre_exec can reset a signal for one child")]
    fn shell(traps: &str) -> Child {
        let script = format!("{traps}; echo up; while :; do sleep 0.05; done");
        let mut command = Command::new("sh");
        command.args(["-c", &script]).stdout(Stdio::piped());
        // A background job starts with SIGINT ignored, and a shell cannot trap such a signal.
        let reset = || {
            crate::base::os::signals::ignore_signal(Signal::SIGINT, false);
            Ok(())
        };
        // SAFETY: the closure only calls sigaction, which is async-signal-safe.
        let mut child = unsafe { command.pre_exec(reset) }.spawn().unwrap();
        child.stdout.as_mut().unwrap().read_exact(&mut [0; 3]).unwrap();
        child
    }

    #[test]
    fn command_receives_an_interrupt_once() {
        for (from_terminal, expected) in [(true, ""), (false, "interrupted\n")] {
            let (sender, events) = mpsc::channel();
            let mut child = shell("trap 'echo interrupted' INT; trap 'exit 3' TERM");
            let pid = child.id();
            let stdout = child.stdout.take().unwrap();
            sender.send(Event::Signal { signal: Signal::SIGINT, from_terminal }).unwrap();
            sender.send(Event::Signal { signal: Signal::SIGTERM, from_terminal: false }).unwrap();
            std::thread::spawn(move || sender.send(Event::ChildExited(child.wait().unwrap())));
            assert_eq!(supervise(pid, &events, KILL_TIMEOUT), Some(3));
            assert_eq!(io::read_to_string(stdout).unwrap(), expected);
        }
    }

    #[test]
    fn command_is_killed_if_it_outlives_a_failed_server() {
        let (sender, events) = mpsc::channel();
        let mut child = shell("trap '' TERM");
        let pid = child.id();
        sender.send(Event::ServerFailed).unwrap();
        let waiter = std::thread::spawn(move || {
            let status = child.wait().unwrap();
            sender.send(Event::ChildExited(status)).unwrap();
            status
        });
        assert_eq!(supervise(pid, &events, Duration::from_millis(50)), None);
        assert_eq!(waiter.join().unwrap().signal(), Some(Signal::SIGKILL as i32));
    }
}
