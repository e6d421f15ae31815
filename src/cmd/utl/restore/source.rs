//! The input of a restore: opens it, and explains what is wrong with it or missing from it.

use std::path::Path;

use super::{Context, Mode, RestoreArgs};
use crate::cmd::input::describe_truncation;
use crate::cmd::offline::{self, Purpose, describe_unread_wal, input_flags, salvage_hint};
use crate::cmd::{Error, ErrorKind, Progress};
use crate::diagnostic::Diagnostic;
use crate::input::History;
use crate::inspect::{self, OpenError, Opening};
use crate::maintain::RestoreError;
use crate::recovery::preflight::{CheckedSource, OnDamage, SourceError};
use crate::recovery::{Input, v2_keys};
use crate::store::Replayed;
use crate::text::shell::quote_path;

/// Unpacks the input, replays its WAL, and checks it.
pub(super) fn open(
    argument: &Path,
    args: &RestoreArgs,
    context: &Context,
) -> Result<CheckedSource, Error> {
    let wal_dir = args.source_wal_dir.as_deref();
    // No client can read the history after --mark-compacted, but it counts toward the quota.
    let history = if args.mark_compacted { History::Drop } else { History::KeepAndWarn };
    let path = context.reader.input_with(argument, history)?;
    let input = Input { path: &path, wal_dir, opening: &context.reader.opening };
    let salvage = || salvage_hint(argument, wal_dir, &input_flags(&context.given));
    let check = |replayed, on_damage| {
        let _progress = Progress::start(context.mode, "verifying");
        CheckedSource::check(input, replayed, on_damage).map_err(|error| match error {
            SourceError::Damaged { .. } => Error::new(error)
                .hint(salvage())
                .hint("to restore the damaged data as it is, add --skip-hash-check"),
            SourceError::Verify(error) => Error::new(error),
        })
    };
    // The restore itself reports these cases with etcdutl's messages.
    if context.mode == Mode::Compat || !path.exists() {
        return check(None, OnDamage::Ignore);
    }
    inspect::expect_database(&path)?;
    if !path.is_dir() {
        if wal_dir.is_some() {
            return Err(Error::usage("--source-wal-dir needs a data directory as input"));
        }
        context.reader.warn_about_lost_meta(&path);
        // Without the flag, the restore accepts only a file whose SHA-256 matches.
        return check(None, if args.skip_hash_check { OnDamage::Warn } else { OnDamage::Ignore });
    }
    let replayed = replay(input, context).map_err(|error| match error.kind() {
        ErrorKind::Damage => error.hint(salvage()),
        _ => error,
    })?;
    let note = (replayed.to > replayed.from)
        .then(|| format!("replayed WAL entries {} to {}", replayed.from + 1, replayed.to));
    let on_damage = if args.skip_hash_check { OnDamage::Warn } else { OnDamage::Refuse };
    let source = check(Some(replayed), on_damage)?;
    note.into_iter().for_each(|note| context.note(note));
    warn_about_v2_keys(input, context);
    Ok(source)
}

fn replay(input: Input<'_>, context: &Context) -> Result<Replayed, Error> {
    let Input { path, wal_dir, .. } = input;
    let file = inspect::database_path(path);
    if matches!(file.try_exists(), Ok(false)) {
        let text = format!("{}: the database is missing", file.display());
        return Err(Error::new(text).with_kind(ErrorKind::Damage));
    }
    // A replay would create the bucket, and so turn the input into an empty store.
    if inspect::lacks_key_bucket(path) {
        return Err(RestoreError::NoBucket { file, bucket: "key" }.into());
    }
    offline::Source { path, wal_dir }.replay(Purpose::Restore, &context.reader)
}

fn warn_about_v2_keys(input: Input<'_>, context: &Context) {
    match input.open(|_, log| log.as_ref().map_or(Ok(0), v2_keys::count)) {
        Ok(0) => {}
        Ok(count) => context.reader.warn(v2_keys::describe("the restore", count)),
        Err(error) => context.reader.warn(format_args!("cannot look for v2 keys: {error}")),
    }
}

/// Replaces an error with its cause. A truncated file or a wrong file also has no hash.
pub(super) fn explain(source: &CheckedSource, error: RestoreError, context: &Context) -> Error {
    use RestoreError::{Db, Hash, NoHash};
    if context.mode == Mode::Compat || !matches!(error, NoHash | Hash { .. } | Db(_)) {
        return error.into();
    }
    let path = source.path();
    if let Some(message) = describe_truncation(path) {
        let name = context.reader.display(&path.to_string_lossy());
        let name = quote_path(Path::new(&name));
        return Error::new(message)
            .hint(format!("download it again, or run `ekutl doctor {name}`"));
    }
    if !matches!(error, NoHash) {
        return error.into();
    }
    match inspect::with_database::<_, OpenError>(path, &Opening::default(), |_| Ok(())) {
        Err(cause) => cause.into(),
        Ok(()) => Error::from(NoHash).hint(
            "a member's own database has no hash; restore its data directory, which includes the \
             WAL, or add --skip-hash-check",
        ),
    }
}

/// Prints what the restored data may lack.
pub(super) fn warn(source: &CheckedSource, context: &Context) {
    for warning in &source.warnings {
        context.warn(warning);
    }
    if let Some(text) = describe_unread_wal(source.path()) {
        context.note(Diagnostic::warning(text).hint(
            "to include them, give `ekutl snapshot restore` the data directory instead of its db \
             file",
        ));
    }
}
