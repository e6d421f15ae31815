//! Checks that the subjects in `tests/it` share code only through `support`.

use std::path::Path;

use crate::support::files::files;

/// Returns the top-level modules that `source` names in paths from the crate root.
///
/// `depth` is the number of `super` segments that lead from the file's module to the root. A group
/// or a glob directly after the root is returned as an empty name.
fn top_level_modules(source: &str, depth: usize) -> Vec<&str> {
    let roots = ["crate::".to_owned(), "super::".repeat(depth)];
    let mut modules = Vec::new();
    for line in source.lines() {
        let code = line.split("//").next().unwrap();
        for root in &roots {
            for (at, _) in code.match_indices(root.as_str()) {
                let is_in_string = code[..at].replace("\\\"", "").matches('"').count() % 2 == 1;
                if !is_in_string {
                    let path = &code[at + root.len()..];
                    modules.extend(path.split(|c: char| !c.is_alphanumeric() && c != '_').next());
                }
            }
        }
    }
    modules
}

#[test]
fn subjects_share_code_only_through_support() {
    let sample = "use crate::a::b;\nsuper::super::c::d(\"crate::e\", super::f); // crate::g";
    assert_eq!(top_level_modules(sample, 2), ["a", "c"]);

    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it");
    let mut violations = Vec::new();
    for (path, bytes) in files(&root) {
        let path = path.strip_prefix(&root).unwrap();
        if path.extension().is_none_or(|extension| extension != "rs") {
            continue;
        }
        let subject = path.iter().next().unwrap();
        let depth = path.iter().count() - usize::from(path.ends_with("mod.rs"));
        for module in top_level_modules(str::from_utf8(&bytes).unwrap(), depth) {
            if module != "support" && module != subject {
                violations.push(format!("{} uses `{module}`", path.display()));
            }
        }
    }
    assert!(violations.is_empty(), "move shared code to tests/it/support: {violations:#?}");
}
