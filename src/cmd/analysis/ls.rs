//! The flags and the output of both `ls` commands.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use serde_json::{Value, json};

use super::tree::add_key;
use super::{SummaryFormat, check_revision, escape};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::fields::lease_hex;
use crate::cmd::output::{Color, OutputFormat, humanize, table, write_hint};
use crate::cmd::selection::{Positional, SelectorArgs, warn_empty};
use crate::cmd::{Mode, Progress};
use crate::keys::analysis::json::member;
use crate::keys::analysis::{Fetch, KeyNode, KeySelector, KeySource, KeyTree, Level, SourceError};
use crate::ops::analysis::is_denied;

const PLAIN_PREFIX_HINT: &str = "`ls` takes a directory or a key, and `tree` takes any prefix; for \
                                 keys such as user:1, pass --delimiter :";

#[derive(Debug, clap::Args)]
pub(crate) struct LsFlags {
    /// Also show the size, the revision of the last change, and the TTL
    ///
    /// For a directory, they are the size of all values below it, and their newest revision.
    #[arg(long, short)]
    long: bool,
    /// List all levels
    #[arg(long, short)]
    recursive: bool,
    /// Separator between the levels of a key
    #[arg(long, value_name = "string", default_value = "/")]
    delimiter: OsString,
    /// Read as of this revision
    #[arg(long, value_name = "int")]
    rev: Option<i64>,
    #[command(flatten)]
    keys: SelectorArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

/// Returns the TTL of each lease in seconds, or `None` for a lease that is gone.
pub(crate) type TtlLookup<'a> = &'a dyn Fn(&[i64]) -> Result<Vec<Option<i64>>, SourceError>;

/// A checked `ls` command line.
pub(crate) struct Ls<'a> {
    flags: &'a LsFlags,
    /// The selection as it was typed.
    typed: KeySelector,
    /// The selection in which each prefix is a directory.
    pub(crate) selector: KeySelector,
    pub(crate) revision: i64,
}

/// What `-l` shows of a key or a directory.
#[derive(Debug, Clone, Copy, Default)]
struct NodeDetails {
    value_bytes: u64,
    mod_revision: i64,
    /// 0 unless the name is a key with a lease.
    lease: i64,
}

/// The keys below one name.
struct Directory {
    keys: KeyTree,
    /// One item for each node. Empty without `-l`.
    details: Vec<NodeDetails>,
}

pub(crate) struct Listing<'a> {
    flags: &'a LsFlags,
    directories: Vec<Directory>,
    /// Sorted by the lease.
    ttls: Vec<(i64, Option<i64>)>,
}

/// One line of a listing.
struct ListedName<'a> {
    name: &'a [u8],
    is_directory: bool,
    details: Option<NodeDetails>,
}

impl LsFlags {
    /// Checks the flags. Also returns up to `inputs` files from the arguments.
    pub(crate) fn prepare(&self, inputs: usize) -> Result<(Ls<'_>, Vec<OsString>), Diagnostic> {
        if self.delimiter.is_empty() {
            return Err("--delimiter must not be empty".into());
        }
        let (typed, files) = self.keys.parse(&self.args, inputs, Positional::Prefix)?;
        let directories = typed.prefixes().iter().map(|it| self.as_directory(it)).collect();
        let selector = narrowed_like(&typed, directories, typed.exact_keys().to_vec());
        Ok((Ls { flags: self, typed, selector, revision: check_revision(self.rev)? }, files))
    }

    pub(crate) fn arguments(&self) -> &[OsString] {
        &self.args
    }

    fn as_directory(&self, prefix: &[u8]) -> Vec<u8> {
        let delimiter = self.delimiter.as_bytes();
        if prefix.is_empty() || prefix.ends_with(delimiter) {
            return prefix.to_vec();
        }
        [prefix, delimiter].concat()
    }
}

/// Selects other prefixes and keys with the filters of `selector`.
fn narrowed_like(
    selector: &KeySelector,
    prefixes: Vec<Vec<u8>>,
    keys: Vec<Vec<u8>>,
) -> KeySelector {
    KeySelector::new(prefixes, keys, selector.objects().clone())
        .matching(selector.patterns().clone())
}

