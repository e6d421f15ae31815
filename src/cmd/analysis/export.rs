//! The flags and the work of both `export` commands.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{self, BufWriter, IsTerminal, Write};
use std::path::{Path, PathBuf};

use super::compress::{Compressor, choose_compression};
use super::k8s::TaskError;
use super::tally::Tally;
use super::{
    OutFile, SummaryFormat, check_revision, count, escape, load_decoder, note, reject_age_name,
};
use crate::base::diagnostic::Diagnostic;
use crate::client::snapshot::Compression;
use crate::cmd::output::{warn, write_hint};
use crate::cmd::selection::{CandidateKeys, Positional, SelectionError, SelectorArgs};
use crate::cmd::{Error, Mode, Progress};
use crate::keys::analysis::{
    ChosenValue, Deletions, Fetch, KeySelector, KeySource, NO_PROGRESS, ObjectFilter, SourceError,
    undelete,
};
use crate::keys::key_file::export::{ExportSummary, ExportWriter, Extent, LeaseTtls, SIGNATURE};
use crate::keys::key_file::seed::MapWriter;
use crate::keys::kubernetes::ObjectDecoder;
use crate::pb::mvccpb::KeyValue;

/// How many missing keys are looked up in the history for a hint.
const MAX_HINTED_KEYS: usize = 5;

#[derive(Debug, clap::Args)]
pub(crate) struct ExportFlags {
    #[command(flatten)]
    keys: SelectorArgs,
    /// Export the keys as they were at this revision
    #[arg(long, value_name = "int")]
    rev: Option<i64>,
    /// Export each deleted key as it was before its deletion began, instead of the live keys
    #[arg(long)]
    pub(crate) deleted: bool,
    /// With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration
    #[arg(long, value_name = "file")]
    encryption_config: Option<PathBuf>,
    /// Also fail if one prefix, glob, namespace or resource matches no key
    ///
    /// By default, the export fails only if it is empty, or lacks an --exact-key.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    strict: Option<bool>,
    /// Leave out the keys that have a lease, such as locks and registrations
    ///
    /// This is the default for --format yaml, because the keys of a map never expire.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    skip_leased: Option<bool>,
    /// File format; yaml is a map of keys to values, without leased keys
    #[arg(long, value_name = "ndjson|yaml", hide_possible_values = true)]
    format: Option<FileFormat>,
    /// Write to this file instead of stdout
    #[arg(long, value_name = "file")]
    out: Option<PathBuf>,
    /// Compress the export with gzip or zstd; auto follows the extension of --out
    #[arg(long, value_name = "string")]
    compress: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum FileFormat {
    Ndjson,
    Yaml,
}

/// Writes a key. It also takes the revision that deleted the key, and whether the value is unproven.
type WriteKey<'a> = &'a mut dyn FnMut(&KeyValue, Option<i64>, bool) -> Result<(), SourceError>;

impl ExportFlags {
    /// Checks the flags. Also returns up to `inputs` files from the arguments. `force` accepts an
    /// incomplete export.
    pub(crate) fn prepare(
        &self,
        args: &[OsString],
        inputs: usize,
        force: bool,
    ) -> Result<(Export<'_>, Vec<OsString>), Diagnostic> {
        let parsed = self.keys.build(args, inputs, Positional::PlainPrefix);
        let (selector, files) = parsed.map_err(|error| {
            let is_extra = matches!(error, SelectionError::Unexpected(_)) && self.out.is_none();
            Diagnostic::from(error)
                .hints(is_extra.then_some("to write the export to a file, pass --out FILE"))
        })?;
        self.keys.warn_about_empty_prefix();
        let path = self.path().unwrap_or(Path::new("-"));
        reject_age_name(path).map_err(|error| error.hint("omit --out, and pipe to age"))?;
        let compression = choose_compression(self.compress.as_deref(), path, true)?;
        if self.format.is_none() && has_yaml_name(path) {
            let text = "this file is named like YAML, but the export is NDJSON";
            warn(Diagnostic::new(text).hint("add --format yaml for a map of keys to values"));
        }
        if compression.is_some() && self.path().is_none() && io::stdout().is_terminal() {
            return Err("cannot write a compressed export to a terminal; pass --out FILE".into());
        }
        if self.encryption_config.is_some() && !self.deleted {
            return Err("--encryption-config needs --deleted; values are exported as stored".into());
        }
        let decoder = load_decoder(self.encryption_config.as_deref())?;
        let revision = check_revision(self.rev)?;
        let of_source = Extent::default();
        let export =
            Export { flags: self, selector, revision, of_source, force, decoder, compression };
        Ok((export, files))
    }

