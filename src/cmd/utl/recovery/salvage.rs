//! `ekutl salvage`: recovers the keys of a damaged input into a new snapshot.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::common::{self, SourceArgs, abridge, paragraph, section};
use super::next_restore::{self, Task};
use super::{Error, Exit, UtlContext};
use crate::base::text;
use crate::base::text::shell::quote_path;
use crate::cmd::Progress;
use crate::cmd::input::Opened;
use crate::cmd::offline::input_flags;
use crate::cmd::output::{OutputOptions, Show, StructuredReport, escape_controls};
use crate::cmd::parser;
use crate::doctor::repair::Procedure;
use crate::format::input::InputSubject;
use crate::recovery::{
    ListedKey, MAX_BASES, ReportedKeys, RevisionRange, SalvageBase, SalvageOptions, SalvageReport,
    UncommittedWrite, salvage,
};
use crate::store::{End, KeyRange};

const MAX_ITEMS: usize = 10;

#[derive(Debug, clap::Args)]
#[command(next_help_heading = parser::NATIVE_ONLY)]
pub(in crate::cmd::utl) struct SalvageArgs {
    /// Snapshot file to create (required)
    #[arg(long, value_name = "string")]
    out: Option<PathBuf>,
    /// Add a snapshot, a continuous backup or another member's data (repeatable)
    #[arg(long, value_name = "path")]
    base: Vec<PathBuf>,
    /// Include the WAL writes that the cluster is not known to have committed
    #[arg(long)]
    include_uncommitted: bool,
    /// Recover the keys as they were at this revision
    #[arg(long, value_name = "revision", visible_alias = "rev")]
    to_rev: Option<String>,
    /// etcd release that wrote the WAL, such as 3.6.14; a few permission checks depend on it
    #[arg(long, value_name = "string")]
    etcd_version: Option<String>,
    /// For scripts: `stop` fails and keeps no snapshot if keys may be lost, and `continue` accepts that
    ///
    /// With either value, a result that only lacks a proof or its history exits with 0.
    #[arg(long, value_name = "stop|continue")]
    on_loss: Option<String>,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &SalvageArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let out = common::required_out(args.out.as_deref())?;
    let to_revision = args.to_rev.as_deref().map(parse_revision).transpose()?;
    let etcd_version = match &args.etcd_version {
        Some(text) => Some(SalvageOptions::parse_release(text).ok_or_else(|| {
            Error::usage(format!("--etcd-version must be a release such as 3.6.14, found {text:?}"))
        })?),
        None => None,
    };
    if let Some(text) = args.on_loss.as_deref().filter(|it| !matches!(*it, "stop" | "continue")) {
        return Err(Error::usage(format!("--on-loss must be stop or continue, found {text:?}")));
    }
    let output = context.output()?;
    let input = args.source.open(context)?;
    let bases = open_bases(&args.base, context)?;
    let to_base = |base: &Opened| SalvageBase {
        path: base.path().to_owned(),
        wal_dir: base.wal_dir().map(Path::to_owned),
    };
    let options = SalvageOptions {
        bases: bases.iter().map(|(base, _)| to_base(base)).collect(),
        to_revision,
        include_uncommitted: args.include_uncommitted.then_some(true),
        etcd_version,
    };
    let progress = Progress::start(context.mode, "salvaging");
    let files = input.files(&context.reader.opening);
    let mut report = salvage(files, out, &options).map_err(common::failure)?;
    drop(progress);
    if input.is_narrowed_to_snapshot() && to_revision.is_none() {
        report.mark_snapshot_of_directory();
    }
    let holder =
        bases.iter().find(|(base, _)| report.base_with_revision.as_deref() == Some(base.path()));
    let base_command = holder.map(|(_, base)| base_command(base, report.revision, out, context));
    let mut written = Written { base_command, ..Written::new(out, report, context) };
    // Print no restore steps with `--on-loss`, because the script or plan that passes it has its
    // own.
    if args.on_loss.is_none() {
        let task = if to_revision.is_some() { Task::EarlierRevision } else { Task::Repair };
        written.add_restore(task, &input, context);
    }
    let stops = args.on_loss.as_deref() == Some("stop") && written.report.has_loss();
    if stops {
        std::fs::remove_file(out)?;
    }
    context.show(&output, &written)?;
    if stops {
        return Err(Error::new(format!("keys may be lost, so {} was not kept", out.display()))
            .hint(
                "if you have a backup or another member's data, add it with --base, or \
                 restore that backup instead",
            )
            .hint("to accept the loss, repeat the command with --on-loss continue"));
    }
    Ok(if written.complete || args.on_loss.is_some() { Exit::Success } else { Exit::Error })
}

