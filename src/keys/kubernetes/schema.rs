//! The field table of the built-in types of Kubernetes and OpenShift.
//!
//! `tools/kubernetes` generates `fields.txt`, which has three kinds of line:
//!
//! ```text
//! kind apps/v1 Deployment apps.v1.Deployment    apiVersion, kind, message
//! message apps.v1.DeploymentSpec                starts a message
//! 1 replicas pointer int32 omitempty            number, JSON name, Shape, Element, Rule
//! ```

use std::collections::HashMap;
use std::sync::LazyLock;

use serde_json::Value;

pub(super) static SCHEMA: LazyLock<Schema> =
    LazyLock::new(|| Schema::parse(include_str!("fields.txt")));

#[derive(Debug)]
pub(super) struct Schema {
    kinds: HashMap<(&'static str, &'static str), usize>,
    pub(super) messages: Vec<Message>,
    /// The index of `ObjectMeta`, which is field 1 of every kind.
    pub(super) object_meta: usize,
}

#[derive(Debug)]
pub(super) struct Message {
    pub(super) name: &'static str,
    /// Sorted by number.
    pub(super) fields: Vec<Field>,
}

#[derive(Debug)]
pub(super) struct Field {
    pub(super) number: u32,
    pub(super) name: &'static str,
    pub(super) shape: Shape,
    pub(super) element: Element,
    pub(super) rule: Rule,
}

/// How the Go struct holds the field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shape {
    Value,
    Pointer,
    List,
    Map,
}

/// The type of a field, of a list's items, or of a map's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Element {
    String,
    Bytes,
    Bool,
    Int32,
    Int64,
    Unsigned,
    Float,
    Time,
    MicroTime,
    Quantity,
    IntOrString,
    /// A message that wraps a JSON or CBOR document.
    Json,
    /// A message that wraps a list or a map, so that an empty one differs from an absent one.
    Wrapper(usize),
    Message(usize),
    /// A message whose JSON form is the last of its fields that is set.
    Union(usize),
}

/// The option in the field's JSON tag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rule {
    Always,
    OmitEmpty,
    OmitZero,
    Inline,
}

impl Schema {
    /// Returns a message. Indexes come from the field table, never from the input.
    pub(super) fn message(&self, index: usize) -> &Message {
        &self.messages[index]
    }

    /// Returns the only field of a wrapper message.
    pub(super) fn wrapped_field(&self, index: usize) -> &Field {
        &self.message(index).fields[0]
    }

    /// Returns the index of a kind's message.
    pub(super) fn kind(&self, api_version: &str, kind: &str) -> Option<usize> {
        self.kinds.get(&(api_version, kind)).copied()
    }

    /// Returns whether a message is that of a kind.
    pub(super) fn is_kind(&self, index: usize) -> bool {
        self.kinds.values().any(|known| *known == index)
    }

    /// Returns whether the table has a kind in this named API group.
    pub(super) fn has_group(&self, group: &str) -> bool {
        self.kinds.keys().any(|known| known.0.split_once('/').is_some_and(|it| it.0 == group))
    }

    /// Returns whether any version of an API group has the kind.
    pub(super) fn group_has_kind(&self, api_version: &str, kind: &str) -> bool {
        fn group(api_version: &str) -> Option<&str> {
            api_version.split_once('/').map(|(group, _)| group)
        }
        self.kind(api_version, kind).is_some()
            || self
                .kinds
                .keys()
                .any(|known| known.1 == kind && group(known.0) == group(api_version))
    }

    /// Panics on a malformed table. The table is compiled in, and every decoder test parses it.
    fn parse(table: &'static str) -> Self {
        let names = table.lines().filter_map(|line| line.strip_prefix("message "));
        let indexes: HashMap<&str, usize> = names.zip(0..).collect();
        let mut kinds = HashMap::new();
        let mut messages: Vec<Message> = Vec::new();
        for line in table.lines().filter(|line| !line.starts_with('#')) {
            let mut columns = line.split(' ');
            match std::array::from_fn(|_| columns.next().unwrap_or_default()) {
                ["kind", api_version, kind, message, _] => {
                    kinds.insert((api_version, kind), indexes[message]);
                }
                ["message", name, ..] => messages.push(Message { name, fields: Vec::new() }),
                columns => {
                    let message = messages.last_mut().expect("a field follows a message");
                    message.fields.push(Field::parse(columns, &indexes));
                }
            }
        }
        Self { kinds, messages, object_meta: indexes["meta.v1.ObjectMeta"] }
    }
}

impl Field {
    /// Returns whether this field of a union is the alternative for a JSON value.
    pub(super) fn is_alternative_for(&self, value: &Value) -> bool {
        matches!(
            (self.shape, value),
            (Shape::Value, Value::Bool(_))
                | (Shape::Pointer, Value::Object(_))
                | (Shape::List, Value::Array(_))
        )
    }

    fn parse(columns: [&'static str; 5], indexes: &HashMap<&str, usize>) -> Self {
        let [number, name, shape, element, rule] = columns;
        let shape = match shape {
            "value" => Shape::Value,
            "pointer" => Shape::Pointer,
            "list" => Shape::List,
            "map" => Shape::Map,
            _ => panic!("unknown shape {shape}"),
        };
        let element = match element {
            "string" => Element::String,
            "bytes" => Element::Bytes,
            "bool" => Element::Bool,
            "int32" => Element::Int32,
            "int64" => Element::Int64,
            "uint32" | "uint64" => Element::Unsigned,
            "float64" => Element::Float,
            "time" => Element::Time,
            "microtime" => Element::MicroTime,
            "quantity" => Element::Quantity,
            "intorstring" => Element::IntOrString,
            "json" => Element::Json,
            message => match message.split_once(':') {
                Some(("union", union)) => Element::Union(indexes[union]),
                Some(("wrapper", wrapper)) => Element::Wrapper(indexes[wrapper]),
                _ => Element::Message(indexes[message]),
            },
        };
        let rule = match rule {
            "always" => Rule::Always,
            "omitempty" => Rule::OmitEmpty,
            "omitzero" => Rule::OmitZero,
            "inline" => Rule::Inline,
            _ => panic!("unknown rule {rule}"),
        };
        Self { number: number.parse().expect("a field number"), name, shape, element, rule }
    }
}
