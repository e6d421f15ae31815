//! The flags and the output of both `history` commands.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};

use super::who::{write_unproven_json, write_unproven_text};
use super::{
    FindWho, KubernetesArgs, KubernetesFormat, KubernetesPrinter, Positional, SelectorArgs, escape,
    load_decoder,
};
use crate::analysis::{KeyHistory, Scope, Selector, SourceError};
use crate::cmd::output::{Color, Format, OutputOptions, Show, diff, json, kv, write_stderr_line};
use crate::diagnostic::Diagnostic;
use crate::kubernetes::{Decoder, Root};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

#[derive(Debug, clap::Args)]
pub(crate) struct HistoryFlags {
    /// Show what changed from each revision to the next
    #[arg(long)]
    diff: bool,
    /// Decode Kubernetes objects and escape binary values, even when ekctl writes to a pipe
    #[arg(long)]
    decode: bool,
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

    /// Also returns the `inputs` files from the arguments.
    pub(crate) fn selector(&self, inputs: usize) -> Result<(Selector, Vec<OsString>), Diagnostic> {
        if self.keys.is_set() || self.args.len() == inputs + 1 {
            return Ok(self.keys.parse(&self.args, inputs, Positional::Key)?);
        }
        let input = if inputs > 0 { ", and a file or data directory" } else { "" };
        Err(format!("history takes one key or a flag such as --prefix{input}").into())
    }

    /// Chooses how to print. `decodes` is the default for values.
    pub(crate) fn style(
        &self,
        selector: &Selector,
        write_out: &str,
        output: &OutputOptions,
        decodes: bool,
    ) -> Result<HistoryStyle, String> {
        if self.kubernetes.is_set() && output.format != Format::Simple {
            return Err(KubernetesArgs::UNUSED.into());
        }
        self.choose_style(selector, write_out, output, decodes)
    }

    /// Like [`Self::style`] for `--who`, which decodes objects in every format.
    pub(crate) fn style_with_decoder(
        &self,
        selector: &Selector,
        write_out: &str,
        output: &OutputOptions,
    ) -> Result<(HistoryStyle, Decoder), String> {
        if KubernetesFormat::named(write_out).is_some() {
            return Err("--who needs the default format or -w json".into());
        }
        let decoder = load_decoder(self.kubernetes.encryption_config.as_deref())?;
        Ok((self.choose_style(selector, write_out, output, true)?, decoder))
    }

    fn choose_style(
        &self,
        selector: &Selector,
        write_out: &str,
        output: &OutputOptions,
        decodes: bool,
    ) -> Result<HistoryStyle, String> {
        if self.decode && output.format != Format::Simple {
            return Err(
                "--decode applies to the default format; use -w k8s-json for decoded JSON".into()
            );
        }
        let named = KubernetesFormat::named(write_out);
        let decodes =
            (decodes && (self.diff || !output.hex)) || self.decode || self.kubernetes.is_set();
        let format = named.or(decodes.then_some(KubernetesFormat::Yaml));
        let printer = format.map(|format| self.kubernetes.printer(format)).transpose();
        let printer = printer.map_err(|error| error.to_string())?;
        let is_on_screen = self.diff && io::stdout().is_terminal();
        Ok(HistoryStyle {
            diff: self.diff,
            printer: printer
                .map(|printer| printer.under(selector.root()).hiding_managed_fields(is_on_screen)),
            root: selector.root().clone(),
            as_events: named.is_some(),
            names_keys: !matches!(selector.scopes(), [Scope::Key(_)]),
        })
    }
}

#[derive(Debug)]
pub(crate) struct HistoryStyle {
    diff: bool,
    /// Decodes the values. Without it, they are printed as stored.
    printer: Option<KubernetesPrinter>,
    root: Root,
    /// Whether `-w` names a Kubernetes format.
    as_events: bool,
    /// Whether several keys can be selected.
    names_keys: bool,
}

/// A change that only the WAL has.
pub(crate) struct Logged {
    pub(crate) index: u64,
    pub(crate) outcome_unknown: bool,
}

/// Each event is loaded as it is printed, so the values need not fit in memory.
pub(crate) struct HistoryView<'a> {
    pub(crate) history: KeyHistory<'a>,
    /// Looks up an event by its index. `None` if the WAL was not searched.
    pub(crate) logged: Option<&'a dyn Fn(usize) -> Option<Logged>>,
    pub(crate) who: Option<&'a dyn FindWho>,
    pub(crate) style: &'a HistoryStyle,
}

impl HistoryView<'_> {
    fn load(&self, index: usize) -> io::Result<Event> {
        (self.history.event)(index).map_err(|error| match error {
            SourceError::Read(error) => io::Error::other(error),
            SourceError::Output(error) => error,
        })
    }

    fn write_events(&self, printer: &KubernetesPrinter, out: &mut dyn Write) -> io::Result<()> {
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
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        if let Some(printer) =
            self.style.printer.as_ref().filter(|_| self.style.as_events && !self.style.diff)
        {
            return self.write_events(printer, out);
        }
        let compacted = self.history.compact_revision;
        if compacted > 0 && self.logged.is_some() {
            writeln!(out, "changes up to revision {compacted} may be missing from the WAL")?;
        } else if compacted > 0 {
            writeln!(out, "compacted at revision {compacted}: earlier changes are not available")?;
        }
        match (self.history.len, compacted) {
            (0, _) if self.who.is_some_and(|find| find.unproven().next().is_some()) => {
                writeln!(out, "no revision was found")?
            }
            (0, _) if self.style.names_keys => writeln!(out, "no keys match")?,
            (0, 0) => writeln!(out, "the key was never put")?,
            (0, _) => {
                writeln!(out, "key not found: it never existed, or its deletion was compacted")?
            }
            _ => {}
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
            if let Some(Logged { index, outcome_unknown }) = self.logged.and_then(|find| find(item))
            {
                let mark = if outcome_unknown { ", outcome unknown" } else { "" };
                write!(out, " (WAL entry {index}{mark})")?;
            }
            writeln!(out)?;
            if let Some(find) = self.who {
                find.of_event(item, &pair, kind == EventType::Delete)?.write_text(out)?;
            }
            match (
                previous.filter(|old| self.style.diff && old.key == pair.key),
                self.style.printer.as_ref(),
            ) {
                (Some(old), Some(printer)) => {
                    printer.write_diff([&pair.key[..]; 2], [&old.value, &pair.value], out)?
                }
                (Some(old), None) => diff::write(&old.value, &pair.value, out)?,
                (None, _) if kind == EventType::Put => self.write_value(&pair, output, out)?,
                (None, _) => {}
            }
            previous = Some(pair);
        }
        self.who.map_or(Ok(()), |find| write_unproven_text(find, self.style.names_keys, out))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.int("compactRevision", self.history.compact_revision)?;
            object.list("events", &Vec::from_iter(0..self.history.len), |out, &item| {
                let event = self.load(item)?;
                let is_delete = event.r#type() == EventType::Delete;
                let pair = event.kv.unwrap_or_default();
                json::object(out, |object| {
                    object.always_int("revision", pair.mod_revision)?;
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
