//! Writes the JSON of the v2 store, either from scratch or by updating an older one.
//!
//! ```text
//!   generate            builds a store from the membership alone                   etcd 3.6, 3.7
//!   update_membership   rewrites /0 in an older store, and keeps the users' keys   etcd 3.4, 3.5
//! ```
//!
//! Each key that is written gets the next store index. In a new store, the indexes start at 1. The
//! keys are written in this order: each member's raftAttributes and attributes, the removed
//! members, and the version. Members are in ID order, whereas etcd writes them in random order.

use std::fmt::Write as _;
use std::path::Path;

use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::base::disk::Corrupt;
use crate::pb::write::{Release, json_string};

use super::store::{Member, NO_EXPIRY, Store};

/// The cluster membership to store in a `.snap` file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct V2Membership<'a> {
    /// The members, sorted by ID.
    pub members: &'a [Member],
    /// The IDs of removed members.
    pub removed: &'a [u64],
    /// The cluster version, such as `3.5.0`.
    pub version: Option<&'a str>,
}

impl<'a> From<&'a Store> for V2Membership<'a> {
    fn from(store: &'a Store) -> Self {
        let version = store.version.as_deref();
        Self { members: &store.members, removed: &store.removed, version }
    }
}

const EVENT_CAPACITY: usize = 1000;

struct Change {
    action: &'static str,
    path: String,
    value: String,
}

impl Change {
    fn event(&self, index: u64) -> String {
        let mut out = format!("{{\"action\":\"{}\",\"node\":{{\"key\":", self.action);
        json_string(&mut out, &self.path);
        // etcd writes the value even if it is empty.
        out.push_str(",\"value\":");
        json_string(&mut out, &self.value);
        let _ = write!(out, ",\"modifiedIndex\":{index},\"createdIndex\":{index}}}}}");
        out
    }
}

fn strings(list: &[String]) -> String {
    let mut out = String::from("[");
    for (position, text) in list.iter().enumerate() {
        if position > 0 {
            out.push(',');
        }
        json_string(&mut out, text);
    }
    out + "]"
}

/// Encodes a member's raft attributes. Go encodes a nil list as `null`.
fn raft_attributes(member: &Member) -> String {
    let urls = if member.peer_urls.is_empty() { "null".into() } else { strings(&member.peer_urls) };
    let learner = if member.is_learner { ",\"isLearner\":true" } else { "" };
    format!("{{\"peerURLs\":{urls}{learner}}}")
}

/// Encodes a member's attributes. Returns `None` if the member has not published them.
fn attributes(member: &Member) -> Option<String> {
    if member.client_urls.is_empty() {
        return None;
    }
    let mut out = String::from("{");
    if !member.name.is_empty() {
        out.push_str("\"name\":");
        json_string(&mut out, &member.name);
        out.push(',');
    }
    out.push_str("\"clientURLs\":");
    out.push_str(&strings(&member.client_urls));
    Some(out + "}")
}

fn member_path(id: u64) -> String {
    format!("/0/members/{id:x}")
}

impl V2Membership<'_> {
    /// Returns the writes that build this membership, in order.
    fn changes(&self) -> Vec<Change> {
        let mut changes = Vec::new();
        for member in self.members {
            let path = member_path(member.id);
            let value = raft_attributes(member);
            let create = "create";
            changes.push(Change { action: create, path: path.clone() + "/raftAttributes", value });
            if let Some(value) = attributes(member) {
                changes.push(Change { action: "set", path: path + "/attributes", value });
            }
        }
        for id in self.removed {
            let path = format!("/0/removed_members/{id:x}");
            changes.push(Change { action: "create", path, value: String::new() });
        }
        if let Some(version) = self.version {
            let path = "/0/version".to_owned();
            let value = version.to_owned();
            changes.push(Change { action: "set", path, value });
        }
        changes
    }
}

/// A key, or a directory whose children are sorted by name.
struct Node {
    created: u64,
    modified: u64,
    value: String,
    children: Option<Vec<(String, Node)>>,
    /// The original JSON of an unchanged key.
    raw: Option<String>,
}

impl Node {
    fn directory(index: u64) -> Self {
        Self {
            created: index,
            modified: index,
            value: String::new(),
            children: Some(Vec::new()),
            raw: None,
        }
    }

    fn child(&mut self, name: &str) -> Option<&mut Self> {
        let children = self.children.as_mut()?;
        children.iter_mut().find(|(other, _)| other == name).map(|(_, node)| node)
    }