fn parse_revision(text: &str) -> Result<i64, Error> {
    match text.parse::<i64>() {
        Ok(revision) if revision > 0 => Ok(revision),
        _ => Err(Error::usage(format!("--to-rev must be a positive integer, found {text:?}"))),
    }
}

/// Returns each base, with the argument that supplied it.
///
/// A continuous backup also supplies its chain's snapshot, because only that has an exact raft index.
fn open_bases<'a>(
    arguments: &'a [PathBuf],
    context: &UtlContext,
) -> Result<Vec<(Rc<Opened>, &'a PathBuf)>, Error> {
    let reader = &context.reader;
    let mut bases = Vec::new();
    let mut room = MAX_BASES.saturating_sub(arguments.len());
    for argument in arguments {
        let base = reader.input(argument, None, InputSubject::Keys);
        let base = base.map_err(|error| error.with_exit(Exit::CannotTell))?;
        match if room > 0 { reader.chain_snapshot(&base) } else { Ok(None) } {
            Ok(Some(snapshot)) => {
                bases.push((snapshot, argument));
                room -= 1;
            }
            Ok(None) => {}
            Err(error) => reader.warn(format_args!("the chain's snapshot is left out: {error}")),
        }
        bases.push((base, argument));
    }
    Ok(bases)
}

/// Returns the command that reads a revision from a base alone.
fn base_command(base: &Path, revision: i64, out: &Path, context: &UtlContext) -> String {
    let out = out.with_extension("base.db");
    let base = quote_path(base);
    let out = quote_path(&out);
    let flags = input_flags(&context.given);
    format!("ekutl salvage {base} --to-rev {revision} --out {out}{flags}")
}

/// A snapshot that was written, and what it holds.
#[derive(serde::Serialize)]
pub(super) struct Written {
    out: String,
    complete: bool,
    #[serde(flatten)]
    report: SalvageReport,
    #[serde(rename = "baseCommand", skip_serializing_if = "Option::is_none")]
    base_command: Option<String>,
    #[serde(skip)]
    restore: Option<Procedure>,
}

impl Written {
    pub(super) fn new(out: &Path, mut report: SalvageReport, context: &UtlContext) -> Self {
        context.reader.name_inputs(report.problems.iter_mut().chain(&mut report.notes));
        Self {
            out: out.display().to_string(),
            complete: report.is_complete(),
            report,
            base_command: None,
            restore: None,
        }
    }

    /// Adds the steps that restore the snapshot, which was made from `input`.
    pub(super) fn add_restore(&mut self, task: Task, input: &Opened, context: &UtlContext) {
        let files = input.files(&context.reader.opening);
        let snapshot = Path::new(&self.out);
        self.restore =
            Some(next_restore::steps(task, files, input.is_unpacked(), snapshot, &self.report));
    }

    /// Says how much was recovered, and how much was not.
    fn headline(&self) -> String {
        let report = &self.report;
        let recovered = format!("{} recovered", text::count(report.keys, "key"));
        let (status, lost) = if self.complete {
            ("complete", "none lost".to_owned())
        } else {
            match report.estimated_lost_keys {
                None => ("partial", "an unknown number lost".to_owned()),
                Some(0) => ("unverified", "none known to be lost".to_owned()),
                Some(lost) => {
                    let percent = (lost * 100).div_ceil(lost + report.keys);
                    ("partial", format!("about {lost} lost ({percent}%)"))
                }
            }
        };
        let mut line = format!("{status}: {recovered}, {lost}");
        let missing = report.missing_keys.count - report.missing_keys.probably_deleted;
        if let doubtful @ 1.. = report.uncertain_keys.count + missing {
            line += &format!(", {doubtful} in doubt");
        }
        if let outdated @ 1.. = report.possibly_outdated_keys {
            line += &format!(", {outdated} may be outdated or deleted");
        }
        if report.may_end_early {
            line += "; later writes may be missing";
        }
        if let count @ 1.. = report.omitted_v2_keys {
            line += &format!("; up to {} not carried over", text::count(count, "v2 key"));
        }
        line
    }

