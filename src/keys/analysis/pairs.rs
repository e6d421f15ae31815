//! Spreads the decoding of a scan's values over all cores.

use bytes::Bytes;

use crate::base::os::parallel;
use crate::pb::mvccpb::KeyValue;

/// Calls `work` on each pair, as [`parallel::map_stream`] does.
pub(crate) fn map_pairs<R: Send, E>(
    pairs: impl Iterator<Item = Result<KeyValue, E>>,
    work: impl Fn(KeyValue, &mut Vec<u8>) -> R + Sync,
) -> impl Iterator<Item = Result<(R, Vec<u8>), E>> {
    // Copy bytes that share a buffer. Otherwise each waiting pair of a sparse selection would keep
    // a whole response in memory.
    let own = |bytes: Bytes| if bytes.is_unique() { bytes } else { Bytes::copy_from_slice(&bytes) };
    let pairs = pairs.map(move |pair| {
        pair.map(|pair| KeyValue { key: own(pair.key), value: own(pair.value), ..pair })
    });
    parallel::map_stream(pairs, |pair| pair.key.len() + pair.value.len(), work)
}
