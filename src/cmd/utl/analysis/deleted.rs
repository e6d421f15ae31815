//! `get --deleted`: shows deleted keys with their last values.

use std::io::{self, Write};

use crate::cmd::analysis::deleted::{DeletedView, has_exact_keys, warn_compacted};
use crate::cmd::analysis::{KubernetesPrinter, note, unknown_outcome};
use crate::cmd::output::OutputOptions;
use crate::cmd::output::{write_hint, write_note};
use crate::cmd::{Error, Mode, Progress};
use crate::inspect::analysis::{DeletedKey, StoredRevisions, arrange, deleted};
use crate::inspect::{Database, GetRequest, Keys};
use crate::keys::analysis::KeySelector;
use crate::pb::mvccpb::KeyValue;
use crate::recovery::WalHistory;

pub(super) const FROM_WAL_HINT: &str =
    "the WAL may still hold compacted values; pass --from-wal with a member's data directory";

pub(super) const NO_WAL: &str = "--from-wal needs a data directory, not a key file";

/// Rejects the flags that `--from-wal` does not work with.
pub(in crate::cmd::utl) fn check_from_wal(deleted: bool, revision: i64) -> Result<(), Error> {
    let hint =
        "to read compacted revisions, use `ekutl history --from-wal` or `ekutl salvage --to-rev`";
    match (deleted, revision) {
        (true, 0) => Ok(()),
        (false, _) => Err(Error::usage("--from-wal needs --deleted").hint(hint)),
        _ => Err(Error::usage("--from-wal cannot be used with --rev").hint(hint)),
    }
}

/// Names the keys whose value is not proven, because not every output format can mark them.
fn warn_unknown<R>(
    keys: &[DeletedKey<R>],
    load: &dyn Fn(&R) -> io::Result<KeyValue>,
) -> io::Result<()> {
    for key in keys.iter().filter(|key| key.outcome_unknown) {
        note(unknown_outcome(&load(&key.last_value)?.key));
    }
    Ok(())
}

pub(in crate::cmd::utl) fn show_deleted(
    database: &Database<'_>,
    request: &GetRequest,
    output: &OutputOptions,
    printer: Option<&KubernetesPrinter>,
    out: &mut dyn Write,
) -> Result<bool, Error> {
    let rows = StoredRevisions::open(database)?;
    crate::cmd::offline::resolve(&rows, request.revision)?;
    let progress = Progress::start(Mode::Native, "scanning");
    let found = deleted(&rows, request, &|done, total| progress.update(done, total))?;
    drop(progress);
    warn_compacted(&found, rows.compact_revision());
    if rows.compact_revision() > 0 && (found.count == 0 || !matches!(request.keys, Keys::One(_))) {
        write_hint(FROM_WAL_HINT);
    }
    let load = &|row: &_| rows.pair(*row).map_err(io::Error::other);
    let view = DeletedView { revision: rows.revision(), load, request, found, printer };
    output.show(&view, out)?;
    Ok(view.has_keys())
}

pub(in crate::cmd::utl) fn show_deleted_in_wal(
    history: &WalHistory<'_>,
    request: &GetRequest,
    selector: Option<&KeySelector>,
    output: &OutputOptions,
    printer: Option<&KubernetesPrinter>,
    out: &mut dyn Write,
) -> Result<bool, Error> {
    let all = history
        .deleted(|key| request.keys.contain(key) && selector.is_none_or(|it| it.contains(key)))?;
    let mut is_complete = true;
    if let Some(selector) = selector.filter(|it| !it.exact_keys().is_empty()) {
        let keys = all.keys.iter().map(|key| history.pair(&key.last_value).map(|pair| pair.key));
        is_complete = has_exact_keys(selector, keys.collect::<Result<Vec<_>, _>>()?);
    }
    let found = arrange(all, request, |change| history.pair(change))?;
    warn_compacted(&found, 0);
    if found.count == 0 || !matches!(request.keys, Keys::One(_)) {
        note_wal_limit(history);
    }
    let load = &|change: &_| history.pair(change).map_err(io::Error::other);
    warn_unknown(&found.keys, load)?;
    let view = DeletedView { revision: history.revision(), load, request, found, printer };
    output.show(&view, out)?;
    Ok(view.has_keys() && is_complete)
}

/// Says which deleted keys the WAL can lack. Without a value, a key is not even known to have existed.
pub(super) fn note_wal_limit(history: &WalHistory<'_>) {
    if let revision @ 1.. = history.incomplete_through() {
        write_note(format_args!(
            "keys that were last put at revision {revision} or earlier may be missing; try an \
             older snapshot"
        ));
    }
}
