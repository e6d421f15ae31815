//! `top`: shows what fills a database.

use std::ffi::OsString;
use std::io::{self, Write};

use super::source::{SourceArgs, one_input};
use crate::cmd::analysis::{LiveTop, QueryArgs, SummaryFormat, count, tables};
use crate::cmd::offline::KeyInput;
use crate::cmd::output::humanize;
use crate::cmd::selection::warn_empty;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit, Progress};
use crate::inspect::analysis::{Top, top};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct TopArgs {
    #[command(flatten)]
    query: QueryArgs,
    #[command(flatten)]
    source: SourceArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &TopArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let (query, files) = args.query.query(&args.args, 1).map_err(Error::usage)?;
    let format = SummaryFormat::of(context.output()?.format);
    let input = match args.source.input(one_input("top", &files)?, context)? {
        KeyInput::Database(input) => input,
        KeyInput::File(file) => {
            LiveTop::read(&*file, &query)?.write(format, &mut context.out)?;
            return Ok(Exit::Success);
        }
    };
    let found = args.source.open(&input, context, |rows, context| {
        let progress = Progress::start(context.mode, "scanning");
        Ok(top(rows, &query, &|done, total| progress.update(done, total))?)
    })?;
    if found.usage.total.revisions == 0 {
        warn_empty(&query.selector);
    }
    format.write(&found, &mut context.out, write_text)?;
    Ok(Exit::Success)
}

/// Returns the headline figures as label, value and detail.
pub(super) fn figures(top: &Top) -> Vec<(&'static str, String, String)> {
    let total = top.usage.total;
    let compacted = match top.compact_revision {
        0 => "never compacted".into(),
        revision => format!("compacted at {revision}"),
    };
    let history = format!(
        "{}, {}",
        count(total.revisions - total.keys - total.tombstones, "old revision"),
        count(total.tombstones, "tombstone")
    );
    let estimate = |label, size| {
        (
            label,
            humanize(size),
            format!("frees about {}", humanize(top.db_size.saturating_sub(size))),
        )
    };
    let mut figures = vec![
        ("Revision", top.revision.to_string(), compacted),
        ("Live", humanize(total.live_bytes), count(total.keys, "key")),
        ("History", humanize(total.history_bytes), history),
    ];
    if top.leases.is_notable_in(top.size_after_defrag) {
        figures.push((
            "Leases",
            humanize(top.leases.estimated_bytes),
            count(top.leases.count, "lease"),
        ));
    }
    figures.extend([
        ("Database", humanize(top.db_size), "counts toward the quota".into()),
        estimate("After defrag", top.size_after_defrag),
        estimate("After compact and defrag", top.size_after_compact_and_defrag),
    ]);
    figures
}

fn write_text(top: &Top, out: &mut dyn Write) -> io::Result<()> {
    for (label, value, detail) in figures(top) {
        writeln!(out, "{:<26}{value} ({detail})", format!("{label}:"))?;
    }
    tables::usage(top.usage.by, &top.usage.groups).out_of(top.usage.group_count).write(out)?;
    tables::live_keys("Largest keys", &top.usage.largest).write(out)?;
    tables::rewritten(&top.most_rewritten).write(out)
}
