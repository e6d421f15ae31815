//! The `k8s-json` and `k8s-yaml` output formats and their flags.

use std::collections::HashSet;
use std::fmt::Display;
use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::Value;

use super::escape;
use super::shorten::{describe_binary, shorten_text};
use crate::cmd::output::{OutputFormat, diff, escape_controls, warn, yaml};
use crate::cmd::parser;
use crate::keys::analysis::json::member;
use crate::keys::analysis::{decode_under, map_pairs};
use crate::keys::kubernetes::{
    DecodeError, EncryptionConfigError, EncryptionKeyring, KubernetesRoot, ObjectDecoder,
    hide_managed_fields, mask_secret,
};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// The number of distinct warnings that one command prints.
const MAX_WARNINGS: usize = 100;

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct KubernetesArgs {
    /// Decrypt Kubernetes objects with the keys in this EncryptionConfiguration
    #[arg(long, value_name = "file", help_heading = parser::NATIVE_ONLY)]
    pub(crate) encryption_config: Option<PathBuf>,
    /// Show the data of decoded Kubernetes Secrets instead of masking it
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    pub(crate) show_secrets: bool,
}

impl KubernetesArgs {
    /// The error for flags that have no effect in the chosen format.
    pub(crate) const UNUSED: &str =
        "--encryption-config and --show-secrets need decoded output, such as -w k8s-json";

    /// Returns whether either flag was given.
    pub(crate) fn is_set(&self) -> bool {
        self.encryption_config.is_some() || self.show_secrets
    }

    /// Loads the encryption configuration, if any, and returns a printer. It prints JSON for each
    /// of the JSON formats, and otherwise YAML.
    pub(crate) fn printer(
        &self,
        format: OutputFormat,
    ) -> Result<KubernetesPrinter, EncryptionConfigError> {
        let keyring = self.encryption_config.as_deref().map(EncryptionKeyring::load).transpose()?;
        Ok(KubernetesPrinter {
            decoder: ObjectDecoder::new(keyring.unwrap_or_default()).into(),
            root: KubernetesRoot::default(),
            is_json: matches!(
                format,
                OutputFormat::Json | OutputFormat::Ndjson | OutputFormat::K8sJson
            ),
            show_secrets: self.show_secrets,
            hides_managed_fields: false,
            shortens: false,
            has_shortened: false.into(),
            warned: Mutex::default(),
            quiet: false,
        })
    }
}

/// A decoding problem that is not reported yet.
struct Problem {
    line: String,
    /// Only the first problem with each identity is reported.
    identity: String,
}

impl Problem {
    /// Damage is reported once per key, and any other problem once.
    fn new(key: &[u8], problem: &dyn Display, is_damage: bool) -> Self {
        let line = format!("{}: {problem}", String::from_utf8_lossy(key));
        Self { identity: if is_damage { line.clone() } else { problem.to_string() }, line }
    }
}

/// Receives problems, so that a worker thread can leave their order to its caller.
type Report<'a> = &'a mut dyn FnMut(Problem);

/// Prints decoded objects. Each distinct decoding problem is reported once on stderr.
#[derive(Debug)]
pub(crate) struct KubernetesPrinter {
    decoder: Arc<ObjectDecoder>,
    root: KubernetesRoot,
    is_json: bool,
    show_secrets: bool,
    hides_managed_fields: bool,
    shortens: bool,
    has_shortened: AtomicBool,
    warned: Mutex<HashSet<String>>,
    quiet: bool,
}

impl KubernetesPrinter {
    /// Sets the root under which a value that cannot be decoded may be a Secret.
    pub(crate) fn under(self, root: &KubernetesRoot) -> Self {
        Self { root: root.clone(), ..self }
    }

    /// Sets whether objects and diffs leave out `metadata.managedFields`.
    pub(crate) fn hiding_managed_fields(self, hides_managed_fields: bool) -> Self {
        Self { hides_managed_fields, ..self }
    }

    /// Sets whether long values are shortened. A diff shortens only binary values.
    pub(super) fn shortening(self, shortens: bool) -> Self {
        Self { shortens, ..self }
    }

