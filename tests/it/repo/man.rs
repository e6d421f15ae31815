//! Renders the man pages from the command definitions and the manual's exit code tables.

use std::path::Path;

use clap::{Arg, Command};
use clap_mangen::roff::{Inline, Roff, bold, italic, roman};
use etcdkit::testing::cmd::{NATIVE_ONLY, command_groups};

const TOOLS: [&str; 5] = ["ekctl", "ekutl", "ekd", "ek-dump-db", "ek-dump-logs"];

/// Writes the page of the last command in `path`, and of each command below it.
pub(super) fn write_pages(path: &[&Command], directory: &Path) {
    let mut page = Page { path, command: path[path.len() - 1], roff: Roff::new() };
    page.render();
    std::fs::write(directory.join(format!("{}.1", join(path, "-"))), page.roff.render()).unwrap();
    for child in children(page.command) {
        write_pages(&[path, &[child]].concat(), directory);
    }
}

struct Page<'a> {
    path: &'a [&'a Command],
    command: &'a Command,
    roff: Roff,
}

impl Page<'_> {
    fn render(&mut self) {
        let (command, name) = (self.command, join(self.path, "-"));
        let source = format!("etcdkit {}", env!("CARGO_PKG_VERSION"));
        self.roff.control("TH", [&name.to_uppercase(), "1", "\"\"", &source, ""]);
        // Hyphenation would split flags and paths.
        self.roff.control("nh", []).control("ad", ["l"]);
        self.section("NAME").text([roman(format!("{name} - {}", text(command.get_about())))]);
        self.synopsis();

        let about = text(command.get_long_about().or(command.get_about()));
        let after = text(command.get_after_long_help().or(command.get_after_help()));
        let (details, examples) = after.split_once("Examples:\n").unwrap_or((&after, ""));
        let (exit_status, description): (Vec<_>, Vec<_>) = (about.split("\n\n"))
            .chain(details.split("\n\n"))
            .partition(|text| text.starts_with("Exit code") || text.starts_with("The exit code"));
        let description = description.join("\n\n");
        if description.trim() != text(command.get_about()) {
            self.section("DESCRIPTION");
            self.paragraphs(&description, "PP");
        }
        self.commands();
        self.options();
        self.environment();
        self.exit_status(&exit_status.join("\n\n"));
        if !examples.is_empty() {
            self.section("EXAMPLES").control("nf", []);
            for line in examples.lines() {
                self.roff.text([roman(line.strip_prefix("  ").unwrap_or(line))]);
            }
            self.roff.control("fi", []);
        }
        self.see_also();
    }

    fn synopsis(&mut self) {
        let name = join(self.path, " ");
        let usage = match self.command.get_overridden_usage() {
            Some(usage) => usage.to_string(),
            None if self.command.has_subcommands() => format!("{name} <command> [options]"),
            None => format!("{name} [options]"),
        };
        self.section("SYNOPSIS");
        for line in usage.lines().map(str::trim) {
            let rest = line.strip_prefix(&name).unwrap_or(line);
            self.roff.text([bold(&name), roman(rest)]).control("br", []);
        }
    }

    fn commands(&mut self) {
        if self.command.has_subcommands() {
            self.section("COMMANDS");
        }
        for (title, members) in grouped_children(self.path) {
            if let Some(title) = title {
                self.roff.control("SS", [title]);
            }
            members.into_iter().for_each(|child| self.subcommand(child));
        }
    }

    fn subcommand(&mut self, child: &Command) {
        let name = format!("{}-{}", join(self.path, "-"), child.get_name());
        self.item(reference(&name), &text(child.get_about()));
    }

    fn options(&mut self) {
        let path = self.path;
        let is_root = path.len() == 1;
        let globals: Vec<_> = path[0].get_arguments().filter(|arg| arg.is_global_set()).collect();
        let groups = path[..path.len() - 1].iter().skip(1);
        let inherited = groups.flat_map(|it| it.get_arguments()).filter(|arg| arg.is_global_set());
        // A command has a copy of each global flag that it describes differently.
        let (global, own): (Vec<_>, Vec<_>) = (self.command.get_arguments().chain(inherited))
            .filter(|arg| !arg.is_hide_set())
            .partition(|arg| globals.iter().any(|global| global.get_id() == arg.get_id()));
        if !own.is_empty() {
            self.section("OPTIONS");
        }
        let mut previous = None;
        for arg in own {
            let heading = arg.get_help_heading().filter(|heading| *heading != NATIVE_ONLY);
            if heading != previous {
                self.roff.control("SS", [heading.unwrap_or("Other options")]);
            }
            previous = heading;
            self.option(arg);
        }
        if !globals.is_empty() {
            self.section("GLOBAL OPTIONS");
            global.into_iter().for_each(|arg| self.option(arg));
        }
        if is_root {
            if previous.is_some() {
                self.roff.control("SS", ["Help"]);
            }
            self.item(vec![bold("-h, --help")], "Print a summary (-h) or the full help (--help)");
            if self.command.get_arguments().all(|arg| arg.get_long() != Some("version")) {
                self.item(vec![bold("-V, --version")], "Print the version");
            }
        } else if !globals.is_empty() {
            self.see_tool(" for the options that every command accepts.");
        }
    }

    fn option(&mut self, arg: &Arg) {
        let short = arg.get_short().map(|short| format!("-{short}"));
        let names = short.into_iter().chain(arg.get_long().map(|long| format!("--{long}")));
        let mut term = vec![bold(names.collect::<Vec<_>>().join(", "))];
        let mut help = text(arg.get_long_help().or(arg.get_help()));
        assert!(!help.trim().is_empty(), "{}: {} has no help", join(self.path, " "), arg.get_id());
        if arg.get_action().takes_values() {
            let value =
                arg.get_value_names().map_or(arg.get_id().as_str(), |names| names[0].as_str());
            term.extend([roman(if arg.is_positional() { "" } else { " " }), italic(value)]);
            let values = arg.get_possible_values();
            let names: Vec<_> = values.iter().map(|value| value.get_name()).collect();
            if !names.is_empty() && !arg.is_hide_possible_values_set() {
                help.push_str(&format!(" ({})", names.join(", ")));
            }
            let default = arg.get_default_values().first().filter(|value| !value.is_empty());
            if let Some(default) = default.filter(|_| !arg.is_hide_default_value_set()) {
                term.push(roman(format!(" (default: {})", default.to_string_lossy())));
            }
        }
        self.item(term, &help);
    }

    fn environment(&mut self) {
        self.section("ENVIRONMENT");
        let [tool] = self.path else { return self.see_tool(".") };
        for (names, meaning) in variables(tool.get_name()) {
            self.item(vec![bold(*names)], meaning);
        }
    }

    fn exit_status(&mut self, own: &str) {
        self.section("EXIT STATUS");
        self.paragraphs(own, "PP");
        let [tool] = self.path else {
            return self.see_tool(if own.is_empty() { "." } else { " for the other codes." });
        };
        // The dump tools share a page, on which each has its own section.
        let name = tool.get_name();
        let page = if name.starts_with("ek-dump-") { "dump-tools" } else { name };
        let file = format!("{}/docs/reference/{page}.md", env!("CARGO_MANIFEST_DIR"));
        let whole = std::fs::read_to_string(&file).unwrap();
        let heading = format!("\n## {name}\n");
        let manual = whole.split_once(heading.as_str()).map_or(whole.as_str(), |(_, rest)| rest);
        let is_header =
            |line: &str| matches!(line, "| Code | Meaning |" | "| Exit status | Meaning |");
        let rows = manual.lines().skip_while(|line| !is_header(line)).skip(2);
        let rows: Vec<_> =
            rows.map_while(|row| row.trim_matches(['|', ' ']).split_once(" | ")).collect();
        assert!(!rows.is_empty(), "{file} has no table of exit codes");
        for (code, meaning) in rows {
            self.item(vec![bold(code)], meaning);
        }
    }

    fn see_also(&mut self) {
        let pages: Vec<String> = match self.path {
            [tool] => {
                TOOLS.into_iter().filter(|it| *it != tool.get_name()).map(Into::into).collect()
            }
            path => (1..path.len()).map(|length| join(&path[..length], "-")).collect(),
        };
        let references: Vec<_> = pages.iter().map(|page| reference(page)).collect();
        self.section("SEE ALSO").text(references.join(&roman(", ")));
    }

    fn see_tool(&mut self, rest: &str) {
        let tool = bold(self.path[0].get_name());
        self.roff.control("PP", []).text([roman("See "), tool, roman(format!("(1){rest}"))]);
    }

    fn section(&mut self, title: &str) -> &mut Roff {
        self.roff.control("SH", [title])
    }

    fn item(&mut self, term: Vec<Inline>, description: &str) {
        self.roff.control("TP", []).text(term);
        self.paragraphs(description, "IP");
    }

    /// Fills prose and sets `code` in bold. roff keeps the line break before an indented line.
    fn paragraphs(&mut self, text: &str, separator: &str) {
        for (index, paragraph) in text.split("\n\n").filter(|it| !it.trim().is_empty()).enumerate()
        {
            if index > 0 {
                self.roff.control(separator, []);
            }
            let parts = paragraph.trim_end().split('`').enumerate();
            let parts = parts.map(|(at, part)| if at % 2 == 1 { bold(part) } else { roman(part) });
            self.roff.text(parts.collect::<Vec<_>>());
        }
    }
}

