//! Draws the state. Color only repeats what text, borders or reverse video already show.

use std::sync::atomic::Ordering::Relaxed;

use ratatui::Frame;
use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Rect};
use ratatui::style::{Color, Style, Stylize};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Clear, Padding, Paragraph};

use super::app::{App, Prompt, Status};
use super::detail::Tab;
use super::document::{Document, Tone, elide, sanitize, show_key};
use super::keys::HELP;
use super::work::Query;
use crate::cmd::analysis::count;
use crate::keys::analysis::browse::{TreeRow, TreeRowKind};

/// A narrower terminal shows one pane at a time.
const MIN_SPLIT_WIDTH: u16 = 70;

pub(super) fn draw(frame: &mut Frame<'_>, app: &mut App) {
    let warning = warning(app);
    let heights = [Length(1), Fill(1), Length(1), Length(warning.is_some().into()), Length(1)];
    let [header, body, path, banner, footer] = Layout::vertical(heights).areas(frame.area());
    app.height = body.height.saturating_sub(2).max(1).into();
    draw_header(frame, header, app);
    if !app.zoomed && body.width >= MIN_SPLIT_WIDTH {
        let [left, right] = Layout::horizontal([Fill(2), Fill(3)]).areas(body);
        draw_list(frame, left, app);
        draw_detail(frame, right, app);
    } else if app.detail_focused {
        draw_detail(frame, body, app);
    } else {
        draw_list(frame, body, app);
    }
    if matches!(app.status, Status::Stale(_)) {
        frame.buffer_mut().set_style(body, Style::new().dim());
    }
    if let Some(row) = app.list().selected() {
        let is_entry = matches!(row.kind, TreeRowKind::Key | TreeRowKind::Directory);
        let text = show_key(if is_entry { &row.path } else { row.parent() });
        frame.render_widget(fit(&text, path.width).bold(), path);
    }
    frame.render_widget(fit(&warning.unwrap_or_default(), banner.width).yellow(), banner);
    draw_footer(frame, footer, app);
    if app.help {
        draw_help(frame);
    }
    if !app.color {
        for cell in &mut frame.buffer_mut().content {
            cell.set_fg(Color::Reset);
        }
    }
}

/// Makes any text safe, and fits it between two spaces.
fn fit(text: &str, width: u16) -> Span<'static> {
    format!(" {} ", elide(&sanitize(text), width.saturating_sub(2).into())).into()
}

fn warning(app: &App) -> Option<String> {
    if let Status::Stale(reason) = &app.status {
        return Some(format!("Out of date; {}", reason.replace('\n', " ")));
    }
    if let Some(notice) = &app.notice {
        return Some(notice.clone());
    }
    match app.results.as_ref()?.outcome.as_ref()? {
        Ok(summary) if summary.gaps.is_empty() => None,
        Ok(summary) => Some(summary.gaps.join(". ")),
        // Show only the last line, which has the reason. The regex crate draws the pattern above
        // it.
        Err(error) => error.lines().last().map(str::to_owned),
    }
}

fn draw_header(frame: &mut Frame<'_>, area: Rect, app: &App) {
    let revision = format!(" rev {} ", app.revision).into();
    let status = Line::from(match app.status {
        Status::Opening => vec![" opening… ".dim()],
        Status::File => vec![revision, " FILE ".cyan().reversed()],
        Status::Live => vec![revision, " LIVE ".green().reversed()],
        Status::Stale(_) => vec![revision, " STALE ".red().reversed().bold()],
    });
    let [left, right] = Layout::horizontal([Fill(1), Length(status.width() as u16)]).areas(area);
    frame.render_widget(fit(&app.title, left.width).bold(), left);
    frame.render_widget(status, right);
}

fn pane(focused: bool) -> Block<'static> {
    if focused {
        Block::bordered().border_type(BorderType::Thick).border_style(Color::Cyan)
    } else {
        Block::bordered().border_type(BorderType::Rounded)
    }
}

