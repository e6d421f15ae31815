//! The thread that owns a running server. It reports a failure, and restarts the server on request.
//!
//! A restart is a normal shutdown followed by a normal start. The listening sockets stay open in
//! between, unless the server must stay away, so a new connection waits for the new server.

use std::future::pending;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tokio::sync::{mpsc, oneshot};

use super::listener::{GRACE, ServerBuilder, Serving};
use super::listener_kind::ListenerKind;
use super::port::Port;
use super::tls::Security;
use crate::server::bootstrap::data::DataOptions;
use crate::server::bootstrap::error::Error;
use crate::server::controls::{Controls, Restart};
use crate::server::node::ServerNode;
use crate::server::options::unix_millis;
use crate::server::write::threads::WriteThreads;

#[derive(Debug)]
enum Command {
    /// Open calls get `grace`. `done` is answered once the server is back, or has gone away.
    Restart {
        restart: Restart,
        grace: Duration,
        done: Option<oneshot::Sender<()>>,
    },
    /// Asks for the node, which is `None` while the server is away.
    Node(oneshot::Sender<Option<ServerNode>>),
    Stop {
        grace: Duration,
    },
}

enum Event {
    Command(Command),
    Failed,
    DueBack,
}

/// A server that has opened its data and is about to serve.
pub(crate) struct ServerLaunch {
    pub(crate) builder: ServerBuilder,
    pub(crate) data: DataOptions,
    pub(crate) node: ServerNode,
    pub(crate) running: WriteThreads,
    /// The server must be temporary and listen only on loopback.
    pub(crate) test_controls: bool,
}

/// The handle of a supervised server. Its owner must call [`ServerSupervisor::stop`].
#[derive(Debug)]
pub(crate) struct ServerSupervisor {
    commands: mpsc::UnboundedSender<Command>,
    controls: Option<Arc<Controls>>,
    thread: JoinHandle<Result<(), Error>>,
}

impl ServerSupervisor {
    /// Starts serving. `on_failure` runs if the server fails, or cannot start again.
    pub(crate) fn start(
        launch: ServerLaunch,
        on_failure: impl Fn() + Send + 'static,
    ) -> Result<Self, Error> {
        let ServerLaunch { mut builder, data, node, running, test_controls } = launch;
        let failed = |source| Error::Thread { name: "the supervisor", source };
        let (commands, queue) = mpsc::unbounded_channel();
        let controls = if test_controls {
            let commands = commands.clone();
            let send_restart = move |restart| {
                // Sending fails only if the server is stopping anyway.
                let _ = commands.send(Command::Restart { restart, grace: GRACE, done: None });
            };
            Some(Arc::new(Controls::new(builder.request_sink.clone(), send_restart)))
        } else {
            None
        };
        let ports = (builder.sockets.drain(..))
            .map(|(kind, socket, security)| Ok((kind, Port::new(socket)?, security)))
            .collect::<Result<_, _>>()
            .map_err(failed)?;
        builder.controls.clone_from(&controls);
        let mut server =
            Supervised { builder, ports, data, serving: None, has_failed: false, back_at: None };
        server.serve(node, running)?;
        let executor = tokio::runtime::Builder::new_current_thread().enable_time().build();
        let executor = executor.map_err(failed)?;
        let run = move || server.run(&executor, queue, &on_failure).inspect_err(|_| on_failure());
        let thread = std::thread::Builder::new().name("supervisor".to_owned()).spawn(run);
        Ok(Self { commands, controls, thread: thread.map_err(failed)? })
    }

    pub(crate) fn controls(&self) -> Option<&Controls> {
        self.controls.as_deref()
    }

    /// Returns the node after any restart in progress, or `None` if the server is not running.
    pub(crate) async fn node(&self) -> Option<ServerNode> {
        let (reply, node) = oneshot::channel();
        self.commands.send(Command::Node(reply)).ok()?;
        node.await.ok()?
    }

    /// Restarts the server. Returns `false` if it has failed; [`ServerSupervisor::stop`] has the
    /// reason.
    pub(crate) async fn restart(&self, restart: Restart, grace: Duration) -> bool {
        let (done, finished) = oneshot::channel();
        let command = Command::Restart { restart, grace, done: Some(done) };
        self.commands.send(command).is_ok() && finished.await.is_ok()
    }

