//! The settings in which the command lines of etcd's tools differ.

/// Describes how one of etcd's tools parses arguments and lays out help.
#[derive(Debug, Clone, Copy)]
pub struct Style {
    /// The name of etcd's tool.
    pub name: &'static str,
    pub our_name: &'static str,
    /// The title and commands of each group in the root's help. Empty for a plain list.
    pub groups: &'static [(&'static str, &'static [&'static str])],
    /// Text that ends every help page in compatibility mode.
    pub help_footer: &'static str,
    /// Help opens with the command's description.
    pub help_has_description: bool,
    /// The root's flags are not listed in help.
    pub hides_globals: bool,
    /// The root declares `--help` before the command is looked for, and hides it.
    pub root_has_help: bool,
    /// Errors are left to the caller; the usage that follows them is printed.
    pub keeps_errors: bool,
    /// The error is printed a second time at the end.
    pub says_errors_twice: bool,
    /// Commands cannot be abbreviated.
    pub whole_names: bool,
    /// Commands whose usage line does not end in `[flags]`.
    pub bare_usage: &'static [&'static str],
    /// Commands that take an exact number of arguments. `values` may restrict them further.
    pub exact_args: &'static [(&'static str, usize)],
    /// Flags whose values can be completed: command (empty for the root), flag, values.
    pub values: &'static [(&'static str, &'static str, &'static [&'static str])],
    /// Per-command descriptions of global flags in native mode: command, flag, description. An
    /// empty command sets the default.
    pub here: &'static [(&'static str, &'static str, Here)],
}

/// Overrides the description of a global flag for one command.
#[derive(Debug, Clone, Copy)]
pub enum Here {
    /// The command supports only these output formats.
    Formats(&'static [&'static str]),
    /// Replaces the text and hides the default.
    Says(&'static str),
}

impl Style {
    pub(super) fn here(&self, command: &str, flag: &str) -> Option<Here> {
        // `command` is a path such as `ekctl user get`. The longest matching suffix wins.
        let matches = |each: &str| {
            command.strip_suffix(each).is_some_and(|rest| rest.is_empty() || rest.ends_with(' '))
        };
        let found = self
            .here
            .iter()
            .filter(|(each, name, _)| matches(each) && *name == flag)
            .max_by_key(|(each, ..)| each.len());
        found.map(|(_, _, here)| *here)
    }

    /// A flag of the root as `command` shows it.
    pub(super) fn shown(&self, command: &str, arg: clap::Arg) -> clap::Arg {
        match arg.get_long().and_then(|flag| self.here(command, flag)) {
            Some(Here::Formats(names)) => {
                arg.help(format!("Output format ({})", names.join(", "))).long_help(None)
            }
            Some(Here::Says(text)) => arg.help(text).long_help(None).hide_default_value(true),
            None => arg,
        }
    }
}
