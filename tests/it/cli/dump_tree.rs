//! Tests of `ek-dump-db tree`, `locate` and `page --decode`.

use std::fs;
use std::path::Path;

use etcdkit::pb::mvccpb::KeyValue;
use prost::Message as _;
use serde_json::{Value, json};

use crate::support::fixtures::{fixture, read_fixture};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash;

fn dump(dir: &Path, line: &str) -> Outcome {
    sandbox::run(dir, "ek-dump-db", &Vec::from_iter(line.split(' ')))
}

fn objects(dir: &Path, line: &str) -> Vec<Value> {
    dump(dir, &format!("{line} -w ndjson")).exits(0).json_lines()
}

fn number(value: &Value) -> usize {
    usize::try_from(value.as_u64().unwrap()).unwrap()
}

/// The figures are those of `bbolt stats FILE key`.
#[test]
fn tree_agrees_with_bbolt_stats() {
    for (name, expected) in [
        ("data-3.4", [1, 3, 0, 125, 2]),
        ("data-3.5", [1, 2, 0, 91, 2]),
        ("data-3.6", [1, 18, 0, 712, 2]),
        ("data-3.7", [0, 1, 0, 61, 1]),
    ] {
        let tree = objects(&fixture(name), "tree .");
        let fields = ["branch_pages", "leaf_pages", "overflow_pages", "rows", "levels"];
        assert_eq!(fields.map(|field| number(&tree[0][field])), expected, "{name}");
        assert_eq!(tree.len(), 1 + expected[0] + expected[1]);
        let inline = dump(&fixture(name), "tree . meta").ok();
        assert!(inline.contains("stored inline in page") && !inline.contains('%'), "{inline}");
    }
}

/// Returns `GENERATION:MAIN.SUB:VERSION` for each row, after comparing it with the file's bytes.
fn located(dir: &Path, file: &str, key: &str) -> Vec<String> {
    let bytes = fs::read(dir.join(file)).unwrap();
    let describe = |row: &Value| {
        let [main, sub] = ["main", "sub"].map(|name| row[name].as_u64().unwrap());
        let mark: &[u8] = if row["tombstone"] == true { b"t" } else { b"" };
        let revision = [&main.to_be_bytes()[..], b"_", &sub.to_be_bytes(), mark].concat();
        let stored = &bytes[number(&row["offset"])..][..number(&row["length_bytes"])];
        let pair = KeyValue::decode(stored.strip_prefix(&revision[..]).unwrap()).unwrap();
        assert_eq!((&pair.key[..], &json!(pair.version)), (key.as_bytes(), &row["version"]));
        let leaf = row["pages"].as_array().unwrap().last().unwrap();
        assert_eq!(number(leaf), number(&row["offset"]) / 4096);
        format!("{}:{main}.{sub}:{}", row["generation"], pair.version)
    };
    objects(dir, &format!("locate {file} {key}"))[1..].iter().map(describe).collect()
}

#[test]
fn locate_finds_the_bytes_of_each_row() {
    for name in ["data-3.4", "data-3.5", "data-3.6", "data-3.7"] {
        let rows = objects(&fixture(name), "iterate-bucket . key --decode");
        let key = rows[rows.len() / 2]["key"].as_str().unwrap();
        let count = rows.iter().filter(|row| row["key"] == key).count();
        assert_eq!(located(&fixture(name), "member/snap/db", key).len(), count);
    }
}

#[test]
fn locate_lists_generations_and_notices_a_compaction() {
    let scratch = tempfile::tempdir().unwrap();
    let dir = scratch.path();
    bash(
        dir,
        "ekd run -- sh -ec 'ekctl put k hidden; ekctl put k hidden; ekctl del k; ekctl put k hidden
         ekctl snapshot save a.db; ekctl compaction 3 --physical; ekctl snapshot save b.db'",
    );
    let rows = ["1:2.0:1", "1:3.0:2", "1:4.0:0", "2:5.0:1"];
    assert_eq!(located(dir, "a.db", "k"), rows);
    assert_eq!(located(dir, "b.db", "k"), rows[1..]);
    let text = dump(dir, "locate a.db k").ok();
    assert!(text.contains("tombstone") && !text.contains("hidden") && !text.contains("Compaction"));
    assert!(dump(dir, "locate b.db k").ok().ends_with("revision 3 has removed earlier rows.\n"));
}

