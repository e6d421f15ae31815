//! Splits command lines and expands variables, without a shell.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::{Captures, Regex};

use crate::base::text::shell::split;
use crate::deployment::UNKNOWN;
use crate::deployment::server_config::image::OwnImage;

pub(super) type Environment = BTreeMap<String, String>;

static REFERENCE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\$\$|\$\{[^}]*\}|\$\([^)]*\)|\$[A-Za-z_][A-Za-z0-9_]*|`[^`]*`")
        .expect("the pattern is valid")
});

/// Replaces each `$A`, `${A}`, `$(A)` and `` `A` `` for which `value` returns something. It
/// receives the reference and the name in it.
pub(super) fn expand(text: &str, value: impl Fn(&str, &str) -> Option<String>) -> String {
    /// Linux passes no longer argument, and variables that repeat each other grow exponentially.
    const MAX_BYTES: usize = 128 << 10;
    let replace = |found: &Captures<'_>| match &found[0] {
        "$$" => "$".to_owned(),
        whole => value(whole, whole.trim_matches(['$', '{', '}', '(', ')']))
            .unwrap_or_else(|| whole.to_owned()),
    };
    let text = REFERENCE.replace_all(text, replace);
    if text.len() > MAX_BYTES { UNKNOWN.to_owned() } else { text.into_owned() }
}

pub(super) fn own_image(environment: &Environment) -> Option<OwnImage> {
    OwnImage::from_variables(|name| environment.get(name).cloned())
}

/// Returns etcd's arguments if `command` runs etcd, directly or as the only command of `sh -c`.
pub(super) fn etcd_arguments(
    command: &[String],
    environment: &mut Environment,
) -> Option<Vec<String>> {
    let has_file_name =
        |path: &str, names: &[&str]| path.rsplit('/').next().is_some_and(|it| names.contains(&it));
    let mut words = match command {
        [shell, option, script]
            if has_file_name(shell, &["sh", "bash"]) && option.ends_with('c') =>
        {
            let script = expand_script(script, environment);
            if script.trim().contains(['\n', ';', '|', '&', '<', '>', '#']) {
                return None;
            }
            split(&script)
        }
        _ => command.to_vec(),
    }
    .into_iter();
    loop {
        let word = words.next()?;
        match word.split_once('=') {
            Some((name, value)) => _ = environment.insert(name.to_owned(), value.to_owned()),
            None if has_file_name(&word, &["exec", "env"]) => {}
            None if has_file_name(&word, &["ekd"]) && own_image(environment).is_some() => {
                return Some(words.collect());
            }
            None => return has_file_name(&word, &["etcd"]).then(|| words.collect()),
        }
    }
}

fn expand_script(script: &str, environment: &Environment) -> String {
    expand(&script.replace("\\\n", ""), |whole, name| {
        let is_command = whole.starts_with("$(");
        let value = if is_command { None } else { environment.get(name) };
        Some(value.map_or(UNKNOWN, String::as_str).to_owned())
    })
}

/// Guesses the value of one of etcd's flags from its last use in a command that runs a script.
pub(super) fn script_flag(
    command: &[String],
    flag: &str,
    environment: &Environment,
) -> Option<String> {
    let script = expand_script(&command.join(" "), environment);
    let lines = script.lines().filter(|line| !line.trim_start().starts_with('#'));
    let words: Vec<_> = lines.flat_map(split).collect();
    words.iter().enumerate().rev().find_map(|(at, word)| {
        let value = match word.strip_prefix('-')?.trim_start_matches('-').strip_prefix(flag)? {
            "" => words.get(at + 1)?,
            rest => rest.strip_prefix('=')?,
        };
        Some(value.trim_end_matches(';').to_owned())
    })
}