impl<'a> Ls<'a> {
    pub(crate) fn read(
        &self,
        source: &dyn KeySource,
        ttls: TtlLookup<'_>,
    ) -> Result<Listing<'a>, SourceError> {
        let exact_keys = self.typed.without_patterns().exact_keys();
        let mut prefixes = self.typed.prefixes().to_vec();
        if prefixes.is_empty() && (exact_keys.is_empty() || self.typed.objects().is_set()) {
            prefixes.push(Vec::new());
        }
        let mut directories = Vec::new();
        for prefix in prefixes {
            let name = self.flags.as_directory(&prefix);
            let selector = narrowed_like(&self.typed, vec![name.clone()], Vec::new());
            // As with files, a name that is no directory lists itself.
            let directory = match self.read_directory(source, &name, &selector) {
                Ok(empty) if empty.is_empty() && name != prefix => {
                    self.read_own_key(source, &prefix)?.unwrap_or(empty)
                }
                Err(error) if is_denied(&error) => {
                    self.read_own_key(source, &prefix)?.ok_or(error)?
                }
                directory => directory?,
            };
            if directory.is_empty() {
                warn_empty(&selector);
                if name != prefix {
                    write_hint(PLAIN_PREFIX_HINT);
                }
            }
            directories.push(directory);
        }
        for key in self.typed.exact_keys() {
            let selector = KeySelector::key(key);
            let directory = self.read_directory(source, key, &selector)?;
            if directory.is_empty() {
                warn_empty(&selector);
            }
            directories.push(directory);
        }
        let details = directories.iter().flat_map(|directory| &directory.details);
        let mut leases = Vec::from_iter(details.map(|it| it.lease).filter(|lease| *lease != 0));
        leases.sort_unstable();
        leases.dedup();
        let ttls = leases.iter().copied().zip(ttls(&leases)?).collect();
        Ok(Listing { flags: self.flags, directories, ttls })
    }

    /// Returns the keys that are listed if their directories are empty or denied.
    pub(crate) fn own_keys(&self) -> impl Iterator<Item = KeySelector> {
        self.typed.prefixes().iter().filter_map(|prefix| self.own_key(prefix))
    }

    fn own_key(&self, prefix: &[u8]) -> Option<KeySelector> {
        if prefix.is_empty() || !self.typed.contains(prefix) {
            return None;
        }
        Some(KeySelector::key(prefix))
    }

    /// Returns `None` unless `prefix` is a key that the user may read.
    fn read_own_key(
        &self,
        source: &dyn KeySource,
        prefix: &[u8],
    ) -> Result<Option<Directory>, SourceError> {
        let Some(selector) = self.own_key(prefix) else { return Ok(None) };
        match self.read_directory(source, prefix, &selector) {
            Err(error) if is_denied(&error) => Ok(None),
            Ok(key) if key.is_empty() => Ok(None),
            key => key.map(Some),
        }
    }

    /// Reads the keys of `selector`, which all start with `name`.
    fn read_directory(
        &self,
        source: &dyn KeySource,
        name: &[u8],
        selector: &KeySelector,
    ) -> Result<Directory, SourceError> {
        let depth = if self.flags.recursive { usize::MAX } else { 1 };
        let delimiter = self.flags.delimiter.as_bytes();
        let fetch = if self.flags.long {
            Fetch::Values
        } else if self.flags.recursive {
            Fetch::Keys
        } else {
            Fetch::Level(Level { prefix: name, delimiter })
        };
        let mut keys = KeyTree::new(name);
        let mut details: Vec<NodeDetails> = Vec::new();
        let progress = Progress::start(Mode::Native, "reading keys");
        for pair in source.scan(selector, fetch, &|done, total| progress.update(done, total))? {
            let pair = pair?;
            let added = add_key(&mut keys, &pair.key, delimiter, depth);
            if !self.flags.long {
                continue;
            }
            for &node in added.nodes {
                if node == details.len() {
                    details.push(NodeDetails::default());
                }
                details[node].value_bytes += pair.value.len() as u64;
                details[node].mod_revision = details[node].mod_revision.max(pair.mod_revision);
            }
            if let Some(node) = added.own_node {
                details[node].lease = pair.lease;
            }
        }
        Ok(Directory { keys, details })
    }
}

