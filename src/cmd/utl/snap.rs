//! `ekutl snap`: prints a `.snap` file, or lists the snapshot files of a member.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::{Exit, UtlContext};
use crate::cmd::output::{Encoding, OutputOptions, Show, escape_controls, humanize, table};
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, formats};
use crate::format::data_dir::Kind as PathKind;
use crate::format::input::InputSubject;
use crate::inspect::snap::{FileStatus, Member, Node, SnapFile, SnapListing, SnapReport};
use crate::inspect::{self, OpenError};

/// Print a raft .snap file, or list those of a data directory
///
/// A .snap file holds the membership and the v2 store. It has no v3 keys. If a file is damaged,
/// the command prints what still decodes and exits with code 1.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "snap [options] <file|dir>",
    after_long_help = "  ekutl snap /var/lib/etcd\n  \
        ekutl snap 0000000000000002-00000000000002ca.snap -w json",
    arg = reader_timeout(),
    arg = formats::report()
)]
pub(super) struct SnapArgs {
    /// Print only the raw payload, which is the v2 store as JSON
    #[arg(long)]
    data: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &SnapArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let [input] = &args.args[..] else {
        return Err(Error::usage("snap takes one .snap file or directory"));
    };
    let output = context.output()?;
    let input = context.reader.input(input, args.wal_dir.as_deref(), InputSubject::RaftFiles)?;
    let path = input.path();
    let errors: Vec<String> = if path.is_dir() {
        if args.data {
            let failure = Error::usage("--data needs a .snap file, not a directory");
            return Err(failure.hint("omit --data to list the files"));
        }
        let mut listing = SnapListing::read(path, input.wal_dir(), &context.reader.opening)?;
        listing.directory = context.reader.name_of(&listing.directory);
        context.reader.name_inputs(listing.files.iter_mut().flat_map(|file| &mut file.error));
        context.reader.name_inputs(listing.records.as_mut().err());
        context.show(&output, &listing)?;
        listing.files.into_iter().filter_map(|file| file.error).collect()
    } else {
        reject_other_files(path, context)?;
        let name = input.shown_path();
        let report =
            SnapReport::read(path, &name, context.reader.opening.no_mmap).map_err(damaged)?;
        if args.data {
            context.out.write_all(report.snap.json())?;
        } else {
            context.show(&output, &report)?;
        }
        report.errors.iter().map(ToString::to_string).collect()
    };
    context.out.flush()?;
    if errors.is_empty() { Ok(Exit::Success) } else { Err(damaged(errors.join("\n"))) }
}

fn damaged(error: impl std::fmt::Display) -> Error {
    Error::new(error).hint("run `ekutl doctor` on the data directory")
}

/// Backups are often named `*.snap` too, so say what the file is.
fn reject_other_files(path: &Path, context: &UtlContext) -> Result<(), Error> {
    let open = || inspect::with_database(path, &context.reader.opening, |_| Ok::<_, OpenError>(()));
    let (kind, command) = if matches!(PathKind::of(path)?, PathKind::Segment(_)) {
        ("a WAL segment", "ek-dump-logs")
    } else if open().is_ok() {
        ("a database snapshot", "ekutl snapshot status")
    } else {
        return Ok(());
    };
    let failure = Error::new(format!("{} is {kind}, not a raft .snap file", path.display()));
    Err(failure.hint(format!("read it with `{command}`")))
}

impl Show for SnapReport {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let snap = &self.snap;
        let state = &self.snap.conf_state;
        let mut field = |name: &str, value: &str| {
            let value = if value.is_empty() { "-" } else { value };
            writeln!(out, "{:<17}{}", format!("{name}:"), one_line(value))
        };
        field("file", &snap.file.to_string_lossy())?;
        let crc = match (snap.crc, self.computed_crc) {
            (stored, computed) if stored == computed => format!("ok ({stored:08x})"),
            (stored, computed) => {
                format!("mismatch (stored {stored:08x}, computed {computed:08x})")
            }
        };
        field("crc", &crc)?;
        if self.has_metadata {
            field("term", &snap.term.to_string())?;
            field("index", &snap.index.to_string())?;
            field("voters", &hex_ids(&state.voters))?;
            field("learners", &hex_ids(&state.learners))?;
            field("outgoing voters", &hex_ids(&state.voters_outgoing))?;
            field("next learners", &hex_ids(&state.learners_next))?;
            field("auto leave", &state.auto_leave().to_string())?;
        }
        field("payload", &format!("{} bytes", snap.json().len()))?;
        if let Some(store) = &self.store {
            field("cluster version", store.version.as_deref().unwrap_or_default())?;
            field("removed members", &hex_ids(&store.removed))?;
            writeln!(out, "\nmembers:")?;
            let rows: Vec<_> = store.members.iter().map(member_row).collect();
            table::borderless(out, &["id", "name", "role", "peer addrs", "client addrs"], &rows)?;
        }
        if let Some(root) = &self.tree {
            writeln!(out, "\nv2 store:\n/")?;
            write_children(root, "", out)?;
        }
        Ok(())
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let encoding = output.encoding();
        let snap = &self.snap;
        let state = &self.snap.conf_state;
        let store = self.store.as_ref();
        let conf_state = json!({
            "voters": encoding.ids(&state.voters),
            "learners": encoding.ids(&state.learners),
            "voters_outgoing": encoding.ids(&state.voters_outgoing),
            "learners_next": encoding.ids(&state.learners_next),
            "auto_leave": state.auto_leave(),
        });
        let member = |member| member_json(member, encoding);
        let stored = snap.crc;
        let computed = self.computed_crc;
        let report = json!({
            "file": snap.file.to_string_lossy(),
            "crc": { "ok": stored == computed, "stored": stored, "computed": computed },
            "term": self.has_metadata.then_some(snap.term),
            "index": self.has_metadata.then_some(snap.index),
            "conf_state": self.has_metadata.then_some(conf_state),
            "data_size": snap.json().len(),
            "cluster_version": store.map(|store| &store.version),
            "members": store.map(|store| Value::from_iter(store.members.iter().map(member))),
            "removed": store.map(|store| encoding.ids(&store.removed)),
            "store": self.tree.as_ref().map(node_json),
            "errors": Value::from_iter(self.errors.iter().map(ToString::to_string)),
        });
        write!(out, "{report}")
    }
}

