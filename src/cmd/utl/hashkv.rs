//! `ekutl hashkv`: computes the key history hash of a file.
//!
//! Like etcdutl, it checks the output format before the path. Unlike etcdutl, it never writes.

use std::ffi::OsString;
use std::io::{self, Write};

use super::super::Progress;
use super::super::output::{OutputOptions, Show, ShowError, json, table};
use super::UtlContext;
use super::snapshot::{checks_hash, report_wrong_hash};
use crate::base::os::parallel;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, Exit, formats};
use crate::inspect::verify::find_wrong_hash;
use crate::inspect::{self, HashKvReport};

/// Compute the key history hash that members use to compare their data
///
/// If a snapshot's SHA-256 is wrong, ekutl prints the result and exits with code 1.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "hashkv <filename>",
    after_long_help = "  ekutl hashkv /var/lib/etcd --rev 1200",
    arg = reader_timeout(),
    arg = formats::status()
)]
pub(super) struct HashkvArgs {
    /// Hash the history up to this revision instead of the latest
    #[arg(
        long,
        value_name = "int",
        default_value = "0",
        hide_default_value = true,
        allow_hyphen_values = true
    )]
    rev: i64,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &HashkvArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let output = context.output()?;
    let file = args.args.first().expect("the line has exactly one argument");
    let path = context.reader.database(file)?;
    let progress = Progress::start(context.mode, "hashing");
    let checks_hash = checks_hash(&path, context);
    let (report, wrong_hash) =
        inspect::with_database(&path, &context.reader.opening, |database| {
            let hash = || if checks_hash { find_wrong_hash(database) } else { Ok(None) };
            let (wrong_hash, report) =
                parallel::join(hash, || inspect::hashkv(database.tx(), args.rev));
            Ok::<_, inspect::HistoryError>((report?, wrong_hash?))
        })?;
    drop(progress);
    context.show(&output, &report)?;
    report_wrong_hash(wrong_hash, &path, context)
}

impl HashKvReport {
    fn row(&self) -> Vec<String> {
        let hash = self.hash.to_string();
        let compact = self.compact_revision.to_string();
        vec![hash, self.revision.to_string(), compact]
    }
}

impl Show for HashKvReport {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "{}", self.row().join(", "))
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object_as(output.encoding(), out, |object| {
            object.value("hash", self.hash)?;
            object.value("hashRevision", self.revision)?;
            object.value("compactRevision", self.compact_revision)
        })
    }

    fn fields(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        writeln!(out, "\"Hash\" : {}", self.hash)?;
        writeln!(out, "\"Hash revision\" : {}", self.revision)?;
        Ok(writeln!(out, "\"Compact revision\" : {}", self.compact_revision)?)
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(table::draw_full_width(
            out,
            &["hash", "hash revision", "compact revision"],
            &[self.row()],
        )?)
    }
}
