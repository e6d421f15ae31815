//! What `/proc` shows about a container that runs on this machine. None of it needs root.

use std::fs;
use std::os::unix::fs::MetadataExt as _;

use super::inspect::Inspect;
use crate::base::calendar::Timestamp;
use crate::base::container::{Container, WorkloadState};
use crate::base::os::procfs::{self, Stat, entry, process_age};

/// How far the engine's record of a start can be from the kernel's, in seconds.
const START_TOLERANCE: f64 = 10.0;

impl Container {
    /// Returns the current command line of the main process, which a start script can replace.
    ///
    /// A process is known by its ID and its start time. That of a remote engine is not found.
    pub(crate) fn running_command(&self) -> Option<Vec<String>> {
        let pid = self.inspect.state.pid?;
        let age = Timestamp::now()
            .since(WorkloadState::of_container(&self.inspect).started?)
            .as_secs_f64();
        let is_own = (process_age(pid)? - age).abs() < START_TOLERANCE;
        is_own.then(|| procfs::command_line(pid).unwrap_or_default())
    }
}

/// The main process of a container.
pub(in crate::base::container) struct ContainerProcess(u64);

impl ContainerProcess {
    /// Returns `None` if this machine has no such process, as with a remote engine.
    pub(in crate::base::container) fn of(inspect: &Inspect) -> Option<Self> {
        let pid = inspect.state.pid?;
        let groups = fs::read_to_string(entry(pid, "cgroup")).unwrap_or_default();
        groups.contains(inspect.id.as_ref()?).then_some(Self(pid))
    }

    /// Returns whether the engine's process that started this one is in our network namespace.
    pub(in crate::base::container) fn has_engine_in_our_network(&self) -> bool {
        // Compare the inodes under /proc/PID/net, because each network namespace has its own.
        let network = |pid: &str| Some(fs::metadata(entry(pid, "net/dev")).ok()?.ino());
        let parent = Stat::read(self.0).and_then(|stat| network(&stat.parent.to_string()));
        parent.is_some() && parent == network("self")
    }

    /// Returns whether the process's network has a connection from our port `client`.
    ///
    /// Returns `None` if that network has no socket on `port`, as under a sandboxing runtime.
    pub(in crate::base::container) fn is_connected(&self, port: u16, client: u16) -> Option<bool> {
        let sockets = procfs::tcp_sockets(self.0);
        if sockets.iter().any(|socket| socket.remote.port() == client) {
            return Some(true);
        }
        sockets.iter().any(|socket| socket.local.port() == port).then_some(false)
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn socket_table_shows_a_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let server = listener.local_addr().unwrap();
        let client = TcpStream::connect(server).unwrap();
        let own = ContainerProcess(std::process::id().into());
        let client_port = client.local_addr().unwrap().port();
        // Other tests open sockets, and a read of the table can then skip a line.
        let ask = |port, client| (0..20).filter_map(|_| own.is_connected(port, client)).max();
        assert_eq!(ask(server.port(), client_port), Some(true));
        assert_eq!(ask(server.port(), 1), Some(false));
        assert_eq!(ask(1, 1), None);
    }
}
