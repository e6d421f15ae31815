//! Runs `kubectl port-forward` for one port, and ends it together with this process.
//!
//! kubectl gets its own process group, so that Ctrl-C leaves a command the connection for its
//! cleanup. The group's leader is a watchdog, which kills the group when its stdin closes. That
//! happens however this process ends, and it also covers a `kubectl` that is a wrapper script.

use std::collections::BTreeSet;
use std::io::{self, BufRead as _, BufReader};
use std::os::unix::process::CommandExt as _;
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver, Sender, TryRecvError};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;

use rustix::process::{Pid, Signal, kill_process_group};

use crate::base::container::runner::{Call, Running, Tail};
use crate::base::container::{Error, Pod};

const WATCHDOG: &str = "read -r line; kill -s KILL 0";

static PROCESSES: Mutex<BTreeSet<i32>> = Mutex::new(BTreeSet::new());

/// Returns the IDs of the child processes that serve forwards. None starts while the guard exists.
pub(crate) fn forwarding_processes() -> MutexGuard<'static, BTreeSet<i32>> {
    PROCESSES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A longer line of kubectl is split.
const MAX_LINE_BYTES: u64 = 64 << 10;

/// A forwarded port on 127.0.0.1. Dropping it ends kubectl.
#[derive(Debug)]
pub(in crate::base::container) struct Forward {
    pub(in crate::base::container) port: u16,
    events: Receiver<Event>,
    _group: Option<Group>,
}

enum Event {
    Started(Group),
    Listening(u16),
    Ended(Error),
}

impl Forward {
    pub(in crate::base::container) fn start(pod: &Pod, port: u16) -> Result<Self, Error> {
        let name = format!("pod/{}", pod.name);
        let port = format!(":{port}");
        let call = pod.call(&["port-forward", &name, &port, "--address", "127.0.0.1"]);
        let (sender, events) = mpsc::channel();
        let own_call = call.clone();
        let follow = move || {
            let error = run(&own_call, &sender).unwrap_or_else(|it| own_call.start_failure(&it));
            let _ = sender.send(Event::Ended(error));
        };
        thread::Builder::new().spawn(follow).map_err(|error| call.failure(error))?;
        let mut group = None;
        loop {
            match events.recv_timeout(call.timeout).map_err(|_| call.timed_out(&Tail::default()))? {
                Event::Started(started) => group = Some(started),
                Event::Listening(port) => return Ok(Self { port, events, _group: group }),
                Event::Ended(error) => return Err(error),
            }
        }
    }

    /// kubectl exits after the Pod has refused a connection, and it never reconnects.
    pub(in crate::base::container) fn is_alive(&self) -> bool {
        matches!(self.events.try_recv(), Err(TryRecvError::Empty))
    }
}

/// Starts kubectl and reads its output, which has a line per connection. Returns why it ended.
fn run(call: &Call, events: &Sender<Event>) -> io::Result<Error> {
    let (reader, writer) = io::pipe()?;
    // If nobody waits for the group any more, the failed send drops and kills it.
    let _ = events.send(Event::Started(Group::spawn(call, writer)?));
    let mut tail = Tail::default();
    let mut reader = BufReader::new(reader);
    let next_line = || io::Read::take(&mut reader, MAX_LINE_BYTES).split(b'\n').next();
    for line in std::iter::from_fn(next_line) {
        let line = String::from_utf8_lossy(&line?).into_owned();
        let rest = line.strip_prefix("Forwarding from 127.0.0.1:");
        match rest.and_then(|rest| rest.split(' ').next()?.parse().ok()) {
            Some(port) => _ = events.send(Event::Listening(port)),
            None => tail.push((line + "\n").as_bytes()),
        }
    }
    Ok(call.failure(tail.reason("it exited without a message")))
}

/// The processes of one forward. The first one leads their process group.
#[derive(Debug)]
struct Group(Vec<Running>);

impl Group {
    fn spawn(call: &Call, output: io::PipeWriter) -> io::Result<Self> {
        let mut known = forwarding_processes();
        let mut watchdog = Command::new("/bin/sh");
        watchdog.args(["-c", WATCHDOG]).process_group(0);
        watchdog.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        // In an image without a shell, the parent-death signal has to suffice.
        let mut children = Vec::from_iter(watchdog.spawn().map(Running));
        let mut kubectl = call.command();
        kubectl.process_group(children.first().map_or(0, id));
        children.push(Running(kubectl.stdout(output.try_clone()?).stderr(output).spawn()?));
        known.extend(children.iter().map(id));
        Ok(Self(children))
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        let mut known = forwarding_processes();
        // Kill the group only while its leader runs. Once it is reaped, another process may have
        // its ID.
        if matches!(self.0[0].0.try_wait(), Ok(None)) {
            let _ = kill_process_group(Pid::from_child(&self.0[0].0), Signal::KILL);
        }
        for child in self.0.drain(..) {
            known.remove(&id(&child));
        }
    }
}

fn id(child: &Running) -> i32 {
    child.0.id().cast_signed()
}
