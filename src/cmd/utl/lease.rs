//! `ekutl lease list`: shows the leases in a database.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{self, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};

use super::UtlContext;
use super::cli::reader_timeout;
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::offline::CheckArgs;
use crate::cmd::output::fields::lease_hex;
use crate::cmd::output::{OutputFormat, printable_bytes, table};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Progress, formats};
use crate::inspect::analysis::{StoredLease, StoredRevisions, leases};

/// List the leases in a snapshot or data directory
#[derive(Debug, clap::Args)]
#[command(override_usage = "lease <subcommand>", after_long_help = "  ekutl lease list backup.db")]
pub(super) struct LeaseArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Show each lease with its granted TTL
    #[command(
        override_usage = "list [options] <file|data-dir>",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekutl lease list backup.db --keys",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    List(ListArgs),
}

#[derive(Debug, clap::Args)]
struct ListArgs {
    /// Also list the keys that use each lease
    #[arg(long)]
    keys: bool,
    #[command(flatten)]
    checks: CheckArgs,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<std::path::PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &LeaseArgs, context: &mut UtlContext) -> Result<(), Error> {
    let Command::List(args) = &args.command;
    let [input] = &args.args[..] else {
        return Err(Error::usage("lease list takes one snapshot, database or data directory"));
    };
    let format = context.output()?.format;
    let input = context.reader.source(input, args.wal_dir.as_deref())?;
    let found = input.read(args.checks, context, |database, context| {
        let progress = Progress::start(context.mode, "scanning");
        Ok(leases(&StoredRevisions::open(database)?, args.keys, &|done, total| {
            progress.update(done, total)
        })?)
    })?;
    let out = &mut context.out;
    let mut objects = found.iter().map(|(id, lease)| to_json(*id, lease, args.keys));
    if format == OutputFormat::Ndjson {
        return Ok(objects.try_for_each(|object| writeln!(out, "{object}"))?);
    }
    let all = json!({"leases": Vec::from_iter(objects)});
    Ok(SummaryFormat::of(format).write(&all, out, |_, out| write_table(&found, args.keys, out))?)
}

fn to_json(id: i64, lease: &StoredLease, with_keys: bool) -> Value {
    let mut object = json!({"id": lease_hex(id), "granted_ttl": lease.granted_ttl});
    if with_keys {
        let keys = lease.keys.iter().map(|key| match str::from_utf8(key) {
            Ok(text) => json!({"key": text}),
            Err(_) => json!({"key_b64": BASE64_STANDARD.encode(key)}),
        });
        object["keys"] = keys.collect();
    }
    object
}

/// Writes one row per key, and one for each lease without keys.
fn write_table(
    leases: &BTreeMap<i64, StoredLease>,
    with_keys: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut rows = Vec::new();
    for (id, lease) in leases {
        let row = |key: String| vec![lease_hex(*id), format!("{}s", lease.granted_ttl), key];
        rows.extend(lease.keys.iter().map(|key| row(printable_bytes(key))));
        if lease.keys.is_empty() {
            rows.push(row(String::new()));
        }
    }
    let headings: &[&str] = if with_keys { &["lease", "ttl", "key"] } else { &["lease", "ttl"] };
    table::borderless(out, headings, &rows)
}
