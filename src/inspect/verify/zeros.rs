//! Recognizes values in which disk sectors read as zeros, as after `ddrescue`.
//!
//! Binary values can hold zeros legitimately. A run of zeros counts as damage only if it starts
//! exactly at a sector of the file, and its end or the format of the value confirms that.

use std::collections::BTreeMap;

use crate::format::mvcc::KeyValue;

const SECTOR: usize = 512;
const BLOCK: usize = 4096;
/// No Kubernetes value ends in this many zeros.
const MIN_ZEROS: usize = 4;
/// Fewer printable bytes than this may be a binary number.
const MIN_TEXT: usize = 16;
/// How a Kubernetes value starts if it is protobuf, encrypted or CBOR.
const KUBERNETES_PREFIXES: [&[u8]; 3] = [b"k8s\0", b"k8s:enc:", b"\xd9\xd9\xf7"];

/// What the zeros in one value suggest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Zeros {
    Harmless,
    /// Text is followed by zeros that start inside a sector, so a client wrote them.
    Padding,
    /// Text is followed by zeros that start at a sector. This is damage unless clients pad values.
    CutText,
    Damage,
}

impl Zeros {
    /// Examines a row whose encoding ends at the file offset `end`.
    #[inline]
    pub(crate) fn of(kv: &KeyValue<'_>, end: u64) -> Self {
        // Only the lease follows the value in the encoding.
        let lease = match kv.lease {
            0 => 0,
            id => 1 + prost::encoding::encoded_len_varint(id.cast_unsigned()),
        };
        let start = end.saturating_sub((lease + kv.value.len()) as u64);
        classify(kv.value, (start % BLOCK as u64) as usize)
    }

    pub(crate) fn is_suspect(self) -> bool {
        matches!(self, Self::CutText | Self::Damage)
    }
}

/// Collects the keys whose current value has zeroed sectors. `T` locates a row.
pub(crate) struct ZeroScan<T> {
    suspects: BTreeMap<Vec<u8>, (Zeros, T)>,
    has_padding: bool,
}

impl<T> ZeroScan<T> {
    pub(crate) fn new() -> Self {
        Self { suspects: BTreeMap::new(), has_padding: false }
    }

    /// Takes the next row in revision order.
    #[inline]
    pub(crate) fn take(&mut self, key: &[u8], zeros: Zeros, row: T) {
        self.has_padding |= zeros == Zeros::Padding;
        if zeros.is_suspect() {
            self.suspects.insert(key.to_vec(), (zeros, row));
        } else if !self.suspects.is_empty() {
            self.suspects.remove(key);
        }
    }

    /// Returns the damaged keys in key order.
    pub(crate) fn damaged(&self) -> impl Iterator<Item = (&[u8], &T)> {
        self.suspects
            .iter()
            .filter(|(_, (zeros, _))| *zeros == Zeros::Damage || !self.has_padding)
            .map(|(key, (_, row))| (&key[..], row))
    }
}

fn is_text(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte >= b'\t')
}

/// Returns whether a Kubernetes value has a run of zeros that fills whole sectors or ends the value.
///
/// Protobuf and ciphertext have single zeros, so the run may begin or end one byte off a sector.
fn has_zeroed_sectors(value: &[u8], first_sector: usize) -> bool {
    (first_sector..value.len()).step_by(SECTOR).any(|start| {
        let (before, rest) = value.split_at(start);
        if before.ends_with(&[0, 0]) {
            return false;
        }
        match rest.iter().take_while(|byte| **byte == 0).count() {
            zeros if zeros == rest.len() => zeros >= MIN_ZEROS,
            zeros => zeros >= SECTOR && zeros % SECTOR <= 1,
        }
    })
}

/// `offset` is the position of the value within its first block.
#[inline]
fn classify(value: &[u8], offset: usize) -> Zeros {
    let mut start = SECTOR - offset % SECTOR;
    if KUBERNETES_PREFIXES.iter().any(|prefix| value.starts_with(prefix)) {
        return if has_zeroed_sectors(value, start) { Zeros::Damage } else { Zeros::Harmless };
    }
    while let Some((before, rest)) = value.split_at_checked(start) {
        if let ([.., 1..=u8::MAX], [0, ..]) = (before, rest) {
            let zeros = rest.iter().take_while(|byte| **byte == 0).count();
            if zeros == rest.len() {
                return classify_tail(before, zeros);
            }
            let in_blocks = (offset + start).is_multiple_of(BLOCK) && zeros.is_multiple_of(BLOCK);
            if in_blocks || zeros.is_multiple_of(SECTOR) && is_text(before) {
                return Zeros::Damage;
            }
        }
        start += SECTOR;
    }
    if !value.ends_with(&[0; MIN_ZEROS]) {
        return Zeros::Harmless;
    }
    match value.iter().rposition(|byte| *byte != 0) {
        Some(last) if is_text(&value[..=last]) => Zeros::Padding,
        _ => Zeros::Harmless,
    }
}

