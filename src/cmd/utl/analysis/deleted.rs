//! `get --deleted`: shows deleted keys with their last values.

use std::io::{self, Write};

use bytes::Bytes;

use crate::cmd::analysis::{KubernetesPrinter, count, note, unknown_outcome};
use crate::cmd::output::{Format, Look, Show, json, kv};
use crate::cmd::utl::Failure;
use crate::cmd::{Progress, Voice};
use crate::inspect::analysis::{DeletedKey, DeletedKeys, Rows, arrange, deleted};
use crate::inspect::{Database, GetRequest, Keys};
use crate::pb::mvccpb::KeyValue;
use crate::recovery::WalHistory;

pub(super) const FROM_WAL_HINT: &str =
    "hint: the WAL may still hold compacted values; pass --from-wal with a member's data directory";

/// Rejects the flags that `--from-wal` does not work with.
pub(in crate::cmd::utl) fn check_from_wal(deleted: bool, revision: i64) -> Result<(), Failure> {
    let hint =
        "to read compacted revisions, use `ekutl history --from-wal` or `ekutl salvage --to-rev`";
    match (deleted, revision) {
        (true, 0) => Ok(()),
        (false, _) => Err(Failure::Args("--from-wal needs --deleted".into()).with_hint(hint)),
        _ => Err(Failure::Args("--from-wal cannot be used with --rev".into()).with_hint(hint)),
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
    look: &Look,
    printer: Option<&KubernetesPrinter>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    look.allows::<View<'_, ()>>()?;
    let rows = Rows::open(database)?;
    super::source::resolve(&rows, request.revision)?;
    let progress = Progress::until_done(Voice::Ours, "scanning");
    let found = deleted(&rows, request, &|done, total| progress.update(done, total))?;
    drop(progress);
    warn_compacted(&found, rows.compact_revision());
    if rows.compact_revision() > 0 && (found.count == 0 || !matches!(request.keys, Keys::One(_))) {
        let _ = writeln!(io::stderr(), "{FROM_WAL_HINT}");
    }
    let load = &|row: &_| rows.pair(*row).map_err(io::Error::other);
    Ok(look.show(&View { revision: rows.revision(), load, request, found, printer }, out)?)
}

pub(in crate::cmd::utl) fn show_deleted_in_wal(
    history: &WalHistory<'_>,
    request: &GetRequest,
    look: &Look,
    printer: Option<&KubernetesPrinter>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    look.allows::<View<'_, ()>>()?;
    let all = history.deleted(|key| request.keys.contain(key))?;
    let found = arrange(all, request, |change| history.pair(change))?;
    warn_compacted(&found, history.incomplete_through());
    let load = &|change: &_| history.pair(change).map_err(io::Error::other);
    warn_unknown(&found.keys, load)?;
    Ok(look.show(&View { revision: history.revision(), load, request, found, printer }, out)?)
}

fn warn_compacted<R>(found: &DeletedKeys<R>, compacted: i64) {
    if found.compacted > 0 {
        let keys = count(found.compacted, "deleted key");
        let _ = writeln!(io::stderr(), "warning: left out {keys} whose last value was compacted");
    } else if found.count == 0 && compacted > 0 {
        let _ = writeln!(
            io::stderr(),
            "note: keys deleted up to revision {compacted} were compacted; try an older snapshot"
        );
    }
}

struct View<'a, R> {
    revision: i64,
    load: &'a dyn Fn(&R) -> io::Result<KeyValue>,
    request: &'a GetRequest,
    found: DeletedKeys<R>,
    printer: Option<&'a KubernetesPrinter>,
}

impl<R> View<'_, R> {
    fn keys(&self) -> &[DeletedKey<R>] {
        if self.request.count_only { &[] } else { &self.found.keys }
    }

    fn pair(&self, key: &DeletedKey<R>) -> io::Result<KeyValue> {
        let pair = (self.load)(&key.last_value)?;
        Ok(if self.request.keys_only { KeyValue { value: Bytes::new(), ..pair } } else { pair })
    }
}

impl<R> Show for View<'_, R> {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];
    const OURS: &'static [Format] = &[Format::Raw];
    const IS_LIST: bool = true;

    fn simple(&self, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        if self.request.count_only {
            return writeln!(out, "{}", self.found.count);
        }
        self.keys().iter().try_for_each(|key| {
            let pair = self.pair(key)?;
            if let Some(printer) = self.printer {
                return printer.write_pair(&pair, out);
            }
            if !look.value_only && !look.keys_only {
                let [deleted, written] = [key.deleted_revision.unwrap_or(0), pair.mod_revision]
                    .map(|revision| match revision {
                        0 => "an unknown revision".to_owned(),
                        _ => format!("revision {revision}"),
                    });
                let mark = if key.outcome_unknown { " (outcome unknown)" } else { "" };
                writeln!(out, "# deleted at {deleted}, last written at {written}{mark}")?;
            }
            kv::simple_pair(&pair, look, out)
        })
    }

    fn raw(&self, out: &mut dyn Write) -> io::Result<()> {
        self.keys().iter().try_for_each(|key| out.write_all(&self.pair(key)?.value))
    }

    /// Has the shape of a range response, with `deleted_revision` added to each pair.
    fn json(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.object("header", |header| header.int("revision", self.revision))?;
            object.list("kvs", self.keys(), |out, key| {
                let pair = self.pair(key)?;
                json::object(out, |object| {
                    object.bytes("key", &pair.key)?;
                    object.int("create_revision", pair.create_revision)?;
                    object.int("mod_revision", pair.mod_revision)?;
                    object.int("deleted_revision", key.deleted_revision.unwrap_or(0))?;
                    object.int("version", pair.version)?;
                    object.bytes("value", &pair.value)?;
                    object.int("lease", pair.lease)?;
                    object.flag("outcome_unknown", key.outcome_unknown)
                })
            })?;
            object.flag("more", self.found.more)?;
            object.always_uint("count", self.found.count as u64)
        })
    }
}
