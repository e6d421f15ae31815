//! Notices that the reader of stdout has gone, without writing to it.

use std::os::fd::AsFd;
use std::os::unix::fs::FileTypeExt as _;
use std::path::Path;
use std::{fs, io};

use tokio::io::Interest;
use tokio::net::unix::pipe::Sender;

/// The other end of stdout. It is `None` for a named pipe, and if stdout cannot be polled.
pub(super) struct Reader(Option<Sender>);

impl Reader {
    /// Must be called inside the runtime.
    pub(super) fn of_stdout() -> Self {
        // Do not monitor a named pipe, because it can get another reader before the next event.
        // Other pipes have no path.
        if fs::read_link("/dev/fd/1").is_ok_and(|path| is_named_pipe(&path)) {
            return Self(None);
        }
        // The checked constructor would make stdout nonblocking, also for the user's command.
        Self(
            io::stdout()
                .as_fd()
                .try_clone_to_owned()
                .and_then(Sender::from_owned_fd_unchecked)
                .ok(),
        )
    }

    /// Completes when the next write would fail. This method is cancel safe.
    pub(super) async fn gone(&self) {
        while let Some(stdout) = &self.0
            && let Ok(ready) = stdout.ready(Interest::WRITABLE).await
        {
            if ready.is_write_closed() {
                return;
            }
            // This clears the readiness, so that the next wait lasts until the pipe changes.
            let _ = stdout.try_io(|| Err::<(), _>(io::ErrorKind::WouldBlock.into()));
        }
        std::future::pending().await
    }
}

fn is_named_pipe(path: &Path) -> bool {
    path.is_absolute() && path.metadata().is_ok_and(|it| it.file_type().is_fifo())
}
