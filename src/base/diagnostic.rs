//! The text of an error or a warning, with the steps that a user can take.

use std::borrow::Cow;
use std::fmt::{self, Display};

/// A message and its hints. `Display` prints each hint and each note on its own line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Diagnostic {
    pub(crate) text: String,
    pub(crate) hints: Vec<String>,
    /// Background that is not a step to take.
    notes: Vec<String>,
}

impl Diagnostic {
    pub(crate) fn new(text: impl Display) -> Self {
        text.to_string().into()
    }

    pub(crate) fn warning(text: impl Display) -> Self {
        format!("warning: {text}").into()
    }

    /// A hint that follows a command's output instead of a message.
    pub(crate) fn lone_hint(hint: impl Display) -> Self {
        format!("hint: {hint}").into()
    }

    /// A note that does not belong to another message.
    pub(crate) fn lone_note(note: impl Display) -> Self {
        format!("note: {note}").into()
    }

    pub(crate) fn hint(self, hint: impl Display) -> Self {
        self.hints([hint])
    }

    pub(crate) fn hints(mut self, hints: impl IntoIterator<Item: Display>) -> Self {
        self.hints.extend(hints.into_iter().map(|hint| hint.to_string()));
        self
    }

    pub(crate) fn note(mut self, note: impl Display) -> Self {
        self.notes.push(note.to_string());
        self
    }

    /// Appends the text of `other` on a new line, and adds its hints and notes.
    pub(crate) fn join(mut self, other: Self) -> Self {
        self.text = format!("{}\n{}", self.text, other.text);
        self.notes.extend(other.notes);
        self.hints(other.hints)
    }

    /// Returns the hints and notes as one line, for a log field or a table cell.
    pub(crate) fn advice(&self) -> Option<String> {
        let lines = [&self.hints[..], &self.notes[..]].concat();
        (!lines.is_empty()).then(|| lines.join("; "))
    }

    /// Returns the text, followed by the advice in parentheses.
    pub(crate) fn to_line(&self) -> String {
        match self.advice() {
            Some(advice) => format!("{} ({advice})", self.text),
            None => self.text.clone(),
        }
    }

    /// Returns the text and the notes as one line, for a report that gives its own advice.
    pub(crate) fn reason(&self) -> String {
        let lines = self.text.lines().chain(self.notes.iter().map(String::as_str));
        lines.fold(String::new(), |all, line| match all.chars().last() {
            None => line.trim().to_owned(),
            Some(':') => format!("{all} {}", line.trim()),
            Some(_) => format!("{all}; {}", line.trim()),
        })
    }

    /// Rewrites the text, and keeps the hints.
    pub(crate) fn map_text(self, map: impl FnOnce(&str) -> String) -> Self {
        Self { text: map(&self.text), ..self }
    }

    /// Rewrites the text and every line after it.
    pub(crate) fn map_lines(mut self, map: impl Fn(&str) -> String) -> Self {
        for line in [&mut self.text].into_iter().chain(&mut self.hints).chain(&mut self.notes) {
            *line = map(line);
        }
        self
    }
}

impl Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)?;
        self.hints.iter().try_for_each(|hint| write!(f, "\nhint: {hint}"))?;
        self.notes.iter().try_for_each(|note| write!(f, "\nnote: {note}"))
    }
}

impl std::error::Error for Diagnostic {}

impl From<String> for Diagnostic {
    fn from(text: String) -> Self {
        Self { text, ..Self::default() }
    }
}

impl From<&str> for Diagnostic {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<Cow<'_, str>> for Diagnostic {
    fn from(text: Cow<'_, str>) -> Self {
        text.into_owned().into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joined_messages_keep_all_hints_after_the_text() {
        let first = Diagnostic::new("a").hint("one").note("background");
        let joined = first.join(Diagnostic::new("b").hint("two"));
        assert_eq!(joined.to_string(), "a\nb\nhint: one\nhint: two\nnote: background");
    }

    #[test]
    fn reason_is_one_line_without_the_hints() {
        let error = Diagnostic::new("all failed:\n  a\n  b").hint("one").note("two");
        assert_eq!(error.reason(), "all failed: a; b; two");
    }

    #[test]
    fn one_line_form_keeps_the_advice() {
        assert_eq!(Diagnostic::new("a").to_line(), "a");
        assert_eq!(Diagnostic::new("a").hint("one").note("two").to_line(), "a (one; two)");
    }
}
