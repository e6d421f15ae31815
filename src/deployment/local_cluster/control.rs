//! The control socket. A connection carries one request and one reply, each as a line of JSON.

use std::fs;
use std::io::{self, BufRead as _, Write as _};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};

use super::actions::Action;
use super::directory::ClusterDirectory;
use super::error::Error;
use super::status::Status;
use super::supervisor::Supervisor;

/// The link to the socket in the cluster's directory. The socket itself is elsewhere, because its
/// path may have only about 100 bytes.
pub(super) const LINK: &str = "cluster.sock";
const MAX_REQUEST_BYTES: u64 = 1 << 20;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) action: Action,
    /// A name or `leader`. `None` selects every member with the fault that the action ends.
    pub(crate) member: Option<String>,
    /// Whether to reply only after the other members have reacted.
    pub(crate) wait: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Reply {
    /// The members that the request selected.
    pub(crate) affected: Vec<String>,
    #[serde(flatten)]
    pub(crate) status: Status,
}

#[derive(Debug, Serialize, Deserialize)]
struct Failure {
    message: String,
    hint: Option<String>,
}

/// A bound control socket. Requests queue up until the cluster is ready.
#[derive(Debug)]
pub(crate) struct ControlSocket {
    listener: UnixListener,
    link: PathBuf,
}

impl ControlSocket {
    /// Listens at `path`, and links to it from the cluster's directory.
    ///
    /// A second link, next to the socket, names the directory that the socket belongs to.
    pub(crate) fn bind(path: &Path, directory: &ClusterDirectory) -> Result<Self, Error> {
        let link = directory.root.join(LINK);
        // Remove the link that a killed run left behind.
        if link.is_symlink() {
            fs::remove_file(&link).map_err(Error::at(&link))?;
        }
        fs::create_dir(path).map_err(Error::at(path))?;
        let socket = path.join("socket");
        std::os::unix::fs::symlink(&directory.root, path.join("cluster"))
            .map_err(Error::at(path))?;
        let listener = UnixListener::bind(&socket).map_err(Error::at(&socket))?;
        listener.set_nonblocking(true).map_err(Error::at(&socket))?;
        std::os::unix::fs::symlink(&socket, &link).map_err(Error::at(&link))?;
        Ok(Self { listener, link })
    }
}

impl Drop for ControlSocket {
    fn drop(&mut self) {
        // A leftover link is harmless.
        let _ = fs::remove_file(&self.link);
    }
}

/// Answers control commands until the future is dropped.
pub(super) async fn serve(socket: ControlSocket, supervisor: Arc<Supervisor>) {
    loop {
        // On an error, the process may be out of file descriptors. The members must keep running.
        if accept(&socket, &supervisor).await.is_err() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

async fn accept(socket: &ControlSocket, supervisor: &Arc<Supervisor>) -> io::Result<()> {
    let listener = tokio::net::UnixListener::from_std(socket.listener.try_clone()?)?;
    loop {
        let (stream, _) = listener.accept().await?;
        tokio::spawn(answer(stream, Arc::clone(supervisor)));
    }
}

async fn answer(mut stream: tokio::net::UnixStream, supervisor: Arc<Supervisor>) -> io::Result<()> {
    let mut line = String::new();
    BufReader::new((&mut stream).take(MAX_REQUEST_BYTES)).read_line(&mut line).await?;
    let reply = match serde_json::from_str(&line) {
        Ok(request) => {
            let outcome = supervisor.handle(request).await;
            outcome.map_err(|error| Failure { message: error.to_string(), hint: error.hint() })
        }
        Err(error) => Err(Failure {
            message: format!("the cluster cannot read the request: {error}"),
            hint: Some("use the same ekd that started the cluster".to_owned()),
        }),
    };
    stream.write_all((serde_json::to_string(&reply)? + "\n").as_bytes()).await
}

/// A connection to a running cluster.
#[derive(Debug)]
pub(crate) struct ControlConnection {
    stream: UnixStream,
    pub(super) root: PathBuf,
}

impl ControlConnection {
    /// Connects to the cluster that runs in the directory `root`.
    pub(crate) fn to_directory(root: &Path) -> Result<Self, Error> {
        let socket = match fs::read_link(root.join(LINK)) {
            Ok(socket) => socket,
            Err(error) if is_absent(&error) => return Err(Error::NoClusterIn(root.to_owned())),
            Err(error) => return Err(Error::at(root)(error)),
        };
        let connection = Self::to_entry(socket.parent().unwrap_or(&socket))?;
        // Compare the directories, because a copy of a cluster's directory still links to the
        // original's socket.
        let is_same = |found: &Self| fs::canonicalize(root).is_ok_and(|root| root == found.root);
        connection.filter(is_same).ok_or_else(|| Error::NoClusterIn(root.to_owned()))
    }

    /// Connects to an entry of the registry. Returns `None` if its cluster has ended.
    pub(super) fn to_entry(entry: &Path) -> Result<Option<Self>, Error> {
        let connect = || {
            let stream = UnixStream::connect(entry.join("socket"))?;
            Ok(Self { stream, root: fs::read_link(entry.join("cluster"))? })
        };
        match connect() {
            Ok(connection) => Ok(Some(connection)),
            Err(error) if is_absent(&error) => Ok(None),
            Err(error) => Err(Error::at(entry)(error)),
        }
    }

    /// Reads the names of the members from the cluster's directory, so no member has to answer.
    pub(crate) fn member_names(&self) -> Result<Vec<String>, Error> {
        let members = super::directory::read_layout(&self.root)?.map(|layout| layout.members);
        Ok(members.into_iter().flatten().map(|seat| seat.name).collect())
    }

    /// Sends the request, and waits until the cluster has carried it out.
    pub(crate) fn send(self, request: &Request) -> Result<Reply, Error> {
        let text = serde_json::to_string(request).map_err(io::Error::from);
        let text = text.map_err(Error::system("encode the request"))? + "\n";
        let mut line = String::new();
        (&self.stream)
            .write_all(text.as_bytes())
            .and_then(|()| io::BufReader::new(&self.stream).read_line(&mut line))
            .ok()
            .filter(|length| *length > 0)
            .ok_or(Error::NoReply)?;
        let reply: Result<Reply, Failure> = serde_json::from_str(&line)
            .map_err(|error| Error::system("read the cluster's reply")(error.into()))?;
        reply.map_err(|Failure { message, hint }| Error::Rendered { message, hint })
    }
}

fn is_absent(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionRefused, NotADirectory, NotFound};
    matches!(error.kind(), NotFound | ConnectionRefused | NotADirectory)
}
