//! Converts protobuf replies and gRPC errors to JSON.

use bytes::Bytes;
use prost_reflect::{DynamicMessage, MethodDescriptor, SerializeOptions};
use serde_json::json;

use crate::pb::status::Code;
use crate::server::error::Refused;

/// Encodes one reply of `method`. A streamed reply becomes a `{"result":...}` line.
pub(super) fn reply(method: &MethodDescriptor, protobuf: Bytes) -> Result<Bytes, Refused> {
    let (prefix, suffix) =
        if method.is_server_streaming() { (r#"{"result":"#, "}\n") } else { ("", "") };
    let mut json = Vec::with_capacity(128 + protobuf.len() / 2 * 3);
    json.extend_from_slice(prefix.as_bytes());
    let options = SerializeOptions::new().use_proto_field_name(true);
    DynamicMessage::decode(method.output(), protobuf)
        .map_err(encoding_failed)?
        .serialize_with_options(&mut serde_json::Serializer::new(&mut json), &options)
        .map_err(encoding_failed)?;
    json.extend_from_slice(suffix.as_bytes());
    Ok(json.into())
}

fn encoding_failed(error: impl std::error::Error) -> Refused {
    Refused::with(Code::Internal, format!("failed to encode the reply as JSON: {error}"))
}

/// Encodes the error of a unary call.
pub(super) fn error(status: &Refused) -> String {
    json!({ "code": status.code as i32, "message": status.text }).to_string()
}

pub(super) fn stream_error(status: &Refused) -> String {
    format!("{{\"error\":{}}}\n", error(status))
}
