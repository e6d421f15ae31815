//! Base64 with the standard alphabet and padding, which Go uses for bytes in JSON.

use std::io::{self, Write};

use base64::engine::general_purpose::{GeneralPurpose, PAD};
use base64::{Engine as _, alphabet};

/// Go's decoder ignores the unused bits of the last symbol.
const ENGINE: GeneralPurpose =
    GeneralPurpose::new(&alphabet::STANDARD, PAD.with_decode_allow_trailing_bits(true));

/// Encodes `bytes` to `out` without allocating.
pub(crate) fn write(out: &mut dyn Write, bytes: &[u8]) -> io::Result<()> {
    let mut text = [0; 1024];
    for chunk in bytes.chunks(text.len() / 4 * 3) {
        let length = ENGINE.encode_slice(chunk, &mut text).map_err(io::Error::other)?;
        out.write_all(text.split_at(length).0)?;
    }
    Ok(())
}

/// Decodes `text`. Returns `None` if it is not valid base64.
pub fn decode(text: &str) -> Option<Vec<u8>> {
    ENGINE.decode(text).ok()
}

#[cfg(test)]
mod tests {
    #[test]
    fn pads_the_last_group() {
        for (bytes, text) in [
            (&b""[..], ""),
            (b"f", "Zg=="),
            (b"fo", "Zm8="),
            (b"foo", "Zm9v"),
            (b"\xff\xfe\xfd\xfc", "//79/A=="),
        ] {
            let mut out = Vec::new();
            super::write(&mut out, bytes).unwrap();
            assert_eq!(String::from_utf8(out).unwrap(), text);
        }
        let mut out = Vec::new();
        super::write(&mut out, &[0; 769]).unwrap();
        assert_eq!(out.len(), 1028);
        assert!(out.ends_with(b"AA=="));
    }

    #[test]
    fn decoding_undoes_encoding() {
        for length in 0..70u8 {
            let bytes: Vec<u8> = (0..length).map(|byte| byte.wrapping_mul(37)).collect();
            let mut out = Vec::new();
            super::write(&mut out, &bytes).unwrap();
            let text = String::from_utf8(out).unwrap();
            assert_eq!(super::decode(&text), Some(bytes));
        }
        for wrong in ["Z", "Zg=", "Z===", "Zm9v\n===", "Z!==", "===="] {
            assert_eq!(super::decode(wrong), None, "{wrong:?}");
        }
    }
}
