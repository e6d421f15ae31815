//! The flags and the output of both `diff` commands.

use std::cell::RefCell;
use std::io::{self, IsTerminal, Write};

use serde_json::{Value, json};

use super::{ChecksumArgs, ComparedKeys, KubernetesArgs, KubernetesPrinter, SummaryFormat, escape};
use crate::cmd::Exit;
use crate::cmd::output::diff::{color_of, write_marked};
use crate::cmd::output::{Color, OutputFormat, warn, write_note, write_stderr_line, yaml};
use crate::cmd::selection::SelectorArgs;
use crate::inspect::analysis::Divergence;
use crate::keys::analysis::json::member;
use crate::keys::analysis::{
    DiffTotals, Fetch, KeySelector, KeySource, NO_PROGRESS, OnProgress, SourceError, SourceStream,
    Unmatched, differences,
};
use crate::keys::key_file::seed::Verify;
use crate::keys::kubernetes::KubernetesRoot;
use crate::pb::mvccpb::KeyValue;

/// How many of the differences that `--removed` ignores it names.
const MAX_IGNORED_KEYS: usize = 10;

#[derive(Debug, clap::Args)]
pub(crate) struct DiffFlags {
    /// Read A at this revision
    #[arg(long, value_name = "int", visible_alias = "rev")]
    rev_a: Option<i64>,
    /// Read B at this revision
    #[arg(long, value_name = "int")]
    rev_b: Option<i64>,
    #[command(flatten)]
    pub(crate) keys: SelectorArgs,
    /// Also require equal revisions and versions, and the same history in two files
    #[arg(long)]
    pub(crate) strict: bool,
    /// Show how each value changed, with Kubernetes objects decoded
    #[arg(long)]
    values: bool,
    /// Print the totals without listing the keys
    #[arg(long)]
    pub(crate) summary: bool,
    /// Leave out the keys that have a lease on either side
    #[arg(long)]
    skip_leased: bool,
    /// Compare only whether B has every key of A
    #[arg(long)]
    removed: bool,
    #[command(flatten)]
    checksum: ChecksumArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
}

impl DiffFlags {
    /// Returns when to check the checksum of an export.
    pub(crate) fn verify(&self) -> Verify {
        self.checksum.verify(Verify::IfHeader)
    }

    /// Returns whether some differences do not count.
    pub(crate) fn skips_changes(&self) -> bool {
        self.skip_leased || self.removed
    }

    pub(crate) fn has_revision(&self) -> bool {
        self.rev_a.or(self.rev_b).is_some()
    }

    /// Returns the revisions of A and B. 0 means the current one.
    pub(crate) fn revisions(&self) -> [i64; 2] {
        [self.rev_a, self.rev_b].map(Option::unwrap_or_default)
    }

    /// Checks the flags.
    pub(crate) fn printer(
        &self,
        root: &KubernetesRoot,
        format: SummaryFormat,
    ) -> Result<DiffPrinter<'_>, String> {
        if self.revisions().iter().any(|revision| *revision < 0) {
            return Err("--rev-a and --rev-b must not be negative".into());
        }
        if self.values && self.summary {
            return Err("give either --values or --summary, not both".into());
        }
        if self.kubernetes.is_set() && !self.values {
            return Err("--encryption-config and --show-secrets need --values".into());
        }
        if !self.values {
            return Ok(DiffPrinter { flags: self, values: None });
        }
        let printer =
            self.kubernetes.printer(OutputFormat::Yaml).map_err(|error| error.to_string())?;
        let is_on_screen = format == SummaryFormat::Text && io::stdout().is_terminal();
        let printer = printer.under(root).hiding_managed_fields(is_on_screen);
        Ok(DiffPrinter { flags: self, values: Some(printer) })
    }
}

/// A key that differs, as it is in A and in B.
type Sides = [Option<KeyValue>; 2];

pub(crate) struct KeyComparison<'a> {
    /// 0 for a key file that has no revision.
    pub(crate) revisions: [i64; 2],
    /// In key order. There can be millions, so they are printed as they are read.
    pub(crate) changes: SourceStream<'a, Sides>,
    /// `None` if the changes have yet to be counted.
    pub(crate) totals: Option<DiffTotals>,
    /// `None` unless two files are compared.
    pub(crate) divergence: Option<Divergence>,
}

#[derive(Debug)]
pub(crate) struct DiffPrinter<'a> {
    flags: &'a DiffFlags,
    values: Option<KubernetesPrinter>,
}

/// Returns the marker, the name and the key of a change.
fn label(sides: &Sides) -> (char, &'static str, &[u8]) {
    match sides {
        [None, b] => ('+', "added", b.as_ref().map_or(&[][..], |b| &b.key[..])),
        [Some(a), None] => ('-', "removed", &a.key),
        [Some(a), Some(_)] => ('~', "changed", &a.key),
    }
}

