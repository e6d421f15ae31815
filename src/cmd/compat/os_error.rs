//! Operating system errors as Go prints them.

use std::io;

use crate::base::os::error::strip_error_number;

/// Formats `error` as Go does: in lower case, and without the error number.
pub(crate) fn go_error(error: &io::Error) -> String {
    let text = error.to_string();
    let text = strip_error_number(&text).unwrap_or(&text);
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_lowercase().chain(letters).collect())
}
