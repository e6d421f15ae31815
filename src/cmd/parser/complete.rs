//! Implements `__complete`, cobra's shell completion protocol.
//!
//! Each line has a candidate, a tab and a description. The last line, `:N`, selects the fallback:
//! 0 for file names, 4 for none and 16 for directories. 6 is like 4, and also tells the shell not
//! to append a space.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use clap::Command;

use super::annotation::{Annotation, WRITE_OUT, takes_program};
use super::inherited::Formats;
use super::pflag::{Flag, Flags, Kind, Parsed};
use super::placeholders::placeholders;
use super::usage::flag_usages;
use super::{Grammar, Inherited, ParserMessage, Style};
use crate::cmd::completion::{fixed_values, programs};
use crate::cmd::dump_logs::entry_type_names;
use crate::cmd::{Exit, Mode, printable};
use crate::keys::kubernetes::ResourceName;

/// Tells the shell what to offer if there are no candidates, and whether to append a space.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Directive {
    Files = 0,
    Nothing = 4,
    NoSpace = 6,
    Directories = 16,
}

/// Candidates with their descriptions, or the error that goes to stderr.
type Found = Result<(Vec<(String, String)>, Directive), String>;

/// The flag value or argument that is being completed.
#[derive(Debug)]
pub(in crate::cmd) struct CompletionSlot<'a> {
    /// `--flag`, or the argument's placeholder in the usage line.
    pub(in crate::cmd) name: &'a str,
    pub(in crate::cmd) typed: &'a str,
    pub(in crate::cmd) inherited: &'a Inherited,
}

/// Returns the values that a tool finds at run time, or `None` for a slot that has none.
pub(in crate::cmd) type CompletionLookup<'a> =
    &'a dyn Fn(&CompletionSlot<'_>) -> Option<Vec<String>>;

/// The word that is being completed, and its relation to a flag.
struct LastWord<'a, 'c> {
    /// The word, without any `--flag=`.
    typed: &'a str,
    /// The earlier words, without a flag that still lacks its value.
    before: &'a [OsString],
    /// The flag whose value the word is.
    flag: Option<&'a Flag<'c>>,
    /// The name of that flag, if the command does not have it.
    unknown_flag: Option<String>,
}

impl<'a, 'c> LastWord<'a, 'c> {
    fn new(flags: &'a Flags<'c>, before: &'a [OsString], typed: &'a str) -> Self {
        let plain = Self { typed, before, flag: None, unknown_flag: None };
        let find = |name: &str| match name.strip_prefix("--") {
            Some(long) => flags.find(long.as_bytes()),
            None => flags.find_short(name.bytes().last()?),
        };
        if typed.starts_with('-') {
            let Some((name, typed)) = typed.split_once('=') else { return plain };
            return match find(name) {
                Some(flag) => Self { typed, flag: Some(flag), ..plain },
                None => Self { typed, unknown_flag: Some(name.to_owned()), ..plain },
            };
        }
        let Some((name, before)) = before.split_last() else { return plain };
        let name = name.to_string_lossy();
        if !is_flag(&name) || name.contains('=') {
            return plain;
        }
        match find(&name) {
            Some(flag) if flag.kind == Kind::Bool => plain,
            Some(flag) => Self { before, flag: Some(flag), ..plain },
            None => Self { unknown_flag: Some(name.into_owned()), ..plain },
        }
    }
}

/// A command line that is parsed up to the word that is being completed.
struct Request<'a, 'c> {
    command: &'c Command,
    path: &'a [&'c Command],
    flags: &'a Flags<'c>,
    parsed: Parsed,
    formats: Formats,
    inherited: Inherited,
    typed: &'a str,
    lookup: CompletionLookup<'a>,
}

impl Request<'_, '_> {
    fn is_after_dash(&self) -> bool {
        self.parsed.dash.is_some()
    }
}