    /// Adds or replaces the key at a relative path, and creates any missing directories.
    fn put(&mut self, path: &str, node: Self) {
        let (name, rest) = path.split_once('/').map_or((path, None), |(a, b)| (a, Some(b)));
        let index = node.modified;
        let children = self.children.get_or_insert_default();
        let position = children.binary_search_by(|(other, _)| other.as_str().cmp(name));
        match (rest, position) {
            (None, Ok(position)) => {
                if let Some((_, old)) = children.get_mut(position) {
                    *old = node;
                }
            }
            (None, Err(position)) => children.insert(position, (name.to_owned(), node)),
            (Some(rest), position) => {
                if let Err(position) = position {
                    children.insert(position, (name.to_owned(), Self::directory(index)));
                }
                if let Some(child) = self.child(name) {
                    child.put(rest, node);
                }
            }
        }
    }

    fn write(&self, out: &mut String, path: &str) {
        if let Some(raw) = &self.raw {
            out.push_str(raw);
            return;
        }
        out.push_str("{\"Path\":");
        json_string(out, if path.is_empty() { "/" } else { path });
        let (created, modified) = (self.created, self.modified);
        let _ = write!(out, ",\"CreatedIndex\":{created},\"ModifiedIndex\":{modified}");
        let _ = write!(out, ",\"ExpireTime\":\"{NO_EXPIRY}\",\"Value\":");
        json_string(out, &self.value);
        out.push_str(",\"Children\":");
        match &self.children {
            None => out.push_str("null"),
            Some(children) => {
                out.push('{');
                for (position, (name, node)) in children.iter().enumerate() {
                    if position > 0 {
                        out.push(',');
                    }
                    json_string(out, name);
                    out.push(':');
                    node.write(out, &format!("{path}/{name}"));
                }
                out.push('}');
            }
        }
        out.push('}');
    }
}

/// Builds the same store as etcd does for a new snapshot or during `snapshot restore`.
pub fn generate(membership: &V2Membership<'_>, release: Release) -> Vec<u8> {
    let changes = membership.changes();
    let mut root = Node::directory(0);
    root.children = Some(vec![("0".into(), Node::directory(0)), ("1".into(), Node::directory(0))]);
    let mut events = vec!["null".to_owned(); EVENT_CAPACITY];
    let mut created = 0;
    for (position, change) in changes.iter().enumerate() {
        let index = position as u64 + 1;
        let value = change.value.clone();
        let node = Node { created: index, modified: index, value, children: None, raw: None };
        root.put(change.path.trim_start_matches('/'), node);
        if change.action == "create" {
            created += 1;
        }
        if let Some(slot) = events.get_mut(position % EVENT_CAPACITY) {
            *slot = change.event(index);
        }
    }
    let count = changes.len();

    let mut out = String::from("{\"Root\":");
    root.write(&mut out, "");
    let size = count.min(EVENT_CAPACITY);
    let back = count % EVENT_CAPACITY;
    let oldest = if count == 0 { 0 } else { count - size + 1 };
    let front = if size < EVENT_CAPACITY { 0 } else { back };
    let events = events.join(",");
    let _ = write!(
        out,
        ",\"WatcherHub\":{{\"EventHistory\":{{\"Queue\":{{\"Events\":[{events}],\"Size\":{size},\
         \"Front\":{front},\"Back\":{back},\"Capacity\":{EVENT_CAPACITY}}},\"StartIndex\":{oldest},\
         \"LastIndex\":{count}}}}},\"CurrentIndex\":{count}"
    );
    // Since 3.6, etcd first reads the members from the empty store, which counts as a failed get.
    let failed_gets = if release >= Release::V3_6 { 1 } else { 0 };
    let _ = write!(
        out,
        ",\"Stats\":{{\"getsSuccess\":0,\"getsFail\":{failed_gets},\"setsSuccess\":{},\"setsFail\":0,\
         \"deleteSuccess\":0,\"deleteFail\":0,\"updateSuccess\":0,\"updateFail\":0,\
         \"createSuccess\":{created},\"createFail\":0,\"compareAndSwapSuccess\":0,\
         \"compareAndSwapFail\":0,\"compareAndDeleteSuccess\":0,\"compareAndDeleteFail\":0,\
         \"expireCount\":0,\"watchers\":0}},\"CurrentVersion\":2}}",
        count as u64 - created,
    );
    out.into_bytes()
}

/// The fields of a JSON object in their original order, with unparsed values.
struct Object<'a>(Vec<(String, &'a RawValue)>);

impl<'a> Object<'a> {
    fn read(json: &'a str) -> Result<Self, serde_json::Error> {
        struct Members;
        impl<'de> Visitor<'de> for Members {
            type Value = Vec<(String, &'de RawValue)>;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut found = Vec::new();
                while let Some(member) = map.next_entry()? {
                    found.push(member);
                }
                Ok(found)
            }
        }
        let mut reader = serde_json::Deserializer::from_str(json);
        let found = reader.deserialize_map(Members)?;
        reader.end()?;
        Ok(Self(found))
    }