fn draw_list(frame: &mut Frame<'_>, area: Rect, app: &mut App) {
    let (height, width) = (app.height, area.width.saturating_sub(2));
    let list = app.list_mut();
    list.top = list
        .top
        .min(list.rows.len().saturating_sub(height))
        .clamp((list.cursor + 1).saturating_sub(height), list.cursor);
    let list = app.list();
    let mut block = pane(!app.detail_focused);
    let title = match app.results.as_ref().map(|results| &results.job.query) {
        None => "Keys".to_owned(),
        Some(Query::Search(pattern)) => format!("Search: {pattern}"),
        Some(Query::Resource(name)) => format!("Resource: {name}"),
        Some(Query::Deleted(prefix)) if prefix.is_empty() => "Deleted keys".to_owned(),
        Some(Query::Deleted(prefix)) => format!("Deleted: {}", show_key(prefix)),
    };
    if let Some(results) = &app.results {
        let keys = count(list.rows.len() as u64, "key");
        let summary = match &results.outcome {
            None => format!("{keys}, scanning {}%", results.job.percent.load(Relaxed)),
            Some(Ok(summary)) => format!("{keys} at rev {}", summary.revision),
            Some(Err(_)) => format!("failed after {keys}"),
        };
        block = block.title_bottom(fit(&summary, width).into_right_aligned_line());
    }
    let inner = block.inner(area);
    frame.render_widget(block.title(fit(&title, width).bold()), area);
    let shared = if app.results.is_some() { shared_length(app, width.into()) } else { 0 };
    for ((index, row), area) in list.rows.iter().enumerate().skip(list.top).zip(inner.rows()) {
        let line = row_line(app, row, index, shared, width.into());
        frame.render_widget(if index == list.cursor { line.reversed() } else { line }, area);
    }
}

/// Returns the length of the directory that all results share, or 0 if they fit without cutting it.
fn shared_length(app: &App, width: usize) -> usize {
    let rows = &app.list().rows;
    let Some((first, last)) = rows.first().zip(rows.last()) else { return 0 };
    if rows.iter().all(|row| row.path.len() + 2 <= width) {
        return 0;
    }
    // The rows are in key order. Each keeps at least its last byte.
    let pairs = first.path.iter().zip(&last.path).take(first.path.len().saturating_sub(1));
    let shared = &first.path[..pairs.take_while(|(a, b)| a == b).count()];
    shared.iter().rposition(|byte| *byte == app.delimiter).map_or(0, |at| at + 1)
}

/// `shared` is the number of leading bytes to leave out.
fn row_line(app: &App, row: &TreeRow, index: usize, shared: usize, width: usize) -> Line<'static> {
    let cursor = app.list().cursor;
    let (icon, style) = match row.kind {
        TreeRowKind::Key if app.results.is_some() => ("", Style::new()),
        TreeRowKind::Key => ("  ", Style::new()),
        TreeRowKind::Directory if app.tree.is_expanded(&row.path) => ("▾ ", Style::new().cyan()),
        TreeRowKind::Directory => ("▸ ", Style::new().cyan()),
        TreeRowKind::Earlier | TreeRowKind::More => ("  ", Style::new().dim()),
        TreeRowKind::Failed(_) => ("! ", Style::new().red()),
    };
    let is_marked = app.marks.contains_key(&row.path)
        && matches!(row.kind, TreeRowKind::Key | TreeRowKind::Directory);
    let name = match row.kind {
        TreeRowKind::More if index >= cursor => "loading…".into(),
        TreeRowKind::Key if shared > 0 => show_key(row.path.get(shared..).unwrap_or(&row.path)),
        _ => label(row),
    };
    let indent = " ".repeat((2 * row.depth).min(width / 3));
    let name = elide(&name, width.saturating_sub(indent.len() + icon.chars().count() + 2));
    let pointer = if index == cursor { '>' } else { ' ' };
    let (mark, style) = if is_marked { ("*", style.yellow()) } else { ("", style) };
    Line::styled(format!("{pointer}{indent}{icon}{name}{mark}"), style)
}

fn label(row: &TreeRow) -> String {
    match &row.kind {
        TreeRowKind::Key if row.name().is_empty() => "(this prefix)".into(),
        TreeRowKind::Key | TreeRowKind::Directory => show_key(row.name()),
        TreeRowKind::Earlier => "(earlier keys)".into(),
        TreeRowKind::More => "(more keys)".into(),
        TreeRowKind::Failed(error) => sanitize(&format!("Error: {error}")),
    }
}

/// Returns the content of the detail pane while it has no value to show.
fn placeholder(app: &App) -> Document {
    let Some(row) = app.list().selected() else {
        return match app.results.as_ref().map(|results| &results.outcome) {
            Some(None) => Document::of(Tone::Note, "Scanning. Press Esc to cancel."),
            Some(Some(Err(error))) => Document::of(Tone::Warning, error),
            _ => Document::of(Tone::Note, "No keys found."),
        };
    };
    match &row.kind {
        TreeRowKind::Key | TreeRowKind::More => Document::of(Tone::Note, "Reading…"),
        TreeRowKind::Earlier => Document::of(
            Tone::Note,
            "Press Enter to list this directory from its start, or : to go to a key.",
        ),
        TreeRowKind::Failed(error) => {
            Document::of(Tone::Warning, &format!("Error: {error}\nPress r to try again."))
        }
        TreeRowKind::Directory => {
            let rows = app.tree.children(&row.path, 0);
            if let [TreeRow { kind: TreeRowKind::More, .. }] = rows[..] {
                return Document::of(Tone::Note, "Reading…");
            }
            let [directories, keys] = [TreeRowKind::Directory, TreeRowKind::Key]
                .map(|kind| rows.iter().filter(|row| row.kind == kind).count());
            let partial = if directories + keys < rows.len() { " listed so far" } else { "" };
            let mut document = Document::of(
                Tone::Note,
                &format!(
                    "{} and {}{partial}\n\n",
                    count(directories as u64, "directory"),
                    count(keys as u64, "key")
                ),
            );
            rows.iter().for_each(|row| document.push(Tone::Plain, &label(row)));
            document
        }
    }
}

