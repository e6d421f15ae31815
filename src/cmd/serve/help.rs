//! The help, usage and version texts.

use crate::cmd::parser::with_switches;
use crate::deployment::server_config::{Flag, FlagKind, FlagSupport, Property};
use crate::server::VERSION;

pub(super) const USAGE: &str = "ekd [OPTIONS]\n       ekd start|stop|restart|reset|rm|status|logs|env [INSTANCE] [OPTIONS]\n       \
                                ekd list\n       \
                                ekd run [OPTIONS] -- COMMAND...\n       \
                                ekd cluster [OPTIONS] [-- COMMAND...]";

const ABOUT: &str = "Run a single-node etcd server

ekd takes etcd's flags and uses etcd's data directory format. Each etcd flag can also be set in the \
environment: --data-dir is ETCD_DATA_DIR. With --config-file, the file replaces etcd's flags and \
variables. The flag names of etcd 3.4 to 3.6 are accepted too.

EKD_SEED, EKD_LOG_REQUESTS and EKD_EXIT_WITH_PARENT set the flags with those names. \
EKD_DEFAULT_HOST replaces 127.0.0.1 as the default listen address. The container image sets it.";

const EXAMPLES: &str = "Examples:
  ekd start
  eval \"$(ekd env)\"
  ekd --from backup.db.gz --port 23790
  ekd run -- cargo test";

const RUN_ABOUT: &str = "Run a command against a temporary server

The server uses a free port and a temporary directory, unless flags say otherwise. The command \
finds the endpoint in ETCDCTL_ENDPOINTS, ETCD_ENDPOINTS, ETCD_ENDPOINT and EKD_ENDPOINT, or in \
EKD_HOST and EKD_PORT. When the command exits, ekd stops the server and exits with the command's status.

Generated certificates are passed in ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY. With --seed or \
--auto-auth, root's login is passed in ETCDCTL_USER. EKD_CREDENTIALS marks these variables, so that \
ekctl does not use them with the context of another cluster.

Variables that describe another server are ignored: its \
directories, addresses, cluster, keys, log files and config file. The TLS variables apply only with \
--listen-client-urls or --cert-file.";

const RUN_EXAMPLES: &str = "The command finds the server in ETCDCTL_ENDPOINTS and ETCD_ENDPOINTS.
All options of `ekd help flags` apply.

Examples:
  ekd run -- go test ./...
  ekd run --seed dev.yaml --auto-mtls -- pytest
  ekd run --log-requests -- ./my-service
  ekd run --from backup.db -- ekctl get --prefix /app/";

/// Returns the definition of `ekd` for help, man pages and completions.
pub(crate) fn command() -> clap::Command {
    described("ekd", ABOUT)
        .version(env!("CARGO_PKG_VERSION"))
        .override_usage(USAGE)
        .after_help(EXAMPLES)
        .args(Flag::all().filter(|flag| *flag != Flag::Forget).map(argument))
        .subcommand(super::background::help::start_command())
        .subcommands(super::background::help::control_commands())
        .subcommand(run_command())
        .subcommand(super::cluster::command())
        .subcommand(crate::cmd::completion::command("ekd"))
        .subcommand(help_command())
        .subcommand(version_command())
        .disable_help_subcommand(true)
}

/// Returns the page of `ekd --help`, which has the commands and the flags that etcd lacks.
pub(super) fn main_page() -> String {
    let shown = |flag: &Flag| match flag {
        Flag::DataDir | Flag::Name | Flag::ConfigFile => true,
        Flag::Forget => false,
        _ => flag.support() == FlagSupport::Own && !flag.has(Property::Unpacking),
    };
    let flags = Flag::all()
        .filter(shown)
        .map(|flag| argument(flag).help_heading(None).hide_short_help(false));
    let page = described("ekd", ABOUT)
        .version(env!("CARGO_PKG_VERSION"))
        .override_usage(USAGE)
        .args(flags)
        .disable_help_flag(true)
        .subcommands(command().get_subcommands().cloned())
        .disable_help_subcommand(true)
        .after_help(format!("`ekd help flags` lists all flags, with etcd's.\n\n{EXAMPLES}"));
    with_switches(page).render_help().to_string()
}

/// Returns the page of `etcd --help`.
pub(super) fn etcd_page() -> String {
    let hide_unless_run = |command: clap::Command| {
        let is_hidden = command.get_name() != "run";
        command.hide(is_hidden)
    };
    command()
        .mut_subcommands(hide_unless_run)
        // The default of the table holds only under the name `ekd`.
        .mut_arg(Flag::GuardMembership.name(), |arg| arg.hide_default_value(true))
        .render_long_help()
        .to_string()
}

/// Returns the page of `ekd help flags`.
pub(super) fn flags_page() -> String {
    let page = described("ekd", ABOUT).override_usage(USAGE).args(Flag::all().map(argument));
    with_switches(page).render_long_help().to_string()
}

