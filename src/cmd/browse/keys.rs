//! The key bindings.

use ratatui::crossterm::event::KeyCode::{
    BackTab, Backspace, Char, Down, End, Enter, Esc, Home, Left, PageDown, PageUp, Right,
};
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::app::{App, Prompt, Results};
use super::detail::Tab;
use super::document::parse_key;
use super::work::Query;
use crate::keys::analysis::browse::TreeRowKind;

pub(super) const HELP: [(&str, &str); 19] = [
    ("j k ↓ ↑", "Move, or scroll the focused pane"),
    ("PgDn PgUp", "Move by a page (Ctrl-D, Ctrl-U: by half a page)"),
    ("g G", "Go to the first or the last loaded row"),
    ("l → Enter", "Open a directory or a value"),
    ("h ←", "Close a directory, or go to its parent"),
    ("J K", "Scroll the value from either pane"),
    ("Tab", "Focus the other pane"),
    ("z", "Zoom the focused pane"),
    ("1 2 3", "Show the value, its diffs, or all its versions"),
    ("/", "Search all keys (regex), or the focused value"),
    ("n N", "Go to the next or previous match in the value"),
    (":", "Go to a key, a prefix or a resource, as in :pods"),
    ("o", "Show a search result in the tree"),
    ("d D", "List deleted keys: all, or in this directory"),
    ("x", "Unmask or mask the selected Secret"),
    ("m", "Show or hide managedFields"),
    ("y", "Copy the key to the clipboard"),
    ("r", "Reload"),
    ("Esc q", "Go back, or quit"),
];

/// An effect outside the state of the browser.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Action {
    Quit,
    /// Stops this process, or its whole group as the terminal would.
    Suspend {
        group: bool,
    },
    Redraw,
    Copy(Vec<u8>),
}

fn is_quit(command: &str) -> bool {
    matches!(command, "q" | "q!" | "quit")
}

