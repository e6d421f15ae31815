//! The flags and the output of both `export` commands.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use super::{OutFile, SummaryFormat, count};
use crate::analysis::export::{ExportSummary, SIGNATURE};
use crate::analysis::{Scope, Selection};
use crate::cmd::{Progress, Voice};

#[derive(Debug, clap::Args)]
pub(crate) struct ExportFlags {
    /// Export only the keys with this prefix
    #[arg(long, value_name = "string")]
    prefix: Option<OsString>,
    /// Export only this key
    #[arg(long, value_name = "string")]
    exact_key: Option<OsString>,
    /// Export the keys as they were at this revision
    #[arg(long, value_name = "int")]
    rev: Option<i64>,
    /// Export the last value of each deleted key instead of the live keys
    #[arg(long)]
    deleted: bool,
    /// Write to this file instead of stdout
    #[arg(long, value_name = "file")]
    out: Option<PathBuf>,
}

impl ExportFlags {
    pub(crate) fn selection(&self) -> Result<Selection, String> {
        let scope = match (&self.exact_key, &self.prefix) {
            (Some(_), Some(_)) => {
                return Err("give either --exact-key or --prefix, not both".into());
            }
            (Some(key), None) if key.is_empty() => {
                return Err("--exact-key must not be empty".into());
            }
            (Some(key), None) => Scope::Key(key.as_bytes().to_vec()),
            (None, prefix) => {
                Scope::Prefix(prefix.as_deref().unwrap_or_default().as_bytes().to_vec())
            }
        };
        match self.rev.unwrap_or(0) {
            ..0 => Err("--rev must not be negative".into()),
            revision => Ok(Selection { scope, revision, deleted: self.deleted }),
        }
    }

    pub(crate) fn target(&self) -> Result<ExportTarget, String> {
        let path = self.out.as_deref().filter(|path| *path != Path::new("-"));
        let file = path.map(|path| OutFile::create(path, SIGNATURE)).transpose()?;
        Ok(ExportTarget { file, deleted: self.deleted })
    }
}

/// Where an export goes: a file, or stdout.
#[derive(Debug)]
pub(crate) struct ExportTarget {
    pub(crate) file: Option<OutFile>,
    deleted: bool,
}

impl ExportTarget {
    pub(crate) fn writer<'a>(&'a mut self, stdout: &'a mut dyn Write) -> &'a mut dyn Write {
        self.file.as_mut().map_or(stdout, OutFile::writer)
    }

    pub(crate) fn progress(&self, voice: Voice) -> Progress {
        match self.file {
            Some(_) => Progress::until_done(voice, "exporting"),
            None => Progress::while_printing(voice, "exporting"),
        }
    }

    /// Commits the file and prints the summary. An export to stdout prints only warnings.
    pub(crate) fn finish<E: From<io::Error>>(
        self,
        summary: &ExportSummary,
        format: SummaryFormat,
        stdout: &mut dyn Write,
        failure: impl FnOnce(String) -> E,
    ) -> Result<(), E> {
        let warning = match (summary.compacted_keys, summary.keys, self.deleted) {
            (0, 0, true) => {
                Some("no deleted keys match; if they were compacted, use an older snapshot".into())
            }
            (0, 0, false) => Some("no keys match".into()),
            (0, ..) => None,
            (keys, ..) => Some(format!(
                "left out {} whose last value was compacted",
                count(keys, "deleted key")
            )),
        };
        if let Some(warning) = warning {
            let _ = writeln!(io::stderr(), "warning: {warning}");
        }
        let Some(file) = self.file else { return Ok(()) };
        file.commit().map_err(failure)?;
        Ok(format.write(summary, stdout, |summary, out| {
            let (keys, leases) = (count(summary.keys, "key"), count(summary.leases, "lease"));
            writeln!(out, "Exported {keys} and {leases} at revision {}", summary.revision)
        })?)
    }
}
