//! Fits the help pages that clap renders to a screen.
//!
//! clap wraps neither usage lines nor examples, and one long flag doubles the height of its section.

use super::columns::{GAP, wrap};
use super::fit::terminal_width;

/// The size of the page that `-h` prints for a command.
const MAX_LINES: usize = 40;
const MAX_WIDTH: usize = 80;
/// A narrower terminal gets the page for this width.
const MIN_WIDTH: usize = 60;
/// A wider name, with its indentation, gets a line of its own.
const MAX_NAME_WIDTH: usize = 30;
/// clap continues a description at this indentation or a deeper one.
const CONTINUATION: &str = "        ";
const EXAMPLES: &str = "\nExamples:\n";
/// The heading of the flags that a command inherits from its tool.
pub(crate) const GLOBAL_HEADING: &str = "Global options";

/// The flags that `-h` names without describing them. It always does so for the first group, and
/// then for one group after another until the page fits. A value name tells two flags of the same
/// name apart.
const RARE_FLAGS: &[&[&str]] = &[
    &["help", "version", "no-mmap", "archive-path", "max-unpacked-size", "max-archive-entries"],
    &["skip-checksum", "initial-memory-map-size", "show-managed-fields", "start-snap"],
    &["cert", "key <string>", "cacert", "user"],
    &["timeout", "identity", "source-wal-dir"],
    &["history-change-exit-code", "incident-period", "auth-interval", "hash-interval", "full-size"],
    &["advertise-client-urls", "config-file", "test-controls", "ready-file"],
    &["allow-unsafe", "keep-after", "restore-expired", "wal-dir"],
    &["encryption-config", "show-secrets"],
    &["consistency", "hex", "range", "skip-leased", "on-history-change", "initial-cluster-token"],
    &["namespace", "resource"],
    &["word-regexp", "line-regexp", "from-key", "from-wal"],
    &["endpoints", "context"],
    &["order", "sort-by", "only-matching", "quiet", "max-count"],
    &["strict"],
];

/// A line of a page. Only flags, arguments and commands have a description.
struct Entry<'p> {
    name: &'p str,
    description: Option<String>,
    /// Whether the line is in the section [`GLOBAL_HEADING`].
    is_global: bool,
}

impl Entry<'_> {
    /// Returns the long name of a flag that the page lists without a description. Those are the
    /// global flags and the flags in `groups`.
    fn undescribed_flag(&self, groups: &[&[&str]]) -> Option<&str> {
        let (_, with_value) = self.description.as_ref().and(self.name.split_once("--"))?;
        let flag = with_value.split([' ', '[']).next()?;
        let is_rare = groups.iter().any(|it| it.contains(&flag) || it.contains(&with_value));
        // The formats differ between commands. The tool's own page describes the other global flags.
        (is_rare || (self.is_global && flag != "write-out")).then_some(flag)
    }
}

/// Lays out the page of `-h` for a command.
pub(crate) fn short(page: &str) -> String {
    short_with_pointer(page, None)
}

/// Like [`short`]. `pointer` is a line that says where the tool's global flags are described.
pub(crate) fn short_with_pointer(page: &str, pointer: Option<&str>) -> String {
    shorten(page, MAX_LINES, "", pointer)
}

/// Lays out the page of `-h` for a tool. It lists every command, so its height has no limit.
pub(crate) fn overview(page: &str) -> String {
    // clap has already left most of a tool's flags out of this page.
    shorten(page, usize::MAX, ", and more options", None)
}

/// Returns the last paragraph of a tool's help.
pub(crate) fn learn_more(tool: &str) -> String {
    let lines = [
        format!("Run `{tool} COMMAND -h` for a command's options, or --help for details."),
        format!("To learn more, see `man {tool}`, or the guides in etcdkit's docs directory."),
    ];
    format!("\n{}", lines.map(|line| hang("", &line, page_width())).concat())
}

fn page_width() -> usize {
    terminal_width().unwrap_or(MAX_WIDTH).clamp(MIN_WIDTH, MAX_WIDTH)
}

/// `list_end` follows the names of the flags that the page does not describe.
fn shorten(page: &str, max_lines: usize, list_end: &str, pointer: Option<&str>) -> String {
    let width = page_width();
    let (body, examples) = split_examples(page, width);
    let sections: Vec<_> = body.split("\n\n").map(entries).collect();
    let mut text = String::new();
    for count in 1..=RARE_FLAGS.len() {
        text = layout(&sections, &RARE_FLAGS[..count], width, list_end, pointer) + &examples;
        if text.lines().count() <= max_lines {
            break;
        }
    }
    text
}

