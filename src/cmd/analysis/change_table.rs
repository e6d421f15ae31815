//! `-w table` of `history` and `watch`: one line per change, printed as it arrives.

use std::io::{self, Write};

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::escape;
use crate::cmd::output::{Color, fit, humanize, single_line};
use crate::keys::analysis::decode_under;
use crate::keys::kubernetes::{EncryptionKeyring, KubernetesRoot, ObjectDecoder};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// A longer key is printed in full, but does not widen the column.
const MAX_KEY_WIDTH: usize = 40;
/// The width of a value in a pipe. On a terminal, it gets the rest of the line.
const VALUE_WIDTH: usize = 40;
/// If a key leaves less room on a terminal, the value goes below it.
const MIN_VALUE_WIDTH: usize = 8;

pub(crate) struct ChangeTable {
    root: KubernetesRoot,
    decoder: ObjectDecoder,
    revision_width: usize,
    key_width: usize,
    terminal_width: Option<usize>,
    has_heading: bool,
}

impl ChangeTable {
    pub(crate) const NO_HEX: &str = "--hex cannot be used with -w table";

    pub(crate) fn new(root: &KubernetesRoot) -> Self {
        Self {
            root: root.clone(),
            decoder: ObjectDecoder::new(EncryptionKeyring::default()),
            revision_width: "REVISION".len(),
            key_width: "KEY".len(),
            terminal_width: fit::terminal_width(),
            has_heading: false,
        }
    }

    /// Leaves room for keys that are not known yet.
    pub(crate) fn streaming(root: &KubernetesRoot) -> Self {
        Self { key_width: 24, ..Self::new(root) }
    }

    /// Widens the columns for an event that will be written.
    pub(crate) fn measure(&mut self, event: &Event) {
        let Some(pair) = &event.kv else { return };
        self.revision_width = self.revision_width.max(pair.mod_revision.to_string().len());
        self.key_width = self.key_width.max(escape(&pair.key).width().min(MAX_KEY_WIDTH));
    }

    pub(crate) fn write(&mut self, event: &Event, out: &mut dyn Write) -> io::Result<()> {
        let Some(pair) = &event.kv else { return Ok(()) };
        let Self { revision_width, key_width, .. } = *self;
        if !std::mem::replace(&mut self.has_heading, true) {
            let heading =
                format!("{:>revision_width$}  OPERATION  {:key_width$}  VALUE", "REVISION", "KEY");
            writeln!(out, "{}", Color::Heading.paint(heading))?;
        }
        let kind = event.r#type();
        let color = if kind == EventType::Put { Color::Success } else { Color::Failure };
        let operation = color.paint(format!("{:9}", kind.as_str_name()));
        let revision = match pair.mod_revision {
            0 => "unknown".to_owned(),
            revision => revision.to_string(),
        };
        let key = escape(&pair.key);
        write!(out, "{revision:>revision_width$}  {operation}  {key}")?;
        if pair.value.is_empty() {
            return writeln!(out);
        }
        let key_start = revision_width + "  OPERATION  ".len();
        let mut gap = key_width.saturating_sub(key.width()) + 2;
        let mut used = key_start + key.width() + gap;
        if self.terminal_width.is_some_and(|width| used + MIN_VALUE_WIDTH > width) {
            writeln!(out)?;
            gap = key_start + 2;
            used = gap;
        }
        let room = self.terminal_width.map_or(VALUE_WIDTH, |width| width.saturating_sub(used));
        writeln!(out, "{:gap$}{}", "", shorten(self.describe(pair), room.max(MIN_VALUE_WIDTH)))
    }

    /// A Kubernetes object shows only its kind and size, so a Secret stays hidden.
    fn describe(&self, pair: &KeyValue) -> String {
        let kind = match decode_under(&self.root, &self.decoder, &pair.key, &pair.value, 0) {
            Ok(None) => {
                return str::from_utf8(&pair.value)
                    .map_or_else(|_| escape(&pair.value), single_line);
            }
            Ok(Some(decoded)) => single_line(decoded.object["kind"].as_str().unwrap_or("object")),
            Err(error) if error.is_encrypted() => "encrypted".to_owned(),
            Err(_) => "not decoded".to_owned(),
        };
        format!("({kind}, {})", humanize(pair.value.len() as u64))
    }
}

fn shorten(text: String, width: usize) -> String {
    if text.width() <= width {
        return text;
    }
    let mut used = 0;
    let fits = |character: &char| {
        used += character.width().unwrap_or(0);
        used < width
    };
    text.chars().take_while(fits).chain(['…']).collect()
}
