//! `get --deleted`: shows deleted keys with their last values.

use std::io::{self, Write};

use bytes::Bytes;

use crate::cmd::analysis::{KubernetesPrinter, count};
use crate::cmd::output::{Format, Look, Show, json, kv};
use crate::cmd::utl::Failure;
use crate::cmd::{Progress, Voice};
use crate::inspect::analysis::{DeletedKey, DeletedKeys, Rows, deleted};
use crate::inspect::{Database, GetRequest};
use crate::pb::mvccpb::KeyValue;

pub(in crate::cmd::utl) fn show_deleted(
    database: &Database<'_>,
    request: &GetRequest,
    look: &Look,
    printer: Option<&KubernetesPrinter>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    look.allows::<View<'_>>()?;
    let rows = Rows::open(database)?;
    super::source::resolve(&rows, request.revision)?;
    let progress = Progress::until_done(Voice::Ours, "scanning");
    let mut found = deleted(&rows, request, &|done, total| progress.update(done, total))?;
    drop(progress);
    let compacted = rows.compact_revision();
    if found.compacted > 0 {
        let keys = count(found.compacted, "deleted key");
        let _ = writeln!(io::stderr(), "warning: left out {keys} whose last value was compacted");
    } else if found.count == 0 && compacted > 0 {
        let _ = writeln!(
            io::stderr(),
            "note: keys deleted up to revision {compacted} were compacted; try an older snapshot"
        );
    }
    if request.count_only {
        found.keys.clear();
    }
    Ok(look.show(&View { rows: &rows, request, found, printer }, out)?)
}

struct View<'a> {
    rows: &'a Rows<'a>,
    request: &'a GetRequest,
    found: DeletedKeys,
    printer: Option<&'a KubernetesPrinter>,
}

impl View<'_> {
    fn pair(&self, key: &DeletedKey) -> io::Result<KeyValue> {
        let pair = self.rows.pair(key.last_value).map_err(io::Error::other)?;
        Ok(if self.request.keys_only { KeyValue { value: Bytes::new(), ..pair } } else { pair })
    }
}

impl Show for View<'_> {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];
    const OURS: &'static [Format] = &[Format::Raw];
    const IS_LIST: bool = true;

    fn simple(&self, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        if self.request.count_only {
            return writeln!(out, "{}", self.found.count);
        }
        self.found.keys.iter().try_for_each(|key| {
            let pair = self.pair(key)?;
            if let Some(printer) = self.printer {
                return printer.write_pair(&pair, out);
            }
            if !look.value_only && !look.keys_only {
                let (deleted, written) = (key.deleted_revision, pair.mod_revision);
                writeln!(
                    out,
                    "# deleted at revision {deleted}, last written at revision {written}"
                )?;
            }
            kv::simple_pair(&pair, look, out)
        })
    }

    fn raw(&self, out: &mut dyn Write) -> io::Result<()> {
        self.found.keys.iter().try_for_each(|key| out.write_all(&self.pair(key)?.value))
    }

    /// Has the shape of a range response, with `deleted_revision` added to each pair.
    fn json(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.object("header", |header| header.int("revision", self.rows.revision()))?;
            object.list("kvs", &self.found.keys, |out, key| {
                let pair = self.pair(key)?;
                json::object(out, |object| {
                    object.bytes("key", &pair.key)?;
                    object.int("create_revision", pair.create_revision)?;
                    object.int("mod_revision", pair.mod_revision)?;
                    object.int("deleted_revision", key.deleted_revision)?;
                    object.int("version", pair.version)?;
                    object.bytes("value", &pair.value)?;
                    object.int("lease", pair.lease)
                })
            })?;
            object.flag("more", self.found.more)?;
            object.always_uint("count", self.found.count as u64)
        })
    }
}
