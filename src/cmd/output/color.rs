//! The palette, and the rules that turn color on.
//!
//! ```text
//! writeln!(out, "{}: {name}", Color::Failure.paint("damaged"))
//! ```
//!
//! [`Output`](super::Output) escapes every control character on a terminal, so painted text cannot
//! hold escape sequences. It holds markers instead, which `Output` and [`stderr`](super::stderr)
//! replace. A marker starts with a random token that is never printed, so stored bytes cannot
//! imitate one. Paint only text for those two writers, and [`strip`] it before you measure it.

use std::ffi::OsString;
use std::fmt::{self, Display};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, IsTerminal};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use anstream::AutoStream;
use anstyle::{AnsiColor, Style};
use clap::{ColorChoice, ValueEnum};

use crate::cmd::config;

static ON_STDOUT: AtomicBool = AtomicBool::new(false);
static ON_STDERR: AtomicBool = AtomicBool::new(false);
/// A marker is this token and one digit, which is an index into [`Color::ALL`].
static TOKEN: LazyLock<String> =
    LazyLock::new(|| format!("%{:016x}", RandomState::new().hash_one(0)));

/// The meaning of a piece of text. Only the terminal's basic colors are used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Color {
    #[default]
    Plain,
    /// A failure or a removal.
    Failure,
    /// A warning or a change.
    Warning,
    /// A success or an addition.
    Success,
    Heading,
    /// A key, a prefix, or a name that the user can type.
    Name,
    /// Background, such as the number of skipped lines.
    Faint,
    /// The text that a search found.
    Match,
}

impl Color {
    const ALL: [Self; 8] = [
        Self::Plain,
        Self::Failure,
        Self::Warning,
        Self::Success,
        Self::Heading,
        Self::Name,
        Self::Faint,
        Self::Match,
    ];

    pub(super) fn style(self) -> Style {
        match self {
            Self::Plain => Style::new(),
            Self::Failure => AnsiColor::Red.on_default(),
            Self::Warning => AnsiColor::Yellow.on_default(),
            Self::Success => AnsiColor::Green.on_default(),
            Self::Heading => Style::new().bold(),
            Self::Name => AnsiColor::Cyan.on_default(),
            Self::Faint => Style::new().dimmed(),
            Self::Match => AnsiColor::Red.on_default().bold(),
        }
    }

    /// Colors `text` if stdout has color. Padding such as `{:<8}` applies to the text. Colors do not nest.
    pub(crate) fn paint<T: Display>(self, text: T) -> Painted<T> {
        Painted { color: if is_enabled() { self } else { Self::Plain }, text }
    }

    fn marker(self) -> String {
        format!("{}{}", *TOKEN, self as u8)
    }
}

/// The result of [`Color::paint`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct Painted<T> {
    color: Color,
    text: T,
}

impl<T: Display> Display for Painted<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.color == Color::Plain {
            return self.text.fmt(f);
        }
        // A marker must reach the writer in one piece.
        f.write_str(&self.color.marker())?;
        self.text.fmt(f)?;
        f.write_str(&Color::Plain.marker())
    }
}

/// Turns color on or off for both streams. Compatibility mode never calls this.
pub(crate) fn choose(choice: ColorChoice) {
    // Never color a pipe or a dumb terminal automatically. anstream alone would do so if
    // CLICOLOR_FORCE or CI is set.
    let is_dumb = config::variable("TERM").is_some_and(|name| name == "dumb");
    let decide = |is_terminal: bool, detected| match choice {
        ColorChoice::Auto => is_terminal && !is_dumb && detected != anstream::ColorChoice::Never,
        _ => choice == ColorChoice::Always,
    };
    let (stdout, stderr) = (io::stdout(), io::stderr());
    ON_STDOUT.store(decide(stdout.is_terminal(), AutoStream::choice(&stdout)), Relaxed);
    ON_STDERR.store(decide(stderr.is_terminal(), AutoStream::choice(&stderr)), Relaxed);
}

/// Finds the last `--color` of an unparsed command line, because help and usage errors need it too.
pub(crate) fn find_flag(words: &[OsString]) -> Option<ColorChoice> {
    let end = words.iter().position(|word| word == "--").unwrap_or(words.len());
    (0..end).rev().find_map(|at| {
        let value = match words[at].to_str()? {
            "--color" => words.get(at + 1)?.to_str()?,
            word => word.strip_prefix("--color=")?,
        };
        ValueEnum::from_str(value, false).ok()
    })
}

/// Returns whether stdout has color. Otherwise, no text has markers.
pub(crate) fn is_enabled() -> bool {
    ON_STDOUT.load(Relaxed)
}

pub(super) fn is_enabled_on_stderr() -> bool {
    ON_STDERR.load(Relaxed)
}

/// Returns the bytes before the first marker, its color, and the bytes after it.
pub(super) fn split_at_marker(bytes: &[u8]) -> Option<(&[u8], Color, &[u8])> {
    if !is_enabled() {
        return None;
    }
    let at = memchr::memmem::find(bytes, TOKEN.as_bytes())?;
    let (digit, rest) = bytes[at + TOKEN.len()..].split_first()?;
    Some((&bytes[..at], *Color::ALL.get(usize::from(digit.checked_sub(b'0')?))?, rest))
}

/// Returns the first color of `text`, and the text without markers.
pub(crate) fn strip(mut text: &str) -> (Color, String) {
    let mut first = None;
    let mut plain = String::new();
    while let Some((before, color, after)) = split_at_marker(text.as_bytes()) {
        first.get_or_insert(color);
        plain.push_str(&text[..before.len()]);
        text = &text[text.len() - after.len()..];
    }
    (first.unwrap_or_default(), plain + text)
}

/// Splits a label such as `hint:` from the start of a line on stderr.
pub(super) fn split_label(line: &[u8]) -> Option<(Color, &'static str, &[u8])> {
    const LABELS: [(Color, &str); 5] = [
        (Color::Failure, "Error:"),
        (Color::Warning, "Warning:"),
        (Color::Warning, "warning:"),
        (Color::Name, "hint:"),
        (Color::Heading, "note:"),
    ];
    LABELS
        .into_iter()
        .find_map(|(color, label)| Some((color, label, line.strip_prefix(label.as_bytes())?)))
}

/// Paints the headings of a help page, and the names in its lists of commands and flags.
pub(crate) fn paint_help(page: &str) -> String {
    let mut painted = String::new();
    let mut starts_paragraph = true;
    for line in page.split_inclusive('\n') {
        painted += &paint_help_line(line, starts_paragraph);
        starts_paragraph = line.trim().is_empty();
    }
    painted
}

fn paint_help_line(line: &str, starts_paragraph: bool) -> String {
    /// The description of a flag continues at a deeper indentation.
    const MAX_NAME_INDENT: usize = 6;
    let text = line.trim();
    let indent = line.len() - line.trim_start().len();
    let is_heading = starts_paragraph && text.ends_with(':');
    let (color, name) = match (indent, text.split_once("  ")) {
        (0, _) if text.starts_with("Usage:") => (Color::Heading, "Usage:"),
        (0, _) if is_heading => (Color::Heading, text),
        (1..=MAX_NAME_INDENT, Some((name, _))) => (Color::Name, name),
        (1..=MAX_NAME_INDENT, None) if text.starts_with('-') => (Color::Name, text),
        _ => return line.to_owned(),
    };
    format!("{}{}{}", &line[..indent], color.paint(name), &line[indent + name.len()..])
}