fn variables(tool: &str) -> &'static [(&'static str, &'static str)] {
    const TMPDIR: (&str, &str) =
        ("TMPDIR", "The directory for unpacked inputs and other temporary files.");
    const S3: (&str, &str) =
        ("AWS_*", "The credentials, region and endpoint for `s3://` locations.");
    const NO_COLOR: (&str, &str) =
        ("NO_COLOR", "Turns off the color that a terminal gets by default.");
    match tool {
        "ekctl" => &[
            (
                "ETCDCTL_*",
                "Each global option has a variable: `ETCDCTL_ENDPOINTS` sets `--endpoints`, and \
                 `ETCDCTL_COMMAND_TIMEOUT` sets `--command-timeout`. An option overrides its \
                 variable, and a variable overrides the saved context.",
            ),
            ("ETCDCTL_WATCH_KEY, ETCDCTL_WATCH_RANGE_END", "The range for `ekctl watch`."),
            S3,
            ("VISUAL, EDITOR", "The editor for `ekctl edit`."),
            NO_COLOR,
            TMPDIR,
            ("HTTPS_PROXY, NO_PROXY", "The HTTP proxy, and the hosts that bypass it."),
            (
                "XDG_CONFIG_HOME",
                "Contexts are saved in `ekctl/config.yaml` under this directory, by default `~/.config`.",
            ),
        ],
        "ekd" => &[
            (
                "ETCD_*",
                "Each of etcd's options has a variable: `ETCD_DATA_DIR` sets `--data-dir`. The \
                 options that only ekd has do not.",
            ),
            ("EKD_SEED", "The default of `--seed`."),
            ("EKD_LOG_REQUESTS", "The default of `--log-requests`."),
            ("EKD_EXIT_WITH_PARENT", "The default of `--exit-with-parent`."),
            (
                "EKD_DEFAULT_HOST",
                "The IP address to listen on, unless `--listen-client-urls` is set.",
            ),
            ("EKD_CLUSTER", "The directory of the cluster that `ekd cluster` commands control."),
            (
                "XDG_RUNTIME_DIR",
                "Where `ekd cluster` keeps its control sockets, instead of TMPDIR.",
            ),
            ("XDG_STATE_HOME", "Where the index of `ekd list` is, instead of ~/.local/state."),
            ("NOTIFY_SOCKET", "The socket on which ekd tells systemd that it is ready."),
            NO_COLOR,
            TMPDIR,
        ],
        "ekutl" => &[S3, NO_COLOR, TMPDIR],
        _ => &[NO_COLOR, TMPDIR],
    }
}

