//! Field tables for each message, which prost's types do not provide at run time.
//!
//! The protobuf text format prints fields in the order of these tables.

/// A message type.
#[derive(Debug)]
pub struct Message {
    /// Full name, `package.Name`.
    pub name: &'static str,
    /// The fields in declaration order.
    pub fields: &'static [Field],
}

/// One field of a message.
#[derive(Debug)]
pub struct Field {
    pub number: u32,
    pub name: &'static str,
    pub kind: Kind,
    pub repeated: bool,
    /// The field's `oneof`, numbered from 1, or 0 if it has none.
    pub oneof: u8,
    /// Whether the field tracks presence. If so, the text format prints it even when it is zero.
    pub explicit: bool,
}

/// The field types that etcd's files use.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    Int,
    Uint,
    Bool,
    Text,
    Bytes,
    Enum(&'static Enum),
    Message(&'static Message),
}

/// The numbers and names of an enum's values.
#[derive(Debug)]
pub struct Enum {
    pub values: &'static [(i32, &'static str)],
}

impl Enum {
    /// Returns the name of `number`, or `None` if the schema has no such value.
    pub(crate) fn name(&self, number: i32) -> Option<&'static str> {
        self.values.iter().find(|(value, _)| *value == number).map(|(_, name)| *name)
    }
}

pub use tables::*;

#[allow(dead_code, unreachable_pub, reason = "generated for every message")]
mod tables {
    use super::{Enum, Field, Kind, Message};

    include!(concat!(env!("OUT_DIR"), "/fields.rs"));
}
