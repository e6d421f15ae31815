//! What containers and Pods have in common.

use std::fmt;
use std::fs::File;
use std::io::{self, Write};

use super::runner::join;
use super::{Container, Error, Pod, WorkloadState};

/// A container or a Pod, as its runtime described it.
#[derive(Clone)]
pub(crate) enum Workload {
    Container(Container),
    Pod(Pod),
}

impl Workload {
    pub(crate) fn name(&self) -> &str {
        let (Self::Container(Container { name, .. }) | Self::Pod(Pod { name, .. })) = self;
        name
    }

    /// Returns the unquoted words that select this workload for `ekctl` and `ekutl`.
    pub(crate) fn flags(&self) -> Vec<String> {
        match self {
            Self::Container(container) => vec!["--container".into(), container.name.clone()],
            Self::Pod(Pod { context, namespace, name, .. }) => {
                let context = context.iter().flat_map(|it| ["--kube-context".into(), it.clone()]);
                ["--pod".into(), format!("{namespace}/{name}")].into_iter().chain(context).collect()
            }
        }
    }

    /// Returns [`Workload::flags`] for a shell.
    pub(crate) fn quoted_flags(&self) -> String {
        join(&self.flags())
    }

    pub(crate) fn state(&self) -> WorkloadState {
        match self {
            Self::Container(container) => WorkloadState::of_container(&container.inspect),
            Self::Pod(pod) => WorkloadState::of_pod(&pod.manifest),
        }
    }

    /// Returns the logs that the runtime has kept, oldest first, each with a name.
    pub(crate) fn logs(&self, max_lines: Option<u32>) -> Result<Vec<(String, File)>, Error> {
        let tail = max_lines.map(|lines| lines.to_string());
        match self {
            Self::Container(it) => Ok(vec![(it.name.clone(), it.log(tail.as_deref())?)]),
            Self::Pod(pod) => pod.logs(tail.as_deref()),
        }
    }

    /// Returns the beginning of the running process's log, or nothing if it cannot be read.
    pub(crate) fn log_start(&self) -> Vec<u8> {
        let mut head = Head(Vec::new());
        // Ignore the result, because a full buffer ends the program with an error.
        let _ = match self {
            Self::Container(it) => it.current_log().copy_to(&mut head, true),
            Self::Pod(pod) => pod.current_log().copy_to(&mut head, false),
        };
        head.0
    }

    pub(crate) fn uses_host_network(&self) -> bool {
        match self {
            Self::Container(it) => it.inspect.uses_host_network(),
            Self::Pod(pod) => pod.manifest.spec.host_network,
        }
    }

    /// Lists the other workloads that could be members of the same cluster.
    pub(crate) fn neighbors(&self) -> Result<Vec<Self>, Error> {
        Ok(match self {
            Self::Container(it) => it.neighbors()?.into_iter().map(Self::Container).collect(),
            Self::Pod(pod) => pod.neighbors()?.into_iter().map(Self::Pod).collect(),
        })
    }

    /// Asks the runtime for a new description.
    pub(super) fn refresh(&self) -> Result<Self, Error> {
        match self {
            Self::Container(it) => Container::find_exact(&it.engine, &it.name).map(Self::Container),
            Self::Pod(pod) => pod.refresh().map(Self::Pod),
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Container(container) => write!(f, "container {}", container.name),
            Self::Pod(pod) => write!(f, "Pod {}/{}", pod.namespace, pod.name),
        }
    }
}

impl fmt::Debug for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A sink that fails once it has the start of a log.
struct Head(Vec<u8>);

impl Write for Head {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        const MAX_BYTES: usize = 128 << 10;
        self.0.extend(bytes);
        if self.0.len() < MAX_BYTES {
            Ok(bytes.len())
        } else {
            Err(io::ErrorKind::StorageFull.into())
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
