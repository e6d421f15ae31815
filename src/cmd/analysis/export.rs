//! The flags and the work of both `export` commands.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::{Path, PathBuf};

use super::tally::Tally;
use super::{
    OutFile, SelectorArgs, SummaryFormat, check_revision, count, escape, load_decoder, note,
};
use crate::analysis::export::{ExportSummary, LeaseTtl, SIGNATURE, Writer};
use crate::analysis::{
    Choice, Deletions, Fetch, NO_PROGRESS, ObjectFilter, Selector, Source, SourceError, undelete,
};
use crate::cmd::{Progress, Voice};
use crate::kubernetes::Decoder;

/// How many missing keys are looked up in the history for a hint.
const MAX_HINTED_KEYS: usize = 5;

#[derive(Debug, clap::Args)]
pub(crate) struct ExportFlags {
    #[command(flatten)]
    pub(crate) keys: SelectorArgs,
    /// Export the keys as they were at this revision
    #[arg(long, value_name = "int")]
    rev: Option<i64>,
    /// Export each deleted key as it was before its deletion began, instead of the live keys
    #[arg(long)]
    pub(crate) deleted: bool,
    /// With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration
    #[arg(long, value_name = "file")]
    encryption_config: Option<PathBuf>,
    /// Fail if the export is empty, or if a selecting flag matches no key
    #[arg(long)]
    strict: bool,
    /// Write to this file instead of stdout
    #[arg(long, value_name = "file")]
    out: Option<PathBuf>,
}

impl ExportFlags {
    /// Checks the flags.
    pub(crate) fn prepare(&self, selector: Selector) -> Result<Export<'_>, String> {
        if self.encryption_config.is_some() && !self.deleted {
            return Err("--encryption-config needs --deleted; values are exported as stored".into());
        }
        let decoder = load_decoder(self.encryption_config.as_deref())?;
        Ok(Export { flags: self, selector, revision: check_revision(self.rev)?, decoder })
    }
}

#[derive(Debug)]
pub(crate) struct Export<'a> {
    flags: &'a ExportFlags,
    pub(crate) selector: Selector,
    pub(crate) revision: i64,
    decoder: Decoder,
}

/// What the user is told after the last key.
#[derive(Debug, Default)]
struct Findings {
    keys: u64,
    /// The exact keys that have not been written.
    missing: BTreeSet<Vec<u8>>,
    /// The prefixes, namespaces and resources that no written key has.
    unmatched: Vec<Selector>,
    compacted: u64,
    rewound: Tally,
    terminating: Tally,
    unchecked: Tally,
    unproven: Vec<String>,
    hints: Vec<String>,
}

impl Findings {
    fn written(&mut self, key: &[u8]) {
        self.keys += 1;
        self.missing.remove(key);
        self.unmatched.retain(|term| !term.contains(key));
    }
}

