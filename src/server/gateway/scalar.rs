//! Converts JSON scalars to protobuf fields by the proto3 JSON mapping.

use std::borrow::Cow;

use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine as _, alphabet};
use prost_reflect::{FieldDescriptor, Kind};

use crate::pb::write;

/// Appends the JSON value `token` as `field`. On a mismatch, returns the field's type name.
pub(super) fn append(
    out: &mut Vec<u8>,
    field: &FieldDescriptor,
    token: &str,
) -> Result<(), &'static str> {
    let varint = match field.kind() {
        Kind::String => {
            write::bytes(out, field.number(), string(token).ok_or("string")?.as_bytes());
            return Ok(());
        }
        Kind::Bytes => {
            write::bytes(out, field.number(), &bytes(token).ok_or("bytes")?);
            return Ok(());
        }
        Kind::Bool => token.parse::<bool>().map_err(|_| "bool")?.into(),
        Kind::Int64 => integer::<i64>(token).ok_or("int64")?.cast_unsigned(),
        Kind::Uint64 => integer(token).ok_or("uint64")?,
        Kind::Int32 => i64::from(integer::<i32>(token).ok_or("int32")?).cast_unsigned(),
        Kind::Uint32 => integer::<u32>(token).ok_or("uint32")?.into(),
        Kind::Enum(values) => {
            let number = match string(token).map(|name| values.get_value_by_name(&name)) {
                Some(Some(value)) => value.number(),
                // As in etcd, ignore an unknown name like an unknown field.
                Some(None) => return Ok(()),
                None => integer(token).ok_or("enum")?,
            };
            i64::from(number).cast_unsigned()
        }
        // build.rs rejects every other scalar type.
        _ => return Err("unsupported"),
    };
    write::number(out, field.number(), varint);
    Ok(())
}

/// Returns the content of `token` if it is a JSON string.
pub(super) fn string(token: &str) -> Option<Cow<'_, str>> {
    let content = token.strip_prefix('"')?.strip_suffix('"')?;
    if content.contains('\\') {
        serde_json::from_str(token).ok().map(Cow::Owned)
    } else {
        Some(Cow::Borrowed(content))
    }
}

/// Decodes standard or URL-safe base64, with full padding or none. Line breaks are ignored.
fn bytes(token: &str) -> Option<Vec<u8>> {
    const CONFIG: GeneralPurposeConfig = GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent);
    static STANDARD: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, CONFIG);
    static URL_SAFE: GeneralPurpose = GeneralPurpose::new(&alphabet::URL_SAFE, CONFIG);

    let mut text = string(token)?;
    // Remove line breaks, which only a string with escapes can contain.
    if let Cow::Owned(text) = &mut text {
        text.retain(|c| !matches!(c, '\r' | '\n'));
    }
    if text.ends_with('=') && !text.len().is_multiple_of(4) {
        return None;
    }
    STANDARD.decode(&*text).or_else(|_| URL_SAFE.decode(&*text)).ok()
}

/// Parses a whole number in any JSON notation, quoted or not.
///
/// Parsing through `f64` would round lease and member IDs.
fn integer<T: TryFrom<i128>>(token: &str) -> Option<T> {
    let text = string(token).unwrap_or(Cow::Borrowed(token));
    if let Ok(value) = text.parse::<i128>() {
        return value.try_into().ok();
    }
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((&text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let fraction = fraction.trim_end_matches('0');
    let digits: i128 = [whole, fraction].concat().parse().ok()?;
    let exponent = exponent.parse::<i32>().ok()?.checked_sub(fraction.len().try_into().ok()?)?;
    let scale = 10i128.checked_pow(exponent.unsigned_abs())?;
    let value = if exponent < 0 {
        (digits % scale == 0).then_some(digits / scale)
    } else {
        digits.checked_mul(scale)
    };
    value?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_are_exact_in_every_notation() {
        for (token, value) in [
            ("-7", -7),
            (r#""9223372036854775807""#, i64::MAX),
            ("9223372036854775807.0", i64::MAX),
            ("-9.223372036854775808e18", i64::MIN),
            (r#""1.5E+1""#, 15),
            ("1200e-2", 12),
        ] {
            assert_eq!(integer(token), Some(value), "{token}");
        }
        for token in ["1.5", "1e-1", "1e999999999", "9223372036854775808", "true", r#""""#, "[1]"] {
            assert_eq!(integer::<i64>(token), None, "{token}");
        }
        assert_eq!(integer::<u64>("-1"), None);
    }

    #[test]
    fn base64_variants_decode_to_the_same_bytes() {
        for token in [r#""/+8=""#, r#""/+8""#, r#""_-8=""#, r#""\/+\r\n8=\n""#] {
            assert_eq!(bytes(token), Some(vec![0xff, 0xef]), "{token}");
        }
        for token in [r#""YQ=""#, r#""/-8=""#, r#""Y""#, "1234"] {
            assert_eq!(bytes(token), None, "{token}");
        }
    }
}
