//! Prints the revisions of one key for both `history` commands.

use std::io::{self, Write};

use super::{KubernetesPrinter, escape};
use crate::cmd::output::{Format, Look, Show, diff, json, kv};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// A change that only the WAL has.
pub(crate) struct Logged {
    pub(crate) index: u64,
    pub(crate) outcome_unknown: bool,
}

type FindLogged<'a, T> = &'a dyn Fn(&T) -> Option<Logged>;

/// A key's history. Each item is loaded as it is printed, so the values need not fit in memory.
pub(crate) struct HistoryView<'a, T> {
    /// 0 if nothing was compacted.
    pub(crate) compact_revision: i64,
    /// Oldest first.
    pub(crate) items: &'a [T],
    pub(crate) load: &'a dyn Fn(&T) -> io::Result<Event>,
    /// `None` if the WAL was not searched.
    pub(crate) logged: Option<FindLogged<'a, T>>,
    pub(crate) diff: bool,
    /// Decodes the values. Without it, they are printed as stored.
    pub(crate) printer: Option<&'a KubernetesPrinter>,
    /// Whether `-w` names a Kubernetes format.
    pub(crate) as_events: bool,
}

impl<T> HistoryView<'_, T> {
    fn write_events(&self, printer: &KubernetesPrinter, out: &mut dyn Write) -> io::Result<()> {
        let mut prev_kv = None;
        for item in self.items {
            let event = Event { prev_kv, ..(self.load)(item)? };
            printer.write_event(&event, out)?;
            prev_kv = event.kv;
        }
        Ok(())
    }

    fn write_value(&self, pair: &KeyValue, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        match self.printer {
            Some(printer) => printer.write_value(pair, out),
            None if look.hex => writeln!(out, "{}", escape(&pair.value)),
            None => {
                out.write_all(pair.value.strip_suffix(b"\n").unwrap_or(&pair.value))?;
                writeln!(out)
            }
        }
    }
}

impl<T> Show for HistoryView<'_, T> {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];

    fn simple(&self, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        if let Some(printer) = self.printer.filter(|_| self.as_events && !self.diff) {
            return self.write_events(printer, out);
        }
        let compacted = self.compact_revision;
        if compacted > 0 && self.logged.is_some() {
            writeln!(out, "changes up to revision {compacted} may be missing from the WAL")?;
        } else if compacted > 0 {
            writeln!(out, "compacted at revision {compacted}: earlier changes are not available")?;
        }
        match (self.items, compacted) {
            ([], 0) => writeln!(out, "the key was never put")?,
            ([], _) => {
                writeln!(out, "key not found: it never existed, or its deletion was compacted")?
            }
            _ => {}
        }
        let mut previous: Option<KeyValue> = None;
        for item in self.items {
            let event = (self.load)(item)?;
            let (kind, pair) = (event.r#type(), event.kv.unwrap_or_default());
            if previous.is_some() || compacted > 0 {
                writeln!(out)?;
            }
            match pair.mod_revision {
                0 => write!(out, "revision unknown: {}", kind.as_str_name())?,
                revision => write!(out, "revision {revision}: {}", kind.as_str_name())?,
            }
            if kind == EventType::Put && pair.version > 0 {
                write!(out, ", version {}", pair.version)?;
            }
            if pair.lease != 0 {
                write!(out, ", lease {:x}", pair.lease)?;
            }
            if let Some(Logged { index, outcome_unknown }) = self.logged.and_then(|find| find(item))
            {
                let mark = if outcome_unknown { ", outcome unknown" } else { "" };
                write!(out, " (WAL entry {index}{mark})")?;
            }
            writeln!(out)?;
            match (previous.filter(|_| self.diff), self.printer) {
                (Some(old), Some(printer)) => {
                    printer.write_diff(&pair.key, [&old.value, &pair.value], out)?
                }
                (Some(old), None) => diff::write(&old.value, &pair.value, out)?,
                (None, _) if kind == EventType::Put => self.write_value(&pair, look, out)?,
                (None, _) => {}
            }
            previous = Some(pair);
        }
        Ok(())
    }

    fn json(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.int("compactRevision", self.compact_revision)?;
            object.list("events", self.items, |out, item| {
                let event = (self.load)(item)?;
                let pair = event.kv.unwrap_or_default();
                json::object(out, |object| {
                    object.always_int("revision", pair.mod_revision)?;
                    object.int("type", event.r#type.into())?;
                    if let Some(logged) = self.logged.and_then(|find| find(item)) {
                        object.uint("walIndex", logged.index)?;
                        object.flag("outcomeUnknown", logged.outcome_unknown)?;
                    }
                    kv::json_pair(&pair, object.member("kv")?)
                })
            })
        })
    }
}
