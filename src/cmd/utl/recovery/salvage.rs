//! `ekutl salvage`: recovers the keys of a damaged input into a new snapshot.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::common::{self, SourceArgs, abridge, section};
use super::{Context, Exit, Failure};
use crate::cmd::Progress;
use crate::cmd::compat::cobra;
use crate::cmd::output::{Format, Look, Show, legible};
use crate::recovery::{
    KeyList, Revisions, SalvageOptions, SalvageReport, UncommittedWrite, salvage,
};
use crate::store::{End, KeyRange};

const MAX_ITEMS: usize = 10;

#[derive(Debug, clap::Args)]
#[command(next_help_heading = cobra::BEYOND)]
pub(in crate::cmd::utl) struct SalvageArgs {
    /// Snapshot file to create (required)
    #[arg(long, value_name = "string")]
    out: Option<PathBuf>,
    /// Add an older backup or another member's data (repeatable)
    #[arg(long, value_name = "file")]
    base: Vec<PathBuf>,
    /// Include the WAL writes that the cluster is not known to have committed
    #[arg(long)]
    include_uncommitted: bool,
    /// Recover the keys as they were at this revision
    #[arg(long, value_name = "revision")]
    to_rev: Option<String>,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &SalvageArgs, context: &mut Context) -> Result<Exit, Failure> {
    let out = common::required_out(args.out.as_deref())?;
    let parse = |text: &str| {
        let revision = text.parse::<i64>().ok().filter(|revision| *revision > 0);
        revision.ok_or_else(|| {
            Failure::Args(format!("--to-rev must be a positive integer, found {text:?}"))
        })
    };
    let to_revision = args.to_rev.as_deref().map(parse).transpose()?;
    let look = common::look::<Written>(context)?;
    let path = args.source.unpack(context)?;
    let unpack = |base| context.input(base).map_err(|failure| failure.with_exit(Exit::CannotTell));
    let bases = args.base.iter().map(unpack).collect::<Result<_, _>>()?;
    let options =
        SalvageOptions { bases, to_revision, include_uncommitted: args.include_uncommitted };
    let progress = Progress::until_done(context.voice, "salvaging");
    let report =
        salvage(args.source.input(&path, context), out, &options).map_err(common::failure)?;
    drop(progress);
    let written = Written::new(out, report, context);
    context.show(&look, &written)?;
    Ok(if written.complete { Exit::Success } else { Exit::Error })
}

/// A snapshot that was written, and what it holds.
#[derive(serde::Serialize)]
pub(super) struct Written {
    out: String,
    complete: bool,
    #[serde(flatten)]
    report: SalvageReport,
}

impl Written {
    pub(super) fn new(out: &Path, mut report: SalvageReport, context: &Context) -> Self {
        context.name_inputs(report.problems.iter_mut().chain(&mut report.notes));
        Self { out: out.display().to_string(), complete: report.is_complete(), report }
    }
}

impl Show for Written {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];

    fn simple(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        let report = &self.report;
        let SalvageReport { revision, keys, leases, users, roles, rows, .. } = report;
        let status = if self.complete { "complete" } else { "partial or unverified" };
        let auth = if report.auth_enabled { "enabled" } else { "disabled" };
        writeln!(out, "{}: {status}", legible(&self.out))?;
        writeln!(
            out,
            "revision {revision}, keys {keys}, leases {leases}, users {users}, roles {roles}, auth \
             {auth}"
        )?;
        writeln!(
            out,
            "\nKey revisions: {}, of which the WAL confirms {}",
            rows.total, rows.confirmed_by_wal
        )?;
        for (count, source) in [
            (rows.tree, "the database tree"),
            (rows.older_tree, "the tree of the other meta page"),
            (rows.orphaned_pages, "orphaned pages"),
            (rows.damaged_pages, "damaged pages"),
            (rows.base, "a base"),
            (rows.wal, "WAL replay"),
            (rows.inferred, "WAL writes whose outcome or revision is an estimate"),
        ] {
            if count > 0 {
                writeln!(out, "  {count} from {source}")?;
            }
        }
        section(out, "Missing revisions", &ranges(&report.missing_revisions))?;
        section(out, "Unverified revisions", &ranges(&report.unverified_revisions))?;
        for (heading, list) in [
            ("Keys that were corrected from a more reliable source", &report.corrected_keys),
            ("Keys that may be wrong, outdated or deleted", &report.uncertain_keys),
            ("Keys that may be missing", &report.missing_keys),
            (
                "Keys from orphaned pages that nothing confirms or contradicts",
                &report.unconfirmed_keys,
            ),
            (
                "Keys with the right value but an estimated revision or version",
                &report.renumbered_keys,
            ),
        ] {
            section(out, heading, &names(list))?;
        }
        let uncommitted = &report.uncommitted_writes;
        let action = if uncommitted.included { "included" } else { "left out" };
        let writes =
            abridge(uncommitted.writes.iter().map(describe), uncommitted.count as usize, MAX_ITEMS);
        section(out, &format!("Writes that are not known to be committed ({action})"), &writes)?;
        section(out, "Problems", &report.problems)?;
        section(out, "Notes", &report.notes)
    }

    fn json(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        Ok(serde_json::to_writer(out, self)?)
    }
}

fn ranges(ranges: &[Revisions]) -> Vec<String> {
    let texts = ranges.iter().map(|Revisions { from, to }| match to {
        Some(to) if to == from => from.to_string(),
        Some(to) => format!("{from} to {to}"),
        None if *from <= 1 => "all".to_owned(),
        None => format!("{from} and later, if any"),
    });
    abridge(texts, ranges.len(), MAX_ITEMS)
}

fn names(list: &KeyList) -> Vec<String> {
    let texts = list.keys.iter().map(|listed| match listed.revision {
        0 => listed.key.escape_ascii().to_string(),
        revision => format!("{} (revision {revision})", listed.key.escape_ascii()),
    });
    abridge(texts, list.count as usize, MAX_ITEMS)
}

fn describe(write: &UncommittedWrite) -> String {
    let key = write.key.escape_ascii();
    let subject = match (&write.lease, KeyRange::new(&write.key, &write.range_end).end) {
        (Some(lease), _) => lease.clone(),
        (None, End::One) => key.to_string(),
        (None, End::Open) => format!("{key} and all later keys"),
        (None, End::Before(end)) => format!("{key} up to {}", end.escape_ascii()),
    };
    format!("entry {}: {} {subject}", write.index, write.operation)
}