impl Directory {
    fn is_empty(&self) -> bool {
        self.keys.root().keys() == 0
    }
}

impl Listing<'_> {
    pub(crate) fn write(&self, format: OutputFormat, out: &mut dyn Write) -> io::Result<()> {
        match format {
            OutputFormat::Ndjson => {
                self.visit(&mut |entry| writeln!(out, "{}", self.to_json(&entry)))
            }
            OutputFormat::Json | OutputFormat::Yaml => {
                let mut entries = Vec::new();
                self.visit(&mut |entry| {
                    entries.push(self.to_json(&entry));
                    Ok(())
                })?;
                SummaryFormat::of(format).write(&json!({"entries": entries}), out, |_, _| Ok(()))
            }
            _ if self.flags.long => self.write_table(out),
            _ => self.visit(&mut |entry| writeln!(out, "{}", entry.label())),
        }
    }

    fn write_table(&self, out: &mut dyn Write) -> io::Result<()> {
        let mut rows = Vec::new();
        self.visit(&mut |entry| {
            let details = entry.details.unwrap_or_default();
            let ttl = self.ttl(details.lease).map_or("-".into(), |seconds| format!("{seconds}s"));
            let revision = details.mod_revision.to_string();
            rows.push(vec![entry.label(), humanize(details.value_bytes), revision, ttl]);
            Ok(())
        })?;
        if rows.is_empty() {
            return Ok(());
        }
        table::borderless(out, &["name", "size", "revision", "ttl"], &rows)
    }

    fn to_json(&self, entry: &ListedName<'_>) -> Value {
        let mut object = Value::from_iter([member("name", entry.name)]);
        object["directory"] = entry.is_directory.into();
        if let Some(NodeDetails { value_bytes, mod_revision, lease }) = entry.details {
            object["value_bytes"] = value_bytes.into();
            object["mod_revision"] = mod_revision.into();
            if lease != 0 {
                object["lease"] = lease_hex(lease).into();
                object["ttl_seconds"] = self.ttl(lease).into();
            }
        }
        object
    }

    fn ttl(&self, lease: i64) -> Option<i64> {
        self.ttls[self.ttls.binary_search_by_key(&lease, |(id, _)| *id).ok()?].1
    }

    /// Calls `show` for each line, in key order.
    fn visit(&self, show: &mut dyn FnMut(ListedName<'_>) -> io::Result<()>) -> io::Result<()> {
        for directory in &self.directories {
            self.visit_node(directory, directory.keys.root(), &mut Vec::new(), show)?;
        }
        Ok(())
    }

    /// `name` holds the full name of the node's parent.
    fn visit_node(
        &self,
        directory: &Directory,
        node: KeyNode<'_>,
        name: &mut Vec<u8>,
        show: &mut dyn FnMut(ListedName<'_>) -> io::Result<()>,
    ) -> io::Result<()> {
        let parent_length = name.len();
        name.extend_from_slice(node.name());
        let delimiter = self.flags.delimiter.as_bytes();
        // The listed directory is no entry of its own. Neither is the delimiter that starts a key.
        let is_listed_directory = node.index() == 0 || (parent_length == 0 && name == delimiter);
        if node.is_key() || !is_listed_directory {
            let details = directory.details.get(node.index()).copied();
            show(ListedName { name, is_directory: !node.is_key() || node.keys() > 1, details })?;
        }
        for child in node.children() {
            self.visit_node(directory, child, name, show)?;
        }
        name.truncate(parent_length);
        Ok(())
    }
}

impl ListedName<'_> {
    fn label(&self) -> String {
        let name = escape(self.name);
        if self.is_directory { Color::Name.paint(name).to_string() } else { name }
    }
}
