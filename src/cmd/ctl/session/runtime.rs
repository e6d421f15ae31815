//! The single-threaded runtime on which commands run.

use std::ops::Deref;
use std::rc::Rc;

use tokio::runtime::Runtime;

use crate::cmd::ctl::failure::Failure;

/// A runtime that abandons its tasks when dropped, so a slow DNS lookup cannot delay the exit.
#[derive(Debug)]
pub(crate) struct CommandRuntime(Option<Runtime>);

impl Deref for CommandRuntime {
    type Target = Runtime;

    fn deref(&self) -> &Runtime {
        self.0.as_ref().expect("it is there until it is dropped")
    }
}

impl Drop for CommandRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

pub(crate) fn runtime() -> Result<Rc<CommandRuntime>, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime {
        Ok(runtime) => Ok(Rc::new(CommandRuntime(Some(runtime)))),
        Err(error) => Err(Failure::error(format!("cannot start the async runtime: {error}"))),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;
    use std::time::Duration;

    #[test]
    fn drop_does_not_wait_for_blocking_tasks() {
        let ((start, started), (release, released)) = (channel(), channel());
        let runtime = super::runtime().unwrap();
        runtime.spawn_blocking(move || {
            start.send(()).unwrap();
            released.recv_timeout(Duration::from_secs(30))
        });
        started.recv().unwrap();
        drop(runtime);
        assert!(release.send(()).is_ok(), "the task ended before the drop returned");
    }
}
