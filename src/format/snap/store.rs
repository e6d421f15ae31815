//! Decodes the v2 store in a `.snap` file: the membership, the cluster version and any v2 keys.
//!
//! ```text
//!  /0/members/<hex id>/raftAttributes   {"peerURLs":["http://.."],"isLearner":true}
//!  /0/members/<hex id>/attributes       {"name":"m","clientURLs":["http://.."]}  once published
//!  /0/removed_members/<hex id>
//!  /0/version                           3.5.0
//!  /1/..                                v2 keys of users
//!  a node   {"Path":..,"CreatedIndex":..,"ModifiedIndex":..,"ExpireTime":..,"Value":..,"Children":..}
//!           Children null: a key; an object, even an empty one: a directory
//! ```
//!
//! Up to etcd 3.5, a server loads its membership from this store. etcd 3.6 and 3.7 write it only
//! for compatibility with older versions.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use crate::base::disk::Corrupt;
use crate::pb::json::null_is_default;

/// Go's zero time, which means that a node does not expire.
pub(super) const NO_EXPIRY: &str = "0001-01-01T00:00:00Z";

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct StoreJson {
    root: Node,
    #[serde(default)]
    current_index: u64,
}

/// A key or directory of the v2 store.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct Node {
    pub(crate) path: String,
    pub(crate) created_index: u64,
    pub(crate) modified_index: u64,
    expire_time: String,
    pub(crate) value: String,
    /// `None` for a key.
    pub(crate) children: Option<BTreeMap<String, Node>>,
}

impl Node {
    /// Returns the root node without interpreting any key. The JSON parser limits the depth.
    pub(crate) fn root(json: &[u8]) -> Option<Self> {
        serde_json::from_str::<StoreJson>(&String::from_utf8_lossy(json)).ok().map(|top| top.root)
    }

    pub(crate) fn expires(&self) -> Option<&str> {
        Some(self.expire_time.as_str()).filter(|time| !time.is_empty() && *time != NO_EXPIRY)
    }
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct RaftAttributes {
    #[serde(rename = "peerURLs", deserialize_with = "null_is_default")]
    peer_urls: Vec<String>,
    is_learner: bool,
}

/// The attributes that a member publishes. The store and v2 requests use the same JSON.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Attributes {
    pub name: String,
    #[serde(rename = "clientURLs", deserialize_with = "null_is_default")]
    pub client_urls: Vec<String>,
}

impl Attributes {
    /// Returns the member ID, if `path` has the form `/0/members/<id>/attributes`.
    pub fn member_at(path: &str) -> Option<u64> {
        let id = path.strip_prefix("/0/members/")?.strip_suffix("/attributes")?;
        u64::from_str_radix(id, 16).ok()
    }
}

/// A member in the v2 store.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Member {
    pub id: u64,
    /// Empty, like `client_urls`, until the member has published its attributes.
    pub name: String,
    pub peer_urls: Vec<String>,
    pub client_urls: Vec<String>,
    pub is_learner: bool,
}

/// A user's key or directory in the v2 store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    pub path: String,
    pub value: String,
    pub modified_index: u64,
    /// The expiry time as stored, or `None` if the key does not expire.
    pub expires: Option<String>,
    pub is_directory: bool,
}

/// A v2 store.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Store {
    /// The store's own change counter, which is unrelated to raft indexes.
    pub current_index: u64,
    /// The cluster version.
    pub version: Option<String>,
    /// The members, sorted by ID.
    pub members: Vec<Member>,
    /// The IDs of removed members.
    pub removed: Vec<u64>,
    /// All keys and directories, except top-level directories and the cluster metadata in `/0`.
    pub user_keys: Vec<Key>,
}

impl Store {
    /// Returns the paths that keep etcd 3.6 from starting, without their descendants.
    ///
    /// These are the keys and directories of users, such as `/1/app`, and the v2 accounts, such as
    /// `/2/users/root`. etcd does not see a hidden node, whose name starts with `_`.
    pub(crate) fn custom_content(&self) -> Vec<String> {
        self.user_keys.iter().map(|key| &key.path).filter(|path| is_custom(path)).cloned().collect()
    }

    /// Decodes the JSON that begins at byte `at` of `file`.
    pub(super) fn decode(file: &Path, at: u64, json: &[u8]) -> Result<Self, Corrupt> {
        let corrupt = |offset, expected: &str, found| Corrupt {
            file: file.to_owned(),
            offset,
            expected: expected.to_owned(),
            found,
        };
        let top: StoreJson = serde_json::from_slice(json).map_err(|error| {
            let offset = byte_offset(json, error.line(), error.column());
            corrupt(at + offset, "a v2 store as JSON", error.to_string())
        })?;
        let mut store = Self { current_index: top.current_index, ..Self::default() };
        for (name, node) in top.root.children.into_iter().flatten() {
            if name == "0" {
                let result = store.read_cluster(node);
                result.map_err(|(expected, found)| corrupt(at, expected, found))?;
            } else {
                store.add_user_keys(node, true);
            }
        }
        store.members.sort_by_key(|member| member.id);
        store.removed.sort_unstable();
        Ok(store)
    }

    /// Reads the `/0` directory. An error is a pair of what was expected and what was found.
    fn read_cluster(&mut self, node: Node) -> Result<(), (&'static str, String)> {
        for (name, node) in node.children.into_iter().flatten() {
            match name.as_str() {
                "version" => self.version = Some(node.value),
                "members" => {
                    for (id, node) in node.children.into_iter().flatten() {
                        self.members.push(member(&id, node)?);
                    }
                }
                "removed_members" => {
                    for (id, _) in node.children.into_iter().flatten() {
                        self.removed.push(member_id(&id)?);
                    }
                }
                _ => self.add_user_keys(node, false),
            }
        }
        Ok(())
    }

