//! Fits tables and prose to the width of a terminal.

use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::color;
use super::columns::{GAP, unpainted_length, wrap, wrap_words};
use super::table::is_quantity;

/// A longer word, such as a key or a value, may be split in a table. An address never is.
const MAX_WORD: usize = 24;

/// Returns the number of columns if stdout is a terminal.
pub(crate) fn terminal_width() -> Option<usize> {
    let size = rustix::termios::tcgetwinsize(io::stdout()).ok()?;
    (size.ws_col > 0).then_some(size.ws_col.into())
}

/// Writes `text` after `prefix`, wrapped at spaces with a hanging indent. Both can be painted.
pub(crate) fn paragraph(
    out: &mut dyn Write,
    prefix: &str,
    text: &str,
    width: usize,
) -> io::Result<()> {
    let indent = " ".repeat(unpainted_length(prefix));
    for (at, words) in wrap_words(text, width.saturating_sub(indent.len())).iter().enumerate() {
        let line = format!("{}{words}", if at == 0 { prefix } else { &indent });
        writeln!(out, "{}", line.trim_end())?;
    }
    Ok(())
}

/// Like [`paragraph`], but also splits a long word. Only `prefix` can be painted.
pub(crate) fn hanging(
    out: &mut dyn Write,
    prefix: &str,
    text: &str,
    width: Option<usize>,
) -> io::Result<()> {
    if text.is_empty() {
        return writeln!(out, "{}", prefix.trim_end());
    }
    let Some(width) = width else { return writeln!(out, "{prefix}{text}") };
    let indent = " ".repeat(color::strip(prefix).1.width());
    for (at, line) in
        wrap(text, width.saturating_sub(indent.len()).max(MAX_WORD)).iter().enumerate()
    {
        writeln!(out, "{}{line}", if at == 0 { prefix } else { &indent })?;
    }
    Ok(())
}

/// Returns the content width of each column in a table of at most `width` columns.
///
/// `lines` starts with the headings. Returns `None` if the table would have to split short words.
pub(super) fn column_widths(lines: &[Vec<&str>], width: usize) -> Option<Vec<usize>> {
    let count = lines.first()?.len();
    let full = widest_cells(lines, count, |text| text.width());
    let mut widths = widest_cells(lines, count, min_width);
    let spare = width.checked_sub(widths.iter().sum::<usize>() + GAP * count.saturating_sub(1))?;
    // Headings wrap before cells do, because they appear only once.
    let body = widest_cells(&lines[1..], count, |text| text.width());
    for _ in 0..spare {
        let wrapped = (0..count).filter(|&index| widths[index] < full[index]);
        match wrapped.min_by_key(|&index| (widths[index] >= body[index], widths[index])) {
            Some(index) => widths[index] += 1,
            None => break,
        }
    }
    Some(widths)
}

/// Returns the largest `measure` of a cell in each of `count` columns, and at least 1.
fn widest_cells(lines: &[Vec<&str>], count: usize, measure: fn(&str) -> usize) -> Vec<usize> {
    let mut widths = vec![1; count];
    for line in lines {
        for (width, cell) in widths.iter_mut().zip(line) {
            *width = measure(cell).max(*width);
        }
    }
    widths
}

fn min_width(cell: &str) -> usize {
    if is_quantity(cell) {
        return cell.width();
    }
    cell.split(' ').map(min_word_width).max().unwrap_or(0)
}

fn min_word_width(word: &str) -> usize {
    let has_port = word.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let is_url = word.starts_with(char::is_alphabetic) && word.contains("://");
    if has_port || is_url { word.width() } else { word.width().min(MAX_WORD) }
}
