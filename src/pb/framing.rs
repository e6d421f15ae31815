//! gRPC message framing.
//!
//! The DATA frames of a gRPC stream carry any number of messages in this layout:
//!
//! ```text
//!  +-----------------------+----------------+---------+
//!  | 0 plain, 1 compressed | length, u32 BE | message |
//!  +-----------------------+----------------+---------+
//! ```

use bytes::{Buf as _, Bytes, BytesMut};

/// The size of the header before each message.
pub(crate) const HEADER_BYTES: usize = 5;

/// Splits the DATA frames of a stream into messages.
///
/// A message inside one chunk is returned without a copy. Memory use depends on the bytes received,
/// so a large declared length alone allocates nothing.
#[derive(Debug, Default)]
pub struct Frames {
    chunk: Bytes,
    /// Used instead of `chunk` once a message spans chunks.
    joined: BytesMut,
}

impl Frames {
    /// Adds the next chunk of the stream.
    pub fn push(&mut self, chunk: Bytes) {
        if self.is_empty() {
            self.chunk = chunk;
            return;
        }
        let need = self.len() + chunk.len();
        if need > self.joined.capacity() {
            // Reserve space for the whole message, but at most four times the bytes received.
            let total = self.head().map_or(need, |(_, size)| size.saturating_add(HEADER_BYTES));
            let capacity = total.clamp(need, need.saturating_mul(4));
            // Reuse the previous message's buffer if nothing else refers to it.
            if !(self.joined.is_empty() && self.joined.try_reclaim(capacity)) {
                let mut joined = BytesMut::with_capacity(capacity);
                joined.extend_from_slice(&self.joined);
                self.joined = joined;
            }
        }
        self.joined.extend_from_slice(&std::mem::take(&mut self.chunk));
        self.joined.extend_from_slice(&chunk);
    }

    fn buffered(&self) -> &[u8] {
        if self.chunk.is_empty() { &self.joined } else { &self.chunk }
    }

    /// Returns the compression flag and length of the next message, once its header has arrived.
    pub(crate) fn head(&self) -> Option<(u8, usize)> {
        let mut head = self.buffered().get(..HEADER_BYTES)?;
        Some((head.get_u8(), head.get_u32() as usize))
    }

    /// Removes and returns the next message without its header, if it is complete.
    pub fn take(&mut self) -> Option<Bytes> {
        let (_, size) = self.head()?;
        if self.len() - HEADER_BYTES < size {
            return None;
        }
        if self.chunk.is_empty() {
            self.joined.advance(HEADER_BYTES);
            Some(self.joined.split_to(size).freeze())
        } else {
            self.chunk.advance(HEADER_BYTES);
            Some(self.chunk.split_to(size))
        }
    }

    /// Returns the number of buffered bytes.
    pub(crate) fn len(&self) -> usize {
        self.buffered().len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.buffered().is_empty()
    }

    /// Returns the number of buffered bytes that were copied because their message spans chunks.
    pub(crate) fn copied(&self) -> usize {
        self.joined.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::BufMut as _;
    use proptest::prelude::*;

    fn framed(messages: &[Vec<u8>]) -> Vec<u8> {
        let mut bytes = Vec::new();
        for message in messages {
            bytes.put_u8(0);
            bytes.put_u32(u32::try_from(message.len()).unwrap());
            bytes.extend_from_slice(message);
        }
        bytes
    }

    proptest! {
        #[test]
        fn messages_are_the_same_for_any_chunking(
            messages in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 0..6),
            chunk_sizes in prop::collection::vec(1usize..30, 1..20),
        ) {
            let bytes = framed(&messages);
            let mut frames = Frames::default();
            let mut out = Vec::new();
            let mut at = 0;
            for chunk_size in chunk_sizes.iter().cycle() {
                if at == bytes.len() { break }
                let end = (at + chunk_size).min(bytes.len());
                frames.push(Bytes::copy_from_slice(&bytes[at..end]));
                at = end;
                while let Some(message) = frames.take() {
                    out.push(message.to_vec());
                }
            }
            prop_assert_eq!(out, messages);
            prop_assert!(frames.is_empty());
            prop_assert_eq!(frames.copied(), 0);
        }

        #[test]
        fn arbitrary_bytes_do_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..64)) {
            let mut frames = Frames::default();
            frames.push(Bytes::from(bytes));
            while frames.take().is_some() {}
        }
    }

    #[test]
    fn header_is_available_before_the_message_is_complete() {
        let mut frames = Frames::default();
        frames.push(Bytes::from_static(&[1, 0, 0]));
        assert_eq!((frames.head(), frames.len(), frames.copied()), (None, 3, 0));
        frames.push(Bytes::from_static(&[0, 11, 7]));
        assert_eq!((frames.head(), frames.len(), frames.copied()), (Some((1, 11)), 6, 6));
        assert_eq!(frames.take(), None);
    }
}
