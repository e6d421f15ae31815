//! The signals that make `lock` end its command.
//!
//! If a supervisor signals every process, the command gets SIGTERM twice: once from the supervisor,
//! and once from `lock`. With systemd, `KillMode=mixed` avoids that.

use std::fs::File;
use std::future::poll_fn;
use std::task::Poll;
use std::time::Duration;

use nix::sys::signal::Signal::{SIGHUP, SIGQUIT};
use rustix::process::getpgrp;
use rustix::termios::tcgetpgrp;
use tokio::signal::unix::{Signal, SignalKind};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::base::os::signals::is_default;
use crate::cmd::Error;
use crate::cmd::ctl::args::{Stop, listen};

/// Signals this close together count as one. `timeout` signals both its child and its group, and
/// a closed terminal can send SIGHUP twice.
const REPEAT_WINDOW: Duration = Duration::from_millis(250);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Interruption {
    /// SIGINT in the foreground of a terminal, which sends it to the command too.
    CtrlC,
    Other,
}

pub(super) struct Signals<'a> {
    stop: &'a mut Stop,
    others: Vec<Signal>,
}

impl<'a> Signals<'a> {
    /// Adds SIGHUP and SIGQUIT to the signals of `stop`, unless they are ignored, as under `nohup`.
    pub(super) fn listen(stop: &'a mut Stop) -> Result<Self, Error> {
        let fatal = [SIGHUP, SIGQUIT].into_iter().filter(|signal| is_default(*signal));
        let others = fatal.map(|signal| listen(SignalKind::from_raw(signal as i32)));
        Ok(Self { stop, others: others.collect::<Result<_, _>>()? })
    }

    /// Sends the first signal to `first`, and returns at the second.
    pub(super) async fn until_second(&mut self, first: oneshot::Sender<Interruption>) {
        let _ = first.send(self.next().await);
        let repeats_until = Instant::now() + REPEAT_WINDOW;
        loop {
            self.next().await;
            if Instant::now() >= repeats_until {
                return;
            }
        }
    }

    async fn next(&mut self) -> Interruption {
        let other = poll_fn(|cx| {
            let has_arrived = self.others.iter_mut().any(|signal| signal.poll_recv(cx).is_ready());
            if has_arrived { Poll::Ready(()) } else { Poll::Pending }
        });
        let is_sigint = tokio::select! {
            kind = self.stop.next() => kind == SignalKind::interrupt(),
            () = other => false,
        };
        if is_sigint && is_in_foreground() { Interruption::CtrlC } else { Interruption::Other }
    }
}

fn is_in_foreground() -> bool {
    File::open("/dev/tty").is_ok_and(|terminal| tcgetpgrp(terminal) == Ok(getpgrp()))
}