pub(super) fn help_command() -> clap::Command {
    let topic = clap::Arg::new("topic").value_name("COMMAND").num_args(0..);
    described("help", "Show the help of a command, or list all flags")
        .override_usage("ekd help [COMMAND]")
        .arg(topic.help("The command to describe, or `flags` for all flags of a server"))
        .after_help("Examples:\n  ekd help start\n  ekd help flags")
}

pub(super) fn version_command() -> clap::Command {
    described("version", "Print the version")
        .override_usage("ekd version")
        .after_help("Examples:\n  ekd version")
}

pub(super) fn run_command() -> clap::Command {
    let command = clap::Arg::new("command").last(true).num_args(1..).required(true);
    described("run", RUN_ABOUT)
        .args(development_flags(&[Flag::DataDir]))
        .mut_arg("data-dir", |arg| arg.help("Keep the data here [default: a temporary directory]"))
        .mut_arg("port", |arg| arg.default_value("0"))
        .arg(
            subcommand_argument(Flag::Detach).short('d').help("Without a command: run `ekd start`"),
        )
        .override_usage("ekd run [OPTIONS] -- COMMAND...")
        .after_help(RUN_EXAMPLES)
        .arg(command.help("Program to run, and its arguments"))
}

/// Returns the flags `first`, and then those that a development server usually needs.
pub(super) fn development_flags(first: &[Flag]) -> Vec<clap::Arg> {
    first
        .iter()
        .copied()
        .chain(Flag::with(Property::Development))
        .map(subcommand_argument)
        .collect()
}

/// Defines a flag of the table for a subcommand, which has short forms.
pub(super) fn subcommand_argument(flag: Flag) -> clap::Arg {
    let arg = argument(flag).help_heading(None).hide_short_help(false);
    match flag {
        Flag::DataDir => arg.short('D'),
        Flag::Port => arg.short('p'),
        _ => arg,
    }
}

pub(super) fn described(name: &'static str, about: &'static str) -> clap::Command {
    clap::Command::new(name).about(about.lines().next().unwrap_or(about)).long_about(about)
}

pub(super) fn argument(flag: Flag) -> clap::Arg {
    let arg = clap::Arg::new(flag.name())
        .long(flag.name())
        .help(flag.help())
        .help_heading(flag.heading())
        .value_name(value_name(flag))
        .hide(flag.support() == FlagSupport::Obsolete)
        .hide_short_help(!flag.has(Property::Common) && !flag.has(Property::Development));
    let arg = match flag {
        Flag::TestControls => {
            arg.help("Let tests inject faults and reset the data").long_help(flag.help())
        }
        Flag::GuardMembership => arg.help("Reject a second voting member").long_help(flag.help()),
        Flag::ClientCertAllowedCn => {
            arg.help("Accept only these client certificates").long_help(flag.help())
        }
        Flag::LogRequests => arg.help("Log one line for each call").long_help(flag.help()),
        _ => arg,
    };
    let arg = if matches!(flag.default_value(), "" | "false") {
        arg
    } else {
        arg.default_value(flag.default_value())
    };
    match flag.kind() {
        FlagKind::Bool => arg.num_args(0..=1).require_equals(true).default_missing_value("true"),
        _ => arg,
    }
}

fn value_name(flag: Flag) -> &'static str {
    let is_size = flag.has(Property::Bytes) || flag == Flag::MaxUnpackedSize;
    match flag.kind() {
        FlagKind::Bool => "BOOL",
        FlagKind::Duration => "DURATION",
        _ if is_size => "SIZE",
        FlagKind::Int | FlagKind::Uint | FlagKind::Uint32 => "N",
        FlagKind::Urls | FlagKind::Origins => "URLS",
        FlagKind::List | FlagKind::Gates => "LIST",
        _ => text_value_name(flag),
    }
}

fn text_value_name(flag: Flag) -> &'static str {
    if flag.has(Property::File) {
        "FILE"
    } else if flag.has(Property::Directory) {
        "DIR"
    } else if flag.has(Property::Backup) || flag == Flag::ArchivePath {
        "PATH"
    } else if flag == Flag::MaxArchiveEntries {
        "N"
    } else {
        "TEXT"
    }
}

/// Under the name `etcd`, the text has etcd's format, which scripts parse.
pub(super) fn version(as_etcd: bool) -> String {
    let own = env!("CARGO_PKG_VERSION");
    if !as_etcd {
        return format!("ekd {own} (tells clients that it is etcd {VERSION})\n");
    }
    let system = std::env::consts::OS.replace("macos", "darwin");
    let machine = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    format!(
        "etcd Version: {VERSION}\nGit SHA: ekd {own}\nGo Version: none\nGo OS/Arch: {system}/{machine}\n"
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn definition_is_consistent() {
        super::command().debug_assert();
    }
}