/// Wraps the lines of `--help` that are wider than the terminal.
pub(crate) fn long(page: &str) -> String {
    let Some(width) = terminal_width() else { return page.to_owned() };
    let width = width.max(MIN_WIDTH);
    let (body, examples) = split_examples(page, width);
    let fit = |line: &str| match line.rfind("  ").filter(|at| *at <= MAX_NAME_WIDTH) {
        Some(at) => hang(&line[..at + GAP], &line[at + GAP..], width),
        None => prose(line, width),
    };
    body.lines().map(fit).collect::<String>() + &examples
}

fn entries(section: &str) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry<'_>> = Vec::new();
    let is_list = section.lines().next().is_some_and(|heading| heading.ends_with(':'));
    let is_global = section.starts_with(GLOBAL_HEADING);
    for line in section.lines() {
        let text = line.trim_start();
        if line.starts_with(CONTINUATION)
            && let Some(Entry { description: Some(description), .. }) = entries.last_mut()
        {
            description.push(' ');
            description.push_str(text);
        } else if is_list && line.starts_with(' ') {
            let end = line.len() - text.len() + text.find("  ").unwrap_or(text.len());
            let description = Some(line[end..].to_owned());
            entries.push(Entry { name: &line[..end], description, is_global });
        } else {
            entries.push(Entry { name: line, description: None, is_global });
        }
    }
    entries
}

fn layout(
    sections: &[Vec<Entry<'_>>],
    rare: &[&[&str]],
    width: usize,
    list_end: &str,
    pointer: Option<&str>,
) -> String {
    let mut parts = Vec::new();
    for section in sections {
        let kept: Vec<_> =
            section.iter().filter(|it| it.undescribed_flag(rare).is_none()).collect();
        let is_bare_heading = kept.len() == 1 && section.len() > 1;
        if !is_bare_heading {
            parts.push(two_columns(&kept, width));
        }
    }
    let named = sections.iter().flatten().filter_map(|it| it.undescribed_flag(rare));
    let named: Vec<_> = named.filter(|it| *it != "help").map(|it| format!("--{it}")).collect();
    let mut see_also = String::new();
    if !named.is_empty() {
        see_also += &prose(&format!("See --help for: {}{list_end}", named.join(", ")), width);
    }
    if let Some(pointer) = pointer {
        see_also += &prose(pointer, width);
    }
    if !see_also.is_empty() {
        parts.push(see_also);
    }
    parts.join("\n")
}

fn two_columns(entries: &[&Entry<'_>], width: usize) -> String {
    let described = entries.iter().filter(|entry| entry.description.is_some());
    let lengths = described.map(|entry| entry.name.len());
    let longest = lengths.filter(|length| *length <= MAX_NAME_WIDTH).max();
    let column = longest.unwrap_or(CONTINUATION.len()) + GAP;
    let lines = |entry: &&Entry<'_>| match (entry.name, entry.description.as_deref()) {
        (line, None) => prose(line, width),
        (name, Some(text)) if name.len() > MAX_NAME_WIDTH => {
            format!("{name}\n{}", hang(&" ".repeat(column), text.trim(), width))
        }
        (name, Some(text)) => hang(&format!("{name:column$}"), text.trim(), width),
    };
    entries.iter().map(lines).collect()
}

/// Wraps a line, and indents the rest past a label such as `Usage: `.
fn prose(line: &str, width: usize) -> String {
    let label = line.find(": ").filter(|at| *at <= MAX_NAME_WIDTH).map_or(0, |at| at + 2);
    hang(&line[..label], &line[label..], width)
}

fn hang(prefix: &str, text: &str, width: usize) -> String {
    let line_break = format!("\n{}", " ".repeat(prefix.len()));
    format!("{prefix}{}\n", wrap(text, width - prefix.len()).join(&line_break))
}

/// Returns the page up to its examples, and the examples with a shell's line continuations.
fn split_examples(page: &str, width: usize) -> (&str, String) {
    let (body, examples) = page.split_at(page.find(EXAMPLES).unwrap_or(page.len()));
    (body, examples.lines().map(|line| continue_example(line, width)).collect())
}

/// Breaks a command that is wider than `width` before one of its flags.
fn continue_example(line: &str, width: usize) -> String {
    let can_break =
        |at: &usize| at + " \\".len() <= width && !line[..*at].contains(['\'', '"', '#']);
    match line.rmatch_indices(" --").map(|(at, _)| at).find(can_break) {
        Some(at) if line.len() > width => format!("{} \\\n   {}\n", &line[..at], &line[at..]),
        _ => format!("{line}\n"),
    }
}
