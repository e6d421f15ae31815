//! A streaming call on the minimal gRPC client in [`super::wire`].

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use prost::Message;

use super::wire::{GRPC, Sender, framed, request};

/// A bidirectional gRPC stream.
pub(crate) struct Stream {
    pub(crate) requests: h2::SendStream<Bytes>,
    answer: Option<h2::client::ResponseFuture>,
    body: Option<h2::RecvStream>,
    rest: BytesMut,
    /// `grpc-status` and `grpc-message`, after the call has ended.
    pub(crate) end: Option<(String, String)>,
}

impl Stream {
    pub(crate) async fn open(sender: &Sender, method: &str, metadata: &[(&str, &str)]) -> Self {
        let headers: Vec<_> = [GRPC, ("te", "trailers")].iter().chain(metadata).copied().collect();
        let request = request(&format!("/etcdserverpb.{method}"), "POST", &headers);
        let mut sender = sender.clone().ready().await.unwrap();
        let (answer, requests) = sender.send_request(request, false).unwrap();
        Self { requests, answer: Some(answer), body: None, rest: BytesMut::new(), end: None }
    }

    pub(crate) fn send(&mut self, message: &impl Message) {
        self.requests.send_data(framed(message).into(), false).unwrap();
    }

    pub(crate) fn half_close(&mut self) {
        self.requests.send_data(Bytes::new(), true).unwrap();
    }

    /// Returns the next message, or `None` after the call has ended. Panics after a minute.
    pub(crate) async fn next<R: Message + Default>(&mut self) -> Option<R> {
        let next = tokio::time::timeout(Duration::from_secs(60), self.read());
        let message = next.await.expect("an answer within a minute")?;
        Some(R::decode(message).unwrap())
    }

    /// Like [`Stream::next`], but without a timeout. This method is cancel safe.
    pub(crate) async fn next_or_idle<R: Message + Default>(&mut self) -> Option<R> {
        Some(R::decode(self.read().await?).unwrap())
    }

    async fn read(&mut self) -> Option<Bytes> {
        if let Some(answer) = &mut self.answer {
            let (parts, body) = answer.await.unwrap().into_parts();
            self.answer = None;
            self.note_end(&parts.headers);
            self.body = Some(body);
        }
        let body = self.body.as_mut()?;
        loop {
            if self.rest.len() >= 5 {
                let length = u32::from_be_bytes(self.rest[1..5].try_into().unwrap()) as usize;
                if self.rest.len() >= 5 + length {
                    return Some(self.rest.split_to(5 + length).freeze().slice(5..));
                }
            }
            let Some(chunk) = body.data().await else {
                let trailers = body.trailers().await.unwrap().unwrap_or_default();
                self.note_end(&trailers);
                return None;
            };
            let chunk = chunk.unwrap();
            body.flow_control().release_capacity(chunk.len()).unwrap();
            self.rest.extend_from_slice(&chunk);
        }
    }

    fn note_end(&mut self, fields: &http::HeaderMap) {
        let text = |name: &str| fields.get(name).map(|value| value.to_str().unwrap().to_owned());
        if let Some(status) = text("grpc-status") {
            self.end = Some((status, text("grpc-message").unwrap_or_default()));
        }
    }
}