/// Examines a value that has only zeros after `before`, which ends at a sector.
fn classify_tail(before: &[u8], zeros: usize) -> Zeros {
    let mut is_cut_json = false;
    if matches!(before, [b'{' | b'[', ..]) {
        match serde_json::from_slice::<serde::de::IgnoredAny>(before) {
            Ok(_) => return Zeros::Padding,
            Err(error) => is_cut_json = error.is_eof(),
        }
    }
    if is_cut_json && before.len() >= MIN_TEXT {
        return Zeros::Damage;
    }
    if zeros < MIN_ZEROS {
        return Zeros::Harmless;
    }
    // The little-endian numbers 91 and 123 start like JSON.
    if is_cut_json && zeros >= MIN_TEXT {
        return Zeros::CutText;
    }
    if before.len() >= MIN_TEXT && is_text(before) { Zeros::CutText } else { Zeros::Harmless }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Classifies a value that starts 96 bytes into a block.
    fn zeros_of(head: &[u8], fill: u8, zeros: std::ops::Range<usize>) -> Zeros {
        let mut value = head.to_vec();
        value.resize(10_000, fill);
        value[zeros].fill(0);
        classify(&value, 96)
    }

    #[test]
    fn only_aligned_zeros_count() {
        assert_eq!(zeros_of(b"", 1, 4000..8096), Zeros::Damage);
        assert_eq!(zeros_of(b"", b'x', 416..928), Zeros::Damage);
        assert_eq!(zeros_of(b"", 1, 416..928), Zeros::Harmless);
        assert_eq!(zeros_of(b"", b'x', 3999..8096), Zeros::Harmless);
    }

    #[test]
    fn one_sector_counts_in_a_kubernetes_value() {
        for head in KUBERNETES_PREFIXES {
            for zeros in [416..928, 415..928, 416..929, 928..2464] {
                assert_eq!(zeros_of(head, 1, zeros), Zeros::Damage);
            }
            for zeros in [414..928, 416..930, 416..927, 100..3000] {
                assert_eq!(zeros_of(head, 1, zeros), Zeros::Harmless);
            }
        }
    }

    #[test]
    fn trailing_zeros_count_only_in_text_and_known_formats() {
        assert_eq!(zeros_of(b"{\"a\":\"", b'x', 8096..10_000), Zeros::Damage);
        assert_eq!(zeros_of(b"k8s\0", 1, 8096..10_000), Zeros::Damage);
        assert_eq!(zeros_of(b"", b'x', 8096..10_000), Zeros::CutText);
        assert_eq!(zeros_of(b"{}", b' ', 8096..10_000), Zeros::Padding);
        assert_eq!(zeros_of(b"", b'x', 8095..10_000), Zeros::Padding);
        assert_eq!(zeros_of(b"", 1, 8096..10_000), Zeros::Harmless);
    }

    #[test]
    fn number_that_starts_like_json_is_harmless() {
        for number in [91_u128, 123] {
            for width in [2, 4, 8, 16] {
                assert_eq!(classify(&number.to_le_bytes()[..width], SECTOR - 1), Zeros::Harmless);
            }
        }
        assert_eq!(classify(&[&b"{"[..], &[0; 99]].concat(), SECTOR - 1), Zeros::CutText);
    }

    #[test]
    fn padding_or_a_later_row_clears_a_key() {
        let damaged = |rows: &[(&str, Zeros)]| {
            let mut scan = ZeroScan::new();
            rows.iter().for_each(|(key, zeros)| scan.take(key.as_bytes(), *zeros, ()));
            scan.damaged().map(|(key, ())| key[0]).collect::<Vec<_>>()
        };
        let cut = ("a", Zeros::CutText);
        let broken = ("b", Zeros::Damage);
        assert_eq!(damaged(&[cut, broken]), b"ab");
        assert_eq!(damaged(&[cut, broken, ("c", Zeros::Padding)]), b"b");
        assert_eq!(damaged(&[cut, broken, ("b", Zeros::Harmless)]), b"a");
    }
}
