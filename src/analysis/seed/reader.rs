//! Detects the form of a seed file and parses it.

use std::collections::BTreeMap;

use super::document::{self, Entry, Node, quoted};
use super::{Error, Role, User, accounts};
use crate::analysis::export::{ReadError, SIGNATURE, ValidatedExport};
use crate::pb::etcdserverpb::PutRequest;

/// The validated contents of a seed file.
#[derive(Default)]
pub(crate) struct Seed {
    /// The keys in file order, each with its line if that is known.
    pub(crate) keys: Vec<(Option<usize>, PutRequest)>,
    /// The TTL of each lease, by ID.
    pub(crate) leases: BTreeMap<i64, i64>,
    /// The number of exported keys that are left out because their lease had ended.
    pub(crate) expired: usize,
    pub(crate) roles: Vec<Role>,
    pub(crate) users: Vec<User>,
    /// Whether to enable authentication.
    pub(crate) auth: bool,
}

impl Seed {
    /// Parses a plain map, a document with sections, or an export.
    pub(crate) fn parse(text: &str) -> Result<Self, Error> {
        let first = text.trim_start().lines().next().unwrap_or_default();
        let record: serde_json::Value = serde_json::from_str(first).unwrap_or_default();
        let has = |field| record.get(field).is_some();
        let has_key = has("key") || has("key_b64");
        let export = match record["type"].as_str() {
            _ if first.starts_with(SIGNATURE) => Self::from_export(text, true),
            Some("header") if has("format") => Self::from_export(text, true),
            Some("key" | "lease") if has_key || has("ttl") => Self::from_export(text, false),
            _ if has_key && has("mod_revision") || record["kvs"].is_array() => {
                let reason = "this is the output of `get`; create the file with `ekctl export`";
                return Err(Error::new(None, reason));
            }
            _ => return Self::from_document(&document::parse(text)?),
        };
        export.map_err(|error| match error {
            ReadError::Invalid { line, reason } => Error::new(usize::try_from(line).ok(), reason),
            ReadError::Count { .. } | ReadError::Checksum { .. } | ReadError::AfterEnd { .. } => {
                Error::new(None, format!("{error}; if you edited it, remove its header line"))
            }
            _ => Error::new(None, error),
        })
    }

    fn from_export(text: &str, verify: bool) -> Result<Self, ReadError> {
        let export = ValidatedExport::spool(text.as_bytes(), verify)?;
        let mut seed = Self::default();
        for put in export.puts()? {
            let put = put?;
            if put.lease != 0 {
                let Some(ttl) = export.ttl(put.lease) else {
                    seed.expired += 1;
                    continue;
                };
                seed.leases.insert(put.lease, ttl);
            }
            seed.keys.push((None, put));
        }
        Ok(seed)
    }

    fn from_document(root: &Node) -> Result<Self, Error> {
        let is_section = |Entry { name, value }: &Entry| {
            matches!(&name.to_ascii_lowercase()[..], b"keys" | b"users" | b"roles")
                && !value.is_scalar()
        };
        let [keys, users, roles, auth] = if root.entries("the file")?.iter().any(is_section) {
            root.fields("a file with sections", ["keys", "users", "roles", "auth"])?
        } else {
            [Some(root.clone()), None, None, None]
        };
        let entries =
            |section: Option<Node>, name| section.map_or(Ok(Vec::new()), |node| node.entries(name));
        let mut seed = Self::default();
        for Entry { name: key, value: node } in entries(keys, "keys")? {
            let value = node.bytes(&format!("the value of {}", quoted(&key)))?;
            seed.keys.push((Some(node.line), PutRequest { key, value, ..PutRequest::default() }));
        }
        for entry in entries(roles, "roles")? {
            seed.roles.push(accounts::role(&entry)?);
        }
        for entry in entries(users, "users")? {
            seed.users.push(accounts::user(&entry, &seed.roles)?);
        }
        seed.auth = match auth {
            Some(node) => (node.text("auth")?.to_lowercase().parse())
                .map_err(|_| node.error("auth must be true or false"))?,
            None => !seed.users.is_empty(),
        };
        Ok(seed)
    }
}
