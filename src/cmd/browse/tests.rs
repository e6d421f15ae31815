//! Drives the state and the drawing against a server, without threads.

use std::cell::RefCell;

use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;
use ratatui::crossterm::event::KeyCode;
use ratatui::style::Color;

use super::app::App;
use super::detail::Renderer;
use super::document::{Document, Tone};
use super::draw::draw;
use super::keys::Action;
use super::work::{Reply, Worker};
use crate::cmd::analysis::KubernetesArgs;
use crate::keys::analysis::KeySelector;
use crate::keys::analysis::browse::{KeyChange, Update};
use crate::ops::analysis::browse::ClusterStore;
use crate::pb::etcdserverpb::{DeleteRangeRequest, LeaseGrantRequest, PutRequest};
use crate::server::embedded::Server;

struct Fixture {
    app: App,
    runtime: tokio::runtime::Runtime,
    server: Server,
}

impl Fixture {
    fn new(pairs: &[(&str, &str)]) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let mut this =
            Self { app: App::new("test".into(), b'/'), runtime, server: Server::start().unwrap() };
        pairs.iter().for_each(|(key, value)| this.write(key, Some(value)));
        this.update(Update::Reset { revision: 7 });
        this.screen();
        this
    }

    fn update(&mut self, update: Update) {
        self.app.receive(Reply::Update(update));
    }

    /// Puts or deletes a key, without telling the browser.
    fn write(&self, key: &str, value: Option<&str>) {
        let client = self.server.client();
        let key = key.to_owned().into();
        self.runtime.block_on(async {
            match value.map(|value| value.to_owned().into()) {
                Some(value) => {
                    _ = client.put(PutRequest { key, value, ..Default::default() }).await.unwrap()
                }
                None => {
                    _ = client
                        .delete_range(DeleteRangeRequest { key, ..Default::default() })
                        .await
                        .unwrap()
                }
            }
        });
    }

    fn change(&mut self, key: &str, value: Option<&str>) {
        self.write(key, value);
        self.update(Update::Changes(vec![KeyChange { key: key.into(), deleted: value.is_none() }]));
    }

    /// Serves every request, and returns the last frame.
    fn frame(&mut self, width: u16, height: u16) -> Buffer {
        let store = ClusterStore::new(self.server.client(), &self.runtime, KeySelector::all());
        let renderer = Renderer::new(&KubernetesArgs::default(), &Default::default()).unwrap();
        let worker = Worker::new(&store, renderer);
        let mut terminal = Terminal::new(TestBackend::new(width, height)).unwrap();
        loop {
            let requests = self.app.requests();
            let frame = terminal.draw(|frame| draw(frame, &mut self.app)).unwrap();
            if requests.is_empty() {
                return frame.buffer.clone();
            }
            let app = RefCell::new(&mut self.app);
            for request in requests {
                worker.serve(request, &|reply| app.borrow_mut().receive(reply));
            }
        }
    }

    fn screen(&mut self) -> String {
        let frame = self.frame(80, 24);
        let lines =
            frame.content.chunks(80).map(|row| row.iter().map(|cell| cell.symbol()).collect());
        lines.collect::<Vec<String>>().join("\n")
    }

    /// Presses keys. Each text must then be on the screen, or be absent if it starts with `!`.
    #[track_caller]
    fn expect(&mut self, keys: &str, texts: &[&str]) {
        for key in keys.chars() {
            self.app.press(if key == '\n' { KeyCode::Enter } else { KeyCode::Char(key) }.into());
            self.screen();
        }
        let screen = self.screen();
        for text in texts {
            assert_ne!(
                screen.contains(text.trim_start_matches('!')),
                text.starts_with('!'),
                "{text}\n{screen}"
            );
        }
    }
}

#[test]
fn key_and_directory_can_share_a_name() {
    let mut test =
        Fixture::new(&[("/a", "one"), ("/a/", "two"), ("/a/b", "three"), ("flat", "four")]);
    test.expect("", &[">  /a ", "one"]);
    test.expect("j", &[">▾ /a/", "0 directories and 2 keys"]);
    test.expect("j", &[">    (this prefix)", "two"]);
    test.expect("hhj", &["▸ /a/", ">  flat", "four"]);
    test.expect(":/a/b\n", &["three"]);
    test.expect(":/b\n", &["No key starts with /b"]);
}

