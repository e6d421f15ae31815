//! Builds the contents of a new store from a seed file.

use std::collections::BTreeMap;

use super::form::Form;
use super::{Error, KeyFile, SeedRole, SeedUser, Verify, accounts};
use crate::base::text::yaml::{DocumentPurpose, YamlEntries, YamlEntry, YamlNode};
use crate::keys::key_file::export::ReadError;
use crate::pb::etcdserverpb::PutRequest;
use crate::pb::mvccpb::KeyValue;

pub(super) const EMPTY_FILE: &str = "the file is empty; write {} for no keys";

/// The validated contents of a seed file.
#[derive(Default)]
pub(crate) struct Seed {
    /// The keys in file order, each with its line if that is known.
    pub(crate) keys: Vec<(Option<usize>, PutRequest)>,
    /// The TTL of each lease, by ID.
    pub(crate) leases: BTreeMap<i64, i64>,
    /// The number of keys that are left out because the file has no TTL for their lease.
    pub(crate) expired: usize,
    pub(crate) roles: Vec<SeedRole>,
    pub(crate) users: Vec<SeedUser>,
    /// Whether to enable authentication.
    pub(crate) auth: bool,
    /// The line of the `auth` field, if the file has one.
    pub(crate) auth_line: Option<usize>,
    /// The syntax error of a file that starts like JSON and was read as YAML.
    pub(crate) warning: Option<Error>,
}

impl Seed {
    /// Parses any format that [`KeyFile`] reads.
    ///
    /// A seed may also be a YAML flow map that starts like JSON, because a server must still start
    /// with the seed file of an earlier release.
    pub(crate) fn parse(text: &str) -> Result<Self, Error> {
        let file =
            KeyFile::read_with(&mut text.as_bytes(), None, Verify::IfHeader, DocumentPurpose::Seed);
        let seed = file.and_then(Self::from_file).map_err(|error| match error {
            ReadError::Empty => Error::new(None, EMPTY_FILE),
            ReadError::Invalid { line, reason } => Error::new(usize::try_from(line).ok(), reason),
            ReadError::Count { .. } | ReadError::Checksum { .. } | ReadError::AfterEnd { .. } => {
                Error::new(None, format!("{error}; if you edited it, remove its header line"))
            }
            _ => Error::new(None, error),
        })?;
        match seed.roles.iter().find_map(|role| role.invalid_ranges.first()) {
            Some((_, error)) => Err(error.clone()),
            None => Ok(seed),
        }
    }

    /// Returns the value of the `auth` field, if the file has one.
    pub(crate) fn explicit_auth(&self) -> Option<bool> {
        self.auth_line.map(|_| self.auth)
    }

    fn from_file(file: KeyFile) -> Result<Self, ReadError> {
        if let KeyFile::Document(seed) = file {
            return Ok(seed);
        }
        if let Some(doubts) = file.doubts() {
            return Err(ReadError::Content(doubts));
        }
        let mut seed = Self::default();
        for pair in file.pairs() {
            let KeyValue { key, value, lease, .. } = pair?;
            let put = PutRequest { key, value, lease, ..PutRequest::default() };
            if put.lease != 0 {
                let Some(ttl) = file.ttl(put.lease) else {
                    seed.expired += 1;
                    continue;
                };
                seed.leases.insert(put.lease, ttl);
            }
            seed.keys.push((None, put));
        }
        Ok(seed)
    }

    pub(super) fn from_document(root: &YamlNode) -> Result<Self, Error> {
        let top = root.entries("the file")?;
        reject_other_output(root, top.clone())?;
        let is_section = |YamlEntry { name, value }: YamlEntry| {
            !value.is_scalar()
                && matches!(&name.to_ascii_lowercase()[..], b"keys" | b"users" | b"roles")
        };
        let mut seed = Self::default();
        if !top.clone().any(is_section) {
            seed.add_keys(top)?;
            return Ok(seed);
        }
        let [keys, users, roles, auth] =
            root.fields("a file with sections", ["keys", "users", "roles", "auth"])?;
        if let Some(keys) = keys {
            seed.add_keys(keys.entries("keys")?)?;
        }
        if let Some(roles) = roles {
            for entry in roles.entries("roles")? {
                seed.roles.push(accounts::role(&entry)?);
            }
        }
        if let Some(users) = users {
            let defined = seed.roles.iter().map(|role| role.name.as_str()).collect();
            for entry in users.entries("users")? {
                seed.users.push(accounts::user(&entry, &defined)?);
            }
        }
        seed.auth_line = auth.as_ref().map(|node| node.line);
        seed.auth = match auth {
            Some(node) => node.boolean("auth")?,
            None => !seed.users.is_empty(),
        };
        Ok(seed)
    }

    fn add_keys(&mut self, entries: YamlEntries<'_>) -> Result<(), Error> {
        self.keys.reserve(entries.size_hint().0);
        for YamlEntry { name: key, value: node } in entries {
            // `quoted` would allocate for every key.
            let name = String::from_utf8_lossy(&key);
            let value = node.bytes(format_args!("the value of {name:?}"))?;
            self.keys.push((Some(node.line), PutRequest { key, value, ..PutRequest::default() }));
        }
        Ok(())
    }
}

/// Each map of scalars that [`reject_other_output`] rejects has one of these keys.
pub(super) const SUSPECT_KEYS: [&str; 5] = ["type", "ClusterID", "Error", "code", "caller"];

/// Rejects output of etcd and its tools, such as an error message, that happens to parse as a map.
fn reject_other_output(root: &YamlNode, mut entries: YamlEntries<'_>) -> Result<(), Error> {
    let has = |name: &str| root.get(name).is_some();
    let is_gateway_error_field =
        |entry: YamlEntry| matches!(&entry.name[..], b"error" | b"code" | b"message" | b"details");
    let kind = root.get("type").and_then(|node| node.text("type").ok());
    let reason = if Form::of_export_line(kind.as_deref(), &has).is_some() {
        "this is one record of an export; to store it as keys, put it in a `keys` section"
    } else if has("ClusterID") && has("RaftTerm")
        || has("header") && root.get("kvs").is_some_and(|node| !node.is_scalar())
    {
        "this output format of `get` cannot be loaded; use -w json or -w ndjson"
    } else if entries.clone().next().is_some_and(|entry| entry.name == "Error")
        || has("code") && has("message") && entries.all(is_gateway_error_field)
        || ["level", "ts", "caller", "msg"].into_iter().all(has)
    {
        "this is an error message; to store it as keys, put it in a `keys` section"
    } else {
        return Ok(());
    };
    Err(Error::new(None, reason))
}