/// Returns whether a completion script sent this command line.
pub(in crate::cmd) fn is_completion_request(words: &[OsString]) -> bool {
    words.first().is_some_and(|word| word == "__complete" || word == "__completeNoDesc")
}

/// Answers a completion request in native mode.
pub(in crate::cmd) fn complete(
    root: &Command,
    style: &Style,
    words: &[OsString],
    lookup: CompletionLookup<'_>,
) -> ParserMessage {
    Grammar { root, mode: Mode::Native, style }.complete(words, lookup)
}

impl<'c> Grammar<'c> {
    /// Completes the last word of a completion request.
    pub(super) fn complete(
        &self,
        words: &[OsString],
        lookup: CompletionLookup<'_>,
    ) -> ParserMessage {
        let [request, before @ .., typed] = words else { return no_words(self) };
        let described = request == "__complete";
        let typed = typed.to_string_lossy();
        let (candidates, directive, mut stderr) = match self.candidates(&typed, before, lookup) {
            Ok((candidates, directive)) => (candidates, directive, String::new()),
            Err(error) => (Vec::new(), Directive::Files, format!("[Debug] [Error] {error}\n")),
        };
        let mut stdout = String::new();
        for (word, about) in candidates {
            let about = about.lines().next().unwrap_or_default();
            stdout.push_str(&word);
            if described {
                stdout.push_str(format!("\t{about}").trim_end());
            }
            stdout.push('\n');
        }
        stdout.push_str(&format!(":{}\n", directive as u8));
        stderr.push_str(&format!(
            "Completion ended with directive: {}\n",
            match directive {
                Directive::Files => "ShellCompDirectiveDefault",
                Directive::Nothing => "ShellCompDirectiveNoFileComp",
                Directive::NoSpace => "ShellCompDirectiveNoSpace, ShellCompDirectiveNoFileComp",
                Directive::Directories => "ShellCompDirectiveFilterDirs",
            }
        ));
        ParserMessage { stdout, stderr, exit: Exit::Success }
    }

    fn candidates(&self, typed: &str, before: &[OsString], lookup: CompletionLookup<'_>) -> Found {
        let found = self
            .find(before)
            .map_err(|_| format!("unable to find a command for arguments: {}", go_list(before)))?;
        let mut flags = self.all_flags(&found.path);
        if self.is_native() && found.path.len() == 1 {
            // Treat the root's flags as inherited, because a lookup needs the connection flags even
            // before a command is typed.
            flags.0.iter_mut().for_each(|flag| flag.inherited = !flag.is_help);
        }
        let command = found.command();
        let path = &found.path[..];
        let LastWord { typed, before, flag, unknown_flag } =
            LastWord::new(&flags, &found.words, typed);
        let parsed = flags.parse(before).map_err(|error| {
            format!("Error while parsing flags from args {}: {error}", go_list(before))
        })?;
        let is_after_dash = parsed.dash.is_some();
        if let Some(name) = unknown_flag
            && !is_after_dash
        {
            let command = if path.len() == 1 { self.style.name } else { command.get_name() };
            let name = name.trim_start_matches('-');
            return Err(format!("Subcommand '{command}' does not support flag '{name}'"));
        }
        if parsed.help {
            return Ok((Vec::new(), Directive::Nothing));
        }
        let formats = Annotation::find(path, WRITE_OUT).unwrap_or_default().formats(&parsed);
        let inherited = Inherited::new(self.native_path(path), formats.clone(), &flags, &parsed);
        let request =
            Request { command, path, flags: &flags, parsed, formats, inherited, typed, lookup };
        match flag {
            Some(flag) if !is_after_dash => self.flag_value(&request, flag),
            None if !is_after_dash && typed.starts_with('-') && !typed.contains('=') => {
                Ok((flag_names(&flags.0, &request.parsed, typed), Directive::Nothing))
            }
            _ => self.positional(&request),
        }
    }

