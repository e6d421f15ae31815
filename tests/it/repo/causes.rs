//! Checks that each cause has a test, and generates its heading and summary in `docs/reference/causes.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use source::{CauseId, Reference};

use super::layers::sources;

#[path = "../../../src/causes/mod.rs"]
#[expect(dead_code, reason = "the catalog is private to the library, which uses the rest")]
mod source;

const HEADING: &str = "\n## ";

fn path(page: &str) -> String {
    format!("{}/docs/{page}", env!("CARGO_MANIFEST_DIR"))
}

fn identifier(reference: &Reference) -> String {
    serde_json::from_value(serde_json::json!(reference.id)).unwrap()
}

fn summary(Reference { id, page, .. }: &Reference) -> String {
    let mut meaning = id.entry().meaning.to_owned();
    if !meaning.starts_with("etcd") {
        meaning[..1].make_ascii_uppercase();
    }
    let text = fs::read_to_string(path(page)).unwrap();
    let title = text.lines().next().unwrap().trim_start_matches("# ");
    let link = page.strip_prefix("reference/").map_or_else(|| format!("../{page}"), str::to_owned);
    format!("{meaning}. {} See [{title}]({link}).", id.entry().repair)
}

/// Returns the name of a section, and the text that follows its summary.
fn split_section(section: &str) -> (&str, &str) {
    let (name, body) = section.split_once("\n\n").expect("a summary follows each heading");
    (name, body.split_once('\n').map_or("", |(_, notes)| notes))
}

#[test]
fn generated_page_is_current() {
    let current = fs::read_to_string(path("reference/causes.md")).unwrap();
    let mut parts = current.split(HEADING);
    let mut sections = vec![parts.next().unwrap().to_owned()];
    let mut notes = BTreeMap::new();
    for (name, text) in parts.map(split_section) {
        assert!(notes.insert(name, text).is_none(), "the page has two sections named {name}");
    }
    let mut unquoted = Vec::<&str>::new();
    for reference in CauseId::REFERENCE {
        let name = identifier(reference);
        let notes = notes.remove(name.as_str()).unwrap_or_default();
        unquoted.extend(reference.exits.iter().filter(|exit| !notes.contains(**exit)));
        sections.push(format!("{name}\n\n{}\n{notes}", summary(reference)));
    }
    assert!(notes.is_empty(), "the catalog lacks these sections: {:?}", notes.keys());
    let page = sections.join(HEADING);
    if std::env::var_os("UPDATE").is_some() {
        fs::write(path("reference/causes.md"), &page).unwrap();
    } else {
        assert!(current == page, "run `UPDATE=1 cargo test generated`");
    }
    assert!(unquoted.is_empty(), "quote these errors under their causes: {unquoted:?}");
}

/// A test expects a cause if its identifier starts a string, or a row of a table of messages.
#[test]
fn each_cause_is_expected_by_a_test() {
    let mut tests = ["src/doctor/cluster/tests", "tests/it/server_log"].map(sources).concat();
    let commands = ["tests/it/recovery", "tests/it/cli"].map(sources).concat();
    let is_about_doctor = |path: &str| path.contains("/doctor") || path.contains("/diagnose");
    tests.extend(commands.into_iter().filter(|(path, _)| is_about_doctor(&path.to_string_lossy())));
    let starts = tests.iter().flat_map(|(_, text)| text.split(['"', '\n']));
    let words: BTreeSet<_> = starts.filter_map(|text| text.split(' ').next()).collect();
    let mut untested: Vec<_> = CauseId::REFERENCE.iter().map(identifier).collect();
    untested.retain(|name| !words.contains(name.as_str()));
    assert!(untested.is_empty(), "add a test that produces each of these causes: {untested:?}");
}
