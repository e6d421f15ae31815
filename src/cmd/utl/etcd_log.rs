//! The log lines of etcdutl that scripts and etcd's own tests match on.

use std::io::Write as _;
use std::panic::Location;
use std::time::SystemTime;

use serde_json::Value;

use crate::cmd::compat::zap;
use crate::cmd::output::stderr;

/// Prints a line on stderr in zap's console format. `fields` is an object, or null for none.
#[track_caller]
pub(super) fn log(level: &str, message: &str, fields: &Value) {
    let stamp = zap::stamp(SystemTime::now());
    let caller = Location::caller();
    let seconds = stamp.split('.').next().unwrap_or_default();
    let file = caller.file().trim_start_matches("src/cmd/");
    let line = caller.line();
    let fields = if fields.is_null() { String::new() } else { format!("\t{}", spaced(fields)) };
    // There is nowhere to report a closed stderr.
    let _ = writeln!(stderr(), "{seconds}Z\t{level}\t{file}:{line}\t{message}{fields}");
}

/// Formats JSON with a space after each colon and comma.
fn spaced(value: &Value) -> String {
    match value {
        Value::Object(fields) => {
            let fields = fields.iter().map(|(name, value)| format!("{name:?}: {}", spaced(value)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(spaced).collect::<Vec<_>>().join(", "))
        }
        scalar => scalar.to_string(),
    }
}
