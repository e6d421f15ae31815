//! The single-threaded runtime on which commands run.

use std::future::poll_fn;
use std::ops::Deref;
use std::pin::{Pin, pin};
use std::rc::Rc;

use tokio::runtime::Runtime;

use crate::cmd::Error;

/// A runtime that abandons its tasks when dropped, so a slow DNS lookup cannot delay the exit.
#[derive(Debug)]
pub(crate) struct CommandRuntime(Option<Runtime>);

impl CommandRuntime {
    /// Like [`Runtime::block_on`], but compiles tokio's scheduler loop once instead of per caller.
    pub(crate) fn block_on<F: Future>(&self, work: F) -> F::Output {
        let mut work = pin!(work);
        let mut output = None;
        self.block_on_dyn(pin!(poll_fn(|cx| work.as_mut().poll(cx).map(|it| output = Some(it)))));
        output.expect("the future has completed")
    }

    fn block_on_dyn(&self, work: Pin<&mut dyn Future<Output = ()>>) {
        Runtime::block_on(self, work);
    }
}

impl Deref for CommandRuntime {
    type Target = Runtime;

    fn deref(&self) -> &Runtime {
        self.0.as_ref().expect("only `drop` takes the runtime")
    }
}

impl Drop for CommandRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

pub(crate) fn runtime() -> Result<Rc<CommandRuntime>, Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime {
        Ok(runtime) => Ok(Rc::new(CommandRuntime(Some(runtime)))),
        Err(error) => Err(Error::new(format!("cannot start the async runtime: {error}"))),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;
    use std::time::Duration;

    #[test]
    fn drop_does_not_wait_for_blocking_tasks() {
        let (start, started) = channel();
        let (release, released) = channel();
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
