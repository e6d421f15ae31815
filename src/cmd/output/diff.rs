//! Prints the line differences between two values.

use std::fmt::Display;
use std::io::{self, Write};
use std::time::{Duration, Instant};

use serde::de::IgnoredAny;
use similar::{Algorithm, DiffTag, capture_diff_slices_deadline};

use super::Color;

/// Unchanged lines to show on each side of a change.
const CONTEXT_LINES: usize = 3;
/// After this long, the search settles for a diff that is correct but not minimal.
const SEARCH_TIME: Duration = Duration::from_secs(2);
/// Deeper JSON is not indented, because the indentation would grow quadratically.
const MAX_JSON_DEPTH: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Line<'a> {
    Same(&'a str),
    Removed(&'a str),
    Added(&'a str),
}

/// Writes `-` and `+` lines with context. Binary values are summarized by their sizes. If both
/// values are JSON on one line, they are indented first.
pub(crate) fn write(before: &[u8], after: &[u8], out: &mut dyn Write) -> io::Result<()> {
    let (Ok(old), Ok(new)) = (str::from_utf8(before), str::from_utf8(after)) else {
        if before == after {
            return writeln!(out, " (the same {} bytes)", after.len());
        }
        write_marked('-', format_args!("({} bytes)", before.len()), out)?;
        return write_marked('+', format_args!("({} bytes)", after.len()), out);
    };
    if old == new {
        return writeln!(out, " (the same value)");
    }
    // Use the indented values only if they differ. Indenting would hide a change that is only in
    // white space.
    let indented = indent_json(old).zip(indent_json(new)).filter(|(old, new)| old != new);
    let (old, new) = indented.as_ref().map_or((old, new), |(old, new)| (old, new));
    let (old, new): (Vec<&str>, Vec<&str>) = (old.lines().collect(), new.lines().collect());
    let lines = compare(&old, &new);
    if lines.iter().all(|line| matches!(line, Line::Same(_))) {
        return writeln!(out, " (only line endings changed)");
    }
    let near = |at: usize| {
        let from = at.saturating_sub(CONTEXT_LINES);
        let to = (at + CONTEXT_LINES + 1).min(lines.len());
        lines[from..to].iter().any(|line| !matches!(line, Line::Same(_)))
    };
    let mut skipped = 0;
    for (at, line) in lines.iter().enumerate() {
        if !near(at) {
            skipped += 1;
            continue;
        }
        skip(&mut skipped, out)?;
        match line {
            Line::Same(text) => writeln!(out, " {text}")?,
            Line::Removed(text) => write_marked('-', text, out)?,
            Line::Added(text) => write_marked('+', text, out)?,
        }
    }
    skip(&mut skipped, out)
}

/// Returns the color of a line that starts with `marker`.
pub(crate) fn color_of(marker: char) -> Color {
    match marker {
        '+' => Color::Success,
        '-' => Color::Failure,
        '~' => Color::Warning,
        '@' => Color::Faint,
        _ => Color::Plain,
    }
}

/// Writes a line that starts with `marker`, in the marker's color.
pub(crate) fn write_marked(
    marker: char,
    text: impl Display,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "{}", color_of(marker).paint(format_args!("{marker}{text}")))
}

/// Indents a JSON object or array that is on one line. Numbers, escapes and repeated names keep
/// their spelling, which parsing and printing the value would not guarantee.
fn indent_json(text: &str) -> Option<String> {
    let text = text.trim_ascii_end();
    if !text.starts_with(['{', '[']) || text.contains('\n') {
        return None;
    }
    serde_json::from_str::<IgnoredAny>(text).ok()?;
    let mut json = String::new();
    let mut depth = 0;
    let mut in_string = false;
    let mut is_escaped = false;
    for character in text.chars() {
        if in_string {
            in_string = character != '"' || is_escaped;
            is_escaped = character == '\\' && !is_escaped;
        } else if character.is_ascii_whitespace() {
            continue;
        } else {
            let is_first = json.ends_with(['{', '[']);
            let is_end = matches!(character, '}' | ']');
            if is_end {
                depth -= 1;
            }
            if is_first != is_end || json.ends_with(',') {
                json.push('\n');
                json += &"  ".repeat(depth);
            } else if json.ends_with(':') {
                json.push(' ');
            }
            if matches!(character, '{' | '[') {
                depth += 1;
            }
            in_string = character == '"';
        }
        if depth > MAX_JSON_DEPTH {
            return None;
        }
        json.push(character);
    }
    Some(json)
}

fn skip(skipped: &mut usize, out: &mut dyn Write) -> io::Result<()> {
    match std::mem::take(skipped) {
        0 => Ok(()),
        1 => write_marked('@', " 1 line", out),
        lines => write_marked('@', format_args!(" {lines} lines"), out),
    }
}

fn compare<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<Line<'a>> {
    let deadline = Some(Instant::now() + SEARCH_TIME);
    let mut lines = Vec::new();
    for op in capture_diff_slices_deadline(Algorithm::Myers, old, new, deadline) {
        match op.as_tag_tuple() {
            (DiffTag::Equal, same, _) => lines.extend(old[same].iter().copied().map(Line::Same)),
            (_, removed, added) => {
                lines.extend(removed.map(|index| Line::Removed(old[index])));
                lines.extend(added.map(|index| Line::Added(new[index])));
            }
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn diff(before: &[u8], after: &[u8]) -> String {
        let mut out = Vec::new();
        write(before, after, &mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn changed_lines_are_marked() {
        assert_eq!(diff(b"a\nb\nc", b"a\nx\nc"), " a\n-b\n+x\n c\n");
        assert_eq!(diff(b"", b"a"), "+a\n");
        assert_eq!(diff(b"a", b"a"), " (the same value)\n");
        assert_eq!(diff(b"a\n", b"a"), " (only line endings changed)\n");
        assert_eq!(diff(b"\xff\x00", b"abc"), "-(2 bytes)\n+(3 bytes)\n");
        let long = (0..20).map(|n| format!("{n}\n")).collect::<String>();
        let changed = long.replace("10\n", "ten\n");
        assert_eq!(
            diff(long.as_bytes(), changed.as_bytes()),
            "@ 7 lines\n 7\n 8\n 9\n-10\n+ten\n 11\n 12\n 13\n@ 6 lines\n"
        );
    }

    proptest! {
        #[test]
        fn diff_reconstructs_both_values(a in prop::collection::vec("[a-c]{1,2}", 0..12), b in prop::collection::vec("[a-c]{1,2}", 0..12)) {
            let old: Vec<&str> = a.iter().map(String::as_str).collect();
            let new: Vec<&str> = b.iter().map(String::as_str).collect();
            let lines = compare(&old, &new);
            let of = |wanted: fn(&Line<'_>) -> bool| -> Vec<&str> {
                lines.iter().filter(|line| wanted(line)).map(|line| match line {
                    Line::Same(text) | Line::Removed(text) | Line::Added(text) => *text,
                }).collect()
            };
            prop_assert_eq!(of(|line| !matches!(line, Line::Added(_))), old);
            prop_assert_eq!(of(|line| !matches!(line, Line::Removed(_))), new);
        }
    }
}
