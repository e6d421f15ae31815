//! The error for a YAML file that cannot be read or loaded.

use std::path::Path;

#[derive(Debug, Clone, thiserror::Error)]
#[error("{reason}")]
pub(crate) struct Error {
    /// Counted from 1. `None` if no single line is at fault.
    pub(crate) line: Option<usize>,
    pub(crate) reason: String,
}

impl Error {
    pub(crate) fn new(line: impl Into<Option<usize>>, reason: impl ToString) -> Self {
        Self { line: line.into(), reason: reason.to_string() }
    }

    /// Formats the error as `line N: reason`.
    pub(crate) fn with_line(&self) -> String {
        let line = self.line.map(|line| format!("line {line}: ")).unwrap_or_default();
        format!("{line}{}", self.reason)
    }

    /// Formats the error as `path:line: reason`.
    pub(crate) fn in_file(&self, path: &Path) -> String {
        let line = self.line.map(|line| format!(":{line}")).unwrap_or_default();
        format!("{}{line}: {}", path.display(), self.reason)
    }
}