/// Warns that a selection matches no key, because the totals then look as if nothing had changed.
pub(crate) fn warn_if_unmatched(unmatched: &Unmatched<'_>) {
    for term in unmatched.terms() {
        warn(format_args!("no key on either side matches the {term}"));
    }
}

impl DiffPrinter<'_> {
    /// Compares two sources and prints the result. `progress` follows B.
    pub(crate) fn compare(
        &self,
        [a, b]: [&dyn KeySource; 2],
        keys: &ComparedKeys<'_>,
        progress: OnProgress<'_>,
        format: SummaryFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, SourceError> {
        let revisions = [a.revision(), b.revision()];
        if self.flags.strict && revisions.contains(&0) {
            return Err(SourceError::other(
                "--strict compares revisions, which a key file has only if it is an export",
            ));
        }
        let unmatched = RefCell::new(Unmatched::new(keys.typed));
        let observe = |pair: &Result<KeyValue, SourceError>| {
            if let Ok(pair) = pair {
                unmatched.borrow_mut().observe(&pair.key);
            }
        };
        let is_compared =
            |pair: &Result<KeyValue, _>| pair.as_ref().map_or(true, |it| keys.contains(&it.key));
        let old = a.scan(&keys.scanned, Fetch::Values, NO_PROGRESS)?.filter(is_compared);
        let new = b.scan(&keys.scanned, Fetch::Values, progress)?.filter(is_compared);
        let mut old = old.inspect(observe).peekable();
        let mut new = new.inspect(observe).peekable();
        // In a comparison with a key file, fail if neither side has a selected key. Otherwise a job
        // that looks for drift with a mistyped prefix would never find any.
        let has_key_file = a.is_filled_key_file() || b.is_filled_key_file() || keys.is_narrowed();
        if has_key_file && old.peek().is_none() && new.peek().is_none() {
            return Err(SourceError::other(format!(
                "no key on either side matches the {}, so nothing was compared",
                keys.describe()
            )));
        }
        let changes = differences(Box::new(old), Box::new(new), [0, 0], self.flags.strict);
        let found = KeyComparison { revisions, changes, totals: None, divergence: None };
        let exit = self.write(found, format, out)?;
        warn_if_unmatched(&unmatched.borrow());
        Ok(exit)
    }

    /// Compares the keys below one prefix of A with those below another prefix of B.
    pub(crate) fn compare_prefixes(
        &self,
        [a, b]: [&dyn KeySource; 2],
        prefixes: [&[u8]; 2],
        progress: OnProgress<'_>,
        format: SummaryFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, SourceError> {
        let selectors = prefixes.map(KeySelector::prefix);
        let mut old = a.scan(&selectors[0], Fetch::Values, NO_PROGRESS)?.peekable();
        let mut new = b.scan(&selectors[1], Fetch::Values, progress)?.peekable();
        let are_empty = [old.peek().is_none(), new.peek().is_none()];
        let changes = differences(Box::new(old), Box::new(new), prefixes.map(<[u8]>::len), false);
        let revisions = [a.revision(), b.revision()];
        let found = KeyComparison { revisions, changes, totals: None, divergence: None };
        let exit = self.write(found, format, out)?;
        for (selector, _) in selectors.iter().zip(are_empty).filter(|(_, is_empty)| *is_empty) {
            warn(format_args!("no key matches the {selector}"));
        }
        Ok(exit)
    }

    /// Prints the comparison, and returns the exit code for it.
    pub(crate) fn write(
        &self,
        mut found: KeyComparison<'_>,
        format: SummaryFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, SourceError> {
        let totals = match format {
            SummaryFormat::Text => self.write_text(&mut found, out)?,
            SummaryFormat::Json => self.write_json(&mut found, out)?,
            SummaryFormat::Yaml => {
                let mut json = Vec::new();
                let totals = self.write_json(&mut found, &mut json)?;
                let document: Value = serde_json::from_slice(&json).map_err(io::Error::from)?;
                yaml::write_document(&document, out)?;
                totals
            }
        };
        out.flush()?;
        let diverges = matches!(found.divergence, Some(Divergence::Diverged { .. }));
        Ok(if totals.any() || (self.flags.strict && diverges) {
            Exit::Error
        } else {
            Exit::Success
        })
    }

    /// Calls `write` for each change that is listed, and returns the totals.
    fn list(
        &self,
        found: &mut KeyComparison<'_>,
        write: &mut dyn FnMut(&Sides) -> io::Result<()>,
    ) -> Result<DiffTotals, SourceError> {
        let mut totals = DiffTotals::default();
        let mut ignored = DiffTotals::default();
        let mut examples = Vec::new();
        for sides in &mut found.changes {
            let sides = sides?;
            if self.flags.skip_leased && sides.iter().flatten().any(|pair| pair.lease != 0) {
                continue;
            }
            if self.flags.removed && sides[1].is_some() {
                ignored.count(&sides);
                if examples.len() < MAX_IGNORED_KEYS && !self.flags.summary {
                    let (sign, _, key) = label(&sides);
                    examples.push(format!("  {sign} {}", escape(key)));
                }
                continue;
            }
            totals.count(&sides);
            if !self.flags.summary {
                write(&sides)?;
            }
        }
        // Name the ignored changes, because a user who restores A for its extra keys loses them.
        if totals.removed > 0 && !examples.is_empty() {
            let DiffTotals { added, changed, .. } = ignored;
            write_note(format_args!(
                "--removed ignores {added} added and {changed} changed, such as:"
            ));
            examples.into_iter().for_each(write_stderr_line);
        }
        Ok(found.totals.unwrap_or(totals))
    }

    fn write_text(
        &self,
        found: &mut KeyComparison<'_>,
        out: &mut dyn Write,
    ) -> Result<DiffTotals, SourceError> {
        let totals = self.list(found, &mut |sides| {
            let (marker, name, key) = label(sides);
            let Some(printer) = &self.values else {
                return write_marked(marker, format_args!(" {}", escape(key)), out);
            };
            let [a, b] = sides.clone().map(Option::unwrap_or_default);
            writeln!(
                out,
                "{} {}",
                color_of(marker).paint(name),
                Color::Heading.paint(escape(key))
            )?;
            if a.lease != b.lease {
                writeln!(out, "@ lease {:x} -> {:x}", a.lease, b.lease)?;
            }
            let keys = sides.each_ref().map(|side| side.as_ref().map_or(key, |pair| &pair.key[..]));
            printer.write_diff(keys, [&a.value, &b.value], out)?;
            writeln!(out)
        })?;
        let DiffTotals { added, removed, changed } = totals;
        let sides = match found.revisions {
            [0, 0] => String::new(),
            [0, b] => format!(" (file to revision {b})"),
            [a, 0] => format!(" (revision {a} to file)"),
            [a, b] => format!(" (revision {a} to {b})"),
        };
        if self.flags.removed {
            writeln!(out, "{removed} removed{sides}")?;
        } else {
            writeln!(out, "{added} added, {removed} removed, {changed} changed{sides}")?;
        }
        match &found.divergence {
            None => {}
            Some(Divergence::Consistent { revision }) => {
                writeln!(out, "The histories match through revision {revision}.")?;
            }
            Some(Divergence::Diverged { revision, exact, key }) => {
                let at = if *exact { "at" } else { "at or before" };
                writeln!(
                    out,
                    "The histories diverge {at} revision {revision}, on key {}",
                    escape(key)
                )?;
            }
            Some(Divergence::Unknown) => {
                writeln!(
                    out,
                    "The histories cannot be compared: compaction left no common revision."
                )?;
            }
        }
        Ok(totals)
    }

    /// The totals come before the changes if they are known by then.
    fn write_json(
        &self,
        found: &mut KeyComparison<'_>,
        out: &mut dyn Write,
    ) -> Result<DiffTotals, SourceError> {
        let members = |DiffTotals { added, removed, changed }| {
            format!(r#","added":{added},"removed":{removed},"changed":{changed}"#)
        };
        let [a, b] = found.revisions;
        let early = found.totals.map(members).unwrap_or_default();
        write!(out, r#"{{"revision_a":{a},"revision_b":{b}{early},"#)?;
        write!(out, r#""history":{},"changes":["#, json!(found.divergence))?;
        let mut separator = "";
        let totals = self.list(found, &mut |sides| {
            let (_, name, key) = label(sides);
            let (field, key) = member("key", key);
            let [a, b] = sides.each_ref().map(|pair| pair.as_ref().map(|pair| self.describe(pair)));
            let change = json!({"change": name, field: key, "a": a, "b": b});
            write!(out, "{}{change}", std::mem::replace(&mut separator, ","))
        })?;
        let late = if early.is_empty() { members(totals) } else { String::new() };
        writeln!(out, "]{late}}}")?;
        Ok(totals)
    }

    fn describe(&self, pair: &KeyValue) -> Value {
        let mut side = json!({
            "create_revision": pair.create_revision,
            "mod_revision": pair.mod_revision,
            "version": pair.version,
            "lease": (pair.lease != 0).then(|| format!("{:016x}", pair.lease)),
            "value_bytes": pair.value.len(),
        });
        if let Some(printer) = &self.values {
            let (field, value) = match printer.object(&pair.key, &pair.value, pair.mod_revision) {
                Some(object) => ("object".to_owned(), object),
                None => member("value", &pair.value),
            };
            side[field] = value;
        }
        side
    }
}
