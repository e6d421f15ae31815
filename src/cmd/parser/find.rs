//! Finds the command that a line names, in full or by a unique prefix.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;

use clap::Command;

use super::Grammar;
use super::pflag::{Flag, Flags, Kind, NATIVE_ONLY};
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;

/// The path from the root to the selected command, and the remaining arguments.
#[derive(Debug)]
pub(super) struct Found<'c> {
    pub(super) path: Vec<&'c Command>,
    pub(super) words: Vec<OsString>,
}

impl<'c> Found<'c> {
    pub(super) fn command(&self) -> &'c Command {
        self.path.last().expect("the root at least")
    }
}

impl<'c> Grammar<'c> {
    /// Returns the command that `words` name, or cobra's error if the root has no such command.
    pub(super) fn find(&self, words: &[OsString]) -> Result<Found<'c>, String> {
        let mut found = Found { path: vec![self.root], words: words.to_vec() };
        loop {
            let flags = self.known_flags(&found.path);
            let Some(name) = first_name(&found.words, &flags) else { return Ok(found) };
            let Some(next) = self.child(found.command(), &found.words[name]) else {
                if found.path.len() == 1 && self.root.has_subcommands() {
                    return Err(self.unknown(&found.path, &found.words[name]));
                }
                return Ok(found);
            };
            let name = found.words[name].clone();
            remove_name(&mut found.words, &name, &flags);
            found.path.push(next);
        }
    }

    /// Returns the name of the top-level command that `words` select.
    pub(super) fn first(&self, words: &[OsString]) -> Option<&'c str> {
        let name = first_name(words, &self.known_flags(&[self.root]))?;
        self.child(self.root, words.get(name)?).map(Command::get_name)
    }

    /// In native mode, returns an unknown subcommand that precedes any invalid flag. It is the
    /// mistake to report, because the flags after it were meant for that subcommand.
    pub(super) fn unknown_subcommand<'f>(
        &self,
        found: &'f Found<'c>,
        flags: &Flags<'_>,
    ) -> Option<&'f OsString> {
        if !self.is_native() || !found.command().has_subcommands() {
            return None;
        }
        let at = first_name(&found.words, flags)?;
        if flags.parse(&found.words[..at]).is_err() {
            return None;
        }
        Some(&found.words[at])
    }

    /// Returns the flags that cobra recognizes while it searches for the command.
    fn known_flags(&self, path: &[&'c Command]) -> Flags<'c> {
        let mut flags = Flags::of(path, self.is_native(), false);
        if path.len() == 1 && self.style.root_has_help {
            flags.0.push(Flag::help_for("", true));
        }
        flags
    }

    /// Returns the subcommands that exist in this mode, in declaration order.
    pub(super) fn children(&self, command: &'c Command) -> impl Iterator<Item = &'c Command> {
        let is_native = self.is_native();
        command
            .get_subcommands()
            .filter(move |each| is_native || each.get_next_help_heading() != Some(NATIVE_ONLY))
    }

    fn child(&self, command: &'c Command, name: &OsStr) -> Option<&'c Command> {
        let name = name.as_bytes();
        let named =
            |name: &[u8]| self.children(command).find(|each| each.get_name().as_bytes() == name);
        if let Some(exact) = named(name) {
            return Some(exact);
        }
        if self.is_native()
            && let Some(aliased) = self.children(command).find(|each| has_alias(each, name))
        {
            return Some(aliased);
        }
        if self.is_native()
            && matches!(name, b"ls" | b"list")
            && let Some(list) =
                ["list", "ls", "show"].into_iter().find_map(|name| named(name.as_bytes()))
        {
            return Some(list);
        }
        if self.style.whole_names {
            return None;
        }
        let mut matches: Vec<_> = self
            .children(command)
            .filter(|each| each.get_name().as_bytes().starts_with(name))
            .collect();
        // Prefer etcd's commands, so that an abbreviation that works in etcd's tool keeps its
        // meaning.
        if matches.len() > 1 {
            matches.retain(|each| each.get_next_help_heading() != Some(NATIVE_ONLY));
        }
        match matches[..] {
            [only] => Some(only),
            _ => None,
        }
    }

    /// Returns the error for an unknown command after `path`, with suggestions.
    pub(super) fn unknown(&self, path: &[&'c Command], name: &OsStr) -> String {
        let typed = name.to_string_lossy().to_lowercase();
        let (parent, mut near) = if self.is_native() {
            (self.native_path(path), self.similar_commands(path, &typed))
        } else {
            (self.path_name(path), Vec::new())
        };
        if near.is_empty() {
            near = self
                .children(path[path.len() - 1])
                .filter(|each| each.get_name() != "help" && !each.is_hide_set())
                .map(|each| each.get_name().to_owned())
                .filter(|each| strsim::levenshtein(&typed, each) <= 2 || each.starts_with(&typed))
                .collect();
        }
        let mut text = format!("unknown command {} for \"{parent}\"", quoted(name.as_bytes()));
        if let Some(hint) = self.missing_command_hint(path, &typed) {
            text = Diagnostic::new(text).hint(hint).to_string();
        } else if !near.is_empty() {
            text.push_str("\n\nDid you mean this?\n");
            for name in near {
                text.push_str(&format!("\t{name}\n"));
            }
        }
        text
    }
}

fn has_alias(command: &Command, name: &[u8]) -> bool {
    command.get_all_aliases().any(|alias| alias.as_bytes() == name)
}

/// Returns whether cobra treats the argument after `word` as its value.
fn consumes_next(word: &[u8], flags: &Flags<'_>) -> bool {
    let switch = |flag: Option<&Flag<'_>>| flag.is_some_and(|flag| flag.kind == Kind::Bool);
    if word.contains(&b'=') {
        return false;
    }
    match word {
        [b'-', b'-', name @ ..] if !switch(flags.find(name)) => true,
        [b'-', letter] => !switch(flags.find_short(*letter)),
        _ => false,
    }
}

/// Returns the index of the first argument that is neither a flag nor a flag's value.
fn first_name(words: &[OsString], flags: &Flags<'_>) -> Option<usize> {
    let mut at = 0;
    while let Some(word) = words.get(at) {
        let word = word.as_bytes();
        if word == b"--" {
            return None;
        }
        if consumes_next(word, flags) {
            // Cobra stops searching if only the flag's value remains.
            if words.len() - at <= 2 {
                return None;
            }
            at += 2;
            continue;
        }
        if !word.is_empty() && word[0] != b'-' {
            return Some(at);
        }
        at += 1;
    }
    None
}

/// Removes the first `name` that is neither a flag nor a flag's value.
fn remove_name(words: &mut Vec<OsString>, name: &OsStr, flags: &Flags<'_>) {
    let mut at = 0;
    while let Some(word) = words.get(at) {
        if word == "--" {
            return;
        }
        if consumes_next(word.as_bytes(), flags) {
            at += 2;
            continue;
        }
        if word == name {
            words.remove(at);
            return;
        }
        at += 1;
    }
}
