//! Prints deleted keys for both `get --deleted` commands.

use std::collections::BTreeSet;
use std::io::{self, Write};

use bytes::Bytes;

use super::{KubernetesPrinter, count, escape};
use crate::cmd::output::{
    OutputFormat, OutputOptions, Show, ShowError, json, kv, warn, write_note,
};
use crate::inspect::GetRequest;
use crate::inspect::analysis::{DeletedKey, DeletedKeys};
use crate::keys::analysis::KeySelector;
use crate::pb::mvccpb::KeyValue;

pub(crate) fn warn_compacted<R>(found: &DeletedKeys<R>, compacted: i64) {
    if found.compacted > 0 {
        let keys = count(found.compacted, "deleted key");
        warn(format_args!("left out {keys} whose last value was compacted"));
    } else if found.count == 0 && compacted > 0 {
        write_note(format_args!(
            "keys deleted up to revision {compacted} were compacted; try an older snapshot"
        ));
    }
}

/// Returns whether `deleted` has every exact key. If it has other keys, each missing one is named.
pub(crate) fn has_exact_keys<K: AsRef<[u8]>>(
    selector: &KeySelector,
    deleted: impl IntoIterator<Item = K>,
) -> bool {
    let mut missing = BTreeSet::from_iter(selector.exact_keys().iter().map(Vec::as_slice));
    let mut has_keys = false;
    for key in deleted {
        missing.remove(key.as_ref());
        has_keys = true;
    }
    if has_keys {
        for key in &missing {
            warn(format_args!("deleted key not found: {}", escape(key)));
        }
    }
    missing.is_empty()
}

pub(crate) struct DeletedView<'a, R> {
    pub(crate) revision: i64,
    pub(crate) load: &'a dyn Fn(&R) -> io::Result<KeyValue>,
    pub(crate) request: &'a GetRequest,
    pub(crate) found: DeletedKeys<R>,
    pub(crate) printer: Option<&'a KubernetesPrinter>,
}

impl<R> DeletedView<'_, R> {
    /// Returns whether the output has a key, or a count above 0.
    pub(crate) fn has_keys(&self) -> bool {
        if self.request.count_only { self.found.count > 0 } else { !self.found.keys.is_empty() }
    }

    fn keys(&self) -> &[DeletedKey<R>] {
        if self.request.count_only { &[] } else { &self.found.keys }
    }

    fn pair(&self, key: &DeletedKey<R>) -> io::Result<KeyValue> {
        let pair = (self.load)(&key.last_value)?;
        Ok(if self.request.keys_only { KeyValue { value: Bytes::new(), ..pair } } else { pair })
    }
}

impl<R> Show for DeletedView<'_, R> {
    const IS_LIST: bool = true;

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        if self.request.count_only {
            return writeln!(out, "{}", self.found.count);
        }
        self.keys().iter().try_for_each(|key| {
            let pair = self.pair(key)?;
            if let Some(printer) = self.printer {
                return printer.write_pair(&pair, out);
            }
            if !output.value_only && !output.keys_only {
                let [deleted, written] = [key.deleted_revision.unwrap_or(0), pair.mod_revision]
                    .map(|revision| match revision {
                        0 => "an unknown revision".to_owned(),
                        _ => format!("revision {revision}"),
                    });
                let mark = if key.outcome_unknown { " (outcome unknown)" } else { "" };
                writeln!(out, "# deleted at {deleted}, last written at {written}{mark}")?;
            }
            kv::simple_pair(&pair, output, out)
        })
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        if self.request.count_only {
            return Ok(writeln!(out, "{}", self.found.count)?);
        }
        let row = |key: &DeletedKey<R>| {
            let mut row = kv::pair_row(&self.pair(key)?);
            let revision = key.deleted_revision.map_or("unknown".into(), |it| it.to_string());
            row.push(revision + if key.outcome_unknown { " (outcome unknown)" } else { "" });
            Ok(row)
        };
        let rows = self.keys().iter().map(row).collect::<io::Result<Vec<_>>>()?;
        Ok(kv::draw_pairs(out, &[kv::PAIR_HEADINGS, &["deleted revision"]].concat(), &rows)?)
    }

    fn raw(&self, out: &mut dyn Write) -> Result<(), ShowError> {
        if self.request.count_only {
            return Ok(writeln!(out, "{}", self.found.count)?);
        }
        Ok(self.keys().iter().try_for_each(|key| out.write_all(&self.pair(key)?.value))?)
    }

    /// Has the shape of a range response, with `deleted_revision` added to each pair.
    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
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
            // Stop here for NDJSON, which would print the other fields as a record if there is no
            // key.
            if output.format == OutputFormat::Ndjson && !self.request.count_only {
                return Ok(());
            }
            object.flag("more", self.found.more)?;
            object.value("count", self.found.count as u64)
        })
    }
}
