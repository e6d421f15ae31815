//! The `--k8s` flag of both dump tools.
//!
//! A decoded object is added to the end of its line. The raw value is removed from the line,
//! because it would reveal the data of a masked Secret.

use prost::Message;
use serde_json::Value;

use crate::cmd::analysis::{KubernetesArgs, KubernetesPrinter};
use crate::cmd::output::OutputFormat;
use crate::cmd::parser;
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct DecodeArgs {
    /// Show Kubernetes values as JSON objects
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    k8s: bool,
    #[command(flatten)]
    options: KubernetesArgs,
}

impl DecodeArgs {
    /// Returns a printer if `--k8s` was given.
    pub(crate) fn printer(&self) -> Result<Option<KubernetesPrinter>, String> {
        if !self.k8s && self.options.is_set() {
            return Err("--encryption-config and --show-secrets need --k8s".to_owned());
        }
        self.load()
    }

    /// Like [`Self::printer`], for `ek-dump-logs`, where `--show-secrets` also shows passwords.
    pub(crate) fn printer_for_log(&self) -> Result<Option<KubernetesPrinter>, String> {
        if !self.k8s && self.options.encryption_config.is_some() {
            return Err("--encryption-config needs --k8s".to_owned());
        }
        self.load()
    }

    pub(crate) fn shows_secrets(&self) -> bool {
        self.options.show_secrets
    }

    fn load(&self) -> Result<Option<KubernetesPrinter>, String> {
        if !self.k8s {
            return Ok(None);
        }
        self.options.printer(OutputFormat::Json).map(Some).map_err(|error| error.to_string())
    }
}

/// Decodes a row of the `key` bucket. Returns the row without its value, and the object.
pub(super) fn split_row(printer: &KubernetesPrinter, row: &[u8]) -> Option<(Vec<u8>, Value)> {
    let mut pair = KeyValue::decode(row).ok()?;
    let value = std::mem::take(&mut pair.value);
    let object = printer.object(&pair.key, &value, pair.mod_revision)?;
    Some((pair.encode_to_vec(), object))
}

/// Adds `value` to the last line in `out`: as the member `name` in JSON, or as a last column.
pub(crate) fn append(out: &mut Vec<u8>, json: bool, name: &str, value: &Value) {
    let (old_end, new_end) = if json {
        ("}\n", format!(",\"{name}\":{value}}}\n"))
    } else {
        ("\n", format!("\t{value}\n"))
    };
    debug_assert!(out.ends_with(old_end.as_bytes()));
    out.truncate(out.len() - old_end.len());
    out.extend_from_slice(new_end.as_bytes());
}
