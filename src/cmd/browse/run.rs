//! Starts the threads and runs the event loop.

use std::io::{self, BufWriter, IsTerminal};
use std::mem::ManuallyDrop;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use nix::sys::signal::{Signal, raise};
use ratatui::Terminal;
use ratatui::backend::CrosstermBackend;
use ratatui::crossterm::event::{self, Event};

use super::app::App;
use super::detail::Renderer;
use super::draw::draw;
use super::keys::Action;
use super::screen::{self, Screen};
use super::work::{LANES, Reply, Request, Worker};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{BrowseFlags, parse_delimiter};
use crate::cmd::output::color;
use crate::cmd::{Exit, config};
use crate::keys::analysis::browse::BrowseStore;
use crate::keys::kubernetes::KubernetesRoot;

const QUEUE_LENGTH: usize = 64;
/// How often the loop checks for signals, and how long live changes wait for a frame.
const FRAME: Duration = Duration::from_millis(100);
const TICK: Duration = Duration::from_secs(1);

enum Message {
    Input(io::Result<Event>),
    Reply(Reply),
}

pub(crate) struct Browser {
    /// Shown until the first key press.
    pub(crate) notice: Option<String>,
    delimiter: u8,
    renderer: Renderer,
}

impl Browser {
    pub(crate) fn new(flags: &BrowseFlags, root: &KubernetesRoot) -> Result<Self, Diagnostic> {
        let delimiter = parse_delimiter(&flags.delimiter)?;
        let renderer = Renderer::new(&flags.kubernetes, root)?;
        if !io::stdout().is_terminal()
            || config::variable("TERM").is_some_and(|name| name == "dumb")
        {
            return Err(Diagnostic::new("browse needs a terminal")
                .hint("in a script, use `tree`, `get`, `history` or `grep`"));
        }
        Ok(Self { notice: None, delimiter, renderer })
    }

    pub(crate) fn run(self, name: &str, store: &dyn BrowseStore) -> Result<Exit, String> {
        let title = match store.selector() {
            all if all.is_all() => name.to_owned(),
            some => format!("{name}  {some}"),
        };
        let mut app = App::new(title, self.delimiter);
        app.notice = self.notice;
        app.color = color::is_enabled();
        // The browser applies its own styles, so the shared printers must not paint.
        color::choose(clap::ColorChoice::Never);
        let worker = &Worker::new(store, self.renderer);
        let (sender, messages) = sync_channel(QUEUE_LENGTH);
        let reply = &|reply| _ = sender.send(Message::Reply(reply));
        let result = thread::scope(|scope| {
            let _closer = Closer(store);
            scope.spawn(move || worker.follow(reply));
            let lanes = [(); LANES].map(|()| {
                let (lane, requests) = sync_channel(1);
                scope.spawn(move || {
                    requests.iter().for_each(|request| worker.serve(request, reply))
                });
                lane
            });
            let signal = interact(app, store, &lanes, sender.clone(), messages)?;
            // The signal's previous action removes temporary files and ends the process.
            Ok(signal.map_or(Exit::Success, |signal| {
                let _ = raise(signal);
                Exit::Status(128 + signal as u8)
            }))
        });
        result.map_err(|error: io::Error| format!("cannot use the terminal: {error}"))
    }
}

/// Lets the threads end, even if the event loop panics.
struct Closer<'a>(&'a dyn BrowseStore);

impl Drop for Closer<'_> {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Runs until the user quits or the store is invalid, or returns the signal that should end the process.
fn interact(
    mut app: App,
    store: &dyn BrowseStore,
    lanes: &[SyncSender<Request>],
    sender: SyncSender<Message>,
    messages: Receiver<Message>,
) -> io::Result<Option<Signal>> {
    let mut screen = Screen::enter()?;
    let backend = CrosstermBackend::new(BufWriter::new(io::stdout()));
    // `Screen` restores the cursor. The destructor of `Terminal` panics if the terminal is closed.
    let mut terminal = ManuallyDrop::new(Terminal::new(backend)?);
    // This installs the handler for resizes, which must precede the first frame.
    event::poll(Duration::ZERO)?;
    // A read cannot be interrupted, so this thread ends with the process.
    thread::spawn(move || while sender.send(Message::Input(event::read())).is_ok() {});
    let mut ticked = Instant::now();
    let mut drawn = Instant::now();
    let mut urgent = true;
    let mut changed = false;
    while !screen.saw_panic() {
        if ticked.elapsed() >= TICK {
            app.tick();
            ticked = Instant::now();
            changed = true;
        }
        if urgent || (changed && drawn.elapsed() >= FRAME) {
            for request in app.requests() {
                // A lane closes only by a panic, which ends this loop.
                let _ = lanes[request.lane()].send(request);
            }
            terminal.draw(|frame| draw(frame, &mut app))?;
            drawn = Instant::now();
            urgent = false;
            changed = false;
        }
        let first = messages.recv_timeout(FRAME).ok();
        let mut actions = Vec::new();
        match screen.signal() {
            Some(Signal::SIGTSTP) => actions.push(Action::Suspend { group: false }),
            Some(signal) => return Ok(Some(signal)),
            None => {}
        }
        for message in first.into_iter().chain(messages.try_iter().take(QUEUE_LENGTH)) {
            changed = true;
            urgent |= !matches!(&message, Message::Reply(reply) if reply.can_wait());
            match message {
                Message::Reply(reply) => app.receive(reply),
                Message::Input(event) => {
                    actions.extend(event?.as_key_press_event().and_then(|key| app.press(key)))
                }
            }
        }
        // This check comes after each reply is received, and before it is drawn or copied.
        if store.is_invalid() {
            return Ok(None);
        }
        for action in actions {
            match action {
                Action::Quit => return Ok(None),
                Action::Copy(text) => {
                    screen::send(&format!("\x1b]52;c;{}\x07", BASE64_STANDARD.encode(text)))?
                }
                Action::Redraw => {}
                Action::Suspend { group } => {
                    drop(screen);
                    if group {
                        rustix::process::kill_current_process_group(rustix::process::Signal::TSTP)?;
                    } else {
                        raise(Signal::SIGTSTP)?;
                    }
                    screen = Screen::enter()?;
                    app.resume();
                }
            }
            let size = terminal.size()?;
            terminal.resize(size.into())?;
            urgent = true;
        }
    }
    Ok(None)
}