impl Export<'_> {
    pub(crate) fn run(
        &self,
        source: &dyn Source,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, SourceError> {
        let fill = |writer: &mut Writer<'_>, findings: &mut Findings| {
            let progress = match self.path() {
                Some(_) => Progress::until_done(Voice::Ours, "exporting"),
                None => Progress::while_printing(Voice::Ours, "exporting"),
            };
            let update = |done, total| progress.update(done, total);
            if self.flags.deleted {
                self.write_deleted(source.deleted(&self.selector, &update)?, writer, findings)?;
            } else {
                for pair in source.scan(&self.selector, Fetch::Values, &update)? {
                    let pair = pair?;
                    writer.key(&pair, None, false)?;
                    findings.written(&pair.key);
                }
            }
            // The export is complete without the hints.
            findings.hints = self.hints(source, &findings.missing).unwrap_or_default();
            Ok(())
        };
        self.write(source.revision(), &|id| source.lease_ttl(id), fill, format, stdout)
    }

    /// Exports deleted keys that do not come from a [`Source`].
    pub(crate) fn run_deleted(
        &self,
        deletions: Deletions<'_>,
        revision: i64,
        lease_ttl: LeaseTtl<'_>,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, SourceError> {
        let fill = |writer: &mut Writer<'_>, findings: &mut Findings| {
            self.write_deleted(deletions, writer, findings)
        };
        self.write(revision, lease_ttl, fill, format, stdout)
    }

    fn path(&self) -> Option<&Path> {
        self.flags.out.as_deref().filter(|path| *path != Path::new("-"))
    }

    /// Writes the export. If it goes to a file, stdout gets a summary.
    fn write(
        &self,
        revision: i64,
        lease_ttl: LeaseTtl<'_>,
        fill: impl FnOnce(&mut Writer<'_>, &mut Findings) -> Result<(), SourceError>,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, SourceError> {
        let write_to = |out: &mut dyn Write| {
            let missing = self.selector.exact_keys().iter().cloned().collect();
            let mut findings =
                Findings { missing, unmatched: self.selector.terms(), ..Findings::default() };
            let mut writer = Writer::begin(out, revision, lease_ttl)?;
            fill(&mut writer, &mut findings)?;
            // A failure leaves out the end record, so that an import in the same pipe fails too.
            self.report(&findings)?;
            Ok(ExportSummary { compacted_keys: findings.compacted, ..writer.finish()? })
        };
        let Some(path) = self.path() else { return write_to(stdout) };
        let mut file = OutFile::create(path, SIGNATURE).map_err(SourceError::other)?;
        let summary = write_to(file.writer()).map_err(|error| match error {
            SourceError::Output(error) => SourceError::other(file.describe(&error)),
            other => other,
        })?;
        file.commit().map_err(SourceError::other)?;
        for (extension, tool) in [("gz", "gzip"), ("zst", "zstd"), ("xz", "xz")] {
            if path.extension() == Some(extension.as_ref()) {
                note(format_args!(
                    "warning: this .{extension} file is not compressed; omit --out and pipe to {tool}"
                ));
            }
        }
        format.write(&summary, stdout, |summary, out| {
            let (keys, leases) = (count(summary.keys, "key"), count(summary.leases, "lease"));
            writeln!(out, "Exported {keys} and {leases} at revision {}", summary.revision)
        })?;
        Ok(summary)
    }

    fn write_deleted(
        &self,
        deletions: Deletions<'_>,
        writer: &mut Writer<'_>,
        findings: &mut Findings,
    ) -> Result<(), SourceError> {
        findings.compacted = deletions.compacted;
        for deletion in deletions.keys {
            let deletion = deletion?;
            let deleted_revision = deletion.deleted_revision;
            let (value, choice) = undelete(deletion, &self.decoder)?;
            let key = &value.pair.key;
            match choice {
                Choice::Last => {}
                Choice::Earlier => findings.rewound.add("the last one has a deletionTimestamp", key),
                Choice::Terminating => findings.terminating.add(
                    "no readable revision without a deletionTimestamp remains; use an older snapshot",
                    key,
                ),
                Choice::Unchecked(error) => findings.unchecked.add(error, key),
            }
            findings.unproven.extend(value.outcome_unknown.then(|| unknown_outcome(key)));
            writer.key(&value.pair, deleted_revision, value.outcome_unknown)?;
            findings.written(key);
        }
        Ok(())
    }

    /// Finds the missing keys that the opposite setting of `--deleted` would export.
    fn hints(
        &self,
        source: &dyn Source,
        missing: &BTreeSet<Vec<u8>>,
    ) -> Result<Vec<String>, SourceError> {
        if missing.is_empty() {
            return Ok(Vec::new());
        }
        let keys = missing.iter().take(MAX_HINTED_KEYS).cloned().collect();
        let selector = Selector::new(Vec::new(), keys, ObjectFilter::default());
        let hint =
            |key: &[u8], advice| format!("hint: {} {advice} --deleted to export it", escape(key));
        if self.flags.deleted {
            let live = source.scan(&selector, Fetch::Keys, NO_PROGRESS)?;
            return live.map(|pair| Ok(hint(&pair?.key, "exists; omit"))).collect();
        }
        let deleted = source.deleted(&selector, NO_PROGRESS)?.keys;
        deleted.map(|key| Ok(hint(&key?.last.pair.key, "was deleted; pass"))).collect()
    }

    fn report(&self, findings: &Findings) -> Result<(), SourceError> {
        findings.rewound.print("note: exported an earlier revision of");
        findings.terminating.print("warning: after an import, Kubernetes will again delete");
        findings
            .unchecked
            .print("warning: cannot check for a deletionTimestamp, so Kubernetes may again delete");
        findings.unproven.iter().for_each(note);
        match (findings.compacted, findings.keys, self.flags.deleted) {
            (0, 0, true) => note(
                "warning: no deleted keys match; if they were compacted, use an older snapshot",
            ),
            (0, 0, false) => note("warning: no keys match"),
            (0, ..) => {}
            (keys, ..) => note(format_args!(
                "warning: left out {} whose last value was compacted",
                count(keys, "deleted key")
            )),
        }
        let kind = if self.flags.deleted { "deleted key" } else { "key" };
        for key in &findings.missing {
            note(format_args!("warning: {kind} not found: {}", escape(key)));
        }
        for term in findings.unmatched.iter().filter(|_| findings.keys > 0) {
            note(format_args!("warning: no exported key matches the {term}"));
        }
        findings.hints.iter().for_each(note);
        let is_complete = findings.missing.is_empty() && findings.unmatched.is_empty();
        if self.flags.strict && (findings.keys == 0 || !is_complete) {
            return Err(SourceError::other("the export is incomplete: selected keys are missing"));
        }
        if !findings.missing.is_empty() {
            note("hint: --strict makes a missing key an error");
        }
        Ok(())
    }
}

/// Returns the warning for a value that comes from the WAL and is not proven.
pub(crate) fn unknown_outcome(key: &[u8]) -> String {
    format!(
        "warning: the outcome of a request on {} is unknown, so it may never have had this value",
        key.escape_ascii()
    )
}
