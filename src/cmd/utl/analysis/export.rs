//! `export`: writes the keys of a database as NDJSON.

use std::ffi::OsString;
use std::io;

use super::deleted::{FROM_WAL_HINT, check_from_wal, warn_unknown};
use super::source::{SourceArgs, one_input, resolve};
use crate::analysis::Scope;
use crate::cmd::Exit;
use crate::cmd::analysis::{ExportFlags, SummaryFormat};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};
use crate::inspect::analysis::export;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct ExportArgs {
    #[command(flatten)]
    flags: ExportFlags,
    /// With --deleted, also search the WAL for values that were compacted
    #[arg(long)]
    from_wal: bool,
    #[command(flatten)]
    source: SourceArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &ExportArgs, context: &mut Context) -> Result<Exit, Failure> {
    let selection = args.flags.selection().map_err(Failure::Args)?;
    let format = SummaryFormat::of(context.look()?.format)?;
    let path = context.database(one_input("export", &args.args)?)?;
    let mut target = args.flags.target().map_err(Failure::new)?;
    let mut is_compacted = false;
    let exported = if args.from_wal {
        check_from_wal(selection.deleted, selection.revision)?;
        args.source.at(&path).read_wal_history(context, |history, context| {
            let mut found = history.deleted(|key| selection.scope.contains(key))?;
            // An import would create these keys, although etcd may have rejected every put.
            let is_bulk = !matches!(selection.scope, Scope::Key(_));
            for key in found.keys.extract_if(.., |key| is_bulk && !key.last_value.is_likely) {
                context.note(format_args!(
                    "warning: left out {}, whose puts may all have been rejected; use --exact-key \
                     to export it",
                    history.pair(&key.last_value)?.key.escape_ascii()
                ));
            }
            warn_unknown(&found.keys, &|change| history.pair(change).map_err(io::Error::other))?;
            history.export(&found, target.writer(&mut context.out))
        })
    } else {
        args.source.open(&path, Purpose::Complete, context, |rows, context| {
            resolve(rows, selection.revision)?;
            is_compacted = rows.compact_revision() > 0;
            let progress = target.progress(context.voice);
            let out = target.writer(&mut context.out);
            export(rows, &selection, out, &|done, total| progress.update(done, total))
        })
    };
    let summary = exported.map_err(|failure| match (failure, &target.file) {
        (Failure::Stdout(error), Some(file)) => Failure::new(file.describe(&error)),
        (failure, _) => failure,
    })?;
    target.finish(&summary, format, &mut context.out, Failure::new)?;
    if selection.deleted && is_compacted && (summary.keys == 0 || summary.compacted_keys > 0) {
        context.note(FROM_WAL_HINT);
    }
    Ok(Exit::Success)
}
