//! Generates the table of commands on each tool's reference page, and runs the reference's examples.
//!
//! A table follows the line `<!-- commands of TOOL -->`. A command links to the section whose heading
//! names it, and such a section must begin with an example. `tests/docs/PAGE.sh` prepares a page's
//! examples, and [`tutorials`](super::tutorials) compares their output.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use clap::Command;

use super::guides::{anchor, root};
use super::man::{children, grouped_children};
use super::tutorials::follow_after;

/// The pages that describe each tool's commands. The first one has the table.
const PAGES: [(&str, &[&str]); 4] = [
    ("ekctl", &["ekctl", "keys", "backup"]),
    ("ekutl", &["ekutl", "keys", "backup"]),
    ("ek-dump-db", &["dump-tools"]),
    ("ekd", &["ekd"]),
];

fn path(page: &str) -> PathBuf {
    root().join(format!("docs/reference/{page}.md"))
}

fn read(page: &str) -> String {
    fs::read_to_string(path(page)).unwrap()
}

/// A section of the second level.
struct Section {
    link: String,
    has_example: bool,
}

/// Returns the sections by each name in their headings. `## a, b and c` has three names.
fn sections(tool: &str, pages: &[&str]) -> BTreeMap<String, Section> {
    let mut found = BTreeMap::new();
    for (index, page) in pages.iter().enumerate() {
        let file = if index == 0 { String::new() } else { format!("{page}.md") };
        for section in read(page).split("\n## ").skip(1) {
            let (heading, body) = section.split_once('\n').unwrap();
            for name in heading.replace(" and ", ", ").split(", ") {
                let name = name.strip_prefix(&format!("{tool} ")).unwrap_or(name);
                found.entry(name.to_owned()).or_insert_with(|| Section {
                    link: format!("{file}#{}", anchor(heading)),
                    has_example: body.starts_with("\n```console"),
                });
            }
        }
    }
    found
}

/// Returns the name of the last command in `words`, as a link if it has a section.
fn cell(words: &[&str], sections: &BTreeMap<String, Section>) -> String {
    let name = words[words.len() - 1];
    let Some(section) = sections.get(&words.join(" ")) else { return format!("`{name}`") };
    assert!(section.has_example, "begin {} with a console block", section.link);
    format!("[`{name}`]({})", section.link)
}

fn table(tool: &Command, sections: &BTreeMap<String, Section>) -> String {
    let mut text = "| Command | Purpose |\n|---|---|\n".to_owned();
    for (title, members) in grouped_children(&[tool]) {
        if let Some(title) = title {
            text += &format!("| **{title}** | |\n");
        }
        for command in members {
            let name = command.get_name();
            let mut purpose = command.get_about().unwrap().to_string();
            let inner: Vec<_> =
                children(command).map(|child| cell(&[name, child.get_name()], sections)).collect();
            if !inner.is_empty() {
                purpose += &format!(": {}", inner.join(", "));
            }
            text += &format!("| {} | {purpose} |\n", cell(&[name], sections));
        }
    }
    text
}

#[test]
fn generated_tables_are_current() {
    let tools = etcdkit::testing::cmd::definitions();
    for (name, pages) in PAGES {
        let tool = tools.iter().find(|tool| tool.get_name() == name).unwrap();
        let current = read(pages[0]);
        let marker = format!("<!-- commands of {name} -->\n");
        let (before, rest) = current.split_once(&marker).expect(&marker);
        let after = rest.split_inclusive('\n').skip_while(|line| line.starts_with('|'));
        let table = table(tool, &sections(name, pages));
        let page = format!("{before}{marker}{table}{}", after.collect::<String>());
        if std::env::var_os("UPDATE").is_some() {
            fs::write(path(pages[0]), page).unwrap();
        } else {
            assert!(current == page, "{name}: run `UPDATE=1 cargo test generated`");
        }
    }
}

fn follow_examples(page: &str) {
    let text = read(page);
    let blocks = text.split("```").skip(1).step_by(2);
    let examples = blocks.filter(|block| {
        block.starts_with("console\n") || block.lines().next().unwrap().contains(" file=")
    });
    let examples: String = examples.map(|block| format!("```{block}```\n")).collect();
    let setup = fs::read_to_string(root().join(format!("tests/docs/{page}.sh"))).unwrap();
    follow_after(&setup, &examples);
}

#[test]
fn ekctl_prints_what_it_shows() {
    follow_examples("ekctl");
}

#[test]
fn keys_prints_what_it_shows() {
    follow_examples("keys");
}

#[test]
fn backup_prints_what_it_shows() {
    follow_examples("backup");
}

#[test]
fn ekutl_prints_what_it_shows() {
    follow_examples("ekutl");
}

#[test]
fn dump_tools_prints_what_it_shows() {
    follow_examples("dump-tools");
}

#[test]
fn ekd_prints_what_it_shows() {
    follow_examples("ekd");
}
