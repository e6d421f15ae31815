//! `import`: writes the keys of a file to the cluster.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, BufWriter, IsTerminal, Read};

use crate::analysis::export::ReadError;
use crate::analysis::seed::{KeyFile, Verify};
use crate::client::edit::{Action, ImportOptions, Plan, Summary, import};
use crate::cmd::analysis::{ChecksumArgs, SummaryFormat, count, escape, key_file_hint};
use crate::cmd::ctl::bulk::{Report, explain, list_changes};
use crate::cmd::ctl::confirm::preview;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, complain};
use crate::cmd::output::stderr;
use crate::cmd::{Exit, Progress};
use crate::input::{decompress, to_utf8};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "import [options] [file]",
    after_help = "The input is an export, the output of `get -w json` or `-w ndjson`, or a YAML or \
                  JSON map of keys to values. It is read from stdin if no file is given, and may be \
                  compressed with gzip, zstd or xz. It is checked completely before the first \
                  write. To finish an interrupted import, run it again.\n\n\
                  Exit codes: 3 if the input is invalid, 7 if keys were skipped because they \
                  exist with another value or lease.",
    after_long_help = "  ekctl import --dry-run app.ndjson\n  \
                       ekutl export --deleted --exact-key /app/config backup.db | ekctl import"
)]
pub struct ImportArgs {
    /// List the changes, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Replace keys that exist with another value or lease
    #[arg(long)]
    overwrite: bool,
    /// Import keys without their leases, so that they never expire
    #[arg(long)]
    ignore_leases: bool,
    #[command(flatten)]
    checksum: ChecksumArgs,
    /// Accept output of `get` that seems to be partial, without values, or still encoded
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &ImportArgs, context: &mut Context) -> Result<(), Failure> {
    let path = match &args.args[..] {
        [] if !io::stdin().is_terminal() => None,
        [path] => (path != "-").then_some(path.as_os_str()),
        _ => return Err(Failure::args("import takes one file, or its input on stdin")),
    };
    let session = context.connect()?;
    let format = SummaryFormat::of(session.look.format)?;
    let progress = Progress::until_done(context.voice, "importing");
    let verify = args.checksum.verify(Verify::Always);
    let file = open(path, verify)
        .map_err(|error| rejected(path, &error.to_string(), key_file_hint(&error)))?;
    if let Some(doubts) = file.doubts().filter(|_| !args.force) {
        return Err(rejected(path, &doubts, "pass --force to import it as it is"));
    }
    if file.has_accounts() {
        let hint = "remove those sections, or load the file with `ekd --seed`";
        return Err(rejected(path, "import does not set up users, roles or auth", hint));
    }

    let &ImportArgs { dry_run, overwrite, ignore_leases, .. } = args;
    let options = ImportOptions { dry_run, overwrite, ignore_leases };
    let (client, mut plan) = (session.patient(), Plan::default());
    let update = |done, total| progress.update(done, total);
    let imported = session.block_on(import(&client, &file, options, &mut plan, &update));
    drop(progress);
    if let Err(error) = imported {
        let written = plan.summary.written();
        if written > 0 && !dry_run {
            let keys = count(written, "key");
            complain(&format!("note: wrote at least {keys}; run the import again to finish\n"));
        }
        return Err(explain(error, &session));
    }
    let report = match (dry_run, format) {
        (false, _) => Report::finished("Imported", &plan.summary, None),
        // Scripts expect only the summary line on stdout.
        (true, SummaryFormat::Text) => {
            list_changes(&plan, &mut BufWriter::new(stderr()))?;
            Report::finished("Dry run", &plan.summary, None)
        }
        (true, _) => Report::dry_run(&plan, None),
    };
    report.write(format, &mut context.out)?;
    if file.key_count() == 0 {
        complain("warning: the input has no keys; check the command that produced it\n");
    }
    report_skipped(&plan.summary, &file)
}

fn open(path: Option<&OsStr>, verify: Verify) -> Result<KeyFile, ReadError> {
    let input: Box<dyn Read> = match path.map(File::open).transpose()? {
        Some(file) if KeyFile::starts_with_json(&file) => return KeyFile::open(file, verify),
        Some(file) => Box::new(file),
        None => Box::new(io::stdin()),
    };
    KeyFile::read(&mut to_utf8(decompress(input)?)?, None, verify)
}

fn rejected(path: Option<&OsStr>, reason: &str, hint: &str) -> Failure {
    let name = path.map_or("stdin".into(), OsStr::to_string_lossy);
    Failure::with(
        Exit::InvalidInput,
        format!("{name}: {reason}; nothing was imported\nhint: {hint}"),
    )
}

fn report_skipped(summary: &Summary, file: &KeyFile) -> Result<(), Failure> {
    let list = |action, total| {
        let skipped = summary.first_skipped.iter().filter(|change| change.action() == action);
        (count(total, "key"), preview(skipped.map(|change| escape(&change.key)), total))
    };
    if summary.expired > 0 {
        let (keys, names) = list(Action::Expired, summary.expired);
        let reason = match file {
            KeyFile::Get(_) => "is not in the cluster",
            _ => "ended before the export",
        };
        complain(&format!(
            "warning: skipped {keys} whose lease {reason}:{names}\n\
             hint: pass --ignore-leases to import keys without leases\n"
        ));
    }
    if summary.conflicts == 0 {
        return Ok(());
    }
    let (keys, names) = list(Action::Exists, summary.conflicts);
    let text = format!(
        "skipped {keys} with another value or lease in the cluster:{names}\n\
         hint: pass --overwrite to replace existing keys"
    );
    Err(Failure::with(Exit::Conflict, text))
}
