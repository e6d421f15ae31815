//! Checks the SHA-256 that a server appends to a snapshot.

use super::save::SaveError;
use crate::base::sha256::Sha256;
use crate::format::bolt::trailer;

/// Hashes all but the last 32 bytes of a stream.
#[derive(Default)]
pub(crate) struct Verifier {
    hash: Sha256,
    tail: Vec<u8>,
    pub(super) bytes: u64,
}

impl Verifier {
    pub(crate) fn update(&mut self, chunk: &[u8]) {
        self.bytes += chunk.len() as u64;
        self.tail.extend_from_slice(chunk);
        let ready = self.tail.len().saturating_sub(trailer::LENGTH as usize);
        self.hash.update(&self.tail[..ready]);
        self.tail.drain(..ready);
    }

    /// Returns the last 32 bytes so far.
    pub(crate) fn trailer(&self) -> &[u8] {
        &self.tail
    }

    /// Returns the length of the stream if it ends with the right hash.
    pub(crate) fn finish(self) -> Result<u64, SaveError> {
        let Self { hash, tail, bytes } = self;
        if trailer::offset(bytes).is_none() {
            return Err(SaveError::NoDigest { bytes });
        }
        let (said, found) = (hex::encode(tail), hex::encode(hash.finalize()));
        if said == found { Ok(bytes) } else { Err(SaveError::WrongDigest { said, found, bytes }) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_is_checked_at_any_chunk_size() {
        let good = [&[7; 1024][..], &Sha256::digest([7; 1024])].concat();
        let changed = [&[8], &good[1..]].concat();
        for size in [1, 31, 32, 33, 500, 2000] {
            let verify = |stream: &[u8]| {
                let mut verifier = Verifier::default();
                stream.chunks(size).for_each(|chunk| verifier.update(chunk));
                verifier.finish()
            };
            assert_eq!(verify(&good).unwrap(), 1056);
            assert!(matches!(verify(&changed), Err(SaveError::WrongDigest { .. })));
            assert!(matches!(verify(&good[1..]), Err(SaveError::NoDigest { bytes: 1055 })));
            assert!(matches!(verify(b"x"), Err(SaveError::NoDigest { bytes: 1 })));
        }
    }
}
