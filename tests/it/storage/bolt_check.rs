//! Tests of the findings that the bbolt structure check reports for each kind of damage.

use etcdkit::bolt::check::{Problem, Report, check};
use etcdkit::bolt::{Fault, Pgid};
use etcdkit::testing::disk::MemoryImage;

use crate::support::bolt_builder::{self, Builder, Content, PAGE};
use crate::support::fixtures::bolt_fixture;

fn checked(content: Vec<u8>) -> Report {
    check(&MemoryImage { name: "db".into(), content }).unwrap()
}

/// Returns one line per finding.
fn finding_lines(content: Vec<u8>) -> Vec<String> {
    checked(content).findings.iter().map(ToString::to_string).collect()
}

/// Builds a file with root page 8, an inline bucket `a`, and a bucket `key` with branch page 7 and
/// leaf pages 2 to 6.
fn small_file() -> Vec<u8> {
    let content: Content = [
        (b"a".to_vec(), [(b"x".to_vec(), b"y".to_vec())].into()),
        (b"key".to_vec(), (10..20u8).map(|n| (vec![b'k', n], vec![n; 5])).collect()),
    ]
    .into();
    let mut builder = Builder::new();
    let mut rows = std::collections::BTreeMap::new();
    let keys: Vec<_> = content[&b"key"[..]].iter().collect();
    let mut branch = Vec::new();
    for pair in keys.chunks(2) {
        let leaf: Vec<_> = pair.iter().map(|(k, v)| (0, &k[..], &v[..])).collect();
        branch.push((builder.page(true, &leaf), pair[0].0.clone()));
    }
    let branch: Vec<_> = branch.iter().map(|(id, key)| (*id, &key[..], &b""[..])).collect();
    let branch = builder.page(false, &branch);
    let mut value = branch.to_le_bytes().to_vec();
    value.extend([0; 8]);
    rows.insert(b"key".to_vec(), (1u64, value));
    let inline = [
        &[0u8; 24][..],
        &[2, 0, 1, 0, 0, 0, 0, 0],
        &[0, 0, 0, 0, 16, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0],
        b"xy",
    ];
    rows.insert(b"a".to_vec(), (1, inline.concat()));
    let root = builder.tree(&rows, 9);
    assert_eq!((branch, root, builder.hwm()), (7, 8, 9));
    builder.meta(0, root, u64::MAX, 9);
    builder.meta(1, root, u64::MAX, 9);
    builder.pages
}

/// Rewrites both meta pages with this freelist page and high-water mark.
fn write_metas(content: &mut [u8], freelist: u64, hwm: u64) {
    for txid in [0, 1] {
        let at = usize::try_from(txid).unwrap() * PAGE;
        content[at..at + PAGE].copy_from_slice(&bolt_builder::meta(txid, 8, freelist, hwm));
    }
}

const fn at(page: usize, byte: usize) -> usize {
    page * PAGE + byte
}

#[test]
fn valid_file_has_no_findings() {
    let report = checked(small_file());
    assert_eq!(report.findings, []);
    assert_eq!((report.in_use, report.hwm, report.present), (9, 9, 9));
    let report = checked(std::fs::read(bolt_fixture("compacted-3.6.14.snapshot.db")).unwrap());
    assert_eq!(report.findings, []);
}