    pub(crate) fn skips_leased(&self) -> bool {
        self.skip_leased.unwrap_or(self.format == Some(FileFormat::Yaml))
    }

    fn path(&self) -> Option<&Path> {
        self.out.as_deref().filter(|path| *path != Path::new("-"))
    }
}

fn has_yaml_name(path: &Path) -> bool {
    let name = path.to_string_lossy();
    let name = name.trim_end_matches(".gz").trim_end_matches(".zst");
    name.ends_with(".yaml") || name.ends_with(".yml")
}

#[derive(Debug)]
pub(crate) struct Export<'a> {
    flags: &'a ExportFlags,
    pub(crate) selector: KeySelector,
    pub(crate) revision: i64,
    /// The keys for which the source is complete.
    pub(crate) of_source: Extent,
    force: bool,
    decoder: ObjectDecoder,
    compression: Option<Compression>,
}

/// What the user is told after the last key.
#[derive(Debug, Default)]
struct Findings {
    keys: u64,
    /// The exact keys that have not been found.
    missing: BTreeSet<Vec<u8>>,
    /// The prefixes, namespaces and resources in which no key was found.
    unmatched: Vec<KeySelector>,
    compacted: u64,
    /// The leased keys that a map leaves out by default.
    leased: Tally,
    rewound: Tally,
    terminating: Tally,
    unchecked: Tally,
    unproven: Vec<Diagnostic>,
    hints: Vec<String>,
}

