//! Reads a range in chunks, at one revision and with bounded memory.
//!
//! The read starts with `RangeStream`, so a small range costs one round trip. A stream reports its
//! revision last and cannot be resumed without it. A concurrent point read therefore fetches the
//! revision, and a long stream is restarted at that revision.
//!
//! Paged `Range` requests take over if the stream breaks, the server is older than 3.7, or a page
//! size is set. They are slower, because the server counts the remaining keys each time.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use tokio::time::sleep;

use crate::client::{Client, Code, Error, Messages, Pages, next_key};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse, RangeStreamResponse, ResponseHeader};

/// The most to buffer from the first stream. A longer stream is restarted at a fixed revision.
const MAX_BUFFERED_BYTES: usize = 64 << 10;

/// How long to wait for the first stream to end once the revision is known.
const SMALL_RANGE_WAIT: Duration = Duration::from_millis(50);

/// A range that is being read.
pub(crate) struct RangeReader {
    state: State,
    more: bool,
    count: i64,
}

enum State {
    /// The range was small, and these are its remaining chunks.
    Buffered(std::vec::IntoIter<RangeResponse>),
    Streaming(Box<Stream>),
    Paging {
        pages: Box<Pages>,
        /// The number of keys that the stream returned. The first page takes it.
        streamed: Option<i64>,
    },
}

/// A range that is streamed at a revision.
struct Stream {
    /// The header of the point read that fetched the revision.
    header: Option<ResponseHeader>,
    range: RangeRequest,
    messages: Messages<RangeStreamResponse>,
    /// Reads the remaining pages if the stream breaks.
    client: Client,
    last_key: Option<Bytes>,
    streamed: i64,
}

impl RangeReader {
    /// Returns whether `request` can be read in pages, which requires ascending key order.
    pub(crate) fn can_read(request: &RangeRequest) -> bool {
        let in_order = request.sort_order() == SortOrder::None
            || (request.sort_target() == SortTarget::Key
                && request.sort_order() == SortOrder::Ascend);
        // Exclude revision filters, because with them an empty page does not mark the end of the
        // range.
        let filtered = request.min_mod_revision > 0
            || request.max_mod_revision > 0
            || request.min_create_revision > 0
            || request.max_create_revision > 0;
        in_order
            && request.sort_target() == SortTarget::Key
            && !filtered
            && !request.count_only
            && !request.range_end.is_empty()
    }

    /// Starts to read a range that [`RangeReader::can_read`] accepts. A page size disables streaming.
    pub(crate) async fn open(
        client: &Client,
        request: RangeRequest,
        page_size: Option<i64>,
    ) -> Result<Self, Error> {
        let request = RangeRequest { limit: request.limit.max(0), ..request };
        let state = match page_size {
            None => State::streaming(client, request).await?,
            Some(_) => State::paging(client, request, page_size, 0),
        };
        Ok(Self { state, more: false, count: 0 })
    }

    /// Returns the next chunk. The first chunk has the header of the whole response.
    pub(crate) async fn next(&mut self) -> Result<Option<RangeResponse>, Error> {
        let chunk = loop {
            match &mut self.state {
                State::Buffered(chunks) => break chunks.next(),
                State::Streaming(stream) => match stream.next().await {
                    Ok(chunk) => break chunk,
                    Err(_) => self.state = stream.remainder(),
                },
                State::Paging { pages, streamed } => {
                    let Some(page) = pages.next().await? else { return Ok(None) };
                    // Only the first page counts all the remaining keys.
                    let count = streamed.take().map_or(self.count, |keys| keys + page.count);
                    break Some(RangeResponse { count, ..page });
                }
            }
        };
        if let Some(chunk) = &chunk {
            self.more = chunk.more;
            self.count = chunk.count;
        }
        Ok(chunk)
    }

    /// Returns whether the limit left out keys. The value is final after the last chunk.
    pub(crate) fn more(&self) -> bool {
        self.more
    }

    /// Returns the number of keys in the range. The value is final after the last chunk.
    pub(crate) fn count(&self) -> i64 {
        self.count
    }

    /// After an error, returns the key and the revision from which another read can continue.
    pub(crate) fn position(&self) -> Option<(&[u8], i64)> {
        match &self.state {
            State::Paging { pages, .. } => {
                let (key, revision) = pages.position();
                Some((key, revision))
            }
            State::Buffered(_) | State::Streaming(_) => None,
        }
    }
}

impl State {
    fn paging(client: &Client, range: RangeRequest, size: Option<i64>, streamed: i64) -> Self {
        let pages = client.pages(range, size).expect("the range is in ascending key order");
        Self::Paging { pages: Box::new(pages), streamed: Some(streamed) }
    }