/// Returns the subcommands of the last command in `path`, under the titles that its help has.
pub(super) fn grouped_children<'c>(
    path: &[&'c Command],
) -> Vec<(Option<&'static str>, Vec<&'c Command>)> {
    let mut rest: Vec<_> = children(path[path.len() - 1]).collect();
    let mut groups = Vec::new();
    for &(title, names) in command_groups(&join(path, " ")) {
        let mut members = Vec::new();
        for name in names {
            if let Some(at) = rest.iter().position(|child| child.get_name() == *name) {
                members.push(rest.remove(at));
            }
        }
        groups.push((Some(title), members));
    }
    if !rest.is_empty() {
        let title = if groups.is_empty() { None } else { Some("Other commands") };
        groups.push((title, rest));
    }
    groups
}

pub(super) fn children(command: &Command) -> impl Iterator<Item = &Command> {
    command.get_subcommands().filter(|child| !child.is_hide_set())
}

fn join(path: &[&Command], separator: &str) -> String {
    path.iter().map(|command| command.get_name()).collect::<Vec<_>>().join(separator)
}

fn reference(page: &str) -> Vec<Inline> {
    vec![bold(page), roman("(1)")]
}

fn text(help: Option<&clap::builder::StyledStr>) -> String {
    help.map(ToString::to_string).unwrap_or_default()
}
