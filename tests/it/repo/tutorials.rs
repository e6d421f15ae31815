//! Follows the README and each tutorial in an empty directory, and compares the output on a terminal
//! with the page. No server runs until the page starts one.
//!
//! A block marked `file=NAME` is saved under that name. In a `console` block, each `$ ` line must
//! print the lines below it, and exit with 0, or with N if it ends in `# exit N`. `...` stands for
//! any text.

use std::fs;

use regex::Regex;

use super::guides::root;
use crate::support::shell::bash_command;
use crate::support::terminal::run_on_terminal;

/// The patterns of the text that differs between runs.
const VARYING: [&str; 7] = [
    r"127\.0\.0\.1:\d+",
    r"process \d+",
    r#""offset":\d+"#,
    r"\b[0-9a-f]{12,16}\b",
    r"\d+:\d+:[\d.]+",
    r"[\d.]+ ?(µs|ms|s)\b",
    // The size of a running server's database depends on the timing of its commits.
    r"\d+ kB (->| +\d+ kB +0%)",
];

pub(super) struct Step<'a> {
    command: &'a str,
    output: &'a str,
}

/// Returns the steps of a page, and a script that prints each step's exit code between NUL bytes.
pub(super) fn parse(page: &str) -> (Vec<Step<'_>>, String) {
    let (mut steps, mut script) = (Vec::new(), String::new());
    for block in page.split("```").skip(1).step_by(2) {
        let (label, body) = block.split_once('\n').unwrap();
        if let Some((_, name)) = label.split_once(" file=") {
            script += &format!("cat >{name} <<'EOF'\n{body}EOF\n");
            continue;
        }
        assert_eq!(label, "console", "the page has no block that is not run");
        for step in block.split("\n$ ").skip(1) {
            let (command, output) = step.split_once('\n').unwrap_or((step, ""));
            script += &format!("{command}\nprintf '\\0%s\\0' $?\n");
            steps.push(Step { command, output });
        }
    }
    (steps, script)
}

/// Passes `script` on stdin, as a reader who pastes it does.
fn run(script: &str) -> String {
    let scratch = tempfile::tempdir().unwrap();
    fs::write(scratch.path().join("page.sh"), script).unwrap();
    let mut shell =
        bash_command(scratch.path(), "mkdir work; cd work; timeout 300 bash <../page.sh");
    // A busy machine must not add warnings about slow requests, or make a login time out.
    shell.env("ETCD_LOG_LEVEL", "error").env("ETCD_BCRYPT_COST", "4");
    // If the practice server fails to start, no command may reach an etcd on this machine.
    shell.env("ETCDCTL_ENDPOINTS", "unix:///nonexistent");
    run_on_terminal(shell, 80, "")
}

/// Returns the README without its first block, which builds the programs.
pub(super) fn readme_examples() -> String {
    let page = fs::read_to_string(root().join("README.md")).unwrap();
    let (_, build) = page.split_once("```sh\n").unwrap();
    build.split_once("```").unwrap().1.to_owned()
}

fn tutorial(name: &str) -> String {
    fs::read_to_string(root().join(format!("docs/tutorials/{name}.md"))).unwrap()
}

fn follow(page: &str) {
    follow_after("", page);
}

/// Runs `setup`, which must print nothing, and then compares each step of `page` with its output.
pub(super) fn follow_after(setup: &str, page: &str) {
    let (steps, script) = parse(page);
    assert!(!steps.is_empty());
    let screen = run(&format!("{setup}\n{script}"));
    let mut printed = screen.split('\0');
    let varying = Regex::new(&VARYING.join("|")).unwrap();
    let words = |text| Vec::from_iter(varying.replace_all(text, "_").split_whitespace()).join(" ");
    for Step { command, output } in steps {
        let (found, wanted) = (words(printed.next().expect(command)), words(output));
        let pattern = Vec::from_iter(wanted.split("...").map(regex::escape)).join(".*");
        let is_match = Regex::new(&format!("^{pattern}$")).unwrap().is_match(&found);
        assert!(is_match, "{command}\nexpected: {wanted}\n   found: {found}");
        let code = command.rsplit_once("# exit ").map_or("0", |(_, code)| code);
        assert_eq!(printed.next(), Some(code), "{command}");
    }
}

#[test]
fn readme_prints_what_it_shows() {
    follow(&readme_examples());
}

#[test]
fn manage_prints_what_it_shows() {
    follow(&tutorial("manage"));
}

#[test]
fn inspect_prints_what_it_shows() {
    follow(&tutorial("inspect"));
}

#[test]
fn local_prints_what_it_shows() {
    follow(&tutorial("local"));
}
