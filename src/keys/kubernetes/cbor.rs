//! Converts CBOR custom resources to JSON.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use ciborium::Value as Cbor;
use ciborium::de::Error;
use serde_json::Value;

use super::decoder::{DecodeError, MAX_DEPTH};

/// The "self-described CBOR" tag.
pub(super) const MAGIC: &[u8] = b"\xd9\xd9\xf7";

/// Marks a byte string that is base64 in JSON. Kubernetes uses untagged byte strings for text.
const BASE64_TAG: u64 = 22;

pub(super) fn decode(mut bytes: &[u8]) -> Result<Value, DecodeError> {
    match ciborium::de::from_reader_with_recursion_limit(&mut bytes, MAX_DEPTH) {
        Ok(document) if bytes.is_empty() => convert(document),
        Ok(_) => Err(DecodeError::Cbor("extra bytes follow the document")),
        Err(Error::RecursionLimitExceeded) => Err(DecodeError::TooDeep),
        Err(Error::Io(_)) => Err(DecodeError::Cbor("the document is truncated")),
        Err(_) => Err(DecodeError::Cbor("syntax error")),
    }
}

fn convert(item: Cbor) -> Result<Value, DecodeError> {
    Ok(match item {
        Cbor::Null => Value::Null,
        Cbor::Bool(flag) => flag.into(),
        Cbor::Integer(int) => serde_json::Number::from_i128(int.into())
            .ok_or(DecodeError::Cbor("an integer exceeds 64 bits"))?
            .into(),
        Cbor::Float(float) if float.is_finite() => float.into(),
        Cbor::Text(text) => text.into(),
        Cbor::Bytes(bytes) => String::from_utf8_lossy(&bytes).into(),
        Cbor::Tag(tag, item) => match *item {
            Cbor::Bytes(bytes) if tag == BASE64_TAG => BASE64_STANDARD.encode(bytes).into(),
            item => convert(item)?,
        },
        Cbor::Array(items) => items.into_iter().map(convert).collect::<Result<_, _>>()?,
        Cbor::Map(entries) => entries
            .into_iter()
            .map(|(name, item)| match convert(name)? {
                Value::String(name) => Ok((name, convert(item)?)),
                _ => Err(DecodeError::Cbor("a map key is not a string")),
            })
            .collect::<Result<_, _>>()?,
        _ => return Err(DecodeError::Cbor("a value has no JSON form")),
    })
}
