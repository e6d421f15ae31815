//! Delays the termination signals until a check has deleted its keys.

use std::time::Duration;

use futures_util::future::select_all;
use nix::sys::signal::Signal::{self, SIGHUP, SIGINT, SIGTERM};
use tokio::signal::unix::SignalKind;
use tokio::time::timeout;

use super::CLEANUP_TIMEOUT;
use crate::base::os::signals::{ignore_signal, is_default};
use crate::cmd::Error;
use crate::cmd::ctl::args::listen;
use crate::cmd::ctl::load::RequestSchedule;

pub(super) struct DelayedSignals {
    listeners: Vec<(Signal, tokio::signal::unix::Signal)>,
    pub(super) has_arrived: bool,
}

impl DelayedSignals {
    /// Runs `load`. A signal stops new requests, and this then waits for those in flight, because
    /// the deletion must follow the last put.
    pub(super) async fn run(
        load: impl Future<Output = ()>,
        turns: &RequestSchedule,
    ) -> Result<Self, Error> {
        let mut signals = Self { listeners: Vec::new(), has_arrived: false };
        for signal in [SIGINT, SIGTERM, SIGHUP] {
            // Under `nohup`, SIGHUP stays ignored.
            if signal != SIGHUP || is_default(signal) {
                signals.listeners.push((signal, listen(SignalKind::from_raw(signal as i32))?));
            }
        }
        let mut load = std::pin::pin!(load);
        let has_arrived = tokio::select! {
            () = &mut load => false,
            () = signals.next() => true,
        };
        if has_arrived {
            turns.stop();
            let _ = timeout(CLEANUP_TIMEOUT, load).await;
        }
        signals.has_arrived = has_arrived;
        Ok(signals)
    }

    /// Lets the signals end the process again, and returns whether one has arrived.
    pub(super) async fn restore(mut self) -> bool {
        for (signal, _) in &self.listeners {
            ignore_signal(*signal, false);
        }
        // The runtime needs a turn to deliver a signal that has just arrived.
        self.has_arrived || timeout(Duration::from_millis(1), self.next()).await.is_ok()
    }

    async fn next(&mut self) {
        select_all(self.listeners.iter_mut().map(|(_, listener)| Box::pin(listener.recv()))).await;
    }
}
