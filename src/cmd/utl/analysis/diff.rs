//! `diff`: compares two snapshots, members or revisions.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use serde_json::{Value, json};

use super::source::{SourceArgs, resolve};
use crate::analysis::Scope;
use crate::analysis::json::member;
use crate::cmd::analysis::{
    KubernetesArgs, KubernetesFormat, KubernetesPrinter, SummaryFormat, escape,
};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};
use crate::cmd::{Exit, Progress};
use crate::inspect::analysis::{Change, Diff, Divergence, Rows, Side, diff};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct DiffArgs {
    /// Read A at this revision
    #[arg(long, value_name = "int")]
    rev_a: Option<i64>,
    /// Read B at this revision; B defaults to the same file as A
    #[arg(long, value_name = "int")]
    rev_b: Option<i64>,
    /// Compare only the keys with this prefix
    #[arg(long, value_name = "string")]
    prefix: Option<OsString>,
    /// Also require equal revisions, versions and history, as members of one cluster have
    #[arg(long)]
    strict: bool,
    /// Show how each value changed, with Kubernetes objects decoded
    #[arg(long)]
    values: bool,
    /// Print the totals without listing the keys
    #[arg(long)]
    summary: bool,
    /// Apply the WAL of each data directory in memory first
    #[arg(long)]
    replay: bool,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &DiffArgs, context: &mut Context) -> Result<Exit, Failure> {
    match compare(args, context) {
        Ok(exit) => Ok(exit),
        Err(Failure::Stdout(error)) if error.kind() == io::ErrorKind::BrokenPipe => {
            Err(Failure::Stdout(error))
        }
        Err(failure) => Err(failure.with_exit(Exit::CannotTell)),
    }
}

fn check(args: &DiffArgs) -> Result<(), &'static str> {
    if !matches!((args.args.len(), args.rev_a.or(args.rev_b)), (2, _) | (1, Some(_))) {
        Err("diff takes two files or data directories, or one with --rev-a or --rev-b")
    } else if [args.rev_a, args.rev_b].iter().flatten().any(|revision| *revision < 0) {
        Err("--rev-a and --rev-b must not be negative")
    } else if args.values && args.summary {
        Err("give either --values or --summary, not both")
    } else if args.kubernetes.is_set() && !args.values {
        Err("--encryption-config and --show-secrets need --values")
    } else {
        Ok(())
    }
}

fn compare(args: &DiffArgs, context: &mut Context) -> Result<Exit, Failure> {
    check(args).map_err(Failure::new)?;
    let format = SummaryFormat::of(context.look()?.format)?;
    let printer = args.kubernetes.printer(KubernetesFormat::Yaml).map_err(Failure::new)?;
    let scope = Scope::Prefix(args.prefix.as_deref().unwrap_or_default().as_bytes().to_vec());
    let show = |a: &Rows<'_>, b: &Rows<'_>, context: &mut Context| {
        let sides = [
            Side { rows: a, revision: resolve(a, args.rev_a.unwrap_or(0))? },
            Side { rows: b, revision: resolve(b, args.rev_b.unwrap_or(0))? },
        ];
        let progress = Progress::until_done(context.voice, "comparing");
        let update = |done, total| progress.update(done, total);
        let diff = diff(sides, &scope, args.strict, !args.summary, &update)?;
        drop(progress);
        let differs = diff.added + diff.removed + diff.changed > 0
            || (args.strict && matches!(diff.divergence, Some(Divergence::Diverged { .. })));
        let view = View { sides, diff, values: args.values.then_some(&printer) };
        match format {
            SummaryFormat::Text => view.write_text(&mut context.out)?,
            _ => view.write_json(&mut context.out)?,
        }
        context.out.flush()?;
        Ok(if differs { Exit::Error } else { Exit::Success })
    };
    let paths = args.args.iter().map(|input| context.database(input));
    let paths = paths.collect::<Result<Vec<_>, _>>()?;
    let source = |side: usize| SourceArgs::new(args.replay && paths[side].is_dir());
    source(0).open(&paths[0], Purpose::Complete, context, |a, context| match paths.get(1) {
        Some(path) => {
            source(1).open(path, Purpose::Complete, context, |b, context| show(a, b, context))
        }
        None => show(a, a, context),
    })
}

struct View<'a> {
    sides: [Side<'a>; 2],
    diff: Diff,
    values: Option<&'a KubernetesPrinter>,
}

/// Returns the marker and the name of a change.
fn label(change: &Change) -> (char, &'static str) {
    match change {
        Change { a: None, .. } => ('+', "added"),
        Change { b: None, .. } => ('-', "removed"),
        _ => ('~', "changed"),
    }
}

impl View<'_> {
    fn pairs(&self, change: &Change) -> Result<[Option<KeyValue>; 2], Failure> {
        let [a, b] = self.sides;
        let (a, b) = (change.a.map(|id| a.rows.pair(id)), change.b.map(|id| b.rows.pair(id)));
        Ok([a.transpose()?, b.transpose()?])
    }

    fn write_text(&self, out: &mut dyn Write) -> Result<(), Failure> {
        for (key, change) in self.diff.changes.iter() {
            let (marker, name) = label(change);
            let Some(printer) = self.values else {
                writeln!(out, "{marker} {}", escape(key))?;
                continue;
            };
            let [a, b] = self.pairs(change)?.map(Option::unwrap_or_default);
            writeln!(out, "{name} {}", escape(key))?;
            if a.lease != b.lease {
                writeln!(out, "@ lease {:x} -> {:x}", a.lease, b.lease)?;
            }
            printer.write_diff(key, [&a.value, &b.value], out)?;
            writeln!(out)?;
        }
        let Diff { added, removed, changed, .. } = self.diff;
        let [a, b] = self.sides.map(|side| side.revision);
        writeln!(out, "{added} added, {removed} removed, {changed} changed (revision {a} to {b})")?;
        match &self.diff.divergence {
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
        Ok(())
    }

    /// Streams the changes, which can number in the millions.
    fn write_json(&self, out: &mut dyn Write) -> Result<(), Failure> {
        let Diff { added, removed, changed, .. } = self.diff;
        let [a, b] = self.sides.map(|side| side.revision);
        write!(out, r#"{{"revision_a":{a},"revision_b":{b},"#)?;
        write!(out, r#""added":{added},"removed":{removed},"changed":{changed},"#)?;
        write!(out, r#""history":{},"changes":["#, json!(self.diff.divergence))?;
        for (index, (key, change)) in self.diff.changes.iter().enumerate() {
            let (field, key) = member("key", key);
            let [a, b] = self.pairs(change)?.map(|pair| pair.map(|pair| self.describe(&pair)));
            let change = json!({"change": label(change).1, field: key, "a": a, "b": b});
            write!(out, "{}{change}", if index > 0 { "," } else { "" })?;
        }
        Ok(writeln!(out, "]}}")?)
    }

    fn describe(&self, pair: &KeyValue) -> Value {
        let mut side = json!({
            "create_revision": pair.create_revision,
            "mod_revision": pair.mod_revision,
            "version": pair.version,
            "lease": (pair.lease != 0).then(|| format!("{:016x}", pair.lease)),
            "value_bytes": pair.value.len(),
        });
        if let Some(printer) = self.values {
            let (field, value) = match printer.object(&pair.key, &pair.value, pair.mod_revision) {
                Some(object) => ("object".to_owned(), object),
                None => member("value", &pair.value),
            };
            side[field] = value;
        }
        side
    }
}
