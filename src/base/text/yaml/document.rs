//! A YAML or JSON document whose scalars keep their original text and their line number.
//!
//! The tree is built from parser events, because deserializing would turn `1.10` into a number.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::fmt::Display;
use std::rc::Rc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::{Bytes, BytesMut};
use serde_saphyr::granit_parser::{
    ErrorKind, Event, Options, Parser, ScalarStyle, ScanError, Span, StructureStyle, Tag,
};

use super::Error;
use super::spelling::quoting_advice;

/// Bounds recursion. The deepest valid file is a transaction, with three levels per nested request.
pub(super) const MAX_DEPTH: usize = 64;
/// The same limit as for one line of an export.
const MAX_VALUE_BYTES: usize = 256 << 20;
/// The maximum length of a map key, which the parser must buffer. YAML's own limit is 1024
/// characters, but JSON and etcd have no such limit.
pub(super) const MAX_NAME_CHARS: usize = 65_536;
/// What each node adds to the size of an alias, so that empty values also count.
const NODE_BYTES: u64 = 32;
/// Scalars share blocks of this size, because an allocation for each would exceed their text.
const BLOCK_BYTES: usize = 64 << 10;

pub(super) const TOO_DEEP: &str = "the value is nested too deeply";
pub(super) const NOT_A_MAP: &str = "must be a map of `name: value` pairs";

/// What a document is read for, which decides its limits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum DocumentPurpose {
    Seed,
    Keys,
    Access,
    Transaction,
    Contexts,
}

impl DocumentPurpose {
    /// Bounds the memory of a document, because a node takes about 50 bytes however short its text
    /// is. A seed has no limit, because every stored seed must load.
    fn check_nodes(self, count: usize) -> Result<(), &'static str> {
        match (self, count) {
            (Self::Keys, 10_000_001..) => {
                Err("the file has more than 10 million names and values; use NDJSON")
            }
            (Self::Access | Self::Transaction | Self::Contexts, 1_000_001..) => {
                Err("the file has more than 1 million names and values")
            }
            _ => Ok(()),
        }
    }

    /// The total size that aliases may stand for. A small file could otherwise fill the disk.
    fn max_alias_mib(self) -> u64 {
        if matches!(self, Self::Seed | Self::Keys) { 256 } else { 32 }
    }

    /// Returns whether the format gives `tag` its standard meaning on the node that `event` starts.
    fn knows_tag(self, tag: &Tag, event: &Event<'_>) -> bool {
        match (event, standard_name(tag).as_deref()) {
            (Event::Scalar(..), Some("str" | "binary"))
            | (Event::SequenceStart(..), Some("seq"))
            | (Event::MappingStart(..), Some("map")) => true,
            (Event::Scalar(..), Some("int" | "bool")) => {
                matches!(self, Self::Transaction | Self::Contexts)
            }
            _ => false,
        }
    }
}

#[derive(Clone)]
pub(crate) struct YamlNode {
    pub(crate) line: usize,
    value: Value,
}

/// Clones share their contents, so an alias takes no extra memory.
#[derive(Clone)]
enum Value {
    /// A blank has no text at all, unlike `null` and `~`.
    Null {
        is_blank: bool,
    },
    Scalar(Bytes),
    List(Rc<Children>),
    /// Names and values alternate.
    Map(Rc<Children>),
}

/// The nodes of a list or a map.
struct Children {
    nodes: Box<[YamlNode]>,
    /// The levels of lists and maps, including this one.
    depth: usize,
    /// The size with all aliases expanded.
    bytes: u64,
}

impl Children {
    fn new(nodes: Vec<YamlNode>) -> Self {
        let depth = 1 + nodes.iter().map(YamlNode::depth).max().unwrap_or(0);
        let bytes = nodes.iter().map(YamlNode::expanded_bytes).sum();
        Self { nodes: nodes.into(), depth, bytes }
    }

    fn pairs(&self) -> &[[YamlNode; 2]] {
        self.nodes.as_chunks::<2>().0
    }
}

/// One `name: value` pair of a map.
pub(crate) struct YamlEntry {
    pub(crate) name: Bytes,
    /// The `line` of this node is the line of the name.
    pub(crate) value: YamlNode,
}

impl YamlEntry {
    /// Returns the error for a field without a value.
    pub(crate) fn empty_error(&self) -> Error {
        self.value.error(format!(
            "the value of {} is missing or null; remove the field, or give it a value \
             (an empty list is [], and text such as \"\", \"null\" or \"#1\" needs quotes)",
            quoted(&self.name)
        ))
    }
}

