//! Quotes the arguments of the commands that messages suggest.

use std::path::Path;

/// Quotes one word for a POSIX shell. Member names and URLs can come from untrusted files.
pub(crate) fn quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-+=:,./@%".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// Quotes a path, and keeps a leading dash from being read as a flag.
pub(crate) fn quote_path(path: &Path) -> String {
    let text = path.to_string_lossy();
    if text.starts_with('-') && text != "-" { quote(&format!("./{text}")) } else { quote(&text) }
}
