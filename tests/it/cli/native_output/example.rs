//! Runs one command line on a terminal and for JSON, and compares the result with its snapshot.

use std::fmt::Write as _;
use std::path::PathBuf;

use regex::Regex;
use serde_json::Value;

use super::coverage::Command;
use super::json::{indented, mask_fields};
use super::scene::Scene;
use crate::support::fixtures::fixture;

/// A shell line that runs a command. The snapshot is named after that command.
#[derive(Default)]
#[must_use]
pub(super) struct Example {
    line: &'static str,
    /// The snapshot that a server serves.
    served: Option<PathBuf>,
    setup: String,
    /// A script that runs in the same shell as the command.
    prelude: &'static str,
    masks: Vec<(Regex, &'static str)>,
    masked_fields: Vec<&'static str>,
}

impl Example {
    /// Creates an example that needs no server.
    pub(super) fn offline(line: &'static str) -> Self {
        Self { line, ..Self::default() }.mask(r"\b127\.0\.0\.1:\d+", "127.0.0.1:#####")
    }

    /// Creates an example with a server that has the data of `tuesday.db`.
    pub(super) fn online(line: &'static str) -> Self {
        Self { served: Some("tuesday.db".into()), ..Self::offline(line) }
    }

    /// Creates an example with a server that has the data of a fixture.
    pub(super) fn serving(name: &str, line: &'static str) -> Self {
        Self { served: Some(fixture(name)), ..Self::offline(line) }
    }

    /// Runs a script before the command. The snapshot does not show its output.
    pub(super) fn after(mut self, script: &str) -> Self {
        writeln!(self.setup, "{script}").unwrap();
        self
    }

    /// Copies fixtures into the directory. `pattern` is a glob.
    pub(super) fn with_files(self, pattern: &str) -> Self {
        self.after(&format!("cp -R \"$FIXTURES\"/{pattern} .; chmod -R u+w ."))
    }

    /// Hides the endpoint and the timeouts from a command that would comment on those variables.
    pub(super) fn without_variables(self) -> Self {
        Self { prelude: "unset ${!ETCDCTL_@}; ", ..self }
    }

    /// Replaces text that varies between runs. `pattern` must find it by its surroundings, and
    /// never by its value. `^` and `$` match at each line.
    pub(super) fn mask(mut self, pattern: &str, replacement: &'static str) -> Self {
        self.masks.push((Regex::new(&format!("(?m){pattern}")).unwrap(), replacement));
        self
    }

    /// Replaces the values of JSON fields that vary between runs. Spaces separate the names.
    pub(super) fn mask_fields(mut self, names: &'static str) -> Self {
        self.masked_fields.extend(names.split(' '));
        self
    }

    /// Compares the output with the snapshot. Each format gets a new scene.
    pub(super) fn check(self) {
        self.compare(|run| run(&self.new_scene()));
    }

    /// Like [`Example::check`], without the JSON.
    pub(super) fn check_text(self) {
        let text = self.terminal_transcript(&self.new_scene());
        assert_matches_snapshot(Command::in_line(self.line).snapshot_name(), &text);
    }

    /// Compares the output of a line that fails with the snapshot of its command's error.
    pub(super) fn check_error(self) {
        let text = self.terminal_transcript(&self.new_scene());
        assert!(text.contains("\n[exit code "), "the command has succeeded:\n{text}");
        let name = Command::in_line(self.line).snapshot_name();
        assert_matches_snapshot(format!("{name}-error"), &text);
    }

    fn new_scene(&self) -> Scene {
        let mut scene = Scene::new();
        if let Some(snapshot) = &self.served {
            scene.serve(snapshot);
        }
        scene
    }

    /// Like [`Example::check`], for a scene that is slow to start. The setup runs for each format.
    pub(super) fn check_in(self, scene: &Scene) {
        self.compare(|run| run(scene));
    }

    fn compare(&self, in_scene: impl Fn(&dyn Fn(&Scene) -> String) -> String) {
        let command = Command::in_line(self.line);
        let mut text = in_scene(&|scene| self.terminal_transcript(scene));
        if command.has_json {
            text += "\n";
            text += &in_scene(&|scene| self.json_transcript(scene));
        }
        assert_matches_snapshot(command.snapshot_name(), &text);
    }

    fn terminal_transcript(&self, scene: &Scene) -> String {
        scene.run(&self.setup).ok();
        let (screen, code) = scene.run_on_terminal(&[self.prelude, self.line].concat());
        format!("$ {}\n{}", self.line, self.masked(scene, &(screen + &exit_line(code))))
    }

    fn json_transcript(&self, scene: &Scene) -> String {
        scene.run(&self.setup).ok();
        // The example's own format gives way to JSON.
        let line = format!("{} -w json", self.line.trim_end_matches(" -w table"));
        let outcome = scene.run(&[self.prelude, &line].concat());
        let mut text = String::new();
        for document in outcome.stdout.lines() {
            let mut value: Value = serde_json::from_str(document).expect(document);
            mask_fields(&mut value, &self.masked_fields);
            // The length of a value decides the layout, so the masks come first.
            let value = serde_json::from_str(&self.masked(scene, &value.to_string())).unwrap();
            writeln!(text, "{}", indented(&value, 0)).unwrap();
        }
        let stderr = if outcome.stderr.is_empty() { "" } else { "[stderr]\n" };
        let rest = format!("{stderr}{}{}", outcome.stderr, exit_line(outcome.code));
        format!("$ {line}\n{text}{}", self.masked(scene, &rest))
    }

    fn masked(&self, scene: &Scene, text: &str) -> String {
        let mut text = text.replace(scene.path().to_str().unwrap(), "$PWD");
        for (pattern, replacement) in &self.masks {
            text = pattern.replace_all(&text, *replacement).into_owned();
        }
        text
    }
}

fn assert_matches_snapshot(name: String, text: &str) {
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(name, text);
    });
}

fn exit_line(code: i32) -> String {
    if code == 0 { String::new() } else { format!("[exit code {code}]\n") }
}