/// The entries of a map whose names have been checked.
#[derive(Clone)]
pub(crate) struct YamlEntries<'a>(std::slice::Iter<'a, [YamlNode; 2]>);

impl Iterator for YamlEntries<'_> {
    type Item = YamlEntry;

    fn next(&mut self) -> Option<YamlEntry> {
        let [key, value] = self.0.next()?;
        let value = YamlNode { line: key.line, ..value.clone() };
        Some(YamlEntry { name: key.as_scalar()?.clone(), value })
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

/// A list or a map whose end has not been read yet.
struct Parent {
    line: usize,
    anchor: usize,
    nodes: Vec<YamlNode>,
    is_flow: bool,
}

/// Parses a file with at most one document. Returns `None` if the file is empty.
pub(crate) fn parse(text: &str, purpose: DocumentPurpose) -> Result<Option<YamlNode>, Error> {
    let mut alias_bytes = 0;
    let mut node_count = 0;
    let mut anchors = HashMap::<usize, YamlNode>::new();
    let mut parents = Vec::<Parent>::new();
    let mut documents = Vec::<YamlNode>::new();
    let mut previous_line = None;
    let mut block = BytesMut::new();
    let escaped = escape_json(text);
    let text = escaped.as_deref().unwrap_or(text);
    for event in Parser::new_from_str_with_options(text, options()) {
        let is_in_flow = parents.last().is_some_and(|parent| parent.is_flow);
        let (event, span) =
            event.map_err(|error| syntax_error(text, &error, is_in_flow, purpose))?;
        if event.tag().is_some_and(|tag| !purpose.knows_tag(tag, &event)) {
            let start = span.tag_start().unwrap_or(span.start);
            let advice = quoting_advice(text, start, is_in_flow, purpose);
            let advice = advice.as_deref().unwrap_or("quote a value that starts with `!`");
            return Err(Error::new(start.line(), format!("unsupported YAML tag; {advice}")));
        }
        let line = span.start.line();
        let (anchor, node) = match event {
            Event::Scalar(text, ..) if text.len() > MAX_VALUE_BYTES => {
                return Err(Error::new(line, "the value exceeds 256 MiB"));
            }
            Event::Scalar(folded, ScalarStyle::Folded, ..)
                if folded.is_empty() && ends_with_bare_header(text, span) =>
            {
                let reason = r#"`>` starts a block of text, but none follows; write ">" or "" with the quotes"#;
                // Report the previous line, because an empty block has the position of whatever
                // follows it.
                return Err(Error::new(previous_line.unwrap_or(line), reason));
            }
            Event::Scalar(scalar_text, style, anchor, tag) => {
                // Compare with the source text, because the parser reports a blank as `~`.
                let is_blank = span.slice(text) != Some(&scalar_text);
                let value = scalar(&scalar_text, style, tag.as_deref(), is_blank, &mut block);
                let value = value.map_err(|reason| Error::new(line, reason))?;
                (anchor, YamlNode { line, value })
            }
            Event::Alias(anchor) => {
                let Some(node) = anchors.get(&anchor) else {
                    return Err(Error::new(line, "the alias refers to its own parent"));
                };
                alias_bytes += node.expanded_bytes();
                let limit = purpose.max_alias_mib();
                if alias_bytes > limit << 20 {
                    return Err(Error::new(
                        line,
                        format!("the aliases expand to more than {limit} MiB"),
                    ));
                }
                (0, YamlNode { line, ..node.clone() })
            }
            Event::SequenceStart(style, anchor, _) | Event::MappingStart(style, anchor, _) => {
                let is_flow = style == StructureStyle::Flow;
                parents.push(Parent { line, anchor, nodes: Vec::new(), is_flow });
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let Some(Parent { line, anchor, nodes, .. }) = parents.pop() else { continue };
                let children = Children::new(nodes);
                if children.depth > MAX_DEPTH {
                    return Err(Error::new(line, TOO_DEEP));
                }
                let kind = if event == Event::MappingEnd { Value::Map } else { Value::List };
                (anchor, YamlNode { line, value: kind(Rc::new(children)) })
            }
            _ => continue,
        };
        node_count += 1;
        purpose.check_nodes(node_count).map_err(|reason| Error::new(line, reason))?;
        if anchor != 0 {
            anchors.insert(anchor, node.clone());
        }
        previous_line = Some(node.line);
        parents.last_mut().map_or(&mut documents, |parent| &mut parent.nodes).push(node);
    }
    documents.retain(|document| !matches!(document.value, Value::Null { .. }));
    if let Some(second) = documents.get(1) {
        return Err(second.error("found a second YAML document; remove the `---` before it"));
    }
    Ok(documents.pop())
}

fn syntax_error(
    text: &str,
    error: &ScanError,
    is_in_flow: bool,
    purpose: DocumentPurpose,
) -> Error {
    let start = *error.marker();
    if matches!(error.kind(), ErrorKind::RecursionLimitExceeded) {
        return Error::new(start.line(), TOO_DEEP);
    }
    let addition = match quoting_advice(text, start, is_in_flow, purpose) {
        Some(advice) => format!("; {advice}"),
        // The parser reports a key that is too long as a syntax error at its end.
        None if start.col() > MAX_NAME_CHARS => " (a key is limited to 65,536 characters)".into(),
        None => String::new(),
    };
    Error::new(start.line(), format!("{}{addition}", error.info()))
}

/// Returns whether an empty block is only `>`. A longer header, such as `>-`, is meant as a block.
fn ends_with_bare_header(text: &str, block: Span) -> bool {
    let before = block.end.byte_offset().and_then(|end| text.get(..end));
    before.is_some_and(|before| before.trim_end().ends_with('>'))
}

/// Returns `str` for `!!str`, and `None` for a tag that is not one of YAML's own.
fn standard_name(tag: &Tag) -> Option<Cow<'_, str>> {
    tag.suffix_in_namespace("tag:yaml.org,2002:")
}