    /// Completes the value of `flag`.
    fn flag_value(&self, request: &Request<'_, 'c>, flag: &Flag<'_>) -> Found {
        // Cobra does not filter a flag's values by what is typed; the shell does.
        let values = match request.formats.variant {
            Some(_) if self.is_native() && flag.name == WRITE_OUT => request.formats.names.clone(),
            _ => self.values(request.path, flag.name),
        };
        if self.is_native() && values.is_empty() {
            let found = self.native_values(request, &format!("--{}", flag.name));
            return found.unwrap_or_else(|| declared_values(flag));
        }
        let directive = if flag.is_directory() { Directive::Directories } else { Directive::Files };
        Ok((plain(&values), directive))
    }

    /// Completes a word that is neither a flag nor its value.
    fn positional(&self, request: &Request<'_, 'c>) -> Found {
        let Request { command, path, ref parsed, typed, .. } = *request;
        if self.is_native() && is_in_program(command, parsed) {
            let is_name = parsed.dash == Some(parsed.args.len());
            let names = if is_name { programs(typed) } else { Vec::new() };
            let directive = if names.is_empty() { Directive::Files } else { Directive::Nothing };
            return Ok((plain(&names), directive));
        }
        if let Some(found) = self.in_argument_command(request) {
            return found;
        }
        if !self.is_native() || command.has_subcommands() || command.get_name() == "help" {
            return self.arguments(command, path, parsed, typed);
        }
        self.placeholder_value(request)
    }

    /// Completes a command that is written as an argument, such as the `ls` of `lock ls`.
    fn in_argument_command(&self, request: &Request<'_, 'c>) -> Option<Found> {
        let inner = self.argument_command(request.path)?;
        let typed = request.typed;
        let is_after_dash = request.is_after_dash();
        let Some((first, rest)) = request.parsed.args.split_first() else {
            // Offer the command only after its first letter. A shell would insert the only
            // candidate, but most lines have another word here.
            let fits = !is_after_dash && !typed.is_empty() && inner.get_name().starts_with(typed);
            let names = if fits { vec![with_summary(&inner)] } else { Vec::new() };
            return Some(Ok((names, Directive::Nothing)));
        };
        if first != inner.get_name() || is_after_dash {
            return None;
        }
        let all = placeholders(&inner);
        let values = all.get(rest.len()).and_then(|it| self.native_values(request, &it.name));
        Some(values.unwrap_or(Ok((Vec::new(), Directive::Nothing))))
    }

    /// Completes an argument by its placeholder in the usage line.
    fn placeholder_value(&self, request: &Request<'_, 'c>) -> Found {
        let Request { command, flags, ref parsed, typed, .. } = *request;
        let native = |name: &str| self.native_values(request, name);
        let all = placeholders(command);
        let repeated = all.iter().take(parsed.args.len()).find(|each| each.repeats);
        let usage = command.get_overridden_usage().map(ToString::to_string).unwrap_or_default();
        let takes_directory = flags.find(b"data-dir").is_some_and(|flag| flag.required);
        // What follows `--` is another program's command line.
        if request.is_after_dash() && usage.contains("-- ") {
            return Ok((Vec::new(), Directive::Files));
        }
        match repeated.or(all.get(parsed.args.len())) {
            None if takes_directory => Ok((Vec::new(), Directive::Directories)),
            None => Ok((Vec::new(), Directive::Nothing)),
            // A prefix and a file can both come here. Only a key that starts with a slash is offered.
            Some(next) if next.repeats && all.last().is_some_and(|last| last.is_path()) => {
                if typed.starts_with('/')
                    && let Some(Ok((keys, directive))) = native(&next.name)
                    && !keys.is_empty()
                {
                    return Ok((keys, directive));
                }
                Ok((Vec::new(), Directive::Files))
            }
            Some(next) => native(&next.name).unwrap_or_else(|| {
                if !next.is_choice() {
                    return Ok((Vec::new(), Directive::Files));
                }
                let choices = next.name.split('|').filter(|choice| choice.starts_with(typed));
                Ok((plain(&choices.collect::<Vec<_>>()), Directive::Nothing))
            }),
        }
    }

