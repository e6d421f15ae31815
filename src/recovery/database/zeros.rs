//! Recognizes values in which disk sectors read as zeros, as after `ddrescue`.
//!
//! Binary values can hold zeros legitimately. A run of zeros counts as damage only if it starts
//! exactly at a sector of the file, and its end or the format of the value confirms that.

use crate::recovery::Error;
use crate::recovery::rows::{Row, SPILL, Table};

const SECTOR: usize = 512;
const BLOCK: usize = 4096;
/// No Kubernetes value ends in this many zeros.
const MIN_ZEROS: usize = 4;

pub(in crate::recovery) fn has_zeroed_sectors(table: &Table<'_>, row: &Row) -> Result<bool, Error> {
    if row.file == SPILL {
        return Ok(false);
    }
    table.read(row, |kv| {
        // Only the lease follows the value in the encoding.
        let lease = match kv.lease {
            0 => 0,
            id => 1 + prost::encoding::encoded_len_varint(id.cast_unsigned()),
        };
        let start = row.offset + (row.length as usize - lease - kv.value.len()) as u64;
        is_zeroed(kv.value, (start % BLOCK as u64) as usize)
    })
}

/// `offset` is the position of the value within its first block.
fn is_zeroed(value: &[u8], offset: usize) -> bool {
    let is_text = |bytes: &[u8]| bytes.iter().all(|byte| *byte >= b'\t');
    (SECTOR - offset % SECTOR..value.len()).step_by(SECTOR).any(|start| {
        let (before @ [.., 1..=u8::MAX], rest @ [0, ..]) = value.split_at(start) else {
            return false;
        };
        let zeros = rest.iter().take_while(|byte| **byte == 0).count();
        if zeros < rest.len() {
            let in_blocks = (offset + start).is_multiple_of(BLOCK) && zeros.is_multiple_of(BLOCK);
            return in_blocks || zeros.is_multiple_of(SECTOR) && is_text(before);
        }
        let is_kubernetes = value.starts_with(b"k8s\0") || value.starts_with(b"k8s:enc:");
        let is_cut_json = || {
            let parsed = serde_json::from_slice::<serde::de::IgnoredAny>(before);
            matches!(before, [b'{' | b'[', ..]) && parsed.is_err_and(|error| error.is_eof())
        };
        is_kubernetes && zeros >= MIN_ZEROS || is_cut_json()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(head: &[u8], fill: u8, zeros: std::ops::Range<usize>) -> Vec<u8> {
        let mut value = head.to_vec();
        value.resize(10_000, fill);
        value[zeros].fill(0);
        value
    }

    #[test]
    fn only_aligned_zeros_count() {
        assert!(is_zeroed(&value(b"", 1, 4000..8096), 96));
        assert!(is_zeroed(&value(b"", b'x', 416..928), 96));
        assert!(!is_zeroed(&value(b"", 1, 416..928), 96));
        assert!(!is_zeroed(&value(b"", b'x', 3999..8096), 96));
    }

    #[test]
    fn trailing_zeros_count_only_in_known_formats() {
        assert!(is_zeroed(&value(b"{\"a\":\"", b'x', 8096..10_000), 96));
        assert!(is_zeroed(&value(b"k8s\0", 1, 8096..10_000), 96));
        assert!(!is_zeroed(&value(b"{}", b' ', 8096..10_000), 96));
        assert!(!is_zeroed(&value(b"", b'x', 8096..10_000), 96));
    }
}
