//! The text of an operating system error.

/// Removes Rust's `(os error 2)` from the text of an I/O error. Returns `None` if it has none.
pub(crate) fn strip_error_number(text: &str) -> Option<&str> {
    text.split_once(" (os error").map(|(message, _)| message)
}