#[test]
fn control_and_bidirectional_characters_are_escaped() {
    let mut test = Fixture::new(&[("a\x1b[2J\u{202e}\n", "\x1b]0;\x07\u{2066}\r"), ("b", "A\0")]);
    test.expect("", &[r"a\x1b[2J\u202e\n", r"\u{1b}]0;\u{7}\u{2066}\r", "!\u{202e}"]);
    test.expect("j", &["000000  41 00"]);
}

#[test]
fn wide_text_wraps_without_loss() {
    let mut test = Fixture::new(&[(&"鍵".repeat(99), &format!("a{}", "値".repeat(99)))]);
    let screen = test.screen();
    assert_eq!(screen.matches('値').count(), 99);
    assert!(screen.lines().skip(2).take(19).all(|line| line.contains("┃│") && line.ends_with('│')));
}

#[test]
fn every_size_draws_without_color() {
    let mut test = Fixture::new(&[("/a/鍵", "name: value")]);
    test.app.color = false;
    for keys in ["", "j", "2\n", "?", "?/x"] {
        test.expect(keys, &[]);
        for (width, height) in [(0, 0), (1, 1), (3, 9), (80, 2), (40, 10), (200, 50)] {
            let frame = test.frame(width, height);
            assert!(frame.content.iter().all(|cell| [cell.fg, cell.bg] == [Color::Reset; 2]));
        }
    }
}

#[test]
fn huge_text_is_truncated_with_a_warning() {
    for text in ["x".repeat(5 << 20), "\n".repeat(1 << 20)] {
        let mut document = Document::of(Tone::Plain, &text);
        let rows = document.wrap(80);
        assert!(
            rows <= 100_001 && document.rows(rows - 1).any(|row| row.1.starts_with("Truncated"))
        );
    }
}