#[test]
fn a_damaged_branch_leaves_the_other_pages_readable() {
    let tree = objects(&fixture("data-3.6"), "tree .");
    let (root, first, second) = (number(&tree[1]["page"]), &tree[2], &tree[3]);
    let scratch = tempfile::tempdir().unwrap();
    for (child, error) in
        [(root, "a cycle"), (number(&first["page"]), "one reference"), (1 << 40, "high-water mark")]
    {
        let mut bytes = read_fixture("data-3.6/member/snap/db");
        // This is the child of the root's second element.
        bytes[root * 4096 + 40..][..8].copy_from_slice(&(child as u64).to_le_bytes());
        fs::write(scratch.path().join("db"), bytes).unwrap();
        let found = dump(scratch.path(), "tree db -w json").exits(1).warns(error).json_lines();
        assert_eq!(found[0]["rows"], 712 - number(&second["items"]));
        assert_eq!((&found[3]["type"], &found[4..]), (&json!("damaged"), &tree[4..]));
        let rows = dump(scratch.path(), "locate db s/05").exits(1).warns(error).stdout;
        assert!(rows.contains(&format!("{root} > {}", first["page"])), "{rows}");
    }
}

#[test]
fn short_tree_shows_a_damaged_page_and_its_lost_leaf_is_marked() {
    let scratch = tempfile::tempdir().unwrap();
    let dir = scratch.path();
    let seed: String = (0..150).map(|n| format!("k{n}: {}\n", "v".repeat(900))).collect();
    fs::write(dir.join("seed.yaml"), seed).unwrap();
    bash(dir, "ekd run -- sh -ec 'ekctl import seed.yaml; ekctl snapshot save db'");
    let tree = objects(dir, "tree db");
    let decode = format!("page db {} --decode", tree[12]["page"]);
    assert!(dump(dir, &decode).ok().contains("Bucket:     key\n"));
    let mut bytes = fs::read(dir.join("db")).unwrap();
    // The snapshot's hash would not match any more.
    bytes.truncate(bytes.len() - 32);
    // This is the child of the root's eleventh element.
    bytes[number(&tree[1]["page"]) * number(&tree[1]["size_bytes"]) + 184..][..4].fill(0xff);
    fs::write(dir.join("db"), bytes).unwrap();
    let text = dump(dir, "tree db").exits(1).stdout;
    let rows: Vec<_> = text.lines().filter(|row| row.starts_with('├')).collect();
    assert!(rows[2].contains("(8 more)") && rows[3].contains("damaged"), "{text}");
    assert!(rows[4].contains(&format!("({} more)", number(&tree[1]["items"]) - 12)), "{text}");
    assert!(dump(dir, &decode).ok().contains("key (freed or unreachable page)\n"));
}

#[test]
fn page_decodes_rows_as_iterate_bucket_does() {
    let dir = fixture("db");
    let text = dump(&dir, "page auth-3.7.1.db --all --decode").ok();
    let ndjson = dump(&dir, "page auth-3.7.1.db --all --decode -w ndjson").ok();
    for bucket in ["key", "meta", "members", "authUsers", "authRoles"] {
        for (pages, format) in [(&text, "text"), (&ndjson, "ndjson")] {
            let rows =
                dump(&dir, &format!("iterate-bucket auth-3.7.1.db {bucket} --decode -w {format}"))
                    .ok();
            assert!(!rows.is_empty() && rows.lines().all(|row| pages.contains(row)), "{rows}");
        }
    }
}
