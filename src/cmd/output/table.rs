//! Boxed tables. [`draw`] reproduces etcd's layout, and `list` is the layout for new commands.

use std::io::{self, Write};

use comfy_table::{
    Cell, CellAlignment, ColumnConstraint, ContentLineStyle, LineStyle, Table, TableStyle, Width,
};
use unicode_width::UnicodeWidthStr;

use super::{fit, single_line};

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
/// If stdout is a terminal that is too narrow, the table is rearranged to fit.
pub fn draw(out: &mut dyn Write, headings: &[&str], rows: &[Vec<String>]) -> io::Result<()> {
    write_within(out, etcd_layout(headings, rows), fit::terminal_width())
}

/// Like [`draw`], but ignores the terminal, as etcd's tools do.
pub(crate) fn draw_full_width(
    out: &mut dyn Write,
    headings: &[&str],
    rows: &[Vec<String>],
) -> io::Result<()> {
    write_within(out, etcd_layout(headings, rows), None)
}

/// [`draw`] or [`draw_full_width`].
pub(super) type Draw = fn(&mut dyn Write, &[&str], &[Vec<String>]) -> io::Result<()>;

fn etcd_layout(headings: &[&str], rows: &[Vec<String>]) -> Table {
    let mut table = boxed(headings, rows, |cell| cell.trim_end().to_owned());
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

/// Draws a table with left-aligned text and right-aligned numbers.
///
/// Text wraps to fit if stdout is a terminal. Control characters are escaped.
pub(crate) fn list(out: &mut dyn Write, headings: &[&str], rows: &[Vec<String>]) -> io::Result<()> {
    write_within(out, list_layout(headings, rows), fit::terminal_width())
}

/// Writes the first layout that fits: unchanged, wrapped, transposed, or one block per row.
fn write_within(out: &mut dyn Write, mut table: Table, width: Option<usize>) -> io::Result<()> {
    let Some(width) = width.filter(|width| full_width(&table) > *width) else {
        return writeln!(out, "{table}");
    };
    let lines: Vec<Vec<String>> = (table.header().into_iter().chain(table.row_iter()))
        .map(|row| row.cell_iter().map(|cell| cell.content().trim_end().to_owned()).collect())
        .collect();
    if let Some(widths) = fit::column_widths(&lines, width) {
        table.set_header(lines[0].clone());
        for (index, (column, width)) in table.column_iter_mut().zip(widths).enumerate() {
            let padded = u16::try_from(width + 2).unwrap_or(u16::MAX);
            column.set_constraint(ColumnConstraint::Absolute(Width::Fixed(padded)));
            if lines[1..].iter().filter_map(|line| line.get(index)).any(|cell| cell.width() > width)
            {
                column.set_cell_alignment(CellAlignment::Left);
            }
        }
        return writeln!(out, "{table}");
    }
    let mut transposed = Table::new();
    transposed.load_style(BOX);
    for index in 0..lines[0].len() {
        // More rows than `width` cannot fit anyway.
        let cells = lines.iter().take(width).map(|line| line.get(index).cloned());
        transposed.add_row(cells.map(Option::unwrap_or_default));
    }
    if full_width(&transposed) <= width {
        return writeln!(out, "{transposed}");
    }
    fit::records(out, &lines, width)
}

fn full_width(table: &Table) -> usize {
    let widths = table.column_max_content_widths();
    widths.into_iter().map(|width| usize::from(width) + 3).sum::<usize>() + 1
}

fn list_layout(headings: &[&str], rows: &[Vec<String>]) -> Table {
    let mut table = boxed(headings, rows, single_line);
    for (index, column) in table.column_iter_mut().enumerate() {
        let cells = rows.iter().filter_map(|row| row.get(index));
        let mut cells = cells.filter(|cell| !matches!(cell.as_str(), "" | "-")).peekable();
        if cells.peek().is_some() && cells.all(|cell| is_quantity(cell)) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table
}

/// Returns whether `cell` is a number with an optional short unit, such as `3.4 MB` or `17%`.
pub(super) fn is_quantity(cell: &str) -> bool {
    let number = cell.trim_end_matches(|c: char| c.is_alphabetic() || matches!(c, '%' | '/'));
    cell.len() - number.len() <= 4 && number.trim_end().replace(',', "").parse::<f64>().is_ok()
}

fn boxed(headings: &[&str], rows: &[Vec<String>], text: impl Fn(&str) -> String) -> Table {
    let mut table = Table::new();
    table.load_style(if rows.is_empty() { BOX.header_separator(LineStyle::none()) } else { BOX });
    table.set_header(headings.iter().map(|heading| title(heading)));
    for row in rows {
        table.add_row(row.iter().take(headings.len()).map(|cell| Cell::new_owned(text(cell))));
    }
    table
}

fn title(heading: &str) -> String {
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
            let (rule, pad) = ("─".repeat(width + 2), " ".repeat(width - cell.width()));
            let expected =
                format!("┌{rule}┐\n│ {heading:^width$} │\n├{rule}┤\n│ {pad}{cell} │\n└{rule}┘\n");
            prop_assert_eq!(text, expected);
        }
    }

    #[test]
    fn lists_align_by_content_and_wrap_only_text() {
        let rows =
            [vec!["a\n".into(), "7 B".into()], vec!["/registry/pods".into(), "3.4 MB".into()]];
        let wide = list_layout(&["key", "size"], &rows).to_string();
        assert!(wide.contains("│ a\\n            │    7 B │"), "{wide}");
        let mut narrow = Vec::new();
        write_within(&mut narrow, list_layout(&["key", "size"], &rows), Some(20)).unwrap();
        let narrow = String::from_utf8(narrow).unwrap();
        assert!(narrow.lines().all(|line| line.width() <= 20), "{narrow}");
        assert!(narrow.contains("3.4 MB"), "{narrow}");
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