pub(super) fn options() -> Options {
    let mut options = Options::default();
    options.simple_key_max_lookahead = MAX_NAME_CHARS;
    // As in libyaml, add no newline to a block scalar if the file ends without one.
    options.block_scalar_eof_without_line_feed = true;
    options
}

/// Escapes the characters that JSON allows and YAML forbids. Returns `None` if there are none, or
/// if the text is not JSON.
fn escape_json(text: &str) -> Option<String> {
    let is_forbidden = |it| matches!(it, '\u{7f}'..='\u{9f}' | '\u{fffe}' | '\u{ffff}');
    text.find(is_forbidden)?;
    // In valid JSON, these characters occur only inside strings.
    serde_json::from_str::<serde::de::IgnoredAny>(text).ok()?;
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        if is_forbidden(character) {
            escaped += &format!("\\u{:04x}", u32::from(character));
        } else {
            escaped.push(character);
        }
    }
    Some(escaped)
}

fn scalar(
    text: &str,
    style: ScalarStyle,
    tag: Option<&Tag>,
    is_blank: bool,
    block: &mut BytesMut,
) -> Result<Value, &'static str> {
    let is_null = style == ScalarStyle::Plain && ["~", "null", "Null", "NULL"].contains(&text);
    match tag.and_then(standard_name).as_deref() {
        None if is_null => Ok(Value::Null { is_blank }),
        Some("int" | "bool") if is_null || text.is_empty() => Ok(Value::Null { is_blank: true }),
        Some("binary") => BASE64_STANDARD
            .decode(text.split_whitespace().collect::<String>())
            .map(|bytes| Value::Scalar(bytes.into()))
            .map_err(|_| "the !!binary value is not valid base64"),
        _ => {
            if block.capacity() < text.len() {
                *block = BytesMut::with_capacity(text.len().max(BLOCK_BYTES));
            }
            block.extend_from_slice(text.as_bytes());
            Ok(Value::Scalar(block.split().freeze()))
        }
    }
}

/// Quotes a name for an error message.
pub(crate) fn quoted(name: &[u8]) -> String {
    format!("{:?}", String::from_utf8_lossy(name))
}

impl YamlNode {
    pub(crate) fn error(&self, reason: impl ToString) -> Error {
        Error::new(self.line, reason)
    }

    fn depth(&self) -> usize {
        match &self.value {
            Value::Null { .. } | Value::Scalar(_) => 0,
            Value::List(children) | Value::Map(children) => children.depth,
        }
    }

    /// Returns the size with all aliases expanded.
    fn expanded_bytes(&self) -> u64 {
        let content = match &self.value {
            Value::Null { .. } => 0,
            Value::Scalar(bytes) => bytes.len() as u64,
            Value::List(children) | Value::Map(children) => children.bytes,
        };
        NODE_BYTES + content
    }

    fn as_scalar(&self) -> Option<&Bytes> {
        if let Value::Scalar(bytes) = &self.value { Some(bytes) } else { None }
    }

