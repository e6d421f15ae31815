//! The flags and the output of both `history` commands.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};

use super::who::{write_unproven_json, write_unproven_text};
use super::{
    ChangeTable, FindWho, KubernetesArgs, KubernetesPrinter, escape, get_hints, load_decoder,
};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::{
    Color, OutputFormat, OutputOptions, Show, ShowError, diff, json, kv, warn, write_hint,
    write_note, write_stderr_line,
};
use crate::cmd::selection::{Positional, SelectorArgs};
use crate::keys::analysis::{KeyHistory, KeyScope, KeySelector, Recent, SourceError};
use crate::keys::kubernetes::{KubernetesRoot, ObjectDecoder};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

#[derive(Debug, clap::Args)]
pub(crate) struct HistoryFlags {
    /// List the latest changes, at most this many, oldest first
    #[arg(long, value_name = "uint")]
    last: Option<usize>,
    /// List the changes from this revision onward, oldest first
    #[arg(long, value_name = "int")]
    since_rev: Option<i64>,
    /// Show what changed from each revision to the next
    #[arg(long)]
    diff: bool,
    /// Print whole values, with Kubernetes objects decoded and binary values escaped
    ///
    /// Without this flag, a terminal gets long values shortened. --decode=false prints the stored
    /// bytes, including those of Secrets.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    decode: Option<bool>,
    #[command(flatten)]
    keys: SelectorArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl HistoryFlags {
    pub(crate) fn arguments(&self) -> &[OsString] {
        &self.args
    }

    pub(crate) fn is_by_revision(&self) -> bool {
        self.last.is_some() || self.since_rev.is_some()
    }

    /// Returns what `--last` and `--since-rev` ask of a store at `revision`, if either is set.
    pub(crate) fn recent(&self, style: &HistoryStyle, revision: i64) -> Option<Recent> {
        if let Some(first) = self.since_rev.filter(|first| first - 1 > revision) {
            warn(format_args!("revision {first} is in the future; the store is at {revision}"));
        }
        if !self.is_by_revision() {
            return None;
        }
        Some(Recent {
            after: self.since_rev.map_or(1, |first| (first - 1).max(1)),
            limit: self.last.unwrap_or(usize::MAX),
            needs_previous: self.diff || style.as_events,
        })
    }

    /// Also returns the `inputs` files from the arguments.
    pub(crate) fn selector(
        &self,
        inputs: usize,
    ) -> Result<(KeySelector, Vec<OsString>), Diagnostic> {
        if self.last == Some(0) || self.since_rev.is_some_and(|first| first < 1) {
            return Err("--last and --since-rev must be at least 1".into());
        }
        let is_whole_store = self.is_by_revision() && self.args.len() == inputs;
        if is_whole_store || self.keys.is_set() || self.args.len() == inputs + 1 {
            return Ok(self.keys.parse(&self.args, inputs, Positional::Key)?);
        }
        let input = if inputs > 0 { ", and a file or data directory" } else { "" };
        Err(Diagnostic::new(format!("history takes one key or a flag such as --prefix{input}"))
            .hint("--last 20 lists the latest changes of all keys"))
    }

    /// Chooses how to print.
    pub(crate) fn style(
        &self,
        selector: &KeySelector,
        output: &OutputOptions,
    ) -> Result<HistoryStyle, String> {
        if self.kubernetes.is_set() && !can_decode(output) {
            return Err(KubernetesArgs::UNUSED.into());
        }
        self.choose_style(selector, output)
    }

    /// Like [`Self::style`] for `--who`, which decodes objects in every format.
    pub(crate) fn style_with_decoder(
        &self,
        selector: &KeySelector,
        output: &OutputOptions,
    ) -> Result<(HistoryStyle, ObjectDecoder), String> {
        if output.format.is_kubernetes() || output.format == OutputFormat::Table {
            return Err("--who needs the default format or -w json".into());
        }
        let decoder = load_decoder(self.kubernetes.encryption_config.as_deref())?;
        Ok((self.choose_style(selector, output)?, decoder))
    }

    fn choose_style(
        &self,
        selector: &KeySelector,
        output: &OutputOptions,
    ) -> Result<HistoryStyle, String> {
        if self.decode == Some(true) && !can_decode(output) {
            return Err(
                "--decode applies to the default format; use -w k8s-json for decoded JSON".into()
            );
        }
        if output.format == OutputFormat::Table && self.diff {
            return Err("--diff cannot be used with -w table".into());
        }
        if output.format == OutputFormat::Table && output.hex {
            return Err(ChangeTable::NO_HEX.into());
        }
        let as_events = output.format.is_kubernetes();
        let decodes = self.decode.unwrap_or(!output.hex || self.diff) || self.kubernetes.is_set();
        let format = if as_events { output.format } else { OutputFormat::Yaml };
        let printer = if as_events || decodes {
            Some(self.kubernetes.printer(format).map_err(|error| error.to_string())?)
        } else {
            None
        };
        let is_on_screen = io::stdout().is_terminal();
        // Each of these flags asks for the values themselves.
        let wants_whole = self.decode == Some(true) || self.kubernetes.show_secrets || as_events;
        let shortens = is_on_screen && !wants_whole && !output.hex;
        let printer = printer.map(|printer| {
            let hides_managed_fields = shortens || (is_on_screen && self.diff);
            let printer = printer.under(selector.root()).shortening(shortens);
            printer.hiding_managed_fields(hides_managed_fields)
        });
        Ok(HistoryStyle {
            diff: self.diff,
            printer,
            root: selector.root().clone(),
            as_events,
            names_keys: !matches!(selector.scopes(), [KeyScope::Key(_)]),
            is_by_revision: self.is_by_revision(),
            empty_hint: empty_hint(selector, self.since_rev.is_some()),
        })
    }
}

/// Returns the hint for an exact key that may be meant as a glob or a prefix.
fn empty_hint(selector: &KeySelector, is_since_revision: bool) -> Option<String> {
    let keys = selector.exact_keys();
    if let Some(hint) = keys.iter().find_map(|key| get_hints::glob_hint(key)) {
        return Some(hint);
    }
    // With `--since-rev`, suggest a prefix only for a key that ends in a slash. It is normal for a
    // key to have no change since a revision.
    let may_be_prefix = keys.iter().any(|key| !is_since_revision || key.ends_with(b"/"));
    may_be_prefix.then(|| "pass --prefix to select every key that starts with it".into())
}

fn can_decode(output: &OutputOptions) -> bool {
    output.format == OutputFormat::Simple || output.format.is_kubernetes()
}

#[derive(Debug)]
pub(crate) struct HistoryStyle {
    diff: bool,
    /// Decodes the values. Without it, they are printed as stored.
    printer: Option<KubernetesPrinter>,
    root: KubernetesRoot,
    /// Whether `-w` names a Kubernetes format.
    as_events: bool,
    /// Whether several keys can be selected.
    names_keys: bool,
    /// Whether the events are in revision order. They then carry their previous values.
    is_by_revision: bool,
    /// The hint for an empty result.
    empty_hint: Option<String>,
}

/// A change that only the WAL has.
pub(crate) struct WalOnlyChange {
    pub(crate) index: u64,
    pub(crate) outcome_unknown: bool,
}

/// Each event is loaded as it is printed, so the values need not fit in memory.
pub(crate) struct HistoryView<'a> {
    pub(crate) history: KeyHistory<'a>,
    /// Looks up an event by its index. `None` if the WAL was not searched.
    pub(crate) logged: Option<&'a dyn Fn(usize) -> Option<WalOnlyChange>>,
    pub(crate) who: Option<&'a dyn FindWho>,
    pub(crate) style: &'a HistoryStyle,
    /// A member's database can be behind its WAL, and the WAL can have lost its end.
    pub(crate) may_lack_last_writes: bool,
}

