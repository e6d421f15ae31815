//! Writes keys as a YAML map that a person can edit, and that reads back byte for byte.

use std::io::{self, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};

use super::reader::SUSPECT_KEYS;
use super::writer::is_plain;
use crate::pb::mvccpb::KeyValue;
use crate::pb::quote::printable;

/// YAML needs a `?` before a name of more than 1,024 characters.
const MAX_IMPLICIT_NAME: usize = 1000;

/// Collects the map in memory. A part of a map is also a valid map, so a failed export must write
/// nothing. `import --prune` would otherwise delete the rest.
#[derive(Default)]
pub(crate) struct MapWriter {
    text: String,
    /// A plain map with these keys could be taken for an error message.
    needs_section: bool,
}

impl MapWriter {
    /// The first line. It has no revision, so that the file changes only if a key does.
    pub(crate) const SIGNATURE: &str = "# etcdkit key map";

    pub(crate) fn add(&mut self, pair: &KeyValue) {
        self.needs_section |= SUSPECT_KEYS.iter().any(|name| pair.key == *name);
        let mut name = inline(&pair.key);
        if name.len() > MAX_IMPLICIT_NAME {
            name = format!("? {name}\n");
        }
        let value = block(&pair.value).unwrap_or_else(|| inline(&pair.value));
        self.text.extend([name.as_str(), ": ", value.as_str(), "\n"]);
    }

    pub(crate) fn finish(self, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "{}", Self::SIGNATURE)?;
        if self.text.is_empty() {
            writeln!(out, "{{}}")?;
        } else if self.needs_section {
            writeln!(out, "keys:{}", indent(&self.text))?;
        } else {
            out.write_all(self.text.as_bytes())?;
        }
        out.flush()
    }
}

/// Formats bytes as a scalar on one line.
fn inline(bytes: &[u8]) -> String {
    match str::from_utf8(bytes) {
        Ok(text) if is_plain(text) => text.to_owned(),
        Ok(text) if text.chars().all(printable) => format!("'{}'", text.replace('\'', "''")),
        Ok(text) if !text.chars().any(is_binary) => {
            format!("\"{}\"", String::from_iter(text.chars().map(escape)))
        }
        _ => format!("!!binary {}", BASE64_STANDARD.encode(bytes)),
    }
}

/// Returns whether a character suggests that the bytes are not text.
fn is_binary(character: char) -> bool {
    character.is_control() && !"\n\r\t".contains(character)
}

/// Formats a character for double quotes. An unusual space or a joiner becomes visible.
fn escape(character: char) -> String {
    match character {
        '"' | '\\' | '\n' | '\r' | '\t' => character.escape_default().to_string(),
        visible if printable(visible) => visible.to_string(),
        '\0'..='\u{ffff}' => format!("\\u{:04x}", u32::from(character)),
        _ => format!("\\U{:08x}", u32::from(character)),
    }
}

/// Formats several lines as a literal block, unless an editor could lose their whitespace.
fn block(bytes: &[u8]) -> Option<String> {
    let text = str::from_utf8(bytes).ok()?;
    let (header, body) = text.strip_suffix('\n').map_or(("|-", text), |body| ("|", body));
    let is_clean = |line: &str| line.chars().all(printable) && !line.ends_with(' ');
    let is_safe = body.contains('\n') && body.trim() == body && body.split('\n').all(is_clean);
    is_safe.then(|| format!("{header}{}", indent(body)))
}

/// Indents each line, and puts its line break before it.
fn indent(text: &str) -> String {
    text.lines().flat_map(|line| [if line.is_empty() { "\n" } else { "\n  " }, line]).collect()
}
