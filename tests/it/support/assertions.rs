//! Assertions on the text that a command prints.

/// Asserts that `text` contains `part`, after each run of whitespace becomes one space.
#[track_caller]
pub(crate) fn assert_has(text: &str, part: &str) {
    let unwrapped = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(unwrapped.contains(part), "{part:?} is missing from\n{text}");
}