impl HistoryView<'_> {
    fn load(&self, index: usize) -> io::Result<Event> {
        (self.history.event)(index).map_err(|error| match error {
            SourceError::Read(error) => io::Error::other(error),
            SourceError::Output(error) => error,
        })
    }

    /// Says what the list lacks because of a compaction.
    fn compaction_notice(&self) -> Option<String> {
        let revision = self.history.compact_revision;
        if revision <= 0 {
            return None;
        }
        Some(if self.logged.is_some() {
            format!("changes up to revision {revision} may be missing from the WAL")
        } else if self.style.is_by_revision {
            format!("compacted at revision {revision}: only later changes are listed")
        } else {
            format!("compacted at revision {revision}: earlier changes are not available")
        })
    }

    /// Says why the list is empty.
    fn describe_empty(&self) -> &'static str {
        if self.who.is_some_and(|find| find.unproven().next().is_some()) {
            "no revision was found"
        } else if self.style.is_by_revision {
            "no changes match"
        } else if self.style.names_keys {
            "no keys match"
        } else if self.may_lack_last_writes {
            "no revision was found"
        } else if self.history.compact_revision == 0 {
            "the key was never put"
        } else {
            "key not found: it never existed, or its deletion was compacted"
        }
    }

    /// Prints that notice on stderr, for the formats that have no place for it.
    fn note_compaction(&self) {
        if let Some(notice) = self.compaction_notice() {
            write_note(notice);
        }
    }

    fn write_events(&self, printer: &KubernetesPrinter, out: &mut dyn Write) -> io::Result<()> {
        self.note_compaction();
        if self.style.is_by_revision {
            return (0..self.history.len)
                .try_for_each(|item| printer.write_event(&self.load(item)?, out));
        }
        let mut previous: Option<KeyValue> = None;
        for item in 0..self.history.len {
            let mut event = self.load(item)?;
            event.prev_kv =
                previous.filter(|old| event.kv.as_ref().is_some_and(|new| new.key == old.key));
            printer.write_event(&event, out)?;
            previous = event.kv;
        }
        Ok(())
    }

    fn write_value(
        &self,
        pair: &KeyValue,
        output: &OutputOptions,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        match self.style.printer.as_ref() {
            Some(printer) => printer.write_value(pair, out),
            None if output.hex => writeln!(out, "{}", escape(&pair.value)),
            None => {
                out.write_all(pair.value.strip_suffix(b"\n").unwrap_or(&pair.value))?;
                writeln!(out)
            }
        }
    }
}

