//! Lays out a table without borders, within a given width.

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
    /// The first cell is the heading.
    cells: Vec<Cell>,
    width: usize,
    aligns_right: bool,
}

impl Column {
    fn new(cells: Vec<Cell>) -> Self {
        let width = cells.iter().map(|cell| cell.text.width()).max().unwrap_or(0);
        let aligns_right = is_numeric(cells[1..].iter().map(|cell| cell.text.as_str()));
        Self { cells, width, aligns_right }
    }
}

#[derive(Debug)]
pub(super) struct Columns(Vec<Column>);

impl Columns {
    pub(super) fn new(headings: &[&str], rows: &[Vec<String>]) -> Self {
        let column = |(index, heading): (usize, &&str)| {
            let mut cells = vec![Cell { color: Color::Heading, text: title(heading) }];
            for row in rows {
                let (color, text) = color::strip(row.get(index).map_or("", String::as_str));
                cells.push(Cell { color, text: escape_for_terminal(&single_line(&text)) });
            }
            Column::new(cells)
        };
        Self(headings.iter().enumerate().map(column).collect())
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
            self.0.iter_mut().zip(widths).for_each(|(column, width)| column.width = width);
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
        let at = self.0.iter().position(|it| it.cells[1..].iter().all(is_name)).unwrap_or(0);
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
            let wrapped: Vec<_> =
                self.0.iter().map(|column| wrap(&column.cells[row].text, column.width)).collect();
            for at in 0..wrapped.iter().map(Vec::len).max().unwrap_or(0) {
                let mut line = String::new();
                for (column, parts) in self.0.iter().zip(&wrapped) {
                    let text = parts.get(at).copied().unwrap_or_default();
                    let padding = column.width.saturating_sub(text.width());
                    let left = if column.aligns_right { padding } else { 0 };
                    line += &" ".repeat(left);
                    if !text.is_empty() {
                        line += &column.cells[row].color.paint(text).to_string();
                    }
                    line += &" ".repeat(padding - left + GAP);
                }
                writeln!(out, "{}", line.trim_end())?;
            }
        }
        Ok(())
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

/// Splits `text` into lines of at most `width` columns, at spaces where it can.
pub(super) fn wrap(mut text: &str, width: usize) -> Vec<&str> {
    if text.width() <= width {
        return vec![text];
    }
    let mut lines = Vec::new();
    while !text.is_empty() {
        let mut used = 0;
        let overflow = text.char_indices().find(|(at, character)| {
            used += character.width().unwrap_or(0);
            used > width && *at > 0
        });
        let (line, rest) = match overflow {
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

    proptest! {
        #[test]
        fn wrapping_loses_only_spaces(text in "[ab é世]{0,40}", width in 2..12_usize) {
            let lines = wrap(&text, width);
            prop_assert!(lines.iter().all(|line| line.width() <= width));
            prop_assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
        }
    }
}