    /// Returns whether a value was not printed whole.
    pub(super) fn has_shortened(&self) -> bool {
        self.has_shortened.load(Relaxed)
    }

    /// Returns the decoder, which neither masks nor warns.
    pub(crate) fn decoder(&self) -> &ObjectDecoder {
        &self.decoder
    }

    /// Returns the masked object, or `{"key", "error"}` if decoding fails.
    ///
    /// Returns `None` if the value does not belong to Kubernetes. Pass 0 for an unknown revision.
    pub(crate) fn object(&self, key: &[u8], value: &[u8], mod_revision: i64) -> Option<Value> {
        self.object_with(key, value, mod_revision, &mut |problem| self.warn(problem))
    }

    fn object_with(
        &self,
        key: &[u8],
        value: &[u8],
        mod_revision: i64,
        report: Report<'_>,
    ) -> Option<Value> {
        match self.decode(key, value, mod_revision, report) {
            Ok(object) => object.map(|object| self.masked(object, None)),
            Err(error) => {
                let error = member("error", error.to_string().as_bytes());
                Some(Value::from_iter([member("key", key), error]))
            }
        }
    }

    /// Returns a YAML printer that never writes to stderr.
    #[cfg(feature = "browse")]
    pub(crate) fn quiet(decoder: Arc<ObjectDecoder>, show_secrets: bool) -> Self {
        Self {
            decoder,
            root: KubernetesRoot::default(),
            is_json: false,
            show_secrets,
            hides_managed_fields: false,
            shortens: false,
            has_shortened: false.into(),
            warned: Mutex::default(),
            quiet: true,
        }
    }

    /// Writes one object. A value that does not belong to Kubernetes becomes `{"key", "value"}`.
    pub(crate) fn write_pair(&self, pair: &KeyValue, out: &mut dyn Write) -> io::Result<()> {
        self.write(&self.document(pair, &mut |problem| self.warn(problem)), out)
    }

    /// Like [`Self::write_pair`] for each pair, but decodes on all cores.
    pub(crate) fn write_pairs<E: From<io::Error>>(
        &self,
        pairs: impl Iterator<Item = Result<KeyValue, E>>,
        out: &mut dyn Write,
    ) -> Result<(), E> {
        let render = |pair, text: &mut Vec<u8>| {
            let mut problems = Vec::new();
            let document = self.document(&pair, &mut |problem| problems.push(problem));
            self.write(&document, text).map(|()| problems)
        };
        for rendered in map_pairs(pairs, render) {
            let (problems, text) = rendered?;
            problems?.into_iter().for_each(|problem| self.warn(problem));
            out.write_all(&text)?;
        }
        Ok(())
    }

