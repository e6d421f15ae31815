//! Rewrites invalid `:authority` headers, which etcd accepts and h2 rejects.
//!
//! etcdctl 3.4 sends `http://127.0.0.1:2379` with `--cluster`. Versions 3.4 and 3.5.1 send
//! `/run/a.sock` for a Unix socket. gRPC's C core sends `run%2Fa.sock`, and spells out the field's
//! name.
//!
//! ```text
//!  HEADERS   [pad] [priority] fields [padding]
//!  field     01...001  H length  value           static table entry 1 is :authority
//!  becomes   01...001  0 length  xxxxx           same size, so no length changes
//! ```
//!
//! The server never reads the authority, so any valid value works. The field also enters the HPACK
//! dynamic table. The new value is never longer than the decoded original, because clients use
//! Huffman coding only when it is shorter. The server therefore never evicts an entry before the
//! client does.

use std::ops::Range;

use http::uri::Authority;

const PADDED: u8 = 0x8;
const PRIORITY: u8 = 0x20;

/// The index of `:authority` in HPACK's static table.
const AUTHORITY: usize = 1;

/// `:authority` in HPACK's Huffman code.
const HUFFMAN_NAME: &[u8] = b"\xb8\x3b\x53\x39\xec\x32\x7d\x7f";

/// The bit in a string's length byte that marks Huffman coding.
const HUFFMAN: u8 = 0x80;

/// Overwrites an invalid authority in the payload of a HEADERS frame.
pub(super) fn rewrite_headers(payload: &mut [u8], flags: u8) {
    if let Some(block) = fields(payload, flags) {
        rewrite(block);
    }
}

/// Returns the header block fragment of a HEADERS payload.
fn fields(payload: &mut [u8], flags: u8) -> Option<&mut [u8]> {
    let mut begin = 0;
    let mut padding = 0;
    if flags & PADDED != 0 {
        padding = usize::from(*payload.first()?);
        begin = 1;
    }
    if flags & PRIORITY != 0 {
        begin += 5;
    }
    let end = payload.len().checked_sub(padding)?;
    payload.get_mut(begin..end)
}

/// Overwrites an invalid authority. Returns whether there was one.
fn rewrite(block: &mut [u8]) -> bool {
    let Some(Literal { head, value, huffman }) = (Fields { block, at: 0 }).authority() else {
        return false;
    };
    let text = &block[value.clone()];
    let valid = if huffman {
        decode_huffman(text).is_some_and(|text| Authority::try_from(&*text).is_ok())
    } else {
        Authority::try_from(text).is_ok()
    };
    if valid || value.is_empty() {
        return false;
    }
    block[head] &= !HUFFMAN;
    block[value].fill(b'x');
    true
}

/// The location of an HPACK string literal. `head` is the offset of its length.
struct Literal {
    head: usize,
    value: Range<usize>,
    huffman: bool,
}

/// Parses header fields as in RFC 7541, section 6. A truncated field yields `None`.
struct Fields<'b> {
    block: &'b [u8],
    at: usize,
}

impl Fields<'_> {
    /// Finds the first literal `:authority` value. h2 rejects a request that has two.
    fn authority(&mut self) -> Option<Literal> {
        loop {
            let (bits, literal) = match self.block.get(self.at)?.leading_zeros() {
                0 => (7, false),
                1 => (6, true),
                2 => (5, false),
                _ => (4, true),
            };
            let name = self.integer(bits)?;
            if !literal {
                continue;
            }
            let is_authority = match name {
                0 => {
                    let name = self.text()?;
                    let wanted = if name.huffman { HUFFMAN_NAME } else { b":authority" };
                    self.block[name.value] == *wanted
                }
                index => index == AUTHORITY,
            };
            let value = self.text()?;
            if is_authority {
                return Some(value);
            }
        }
    }

    fn text(&mut self) -> Option<Literal> {
        let head = self.at;
        let length = self.integer(7)?;
        let value = self.at..self.at + length;
        self.block.get(value.clone())?;
        self.at = value.end;
        Some(Literal { head, value, huffman: self.block[head] & HUFFMAN != 0 })
    }

    /// Reads an integer with a prefix of `bits` bits, up to the size that h2 accepts.
    fn integer(&mut self, bits: u32) -> Option<usize> {
        let max = (1 << bits) - 1;
        let mut value = usize::from(self.byte()?) & max;
        if value < max {
            return Some(value);
        }
        for shift in [0, 7, 14, 21] {
            let byte = self.byte()?;
            value += usize::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Some(value);
            }
        }
        None
    }

    fn byte(&mut self) -> Option<u8> {
        let byte = *self.block.get(self.at)?;
        self.at += 1;
        Some(byte)
    }
}

