//! Prints a range as it arrives, at one revision and with bounded memory.
//!
//! The read starts with `RangeStream`, so a small range costs one round trip. A stream reports its
//! revision last and cannot be resumed without it. A concurrent point read therefore fetches the
//! revision, and a long stream is restarted at that revision.
//!
//! Paged `Range` requests take over if the stream breaks, the server is older than 3.7, or
//! `--page-size` is set. They are slower, because the server counts the remaining keys each time.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use tokio::time::sleep;

use crate::client::{self, Client, Code, Messages, next_key};
use crate::cmd::compat::go_flags::quoted;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::{Look, RangeWriter};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse, RangeStreamResponse, ResponseHeader};

/// The most to buffer from the first stream. A longer stream is restarted at a fixed revision.
const MAX_BUFFERED_BYTES: usize = 64 << 10;

/// How long to wait for the first stream to end once the revision is known.
const SMALL_RANGE_WAIT: Duration = Duration::from_millis(50);

/// Returns whether `request` can be read in pages, which requires ascending key order.
pub(crate) fn can_page(request: &RangeRequest) -> bool {
    let in_order = request.sort_order() == SortOrder::None
        || (request.sort_target() == SortTarget::Key && request.sort_order() == SortOrder::Ascend);
    // With a revision filter, an empty page does not mark the end of the range.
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

/// The response fields that are printed after the pairs.
#[derive(Clone, Copy, Debug, Default)]
struct End {
    more: bool,
    count: i64,
}

/// Prints pairs as they arrive.
struct PagePrinter<'a> {
    look: Look,
    session: &'a Session,
    context: &'a mut Context,
    /// Created when the first page arrives.
    writer: Option<RangeWriter>,
    has_keys: bool,
}

impl PagePrinter<'_> {
    /// Prints a page. Only the first call uses `header`.
    fn pairs(
        &mut self,
        header: Option<&ResponseHeader>,
        page: &RangeResponse,
    ) -> Result<(), Failure> {
        self.has_keys |= !page.kvs.is_empty();
        let out = &mut self.context.out;
        let writer = match &mut self.writer {
            Some(writer) => writer,
            None => self.writer.insert(RangeWriter::begin(self.look, header, out)?),
        };
        match &self.context.kubernetes {
            Some(printer) => page.kvs.iter().try_for_each(|pair| printer.write_pair(pair, out))?,
            None => writer.pairs(&page.kvs, out)?,
        }
        Ok(())
    }

    fn end(self, end: End) -> Result<(), Failure> {
        let out = &mut self.context.out;
        let writer = match self.writer {
            Some(writer) => writer,
            None => RangeWriter::begin(self.look, None, out)?,
        };
        Ok(writer.end(end.more, end.count, out)?)
    }
}

/// Prints the range. Returns whether it has a key.
pub(crate) async fn show(
    request: RangeRequest,
    page_size: u64,
    look: Look,
    client: &Client,
    session: &Session,
    context: &mut Context,
) -> Result<bool, Failure> {
    let request = RangeRequest { limit: request.limit.max(0), ..request };
    let mut shown = PagePrinter { look, session, context, writer: None, has_keys: false };
    // An explicit page size disables streaming.
    let page_size = i64::try_from(page_size).ok().filter(|size| *size > 0);
    let begun = match page_size {
        None => StreamStart::of(&request, client).await,
        Some(_) => Ok(StreamStart::Refused),
    };
    let end = match session.call("KV/RangeStream", std::future::ready(begun)).await? {
        StreamStart::Whole(chunks) => {
            let last = chunks.last().cloned().unwrap_or_default();
            for chunk in &chunks {
                shown.pairs(last.header.as_ref(), chunk)?;
            }
            End { more: last.more, count: last.count }
        }
        StreamStart::Pinned(stream) => stream.show(&mut shown).await?,
        StreamStart::Refused => pages(request, page_size, client, &mut shown).await?,
    };
    let has_keys = shown.has_keys;
    shown.end(end).map(|()| has_keys)
}

/// The outcome of the first attempt to stream a range.
enum StreamStart {
    /// The range was small, and these are all of its chunks.
    Whole(Vec<RangeResponse>),
    /// The stream was restarted at a fixed revision.
    Pinned(Box<Stream>),
    /// The server or a proxy rejected the stream. Paged requests either work or give a clearer
    /// error.
    Refused,
}