    /// Returns the candidates that the definitions do not hold, such as keys. `name` is a
    /// [`CompletionSlot::name`].
    fn native_values(&self, request: &Request<'_, 'c>, name: &str) -> Option<Found> {
        let slot = &CompletionSlot { name, typed: request.typed, inherited: &request.inherited };
        let mut values = fixed_values(self.style.our_name, slot.name);
        if values.is_empty() {
            values = (request.lookup)(slot).or_else(|| offline_values(slot))?;
        }
        let allows_dash = name.starts_with("--") || request.is_after_dash();
        // Drop unsafe values. A name from a cluster must not act on the terminal, break the
        // protocol or become a flag.
        values.retain(|value| {
            value.starts_with(slot.typed)
                && !value.is_empty()
                && value.chars().all(printable)
                && (allows_dash || !value.starts_with('-'))
        });
        let continues = values.iter().any(|value| value.ends_with('/'));
        let values = values.into_iter().map(|value| (value, String::new())).collect();
        Some(Ok((values, if continues { Directive::NoSpace } else { Directive::Nothing })))
    }

    /// Completes a subcommand or a fixed argument.
    fn arguments(
        &self,
        command: &'c Command,
        path: &[&'c Command],
        parsed: &Parsed,
        typed: &str,
    ) -> Found {
        if command.get_name() == "help" && path.len() == 2 {
            return match self.find(&parsed.args) {
                Ok(found) => Ok((self.named(found.command(), typed), Directive::Nothing)),
                Err(_) => Ok((Vec::new(), Directive::Nothing)),
            };
        }
        let own_flag_given = parsed.given.iter().any(|given| {
            !given.inherited
                && command
                    .get_arguments()
                    .any(|arg| arg.get_long() == Some(&given.name) && !arg.is_global_set())
        });
        if command.has_subcommands() && parsed.args.is_empty() && !own_flag_given {
            return Ok((self.named(command, typed), Directive::Nothing));
        }
        let words = self.values(path, "");
        if words.is_empty() || !parsed.args.is_empty() {
            return Ok((Vec::new(), Directive::Files));
        }
        let fitting = words.iter().filter(|word| word.starts_with(typed));
        Ok((fitting.map(|word| ((*word).to_owned(), String::new())).collect(), Directive::Nothing))
    }

    fn named(&self, command: &'c Command, typed: &str) -> Vec<(String, String)> {
        let children = self.children(command).filter(|each| !each.is_hide_set());
        let mut named: Vec<_> =
            children.filter(|each| each.get_name().starts_with(typed)).map(with_summary).collect();
        named.sort();
        named
    }

    /// The known values of a flag of the command, or of its arguments if `flag` is empty.
    pub(super) fn values(&self, path: &[&'c Command], flag: &str) -> Vec<String> {
        if self.is_native()
            && let Some(annotation) = Annotation::find(path, flag)
            && !annotation.values.is_empty()
        {
            return annotation.values;
        }
        let of = |name: &str| {
            let mut values = self.style.values.iter();
            values.find(|(command, each, _)| *command == name && *each == flag)
        };
        let found = of(path[path.len() - 1].get_name()).or_else(|| of(""));
        found.into_iter().flat_map(|(_, _, values)| *values).map(ToString::to_string).collect()
    }
}

fn with_summary(command: &Command) -> (String, String) {
    let about = command.get_about().map(ToString::to_string).unwrap_or_default();
    (command.get_name().to_owned(), about)
}

/// Returns whether the next word is in the command line of a program that `command` runs.
fn is_in_program(command: &Command, parsed: &Parsed) -> bool {
    let Some(before_dash) = parsed.dash else { return false };
    let declares_program = command.get_positionals().any(|arg| arg.get_id() == "command");
    // The first argument of `lock` is the name of the lock.
    declares_program || (takes_program(command) && before_dash > 0)
}

/// Returns the values of a comma-separated list that are known without a cluster.
fn offline_values(slot: &CompletionSlot<'_>) -> Option<Vec<String>> {
    let earlier = slot.typed.trim_end_matches(|c| c != ',');
    match slot.name {
        "--namespace" | "--k8s-root" => Some(Vec::new()),
        "--entry-type" => Some(entry_type_names().map(|name| format!("{earlier}{name}")).collect()),
        "--resource" => {
            Some(ResourceName::built_in().map(|name| format!("{earlier}{name}")).collect())
        }
        _ => None,
    }
}

/// Returns the candidates and the fallback that a flag's definition implies.
fn declared_values(flag: &Flag<'_>) -> Found {
    let directive = match flag.kind {
        Kind::Bool => return Ok((plain(&["true", "false"]), Directive::Nothing)),
        Kind::Int | Kind::Uint | Kind::Duration => Directive::Nothing,
        _ if flag.is_directory() || flag.name.ends_with("dir") => Directive::Directories,
        _ => Directive::Files,
    };
    let values = flag.possible_values();
    Ok((plain(&values.iter().map(|value| value.get_name()).collect::<Vec<_>>()), directive))
}

fn plain(words: &[impl AsRef<str>]) -> Vec<(String, String)> {
    words.iter().map(|word| (word.as_ref().to_owned(), String::new())).collect()
}

fn flag_names(flags: &[Flag<'_>], parsed: &Parsed, typed: &str) -> Vec<(String, String)> {
    let mut flags: Vec<_> = flags
        .iter()
        .filter(|flag| !flag.hidden)
        .filter(|flag| {
            flag.is_repeatable() || parsed.given.iter().all(|given| given.name != flag.name)
        })
        .collect();
    // List the inherited flags first.
    flags.sort_by_key(|flag| (!flag.inherited, flag.name));
    let mut names = Vec::new();
    for flag in flags {
        let long = format!("--{}", flag.name);
        if long.starts_with(typed) {
            names.push((long, flag.help()));
        }
        if let Some(short) = flag.short.map(|short| format!("-{short}"))
            && short.starts_with(typed)
        {
            names.push((short, flag.help()));
        }
    }
    names
}

/// Returns whether `word` is a flag. `-` and `--` are not.
fn is_flag(word: &str) -> bool {
    match word.as_bytes() {
        [b'-', b'-', _, ..] => true,
        [b'-', second, ..] => *second != b'-',
        _ => false,
    }
}

fn go_list(words: &[OsString]) -> String {
    let words: Vec<_> = words.iter().map(|word| String::from_utf8_lossy(word.as_bytes())).collect();
    format!("[{}]", words.join(" "))
}

fn no_words(grammar: &Grammar<'_>) -> ParserMessage {
    let mut usage = format!(
        "Usage:\n  {} __complete [command-line]\n\nAliases:\n  __complete, __completeNoDesc\n\n\
         Flags:\n  -h, --help   help for __complete\n",
        grammar.style.name
    );
    let flags = grammar.all_flags(&[grammar.root]);
    let globals = flags.0.iter().filter(|flag| !flag.is_help && !flag.hidden);
    let globals = flag_usages(globals.collect());
    if !globals.is_empty() && !grammar.style.hides_globals {
        usage.push_str(&format!("\nGlobal Flags:\n{globals}"));
    }
    let error = "Error: requires at least 1 arg(s), only received 0\n";
    let again = if grammar.style.says_errors_twice { error } else { "" };
    let stderr = format!("{error}{usage}\n{again}");
    ParserMessage { stdout: String::new(), stderr, exit: Exit::Error }
}
