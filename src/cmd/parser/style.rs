//! The settings in which the command lines of etcd's tools differ.

/// Describes how one of etcd's tools parses arguments and lays out help.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Style {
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
    /// The caller prints errors, and the parser prints only the usage after them.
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
}

impl Style {
    /// Returns cobra's default style for a tool.
    pub(in crate::cmd) const fn plain(name: &'static str) -> Self {
        Self {
            name,
            our_name: name,
            groups: &[],
            help_footer: "",
            help_has_description: true,
            hides_globals: false,
            root_has_help: false,
            keeps_errors: false,
            says_errors_twice: false,
            whole_names: false,
            bare_usage: &[],
            exact_args: &[],
            values: &[],
        }
    }
}
