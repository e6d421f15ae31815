//! Renders the value and the history of a key.

use std::sync::Arc;
use std::time::Duration;

use super::document::{Document, Tone};
use crate::cmd::analysis::tables::shorten;
use crate::cmd::analysis::{KubernetesArgs, KubernetesPrinter, count, load_decoder};
use crate::cmd::output::{humanize, yaml};
use crate::keys::analysis::browse::BrowseStore;
use crate::keys::analysis::{GrepMatcher, MatchOptions, NO_PROGRESS, SourceError, decode_under};
use crate::keys::kubernetes::{KubernetesRoot, ObjectDecoder};
use crate::pb::mvccpb::{KeyValue, event::EventType};

const MAX_REVISIONS: usize = 200;
const MAX_MATCHED_LINES: usize = 5;
/// A row of this many bytes fits the pane on a terminal of 80 columns.
const HEX_ROW_BYTES: usize = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tab {
    Value,
    /// What each revision changed.
    History,
    /// The whole value at each revision.
    Versions,
}

/// Everything that decides the content of the detail pane.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Subject {
    pub(super) key: Vec<u8>,
    pub(super) tab: Tab,
    pub(super) unmasked: bool,
    pub(super) shows_managed_fields: bool,
    /// The key comes from the list of deleted keys.
    pub(super) deleted: bool,
    /// The search that found the key.
    pub(super) pattern: Option<String>,
}

pub(super) struct Renderer {
    pub(super) decoder: Arc<ObjectDecoder>,
    root: KubernetesRoot,
    show_secrets: bool,
}

impl Renderer {
    pub(super) fn new(args: &KubernetesArgs, root: &KubernetesRoot) -> Result<Self, String> {
        let decoder = Arc::new(load_decoder(args.encryption_config.as_deref())?);
        Ok(Self { root: root.clone(), decoder, show_secrets: args.show_secrets })
    }

    /// A pattern without capital letters ignores case.
    pub(super) fn matcher(&self, pattern: &str) -> Result<GrepMatcher, SourceError> {
        let options = MatchOptions {
            ignore_case: !has_capital(pattern),
            show_secrets: self.show_secrets,
            root: self.root.clone(),
            ..MatchOptions::default()
        };
        GrepMatcher::new(&[pattern.to_owned()], options)
            .map_err(|error| SourceError::Read(error.into()))
    }

    pub(super) fn render(&self, store: &dyn BrowseStore, subject: &Subject) -> Document {
        let mut out = Document::default();
        let result = match subject.tab {
            Tab::Value if !subject.deleted => self.current(store, subject, &mut out),
            _ => self.history(store, subject, &mut out),
        };
        if let Err(error) = result {
            let error = store.describe(&error);
            out.push(Tone::Warning, &format!("Error: {error}\nPress r to try again."));
        }
        out
    }

    fn printer(&self, subject: &Subject) -> KubernetesPrinter {
        KubernetesPrinter::quiet(self.decoder.clone(), self.show_secrets || subject.unmasked)
            .under(&self.root)
            .hiding_managed_fields(!subject.shows_managed_fields)
    }

    fn current(
        &self,
        store: &dyn BrowseStore,
        subject: &Subject,
        out: &mut Document,
    ) -> Result<(), SourceError> {
        let Some(pair) = store.get(&subject.key)? else {
            out.push(Tone::Warning, "This key was deleted. Press 2 for its history.");
            return Ok(());
        };
        let ttl = if pair.lease == 0 { None } else { store.remaining_ttl(pair.lease) };
        out.is_timed = ttl.is_some();
        let left = ttl.map(|seconds| {
            let time = Duration::from_secs(seconds.unsigned_abs());
            format!(" ({} left)", humantime::format_duration(time))
        });
        let summary = describe(&pair) + &left.unwrap_or_default();
        out.push(Tone::Note, &format!("{summary} · created {}", pair.create_revision));
        if let Some(pattern) = &subject.pattern {
            let mut found = self.matcher(pattern)?.find(&self.decoder, &pair.key, &pair.value);
            if !subject.shows_managed_fields {
                found.hide_managed_fields();
            }
            if let Some(limit) = found.limit {
                out.push(Tone::Warning, &format!("Not fully searched: {limit}"));
            }
            for line in found.lines.iter().take(MAX_MATCHED_LINES).map(|line| &line.text) {
                out.push(
                    Tone::Added,
                    &shorten(format!("match: {}", String::from_utf8_lossy(line)), 200),
                );
            }
        }
        out.push(Tone::Plain, "");
        self.value(&pair, subject, out)
    }