impl App {
    pub(super) fn press(&mut self, key: KeyEvent) -> Option<Action> {
        self.refresh();
        self.notice = None;
        self.descending = None;
        let page = self.height as isize;
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            match (key.code, &mut self.prompt) {
                (Char('c'), _) => return Some(Action::Quit),
                (Char('z'), _) => return Some(Action::Suspend { group: true }),
                (Char('l'), _) => return Some(Action::Redraw),
                (Char('u'), Some((_, text))) => text.clear(),
                (Char('h'), Some(_)) => self.edit(Backspace),
                (Char('d'), None) => self.step(page / 2),
                (Char('u'), None) => self.step(-page / 2),
                (Char('f'), None) => self.step(page),
                (Char('b'), None) => self.step(-page),
                _ => {}
            }
            return None;
        }
        // Treat Alt as Esc followed by the key. A terminal sends Esc and a quick next key in the
        // same way as Alt and that key.
        if key.modifiers.contains(KeyModifiers::ALT) {
            self.press(Esc.into());
        }
        if key.code == Enter && matches!(&self.prompt, Some((Prompt::GoTo, text)) if is_quit(text))
        {
            return Some(Action::Quit);
        }
        if self.prompt.is_some() {
            self.edit(key.code);
            return None;
        }
        if self.help {
            self.help = false;
            return None;
        }
        let selected = self.list().selected().cloned();
        match key.code {
            Char('q') => return Some(Action::Quit),
            Char('?') => self.help = true,
            Char('j') | Down => self.step(1),
            Char('k') | KeyCode::Up => self.step(-1),
            Char(' ') | PageDown => self.step(page),
            PageUp => self.step(-page),
            Char('g') | Home => self.step(isize::MIN),
            Char('G') | End => self.step(isize::MAX),
            Char('J') => self.detail.scroll = self.detail.scroll.saturating_add(1),
            Char('K') => self.detail.scroll = self.detail.scroll.saturating_sub(1),
            Char('l') | Right | Enter => self.open(key.code == Enter),
            Esc if self.zoomed => self.zoomed = false,
            Char('h') | Left | Esc if self.detail_focused => self.detail_focused = false,
            Esc => self.results = None,
            Char('h') | Left if self.results.is_none() => self.close(),
            KeyCode::Tab | BackTab => self.detail_focused ^= true,
            Char('z') => self.zoomed ^= true,
            Char('1') => self.tab = Tab::Value,
            Char('2') => self.tab = Tab::History,
            Char('3') => self.tab = Tab::Versions,
            Char('m') => self.shows_managed_fields ^= true,
            Char('n') => self.next_match(true),
            Char('N') => self.next_match(false),
            Char('/') if self.detail_focused && self.detail.subject.is_some() => {
                self.prompt = Some((Prompt::Find, String::new()));
            }
            Char('/') => self.prompt = Some((Prompt::Search, String::new())),
            Char(':') => self.prompt = Some((Prompt::GoTo, String::new())),
            Char('o') => self.go_to(selected?.path),
            Char('d') => self.find(Query::Deleted(Vec::new())),
            Char('D') => {
                let row = self.keys.selected()?;
                let prefix =
                    if row.kind == TreeRowKind::Directory { &row.path } else { row.parent() };
                self.find(Query::Deleted(prefix.to_vec()));
            }
            Char('x') => self.unmasked = self.unmasked.is_none().then_some(selected?.path),
            Char('y') => {
                let row = selected
                    .filter(|row| matches!(row.kind, TreeRowKind::Key | TreeRowKind::Directory))?;
                self.notice = Some("Sent the key to the terminal's clipboard".into());
                // Escape a key that has control characters, because a pasted line break would run a
                // command in a shell.
                let is_text =
                    str::from_utf8(&row.path).is_ok_and(|text| !text.contains(char::is_control));
                return Some(Action::Copy(if is_text {
                    row.path
                } else {
                    row.path.escape_ascii().collect()
                }));
            }
            Char('r') => match &self.results {
                Some(results) => self.find(results.job.query.clone()),
                None => self.reload(),
            },
            _ => {}
        }
        None
    }

    fn edit(&mut self, code: KeyCode) {
        let Some((prompt, mut text)) = self.prompt.take() else { return };
        match code {
            Esc => return,
            Enter | Backspace if text.is_empty() => return,
            Enter if prompt == Prompt::Search => return self.find(Query::Search(text)),
            Enter if prompt == Prompt::Find => {
                self.sought = Some(text);
                self.detail.found_row = None;
                return self.next_match(true);
            }
            Enter => {
                self.go_to(parse_key(text));
                self.origin = self.keys.selected().map(|row| row.path.clone());
                return;
            }
            Backspace => _ = text.pop(),
            Char(character) => text.push(character),
            _ => {}
        }
        self.prompt = Some((prompt, text));
    }

    /// Scrolls to the next or the previous match in the detail pane, and wraps at the ends.
    fn next_match(&mut self, forward: bool) {
        let Some((text, document)) = self.sought.as_ref().zip(self.detail.document.as_ref()) else {
            return;
        };
        let rows = document.find(text);
        if rows.is_empty() {
            self.notice = Some(format!("The text shown does not contain {text}"));
            return;
        }
        let from = match self.detail.found_row {
            Some(row) if forward => row + 1,
            Some(row) => row,
            None => self.detail.scroll,
        };
        let later = rows.partition_point(|row| *row < from);
        let index = if forward { later } else { later + rows.len() - 1 };
        let index = index % rows.len();
        self.detail.found_row = Some(rows[index]);
        self.detail.scroll = rows[index].saturating_sub(self.height / 2);
        self.notice = Some(format!("Match {} of {}", index + 1, rows.len()));
    }

    fn find(&mut self, query: Query) {
        self.results = Some(Results::new(query));
        self.detail_focused = false;
    }

    fn go_to(&mut self, path: Vec<u8>) {
        self.target = Some(path);
        self.results = None;
        self.detail_focused = false;
    }

    fn step(&mut self, rows: isize) {
        if self.detail_focused {
            self.detail.scroll = self.detail.scroll.saturating_add_signed(rows);
            return;
        }
        self.detail.scroll = 0;
        let list = self.list_mut();
        list.cursor =
            list.cursor.saturating_add_signed(rows).min(list.rows.len().saturating_sub(1));
    }

    fn open(&mut self, toggle: bool) {
        let Some(row) = self.list().selected().cloned() else { return };
        match row.kind {
            TreeRowKind::Key => self.detail_focused = true,
            TreeRowKind::Directory if !self.tree.is_expanded(&row.path) => {
                self.tree.expand(&row.path);
                self.descending = Some(row.path);
            }
            TreeRowKind::Directory if toggle => self.tree.collapse(&row.path),
            TreeRowKind::Directory => self.step(1),
            TreeRowKind::Earlier | TreeRowKind::Failed(_) => self.tree.unload(row.parent()),
            TreeRowKind::More => {}
        }
    }

    fn close(&mut self) {
        let Some(row) = self.keys.selected().cloned() else { return };
        if row.kind == TreeRowKind::Directory && self.tree.is_expanded(&row.path) {
            self.tree.collapse(&row.path);
        } else if row.depth > 0 {
            self.keys.seek(row.parent(), 0);
        }
    }
}