impl Show for HistoryView<'_> {
    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        self.note_compaction();
        if self.history.len == 0 {
            write_note("no changes match");
            self.style.empty_hint.iter().for_each(write_hint);
        }
        let mut table = ChangeTable::new(&self.style.root);
        for item in 0..self.history.len {
            table.measure(&self.load(item)?);
        }
        Ok((0..self.history.len).try_for_each(|item| table.write(&self.load(item)?, out))?)
    }

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        if self.style.as_events
            && !self.style.diff
            && let Some(printer) = &self.style.printer
        {
            return self.write_events(printer, out);
        }
        let compacted = self.history.compact_revision;
        if let Some(notice) = self.compaction_notice() {
            writeln!(out, "{notice}")?;
        }
        if self.history.len == 0 {
            writeln!(out, "{}", self.describe_empty())?;
            if let Some(hint) = &self.style.empty_hint {
                out.flush()?;
                write_hint(hint);
            }
        }
        let mut previous: Option<KeyValue> = None;
        let mut must_warn = self.style.printer.is_none();
        for item in 0..self.history.len {
            let event = self.load(item)?;
            let kind = event.r#type();
            let pair = event.kv.unwrap_or_default();
            if must_warn && self.style.root.parse(&pair.key).is_some_and(|key| key.is_secret()) {
                must_warn = false;
                let warning = Diagnostic::warning("this prints Secrets as stored, without masking");
                write_stderr_line(warning.hint("pass --decode to mask them"));
            }
            if previous.is_some() || compacted > 0 {
                writeln!(out)?;
            }
            let revision = match pair.mod_revision {
                0 => "revision unknown:".to_owned(),
                revision => format!("revision {revision}:"),
            };
            let color = if kind == EventType::Put { Color::Success } else { Color::Failure };
            write!(out, "{} {}", Color::Heading.paint(revision), color.paint(kind.as_str_name()))?;
            if self.style.names_keys {
                write!(out, " {}", Color::Name.paint(escape(&pair.key)))?;
            }
            if kind == EventType::Put && pair.version > 0 {
                write!(out, ", version {}", pair.version)?;
            }
            if pair.lease != 0 {
                write!(out, ", lease {:x}", pair.lease)?;
            }
            if let Some(WalOnlyChange { index, outcome_unknown }) =
                self.logged.and_then(|find| find(item))
            {
                let mark = if outcome_unknown { ", outcome unknown" } else { "" };
                write!(out, " (WAL entry {index}{mark})")?;
            }
            writeln!(out)?;
            if let Some(find) = self.who {
                find.of_event(item, &pair, kind == EventType::Delete)?.write_text(out)?;
            }
            if self.style.is_by_revision {
                previous = event.prev_kv;
            }
            let compared = previous.filter(|old| self.style.diff && old.key == pair.key);
            match (compared, self.style.printer.as_ref()) {
                (Some(old), Some(printer)) => {
                    printer.write_diff([&pair.key[..]; 2], [&old.value, &pair.value], out)?
                }
                (Some(old), None) => diff::write(&old.value, &pair.value, out)?,
                (None, _) if kind == EventType::Put => self.write_value(&pair, output, out)?,
                (None, _) => {}
            }
            previous = Some(pair);
        }
        if let Some(find) = self.who {
            write_unproven_text(find, self.style.names_keys, out)?;
        }
        if self.style.printer.as_ref().is_some_and(KubernetesPrinter::has_shortened) {
            out.flush()?;
            write_note("pass --decode to see the shortened values whole");
        }
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        if self.style.is_by_revision {
            self.note_compaction();
        }
        json::object(out, |object| {
            object.int("compactRevision", self.history.compact_revision)?;
            object.list("events", &Vec::from_iter(0..self.history.len), |out, &item| {
                let event = self.load(item)?;
                let is_delete = event.r#type() == EventType::Delete;
                let pair = event.kv.unwrap_or_default();
                json::object(out, |object| {
                    object.value("revision", pair.mod_revision)?;
                    object.int("type", event.r#type.into())?;
                    if let Some(logged) = self.logged.and_then(|find| find(item)) {
                        object.uint("walIndex", logged.index)?;
                        object.flag("outcomeUnknown", logged.outcome_unknown)?;
                    }
                    if let Some(find) = self.who {
                        let who = find.of_event(item, &pair, is_delete)?;
                        object.object("who", |object| who.write_json(object))?;
                    }
                    kv::json_pair(&pair, object.member("kv")?)
                })
            })?;
            self.who.map_or(Ok(()), |find| write_unproven_json(find, object))
        })
    }
}