#[test]
fn each_kind_of_damage_is_reported_with_its_position() {
    type Damage = fn(&mut Vec<u8>);
    let cases: [(Damage, &[&str]); 19] = [
        // Lower the branch key of page 3 to "k\x0b", which is the last key of page 2.
        (
            |f| {
                let key = f[at(7, 0)..at(8, 0)].windows(2).position(|key| key == b"k\x0c").unwrap();
                f[at(7, key + 1)] = 11;
            },
            &[
                "page 2 (bucket key, path 8>7>2): byte 1056: element 1: wrong order: expected a \
                 key below \"k\\x0b\", the upper bound from the parent page, found \"k\\x0b\"",
                "page 3 (bucket key, path 7>3): byte 1584: element 0: expected the first key to be \
                 \"k\\x0b\", as in the parent page, found \"k\\x0c\": the keys between them are \
                 missing",
            ],
        ),
        (
            |f| f[at(3, 0)] = 77,
            &["page 3 (bucket key, path 7>3): byte 1536: expected page 3, found page 77"],
        ),
        (
            |f| f[at(3, 0)..at(4, 0)].fill(0),
            &["page 3 (bucket key, path 7>3): byte 1536: expected page 3, found page 0"],
        ),
        (
            |f| f[at(3, 8)] = 6,
            &["page 3 (bucket key, path 7>3): byte 1544: expected page flags 0x01, 0x02, 0x04 or \
                 0x10, found flags 0x06"],
        ),
        (
            |f| f[at(3, 8)] = 4,
            &["page 3 (bucket key, path 7>3): byte 1544: expected a branch or leaf page, found a \
                 meta page"],
        ),
        (
            |f| f[at(3, 11)] = 0xff,
            &["page 3 (bucket key, path 7>3): byte 1546: expected at most 31 elements, found a \
                 count of 65282"],
        ),
        (
            |f| f[at(3, 12)] = 200,
            &["page 3 (bucket key, path 7>3): byte 1548: expected a page that ends below the \
                 high-water mark 9, found an overflow of 200 pages"],
        ),
        (
            |f| f[at(3, 16 + 7)] = 0x40,
            &["page 3 (bucket key, path 7>3): byte 1552: element 0: expected element 0 to fit in \
                 the remaining 496 bytes of the page, found pos 1073741856, ksize 2, vsize 5"],
        ),
        (|f| f[at(3, 16 + 16 + 12)] = 9, &[]),
        (
            |f| f[at(3, 16 + 12)] = 4,
            &["page 3 (bucket key, path 7>3): byte 1568: element 1: expected the key at byte \
                 1590, directly after the previous data, found it at byte 1591"],
        ),
        (
            |f| f[at(3, 16 + 32 + 1)] = 14,
            &[
                "page 3 (bucket key, path 7>3): byte 1584: element 0: expected the first key to be \
                 \"k\\x0c\", as in the parent page, found \"k\\x0e\": the keys between them are \
                 missing",
                "page 3 (bucket key, path 7>3): byte 1591: element 1: wrong order: expected a key \
                 above \"k\\x0e\", found \"k\\r\"",
            ],
        ),
        (
            |f| f[at(3, 16 + 32 + 1)] = 13,
            &[
                "page 3 (bucket key, path 7>3): byte 1584: element 0: expected the first key to be \
                 \"k\\x0c\", as in the parent page, found \"k\\r\": the keys between them are \
                 missing",
                "page 3 (bucket key, path 7>3): byte 1591: element 1: duplicate key \"k\\r\"",
            ],
        ),
        (
            |f| f[at(3, 16 + 32 + 1)] = 5,
            &["page 3 (bucket key, path 7>3): byte 1584: element 0: wrong order: expected a key \
                 of at least \"k\\x0c\", the lower bound from the parent page, found \"k\\x05\""],
        ),
        (
            |f| f[at(3, 16 + 32 + 8)] = 80,
            &["page 3 (bucket key, path 7>3): byte 1568: element 1: wrong order: expected a key \
                 below \"k\\x0e\", the upper bound from the parent page, found \"kP\""],
        ),
        (
            |f| f[at(3, 16)] = 4,
            &["page 3 (bucket key, path 7>3): byte 1552: element 0: expected flags 0, or 1 for a \
                 bucket, found 0x4"],
        ),
        (
            |f| f[at(7, 16 + 16 + 9)] = 4,
            &["page 7 (bucket key, path 7): byte 3624: element 1: expected a reference to a page \
                 below the high-water mark 9, found page 1027"],
        ),
        (
            |f| f[at(7, 16 + 16 + 8)] = 7,
            &["page 7 (bucket key, path 7): byte 3624: element 1: the tree has a cycle: expected \
                 a child page, found ancestor page 7"],
        ),
        (
            |f| f[at(7, 16 + 16 + 8)] = 2,
            &["page 7 (bucket key, path 7): byte 3624: element 1: page 2 is reachable twice"],
        ),
        (
            |f| f[at(7, 16 + 16 + 8)] = 1,
            &["page 7 (bucket key, path 7): byte 3624: element 1: expected a reference to a page \
                 of the tree, found meta page 1"],
        ),
    ];
    for (number, (damage, want)) in cases.into_iter().enumerate() {
        let mut file = small_file();
        damage(&mut file);
        let got: Vec<_> = finding_lines(file);
        let want: Vec<_> = want
            .iter()
            .map(|line| {
                line.replace("key, path 7)", "key, path 8>7)").replace("path 7>3", "path 8>7>3")
            })
            .collect();
        assert_eq!(got, want, "case {number}");
    }
}

