//! `churn`: counts the writes in a WAL.

use std::ffi::OsString;
use std::io::Write;

use crate::cmd::analysis::{QueryArgs, SummaryFormat, tables};
use crate::cmd::selection::warn_empty;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit, Progress};
use crate::format::input::InputSubject;
use crate::inspect::analysis::{churn, open_wal};
use crate::keys::analysis::ChurnCounter;

#[derive(Debug, clap::Args)]
#[command(mut_arg("by", |by| {
    by.help("Group writes by prefix, by user, or by Kubernetes resource or namespace")
}))]
pub(in crate::cmd::utl) struct ChurnArgs {
    #[command(flatten)]
    query: QueryArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &ChurnArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    const USAGE: &str = "churn takes one data directory, WAL directory or WAL segment";
    let (query, files) = args.query.query_of_wal(&args.args).map_err(Error::usage)?;
    let [input] = &files[..] else { return Err(Error::usage(USAGE)) };
    let format = SummaryFormat::of(context.output()?.format);
    let input = context.reader.input(input, None, InputSubject::Member)?;
    let log = open_wal(input.wal_dir().unwrap_or(input.path()), context.reader.opening.no_mmap)
        .map_err(|error| {
            Error::new(error).hint(format_args!("{USAGE}; for a snapshot, use `ekutl top`"))
        })?;
    let progress = Progress::start(context.mode, "reading the WAL");
    let counter = if args.query.is_by_user() {
        ChurnCounter::by_user(&query)
    } else {
        ChurnCounter::new(&query)
    };
    let mut found = churn(&log, counter, &|done, total| progress.update(done, total));
    drop(progress);
    if found.churn.total.count() == 0 {
        warn_empty(&query.selector);
    }
    context.reader.name_inputs(&mut found.damage);
    format.write(&found, &mut context.out, |found, out| {
        let first = found.first_index;
        let last = found.last_index;
        writeln!(out, "Entries:  {} (index {first} to {last})", found.entries)?;
        if args.query.is_by_user() {
            writeln!(out, "The counts include requests that failed or were denied.")?;
        }
        tables::write_churn(&found.churn, None, out)
    })?;
    context.out.flush()?;
    match found.damage.first() {
        None => Ok(Exit::Success),
        Some(damage) => Err(Error::new(format_args!("the counts may be incomplete: {damage}"))
            .hint("run `ekutl verify` to list all damage")),
    }
}
