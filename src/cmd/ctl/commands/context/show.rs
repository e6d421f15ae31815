//! Prints contexts for `context list` and `context show`.

use std::io::{self, IsTerminal, Write};

use serde_json::Value;

use crate::cmd::Error;
use crate::cmd::config::contexts::{ClusterContext, Contexts};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{OutputOptions, Show, ShowError, json, table};

/// Prints `answer`. These commands never call `configure`, so the format is validated here.
pub(super) fn show<T: Show>(answer: &T, context: &mut CtlContext) -> Result<(), Error> {
    context.show(&context.output()?, answer)
}

pub(super) struct List<'a>(pub(super) &'a Contexts);

impl List<'_> {
    fn rows(&self) -> Vec<Vec<String>> {
        self.0.contexts.iter().map(|(name, context)| self.row(name, context)).collect()
    }

    fn row(&self, name: &str, context: &ClusterContext) -> Vec<String> {
        let mark = if self.0.current.as_deref() == Some(name) { "*" } else { "" };
        let context = context.masked();
        let mut user = context.user.clone().unwrap_or_default();
        if context.read_only == Some(true) {
            user = format!("{user} (read-only)").trim().to_owned();
        }
        let target = context.workload().unwrap_or_else(|| context.endpoints.join(","));
        vec![mark.to_owned(), name.to_owned(), target, user]
    }

    fn write_table(&self, out: &mut dyn Write) -> io::Result<()> {
        const ENDPOINTS: usize = 2;
        let headings = ["current", "name", "endpoints", "user"];
        let mut rows = self.rows();
        if !table::fits(&headings, &rows) {
            // Separate the endpoints with spaces, because a cell wraps only there.
            for row in &mut rows {
                row[ENDPOINTS] = row[ENDPOINTS].replace(',', " ");
            }
        }
        table::borderless(out, &headings, &rows)
    }
}

impl Show for List<'_> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        if io::stdout().is_terminal() && !self.0.contexts.is_empty() {
            return self.write_table(out);
        }
        self.rows()
            .iter()
            .try_for_each(|row| writeln!(out, "{:1} {}, {}, {}", row[0], row[1], row[2], row[3]))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let current = self.0.current.as_ref();
        let all: Vec<_> = self.0.contexts.iter().map(|(name, it)| (name, it.masked())).collect();
        json::list(out, &all, |out, (name, context)| {
            json::object(out, |object| {
                object.always_text("name", name)?;
                object.value("current", Some(*name) == current)?;
                object.texts("endpoints", &context.endpoints)?;
                object.text("container", context.container.as_deref().unwrap_or_default())?;
                object.text("pod", context.pod.as_deref().unwrap_or_default())?;
                object.text("kube_context", context.kube_context.as_deref().unwrap_or_default())?;
                object.text("user", context.user.as_deref().unwrap_or_default())?;
                object.flag("read_only", context.read_only == Some(true))
            })
        })
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.write_table(out)?)
    }
}

/// One context, with its secrets masked.
pub(super) struct Details<'a> {
    pub(super) name: &'a str,
    pub(super) chosen: &'a ClusterContext,
}

impl Details<'_> {
    /// Returns each setting as JSON text.
    fn rows(&self) -> Vec<(String, String)> {
        let mut rows = Vec::new();
        for (key, value) in self.chosen.masked().settings() {
            let text = match value {
                Value::Array(items) => {
                    let items: Vec<_> = items.iter().map(Value::to_string).collect();
                    format!("[{}]", items.join(", "))
                }
                other => other.to_string(),
            };
            rows.push((key, text));
        }
        rows
    }
}

impl Show for Details<'_> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "name: {}", self.name)?;
        self.rows().iter().try_for_each(|(key, value)| writeln!(out, "{key}: {value}"))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.always_text("name", self.name)?;
            for (key, value) in self.rows() {
                // The values are already JSON.
                object.member(&key)?.write_all(value.as_bytes())?;
            }
            Ok(())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::output::OutputFormat;

    #[test]
    fn stored_password_is_masked() {
        let chosen =
            ClusterContext { password: Some("s3cret".into()), ..ClusterContext::default() };
        let mut out = Vec::new();
        let output = OutputOptions::of(OutputFormat::Simple);
        output.show(&Details { name: "a", chosen: &chosen }, &mut out).unwrap();
        assert_eq!(String::from_utf8(out).unwrap(), "name: a\npassword: \"***\"\n");
    }
}