fn hex_ids(ids: &[u64]) -> String {
    ids.iter().map(|id| format!("{id:x}")).collect::<Vec<_>>().join(" ")
}

fn one_line(text: &str) -> String {
    escape_controls(text).replace('\n', "\\n")
}

fn member_row(member: &Member) -> Vec<String> {
    let role = if member.is_learner { "learner" } else { "voter" };
    let peers = member.peer_urls.join(",");
    let clients = member.client_urls.join(",");
    vec![format!("{:x}", member.id), member.name.clone(), role.to_owned(), peers, clients]
}

fn member_json(member: &Member, encoding: Encoding) -> Value {
    json!({
        encoding.name("ID"): encoding.id(member.id),
        "name": member.name,
        encoding.name("peerURLs"): member.peer_urls,
        encoding.name("clientURLs"): member.client_urls,
        encoding.name("isLearner"): member.is_learner,
    })
}

fn write_children(directory: &Node, indent: &str, out: &mut dyn Write) -> io::Result<()> {
    let mut children = directory.children.iter().flatten().peekable();
    while let Some((name, node)) = children.next() {
        let (branch, below) = if children.peek().is_some() {
            ("├── ", "│   ")
        } else {
            ("└── ", "    ")
        };
        let mut line = match node.children {
            Some(_) => format!("{name}/"),
            None if node.value.is_empty() => name.clone(),
            None => format!("{name} = {}", node.value),
        };
        line.extend(node.expires().map(|time| format!(" (expires {time})")));
        writeln!(out, "{indent}{branch}{}", one_line(&line))?;
        write_children(node, &format!("{indent}{below}"), out)?;
    }
    Ok(())
}

fn node_json(node: &Node) -> Value {
    let mut object = json!({
        "path": node.path,
        "created_index": node.created_index,
        "modified_index": node.modified_index,
    });
    if let Some(time) = node.expires() {
        object["expires"] = time.into();
    }
    match &node.children {
        Some(children) => object["children"] = children.values().map(node_json).collect(),
        None => object["value"] = node.value.as_str().into(),
    }
    object
}

impl Show for SnapListing {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let number = |number: Option<u64>| number.map_or("-".to_owned(), |n| n.to_string());
        let row = |file: &SnapFile| {
            let size = humanize(file.size);
            let status = status_name(file.status).to_owned();
            vec![file.name.clone(), size, number(file.term), number(file.index), status]
        };
        let rows: Vec<_> = self.files.iter().map(row).collect();
        if !rows.is_empty() {
            table::borderless(out, &["file", "size", "term", "index", "status"], &rows)?;
        }
        let is_purged = self.records.as_ref().is_ok_and(|all| all.iter().all(|at| at.index > 0));
        let start = match self.selected() {
            Some(file) if file.error.is_some() => {
                format!("select {} and fail to load it", file.name)
            }
            Some(file) => format!("start from {}", file.name),
            None if is_purged => "cannot start: they need a usable .snap file".to_owned(),
            None => "find no .snap file to use and start from the beginning of the WAL".to_owned(),
        };
        writeln!(out, "etcd 3.4 to 3.6 {}.", one_line(&start))?;
        if let Some(record) = self.newest_record() {
            writeln!(
                out,
                "etcd 3.7 starts from the WAL's snapshot record at index {}.",
                record.index
            )?;
        }
        if let Err(error) = &self.records {
            writeln!(
                out,
                "This is unconfirmed because the WAL is unreadable: {}",
                one_line(error)
            )?;
        }
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let file = |file: &SnapFile| {
            json!({
                "name": file.name,
                "size": file.size,
                "term": file.term,
                "index": file.index,
                "status": status_name(file.status),
                "error": file.error,
            })
        };
        let record = self.newest_record().map(|at| json!({ "term": at.term, "index": at.index }));
        let listing = json!({
            "directory": self.directory.to_string_lossy(),
            "files": Value::from_iter(self.files.iter().map(file)),
            "selected": self.selected().map(|file| &file.name),
            "wal_snapshot": record,
            "wal_error": self.records.as_ref().err(),
        });
        write!(out, "{listing}")
    }
}

fn status_name(status: FileStatus) -> &'static str {
    match status {
        FileStatus::Selected => "selected",
        FileStatus::Unused => "unused",
        FileStatus::NotInWal => "not-in-wal",
        FileStatus::ReplacesDb => "replaces-db",
        FileStatus::SetAside => "set-aside",
        FileStatus::Damaged => "damaged",
    }
}