impl Export<'_> {
    pub(crate) fn run(
        &self,
        source: &dyn KeySource,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, TaskError> {
        // Check the exclusions against the live keys first, because that needs no history.
        let mut keys = vec![CandidateKeys::Live(source)];
        if self.flags.deleted {
            keys.push(CandidateKeys::Deleted(source));
        }
        self.flags.keys.patterns.check(&self.selector, &keys)?.reject()?;
        let fill = |write_key: WriteKey<'_>, findings: &mut Findings| {
            let progress = match self.flags.path() {
                Some(_) => Progress::start(Mode::Native, "exporting"),
                None => Progress::start_while_printing(Mode::Native, "exporting"),
            };
            let update = |done, total| progress.update(done, total);
            if self.flags.deleted {
                self.write_deleted(source.deleted(&self.selector, &update)?, write_key, findings)?;
            } else {
                for pair in source.scan(&self.selector, Fetch::Values, &update)? {
                    let pair = pair?;
                    if self.admit(&pair, findings) {
                        write_key(&pair, None, false)?;
                        findings.keys += 1;
                    }
                }
            }
            // Ignore a failure to find hints, because the export is complete without them.
            findings.hints = self.hints(source, &findings.missing).unwrap_or_default();
            Ok(())
        };
        self.write(source.revision(), &|ids| source.lease_ttls(ids), fill, format, stdout)
    }

    /// Records a selected key, and returns whether to export it.
    fn admit(&self, pair: &KeyValue, findings: &mut Findings) -> bool {
        findings.unmatched.retain(|term| !term.contains(&pair.key));
        let is_skipped = pair.lease != 0 && self.flags.skips_leased();
        if is_skipped && self.flags.skip_leased.is_none() {
            findings.leased.add("a map has no leases, so they would never expire", &pair.key);
        } else {
            findings.missing.remove(&pair.key[..]);
        }
        !is_skipped
    }

    /// Exports deleted keys that do not come from a [`KeySource`]. `all` has the excluded ones too.
    pub(crate) fn run_deleted(
        &self,
        deletions: Deletions<'_>,
        all: CandidateKeys<'_>,
        revision: i64,
        lease_ttls: LeaseTtls<'_>,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, TaskError> {
        self.flags.keys.patterns.check(&self.selector, &[all])?.reject()?;
        let fill = |write_key: WriteKey<'_>, findings: &mut Findings| {
            self.write_deleted(deletions, write_key, findings)
        };
        self.write(revision, lease_ttls, fill, format, stdout)
    }

    /// Writes the export. If it goes to a file, stdout gets a summary.
    fn write(
        &self,
        revision: i64,
        lease_ttls: LeaseTtls<'_>,
        fill: impl FnOnce(WriteKey<'_>, &mut Findings) -> Result<(), SourceError>,
        format: SummaryFormat,
        stdout: &mut dyn Write,
    ) -> Result<ExportSummary, TaskError> {
        let is_map = self.flags.format == Some(FileFormat::Yaml);
        let Some(path) = self.flags.path() else {
            if format == SummaryFormat::Yaml && !is_map {
                warn("-w yaml applies to the summary of --out; --format yaml exports a map");
            }
            return self.write_to(revision, lease_ttls, fill, stdout);
        };
        let file = if !is_map {
            OutFile::create(path, SIGNATURE)
        } else if has_yaml_name(path) {
            // Also replace an NDJSON export, because the warning about the file's name suggests a
            // command that overwrites it.
            OutFile::create(path, MapWriter::SIGNATURE)
                .or_else(|_| OutFile::create(path, SIGNATURE))
        } else {
            OutFile::create(path, MapWriter::SIGNATURE)
        };
        let mut file = file.map_err(|error| SourceError::Read(error.into()))?;
        let written = self.write_to(revision, lease_ttls, fill, file.writer());
        let summary = written.map_err(|error| match error {
            TaskError::Source(SourceError::Output(error)) => {
                Error::new(file.describe(&error)).into()
            }
            other => other,
        })?;
        file.commit().map_err(SourceError::other)?;
        if path.extension() == Some("xz".as_ref()) {
            warn("this .xz file is not compressed with xz; omit --out and pipe to xz");
        }
        format.write(&summary, stdout, |summary, out| {
            let keys = count(summary.keys, "key");
            let leases = count(summary.leases, "lease");
            writeln!(out, "Exported {keys} and {leases} at revision {}", summary.revision)
        })?;
        Ok(summary)
    }

    /// Writes the export to `out`, and compresses it if the flags ask for that.
    fn write_to(
        &self,
        revision: i64,
        lease_ttls: LeaseTtls<'_>,
        fill: impl FnOnce(WriteKey<'_>, &mut Findings) -> Result<(), SourceError>,
        out: &mut dyn Write,
    ) -> Result<ExportSummary, TaskError> {
        let Some(compression) = self.compression else {
            return self.write_plain(revision, lease_ttls, fill, out);
        };
        let mut buffer = BufWriter::with_capacity(1 << 16, Compressor::new(compression, out)?);
        let summary = self.write_plain(revision, lease_ttls, fill, &mut buffer)?;
        buffer.into_inner().map_err(io::IntoInnerError::into_error)?.finish()?;
        Ok(summary)
    }

    fn write_plain(
        &self,
        revision: i64,
        lease_ttls: LeaseTtls<'_>,
        fill: impl FnOnce(WriteKey<'_>, &mut Findings) -> Result<(), SourceError>,
        out: &mut dyn Write,
    ) -> Result<ExportSummary, TaskError> {
        let missing = self.selector.exact_keys().iter().cloned().collect();
        let mut findings =
            Findings { missing, unmatched: self.selector.terms(), ..Findings::default() };
        if self.flags.format == Some(FileFormat::Yaml) {
            let mut map = MapWriter::default();
            let mut add = |pair: &KeyValue, _, _| {
                map.add(pair);
                Ok(())
            };
            fill(&mut add, &mut findings)?;
            self.report(&findings)?;
            map.finish(out)?;
            let Findings { keys, compacted: compacted_keys, .. } = findings;
            return Ok(ExportSummary { revision, keys, leases: 0, compacted_keys });
        }
        let extent = if self.flags.deleted {
            Extent::none()
        } else {
            self.of_source.clone().narrowed_to(&self.selector)
        };
        let mut writer = ExportWriter::begin(out, revision, extent, lease_ttls)?;
        fill(&mut |pair, deleted, unproven| writer.key(pair, deleted, unproven), &mut findings)?;
        writer.write_pending()?;
        // Report problems before the end record is written. After a failure that record is missing,
        // so an import in the same pipe fails too.
        self.report(&findings)?;
        Ok(ExportSummary { compacted_keys: findings.compacted, ..writer.finish()? })
    }

    fn write_deleted(
        &self,
        deletions: Deletions<'_>,
        write_key: WriteKey<'_>,
        findings: &mut Findings,
    ) -> Result<(), SourceError> {
        findings.compacted = deletions.compacted;
        for deletion in deletions.keys {
            let deletion = deletion?;
            let deleted_revision = deletion.deleted_revision;
            let (value, choice) = undelete(deletion, &self.decoder)?;
            let key = &value.pair.key;
            if !self.admit(&value.pair, findings) {
                continue;
            }
            match choice {
                ChosenValue::Last => {}
                ChosenValue::Earlier => {
                    findings.rewound.add("the last one has a deletionTimestamp", key);
                }
                ChosenValue::Terminating => findings.terminating.add(
                    "no readable revision without a deletionTimestamp remains; use an older \
                     snapshot",
                    key,
                ),
                ChosenValue::Unchecked(error) => findings.unchecked.add(error, key),
            }
            if value.outcome_unknown {
                findings.unproven.push(unknown_outcome(key));
            }
            write_key(&value.pair, deleted_revision, value.outcome_unknown)?;
            findings.keys += 1;
        }
        Ok(())
    }

    /// Finds the missing keys that the opposite setting of `--deleted` would export.
    fn hints(
        &self,
        source: &dyn KeySource,
        missing: &BTreeSet<Vec<u8>>,
    ) -> Result<Vec<String>, SourceError> {
        if missing.is_empty() {
            return Ok(Vec::new());
        }
        let keys = missing.iter().take(MAX_HINTED_KEYS).cloned().collect();
        let selector = KeySelector::new(Vec::new(), keys, ObjectFilter::default());
        let hint = |key: &[u8], advice| format!("{} {advice} --deleted to export it", escape(key));
        if self.flags.deleted {
            let live = source.scan(&selector, Fetch::Keys, NO_PROGRESS)?;
            return live.map(|pair| Ok(hint(&pair?.key, "exists; omit"))).collect();
        }
        let deleted = source.deleted_keys(&selector)?;
        deleted.map(|key| Ok(hint(&key?, "was deleted; pass"))).collect()
    }

    fn report(&self, findings: &Findings) -> Result<(), Error> {
        findings.rewound.print(Diagnostic::lone_note("exported an earlier revision of"));
        findings
            .terminating
            .print(Diagnostic::warning("after an import, Kubernetes will again delete"));
        findings.unchecked.print(Diagnostic::warning(
            "cannot check for a deletionTimestamp, so Kubernetes may again delete",
        ));
        findings.unproven.iter().for_each(note);
        findings.leased.print(Diagnostic::lone_note("left out"));
        if findings.compacted > 0 {
            let keys = count(findings.compacted, "deleted key");
            warn(format_args!("left out {keys} whose last value was compacted"));
        }
        let (gaps, unmatched) = self.gaps(findings);
        let mut errors = Vec::new();
        let is_strict = self.flags.strict == Some(true);
        let accepts_gaps = !is_strict && (self.force || self.flags.strict == Some(false));
        for (texts, is_accepted) in [(gaps, accepts_gaps), (unmatched, !is_strict)] {
            if is_accepted {
                texts.iter().for_each(warn);
            } else {
                errors.extend(texts);
            }
        }
        if errors.is_empty() {
            findings.hints.iter().for_each(write_hint);
            return Ok(());
        }
        Err(Error::new(format_args!("the export is incomplete: {}", errors.join("; ")))
            .hints(&findings.hints)
            .hints(
                (findings.leased.total() > 0).then_some("--skip-leased=false includes leased keys"),
            )
            .hints((!is_strict).then_some("--force accepts such an export")))
    }

    /// Describes an empty export and its missing keys, and then the other parts without a key.
    fn gaps(&self, findings: &Findings) -> (Vec<String>, Vec<String>) {
        let kind = if self.flags.deleted { "deleted key" } else { "key" };
        let missing =
            findings.missing.iter().map(|key| format!("{kind} not found: {}", escape(key)));
        if findings.keys > 0 {
            let unmatched = |term| format!("no exported key matches the {term}");
            return (missing.collect(), findings.unmatched.iter().map(unmatched).collect());
        }
        let empty = if self.flags.deleted {
            "no deleted keys match; if they were compacted, use an older snapshot"
        } else {
            "no keys match"
        };
        ([empty.to_owned()].into_iter().chain(missing).collect(), Vec::new())
    }
}

/// Returns the warning for a value that comes from the WAL and is not proven.
pub(crate) fn unknown_outcome(key: &[u8]) -> Diagnostic {
    Diagnostic::warning(format_args!(
        "the last value of {} is not proven: a request may have failed, or the WAL may lack later \
         changes",
        key.escape_ascii()
    ))
}
