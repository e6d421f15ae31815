//! `del --dry-run`: prints each key as it is read. The JSON fields are those of `cp --dry-run`.

use std::io::{self, Write};

use serde_json::json;

use crate::base::text::count;
use crate::cmd::output::{OutputFormat, write_stderr_line};
use crate::keys::analysis::json::member;

const JSON_START: &str = r#"{"dry_run":true,"changes":["#;

pub(super) struct KeyList {
    format: OutputFormat,
    keys: u64,
}

impl KeyList {
    pub(super) fn new(format: OutputFormat) -> Self {
        Self { format, keys: 0 }
    }

    pub(super) fn write_key(&mut self, key: &[u8], out: &mut dyn Write) -> io::Result<()> {
        self.keys += 1;
        if self.format == OutputFormat::Simple {
            out.write_all(key)?;
            return out.write_all(b"\n");
        }
        let (field, key) = member("key", key);
        let change = json!({"change": "removed", field: key});
        match (self.format, self.keys) {
            (OutputFormat::Json, 1) => write!(out, "{JSON_START}{change}"),
            (OutputFormat::Json, _) => write!(out, ",{change}"),
            _ => writeln!(out, "{change}"),
        }
    }

    /// Prints the number of keys: in the JSON document, or else on stderr.
    pub(super) fn finish(self, out: &mut dyn Write) -> io::Result<()> {
        if self.format == OutputFormat::Json {
            let start = if self.keys == 0 { JSON_START } else { "" };
            writeln!(out, r#"{start}],"deleted":{}}}"#, self.keys)?;
            return out.flush();
        }
        out.flush()?;
        write_stderr_line(format_args!("{} would be deleted", count(self.keys, "key")));
        Ok(())
    }
}