/// The part of HPACK's Huffman code that covers valid authorities. Each row has a code length, the
/// first code of that length, and the characters in code order.
const CODES: [(u32, u16, &[u8]); 8] = [
    (5, 0x00, b"012aceiost"),
    (6, 0x14, b" %-./3456789=A_bdfghlmnpru"),
    (7, 0x5c, b":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz"),
    (8, 0xf8, b"&*,;XZ"),
    (10, 0x3f8, b"!\"()?"),
    (11, 0x7fa, b"'+|"),
    (12, 0xffa, b"#>"),
    (13, 0x1ff8, b"\0$@[]~"),
];

/// Decodes Huffman-coded text. Returns `None` if it has a character outside [`CODES`].
fn decode_huffman(text: &[u8]) -> Option<Vec<u8>> {
    let mut out = Vec::with_capacity(text.len() * 8 / 5);
    let mut code = 0u16;
    let mut length = 0;
    for bit in text.iter().flat_map(|byte| (0..8).rev().map(move |at| byte >> at & 1)) {
        code = code << 1 | u16::from(bit);
        length += 1;
        if let Some((_, first, characters)) = CODES.iter().find(|(bits, ..)| *bits == length)
            && let Some(character) = characters.get(usize::from(code.checked_sub(*first)?))
        {
            out.push(*character);
            code = 0;
            length = 0;
        } else if length > 13 {
            return None;
        }
    }
    // Any remaining bits are padding.
    Some(out)
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use crate::server::grpc::transport::frame_filter::filter_in_chunks;

    const HEADERS: u8 = 1;
    const MAX_FRAME_BYTES: usize = 1 << 14;

    /// The frames that etcdctl 3.4 sends after its preface with `--cluster`: SETTINGS, a SETTINGS
    /// acknowledgement, HEADERS, DATA and PING.
    const CLUSTER: &str = "000000040000000000 000000040100000000 000077010400000001\
        8386459760a924882d9dcb6571afa066a925a87510ac6e48d36a3f4190\
        9d29aee30c044eae05c0b86e3220043f\
        5f8b1d75d0620d263d4c4d65647a8b9acac8b4c7602bb2caecff40027465864d833505b11f\
        40899acac8b24d494f6a7f8669f7db7822b7408d25062d495875996ee5b1063d5f03332e34\
        0000050001000000010000000000 0000080600000000000 2041010090e0707";

    fn unhex(text: &str) -> Vec<u8> {
        hex::decode(text.replace(' ', "")).unwrap()
    }

    fn filter(bytes: &[u8], chunk_size: usize) -> Vec<u8> {
        filter_in_chunks(bytes, chunk_size).0
    }

    fn frame(kind: u8, flags: u8, payload: &[u8]) -> Vec<u8> {
        let length = u32::try_from(payload.len()).unwrap().to_be_bytes();
        [&length[1..], &[kind, flags, 0, 0, 0, 1], payload].concat()
    }

    /// Encodes an HPACK integer whose first byte has the high bits `first`.
    fn integer(first: u8, bits: u32, value: usize) -> Vec<u8> {
        let max = (1 << bits) - 1;
        let byte = |value| u8::try_from(value).unwrap();
        if value < max {
            return vec![first | byte(value)];
        }
        let mut out = vec![first | byte(max)];
        let mut rest = value - max;
        while rest >= 0x80 {
            out.push(byte(rest & 0x7f) | 0x80);
            rest >>= 7;
        }
        out.push(byte(rest));
        out
    }

    fn text(value: &[u8]) -> Vec<u8> {
        [integer(0, 7, value.len()), value.to_vec()].concat()
    }

    fn authority(value: &str) -> Vec<u8> {
        [vec![0x41], text(value.as_bytes())].concat()
    }

    #[test]
    fn url_authority_is_overwritten_in_place() {
        let bytes = unhex(CLUSTER);
        let at = bytes.windows(2).position(|two| two == [0x41, 0x90]).unwrap();
        assert_eq!(decode_huffman(&bytes[at + 2..at + 18]).unwrap(), b"http://127.0.0.1:32011");
        // The filter removes the last frame, which is a bandwidth probe of 17 bytes.
        let mut wanted = bytes[..bytes.len() - 17].to_vec();
        wanted[at + 1] = 0x10;
        wanted[at + 2..at + 18].fill(b'x');
        for chunk_size in 1..=bytes.len() {
            assert_eq!(filter(&bytes, chunk_size), wanted, "{chunk_size}");
        }
    }

    #[test]
    fn valid_authority_is_kept_before_an_invalid_one() {
        for value in ["127.0.0.1:2379", "[::1]:2379", "etcd.test", "u@h:1", ""] {
            let frames = |second| [value, second].map(|it| frame(HEADERS, 4, &authority(it)));
            let bytes = frames("/a/b").concat();
            for chunk_size in 1..=bytes.len() {
                assert_eq!(filter(&bytes, chunk_size), frames("xxxx").concat(), "{value}");
            }
        }
    }

    #[test]
    fn authority_with_a_literal_name_is_overwritten() {
        assert_eq!(decode_huffman(HUFFMAN_NAME).unwrap(), b":authority");
        for name in [text(b":authority"), [&[HUFFMAN | 8], HUFFMAN_NAME].concat()] {
            for first in [0x40, 0x10, 0] {
                let block = |value| [vec![first], name.clone(), text(value)].concat();
                let mut given = block(b"a%2Fb");
                assert!(rewrite(&mut given));
                assert_eq!(given, block(b"xxxxx"));
            }
        }
    }

    #[test]
    fn invalid_authorities_are_overwritten() {
        let hosts = ["/run/a.sock", "dir/a.sock", "unix:///a", "a b", "a:1:2", "[::1", "a%2f", "é"];
        let long = format!("/{}", "long/".repeat(500));
        for value in hosts.into_iter().chain([long.as_str()]) {
            let mut block = authority(value);
            assert!(rewrite(&mut block), "{value}");
            assert_eq!(block, authority(&"x".repeat(value.len())));
            assert!(!rewrite(&mut block));
        }
    }

    /// Covers padding, priority fields and later requests.
    #[test]
    fn authority_is_found_in_every_headers_layout() {
        let block = |value: &str| [&[0x83, 0x3f, 0xe1, 0x1f][..], &authority(value)].concat();
        let frames = |value: &str| {
            let padded = [&[3][..], &block(value), b"/\0\0"].concat();
            let prioritized = [&[2, 0, 0, 0, 0, 9][..], &block(value), &[0x41, 0]].concat();
            let all = [
                frame(4, 0, &[0; 6]),
                frame(HEADERS, PADDED, &padded),
                frame(0, 1, &authority("/data")),
                frame(HEADERS, PADDED | PRIORITY, &prioritized),
                frame(HEADERS, 0, &authority("h")),
                frame(HEADERS, PRIORITY, &prioritized[1..]),
                frame(9, 4, &authority("/continued")),
            ];
            all.concat()
        };
        let bytes = frames("/a/b");
        let wanted = frames("xxxx");
        for chunk_size in 1..=bytes.len() {
            assert_eq!(filter(&bytes, chunk_size), wanted);
        }
    }

    #[test]
    fn huffman_table_matches_rfc_7541() {
        // RFC 7541, C.4.1.
        assert_eq!(decode_huffman(&unhex("f1e3c2e5f23a6ba0ab90f4ff")).unwrap(), b"www.example.com");
        // The code is canonical: each length continues where the previous one ended.
        let mut next = (5, 0);
        for (bits, first, characters) in CODES {
            assert_eq!(first, next.1 << (bits - next.0));
            assert!(characters.is_sorted());
            next = (bits, first + u16::try_from(characters.len()).unwrap());
        }
        // The table has every valid authority character. The last input is a backslash.
        let known = CODES.map(|(.., characters)| characters).concat();
        for byte in (0..=255).filter(|byte| Authority::try_from(&[b'a', *byte][..]).is_ok()) {
            assert!(known.contains(&byte), "{}", char::from(byte));
        }
        assert_eq!(decode_huffman(&unhex("fffe0f")), None);
    }

    #[test]
    fn truncated_and_oversized_frames_are_unchanged() {
        let whole = [vec![0x83], authority("/run/a.sock")].concat();
        for end in 0..whole.len() {
            assert!(!rewrite(&mut whole[..end].to_vec()));
        }
        for block in
            [&[0x41, 0xff, 0xff, 0xff, 0xff, 0x7f][..], &[0x7f, 0xff, 0xff, 0xff, 0xff, 0xff]]
        {
            assert!(!rewrite(&mut block.to_vec()));
        }
        assert!(fields(&mut [4, 0, 0, 0], PADDED).is_none_or(|fields| fields.is_empty()));
        assert!(fields(&mut [0; 4], PRIORITY).is_none() && fields(&mut [], PADDED).is_none());
        let mut large = authority("/run/a.sock");
        large.resize(MAX_FRAME_BYTES, 0);
        assert_ne!(filter(&frame(HEADERS, 4, &large), 1000), frame(HEADERS, 4, &large));
        large.push(0);
        let refused = frame(HEADERS, 4, &large);
        assert_eq!(filter(&refused, 1000), refused);
    }

    /// Generates a header field that is not `:authority`, in any HPACK representation.
    fn other() -> impl Strategy<Value = Vec<u8>> {
        let name = prop_oneof![2..70usize, 100..1000usize];
        let value = || vec(any::<u8>(), 0..300);
        prop_oneof![
            (1..1000usize).prop_map(|at| integer(0x80, 7, at)),
            (0..5000usize).prop_map(|size| integer(0x20, 5, size)),
            (name, value(), 0..3usize).prop_map(|(name, value, form)| {
                let (first, bits) = [(0x40, 6), (0x10, 4), (0, 4)][form];
                [integer(first, bits, name), text(&value)].concat()
            }),
            (value(), value())
                .prop_map(|(name, value)| { [vec![0x40], text(&name), text(&value)].concat() }),
        ]
    }

    proptest! {
        #[test]
        fn an_authority_is_found_among_all_fields(
            before in vec(other(), 0..8), after in vec(other(), 0..8), form in 0..3usize,
        ) {
            let first = [0x41, 0x11, 0x01][form];
            let block = |value| {
                let own = [vec![first], text(value)].concat();
                [before.concat(), own, after.concat()].concat()
            };
            let mut given = block(b"/run/a.sock");
            prop_assert!(rewrite(&mut given));
            prop_assert_eq!(given, block(&[b'x'; 11]));
            prop_assert!(!rewrite(&mut before.concat()));
        }

        #[test]
        fn only_headers_payloads_can_change(
            // The filter may remove frames of the other types.
            frames in vec(
                (prop::sample::select(&[1u8, 2, 4, 5, 6, 7, 9]), any::<u8>(), vec(any::<u8>(), 0..40)),
                0..8,
            ),
            chunk_size in 1..60usize,
        ) {
            let mut bytes: Vec<u8> = Vec::new();
            for (kind, flags, payload) in &frames {
                bytes.extend(frame(*kind, *flags, payload));
            }
            let out = filter(&bytes, chunk_size);
            prop_assert_eq!(out.len(), bytes.len());
            let mut at = 0;
            for (kind, _, payload) in &frames {
                let head = at + 9;
                prop_assert_eq!(&out[at..head], &bytes[at..head]);
                at = head + payload.len();
                prop_assert!(*kind == HEADERS || out[head..at] == bytes[head..at]);
            }
            prop_assert_eq!(filter(&bytes, bytes.len().max(1)), out);
        }
    }
}
