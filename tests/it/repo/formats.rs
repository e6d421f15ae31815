//! Checks the hexdumps in docs/reference/formats against the fixtures that they name.

use std::path::Path;

/// Checks the dumps of one page. A dump is a line that names a fixture, followed by lines with an
/// offset, hex bytes and a description.
fn check(page: &str) -> usize {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(root.join("docs/reference/formats").join(page)).unwrap();
    let (mut fixture, mut compared) = (None, 0);
    for line in text.lines() {
        if line.starts_with("```") {
            fixture = None;
        } else if let Ok(bytes) = std::fs::read(root.join("tests/fixtures").join(line.trim()))
            && !line.is_empty()
        {
            fixture = Some(bytes);
        } else if let Some(bytes) = &fixture {
            let (offset, rest) = line.split_once("  ").unwrap();
            let hex = rest.split("  ").next().unwrap().replace(' ', "");
            let offset = usize::from_str_radix(offset, 16).unwrap();
            let found: String = bytes[offset..].iter().take(hex.len() / 2).map(hex_of).collect();
            assert_eq!(found, hex, "{page}: {line}");
            compared += hex.len() / 2;
        }
    }
    compared
}

fn hex_of(byte: &u8) -> String {
    format!("{byte:02x}")
}

#[test]
fn hexdumps_match_the_fixtures() {
    let (wal, snap) = (123 + 24, 6 + 3 + 3 + 9 + 2 + 14 + 5);
    assert_eq!(check("etcd.md"), wal + snap);
}