    /// Writes a watch event. A deletion includes its object if the event has `prev_kv`.
    pub(crate) fn write_event(&self, event: &Event, out: &mut dyn Write) -> io::Result<()> {
        let Some(pair) = &event.kv else { return Ok(()) };
        let (kind, object) = match event.r#type() {
            EventType::Delete => ("DELETED", event.prev_kv.as_ref()),
            EventType::Put if pair.version == 1 => ("ADDED", Some(pair)),
            EventType::Put => ("MODIFIED", Some(pair)),
        };
        let mut document =
            Value::from_iter([member("type", kind.as_bytes()), member("key", &pair.key)]);
        document["revision"] = pair.mod_revision.into();
        document["object"] =
            object.map(|pair| self.document(pair, &mut |problem| self.warn(problem))).into();
        self.write(&document, out)
    }

    /// Writes a value for a person: an object decoded, text as it is, and other bytes escaped.
    pub(crate) fn write_value(&self, pair: &KeyValue, out: &mut dyn Write) -> io::Result<()> {
        let text = match self.object(&pair.key, &pair.value, pair.mod_revision) {
            Some(object) => self.render(&object)?,
            None => self.readable(&pair.value),
        };
        let text = text.strip_suffix('\n').unwrap_or(&text);
        let short = self.shorten(|| shorten_text(text, pair.value.len()));
        writeln!(out, "{}", short.as_deref().unwrap_or(text))
    }

    /// Writes the lines that differ between two values, after decoding each with its own key.
    pub(crate) fn write_diff(
        &self,
        [old_key, new_key]: [&[u8]; 2],
        [old, new]: [&[u8]; 2],
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let decode = |key, value| self.decode(key, value, 0, &mut |problem| self.warn(problem));
        let (before, after) = (decode(old_key, old), decode(new_key, new));
        let unmasked = before.as_ref().ok().and_then(Clone::clone);
        let objects_differ =
            matches!((&unmasked, &after), (Some(before), Ok(Some(after))) if before != after);
        let text = |decoded, value: &[u8], previous| match decoded {
            Ok(Some(object)) => self.render(&self.masked(object, previous)),
            Ok(None) => Ok(self.readable(value)),
            // The checksum shows whether the stored bytes changed.
            Err(_) => {
                let length = value.len();
                let checksum = crc32fast::hash(value);
                Ok(format!("(not decoded: {length} bytes, CRC-32 {checksum:08x})"))
            }
        };
        let before = text(before, old, None)?;
        let after = text(after, new, unmasked.as_ref())?;
        if before == after && objects_differ && self.hides_managed_fields {
            return writeln!(out, " (only hidden fields changed, such as managedFields)");
        }
        if before == after && old != new {
            return writeln!(out, " (the stored bytes changed, but the decoded value did not)");
        }
        diff::write(before.as_bytes(), after.as_bytes(), out)
    }

    /// Escapes everything that a terminal would interpret, except line breaks and tabs in text.
    fn readable(&self, value: &[u8]) -> String {
        if let Some(description) = self.shorten(|| describe_binary(value)) {
            return description;
        }
        str::from_utf8(value).map_or_else(|_| escape(value), |text| escape_controls(text).into())
    }

    /// Returns the short form of a value, if it has one and this printer shortens values.
    fn shorten(&self, short_form: impl FnOnce() -> Option<String>) -> Option<String> {
        if !self.shortens {
            return None;
        }
        let short = short_form()?;
        self.has_shortened.store(true, Relaxed);
        Some(short)
    }

    fn document(&self, pair: &KeyValue, report: Report<'_>) -> Value {
        self.object_with(&pair.key, &pair.value, pair.mod_revision, report).unwrap_or_else(|| {
            Value::from_iter([member("key", &pair.key), member("value", &pair.value)])
        })
    }

    fn decode(
        &self,
        key: &[u8],
        value: &[u8],
        revision: i64,
        report: Report<'_>,
    ) -> Result<Option<Value>, DecodeError> {
        let decoded = decode_under(&self.root, &self.decoder, key, value, revision)
            .inspect_err(|error| report(Problem::new(key, error, !error.is_encrypted())))?;
        for warning in decoded.iter().flat_map(|decoded| &decoded.warnings) {
            report(Problem::new(key, warning, warning.is_damage()));
        }
        Ok(decoded.map(|decoded| decoded.object))
    }

    fn masked(&self, mut object: Value, previous: Option<&Value>) -> Value {
        if !self.show_secrets {
            mask_secret(&mut object, previous);
        }
        if self.hides_managed_fields {
            hide_managed_fields(&mut object);
        }
        object
    }

    pub(super) fn write(&self, document: &Value, out: &mut dyn Write) -> io::Result<()> {
        if self.is_json { writeln!(out, "{document}") } else { yaml::write_document(document, out) }
    }

    /// Renders an object with one field per line.
    fn render(&self, object: &Value) -> io::Result<String> {
        if self.is_json { Ok(format!("{object:#}\n")) } else { yaml::to_string(object) }
    }

    fn warn(&self, Problem { line, identity }: Problem) {
        let mut warned = self.warned.lock().unwrap_or_else(PoisonError::into_inner);
        if self.quiet || warned.len() > MAX_WARNINGS || !warned.insert(identity) {
            return;
        }
        let text = if warned.len() > MAX_WARNINGS {
            "further decoding warnings are suppressed; `k8s audit` lists every problem".to_owned()
        } else {
            line
        };
        warn(text);
    }
}
