//! Checks that each cause has a test, and generates its heading and summary in `docs/reference/causes.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use source::{CauseId, Reference};

#[path = "../../../src/base/causes/mod.rs"]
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
    let (file, section) = page.split_once('#').unwrap_or((page, ""));
    let text = fs::read_to_string(path(file)).unwrap();
    let mut headings = text.lines().filter(|line| line.starts_with('#'));
    let heading = headings.find(|it| section.is_empty() || super::guides::anchor(it) == section);
    let heading = heading.unwrap_or_else(|| panic!("{page} does not exist"));
    let title = heading.trim_start_matches(['#', ' ']);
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

/// The snapshots of what the checks report. Each line starts with an identifier from a real report.
const PRODUCED: [&str; 4] = [
    "src/doctor/cluster/tests/snapshots/etcdkit__doctor__cluster__tests__causes__causes.snap",
    "tests/it/recovery/doctor/snapshots/it__recovery__doctor__causes__causes.snap",
    "tests/it/server_log/snapshots/it__server_log__causes__causes.snap",
    "tests/it/server_log/snapshots/it__server_log__messages__causes.snap",
];

#[test]
fn each_cause_is_expected_by_a_test() {
    let read = |file| fs::read_to_string(format!("{}/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let text = PRODUCED.map(read).concat();
    let produced: BTreeSet<_> =
        text.lines().filter_map(|line| Some(line.split_once(": ")?.0)).collect();
    let mut missing: Vec<_> = CauseId::REFERENCE.iter().map(identifier).collect();
    missing.retain(|name| !produced.contains(name.as_str()));
    assert!(missing.is_empty(), "no check produces {missing:?} in the tests of {PRODUCED:#?}");
}