    async fn streaming(client: &Client, request: RangeRequest) -> Result<Self, Error> {
        let mut messages = client.range_stream(&request);
        let point = RangeRequest { range_end: Bytes::new(), keys_only: true, ..request.clone() };
        let mut point = pin!(client.range_with_member(&point));
        let mut point_result = None;
        let mut chunks = Vec::new();
        let whole = {
            let mut reading = pin!(read_to_end(&mut messages, &mut chunks));
            loop {
                tokio::select! {
                    answer = &mut point, if point_result.is_none() => point_result = Some(answer),
                    whole = &mut reading => break whole,
                    () = sleep(SMALL_RANGE_WAIT), if point_result.is_some() => break Ok(false),
                }
            }
        };
        match whole {
            Ok(true) => {
                chunks[0].header = chunks.last().and_then(|last| last.header);
                return Ok(Self::Buffered(chunks.into_iter()));
            }
            Ok(false) => {}
            // The server or a proxy rejected the stream. Pages either work or give a clearer error.
            Err(error) if error.status().is_some() && !is_transient(error.code()) => {
                return Ok(Self::paging(client, request, None, 0));
            }
            Err(error) => return Err(error),
        }
        // Cancel the first stream on the server.
        drop(messages);
        let (RangeResponse { header, .. }, member) = match point_result {
            Some(point_result) => point_result?,
            None => point.await?,
        };
        let revision = match request.revision {
            0 => header.unwrap_or_default().revision,
            revision => revision,
        };
        let range = RangeRequest { revision, ..request };
        // This member already has the revision, so a serializable read is enough.
        let messages = member.range_stream(&RangeRequest { serializable: true, ..range.clone() });
        let client = if range.serializable { member } else { client.clone() };
        let stream = Stream { header, range, messages, client, last_key: None, streamed: 0 };
        Ok(Self::Streaming(Box::new(stream)))
    }
}

impl Stream {
    async fn next(&mut self) -> Result<Option<RangeResponse>, Error> {
        while let Some(message) = self.messages.next().await? {
            let Some(chunk) = message.range_response else { continue };
            self.streamed += i64::try_from(chunk.kvs.len()).unwrap_or(i64::MAX);
            if let Some(pair) = chunk.kvs.last() {
                // Copy the key, so that the chunk's buffer can be reused.
                self.last_key = Some(Bytes::copy_from_slice(&pair.key));
            }
            return Ok(Some(RangeResponse { header: self.header, ..chunk }));
        }
        Ok(None)
    }

    /// Continues a broken stream with paged requests, after its last key.
    fn remainder(&self) -> State {
        let limit = match self.range.limit {
            0 => 0,
            limit if self.streamed < limit => limit - self.streamed,
            _ => return State::Buffered(Vec::new().into_iter()),
        };
        let key = self.last_key.as_ref().map_or(self.range.key.clone(), |last| next_key(last));
        let rest = RangeRequest { key, limit, ..self.range.clone() };
        State::paging(&self.client, rest, None, self.streamed)
    }
}

fn is_transient(code: Code) -> bool {
    matches!(code, Code::Unavailable | Code::DeadlineExceeded)
}

/// Reads a stream up to its last chunk, which has the header. Returns `false` if the stream breaks
/// or exceeds [`MAX_BUFFERED_BYTES`]. Fails only if no chunk arrived.
async fn read_to_end(
    messages: &mut Messages<RangeStreamResponse>,
    chunks: &mut Vec<RangeResponse>,
) -> Result<bool, Error> {
    let mut kept = 0;
    while chunks.last().is_none_or(|chunk| chunk.header.is_none()) {
        match messages.next().await {
            Ok(Some(RangeStreamResponse { range_response: Some(chunk) }))
                if kept < MAX_BUFFERED_BYTES =>
            {
                kept += chunk.encoded_len();
                chunks.push(chunk);
            }
            Err(error) if chunks.is_empty() => return Err(error),
            _ => return Ok(false),
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ranges_in_key_order_are_paged() {
        let range =
            RangeRequest { key: "a".into(), range_end: "b".into(), ..RangeRequest::default() };
        assert!(RangeReader::can_read(&range));
        assert!(RangeReader::can_read(&RangeRequest {
            limit: 5,
            keys_only: true,
            ..range.clone()
        }));
        for other in [
            RangeRequest { range_end: Bytes::new(), ..range.clone() },
            RangeRequest { count_only: true, ..range.clone() },
            RangeRequest { sort_order: SortOrder::Descend as i32, ..range.clone() },
            RangeRequest { sort_target: SortTarget::Mod as i32, ..range.clone() },
            RangeRequest { min_mod_revision: 1, ..range },
        ] {
            assert!(!RangeReader::can_read(&other), "{other:?}");
        }
    }
}