    fn write_next_step(&self, out: &mut dyn Write) -> io::Result<()> {
        let report = &self.report;
        let Some(restore) = &self.restore else { return Ok(()) };
        let advice = if report.has_unread_wal {
            "Salvage the data directory instead of its database file, with another --out."
        } else if report.is_running || self.complete {
            ""
        } else if report.needs_base || report.may_end_early {
            "If you have a backup that you have not tried, or another member's data, salvage \
             again with --base. Otherwise review the problems, and restore the snapshot."
        } else {
            "Review the problems before you restore the snapshot."
        };
        writeln!(out, "\nNext:")?;
        if let Some(command) = &self.base_command {
            let text = "The backup itself holds this revision. If you know that it is the right \
                        backup, read the revision from it.";
            paragraph(out, "  ", text)?;
            writeln!(out, "    {}", escape_controls(command))?;
        }
        if !advice.is_empty() {
            paragraph(out, "  ", advice)?;
        }
        if report.has_unread_wal {
            return Ok(());
        }
        for step in restore.steps() {
            paragraph(out, "  ", &step.description)?;
            for command in &step.commands {
                writeln!(out, "    {}", escape_controls(command))?;
            }
        }
        Ok(())
    }
}

impl StructuredReport for Written {
    const BYTES: &[&str] = &["key", "range_end"];
}

impl Show for Written {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let report = &self.report;
        let SalvageReport { revision, keys, leases, users, roles, rows, .. } = report;
        let auth = if report.auth_enabled { "enabled" } else { "disabled" };
        writeln!(out, "{}: {}", escape_controls(&self.out), self.headline())?;
        writeln!(
            out,
            "revision {revision}, keys {keys}, leases {leases}, users {users}, roles {roles}, auth \
             {auth}"
        )?;
        section(out, "Problems", &report.problems)?;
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
            section(out, heading, &names(list, false))?;
            section(
                out,
                "Keys that are left out because they were probably deleted",
                &names(list, true),
            )?;
        }
        let uncommitted = &report.uncommitted_writes;
        let action = if uncommitted.included { "included" } else { "left out" };
        let writes =
            abridge(uncommitted.writes.iter().map(describe), uncommitted.count as usize, MAX_ITEMS);
        section(out, &format!("Writes that are not known to be committed ({action})"), &writes)?;
        section(out, "Notes", &report.notes)?;
        self.write_next_step(out)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        output.serialize(self, out)
    }
}

fn ranges(ranges: &[RevisionRange]) -> Vec<String> {
    let texts = ranges.iter().map(|RevisionRange { from, to }| match to {
        Some(to) if to == from => from.to_string(),
        Some(to) => format!("{from} to {to}"),
        None if *from <= 1 => "all".to_owned(),
        None => format!("{from} and later, if any"),
    });
    abridge(texts, ranges.len(), MAX_ITEMS)
}

/// Lists either the keys that were probably deleted, or the others.
fn names(list: &ReportedKeys, deleted: bool) -> Vec<String> {
    let keys = list.keys.iter().filter(|listed| listed.is_probably_deleted == deleted);
    let texts = keys.map(|ListedKey { key, revision, .. }| match revision {
        0 => key.escape_ascii().to_string(),
        revision => format!("{} (revision {revision})", key.escape_ascii()),
    });
    let count = if deleted { list.probably_deleted } else { list.count - list.probably_deleted };
    abridge(texts, count as usize, MAX_ITEMS)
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
