//! The flags and the work of both `grep` commands.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use bytes::Bytes;
use serde_json::{Value, json};

use super::tally::Tally;
use super::{KubernetesArgs, SummaryFormat, check_revision, escape, load_decoder};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::formats::is_format;
use crate::cmd::output::{Color, color, escape_controls, warn, write_note};
use crate::cmd::selection::{SelectionCoverage, SelectorArgs};
use crate::cmd::{Exit, Mode, Progress};
use crate::keys::analysis::json::member;
use crate::keys::analysis::{
    Fetch, GrepMatcher, GrepMatches, KeySelector, KeySource, MatchOptions, SearchLimit,
    SourceError, map_pairs,
};
use crate::keys::kubernetes::{DecodeError, ObjectDecoder};
use crate::pb::mvccpb::KeyValue;

pub(crate) const GREP_HELP: &str = "Prints KEY:LINE for each matching line of a value, or KEY if only the key matches. A Kubernetes \
     object has one line per field. The data of Secrets is searched, but printed only with \
     --show-secrets.\n\n\
     Exit codes: 0 if a key is found, 1 if none is, 2 on an error, or if none is found and a value \
     could not be searched.";

#[derive(Debug, clap::Args)]
pub(crate) struct GrepFlags {
    /// Search for this pattern instead of the first argument (repeatable)
    #[arg(short = 'e', long, value_name = "pattern")]
    regexp: Vec<String>,
    /// Treat patterns as plain text
    #[arg(short = 'F', long)]
    fixed_strings: bool,
    /// Treat patterns as regular expressions, which is the default
    #[arg(short = 'E', long, conflicts_with = "fixed_strings", hide_short_help = true)]
    extended_regexp: bool,
    /// Ignore case
    #[arg(short, long)]
    ignore_case: bool,
    /// Match only whole words
    ///
    /// This flag has no short form, because -w sets the output format.
    #[arg(long)]
    word_regexp: bool,
    /// Match only whole keys, lines or field values
    #[arg(short = 'x', long)]
    line_regexp: bool,
    /// Search only the keys or only the values
    #[arg(long = "in", value_name = "part", value_parser = ["keys", "values"])]
    part: Option<String>,
    /// List the keys that have no match
    #[arg(short = 'v', long)]
    invert_match: bool,
    /// Print only the keys
    #[arg(short = 'l', long)]
    keys_only: bool,
    /// Print only the matching part of each line
    #[arg(short, long)]
    only_matching: bool,
    /// Also print this many lines after each matching line
    #[arg(short = 'A', long, value_name = "uint", hide_short_help = true)]
    after_context: Option<usize>,
    /// Also print this many lines before each matching line
    #[arg(short = 'B', long, value_name = "uint", hide_short_help = true)]
    before_context: Option<usize>,
    /// Also print this many lines around a match (-A: after, -B: before)
    #[arg(short = 'C', long, value_name = "uint")]
    context_lines: Option<usize>,
    /// Print only the number of keys
    #[arg(short, long)]
    count: bool,
    /// Print no results, and only set the exit code
    #[arg(short, long)]
    quiet: bool,
    /// Stop after this many keys
    #[arg(short, long, value_name = "uint")]
    max_count: Option<usize>,
    /// Decode every value, and exit with 2 if one cannot be fully searched
    ///
    /// That includes a value that cannot be decrypted or decoded. Without this flag, such a value
    /// causes exit code 2 only if nothing matches.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    strict: Option<bool>,
    /// On a terminal, also print the matches in metadata.managedFields
    #[arg(long)]
    show_managed_fields: bool,
    /// Search the keys as they were at this revision
    #[arg(long, value_name = "int")]
    rev: Option<i64>,
    #[command(flatten)]
    keys: SelectorArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl GrepFlags {
    /// Checks the flags. Also returns up to `inputs` files from the arguments.
    pub(crate) fn prepare(&self, inputs: usize) -> Result<(Grep<'_>, Vec<OsString>), Diagnostic> {
        let (patterns, rest) = match &self.args[..] {
            rest if !self.regexp.is_empty() => (self.regexp.clone(), rest),
            [pattern, rest @ ..] => {
                let pattern = pattern
                    .to_str()
                    .ok_or(r"the pattern is not UTF-8; write a byte as (?-u:\xff)")?;
                (vec![pattern.to_owned()], rest)
            }
            [] => return Err("grep takes a pattern".into()),
        };
        if let Some(format) = self.format_after_only_matching(rest, inputs) {
            let format = format.display();
            return Err(Diagnostic::new(
                "in grep, -o prints only the matches, and takes no format",
            )
            .hint(format_args!("write -w {format} for the format"))
            .hint("otherwise, mark the pattern with -e, and a prefix with --prefix"));
        }
        let (selector, files) = self.keys.with_inputs(rest, inputs)?;
        if self.regexp.iter().any(String::is_empty) {
            warn("--regexp has an empty value");
        }
        let options = MatchOptions {
            ignore_case: self.ignore_case,
            fixed: self.fixed_strings,
            word: self.word_regexp,
            line: self.line_regexp,
            keys_only: self.searches_only("keys"),
            values_only: self.searches_only("values"),
            only_matching: self.only_matching,
            lines_before: self.before_context.or(self.context_lines).unwrap_or(0),
            lines_after: self.after_context.or(self.context_lines).unwrap_or(0),
            locates_matches: color::is_enabled(),
            show_secrets: self.kubernetes.show_secrets,
            decode_all: self.strict == Some(true),
            root: selector.root().clone(),
        };
        let matcher = GrepMatcher::new(&patterns, options)
            .map_err(|error| Diagnostic::new(error).hint("pass -F to search for plain text"))?;
        let decoder = load_decoder(self.kubernetes.encryption_config.as_deref())?;
        Ok((
            Grep { flags: self, selector, revision: check_revision(self.rev)?, matcher, decoder },
            files,
        ))
    }

    /// Finds `-o json`, which would turn the format or the real pattern into a prefix. `rest` has
    /// the arguments after the pattern, of which the last `inputs` are files.
    fn format_after_only_matching(&self, rest: &[OsString], inputs: usize) -> Option<&OsString> {
        if !self.only_matching || rest.len() <= inputs {
            return None;
        }
        // `grep -o json /app/` searches that prefix for the word.
        if rest[0].as_encoded_bytes().starts_with(b"/") && self.args.len() > rest.len() {
            return self.args[1..].iter().find(|word| is_format(word.as_encoded_bytes()));
        }
        self.args.iter().find(|word| is_format(word.as_encoded_bytes()))
    }

    pub(crate) fn arguments(&self) -> &[OsString] {
        &self.args
    }

    /// Returns whether `--` separates the groups of adjacent lines.
    fn separates_groups(&self) -> bool {
        !self.only_matching
            && self.after_context.or(self.before_context).or(self.context_lines).is_some()
    }

    fn prints_keys(&self) -> bool {
        !self.quiet && !self.count
    }

    fn prints_lines(&self) -> bool {
        self.prints_keys() && !self.keys_only && !self.invert_match
    }

    fn searches_only(&self, part: &str) -> bool {
        self.part.as_deref() == Some(part)
    }
}

#[derive(Debug)]
pub(crate) struct Grep<'a> {
    flags: &'a GrepFlags,
    pub(crate) selector: KeySelector,
    pub(crate) revision: i64,
    matcher: GrepMatcher,
    decoder: ObjectDecoder,
}

