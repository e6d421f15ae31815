//! The shell syntax in suggested commands and in environment files: quotes, words and assignments.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

/// Matches a line of an environment file.
///
/// It captures `export`, the name, the value and a comment. A quoted value can span lines.
pub(crate) static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(
        r#"(?m)^[ \t]*(export[ \t]+)?([A-Za-z_][A-Za-z0-9_]*)[ \t]*=((?:[ \t]*"(?:[^"\\]|\\(?s:.))*"|[ \t]*'[^']*')?(?:\\\n|[^\\\n]|\\.)*?)([ \t]+#.*)?$"#,
    )
    .expect("the pattern is valid")
});

/// Splits at spaces outside quotes, and removes the quotes and backslashes.
///
/// It also reads systemd's values, in which `#` starts no comment. A shell's lexer would drop those words.
pub(crate) fn split(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut quote = None;
    let mut chars = text.chars();
    while let Some(next) = chars.next() {
        match (next, quote) {
            ('\\', None | Some('"')) => {
                if let Some(escaped) = chars.next().filter(|it| *it != '\n') {
                    word.get_or_insert_default().push(escaped);
                }
            }
            ('"' | '\'', None) => {
                quote = Some(next);
                // Empty quotes are a word too.
                word.get_or_insert_default();
            }
            (_, Some(opening)) if next == opening => quote = None,
            (_, None) if next.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(next),
        }
    }
    words.extend(word);
    words
}

/// Quotes one word for a POSIX shell. Member names and URLs can come from untrusted files.
pub(crate) fn quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-+=:,./@%".contains(c);
    // zsh replaces `=NAME` with the path of a command, in an assignment also after a colon.
    let expands_in_zsh = word.starts_with('=') || word.contains(":=");
    if !word.is_empty() && !expands_in_zsh && word.chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// Quotes a path, and keeps a leading dash from being read as a flag.
pub(crate) fn quote_path(path: &Path) -> String {
    let text = path.to_string_lossy();
    if text.starts_with('-') && text != "-" { quote(&format!("./{text}")) } else { quote(&text) }
}
