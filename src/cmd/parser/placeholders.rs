//! Reads a command's positional arguments from its usage line.

use clap::Command;

/// One `<required>` or `[optional]` argument.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Placeholder {
    pub(super) name: String,
    pub(super) repeats: bool,
}

impl Placeholder {
    /// Returns whether the name lists literal values, as in `<bash|zsh>`.
    pub(super) fn is_choice(&self) -> bool {
        self.name.contains('|') && !self.name.contains("key") && !self.is_path()
    }

    pub(super) fn is_path(&self) -> bool {
        ["file", "dir", "path"].iter().any(|part| self.name.to_lowercase().contains(part))
    }
}

/// Returns the arguments in the first usage line. Flags and their values are skipped.
pub(super) fn placeholders(command: &Command) -> Vec<Placeholder> {
    let usage = command.get_overridden_usage().map(ToString::to_string).unwrap_or_default();
    let mut rest = usage.lines().next().unwrap_or_default();
    let mut found = Vec::new();
    while let Some(start) = rest.find(['<', '[']) {
        let close = if rest[start..].starts_with('<') { '>' } else { ']' };
        let Some((name, after)) = rest[start + 1..].split_once(close) else { break };
        let previous = rest[..start].split_whitespace().next_back().unwrap_or_default();
        let is_flag = previous.starts_with('-') || name.starts_with('-');
        if !is_flag && !name.eq_ignore_ascii_case("options") {
            // `[prefix... --prefix]` is an argument that needs a flag.
            let name = name.split_once(" --").map_or(name, |(name, _)| name);
            let repeats = name.ends_with("...") || after.starts_with("...");
            found.push(Placeholder { name: name.trim_end_matches('.').to_owned(), repeats });
        }
        rest = after;
    }
    found
}

/// Returns how many arguments the usage line allows, if it sets a limit.
pub(super) fn max_arguments(command: &Command) -> Option<usize> {
    let usage = command.get_overridden_usage()?.to_string();
    if usage.contains("...") { None } else { Some(placeholders(command).len()) }
}

#[cfg(test)]
mod tests {
    #[test]
    fn usage_lines_give_the_argument_limit() {
        for (usage, limit) in [
            ("version", Some(0)),
            ("get [options] <key> [range_end]", Some(2)),
            ("grant-role <user name> <role name>", Some(2)),
            ("disk --dir <directory>", Some(0)),
            ("top [--watch] [prefix]", Some(1)),
            ("lock <name> [command...]", None),
        ] {
            let command = clap::Command::new("test").override_usage(usage);
            assert_eq!(super::max_arguments(&command), limit, "{usage}");
        }
    }
}