    /// Adds `node` and its descendants depth first. A top-level directory (`top`) is not listed.
    fn add_user_keys(&mut self, node: Node, top: bool) {
        let mut stack = vec![(node, top)];
        while let Some((node, top)) = stack.pop() {
            let is_directory = node.children.is_some();
            if !(top && is_directory) {
                let expires = node.expires().map(str::to_owned);
                self.user_keys.push(Key {
                    path: node.path,
                    value: node.value,
                    modified_index: node.modified_index,
                    expires,
                    is_directory,
                });
            }
            let children = node.children.into_iter().flatten();
            stack.extend(children.rev().map(|(_, child)| (child, false)));
        }
    }
}

fn member_id(text: &str) -> Result<u64, (&'static str, String)> {
    u64::from_str_radix(text, 16)
        .map_err(|_| ("a member id in hexadecimal under /0/members", format!("{text:?}")))
}

fn member(id: &str, node: Node) -> Result<Member, (&'static str, String)> {
    let mut found = Member { id: member_id(id)?, ..Member::default() };
    for (name, node) in node.children.into_iter().flatten() {
        match name.as_str() {
            "raftAttributes" => {
                let read: RaftAttributes = serde_json::from_str(&node.value)
                    .map_err(|error| ("a member's raftAttributes as JSON", error.to_string()))?;
                found.peer_urls = read.peer_urls;
                found.is_learner = read.is_learner;
            }
            "attributes" => {
                let read: Attributes = serde_json::from_str(&node.value)
                    .map_err(|error| ("a member's attributes as JSON", error.to_string()))?;
                found.name = read.name;
                found.client_urls = read.client_urls;
            }
            other => {
                return Err(("attributes or raftAttributes of a member", format!("{other:?}")));
            }
        }
    }
    Ok(found)
}

fn byte_offset(json: &[u8], line: usize, column: usize) -> u64 {
    let before: usize =
        json.split(|&byte| byte == b'\n').take(line.saturating_sub(1)).map(|l| l.len() + 1).sum();
    (before + column.saturating_sub(1)) as u64
}

/// Returns whether `path` belongs in [`Store::custom_content`].
fn is_custom(path: &str) -> bool {
    let names: Vec<_> = path.split('/').skip(1).collect();
    let is_listed = match names[..] {
        ["0", ..] | ["2", _] => false,
        ["2", _, _] | [_, _] => true,
        _ => false,
    };
    is_listed && !names.iter().any(|name| name.starts_with('_'))
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORE: &str = r#"{"Root":{"Path":"/","Children":{
        "0":{"Path":"/0","Children":{
            "members":{"Path":"/0/members","Children":{
                "8e9e05c52164694d":{"Children":{
                    "attributes":{"Value":"{\"name\":\"m\",\"clientURLs\":[\"http://c\"]}","Children":null},
                    "raftAttributes":{"Value":"{\"peerURLs\":[\"http://p\"],\"isLearner\":true}","Children":null}}},
                "a":{"Children":{"raftAttributes":{"Value":"{\"peerURLs\":null}"}}}}},
            "removed_members":{"Children":{"ff":{"Value":""}}},
            "version":{"Path":"/0/version","Value":"3.5.0","Children":null}}},
        "1":{"Path":"/1","Children":{
            "dir":{"Path":"/1/dir","ExpireTime":"0001-01-01T00:00:00Z","Children":{
                "k":{"Path":"/1/dir/k","ExpireTime":"2031-02-03T04:05:06Z","Value":"v","ModifiedIndex":9,"Children":null}}}}}}},
        "CurrentIndex":12,"CurrentVersion":2}"#;

    #[test]
    fn members_version_and_user_keys_are_read() {
        let store = Store::decode(Path::new("1.snap"), 0, STORE.as_bytes()).unwrap();
        assert_eq!(store.version.as_deref(), Some("3.5.0"));
        assert_eq!((store.current_index, &store.removed[..]), (12, &[0xff][..]));
        let ids: Vec<u64> = store.members.iter().map(|member| member.id).collect();
        assert_eq!(ids, [0xa, 0x8e9e_05c5_2164_694d]);
        assert!(store.members[1].is_learner && store.members[1].name == "m");
        assert_eq!(store.members[1].client_urls, ["http://c"]);
        let keys: Vec<_> =
            store.user_keys.iter().map(|k| (k.path.as_str(), k.is_directory)).collect();
        assert_eq!(keys, [("/1/dir", true), ("/1/dir/k", false)]);
        assert_eq!(store.user_keys[1].expires.as_deref(), Some("2031-02-03T04:05:06Z"));
        assert_eq!(store.user_keys[0].expires, None);
    }

    #[test]
    fn custom_content_is_what_etcd_rejects() {
        let key = |path: &str| Key {
            path: path.to_owned(),
            value: String::new(),
            modified_index: 1,
            expires: None,
            is_directory: true,
        };
        let rejected = ["/1/empty", "/2/users/root"];
        let accepted = ["/0/other", "/1/_hidden", "/1/_hidden/key", "/2/enabled", "/2/roles"];
        let user_keys = rejected.into_iter().chain(accepted).map(key).collect();
        assert_eq!(Store { user_keys, ..Store::default() }.custom_content(), rejected);
    }

    #[test]
    fn invalid_json_is_reported_with_its_offset() {
        let error = Store::decode(Path::new("1.snap"), 100, b"<}").unwrap_err();
        assert_eq!(error.offset, 100);
        let deep =
            format!("{{\"Root\":{}{}}}", "{\"Children\":{\"a\":".repeat(300), "}".repeat(600));
        assert!(Store::decode(Path::new("1.snap"), 0, deep.as_bytes()).is_err());
    }
}
