//! Fits tables and prose to the width of a terminal.

use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::color;
use super::columns::{GAP, wrap};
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
    let length = |text: &str| color::strip(text).1.len();
    let indent = length(prefix);
    let (mut line, mut used) = (prefix.to_owned(), indent);
    for word in text.split(' ') {
        if used > indent && used + length(word) > width {
            writeln!(out, "{}", line.trim_end())?;
            (line, used) = (" ".repeat(indent), indent);
        }
        used += length(word) + 1;
        line.push_str(word);
        line.push(' ');
    }
    writeln!(out, "{}", line.trim_end())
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
    let measure = |measure: fn(&str) -> usize| -> Vec<usize> {
        let cells = |index| lines.iter().filter_map(move |line| line.get::<usize>(index));
        let widest = |index| cells(index).copied().map(measure).max();
        (0..count).map(|index| widest(index).unwrap_or(0).max(1)).collect()
    };
    let (full, mut widths) = (measure(|text| text.width()), measure(min_width));
    let spare = width.checked_sub(widths.iter().sum::<usize>() + GAP * count.saturating_sub(1))?;
    // Headings wrap before cells do, because they appear only once.
    let body =
        |index: usize| lines[1..].iter().filter_map(|line| Some(line.get(index)?.width())).max();
    let body: Vec<_> = (0..count).map(|index| body(index).unwrap_or(0)).collect();
    for _ in 0..spare {
        let wrapped = (0..count).filter(|&index| widths[index] < full[index]);
        match wrapped.min_by_key(|&index| (widths[index] >= body[index], widths[index])) {
            Some(index) => widths[index] += 1,
            None => break,
        }
    }
    Some(widths)
}

fn min_width(cell: &str) -> usize {
    if is_quantity(cell) {
        return cell.width();
    }
    let word_width = |word: &str| {
        let has_port = word.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        let is_url = word.starts_with(char::is_alphabetic) && word.contains("://");
        if has_port || is_url { word.width() } else { word.width().min(MAX_WORD) }
    };
    cell.split(' ').map(word_width).max().unwrap_or(0)
}
