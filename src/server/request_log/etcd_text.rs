//! Prints a KV request as etcd 3.7 does in `request content`, with sizes in place of values.
//!
//! etcd uses two text formats. It prints a message in the old format if it replaces that
//! message's value with a size. It prints all other messages in the current format.
//!
//! ```text
//!  current   key:"é\x01" limit:3           UTF-8, and hex escapes
//!  old       key:"\303\251\001" lease:7    octal escapes, and a space after every field
//! ```
//! Some builds of etcd put two spaces between the fields of the current format.

use std::fmt::{Display, Write as _};

use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use crate::pb::text::quoted;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Current,
    Old,
}

/// The fields of one message. Zero values are left out.
struct Fields {
    format: Format,
    text: String,
}

impl Fields {
    fn new(format: Format) -> Self {
        Self { format, text: String::new() }
    }

    fn always(mut self, name: &str, value: impl Display) -> Self {
        let _ = write!(self.text, "{name}:{value} ");
        self
    }

    fn scalar<T: Display + Default + PartialEq>(self, name: &str, value: T) -> Self {
        if value == T::default() { self } else { self.always(name, value) }
    }

    /// Prints an enum field by name, or by number if the schema lacks the variant. Omits 0.
    fn variant<E: TryFrom<i32>>(
        self,
        name: &str,
        number: i32,
        text: fn(&E) -> &'static str,
    ) -> Self {
        match E::try_from(number) {
            Ok(variant) if number != 0 => self.always(name, text(&variant)),
            _ => self.scalar(name, number),
        }
    }

    fn bytes(self, name: &str, bytes: &[u8]) -> Self {
        if bytes.is_empty() {
            return self;
        }
        match self.format {
            Format::Current => self.always(name, quote_utf8(bytes)),
            Format::Old => {
                let mut text = Vec::new();
                quoted(&mut text, bytes);
                self.always(name, String::from_utf8_lossy(&text))
            }
        }
    }

    fn finish(mut self) -> String {
        if self.format == Format::Current {
            self.text.pop();
        }
        self.text
    }
}

fn quote_utf8(bytes: &[u8]) -> String {
    let mut out = String::from('"');
    for chunk in bytes.utf8_chunks() {
        for character in chunk.valid().chars() {
            let code = u32::from(character);
            let _ = match character {
                '"' | '\\' | '\n' | '\r' | '\t' => write!(out, "{}", character.escape_default()),
                '\0'..='\x1f' | '\x7f' => write!(out, "\\x{code:02x}"),
                '\u{80}'..='\u{9f}' => write!(out, "\\u{code:04x}"),
                _ => out.write_char(character),
            };
        }
        for byte in chunk.invalid() {
            let _ = write!(out, "\\x{byte:02x}");
        }
    }
    out + "\""
}

pub(super) fn range(request: &RangeRequest) -> String {
    Fields::new(Format::Current)
        .bytes("key", &request.key)
        .bytes("range_end", &request.range_end)
        .scalar("limit", request.limit)
        .scalar("revision", request.revision)
        .variant("sort_order", request.sort_order, SortOrder::as_str_name)
        .variant("sort_target", request.sort_target, SortTarget::as_str_name)
        .scalar("serializable", request.serializable)
        .scalar("keys_only", request.keys_only)
        .scalar("count_only", request.count_only)
        .scalar("min_mod_revision", request.min_mod_revision)
        .scalar("max_mod_revision", request.max_mod_revision)
        .scalar("min_create_revision", request.min_create_revision)
        .scalar("max_create_revision", request.max_create_revision)
        .finish()
}

pub(super) fn put(request: &PutRequest) -> String {
    Fields::new(Format::Old)
        .bytes("key", &request.key)
        .scalar("value_size", request.value.len())
        .scalar("lease", request.lease)
        .scalar("prev_kv", request.prev_kv)
        .scalar("ignore_value", request.ignore_value)
        .scalar("ignore_lease", request.ignore_lease)
        .finish()
}

pub(super) fn delete(request: &DeleteRangeRequest) -> String {
    Fields::new(Format::Current)
        .bytes("key", &request.key)
        .bytes("range_end", &request.range_end)
        .scalar("prev_kv", request.prev_kv)
        .finish()
}

pub(super) fn txn(request: &TxnRequest) -> String {
    let compare = request.compare.iter().map(comparison).collect::<Vec<_>>().join(" ");
    let [success, failure] = [&request.success, &request.failure]
        .map(|branch| branch.iter().map(operation).collect::<Vec<_>>().join(" "));
    format!("compare:<{compare}> success:<{success}> failure:<{failure}>")
}

fn comparison(compare: &Compare) -> String {
    let has_value = matches!(compare.target_union, Some(TargetUnion::Value(_)));
    let fields = Fields::new(if has_value { Format::Old } else { Format::Current })
        .variant("result", compare.result, CompareResult::as_str_name)
        .variant("target", compare.target, CompareTarget::as_str_name)
        .bytes("key", &compare.key);
    let fields = match &compare.target_union {
        Some(TargetUnion::Version(number)) => fields.always("version", number),
        Some(TargetUnion::CreateRevision(number)) => fields.always("create_revision", number),
        Some(TargetUnion::ModRevision(number)) => fields.always("mod_revision", number),
        Some(TargetUnion::Lease(id)) => fields.always("lease", id),
        Some(TargetUnion::Value(value)) => fields.scalar("value_size", value.len()),
        None => fields,
    };
    fields.bytes("range_end", &compare.range_end).finish()
}

fn operation(op: &RequestOp) -> String {
    match &op.request {
        Some(Request::RequestRange(request)) => format!("request_range:{{{}}}", range(request)),
        Some(Request::RequestPut(request)) => format!("request_put:<{}>", put(request)),
        Some(Request::RequestDeleteRange(request)) => {
            format!("request_delete_range:{{{}}}", delete(request))
        }
        Some(Request::RequestTxn(request)) => format!("request_txn:<{}>", txn(request)),
        None => String::new(),
    }
}