    fn get(&self, name: &str) -> Option<&'a str> {
        self.0.iter().find(|(other, _)| other == name).map(|(_, raw)| raw.get())
    }

    /// Encodes the object, with the values of the `changed` fields replaced.
    fn with(&self, changed: &[(&str, &str)]) -> String {
        let mut out = String::from("{");
        for (position, (name, raw)) in self.0.iter().enumerate() {
            if position > 0 {
                out.push(',');
            }
            json_string(&mut out, name);
            out.push(':');
            let new = changed.iter().find(|(other, _)| other == name);
            out.push_str(new.map_or(raw.get(), |(_, text)| text));
        }
        out + "}"
    }
}

/// Parses a key or directory under `/0`.
fn parse_node(json: &str) -> Result<Node, serde_json::Error> {
    let fields = Object::read(json)?;
    let number = |name| fields.get(name).map_or(Ok(0), serde_json::from_str::<u64>);
    let value = fields.get("Value").map_or(Ok(String::new()), serde_json::from_str)?;
    let children = match fields.get("Children") {
        None | Some("null") => None,
        Some(raw) => {
            let each = Object::read(raw)?.0.into_iter();
            let child = |(name, raw): (String, &RawValue)| Ok((name, parse_node(raw.get())?));
            let mut children = each.map(child).collect::<Result<Vec<_>, serde_json::Error>>()?;
            children.sort_by(|(a, _), (b, _)| a.cmp(b));
            Some(children)
        }
    };
    let raw = children.is_none().then(|| json.to_owned());
    let created = number("CreatedIndex")?;
    let modified = number("ModifiedIndex")?;
    Ok(Node { created, modified, value, children, raw })
}

/// Replaces the membership in the v2 store `json`. `file` is used only in error messages.
///
/// Only `/0` and the current index change. User keys, TTLs, the event history and the counters are
/// kept byte for byte. If the membership is unchanged, the input is returned as is.
pub fn update_membership(
    file: &Path,
    json: &[u8],
    membership: &V2Membership<'_>,
) -> Result<Vec<u8>, Corrupt> {
    let old = Store::decode(file, 0, json)?;
    let now = Store {
        members: membership.members.to_vec(),
        removed: membership.removed.to_vec(),
        version: membership.version.map(str::to_owned),
        ..old.clone()
    };
    if now == old {
        return Ok(json.to_vec());
    }
    let corrupt = |found: String| Corrupt {
        file: file.to_owned(),
        offset: 0,
        expected: "a v2 store as etcd writes it".to_owned(),
        found,
    };
    let invalid_json = |error: serde_json::Error| corrupt(error.to_string());
    let missing = |name: &str| corrupt(format!("one without {name}"));
    let text = std::str::from_utf8(json).map_err(|error| corrupt(error.to_string()))?;
    let top = Object::read(text).map_err(invalid_json)?;
    let root =
        Object::read(top.get("Root").ok_or_else(|| missing("Root"))?).map_err(invalid_json)?;
    let names = root.get("Children").ok_or_else(|| missing("/"))?;
    let names = Object::read(names).map_err(invalid_json)?;
    let cluster = names.get("0").ok_or_else(|| missing("/0"))?;
    let mut cluster = parse_node(cluster).map_err(invalid_json)?;

    let mut index = old.current_index;
    cluster.apply_membership(membership, &mut index);
    let mut zero = String::new();
    cluster.write(&mut zero, "/0");
    let names = names.with(&[("0", &zero)]);
    let root = root.with(&[("Children", &names)]);
    let index = index.to_string();
    Ok(top.with(&[("Root", &root), ("CurrentIndex", &index)]).into_bytes())
}

impl Node {
    /// Updates the `/0` directory to match `membership`. Each change increments `index`.
    fn apply_membership(&mut self, membership: &V2Membership<'_>, index: &mut u64) {
        if let Some(members) = self.child("members") {
            let stays = |name: &str| {
                let id = u64::from_str_radix(name, 16);
                membership.members.iter().any(|member| Ok(member.id) == id)
            };
            let children = members.children.get_or_insert_default();
            children.retain(|(name, _)| {
                if stays(name) {
                    return true;
                }
                // A removal increments `index` here, and again below for its `removed_members` key.
                *index += 1;
                false
            });
        }
        for change in membership.changes() {
            let path = change.path.trim_start_matches("/0/");
            let old = self.find(path);
            if old.is_some_and(|node| node.value == change.value) {
                continue;
            }
            *index += 1;
            // As in etcd, `set` resets a key's created index, but updating raftAttributes does not.
            let created = match old {
                Some(old) if change.action == "create" => old.created,
                _ => *index,
            };
            let value = change.value;
            self.put(path, Self { created, modified: *index, value, children: None, raw: None });
        }
    }

    fn find(&mut self, path: &str) -> Option<&Self> {
        let mut at = self;
        for name in path.split('/') {
            at = at.child(name)?;
        }
        Some(at)
    }
}
