//! Tables. On a terminal they have no borders, and they are rearranged to fit.
//!
//! In a pipe, [`draw`] prints the boxes of etcdctl. Tables that etcd's tools lack use [`borderless`].

use std::io::{self, IsTerminal, Write};

use comfy_table::{Cell, CellAlignment, ContentLineStyle, LineStyle, Table, TableStyle};
use unicode_width::UnicodeWidthStr;

use super::columns::Columns;
use super::{color, fit};
use crate::cmd::Mode;

const BOX: TableStyle = TableStyle::new()
    .top_border(LineStyle::new('┌', '─', '┬', '┐'))
    .header_lines(ContentLineStyle::new('│', '│', '│'))
    .header_separator(LineStyle::new('├', '─', '┼', '┤'))
    .content_lines(ContentLineStyle::new('│', '│', '│'))
    .bottom_border(LineStyle::new('└', '─', '┴', '┘'));

/// Draws a table as etcdctl 3.7 does, with centered headings and right-aligned cells.
///
/// Headings are upper-cased, and their underscores become spaces.
///
/// On a terminal in native mode, the table has no borders and is rearranged to fit.
pub(crate) fn draw(
    out: &mut dyn Write,
    mode: Mode,
    headings: &[&str],
    rows: &[Vec<String>],
) -> io::Result<()> {
    if mode == Mode::Native && io::stdout().is_terminal() {
        return borderless(out, headings, rows);
    }
    draw_full_width(out, headings, rows)
}

/// Like [`draw`], but ignores the terminal, as etcd's tools do.
pub(crate) fn draw_full_width(
    out: &mut dyn Write,
    headings: &[&str],
    rows: &[Vec<String>],
) -> io::Result<()> {
    writeln!(out, "{}", etcd_layout(headings, rows))
}

fn etcd_layout(headings: &[&str], rows: &[Vec<String>]) -> Table {
    let mut table = boxed(headings, rows);
    let widths = table.column_max_content_widths();
    table.set_header(headings.iter().zip(widths).map(|(heading, width)| {
        let mut title = title(heading);
        // comfy-table puts an odd space on the left, and etcdctl puts it on the right.
        if usize::from(width).saturating_sub(title.width()) % 2 == 1 {
            title.push(' ');
        }
        Cell::new_owned(title).set_alignment(CellAlignment::Center)
    }));
    for column in table.column_iter_mut() {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

/// Draws a table with left-aligned text and right-aligned numbers, and no borders.
///
/// Control characters are escaped. A cell can be painted as a whole, as in
/// `Color::Failure.paint("down").to_string()`.
pub(crate) fn borderless(
    out: &mut dyn Write,
    headings: &[&str],
    rows: &[Vec<String>],
) -> io::Result<()> {
    Columns::new(headings, rows).write_within(out, fit::terminal_width().unwrap_or(usize::MAX))
}

/// Returns whether the table fits stdout with all its columns, and with one line per row.
pub(crate) fn fits(headings: &[&str], rows: &[Vec<String>]) -> bool {
    fit::terminal_width().is_none_or(|width| Columns::new(headings, rows).width() <= width)
}

/// Removes the `optional` columns, in that order, until the table [`fits`].
pub(crate) fn omit_to_fit(headings: &mut Vec<&str>, rows: &mut [Vec<String>], optional: &[&str]) {
    for name in optional {
        if !fits(headings, rows)
            && let Some(at) = headings.iter().position(|it| it == name)
        {
            headings.remove(at);
            for row in &mut *rows {
                row.remove(at);
            }
        }
    }
}

/// Returns whether a column has values, and all of them are quantities.
pub(super) fn is_numeric<'a>(cells: impl Iterator<Item = &'a str>) -> bool {
    let mut cells = cells.filter(|cell| !matches!(*cell, "" | "-")).peekable();
    cells.peek().is_some() && cells.all(is_quantity)
}

/// Returns whether `cell` is a number with an optional short unit, such as `3.4 MB` or `17%`.
pub(super) fn is_quantity(cell: &str) -> bool {
    let number = cell.trim_end_matches(|c: char| c.is_alphabetic() || matches!(c, '%' | '/'));
    cell.len() - number.len() <= 4 && number.trim_end().replace(',', "").parse::<f64>().is_ok()
}

fn boxed(headings: &[&str], rows: &[Vec<String>]) -> Table {
    let mut table = Table::new();
    table.load_style(if rows.is_empty() { BOX.header_separator(LineStyle::none()) } else { BOX });
    table.set_header(headings.iter().map(|heading| title(heading)));
    for row in rows {
        let cells =
            row.iter().take(headings.len()).map(|cell| color::strip(cell).1.trim_end().to_owned());
        table.add_row(cells.map(Cell::new_owned));
    }
    table
}

pub(super) fn title(heading: &str) -> String {
    heading.replace('_', " ").to_uppercase()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn padding_matches_etcdctl(heading in "[A-Z]{1,9}", cell in "[a-z é世]{0,12}") {
            let text = drawn(&[&heading], &[vec![cell.clone()]]);
            let cell = cell.trim_end();
            let width = cell.width().max(heading.len());
            let rule = "─".repeat(width + 2);
            let pad = " ".repeat(width - cell.width());
            let expected =
                format!("┌{rule}┐\n│ {heading:^width$} │\n├{rule}┤\n│ {pad}{cell} │\n└{rule}┘\n");
            prop_assert_eq!(text, expected);
        }
    }

    fn drawn(headings: &[&str], rows: &[Vec<String>]) -> String {
        let mut out = Vec::new();
        draw_full_width(&mut out, headings, rows).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn hash_table_has_the_expected_layout() {
        let rows = [vec!["127.0.0.1:21021".into(), "3803496965".into(), "9154".into()]];
        assert_eq!(
            drawn(&["endpoint", "hash", "hash_revision"], &rows),
            "\
┌─────────────────┬────────────┬───────────────┐
│    ENDPOINT     │    HASH    │ HASH REVISION │
├─────────────────┼────────────┼───────────────┤
│ 127.0.0.1:21021 │ 3803496965 │          9154 │
└─────────────────┴────────────┴───────────────┘
"
        );
    }

    #[test]
    fn an_empty_table_has_three_lines() {
        assert_eq!(
            drawn(&["ID", "Status"], &[]),
            "┌────┬────────┐\n│ ID │ STATUS │\n└────┴────────┘\n"
        );
    }
}