    /// Returns the value of the field `name`, if this is a map that has it.
    pub(crate) fn get(&self, name: &str) -> Option<&Self> {
        let Value::Map(children) = &self.value else { return None };
        let is_named = |[key, _]: &&[Self; 2]| key.as_scalar().is_some_and(|key| *key == *name);
        children.pairs().iter().find(is_named).map(|[_, value]| value)
    }

    /// Returns whether nothing was written in place of this value.
    pub(crate) fn is_blank(&self) -> bool {
        matches!(self.value, Value::Null { is_blank: true })
    }

    pub(crate) fn is_scalar(&self) -> bool {
        self.as_scalar().is_some()
    }

    /// Returns the fields without a value, in file order. The first `skipped_levels` of nested maps
    /// and lists are not searched.
    pub(crate) fn empty_fields(&self, skipped_levels: usize) -> Vec<YamlEntry> {
        let below = skipped_levels.saturating_sub(1);
        let of_pair = |[name, value]: &[Self; 2]| match (&name.value, &value.value) {
            (Value::Scalar(text), Value::Null { .. }) if skipped_levels == 0 => {
                vec![YamlEntry {
                    name: text.clone(),
                    value: Self { line: name.line, ..value.clone() },
                }]
            }
            _ => value.empty_fields(below),
        };
        match &self.value {
            Value::Null { .. } | Value::Scalar(_) => Vec::new(),
            Value::List(items) => {
                items.nodes.iter().flat_map(|item| item.empty_fields(below)).collect()
            }
            Value::Map(children) => children.pairs().iter().flat_map(of_pair).collect(),
        }
    }

    /// Returns a scalar's bytes. `subject` names the node in errors.
    pub(crate) fn bytes(&self, subject: impl Display) -> Result<Bytes, Error> {
        let problem = match &self.value {
            Value::Scalar(bytes) => return Ok(bytes.clone()),
            Value::Null { .. } => {
                "is missing or null; write it in quotes, such as \"\" or \"null\""
            }
            Value::List(_) => "must be text, found a list; write it as a string",
            Value::Map(_) => {
                "must be text, found a map; write one full key per value, or make it a string \
                 (in YAML, single quotes for one line and | for several)"
            }
        };
        Err(self.error(format!("{subject} {problem}")))
    }

    pub(crate) fn text(&self, subject: &str) -> Result<String, Error> {
        String::from_utf8(self.bytes(subject)?.into())
            .map_err(|_| self.error(format!("{subject} is not UTF-8")))
    }

    pub(crate) fn boolean(&self, subject: &str) -> Result<bool, Error> {
        let text = self.text(subject)?.to_lowercase();
        text.parse().map_err(|_| self.error(format!("{subject} must be true or false")))
    }

    /// Returns the items of a list. A single value counts as a list of one.
    pub(crate) fn items(&self) -> &[Self] {
        match &self.value {
            Value::Null { .. } => &[],
            Value::List(items) => &items.nodes,
            _ => std::slice::from_ref(self),
        }
    }

    /// Returns the entries of a map in file order. Their names are unique and not empty.
    pub(crate) fn entries(&self, subject: &str) -> Result<YamlEntries<'_>, Error> {
        let pairs = match &self.value {
            Value::Null { .. } => &[],
            Value::Map(children) => children.pairs(),
            _ => return Err(self.error(format!("{subject} {NOT_A_MAP}"))),
        };
        let mut names = HashSet::with_capacity(pairs.len());
        for [key, _] in pairs {
            if key.bytes("the name")?.is_empty() {
                return Err(key.error("the name is empty"));
            }
            if !names.insert(key.as_scalar()) {
                let first = pairs.iter().find(|[other, _]| other.as_scalar() == key.as_scalar());
                let line = first.map_or(key.line, |[first, _]| first.line);
                let name = quoted(&key.bytes("the name")?);
                return Err(key.error(format!("{name} is already defined on line {line}")));
            }
        }
        Ok(YamlEntries(pairs.iter()))
    }

    /// Returns the value of each of `names`, and rejects any other field.
    pub(crate) fn fields<const N: usize>(
        &self,
        subject: &str,
        names: [&str; N],
    ) -> Result<[Option<Self>; N], Error> {
        let mut fields = [const { None }; N];
        for YamlEntry { name, value } in self.entries(subject)? {
            let Some(index) = names.iter().position(|known| name == *known) else {
                let name = quoted(&name);
                let names = names.join(", ");
                return Err(value.error(format!("unknown field {name}; {subject} takes {names}")));
            };
            fields[index] = Some(value);
        }
        Ok(fields)
    }
}
