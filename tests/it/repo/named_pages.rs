//! Checks the pages and headings of the manual that messages, comments and shipped files name.

use std::fs;
use std::path::{Path, PathBuf};

use regex::Regex;

use super::guides::{has_anchor, root};

const SEARCHED: [&str; 6] = ["src", "packaging", "examples", "benches", "man", "Containerfile"];

fn files(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    fs::read_dir(path).unwrap().flat_map(|entry| files(&entry.unwrap().path())).collect()
}

/// Ignores the number of a step, as in `## 5. Add the other members`.
fn has_heading(page: &Path, wanted: &str) -> bool {
    let heading = Regex::new(&format!(r"(?m)^#+ (\d+\. )?{}$", regex::escape(wanted))).unwrap();
    heading.is_match(&fs::read_to_string(page).unwrap())
}

/// Returns each reference in `text` that leads nowhere. A heading is in quotes before the path.
fn broken_references(text: &str) -> Vec<String> {
    if !text.contains("docs/") {
        return Vec::new();
    }
    let line_break = Regex::new(r"\\\n\s*").unwrap();
    let reference = Regex::new(concat!(
        r#"(?:"(?<heading>[^"\n]+)" (?:in |describes \())?"#,
        r"\b(?<page>docs/[\w/-]+\.md)(?:#(?<anchor>[\w-]+))?",
    ))
    .unwrap();
    let text = line_break.replace_all(text, "").replace(r#"\""#, "\"");
    let mut broken = Vec::new();
    for found in reference.captures_iter(&text) {
        let page = root().join(&found["page"]);
        let exists = page.is_file()
            && found.name("heading").is_none_or(|heading| has_heading(&page, heading.as_str()))
            && found.name("anchor").is_none_or(|anchor| has_anchor(&page, anchor.as_str()));
        if !exists {
            broken.push(found[0].to_owned());
        }
    }
    broken
}

#[test]
fn named_pages_and_headings_exist() {
    let mut broken = Vec::new();
    for path in SEARCHED.iter().flat_map(|name| files(&root().join(name))) {
        let found = broken_references(&String::from_utf8_lossy(&fs::read(&path).unwrap()));
        broken.extend(found.iter().map(|reference| format!("{}: {reference}", path.display())));
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn missing_pages_and_headings_are_found() {
    let source = r#"
        "see docs/install.md#packages, docs/install.md#absent and docs/absent.md"
        "follow \"Restore a \
         cluster\" in docs/guides/backup-restore.md, or \"No such \
         section\" in docs/guides/backup-restore.md"
        "as the guide \"No such title\" describes (docs/install.md)"
    "#;
    let expected = [
        "docs/install.md#absent",
        "docs/absent.md",
        r#""No such section" in docs/guides/backup-restore.md"#,
        r#""No such title" describes (docs/install.md"#,
    ];
    assert_eq!(broken_references(source), expected);
}
