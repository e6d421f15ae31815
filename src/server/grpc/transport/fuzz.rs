//! Fuzz entry points for the parsers that read untrusted network input.
//!
//! Each function accepts any bytes and panics if an invariant fails. The first byte sets the size
//! of the chunks in which the rest arrives.

use bytes::Bytes;
use futures_util::{FutureExt as _, StreamExt as _, stream};

use super::frame::{Bounds, FrameSource, GrpcEncoding, Messages, Reservation, UnfinishedBytes};
use super::frame_filter::filter_in_chunks;
use crate::server::error::Refused;

const MAX_MESSAGE_BYTES: usize = 1 << 16;

/// Checks that gRPC framing keeps its limits and does not depend on chunk boundaries.
pub(crate) fn grpc_framing(input: &[u8]) {
    let Some((&size, body)) = input.split_first() else { return };
    assert_eq!(read_messages(body, usize::from(size) + 1), read_messages(body, usize::MAX));
}

fn read_messages(body: &[u8], chunk_bytes: usize) -> (Vec<Bytes>, Option<Refused>) {
    let chunks: Vec<_> = body.chunks(chunk_bytes).map(Bytes::copy_from_slice).map(Ok).collect();
    let source = FrameSource::InProcess(stream::iter(chunks).boxed_local());
    let bounds = Bounds { message: MAX_MESSAGE_BYTES, unfinished: usize::MAX };
    let unfinished = UnfinishedBytes::default();
    let mut reader = Messages::new(source, bounds, GrpcEncoding::Gzip, unfinished.clone());
    let mut messages = Vec::new();
    let error = loop {
        match reader.next().now_or_never().expect("the source never waits") {
            Ok(Some(message)) => messages.push(message),
            end => break end.err(),
        }
    };
    drop(reader);
    assert!(messages.iter().all(|message| message.len() <= MAX_MESSAGE_BYTES));
    assert!(Reservation::new(unfinished, 1).resize(1).is_ok(), "the reader leaked its budget");
    (messages, error)
}

/// Checks that the frame filter, with its `:authority` rewriter, adds no bytes and does not depend
/// on chunk boundaries.
pub(crate) fn hpack_rewriter(input: &[u8]) {
    let Some((&size, frames)) = input.split_first() else { return };
    let filtered = filter_in_chunks(frames, usize::from(size) + 1);
    assert_eq!(filtered, filter_in_chunks(frames, usize::MAX));
    // A byte is removed, is unchanged, loses its Huffman flag, or becomes filler.
    let mut rest = frames.iter();
    assert!(filtered.0.iter().all(|new| rest.any(|old| [*old, old & 0x7f, b'x'].contains(new))));
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    proptest! {
        /// Mostly small bytes, so that length fields often fit the input.
        #[test]
        fn invariants_hold(input in vec(prop_oneof![4 => Just(0u8), 2 => 0..9u8, 1 => any::<u8>()], 0..80)) {
            super::grpc_framing(&input);
            super::hpack_rewriter(&input);
        }
    }
}
