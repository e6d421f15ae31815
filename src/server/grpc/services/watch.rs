//! The `etcdserverpb.Watch` service, which connects each stream to its runtime's watch hub.

use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::{BufMut as _, BytesMut};
use tokio::time::{Instant, Sleep, sleep_until};

use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchRequest};
use crate::pb::framing::HEADER_BYTES;
use crate::server::error::Refused;
use crate::server::grpc::transport::slices::FRAME_BYTES;
use crate::server::grpc::{HandlerReply, Incoming, MethodTable, Outgoing, ReplyQueue, ServerCall};
use crate::server::net::context::Local;
use crate::server::watch::{StreamId, WatchReply};

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table.bidi("/etcdserverpb.Watch/Watch", watch)
}

impl HandlerReply for WatchReply {
    fn append(&self, out: &mut BytesMut) {
        append_start(self, out, 0);
    }

    /// Shares the end of a large event with its other watchers. A shared buffer starts a new HTTP/2
    /// frame, which costs more than copying less than a frame. Only whole frames are therefore shared.
    fn enqueue(&self, queue: &mut ReplyQueue) {
        let Some(event) = self.last_event().filter(|event| event.len() >= FRAME_BYTES) else {
            return self.append(queue.tail());
        };
        let shared = event.slice(event.len() % FRAME_BYTES..);
        append_start(self, queue.tail(), shared.len());
        queue.push_shared(shared);
    }
}

/// Appends the gRPC frame of a response, except for the last `omitted` bytes of its last event.
fn append_start(response: &WatchReply, out: &mut BytesMut, omitted: usize) {
    let length = response.encoded_len();
    out.reserve(HEADER_BYTES + length - omitted);
    out.put_u8(0);
    out.put_u32(u32::try_from(length).expect("a watch response is smaller than 4 GiB"));
    response.encode_start(out, omitted);
}

/// A stream stops encoding responses once this many bytes wait to be sent. A small value limits the
/// memory that a stalled client uses. HTTP/2 splits larger writes into frames of this size anyway.
const MAX_SEND_BYTES: usize = 16 << 10;

/// The number of requests to handle before yielding to other tasks.
const MAX_REQUESTS_PER_POLL: usize = 256;

/// Closes the hub's stream when the call ends.
struct StreamGuard {
    local: Rc<Local>,
    stream: StreamId,
}

impl Drop for StreamGuard {
    fn drop(&mut self) {
        self.local.watching.close(self.stream);
    }
}

async fn watch(
    local: Rc<Local>,
    call: ServerCall,
    requests: Incoming<WatchRequest>,
    out: Outgoing<WatchReply>,
) -> Result<(), Refused> {
    let guard = StreamGuard { stream: local.watching.open(), local: Rc::clone(&local) };
    let interval = local.watching.interval();
    let next = Instant::now() + interval;
    let work = WatchStream {
        call: &call,
        requests,
        requests_open: true,
        paused: false,
        out,
        guard,
        interval,
        notify: Box::pin(sleep_until(next)),
    };
    local.unless_leaderless(&call, work).await
}

/// Requires read permission on the watched range. As in etcd, only creation is checked.
fn authorize(local: &Local, call: &ServerCall, create: &WatchCreateRequest) -> Result<(), Refused> {
    let key: &[u8] = if create.key.is_empty() { &[0] } else { &create.key };
    local.node.caller(call)?.check_read(key, &create.range_end)
}

struct WatchStream<'c> {
    call: &'c ServerCall,
    requests: Incoming<WatchRequest>,
    /// False once the client has closed its sending side. Events continue after that.
    requests_open: bool,
    /// Whether reading is paused until the client reads the queued replies.
    paused: bool,
    out: Outgoing<WatchReply>,
    guard: StreamGuard,
    interval: Duration,
    notify: Pin<Box<Sleep>>,
}

impl Future for WatchStream<'_> {
    type Output = Result<(), Refused>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let this = self.get_mut();
        if let Err(refused) = this.read_requests(cx) {
            return Poll::Ready(Err(refused));
        }
        while this.notify.as_mut().poll(cx).is_ready() {
            let stream = this.guard.stream;
            let next = Instant::now() + this.interval;
            this.guard.local.watching.hub().notify(stream);
            this.notify.as_mut().reset(next);
        }
        this.send_responses(cx)
    }
}

impl WatchStream<'_> {
    fn read_requests(&mut self, cx: &mut Context<'_>) -> Result<(), Refused> {
        let local = &self.guard.local;
        let stream = self.guard.stream;
        for _ in 0..MAX_REQUESTS_PER_POLL {
            // Backpressure keeps a client that never reads from queuing unlimited replies.
            self.paused = !local.watching.hub().takes_requests(stream);
            if !self.requests_open || self.paused {
                return Ok(());
            }
            let request = match self.requests.poll_next(cx) {
                Poll::Pending => return Ok(()),
                Poll::Ready(request) => request?,
            };
            let Some(request) = request else {
                self.requests_open = false;
                return Ok(());
            };
            let view = local.node.view();
            let mut hub = local.watching.hub();
            match &request.request_union {
                Some(RequestUnion::CreateRequest(create)) => {
                    match authorize(local, self.call, create) {
                        Ok(()) => hub.create(stream, create, &view),
                        // Keep this format, because clients match it to decide whether to log in
                        // again.
                        Err(Refused { code, text }) => {
                            hub.refuse(
                                stream,
                                format!("rpc error: code = {code} desc = {text}"),
                                &view,
                            );
                        }
                    }
                }
                Some(RequestUnion::CancelRequest(cancel)) => {
                    hub.cancel(stream, cancel.watch_id, &view);
                }
                Some(RequestUnion::ProgressRequest(_)) => hub.progress(stream, &view),
                // etcd ignores unknown request types.
                None => {}
            }
        }
        cx.waker().wake_by_ref();
        Ok(())
    }

    /// Moves responses from the hub to the client while the send buffer has room.
    fn send_responses(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Refused>> {
        let local = &self.guard.local;
        let stream = self.guard.stream;
        let mut hub = local.watching.hub();
        let outcome = loop {
            let sent = match self.out.poll_below(MAX_SEND_BYTES, cx) {
                Poll::Pending => break Poll::Pending,
                Poll::Ready(Err(closed)) => Err(closed),
                Poll::Ready(Ok(())) => match hub.next(stream, cx.waker()) {
                    None => break Poll::Pending,
                    Some(response) => self.out.push(&response),
                },
            };
            if sent.is_err() {
                break Poll::Ready(Ok(()));
            }
        };
        if self.paused && hub.takes_requests(stream) {
            cx.waker().wake_by_ref();
        }
        outcome
    }
}
