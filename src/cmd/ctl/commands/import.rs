//! `import`: writes the keys of an export to the cluster.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, IsTerminal, Read, Write};
use std::os::unix::fs::FileExt;

use serde::Serialize;

use super::export::explain;
use crate::analysis::export::{ReadError, ValidatedExport};
use crate::client::analysis::{ImportOptions, ImportSummary, import};
use crate::cmd::analysis::{SummaryFormat, count, escape};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, complain};
use crate::cmd::{Exit, Progress};
use crate::input::decompress;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "import [options] [file]",
    after_help = "Reads stdin if no file is given. The input may be compressed with gzip, zstd or \
                  xz. It is checked completely before the first write. To finish an interrupted \
                  import, run it again.\n\n\
                  Exit codes: 3 if the input is invalid, 7 if keys were skipped because they \
                  exist with another value or lease.",
    after_long_help = "  ekctl import --dry-run app.ndjson\n  \
                       ekutl export --deleted --exact-key /app/config backup.db | ekctl import"
)]
pub struct ImportArgs {
    /// Report what would change, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Replace keys that exist with another value or lease
    #[arg(long)]
    overwrite: bool,
    /// Import keys without their leases, so that they never expire
    #[arg(long)]
    ignore_leases: bool,
    /// Accept an edited export: do not check its record count and checksum
    #[arg(long)]
    skip_checksum: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(Serialize)]
struct Outcome<'a> {
    dry_run: bool,
    #[serde(flatten)]
    summary: &'a ImportSummary,
}

pub(in crate::cmd::ctl) fn run(args: &ImportArgs, context: &mut Context) -> Result<(), Failure> {
    let path = match &args.args[..] {
        [] if !io::stdin().is_terminal() => None,
        [path] => (path != "-").then_some(path.as_os_str()),
        _ => return Err(Failure::args("import takes one file, or an export on stdin")),
    };
    let session = context.connect()?;
    let format = SummaryFormat::of(session.look.format)?;
    let progress = Progress::until_done(context.voice, "importing");
    let export = open(path, !args.skip_checksum).map_err(|error| rejected(path, &error))?;

    let &ImportArgs { dry_run, overwrite, ignore_leases, .. } = args;
    let options = ImportOptions { dry_run, overwrite, ignore_leases };
    let (client, mut summary) = (session.patient(), ImportSummary::default());
    let update = |done, total| progress.update(done, total);
    let imported = session.block_on(import(&client, &export, options, &mut summary, &update));
    drop(progress);
    if let Err(error) = imported {
        let written = summary.created + summary.overwritten;
        if written > 0 && !dry_run {
            let keys = count(written, "key");
            complain(&format!("note: wrote at least {keys}; run the import again to finish\n"));
        }
        return Err(explain(error, &session));
    }
    format.write(&Outcome { dry_run, summary: &summary }, &mut context.out, write_text)?;
    context.out.flush()?;
    report_skipped(&summary)
}

/// The export is read twice, so a pipe or compressed input goes through an unnamed file.
fn open(path: Option<&OsStr>, verify: bool) -> Result<ValidatedExport, ReadError> {
    let mut first = [0];
    let input: Box<dyn Read> = match path.map(File::open).transpose()? {
        Some(file) if file.read_exact_at(&mut first, 0).is_ok() && first == *b"{" => {
            return ValidatedExport::new(file, verify);
        }
        Some(file) => Box::new(file),
        None => Box::new(io::stdin()),
    };
    ValidatedExport::spool(decompress(input)?, verify)
}

fn rejected(path: Option<&OsStr>, error: &ReadError) -> Failure {
    let hint = match error {
        ReadError::Io(_) => "check that the file is readable and complete",
        ReadError::Spool(_) => "set TMPDIR to a directory with enough free space",
        ReadError::Empty | ReadError::NoHeader => {
            "create the input with `ekctl export` or `ekutl export`"
        }
        ReadError::Utf16 => "convert it with `iconv -f UTF-16 -t UTF-8`",
        ReadError::NotUtf8 { .. } => "save the file with UTF-8 encoding",
        ReadError::Version(_) => "use a newer ekctl",
        ReadError::Invalid { .. } => "correct that line, or export again",
        ReadError::Truncated { .. }
        | ReadError::AfterEnd { .. }
        | ReadError::Count { .. }
        | ReadError::Checksum { .. } => "export again, or pass --skip-checksum if you edited it",
    };
    let name = path.map_or("stdin".into(), OsStr::to_string_lossy);
    Failure::with(
        Exit::InvalidInput,
        format!("{name}: {error}; nothing was imported\nhint: {hint}"),
    )
}

fn write_text(Outcome { dry_run, summary }: &Outcome<'_>, out: &mut dyn Write) -> io::Result<()> {
    let ImportSummary { created, overwritten, unchanged, .. } = summary;
    let skipped = summary.conflicts + summary.expired;
    let title = if *dry_run { "Dry run" } else { "Imported" };
    writeln!(
        out,
        "{title}: {created} new, {overwritten} overwritten, {unchanged} unchanged, {skipped} skipped"
    )
}

fn report_skipped(summary: &ImportSummary) -> Result<(), Failure> {
    if summary.expired > 0 {
        complain(&format!(
            "warning: skipped {} whose lease ended before the export; pass --ignore-leases to \
             import keys without leases\n",
            count(summary.expired, "key")
        ));
    }
    if summary.conflicts == 0 {
        return Ok(());
    }
    let keys = count(summary.conflicts, "key");
    let mut lines = vec![format!("skipped {keys} with another value or lease in the cluster:")];
    lines.extend(summary.first_conflicts.iter().map(|key| format!("  {}", escape(key))));
    if let more @ 1.. = summary.conflicts - summary.first_conflicts.len() as u64 {
        lines.push(format!("  and {more} more"));
    }
    lines.push("hint: pass --overwrite to replace existing keys".into());
    Err(Failure::with(Exit::Conflict, lines.join("\n")))
}