/// When the values are tested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FilterStage {
    /// A file tests its values in place, and on several threads.
    InSource,
    AfterSource,
}

/// What the search of one pair has found, apart from its output.
struct Searched {
    key: Bytes,
    /// The result of the test, unless the source has done it.
    tested: Option<Verdict>,
    /// Why the printed lines are incomplete.
    limit: Option<SearchLimit>,
    has_hidden: bool,
}

/// What the test of one pair has found.
struct Verdict {
    is_listed: bool,
    error: Option<DecodeError>,
    limit: Option<SearchLimit>,
}

impl Grep<'_> {
    pub(crate) fn run(
        &self,
        source: &dyn KeySource,
        filter: FilterStage,
        format: SummaryFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, SourceError> {
        let flags = self.flags;
        let unsearched = Mutex::new(Tally::default());
        let unfinished = Mutex::new(Tally::default());
        let coverage = SelectionCoverage::new(&self.selector);
        let add_unfinished = |limit: Option<SearchLimit>, key: &[u8]| {
            if let Some(limit) = limit {
                unfinished.lock().unwrap_or_else(PoisonError::into_inner).add(limit, key);
            }
        };
        let record = |key: &[u8], verdict: Verdict| {
            coverage.add(key);
            add_unfinished(verdict.limit, key);
            if let Some(error) = &verdict.error {
                unsearched.lock().unwrap_or_else(PoisonError::into_inner).add(error, key);
            }
            verdict.is_listed
        };
        let accepts = |key: &[u8], value: &[u8], _: i64| record(key, self.test(key, value));
        let progress = Progress::start_while_printing(Mode::Native, "searching");
        let update = |done, total| progress.update(done, total);
        let fetch = if flags.searches_only("keys") {
            Fetch::Keys
        } else {
            match filter {
                FilterStage::InSource => Fetch::Matching(&accepts),
                FilterStage::AfterSource => Fetch::Values,
            }
        };
        let is_tested = matches!(fetch, Fetch::Matching(_));
        let stops_at_first = flags.quiet && flags.strict != Some(true);
        let limit = flags.max_count.unwrap_or(if stops_at_first { 1 } else { usize::MAX });
        let hides_managed_fields = format == SummaryFormat::Text
            && !flags.show_managed_fields
            && io::stdout().is_terminal();
        let mut has_hidden = false;
        let mut keys = 0_u64;
        let mut searches = map_pairs(source.scan(&self.selector, fetch, &update)?, |pair, text| {
            let tested = if is_tested { None } else { Some(self.test(&pair.key, &pair.value)) };
            self.search(pair, tested, format, hides_managed_fields, text)
        });
        // The workers read ahead. Only the pairs up to the last listed one count.
        while keys < limit as u64
            && let Some(search) = searches.next()
        {
            let (searched, text) = search?;
            let searched = searched?;
            if searched.tested.is_some_and(|verdict| !record(&searched.key, verdict)) {
                continue;
            }
            keys += 1;
            add_unfinished(searched.limit, &searched.key);
            has_hidden |= searched.has_hidden;
            if keys > 1 && flags.prints_lines() && format == SummaryFormat::Text {
                self.write_separator(out)?;
            }
            out.write_all(&text)?;
        }
        drop(searches);
        drop(progress);
        if flags.count && !flags.quiet {
            format.write(&json!({"count": keys}), out, |_, out| writeln!(out, "{keys}"))?;
        }
        out.flush()?;
        let unsearched = unsearched.into_inner().unwrap_or_else(PoisonError::into_inner);
        unsearched.print(Diagnostic::warning("could not search the value of"));
        let unfinished = unfinished.into_inner().unwrap_or_else(PoisonError::into_inner);
        unfinished.print(Diagnostic::warning("did not fully search the value of"));
        if keys < limit as u64 {
            coverage.warn();
        }
        if has_hidden {
            write_note("pass --show-managed-fields to see the matches in metadata.managedFields");
        }
        let needs_all_values = flags.strict.unwrap_or(keys == 0);
        if needs_all_values && unsearched.total() + unfinished.total() > 0 {
            return Ok(Exit::CannotTell);
        }
        Ok(if keys == 0 { Exit::Error } else { Exit::Success })
    }

    fn test(&self, key: &[u8], value: &[u8]) -> Verdict {
        let found = self.matcher.find_first(&self.decoder, key, value);
        let is_match = found.is_match();
        let GrepMatches { error, limit, .. } = found;
        // List a key as not matching only if its whole value was searched.
        let lacks_match = !is_match && error.is_none() && limit.is_none();
        let is_listed = if self.flags.invert_match { lacks_match } else { is_match };
        // If the lines of a match are printed, that search reports its own limit.
        let limit = if is_match { None } else { limit };
        Verdict { is_listed, error, limit }
    }

    /// Prints a pair, unless its test has failed.
    fn search(
        &self,
        pair: KeyValue,
        tested: Option<Verdict>,
        format: SummaryFormat,
        hides_managed_fields: bool,
        out: &mut dyn Write,
    ) -> io::Result<Searched> {
        let mut limit = None;
        let mut has_hidden = false;
        if self.flags.prints_keys() && tested.as_ref().is_none_or(|verdict| verdict.is_listed) {
            if self.flags.prints_lines() {
                let mut found = self.matcher.find(&self.decoder, &pair.key, &pair.value);
                limit = found.limit;
                has_hidden = hides_managed_fields && found.hide_managed_fields();
                self.write_key(&pair, Some(&found), format, out)?;
            } else {
                self.write_key(&pair, None, format, out)?;
            }
        }
        Ok(Searched { key: pair.key, tested, limit, has_hidden })
    }

    fn write_separator(&self, out: &mut dyn Write) -> io::Result<()> {
        if self.flags.separates_groups() {
            writeln!(out, "{}", Color::Faint.paint("--"))?;
        }
        Ok(())
    }

    /// Prints a key, with the lines of `found` if it is given.
    fn write_key(
        &self,
        pair: &KeyValue,
        found: Option<&GrepMatches>,
        format: SummaryFormat,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let lines = found.map_or(&[][..], |found| &found.lines);
        if format != SummaryFormat::Text {
            let mut record = Value::from_iter([member("key", &pair.key)]);
            record["mod_revision"] = pair.mod_revision.into();
            if let Some(found) = found {
                record["key_matches"] = found.key.into();
                let lines = lines.iter().map(|line| {
                    let mut object = Value::from_iter([member("text", &line.text)]);
                    if line.is_context {
                        object["context"] = true.into();
                    }
                    object
                });
                record["lines"] = lines.collect();
            }
            return format.write(&record, out, |_, _| Ok(()));
        }
        let key = highlight(&pair.key, &self.matcher.locate_in_key(&pair.key), Color::Name, escape);
        if lines.is_empty() {
            return writeln!(out, "{key}");
        }
        for (index, line) in lines.iter().enumerate() {
            if index > 0 && lines[index - 1].number + 1 < line.number {
                self.write_separator(out)?;
            }
            let escape = if str::from_utf8(&line.text).is_ok() { escape_line } else { escape };
            let text = highlight(&line.text, &line.matches, Color::Plain, escape);
            writeln!(out, "{key}{}{text}", if line.is_context { '-' } else { ':' })?;
        }
        Ok(())
    }
}

fn escape_line(line: &[u8]) -> String {
    escape_controls(&String::from_utf8_lossy(line)).into_owned()
}

/// Escapes `bytes`, and paints the `matches`. The rest gets the color `base`.
fn highlight(
    bytes: &[u8],
    matches: &[Range<usize>],
    base: Color,
    escape: fn(&[u8]) -> String,
) -> String {
    let whole = escape(bytes);
    if !color::is_enabled() {
        return whole;
    }
    let mut parts = Vec::new();
    let mut end = 0;
    for range in matches {
        parts.push((base, escape(&bytes[end..range.start])));
        parts.push((Color::Match, escape(&bytes[range.clone()])));
        end = range.end;
    }
    parts.push((base, escape(&bytes[end..])));
    parts.retain(|(_, text)| !text.is_empty());
    // Drop the highlights if they change the text, as they do if a match ends inside a character.
    if parts.iter().map(|(_, text)| text.as_str()).collect::<String>() != whole {
        return base.paint(whole).to_string();
    }
    parts.iter().map(|(color, text)| color.paint(text).to_string()).collect()
}
