//! The input of a restore: opens it, and explains what is wrong with it or missing from it.

use std::path::{Path, PathBuf};

use super::{Context, Mode, RestoreArgs};
use crate::cmd::Error;
use crate::cmd::input::describe_truncation;
use crate::cmd::offline::{self, Purpose, describe_unapplied};
use crate::data_dir::layout;
use crate::diagnostic::Diagnostic;
use crate::input::History;
use crate::inspect::{self, Database, OpenError, Opening};
use crate::maintain::RestoreError;
use crate::recovery::{Input, v2_keys};
use crate::store::Replayed;
use crate::text::shell::quote_path;

pub(super) struct Source {
    pub(super) path: PathBuf,
    /// The database with its WAL applied, if the input is a data directory.
    pub(super) replayed: Option<Replayed>,
}

impl Source {
    pub(super) fn open(input: &Path, args: &RestoreArgs, context: &Context) -> Result<Self, Error> {
        let wal_dir = args.source_wal_dir.as_deref();
        // No client can read the history after --mark-compacted, but it counts toward the quota.
        let history = if args.mark_compacted { History::Drop } else { History::KeepAndWarn };
        let path = context.reader.input_with(input, history)?;
        // The restore itself reports these cases with etcdutl's messages.
        if context.mode == Mode::Compat || !path.exists() {
            return Ok(Self { path, replayed: None });
        }
        inspect::expect_database(&path)?;
        if wal_dir.is_some() && !path.is_dir() {
            return Err(Error::usage("--source-wal-dir needs a data directory as input"));
        }
        // A replay would create the bucket, and so turn the input into an empty store.
        if path.is_dir() && inspect::lacks_key_bucket(&path) {
            let file = inspect::database_path(&path);
            return Err(RestoreError::NoBucket { file, bucket: "key" }.into());
        }
        context.reader.warn_about_lost_meta(&path);
        let replayed = path.is_dir().then(|| replay(&path, wal_dir, context)).transpose()?;
        Ok(Self { path, replayed })
    }

    /// Replaces an error with its cause. A truncated file or a wrong file also has no hash.
    pub(super) fn explain(&self, error: RestoreError, context: &Context) -> Error {
        use RestoreError::{Db, Hash, NoHash};
        if context.mode == Mode::Compat || !matches!(error, NoHash | Hash { .. } | Db(_)) {
            return error.into();
        }
        if let Some(message) = describe_truncation(&self.path) {
            let name = context.reader.display(&self.path.to_string_lossy());
            let name = quote_path(Path::new(&name));
            return Error::new(message)
                .hint(format!("download it again, or run `ekutl doctor {name}`"));
        }
        match (error, self.last_applied()) {
            (NoHash, Err(cause)) => cause.into(),
            (NoHash, Ok(_)) => Error::from(NoHash).hint(
                "a member's own database has no hash; restore its data directory, which includes \
                 the WAL, or add --skip-hash-check",
            ),
            (error, _) => error.into(),
        }
    }

    /// Warns if the input is a member's database file and the WAL next to it has newer entries.
    pub(super) fn warn_about_omitted_writes(&self, context: &Context) {
        if let Some(member) = self.member_directory()
            && let Ok(applied) = self.last_applied()
            && let Some(beyond) = inspect::unapplied(&member, None, applied)
            && let Some(message) = describe_unapplied(&beyond)
        {
            context.note(
                Diagnostic::warning(format_args!("acknowledged writes may be missing: {message}"))
                    .hint(
                        "to include them, give `ekutl snapshot restore` the data directory instead \
                 of its db file",
                    ),
            );
        }
    }

    /// Returns the `member` directory, if the input is the database inside one.
    fn member_directory(&self) -> Option<PathBuf> {
        let spellings = [std::path::absolute(&self.path), self.path.canonicalize()];
        let database = spellings
            .into_iter()
            .flatten()
            .find(|path| path.ends_with(layout::DATABASE_IN_MEMBER))?;
        database.ancestors().nth(2).map(Path::to_owned)
    }

    fn last_applied(&self) -> Result<u64, OpenError> {
        self.read(|db| Ok(inspect::applied(db)))
    }

    /// Reads the database that is to be restored.
    pub(super) fn read<T>(
        &self,
        read: impl Fn(&Database<'_>) -> Result<T, OpenError>,
    ) -> Result<T, OpenError> {
        match &self.replayed {
            Some(replayed) => read(&Database::of(&replayed.image)?),
            None => inspect::with_database(&self.path, &Opening::default(), read),
        }
    }
}

fn replay(path: &Path, wal_dir: Option<&Path>, context: &Context) -> Result<Replayed, Error> {
    let replayed = offline::Source { path, wal_dir }.replay(Purpose::Restore, &context.reader)?;
    if replayed.to > replayed.from {
        context.note(format_args!("replayed WAL entries {} to {}", replayed.from + 1, replayed.to));
    }
    let input = Input { path, wal_dir, opening: &context.reader.opening };
    match input.open(|_, log| log.as_ref().map_or(Ok(0), v2_keys::count)) {
        Ok(0) => {}
        Ok(count) => context.reader.warn(v2_keys::describe("the restore", count)),
        Err(error) => context.reader.warn(format_args!("cannot look for v2 keys: {error}")),
    }
    Ok(replayed)
}
