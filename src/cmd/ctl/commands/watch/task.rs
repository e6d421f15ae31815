//! Follows one watch, and passes its responses to the printer and to the user's command.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::sync::Arc;

use tokio::sync::{Notify, mpsc, oneshot};

use super::WatchTarget;
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::client::{Client, WatchError};
use crate::cmd::ctl::exec;
use crate::cmd::ctl::reader::Reader;
use crate::cmd::output::kv::event_name;
use crate::cmd::output::{warn, write_note};
use crate::ops::analysis::MergedWatch;
use crate::pb::etcdserverpb::{RangeRequest, WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::{Event, event::EventType};

/// A response to print, and the channel that lets its watch continue afterwards.
pub(super) struct Message {
    pub(super) response: Result<WatchResponse, WatchError>,
    pub(super) printed: oneshot::Sender<()>,
}

/// Why a task ended.
pub(super) enum Stop {
    /// The watch ended. The printer has received any error.
    Closed,
    /// `--count` events were delivered.
    Counted,
    /// The user's command failed, which ends the program.
    CommandFailed(String),
    /// The reader of stdout has gone, which ends the program.
    ReaderGone,
}

pub(super) struct Task {
    pub(super) client: Client,
    /// The settings of the watch. `target` has its keys.
    pub(super) request: WatchCreateRequest,
    pub(super) target: WatchTarget,
    pub(super) only: Option<EventType>,
    pub(super) command: Vec<OsString>,
    pub(super) resync: bool,
    pub(super) initial: bool,
    /// The number of events after which the task stops.
    pub(super) remaining: Option<usize>,
    pub(super) sender: mpsc::Sender<Message>,
    /// Notified to request a progress notification.
    pub(super) progress: Arc<Notify>,
    pub(super) reader: Arc<Reader>,
}

impl Task {
    pub(super) async fn run(mut self) -> Stop {
        self.follow().await.err().unwrap_or(Stop::Closed)
    }

    async fn follow(&mut self) -> Result<(), Stop> {
        let mut watcher = if self.initial {
            self.deliver_current().await?
        } else {
            self.watch(self.request.start_revision).await?
        };
        let mut has_warned = false;
        loop {
            let response = tokio::select! {
                response = watcher.next() => response,
                () = self.progress.notified() => {
                    watcher.request_progress();
                    continue;
                }
                // Checking only between events lets the user's command and `--count` finish first.
                () = self.reader.gone() => return Err(Stop::ReaderGone),
            };
            if !watcher.is_ordered() && !has_warned {
                has_warned = true;
                let text =
                    "through a gRPC proxy, the changes of different ranges can be out of order";
                warn(
                    Diagnostic::new(text).hint("for revision order, list a member in --endpoints"),
                );
            }
            match response {
                Ok(None) => return Ok(()),
                Ok(Some(response)) => self.deliver(response).await?,
                Err(WatchError::Compacted { wanted, compacted, .. }) if self.resync => {
                    write_note(format_args!(
                        "revisions {wanted} to {} were compacted; printing the current keys, without the deletions in that gap",
                        compacted - 1
                    ));
                    watcher = self.deliver_current().await?;
                }
                Err(error) if self.resync && error.needs_new_read() => {
                    write_note(format_args!("{error}; printing the current keys"));
                    watcher = self.deliver_current().await?;
                }
                Err(error) => return Err(self.fail(error).await),
            }
        }
    }

    async fn watch(&self, start_revision: i64) -> Result<MergedWatch, Stop> {
        let request = WatchCreateRequest { start_revision, ..self.request.clone() };
        match MergedWatch::start(&self.client, &self.target.watches, &request).await {
            Ok(watcher) => Ok(watcher),
            Err(error) => Err(self.fail(error).await),
        }
    }

    /// Delivers every current key as a put, and watches from that revision.
    async fn deliver_current(&mut self) -> Result<MergedWatch, Stop> {
        let mut revision = 0;
        for range in self.target.reads.clone() {
            revision = self.deliver_range(RangeRequest { revision, ..range }).await?;
        }
        self.watch(revision + 1).await
    }

    /// Returns the revision at which the range was read.
    async fn deliver_range(&mut self, range: RangeRequest) -> Result<i64, Stop> {
        let mut revision = range.revision;
        let client = self.client.clone();
        let mut pages = client.pages(range, None).expect("the range is in ascending key order");
        loop {
            let page = match pages.next().await {
                Ok(Some(page)) => page,
                Ok(None) => return Ok(revision),
                Err(error) => return Err(self.fail(WatchError::Failed(error)).await),
            };
            if revision == 0 {
                revision = page.header.unwrap_or_default().revision;
            }
            let put = |pair| Event { r#type: EventType::Put as i32, kv: Some(pair), prev_kv: None };
            let events: Vec<_> = page.kvs.into_iter().map(put).collect();
            if !events.is_empty() {
                self.deliver(WatchResponse { header: page.header, events, ..Default::default() })
                    .await?;
            }
        }
    }

    /// Prints the selected events of a response, and runs the command for each.
    async fn deliver(&mut self, mut response: WatchResponse) -> Result<(), Stop> {
        if !response.events.is_empty() {
            response.events.retain(|event| self.selects(event));
            // Drop a response without selected events, because it would pass for a progress
            // notification.
            if response.events.is_empty() {
                return Ok(());
            }
        }
        if let Some(remaining) = &mut self.remaining {
            response.events.truncate(*remaining);
            *remaining -= response.events.len();
        }
        let for_command = if self.command.is_empty() { None } else { Some(response.clone()) };
        self.print(Ok(response)).await;
        if let Some(response) = for_command {
            run_command(&self.command, response).await?;
        }
        if self.remaining == Some(0) { Err(Stop::Counted) } else { Ok(()) }
    }

    fn selects(&self, event: &Event) -> bool {
        let key = event.kv.as_ref().map_or(&[][..], |pair| &pair.key[..]);
        self.only.is_none_or(|only| event.r#type() == only)
            && self.target.selector.as_ref().is_none_or(|selector| selector.contains(key))
    }

    async fn fail(&self, error: WatchError) -> Stop {
        self.print(Err(error)).await;
        Stop::Closed
    }

    /// Sends a response to the printer, and waits until it is printed.
    async fn print(&self, response: Result<WatchResponse, WatchError>) {
        let (printed, done) = oneshot::channel();
        if self.sender.send(Message { response, printed }).await.is_ok() {
            // The channel closes only when the program is exiting.
            let _ = done.await;
        }
    }
}

async fn run_command(command: &[OsString], response: WatchResponse) -> Result<(), Stop> {
    let revision = response.header.unwrap_or_default().revision;
    for event in response.events {
        let words = command.to_vec();
        let variables = variables(revision, &event);
        let text = match exec::run_in_background(&words, &variables, false).await {
            Ok(()) => continue,
            Err(ended) => ended.to_string(),
        };
        let words: Vec<_> = command.iter().map(|word| quoted(word.as_bytes())).collect();
        return Err(Stop::CommandFailed(format!("command [{}] error ({text})\n", words.join(" "))));
    }
    Ok(())
}

fn variables(revision: i64, event: &Event) -> [(&'static str, OsString); 4] {
    let pair = event.kv.clone().unwrap_or_default();
    [
        ("ETCD_WATCH_REVISION", revision.to_string().into()),
        ("ETCD_WATCH_EVENT_TYPE", quoted(event_name(event).as_bytes()).into()),
        ("ETCD_WATCH_KEY", quoted(&pair.key).into()),
        ("ETCD_WATCH_VALUE", quoted(&pair.value).into()),
    ]
}