    /// Writes the revisions, newest first. The value tab ends at the newest one that has a value.
    fn history(
        &self,
        store: &dyn BrowseStore,
        subject: &Subject,
        out: &mut Document,
    ) -> Result<(), SourceError> {
        let source = store.source()?;
        let history = source.history(&subject.key, NO_PROGRESS)?;
        let oldest = history.len.saturating_sub(MAX_REVISIONS);
        for index in (oldest..history.len).rev() {
            let event = (history.event)(index)?;
            let kind = event.r#type();
            let pair = event.kv.unwrap_or_default();
            if kind == EventType::Delete {
                out.push(Tone::Heading, &format!("rev {} · deleted\n\n", pair.mod_revision));
                continue;
            }
            out.push(Tone::Heading, &describe(&pair));
            if subject.tab == Tab::History && index > 0 && pair.version > 1 {
                let old = (history.event)(index - 1)?.kv.unwrap_or_default();
                // Indent both values or neither. Indenting only one side would hide a change of
                // format, or invent one.
                let indented = indent_json(&old.value).zip(indent_json(&pair.value));
                let values = match &indented {
                    Some((old, new)) => [old.as_bytes(), new.as_bytes()],
                    None => [&old.value[..], &pair.value[..]],
                };
                let mut diff = Vec::new();
                self.printer(subject).write_diff([&pair.key[..]; 2], values, &mut diff)?;
                for line in String::from_utf8_lossy(&diff).lines() {
                    let tone = match line.chars().next() {
                        Some('+') => Tone::Added,
                        Some('-') => Tone::Removed,
                        Some('@') => Tone::Note,
                        _ => Tone::Plain,
                    };
                    out.push(tone, line);
                }
            } else {
                self.value(&pair, subject, out)?;
            }
            if subject.tab == Tab::Value || out.is_full {
                return Ok(());
            }
            out.push(Tone::Plain, "");
        }
        if oldest > 0 {
            out.push(
                Tone::Warning,
                &format!("The `history` command shows {}.", count(oldest as u64, "older revision")),
            );
        } else if history.compact_revision > 0 {
            out.push(
                Tone::Note,
                &format!("Changes before revision {} were compacted.", history.compact_revision),
            );
        }
        Ok(())
    }

    fn value(
        &self,
        pair: &KeyValue,
        subject: &Subject,
        out: &mut Document,
    ) -> Result<(), SourceError> {
        let KeyValue { key, value, mod_revision, .. } = pair;
        match decode_under(&self.root, &self.decoder, key, value, *mod_revision) {
            // The stored bytes stay hidden, because they may be those of a Secret.
            Err(error) => out.push(Tone::Warning, &format!("Not decoded: {error}")),
            Ok(Some(decoded)) => {
                for warning in &decoded.warnings {
                    out.push(Tone::Warning, &format!("Warning: {warning}"));
                }
                let object = self.printer(subject).object(key, value, *mod_revision);
                out.push(Tone::Plain, &yaml::to_string(&object.unwrap_or_default())?);
                if !subject.shows_managed_fields
                    && decoded.object["metadata"].get("managedFields").is_some()
                {
                    out.push(Tone::Note, "# Press m to show managedFields.");
                }
            }
            Ok(None) => match str::from_utf8(value) {
                Ok("") => out.push(Tone::Note, "(empty value)"),
                Ok(text) if !text.contains('\0') => {
                    out.push(Tone::Plain, indent_json(value).as_deref().unwrap_or(text))
                }
                _ => hex_dump(value, out),
            },
        }
        Ok(())
    }
}

fn describe(pair: &KeyValue) -> String {
    let lease = if pair.lease == 0 { String::new() } else { format!(" · lease {:x}", pair.lease) };
    format!(
        "rev {} · version {} · {}{lease}",
        pair.mod_revision,
        pair.version,
        humanize(pair.value.len() as u64)
    )
}

/// Indents compact JSON, unless parsing it would change a number, an escape or a repeated name.
fn indent_json(value: &[u8]) -> Option<String> {
    let json: serde_json::Value = serde_json::from_slice(value).ok()?;
    (json.to_string().as_bytes() == value).then(|| format!("{json:#}"))
}

/// Returns whether a pattern has a capital letter that is not part of an escape such as `\S`.
fn has_capital(pattern: &str) -> bool {
    let mut characters = pattern.chars();
    while let Some(character) = characters.next() {
        if character == '\\' {
            characters.next();
        } else if character.is_uppercase() {
            return true;
        }
    }
    false
}

fn hex_dump(value: &[u8], out: &mut Document) {
    for (row, bytes) in value.chunks(HEX_ROW_BYTES).enumerate() {
        if out.is_full {
            return;
        }
        let digits = bytes.chunks(1).map(hex::encode).collect::<Vec<_>>().join(" ");
        let text: String = bytes
            .iter()
            .map(|&byte| if matches!(byte, b' '..=b'~') { byte.into() } else { '.' })
            .collect();
        out.push(Tone::Plain, &format!("{:06x}  {digits:23}  {text}", row * HEX_ROW_BYTES));
    }
}
