//! Output formats and text helpers for analysis results.

use std::io::{self, Write};

use serde::Serialize;

pub(crate) use crate::cmd::output::printable_bytes as escape;
use crate::cmd::output::{OutputFormat, yaml};

/// The formats of a result that is not an etcd response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SummaryFormat {
    Text,
    Json,
    Yaml,
}

impl SummaryFormat {
    pub(crate) fn of(format: OutputFormat) -> Self {
        match format {
            OutputFormat::Json | OutputFormat::Ndjson => Self::Json,
            OutputFormat::Yaml => Self::Yaml,
            _ => Self::Text,
        }
    }

    /// Serializes `result`, or calls `text` for the default format.
    pub(crate) fn write<T: Serialize>(
        self,
        result: &T,
        out: &mut dyn Write,
        text: impl FnOnce(&T, &mut dyn Write) -> io::Result<()>,
    ) -> io::Result<()> {
        match self {
            Self::Text => text(result, out),
            Self::Yaml => yaml::write_document(result, out),
            Self::Json => {
                serde_json::to_writer(&mut *out, result)?;
                writeln!(out)
            }
        }
    }
}
