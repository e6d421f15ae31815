//! Text that is safe to draw, bounded in size, and wrapped to a pane.

use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Span;
use regex::RegexBuilder;
use unicode_width::UnicodeWidthStr;

use crate::cmd::analysis::escape;
use crate::cmd::ctl::parse::split::unquote;
use crate::cmd::printable;

const MAX_BYTES: usize = 4 << 20;
const MAX_LINES: usize = 100_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Heading,
    Note,
    Warning,
    Added,
    Removed,
}

#[derive(Debug, Default)]
pub(super) struct Document {
    lines: Vec<(Tone, String)>,
    bytes: usize,
    pub(super) is_full: bool,
    /// The text has a remaining time, so it must be renewed every second.
    pub(super) is_timed: bool,
    /// The line and the byte range of each screen row at `width`.
    rows: Vec<(usize, Range<usize>)>,
    width: usize,
}

/// Escapes control, bidirectional and other invisible characters.
pub(super) fn sanitize(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for character in text.chars() {
        if character == '\t' {
            safe.push_str("    ");
        } else if printable(character) {
            safe.push(character);
        } else {
            safe.extend(character.escape_default());
        }
    }
    safe
}

/// Escapes a key. A final space is escaped too, because it would be invisible.
pub(super) fn show_key(key: &[u8]) -> String {
    let text = escape(key);
    text.strip_suffix(' ').map(|rest| format!("{rest}\\x20")).unwrap_or(text)
}

/// Reverses [`show_key`]. Text with an invalid escape is taken literally.
pub(super) fn parse_key(text: String) -> Vec<u8> {
    unquote(format!("\"{text}\"").as_bytes()).unwrap_or(text.into())
}

impl Document {
    pub(super) fn of(tone: Tone, text: &str) -> Self {
        let mut document = Self::default();
        document.push(tone, text);
        document
    }

    pub(super) fn push(&mut self, tone: Tone, text: &str) {
        for line in text.strip_suffix('\n').unwrap_or(text).split('\n') {
            if self.is_full {
                return;
            }
            let room = MAX_BYTES.saturating_sub(self.bytes).min(line.len());
            let end = (0..=room).rfind(|end| line.is_char_boundary(*end)).unwrap_or(0);
            let safe = sanitize(&line[..end]);
            self.bytes += safe.len();
            self.lines.push((tone, safe));
            self.is_full = end < line.len() || self.lines.len() >= MAX_LINES;
            if self.is_full {
                self.lines
                    .push((Tone::Warning, "Truncated. `get` and `history` print the rest.".into()));
            }
        }
    }

    /// Wraps the text, and returns the number of rows.
    pub(super) fn wrap(&mut self, width: usize) -> usize {
        let width = width.max(8);
        if std::mem::replace(&mut self.width, width) != width {
            self.rows.clear();
            for (number, (tone, line)) in self.lines.iter().enumerate() {
                let is_prose = matches!(tone, Tone::Note | Tone::Warning);
                let mut start = 0;
                loop {
                    let rest = &line[start..];
                    let mut length = fitting(rest, width);
                    if is_prose && length < rest.len() {
                        length = rest[..length].rfind(' ').map_or(length, |space| space + 1);
                    }
                    self.rows.push((number, start..start + length));
                    start += length;
                    if start == line.len() {
                        break;
                    }
                }
            }
        }
        self.rows.len()
    }

    /// Returns each row in which `text` starts. Case is ignored unless `text` has a capital letter.
    pub(super) fn find(&self, text: &str) -> Vec<usize> {
        let regex = RegexBuilder::new(&regex::escape(text))
            .case_insensitive(!text.contains(char::is_uppercase))
            .build();
        let Ok(regex) = regex else { return Vec::new() };
        let mut rows = Vec::new();
        for (number, (_, line)) in self.lines.iter().enumerate() {
            for found in regex.find_iter(line) {
                let position = (number, found.start());
                let after =
                    self.rows.partition_point(|(line, range)| (*line, range.start) <= position);
                rows.extend(after.checked_sub(1).filter(|row| rows.last() != Some(row)));
            }
        }
        rows
    }

    /// Returns the rows from `first` on, and whether each one starts a line.
    pub(super) fn rows(&self, first: usize) -> impl Iterator<Item = (Tone, &str, bool)> {
        self.rows.iter().skip(first).map(|(number, range)| {
            let (tone, line) = &self.lines[*number];
            (*tone, &line[range.clone()], range.start == 0)
        })
    }
}

/// Returns how many bytes of safe text fit in `width` columns. The first grapheme always fits.
fn fitting(text: &str, width: usize) -> usize {
    if text.as_bytes()[..text.len().min(width + 1)].is_ascii() {
        return text.len().min(width);
    }
    let mut bytes = 0;
    let mut columns = 0;
    for grapheme in Span::raw(text).styled_graphemes(Style::new()) {
        columns += grapheme.symbol.width();
        if columns > width && bytes > 0 {
            break;
        }
        bytes += grapheme.symbol.len();
    }
    bytes
}

/// Shortens safe text in the middle, because similar keys tend to differ at their ends.
pub(super) fn elide(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let head = &text[..fitting(text, width / 3)];
    let room = width.saturating_sub(head.width() + 1);
    let tails = text.char_indices().rev().take(2 * room).map(|(start, _)| &text[start..]);
    format!("{head}…{}", tails.take_while(|tail| tail.width() <= room).last().unwrap_or(""))
}
