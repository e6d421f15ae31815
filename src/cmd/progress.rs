//! A spinner or progress bar on stderr for work that takes longer than a second.

use std::io::{self, IsTerminal};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::Mode;
use super::output::humanize;

/// Most commands finish within this time and draw nothing.
const DELAY: Duration = Duration::from_secs(1);
const TICK: Duration = Duration::from_millis(120);

/// A progress indicator that is erased on drop. It is a spinner until it has a total.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    state: Arc<State>,
    drawing: Option<(Sender<()>, JoinHandle<()>)>,
}

#[derive(Debug, Default)]
struct State {
    position: AtomicU64,
    /// Zero if unknown.
    total: AtomicU64,
    in_bytes: AtomicBool,
}

impl Progress {
    /// Starts an indicator for a command that prints only when it is done.
    ///
    /// It is hidden if stderr is not a terminal, and in compatibility mode.
    pub(crate) fn start(mode: Mode, activity: &str) -> Self {
        if mode == Mode::Compat || !io::stderr().is_terminal() {
            return Self::default();
        }
        let (stop, stopped) = mpsc::channel();
        let state = Arc::<State>::default();
        let shared = state.clone();
        let activity = activity.to_owned();
        // If no thread is available, the command runs without an indicator.
        let thread = std::thread::Builder::new().spawn(move || draw(&shared, activity, &stopped));
        Self { state, drawing: thread.ok().map(|thread| (stop, thread)) }
    }

    /// Starts an indicator for a command that prints as it goes.
    ///
    /// It is also hidden if stdout is a terminal, where the two would overwrite each other.
    pub(crate) fn start_while_printing(mode: Mode, activity: &str) -> Self {
        if io::stdout().is_terminal() { Self::default() } else { Self::start(mode, activity) }
    }

    /// Sets the amount of work, in any unit.
    pub(crate) fn set_total(&self, total: u64) {
        self.state.total.store(total, Relaxed);
    }

    /// Sets the amount of work in bytes. Zero means that it is unknown.
    pub(crate) fn set_total_bytes(&self, total: u64) {
        self.state.in_bytes.store(true, Relaxed);
        self.set_total(total);
    }

    /// Sets the amount of finished work.
    pub(crate) fn set_position(&self, position: u64) {
        self.state.position.store(position, Relaxed);
    }

    /// Sets both the finished and the total amount of work.
    pub(crate) fn update(&self, done: u64, total: u64) {
        self.set_total(total);
        self.set_position(done);
    }
}

fn draw(state: &State, activity: String, stopped: &Receiver<()>) {
    let still_running = |wait| stopped.recv_timeout(wait) == Err(RecvTimeoutError::Timeout);
    if !still_running(DELAY) {
        return;
    }
    let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr())
        .with_elapsed(DELAY)
        .with_message(activity);
    while still_running(TICK) {
        let total = state.total.load(Relaxed);
        let position = state.position.load(Relaxed);
        let template = template(position, total, state.in_bytes.load(Relaxed));
        bar.set_style(ProgressStyle::with_template(&template).expect("the template is valid"));
        bar.update(|shown| {
            shown.set_len(total);
            shown.set_pos(position);
        });
    }
    bar.finish_and_clear();
}

/// Returns indicatif's template. Sizes have the units of the tables.
fn template(position: u64, total: u64, in_bytes: bool) -> String {
    let amount = match (total, in_bytes) {
        (0, false) => return "{spinner} {msg} ({elapsed})".to_owned(),
        (0, true) => return format!("{{spinner}} {{msg}} {} ({{elapsed}})", humanize(position)),
        (_, false) => "{percent}%".to_owned(),
        (_, true) => format!("{}/{}", humanize(position), humanize(total)),
    };
    format!("{{msg}} {{bar:30}} {amount} ({{elapsed}})")
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.drawing.take() {
            drop(stop);
            let _ = thread.join();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::template;

    #[test]
    fn sizes_have_the_units_of_the_tables() {
        assert_eq!(template(25_000, 0, true), "{spinner} {msg} 25 kB ({elapsed})");
        assert_eq!(template(8_400_000, 1 << 31, true), "{msg} {bar:30} 8.4 MB/2.1 GB ({elapsed})");
    }
}