impl StreamStart {
    async fn of(request: &RangeRequest, client: &Client) -> Result<Self, client::Error> {
        let mut messages = client.range_stream(request);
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
            Ok(true) => return Ok(Self::Whole(chunks)),
            Ok(false) => {}
            Err(error) if error.status().is_some() && !is_transient(error.code()) => {
                return Ok(Self::Refused);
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
        let range = RangeRequest { revision, ..request.clone() };
        // This member already has the revision, so a serializable read is enough.
        let messages = member.range_stream(&RangeRequest { serializable: true, ..range.clone() });
        let client = if request.serializable { member } else { client.clone() };
        Ok(Self::Pinned(Box::new(Stream { header, range, messages, client })))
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
) -> Result<bool, client::Error> {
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

/// A range that is streamed at a revision.
struct Stream {
    /// The header of the point read that fetched the revision.
    header: Option<ResponseHeader>,
    range: RangeRequest,
    messages: Messages<RangeStreamResponse>,
    /// Reads the remaining pages if the stream breaks.
    client: Client,
}

impl Stream {
    async fn show(mut self, shown: &mut PagePrinter<'_>) -> Result<End, Failure> {
        let mut end = End::default();
        let mut last: Option<Bytes> = None;
        let mut taken = 0;
        loop {
            match self.messages.next().await {
                Ok(None) => return Ok(end),
                Ok(Some(message)) => {
                    let Some(chunk) = message.range_response else { continue };
                    shown.pairs(self.header.as_ref(), &chunk)?;
                    taken += i64::try_from(chunk.kvs.len()).unwrap_or(i64::MAX);
                    // Only the last chunk's values are final.
                    end = End { more: chunk.more, count: chunk.count };
                    // Copy the key, so that the chunk's buffer can be reused.
                    last = chunk.kvs.last().map(|pair| pair.key.to_vec().into()).or(last);
                }
                // Continue with paged requests after the last key.
                Err(_) => {
                    let limit = self.range.limit;
                    if limit > 0 && taken >= limit {
                        return Ok(end);
                    }
                    let limit = if limit > 0 { limit - taken } else { 0 };
                    let key = last.map_or(self.range.key.clone(), |last| next_key(&last));
                    let rest = RangeRequest { key, limit, ..self.range };
                    let end = pages(rest, None, &self.client, shown).await?;
                    return Ok(End { count: taken + end.count, ..end });
                }
            }
        }
    }
}

async fn pages(
    range: RangeRequest,
    page_size: Option<i64>,
    client: &Client,
    shown: &mut PagePrinter<'_>,
) -> Result<End, Failure> {
    let mut pages = client.pages(range, page_size).expect("the range is in ascending key order");
    let mut end = End::default();
    let mut first = true;
    loop {
        let page = match pages.next().await {
            Ok(Some(page)) => page,
            Ok(None) => return Ok(end),
            Err(error) => {
                let compacted = error.is_text("mvcc: required revision has been compacted");
                let failed = shown.session.call("KV/Range", std::future::ready(Err(error))).await;
                return match failed {
                    Err(failure) if shown.writer.is_some() => {
                        let (key, revision) = pages.position();
                        Err(failure
                            .map_message(|text| with_resume_hint(&text, compacted, key, revision)))
                    }
                    failed => failed,
                };
            }
        };
        shown.pairs(page.header.as_ref(), &page)?;
        // Only the first page counts the whole range.
        end = End { more: page.more, count: if first { page.count } else { end.count } };
        first = false;
    }
}

/// Adds to an error that interrupted the output how to read the rest.
fn with_resume_hint(text: &str, compacted: bool, key: &[u8], revision: i64) -> String {
    // The usual hint about the current revision does not help here.
    let text = if compacted { text.split('\n').next().unwrap_or_default() } else { text };
    let advice = if compacted {
        format!("revision {revision} was compacted during the read, so retry with --no-paging")
    } else {
        format!("to continue, read from key {} with --rev {revision}", quoted(key))
    };
    format!("{text}\nhint: the output is incomplete; {advice}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ranges_in_key_order_are_paged() {
        let range =
            RangeRequest { key: "a".into(), range_end: "b".into(), ..RangeRequest::default() };
        assert!(can_page(&range));
        assert!(can_page(&RangeRequest { limit: 5, keys_only: true, ..range.clone() }));
        for other in [
            RangeRequest { range_end: Bytes::new(), ..range.clone() },
            RangeRequest { count_only: true, ..range.clone() },
            RangeRequest { sort_order: SortOrder::Descend as i32, ..range.clone() },
            RangeRequest { sort_target: SortTarget::Mod as i32, ..range.clone() },
            RangeRequest { min_mod_revision: 1, ..range },
        ] {
            assert!(!can_page(&other), "{other:?}");
        }
    }
}