#[test]
fn findings_are_listed_in_key_order() {
    let mut file = small_file();
    file[at(2, 0)] = 50;
    file[at(5, 0)] = 51;
    file[at(6, 8)] = 0;
    let pages: Vec<_> = checked(file).findings.iter().map(|finding| finding.page).collect();
    assert_eq!(pages, [Some(Pgid(2)), Some(Pgid(5)), Some(Pgid(6))]);
}

#[test]
fn inline_bucket_is_checked() {
    let mut file = small_file();
    let root = at(8, 0);
    let value = file[root..].windows(2).position(|two| two == b"xy").unwrap();
    file[root + value - 4] = 60;
    let lines = finding_lines(file);
    assert_eq!(lines.len(), 1);
    assert!(
        lines[0].starts_with(
            "page 8 (bucket a, inline): byte 4177: element 0: expected element 0 to fit in"
        ),
        "{lines:?}"
    );
}

#[test]
fn high_water_mark_is_checked_against_the_file_and_the_tree() {
    let mut file = small_file();
    file.truncate(at(6, 100));
    let lines = finding_lines(file);
    assert_eq!(
        lines[0],
        "the file ends before the high-water mark: expected 4608 bytes, found 3172: 3 pages \
         missing, 6 to 8, at least 1 of them in use: 8"
    );
    let mut file = small_file();
    write_metas(&mut file, u64::MAX, 20);
    assert_eq!(
        finding_lines(file),
        ["the file ends before the high-water mark: expected 10240 bytes, found 4608: 11 pages \
          missing, 9 to 19, all of them free"]
    );
    let mut file = small_file();
    write_metas(&mut file, u64::MAX, 8);
    let lines = finding_lines(file);
    assert!(
        lines[0]
            .ends_with("expected a high-water mark above every page in use, found 8, below page 8"),
        "{lines:?}"
    );
    assert!(
        lines[1].contains(
            "byte 544: expected a reference to a page below the high-water mark 8, found page 8"
        ),
        "{lines:?}"
    );
    // With 2^40 pages, the check only finishes if the file length bounds its work.
    for freelist in [u64::MAX, 2, 5] {
        let mut file = small_file();
        write_metas(&mut file, freelist, 1 << 40);
        assert!(matches!(checked(file).findings[0].wrong, Problem::Short { .. }));
    }
}