fn draw_detail(frame: &mut Frame<'_>, area: Rect, app: &mut App) {
    let mut block = pane(app.detail_focused).padding(Padding::horizontal(1));
    if app.detail.subject.is_some() {
        for (tab, name) in
            [(Tab::Value, "1 Value"), (Tab::History, "2 History"), (Tab::Versions, "3 Versions")]
        {
            block = block.title(if tab == app.tab {
                format!("[{name}]").bold()
            } else {
                format!(" {name} ").dim()
            });
        }
    }
    if app.detail.outdated {
        block = block.title_bottom(" changed, updating… ".yellow());
    }
    if app.unmasked.is_some() {
        block = block.title_bottom(" unmasked ".red().bold());
    }
    let mut fallback = placeholder(app);
    let document = app.detail.document.as_mut().unwrap_or(&mut fallback);
    let length = document.wrap(block.inner(area).width.into());
    let first = app.detail.scroll.min(length.saturating_sub(app.height));
    app.detail.scroll = first;
    if length > app.height {
        block = block.title_bottom(
            Line::from(format!(" {}-{} of {length} ", first + 1, first + app.height))
                .right_aligned(),
        );
    }
    let rows = document.rows(first).take(app.height).map(text_line).zip(first..);
    let found_row = app.detail.found_row;
    let lines: Vec<_> = rows
        .map(|(line, row)| if Some(row) == found_row { line.reversed() } else { line })
        .collect();
    frame.render_widget(Paragraph::new(lines).block(block), area);
}

fn text_line((tone, text, starts_line): (Tone, &str, bool)) -> Line<'_> {
    match tone {
        Tone::Heading => text.yellow().bold().into(),
        Tone::Note => text.dim().into(),
        Tone::Warning => text.yellow().into(),
        Tone::Added => text.green().into(),
        Tone::Removed => text.red().into(),
        Tone::Plain => {
            // This colors the field names of YAML and JSON.
            let colon = text.find(": ").or(text.strip_suffix(':').map(str::len));
            let is_name = |end: &usize| {
                starts_line && !text[..*end].trim_start_matches([' ', '-']).contains(' ')
            };
            let (name, rest) = text.split_at(colon.filter(is_name).unwrap_or(0));
            vec![name.cyan(), rest.into()].into()
        }
    }
}

fn draw_footer(frame: &mut Frame<'_>, area: Rect, app: &App) {
    if let Some((prompt, text)) = &app.prompt {
        let label = match prompt {
            Prompt::Search => " Search:",
            Prompt::Find => " Find in value:",
            Prompt::GoTo => " Go to:",
        };
        let line = Line::from(vec![
            label.cyan().bold(),
            fit(text, area.width.saturating_sub(label.len() as u16)),
        ]);
        frame.set_cursor_position((line.width() as u16 - 1, area.y));
        return frame.render_widget(line, area);
    }
    let hints: &[_] = if app.detail_focused {
        &[("Esc", "back"), ("/", "find"), ("x", "unmask"), ("y", "copy key")]
    } else {
        match app.results.as_ref().map(|results| &results.job.query) {
            Some(Query::Search(_)) => {
                &[("Esc", "back"), ("o", "show in tree"), ("r", "search again")]
            }
            Some(_) => &[("Esc", "back"), ("Enter", "open"), ("r", "reload")],
            None => &[("Enter", "open"), ("/", "search"), (":", "go to"), ("d", "deleted")],
        }
    };
    let hints = hints.iter().chain(&[("z", "zoom"), ("?", "help"), ("q", "quit")]);
    let spans = hints
        .flat_map(|(key, action)| [format!(" {key}").cyan().bold(), format!(" {action} ").into()]);
    frame.render_widget(spans.collect::<Line<'_>>(), area);
}

fn draw_help(frame: &mut Frame<'_>) {
    let area = frame.area().centered(Length(64), Length(HELP.len() as u16 + 2));
    let lines = HELP
        .map(|(keys, action)| Line::from(vec![format!(" {keys:11}").cyan().bold(), action.into()]));
    frame.render_widget(Clear, area);
    frame.render_widget(Paragraph::new(lines.to_vec()).block(pane(true).title(" Help ")), area);
}
