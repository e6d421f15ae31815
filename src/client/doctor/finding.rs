//! The results of the cluster checks.

/// How serious a finding is, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    /// The check could not run.
    Skipped,
    Ok,
    Warning,
    Error,
}

/// One result of one check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Finding {
    /// The check's name, which scripts may match.
    pub(crate) check: &'static str,
    pub(crate) severity: Severity,
    pub(crate) message: String,
    pub(crate) hint: Option<&'static str>,
    /// The operations that resolve the finding, in order.
    pub(crate) fixes: Vec<Fix>,
}

/// A maintenance operation to recommend.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fix {
    Compact { revision: i64 },
    Defragment,
    DisarmAlarms,
}

impl Severity {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Skipped => "skipped",
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

impl Finding {
    pub(super) fn new(check: &'static str, severity: Severity, message: impl Into<String>) -> Self {
        Self { check, severity, message: message.into(), hint: None, fixes: Vec::new() }
    }

    pub(super) fn hint(self, hint: &'static str) -> Self {
        Self { hint: Some(hint), ..self }
    }

    pub(super) fn fixes(self, fixes: Vec<Fix>) -> Self {
        Self { fixes, ..self }
    }
}
