//! Formats numbers without `fmt`, which is too slow for dumps of millions of rows.

pub(super) use crate::pb::text::decimal;

/// Appends bytes in lower-case hexadecimal.
pub(super) fn hex(out: &mut Vec<u8>, bytes: &[u8]) {
    let start = out.len();
    out.resize(start + 2 * bytes.len(), 0);
    hex::encode_to_slice(bytes, &mut out[start..]).expect("each byte has room for two digits");
}
