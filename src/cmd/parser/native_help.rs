//! Help and man pages under etcdkit's own names.
//!
//! | clap setting | meaning | shown by |
//! |---|---|---|
//! | `about`, `help` | one-line summary | `-h` |
//! | `long_about`, `long_help`, `after_help` | details | `--help` |
//! | `after_long_help` | examples, indented by two spaces | both |

use clap::builder::Styles;
use clap::{Arg, ArgAction, Command};

use super::annotation::{Annotation, WRITE_OUT, target};
use super::pflag::NATIVE_ONLY;
use super::{Grammar, usage};
use crate::cmd::output::color::paint_help;
use crate::cmd::output::help::{self, GLOBAL_HEADING};

const TEMPLATE: &str =
    "{about-with-newline}\nUsage: {usage}\n\n{before-help}{all-args}{after-help}";
const COMMANDS_MARKER: &str = "%COMMANDS%";
const EXTENSION_HEADING: &str = "Options added by etcdkit";

/// Selects between the pages of `-h` and `--help`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Short,
    Long,
}

impl<'c> Grammar<'c> {
    /// Renders the help of the last command in `path`.
    pub(super) fn native_help(&self, path: &[&'c Command], detail: Detail) -> String {
        let name = self.native_path(path);
        let command = path[path.len() - 1];
        let usage = if command.has_subcommands() && command.get_overridden_usage().is_none() {
            " <command> [options]".to_owned()
        } else {
            usage::native_usage_line(command).replacen(command.get_name(), "", 1)
        };
        let mut page = self
            .with_flags(path)
            .mut_args(as_switch)
            .mut_subcommands(|child| child.hide(true))
            .disable_help_subcommand(true)
            .override_usage(format!("{name}{usage}"))
            .help_template(TEMPLATE)
            .max_term_width(100)
            .styles(Styles::plain());
        if command.has_subcommands() {
            page = page.before_help(COMMANDS_MARKER);
        }
        if path.len() == 1 {
            page = page.version(env!("CARGO_PKG_VERSION"));
        }
        let pointer = self.globals_pointer(path);
        page = match detail {
            Detail::Short if path.len() == 1 => {
                page.after_help(None).mut_args(|arg| self.with_native_values(arg))
            }
            Detail::Short => page.after_help(None),
            Detail::Long => with_long_texts(page, pointer.as_deref()),
        };
        // The command list and the examples bypass clap, which would wrap them into the wrong column.
        let mut text =
            page.render_help().to_string().replacen(COMMANDS_MARKER, &self.command_list(path), 1);
        if let Some(examples) = examples(command) {
            text.push_str(&format!("\nExamples:\n{examples}\n"));
        }
        let is_tool = path.len() == 1;
        let mut text = match detail {
            Detail::Short if is_tool => help::overview(&text),
            Detail::Short => help::short_with_pointer(&text, pointer.as_deref()),
            Detail::Long => help::long(&text),
        };
        if is_tool {
            text.push_str(&help::learn_more(&name));
        }
        paint_help(&text)
    }

    /// Returns the line that replaces the global flags, if the tool lists them in a command of its own.
    fn globals_pointer(&self, path: &[&'c Command]) -> Option<String> {
        if !self.style.hides_globals || path.len() == 1 {
            return None;
        }
        let tool = self.style.our_name;
        Some(format!("See `{tool} options` for: --endpoints, --cacert, --user, --context and more"))
    }

    /// Returns the command with its own flags first and the tool's global flags last.
    fn with_flags(&self, path: &[&'c Command]) -> Command {
        let command = path[path.len() - 1];
        let is_extension =
            path.iter().any(|each| each.get_next_help_heading() == Some(NATIVE_ONLY));
        let mut page = command.clone().next_help_heading(None).mut_args(|mut arg| {
            if path.len() == 1
                && let Some(own) = arg.get_long().and_then(|flag| Annotation::find(path, flag))
            {
                arg = own.apply(arg);
            }
            match arg.get_help_heading() {
                Some(NATIVE_ONLY) if is_extension || path.len() == 1 => arg.help_heading(None),
                Some(NATIVE_ONLY) => arg.help_heading(EXTENSION_HEADING),
                _ => arg,
            }
            .global(false)
        });
        for (depth, parent) in path[..path.len() - 1].iter().enumerate() {
            for arg in parent.get_arguments().filter(|arg| arg.is_global_set()) {
                if command.get_arguments().any(|own| own.get_long() == arg.get_long()) {
                    continue;
                }
                // The formats differ between commands, so each page keeps that flag.
                if depth == 0 && self.style.hides_globals && arg.get_long() != Some(WRITE_OUT) {
                    continue;
                }
                let mut arg = arg.clone().global(false);
                if let Some(annotation) =
                    arg.get_long().and_then(|flag| Annotation::find(path, flag))
                {
                    arg = annotation.apply(arg);
                }
                page = page.arg(if depth == 0 { arg.help_heading(GLOBAL_HEADING) } else { arg });
            }
        }
        let help = Arg::new("help").short('h').long("help").action(ArgAction::Help);
        let help = help.help("Print a summary (-h) or the full help (--help)").display_order(998);
        let help = if path.len() == 1 { help } else { help.help_heading(GLOBAL_HEADING) };
        page.disable_help_flag(true).arg(help)
    }

    /// Lists all formats of the tool. A flag's own summary has only those of etcd's tool.
    fn with_native_values(&self, arg: Arg) -> Arg {
        match arg.get_long().and_then(|flag| Annotation::find(&[self.root], flag)) {
            Some(annotation) => annotation.apply(arg),
            None => arg,
        }
    }

    /// Lists the subcommands. Those of the root are grouped by [`Style::groups`].
    fn command_list(&self, path: &[&'c Command]) -> String {
        let children = path[path.len() - 1].get_subcommands();
        let mut rest: Vec<&Command> = children.filter(|child| !child.is_hide_set()).collect();
        let width = rest.iter().map(|child| child.get_name().len()).max().unwrap_or(0);
        let groups = if path.len() == 1 { self.style.groups } else { &[] };
        let mut sections = Vec::new();
        for (title, names) in groups {
            let members = names.iter().filter_map(|name| {
                let index = rest.iter().position(|child| child.get_name() == *name)?;
                Some(rest.remove(index))
            });
            sections.push((*title, members.collect()));
        }
        sections.push((if groups.is_empty() { "Commands" } else { "Other commands" }, rest));
        let mut text = String::new();
        for (title, members) in sections.iter().filter(|(_, members)| !members.is_empty()) {
            text.push_str(&format!("{title}:\n"));
            for child in members {
                let about = child.get_about().map(ToString::to_string).unwrap_or_default();
                text.push_str(&format!("  {:width$}  {about}\n", child.get_name()));
            }
            text.push('\n');
        }
        text.trim_end().to_owned()
    }
}

/// Shows a boolean flag without its optional value. If the flag is on by default, its description
/// says how to turn it off. The result is only for display.
pub(in crate::cmd) fn as_switch(mut arg: Arg) -> Arg {
    let is_pflag_bool = matches!(arg.get_value_names(), Some([name]) if name.as_str() == "bool");
    // `ekd` and `ek-dump-logs` require `=` only for their booleans.
    if !is_pflag_bool && !arg.is_require_equals_set() {
        return arg;
    }
    if arg.get_default_values().iter().any(|value| value == "true") {
        let flag = arg.get_long().unwrap_or_default();
        let note = format!("[on by default; turn off with --{flag}=false]");
        if let Some(text) = arg.get_help().cloned() {
            arg = arg.help(format!("{text} {note}"));
        }
        if let Some(text) = arg.get_long_help().cloned() {
            arg = arg.long_help(format!("{text} {note}"));
        }
    }
    arg.action(ArgAction::SetTrue)
        .value_parser(clap::value_parser!(bool))
        .num_args(0)
        .require_equals(false)
        .hide_possible_values(false)
        .hide_default_value(false)
        .value_name(None::<&str>)
        .default_value(None::<&str>)
}

/// Applies [`as_switch`] to the flags of `command` and of every command below it.
pub(in crate::cmd) fn with_switches(command: Command) -> Command {
    command.mut_args(as_switch).mut_subcommands(with_switches)
}

/// Moves the long texts into the short slots, because clap's long layout needs three times the lines.
///
/// `pointer` follows the flags, so that the page ends with the command's own text.
fn with_long_texts(mut command: Command, pointer: Option<&str>) -> Command {
    if let Some(pointer) = pointer {
        let own = command.get_after_help().map(|text| format!("\n\n{text}")).unwrap_or_default();
        command = command.after_help(format!("{pointer}{own}"));
    }
    let about = command.get_long_about().or(command.get_about()).cloned().unwrap_or_default();
    command.about(about).mut_args(|arg| {
        let help = arg.get_long_help().or(arg.get_help()).cloned().unwrap_or_default();
        arg.help(help.to_string().replace("\n\n", "\n")).hide_short_help(false)
    })
}

/// Returns a command's examples, or else one example from each of its first subcommands.
fn examples(command: &Command) -> Option<String> {
    if let Some(own) = command.get_after_long_help() {
        return Some(own.to_string().trim_end().to_owned());
    }
    let all = command.get_subcommands().filter_map(examples);
    let lines: Vec<_> = all.filter_map(|text| first_command(&text)).take(3).collect();
    if lines.is_empty() { None } else { Some(lines.join("\n")) }
}

/// Returns the first command of some examples, unless it continues on the next line.
fn first_command(examples: &str) -> Option<String> {
    let line = examples.lines().find(|line| !line.trim_start().starts_with('#'))?;
    if line.ends_with('\\') { None } else { Some(line.to_owned()) }
}

/// Joins the details and examples of every command into the one section that a man page shows.
pub(in crate::cmd) fn with_example_sections(mut command: Command) -> Command {
    if let Some(examples) = examples(&command) {
        let details =
            command.get_after_help().map(|text| format!("{text}\n\n")).unwrap_or_default();
        command = command.after_long_help(format!("{details}Examples:\n{examples}"));
    }
    command.mut_subcommands(with_example_sections)
}

/// Prepares a tool for man pages: usage lines get the full command path, and global flags get their
/// per-command descriptions.
pub(in crate::cmd) fn with_full_usage(root: Command) -> Command {
    fn qualify(
        mut command: Command,
        above: &str,
        globals: &[(Arg, Option<Annotation>)],
    ) -> Command {
        let own = command.get_name().to_owned();
        let name = format!("{above} {own}");
        let line = usage::native_usage_line(&command);
        let rest = line.strip_prefix(&own).unwrap_or(&line);
        let usage = command.get_overridden_usage().map(|_| format!("{name}{rest}"));
        let mut globals = globals.to_vec();
        for (arg, annotation) in &mut globals {
            let flag = arg.get_long().unwrap_or_default();
            *annotation = Annotation::find(&[&command], flag).or(annotation.take());
            let Some(annotation) = annotation else { continue };
            let shown = annotation.apply(arg.clone().global(false));
            let own = command.get_arguments().find(|own| target(own) == Some(flag));
            command = match own.map(|own| own.get_id().clone()) {
                Some(id) => command.mut_arg(id, |_| shown),
                None => command.arg(shown),
            };
        }
        let command = command.mut_subcommands(|each| qualify(each, &name, &globals));
        match usage {
            Some(usage) => command.override_usage(usage),
            None => command,
        }
    }
    let name = root.get_name().to_owned();
    let globals = root.get_arguments().cloned();
    let globals: Vec<_> = globals.filter(Arg::is_global_set).map(|arg| (arg, None)).collect();
    let own = |arg: &Arg| Annotation::find(&[&root], arg.get_long()?);
    let described = root.clone().mut_args(|arg| match own(&arg) {
        Some(annotation) => annotation.apply(arg),
        None => arg,
    });
    described.mut_subcommands(|each| qualify(each, &name, &globals))
}