#[test]
fn json_is_indented_only_without_loss() {
    let mut test =
        Fixture::new(&[("a", r#"{"n":1}"#), ("a", r#"{"n":2}"#), ("b", r#"{"n":1.10}"#)]);
    test.expect("2", &["rev 3 · version 2", r#"-  "n": 1"#, r#"+  "n": 2"#]);
    test.expect("1j", &[r#"{"n":1.10}"#]);
}

#[test]
fn changes_keep_the_selection_and_mark_an_outdated_value() {
    let mut test = Fixture::new(&[("b", "first"), ("c/1", ""), ("c/2", ""), ("d/1", "")]);
    for (key, value) in [("a", Some("")), ("b", Some("second")), ("c/1", None), ("d/1", None)] {
        test.change(key, value);
    }
    test.expect("", &["   a*", ">  b*", "c/*", "!d/", "changed, updating"]);
    test.app.tick();
    test.expect("", &["second", "!updating"]);
}

#[test]
fn missed_changes_make_the_screen_stale_until_it_reloads() {
    let mut test = Fixture::new(&[("a", ""), ("b", "first")]);
    (0..3).for_each(|_| test.app.tick());
    test.expect("j", &["STALE", "not responding"]);
    test.update(Update::Alive { revision: 8, behind: true });
    test.expect("", &["STALE", "catching up"]);
    test.update(Update::Lost("compacted".into()));
    test.write("b", Some("second"));
    test.write("missed", Some(""));
    test.expect("", &["STALE", "compacted", "first"]);
    test.update(Update::Reset { revision: 9 });
    test.expect("", &["LIVE", ">  b", "second", "missed"]);
}

#[test]
fn search_and_deleted_keys_cover_closed_directories() {
    let mut test = Fixture::new(&[("a/x", "hay"), ("b/y", "a Needle"), ("c/z", "last words")]);
    test.change("c/z", None);
    test.expect("D", &["Deleted: a/", "0 keys"]);
    test.expect("d", &[">c/z", "rev 5 · deleted", "last words"]);
    test.expect("/(\n", &["unclosed group"]);
    test.expect("/NEEDLE\n", &["No keys found"]);
    test.expect("/ne+dle\n", &[">b/y", "1 key at rev 5", "match: a Needle"]);
    test.expect("o", &["▾ b/", ">    y"]);
}

#[test]
fn reformatting_json_is_a_change() {
    let mut test = Fixture::new(&[("a", r#"{"n":1}"#), ("a", "{\n  \"n\": 1\n}")]);
    test.expect("2", &[r#"-{"n":1}"#, r#"+  "n": 1"#, "!the same value"]);
}

#[test]
fn keys_can_be_typed_as_they_are_shown() {
    let mut test =
        Fixture::new(&[("a", "plain"), ("a ", "space"), ("b\n", "newline"), (r"c\d", "backslash")]);
    test.expect("", &[r" a\x20 ", r" b\n ", r" c\\d "]);
    test.expect(":a\\x20\n", &["space"]);
    test.expect(":b\\n\n", &["newline"]);
    test.expect(":c\\\\d\n", &["backslash"]);
    test.expect("g:c\\d\n", &["backslash"]);
}

#[test]
fn only_a_literal_capital_makes_a_search_case_sensitive() {
    let mut test = Fixture::new(&[("a", "Host=db"), ("b", "host=db")]);
    test.expect("/host=\\S+\n", &["2 keys"]);
    test.expect("/Host=\\S+\n", &["1 key at"]);
}

fn widget(manager: &str, spec: &str) -> String {
    let metadata = format!(r#"{{"managedFields":[{{"manager":"{manager}"}}],"name":"w"}}"#);
    format!(r#"{{"apiVersion":"a.test/v1","kind":"Widget","metadata":{metadata},"spec":{spec}}}"#)
}

#[test]
fn managed_fields_are_hidden_until_asked_for() {
    let mut test = Fixture::new(&[("w", &widget("helm", "1")), ("w", &widget("argo", "1"))]);
    test.expect("", &["name: ", "Press m", "!argo"]);
    test.expect("2", &["only hidden fields changed", "!argo"]);
    test.expect("m", &["manager: helm", "manager: argo"]);
    test.expect("1", &["manager: argo", "!Press m"]);
}

#[test]
fn go_to_takes_a_resource_and_keeps_the_cursor_on_a_miss() {
    let mut test = Fixture::new(&[
        ("/registry/a.test/widgets/shop/w", "a widget"),
        ("/registry/pods/shop/web", "a pod"),
        ("flat", "selected"),
        ("zz", "last"),
    ]);
    test.expect(":flat\n:po\n", &["Resource: po", ">/registry/pods/shop/web", "a pod"]);
    test.expect(":widget\n", &["1 key at", "a widget"]);
    test.expect(":nothing\n", &["No key starts with nothing", ">  flat", "selected"]);
    test.expect(":/b/\n", &["No key starts with /b/", ">  flat"]);
    test.expect(":q", &[]);
    assert_eq!(test.app.press(KeyCode::Enter.into()), Some(Action::Quit));
}

#[test]
fn a_focused_value_is_searched_on_its_own() {
    let value = format!("{0}first Needle\n{0}second needle", "hay\n".repeat(50));
    let mut test = Fixture::new(&[("a", &value), ("b", "needle")]);
    test.expect("\n/needle\n", &["Match 1 of 2", "first Needle", "!Search:", "!second"]);
    test.expect("n", &["Match 2 of 2", "second needle"]);
    test.expect("n", &["Match 1 of 2"]);
    test.expect("N", &["Match 2 of 2"]);
    test.expect("/Needle\n", &["Match 1 of 1"]);
    test.expect("/(\n", &["does not contain ("]);
}

#[test]
fn long_results_lose_their_common_directory() {
    let mut test = Fixture::new(&[
        ("/registry/pods/shop/web-5cb45b7bdd-8s52c", ""),
        ("/registry/replicasets/shop/web-5cb45b7bdd", ""),
    ]);
    test.expect(
        "/web\n",
        &[">pods/shop", "┃ replicase", " /registry/pods/shop/web-5cb45b7bdd-8s52c"],
    );
}

#[test]
fn a_lease_shows_its_remaining_time() {
    let mut test = Fixture::new(&[]);
    let client = test.server.client();
    test.runtime.block_on(async {
        client.lease_grant(LeaseGrantRequest { ttl: 7000, id: 0xab }).await.unwrap();
        client
            .put(PutRequest { key: "a".into(), lease: 0xab, ..Default::default() })
            .await
            .unwrap();
    });
    test.expect("r\nz", &["lease ab (1h 5", " left)"]);
    assert!(test.app.requests().is_empty());
    test.app.tick();
    assert_eq!(test.app.requests().len(), 1);
}

#[test]
fn a_search_reports_a_value_that_it_did_not_finish() {
    let spec = format!(r#"{{"{}":[{}2]}}"#, "k".repeat(500_000), "1,".repeat(100));
    let mut test = Fixture::new(&[("a", ""), ("w", &widget("helm", &spec))]);
    test.expect("/^2$\n", &["0 keys", "1 large value not fully searched"]);
}
