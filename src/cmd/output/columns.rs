//! Lays out tables without borders, and breaks text into lines of a given width.

use std::io::{self, Write};

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::color::{self, Color};
use super::table::{is_numeric, title};
use super::{escape_for_terminal, fit, single_line};

/// The spaces between two columns.
pub(super) const GAP: usize = 2;

#[derive(Debug, Clone)]
struct Cell {
    color: Color,
    text: String,
}

#[derive(Debug, Clone)]
struct Column {
    /// The first cell is the heading, except in [`align`].
    cells: Vec<Cell>,
    width: usize,
    /// The spaces that follow the column.
    gap: usize,
    aligns_right: bool,
}

impl Column {
    fn new(cells: Vec<Cell>) -> Self {
        let width = widest(&cells);
        let aligns_right = is_numeric(cells[1..].iter().map(|cell| cell.text.as_str()));
        Self { cells, width, gap: GAP, aligns_right }
    }

    /// Returns a left-aligned column without a heading. If it is empty, it takes no room.
    fn plain<'t>(texts: impl Iterator<Item = &'t String>) -> Self {
        let cells: Vec<_> =
            texts.map(|text| Cell { color: Color::Plain, text: single_line(text) }).collect();
        let width = widest(&cells);
        let gap = if width == 0 { 0 } else { GAP };
        Self { cells, width, gap, aligns_right: false }
    }

    /// Appends `text`, which is one line of the cell in `row`, with its padding and the gap.
    fn push_padded(&self, row: usize, text: &str, line: &mut String) {
        let padding = self.width.saturating_sub(text.width());
        let left = if self.aligns_right { padding } else { 0 };
        line.push_str(&" ".repeat(left));
        if !text.is_empty() {
            line.push_str(&self.cells[row].color.paint(text).to_string());
        }
        line.push_str(&" ".repeat(padding - left + self.gap));
    }
}

fn widest(cells: &[Cell]) -> usize {
    cells.iter().map(|cell| cell.text.width()).max().unwrap_or(0)
}

#[derive(Debug)]
pub(super) struct Columns(Vec<Column>);

impl Columns {
    pub(super) fn new(headings: &[&str], rows: &[Vec<String>]) -> Self {
        let mut columns = Vec::new();
        for (index, heading) in headings.iter().enumerate() {
            let mut cells = vec![Cell { color: Color::Heading, text: title(heading) }];
            for row in rows {
                let (color, text) = color::strip(row.get(index).map_or("", String::as_str));
                cells.push(Cell { color, text: escape_for_terminal(&single_line(&text)) });
            }
            columns.push(Column::new(cells));
        }
        Self(columns)
    }

    pub(super) fn width(&self) -> usize {
        self.0.iter().map(|column| column.width + GAP).sum::<usize>().saturating_sub(GAP)
    }

    fn height(&self) -> usize {
        self.0.first().map_or(0, |column| column.cells.len())
    }

    fn row(&self, index: usize) -> impl Iterator<Item = &Cell> {
        self.0.iter().map(move |column| &column.cells[index])
    }

    /// Writes the first layout that fits: unchanged, without the empty columns, wrapped,
    /// transposed, split, or one block per row.
    pub(super) fn write_within(mut self, out: &mut dyn Write, width: usize) -> io::Result<()> {
        if self.width() > width {
            self.0.retain(|column| column.cells[1..].iter().any(|cell| !cell.text.is_empty()));
        }
        if self.width() <= width {
            return self.write(out);
        }
        let texts = |index| self.row(index).map(|cell| cell.text.as_str()).collect();
        let lines: Vec<Vec<&str>> = (0..self.height()).map(texts).collect();
        if let Some(widths) = fit::column_widths(&lines, width) {
            for (column, width) in self.0.iter_mut().zip(widths) {
                column.width = width;
            }
            return self.write(out);
        }
        let column = |index| Column::new(self.row(index).cloned().collect());
        // More rows than `width` cannot fit anyway.
        let transposed = Self((0..self.height().min(width + 1)).map(column).collect());
        if transposed.width() <= width {
            return transposed.write(out);
        }
        let Some(parts) = self.split(width) else { return self.write_blocks(out, width) };
        for (index, part) in parts.iter().enumerate() {
            if index > 0 {
                writeln!(out)?;
            }
            part.write(out)?;
        }
        Ok(())
    }

    /// Spreads the columns over several tables that fit. Each table repeats the first column
    /// that names every row, which a column of marks such as `*` does not.
    fn split(&self, width: usize) -> Option<Vec<Self>> {
        let is_name = |cell: &Cell| cell.text.contains(char::is_alphanumeric);
        let names_every_row = |column: &Column| column.cells[1..].iter().all(is_name);
        let at = self.0.iter().position(names_every_row).unwrap_or(0);
        let first = self.0.get(at)?;
        let rest = self.0[..at].iter().chain(&self.0[at + 1..]);
        let mut parts = vec![Self(vec![first.clone()])];
        for column in rest {
            match parts.last_mut().filter(|part| part.width() + GAP + column.width <= width) {
                Some(part) => part.0.push(column.clone()),
                None => parts.push(Self(vec![first.clone(), column.clone()])),
            }
        }
        parts.iter().all(|part| part.width() <= width).then_some(parts)
    }

    fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        for row in 0..self.height() {
            for line in self.lines(row) {
                writeln!(out, "{line}")?;
            }
        }
        Ok(())
    }

    /// Returns the lines of a row. It has several if a cell is wider than its column.
    fn lines(&self, row: usize) -> Vec<String> {
        let wrapped: Vec<_> =
            self.0.iter().map(|column| wrap(&column.cells[row].text, column.width)).collect();
        let height = wrapped.iter().map(Vec::len).max().unwrap_or(0);
        let mut lines = Vec::new();
        for at in 0..height {
            let mut line = String::new();
            for (column, parts) in self.0.iter().zip(&wrapped) {
                column.push_padded(row, parts.get(at).copied().unwrap_or_default(), &mut line);
            }
            line.truncate(line.trim_end().len());
            lines.push(line);
        }
        lines
    }

    /// Writes each row as a block with one line per column.
    fn write_blocks(&self, out: &mut dyn Write, width: usize) -> io::Result<()> {
        let indent = self.row(0).map(|cell| cell.text.width()).max().unwrap_or(0);
        for row in 1..self.height() {
            if row > 1 {
                writeln!(out)?;
            }
            for (heading, cell) in self.row(0).zip(self.row(row)) {
                let label = format!("{:indent$}  ", heading.color.paint(&heading.text));
                fit::paragraph(out, &label, &cell.color.paint(&cell.text).to_string(), width)?;
            }
        }
        Ok(())
    }
}

/// Escapes the cells, and pads them into columns without headings. Returns one line for each row.
pub(crate) fn align(rows: &[Vec<String>]) -> Vec<String> {
    let count = rows.first().map_or(0, Vec::len);
    let column = |index: usize| Column::plain(rows.iter().map(|row| &row[index]));
    let table = Columns((0..count).map(column).collect());
    (0..table.height()).flat_map(|row| table.lines(row)).collect()
}

/// Splits `text` into lines of at most `width` columns, at spaces where it can.
pub(super) fn wrap(mut text: &str, width: usize) -> Vec<&str> {
    if text.width() <= width {
        return vec![text];
    }
    let mut lines = Vec::new();
    while !text.is_empty() {
        let (line, rest) = match find_overflow(text, width) {
            None => (text, ""),
            Some((end, character)) => match text[..end + character.len_utf8()].rfind(' ') {
                Some(space @ 1..) => (&text[..space], &text[space + 1..]),
                _ => text.split_at(end),
            },
        };
        lines.push(line);
        text = rest;
    }
    lines
}

/// Splits `text` only at spaces, so a long word can exceed `width`. The text can be painted.
pub(super) fn wrap_words(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut used = 0;
    for word in text.split(' ') {
        let length = unpainted_length(word);
        if used > 0 && used + length > width {
            lines.push(std::mem::take(&mut line));
            used = 0;
        }
        used += length + 1;
        line.push_str(word);
        line.push(' ');
    }
    lines.push(line);
    lines
}

/// Returns the number of bytes in `text`, without its color markers.
pub(super) fn unpainted_length(text: &str) -> usize {
    color::strip(text).1.len()
}

/// Splits a word that is wider than `width`, after a comma or a slash if it has one.
pub(crate) fn split_word(mut word: &str, width: usize) -> Vec<&str> {
    let mut pieces = Vec::new();
    while let Some((limit, _)) = find_overflow(word, width) {
        let separator = word[..limit].rfind(',').or(word[..limit].rfind('/'));
        let (piece, rest) = word.split_at(separator.map_or(limit, |at| at + 1));
        pieces.push(piece);
        word = rest;
    }
    pieces.push(word);
    pieces
}

/// Returns the first character that ends beyond `width` columns, and its offset. It is never the
/// first of `text`, so that a line cannot be empty.
fn find_overflow(text: &str, width: usize) -> Option<(usize, char)> {
    let mut used = 0;
    for (at, character) in text.char_indices() {
        used += character.width().unwrap_or(0);
        if used > width && at > 0 {
            return Some((at, character));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn narrow_table_drops_empty_columns_before_it_wraps() {
        let rows = [["a\n", "", "7 B"], ["two words", "", "3.4 MB"]];
        let rows = rows.map(|row| row.map(String::from).to_vec());
        for (width, expected) in [
            (24, "KEY        ERROR    SIZE\na\\n                  7 B\ntwo words         3.4 MB\n"),
            (23, "KEY          SIZE\na\\n           7 B\ntwo words  3.4 MB\n"),
            (13, "KEY      SIZE\na\\n       7 B\ntwo    3.4 MB\nwords\n"),
            (12, "KEY   a\\n\nSIZE  7 B\n\nKEY   two\n      words\nSIZE  3.4 MB\n"),
        ] {
            let mut out = Vec::new();
            Columns::new(&["key", "error", "size"], &rows).write_within(&mut out, width).unwrap();
            assert_eq!(String::from_utf8(out).unwrap(), expected);
        }
    }

    #[test]
    fn aligned_rows_give_an_empty_column_no_room() {
        let rows = [["a\n", "", "7"], ["世界", "", "10"], ["b", "", ""]];
        let rows = rows.map(|row| row.map(String::from).to_vec());
        assert_eq!(align(&rows), ["a\\n   7", "世界  10", "b"]);
    }

    proptest! {
        #[test]
        fn wrapping_loses_only_spaces(text in "[ab é世]{0,40}", width in 2..12_usize) {
            let lines = wrap(&text, width);
            prop_assert!(lines.iter().all(|line| line.width() <= width));
            prop_assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
        }
    }
}