    /// Stops the server, and drops the connections that are still open after `grace`.
    pub(crate) fn stop(self, grace: Duration) -> Result<(), Error> {
        // Sending fails only if the thread has ended, and its result then has the reason.
        let _ = self.commands.send(Command::Stop { grace });
        let panicked = |_| Err(Error::Failed { reason: "the supervisor panicked".to_owned() });
        self.thread.join().unwrap_or_else(panicked)
    }
}

struct Supervised {
    builder: ServerBuilder,
    ports: Vec<(ListenerKind, Port, Security)>,
    data: DataOptions,
    /// `None` while the server is away.
    serving: Option<Serving>,
    has_failed: bool,
    back_at: Option<Instant>,
}

impl Supervised {
    fn run(
        &mut self,
        executor: &tokio::runtime::Runtime,
        mut commands: mpsc::UnboundedReceiver<Command>,
        on_failure: &dyn Fn(),
    ) -> Result<(), Error> {
        loop {
            match executor.block_on(self.next_event(&mut commands)) {
                Event::Command(Command::Restart { restart, grace, done }) => {
                    self.restart(restart, grace)?;
                    if let Some(done) = done {
                        let _ = done.send(());
                    }
                }
                Event::Command(Command::Node(reply)) => {
                    let _ = reply.send(self.serving.as_ref().map(|it| it.node().clone()));
                }
                Event::Command(Command::Stop { grace }) => {
                    self.ports.clear();
                    return self.shut_down(grace);
                }
                Event::Failed => {
                    self.has_failed = true;
                    on_failure();
                }
                Event::DueBack => self.start_again()?,
            }
        }
    }

    async fn next_event(&self, commands: &mut mpsc::UnboundedReceiver<Command>) -> Event {
        let own = async {
            match (&self.serving, self.back_at) {
                (Some(serving), _) if !self.has_failed => {
                    serving.node().ended().await;
                    Event::Failed
                }
                (None, Some(at)) => {
                    tokio::time::sleep_until(at.into()).await;
                    Event::DueBack
                }
                _ => pending().await,
            }
        };
        tokio::select! {
            event = own => event,
            command = commands.recv() => {
                Event::Command(command.unwrap_or(Command::Stop { grace: Duration::ZERO }))
            }
        }
    }

    fn restart(&mut self, restart: Restart, grace: Duration) -> Result<(), Error> {
        tracing::info!(?restart, "restarting the server");
        let away = match restart {
            Restart::SameData { away } => away,
            Restart::InitialData => Duration::ZERO,
        };
        if !away.is_zero() {
            self.ports.iter_mut().for_each(|(_, port, _)| port.close());
        }
        if let Some(serving) = &self.serving {
            // A server with a second voter cannot start, so remove the other members.
            self.data.options.force_new_cluster = !serving.node().has_leader();
        }
        self.shut_down(grace)?;
        if let Some(sink) = &self.builder.request_sink {
            let event = if restart == Restart::InitialData { "Reset" } else { "Restart" };
            sink.log_event(event, "", None);
        }
        if restart == Restart::InitialData {
            self.data.reset().map_err(cannot("reset the data"))?;
        }
        if away.is_zero() {
            return self.start_again();
        }
        self.ports.iter_mut().for_each(|(_, port, _)| port.reserve());
        self.back_at = Instant::now().checked_add(away);
        Ok(())
    }

    fn shut_down(&mut self, grace: Duration) -> Result<(), Error> {
        self.serving.take().map_or(Ok(()), |serving| serving.stop_within(grace))
    }

    fn start_again(&mut self) -> Result<(), Error> {
        self.data.options.now = unix_millis();
        let started = self.data.open().and_then(|parts| parts.run(Arc::clone(&self.data.storage)));
        let (node, running) = started.map_err(cannot("start again"))?;
        self.serve(node, running)
    }

    fn serve(&mut self, node: ServerNode, running: WriteThreads) -> Result<(), Error> {
        let open = |(kind, port, security): &mut (ListenerKind, Port, Security)| {
            let socket = port.open().map_err(cannot(&format!("listen on {}", port.address())))?;
            Ok((*kind, socket, security.clone()))
        };
        self.builder.sockets = match self.ports.iter_mut().map(open).collect() {
            Ok(sockets) => sockets,
            Err(error) => return running.stop().and(Err(error)),
        };
        if let Some(controls) = &self.builder.controls {
            controls.begin_run();
        }
        self.serving = Some(self.builder.serve(node, running)?);
        Ok(())
    }
}

fn cannot<E: std::fmt::Display>(action: &str) -> impl FnOnce(E) -> Error {
    move |error| Error::Failed { reason: format!("cannot {action}: {error}") }
}