#[test]
fn freelist_is_checked_against_the_tree() {
    let list = |ids: &[u64], hwm: u64| {
        let mut file = small_file();
        let mut page = 9u64.to_le_bytes().to_vec();
        page.extend([0x10, 0, u8::try_from(ids.len()).unwrap(), 0, 0, 0, 0, 0]);
        page.extend(ids.iter().flat_map(|id| id.to_le_bytes()));
        page.resize(PAGE, 0);
        file.extend(page);
        file.resize(usize::try_from(hwm).unwrap() * PAGE, 0);
        write_metas(&mut file, 9, hwm);
        finding_lines(file)
    };
    assert_eq!(list(&[], 10), <[String; 0]>::default());
    assert_eq!(list(&[10, 11], 12), <[String; 0]>::default());
    assert_eq!(
        list(&[4], 10),
        ["page 9: byte 4624: element 0: the freelist has page 4, which is in use"]
    );
    assert_eq!(
        list(&[10, 10], 11),
        ["page 9: byte 4632: element 1: the freelist has page 10 twice"]
    );
    assert_eq!(
        list(&[10, 900], 12),
        [
            "page 9: byte 4632: element 1: the freelist at byte 4608: expected a page from 2 to \
             the high-water mark 12, found page 900",
            "page 11: byte 5632: page 11 is neither reachable nor in the freelist",
        ]
    );
    assert_eq!(
        list(&[], 13),
        ["page 10: byte 5120: pages 10 to 12 are neither reachable nor in the freelist"]
    );
    let mut file = small_file();
    write_metas(&mut file, 4, 9);
    assert_eq!(
        finding_lines(file),
        ["page 4: byte 2056: invalid freelist page: expected a freelist page, found a leaf page"]
    );
}

#[test]
fn damaged_meta_pages_are_reported() {
    let mut file = small_file();
    file[..PAGE].fill(0);
    assert_eq!(
        finding_lines(file),
        ["page 0: byte 16: invalid meta page (bytes 0 to 512): expected magic 0xed0cdaed, found \
             0x00000000"]
    );
    let mut file = small_file();
    file[at(1, 75)] ^= 1;
    assert!(
        matches!(checked(file).findings[..], [ref one] if matches!(one.wrong, Problem::Meta { .. })
            && one.byte == Some(PAGE as u64 + 75))
    );
    let mut file = small_file();
    file[..2 * PAGE].fill(0);
    assert!(
        finding_lines(file)[2]
            .contains("both meta pages are invalid: the database cannot be opened"),
    );
    assert_eq!(
        finding_lines(Vec::new()),
        ["expected a bbolt database, found an empty file: no meta page"]
    );
    let mut file = small_file();
    file[at(1, 0)] = 3;
    assert_eq!(
        finding_lines(file),
        ["page 1: byte 512: the meta page has an invalid header: id 3, flags 0x04"]
    );
}

#[test]
fn excessive_depth_is_reported() {
    let mut builder = Builder::new();
    for page in 2..2000 {
        builder.page(false, &[(page + 1, b"a", b"")]);
    }
    builder.meta(0, 2, u64::MAX, 2000);
    let report = checked(builder.pages);
    assert!(report.findings.iter().any(|finding| finding.wrong == Problem::Page(Fault::Depth)));
}

fn check_damaged_copies(step: usize) {
    let intact = small_file();
    for at in (0..intact.len()).step_by(step) {
        for mask in [0x01, 0x10, 0xff] {
            let mut file = intact.clone();
            file[at] ^= mask;
            // There may be no finding, because values and unused bytes are not part of the
            // structure.
            let report = checked(file);
            assert!(report.findings.len() <= 64, "{:?}", report.findings);
        }
    }
    for length in (0..intact.len()).step_by(step.max(16)) {
        assert!(!checked(intact[..length].to_vec()).findings.is_empty(), "cut at {length}");
    }
}

#[test]
fn sampled_damage_yields_bounded_findings() {
    check_damaged_copies(7);
}

#[test]
#[ignore = "takes minutes"]
fn manual_long_every_damaged_byte_yields_bounded_findings() {
    check_damaged_copies(1);
}

#[test]
fn change_to_any_page_header_or_element_is_found() {
    let intact = small_file();
    for page in 2..9usize {
        let count = usize::from(intact[at(page, 10)]);
        for byte in 0..16 + 16 * count {
            // Two changes leave a valid file: a longer last value extends into unused space, and a
            // root page with a count of 0 has no buckets.
            let last = page != 7 && byte >= 16 * count + 12 || (page, byte) == (8, 10);
            let mut file = intact.clone();
            file[at(page, byte)] ^= 0x02;
            let found = checked(file).findings;
            assert!(last || !found.is_empty(), "page {page} byte {byte}");
        }
    }
}
