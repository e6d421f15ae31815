//! `export`: writes the keys of a database as NDJSON.

use std::ffi::OsString;

use super::deleted::{FROM_WAL_HINT, NO_WAL, check_from_wal, note_wal_limit};
use super::source::{SourceArgs, one_input};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{Export, ExportFlags, SummaryFormat};
use crate::cmd::input::Opened;
use crate::cmd::offline::{KeyInput, file_source};
use crate::cmd::selection::CandidateKeys;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};
use crate::keys::analysis::{KeySelector, SourceError};
use crate::keys::key_file::export::Extent;
use crate::keys::key_file::seed::KeyFile;
use crate::recovery::WalUse;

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

pub(super) fn run(args: &ExportArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let prepared = args.flags.prepare(&args.args, 1, args.source.force());
    let (mut export, files) = prepared.map_err(Error::usage)?;
    let format = SummaryFormat::of(context.output()?.format);
    let input = args.source.input(one_input("export", &files)?, context)?;
    match &input {
        KeyInput::File(_) if args.from_wal => Err(Error::new(NO_WAL)),
        KeyInput::Database(database) if args.from_wal => {
            export_from_wal(args, &export, database, format, context)
        }
        KeyInput::Database(database) => export_database(args, &export, database, format, context),
        KeyInput::File(keys) => {
            check_convertible(keys, &export.selector, args.flags.skips_leased())?;
            export.of_source = Extent::of_file(keys);
            args.source.read(&input, export.revision, context, |keys, context| {
                Ok(export.run(keys.source(), format, &mut context.out)?)
            })?;
            Ok(Exit::Success)
        }
    }
}

fn export_from_wal(
    args: &ExportArgs,
    export: &Export<'_>,
    input: &Opened,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    check_from_wal(args.flags.deleted, export.revision)?;
    args.source.open_wal_history(input, WalUse::Changes, context, |history, context| {
        let deletions = history.deletions(&export.selector, &|key| {
            context.warn(format_args!(
                "left out {}, whose puts may all have been rejected; use --exact-key \
                 to export it",
                key.escape_ascii()
            ));
        })?;
        note_wal_limit(history);
        let ttls = history.lease_ttls();
        let ttl = |ids: &[i64]| Ok(ids.iter().map(|id| ttls.get(id).copied()).collect());
        // List the deleted keys without the exclusions, to find an exclusion that matches none.
        let mut keys_before_exclusions = Vec::new();
        if !export.selector.patterns().exclusions.is_empty() {
            let selector = export.selector.without_exclusions();
            for deletion in history.deletions(&selector, &|_| {})?.keys {
                keys_before_exclusions.push(deletion?.last.pair.key);
            }
        }
        export.run_deleted(
            deletions,
            CandidateKeys::Listed(&keys_before_exclusions),
            history.revision(),
            &ttl,
            format,
            &mut context.out,
        )?;
        Ok(Exit::Success)
    })
}

fn export_database(
    args: &ExportArgs,
    export: &Export<'_>,
    input: &Opened,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    args.source.open(input, context, |rows, context| {
        let wal_may_help = args.flags.deleted && rows.compact_revision() > 0;
        let summary = export
            .run(&file_source(rows, export.revision)?, format, &mut context.out)
            .map_err(|error| Error::from(error).hints(wal_may_help.then_some(FROM_WAL_HINT)))?;
        if wal_may_help && (summary.keys == 0 || summary.compacted_keys > 0) {
            context.note(Diagnostic::lone_hint(FROM_WAL_HINT));
        }
        Ok(Exit::Success)
    })
}

/// Rejects output of `get` that may be incomplete or that has leased keys. The export's checksum
/// would make incomplete data look complete. `get` prints no TTLs, so an import would treat the
/// leases as expired.
fn check_convertible(
    file: &KeyFile,
    selector: &KeySelector,
    skip_leased: bool,
) -> Result<(), Error> {
    let refusal = |reason: &str| {
        let hint = "export the cluster or a snapshot instead, or pass this file to `ekctl import`";
        Err(Error::new(format_args!("cannot export this file: {reason}")).hint(hint))
    };
    if !matches!(file, KeyFile::Get(_)) {
        return Ok(());
    }
    if file.doubts().is_some() {
        return refusal("it may not be an exact copy of the keys");
    }
    for pair in file.pairs() {
        let pair = pair.map_err(SourceError::from)?;
        if pair.lease != 0 && !skip_leased && selector.contains(&pair.key) {
            return refusal("it has keys with leases, but not the TTLs of those leases");
        }
    }
    Ok(())
}
