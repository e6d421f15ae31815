//! What all benchmarks share: connections, progress, interruption and the final report.

use std::cell::RefCell;
use std::io::{self, IsTerminal};
use std::rc::Rc;
use std::time::{Duration, Instant};

use super::Shared;
use super::report::{Load, Loads};
use crate::base::go::flags::GoDuration;
use crate::client::{self, Client};
use crate::cmd::Error;
use crate::cmd::ctl::load::{RequestSchedule, Samples, drive, locally, raise_open_file_limit};
use crate::cmd::ctl::session::{CtlContext, CtlSession, diagnose_no_leader};
use crate::cmd::output::write_note;

/// The clients of a benchmark and their session.
pub(super) struct Harness {
    pub(super) session: CtlSession,
    pub(super) clients: Vec<Client>,
    pub(super) connections: usize,
    began: Instant,
    cpu: Duration,
}

impl Harness {
    /// Spreads the connections over the endpoints, and the clients over the connections.
    pub(super) fn connect(shared: &Shared, context: &mut CtlContext) -> Result<Self, Error> {
        if shared.clients == 0 || shared.conns == 0 {
            return Err(Error::usage("--clients and --conns must be at least 1"));
        }
        let setup = context.configure()?;
        let session = setup.connect(&setup.globals.endpoints)?;
        let mut endpoints = session.client.endpoints();
        if endpoints.len() > 1 {
            let choice = session.client.within(session.timeout());
            let ranked = session.run(choice.choose_member())?;
            endpoints
                .retain(|url| ranked.iter().any(|it| it.endpoint == *url && it.is_in_cluster()));
        }
        let wanted = usize::try_from(shared.clients).unwrap_or(usize::MAX);
        let connections = usize::try_from(shared.conns).unwrap_or(usize::MAX).min(wanted);
        raise_open_file_limit(connections.saturating_mul(endpoints.len()));
        let mut made = vec![session.client.at(&endpoints[0])];
        while made.len() < connections {
            let client = setup.client(&setup.globals.endpoints)?;
            made.push(client.at(&endpoints[made.len() % endpoints.len()]));
        }
        let clients = made.iter().cycle().take(wanted).cloned().collect();
        Ok(Self { session, clients, connections, began: Instant::now(), cpu: cpu_time() })
    }

    /// Sends the requests and returns their measurements.
    pub(super) async fn drive<F>(&self, turns: RequestSchedule, total: u64, request: F) -> Samples
    where
        F: AsyncFn(&Client, u64) -> Result<(), client::Error> + 'static,
    {
        let turns = Rc::new(turns);
        let samples = Rc::new(RefCell::new(Samples::begin()));
        self.supervise(&turns, total, &samples, drive(&self.clients, &turns, &samples, request))
            .await;
        Rc::try_unwrap(samples).expect("the workers have ended").into_inner()
    }

    /// Runs `work` and shows progress on a terminal. Ctrl-C stops new requests.
    pub(super) async fn supervise(
        &self,
        turns: &RequestSchedule,
        total: u64,
        samples: &RefCell<Samples>,
        work: impl Future<Output = ()>,
    ) {
        let mut work = std::pin::pin!(work);
        let terminal = io::stderr().is_terminal();
        let mut second = tokio::time::interval(Duration::from_secs(1));
        let mut stopped = false;
        let timeout = self.session.timeout();
        let late = async {
            tokio::time::sleep(timeout).await;
            if samples.borrow().requests == 0 {
                let why = diagnose_no_leader(&self.session.client, timeout).await;
                let why = why.map_or_else(String::new, |why| format!(" ({why})"));
                let timeout = GoDuration::from(timeout);
                write_note(format_args!("no request has succeeded after {timeout}{why}"));
            }
        };
        let mut late = std::pin::pin!(late);
        let mut has_warned = false;
        loop {
            tokio::select! {
                biased;
                () = &mut work => break,
                () = &mut late, if !has_warned => has_warned = true,
                _ = second.tick(), if terminal => progress(&samples.borrow(), total),
                interrupt = tokio::signal::ctrl_c(), if !stopped => {
                    if interrupt.is_ok() {
                        turns.stop();
                    }
                    stopped = true;
                }
            }
        }
        if terminal {
            redraw("\r\x1b[K");
        }
    }

    pub(super) fn load(&self, name: &str, samples: Samples) -> Load {
        Load {
            name: name.to_owned(),
            clients: self.clients.len(),
            connections: self.connections,
            cpu: cpu_time().saturating_sub(self.cpu),
            wall: self.began.elapsed(),
            samples,
        }
    }

    pub(super) fn show(
        &self,
        shared: &Shared,
        loads: Vec<Load>,
        context: &mut CtlContext,
    ) -> Result<(), Error> {
        let failed =
            loads.iter().any(|load| load.samples.requests == 0 && !load.samples.errors.is_empty());
        let loads = Loads { loads, sample: shared.sample, precise: shared.precise };
        context.show(&self.session.output, &loads)?;
        if failed {
            Err(Error::new("every request failed; the report lists the causes"))
        } else {
            Ok(())
        }
    }
}

fn progress(samples: &Samples, total: u64) {
    let done = samples.requests;
    let rate = samples.seconds.iter().rev().nth(1).map_or(0, |second| second.requests);
    let errors: u64 = samples.errors.values().sum();
    let errors = if errors == 0 { String::new() } else { format!("  {errors} failed") };
    redraw(&format!("\r\x1b[K{done} of {total}  {rate}/s{errors}"));
}

fn cpu_time() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime);
    Duration::new(
        u64::try_from(time.tv_sec).unwrap_or_default(),
        u32::try_from(time.tv_nsec).unwrap_or_default(),
    )
}

/// Runs and reports a benchmark that has one kind of request.
pub(super) fn run_single<F>(
    name: &str,
    shared: &Shared,
    (total, rate): (u64, u64),
    context: &mut CtlContext,
    request: F,
) -> Result<(), Error>
where
    F: AsyncFn(&Client, u64) -> Result<(), client::Error> + 'static,
{
    let harness = Harness::connect(shared, context)?;
    let turns = RequestSchedule::new(total, rate);
    let samples = harness.session.block_on(locally(harness.drive(turns, total, request)));
    let load = harness.load(name, samples);
    harness.show(shared, vec![load], context)
}

/// Writes the progress line. It has control sequences, so it bypasses the escaping of messages.
fn redraw(text: &str) {
    let _ = io::Write::write_all(&mut io::stderr(), text.as_bytes());
}
