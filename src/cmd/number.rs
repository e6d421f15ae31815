//! Formats numbers without `fmt`, which is too slow for dumps of millions of rows.

pub(super) fn decimal(out: &mut Vec<u8>, number: impl Into<i128>) {
    let number = number.into();
    if number < 0 {
        out.push(b'-');
    }
    // Callers pass at most 64 bits.
    crate::pb::text::decimal(out, u64::try_from(number.unsigned_abs()).unwrap_or(u64::MAX));
}

/// Appends bytes in lower-case hexadecimal.
pub(super) fn hex(out: &mut Vec<u8>, bytes: &[u8]) {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    out.reserve(bytes.len() * 2);
    for byte in bytes {
        out.push(DIGITS[usize::from(byte >> 4)]);
        out.push(DIGITS[usize::from(byte & 15)]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(write: impl FnOnce(&mut Vec<u8>)) -> String {
        let mut out = Vec::new();
        write(&mut out);
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn output_matches_the_standard_library() {
        for number in [0, 7, 10, 99, 100, i64::MAX, i64::MIN, -1] {
            assert_eq!(text(|out| decimal(out, number)), number.to_string());
        }
        assert_eq!(text(|out| decimal(out, u64::MAX)), u64::MAX.to_string());
        assert_eq!(text(|out| hex(out, b"\x00\xffa")), "00ff61");
    }
}
