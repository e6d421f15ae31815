//! The definitions of `ekd start`, `stop`, `restart`, `reset`, `list`, `rm`, `status`, `logs` and `env`.

use clap::builder::NonEmptyStringValueParser;
use clap::{Arg, ArgAction, Command, value_parser};

use super::script::Syntax;
use crate::cmd::serve::help::{described, development_flags, subcommand_argument};
use crate::deployment::server_config::{Flag, Property};

const START_ABOUT: &str = "Start an instance in the background, and print its endpoint

The command returns when the server is ready. The data directory identifies the server, and holds \
its log, ekd.log. With --ephemeral or --from, <name>.etcd does both, but receives no data. The server \
stops if its directory, or the member directory in it, is moved or removed.

A server that keeps its data starts with the settings and the port of its last start. A flag or a \
variable replaces only its own setting. --force-new-cluster and --unsafe-no-fsync are not remembered.

If the server already runs with the same settings, the command prints its endpoint and succeeds. \
If it runs with other settings, the command fails.";

const START_EXAMPLES: &str = "All options of `ekd help flags` apply.

Examples:
  ekd start
  eval \"$(ekd env)\"
  ekd start --name second --port 0 --auto-mtls
  ekd start --ephemeral --port 0 --seed dev.yaml";

const STOP_ABOUT: &str = "Stop an instance

The command returns when the port and the directory are free. It keeps the data, unless that is temporary.

If no server runs there, the exit code is 0. It is 1 if the command names no instance, and another \
one runs in this directory, or in a parent below the home directory.";

const RESET_ABOUT: &str = "Replace an instance's data with its seed, another seed or a backup

The instance keeps its port, its certificates and its generated login, so the variables of `ekd env` \
stay valid. Without a flag, it gets its remembered seed, or else EKD_SEED, or else an empty store. The server runs afterwards.

The command builds the new store first, so a bad input loses nothing. It replaces only a store \
that `ekd rm` may delete. The instance's login must work in a backup. If ekd does not know root's \
password, the backup must have the same hash of it as the instance, unless you pass --force.";

const RESET_EXAMPLES: &str = "Examples:
  ekd reset
  ekd reset --seed dev.yaml --yes
  ekctl snapshot save checkpoint.db
  ekd reset --from checkpoint.db";

const RESTART_ABOUT: &str = "Restart an instance with the same settings

The new server keeps the endpoint and the credentials, so the variables of `ekd env` stay valid. \
It reads its config file again. Temporary data begins again from its seed or backup.

A flag or a variable replaces only its own setting. The command checks the settings before it stops \
the server. It starts an instance that has stopped.";

const LIST_ABOUT: &str = "List your instances and local clusters

The list has every directory in which you have started one, until that directory is removed.";

const RM_ABOUT: &str = "Stop an instance, and delete its data

The command deletes a store only if `ekd start` or `ekd cluster` has created it, or a restore in \
place has replaced such a store. --force covers any other store of one member. It also deletes the \
remembered settings, the log and the generated credentials. It keeps all other files, and follows no link.";

const LOGS_ABOUT: &str = "Print the end of an instance's log

A terminal gets readable text, and a pipe gets the lines as they are in the file. The command also \
works after the server has stopped or crashed, if its log still exists. Unlike the other commands, it \
also takes the name of an instance in another directory.";

const STATUS_ABOUT: &str = "Show whether an instance runs, and its main settings

The exit code is 0 if it runs, and 3 if it does not. It is 1 if the server does not answer, or if \
another program uses the directory.";

const ENV_ABOUT: &str = "Print the variables that point a shell at an instance

They are those of `ekd run`, and can include root's password. If no server runs, the text sets \
an endpoint that cannot connect, and fails.

--unset returns to the target from before the last `ekd env`. Repeated calls for one server count \
once. It never leaves the server of `ekd run` or `ekd cluster`.";

const ENV_EXAMPLES: &str = "Examples:
  eval \"$(ekd env)\"
  eval \"$(ekd env --unset)\"
  ekd env -w fish | source
  ekd env -w plain >> \"$GITHUB_ENV\"";

pub(in crate::cmd::serve) fn start_command() -> Command {
    described("start", START_ABOUT)
        .override_usage("ekd start [INSTANCE] [OPTIONS]")
        .arg(instance())
        .args(development_flags(&[Flag::DataDir, Flag::Name, Flag::Ephemeral, Flag::Forget]))
        .after_help(START_EXAMPLES)
}

pub(in crate::cmd::serve) fn control_commands() -> [Command; 8] {
    let format = Arg::new("write-out").short('w').long("write-out").value_name("FORMAT");
    let format = format.short_alias('o').help("Output format");
    let json = format.clone().value_parser(["simple", "json", "ndjson"]).default_value("simple");
    let all = Arg::new("all").short('a').long("all").action(ArgAction::SetTrue);
    let unset = Arg::new("unset").long("unset").action(ArgAction::SetTrue);
    let follow = Arg::new("follow").short('f').long("follow").action(ArgAction::SetTrue);
    let lines = Arg::new("lines").short('n').long("lines").alias("tail").value_name("N");
    let lines = lines.value_parser(value_parser!(u64)).default_value("20");
    [
        control("stop", STOP_ABOUT)
            .override_usage("ekd stop [INSTANCE] [OPTIONS]")
            .arg(selector("pid-file", "FILE", "The server's PID file").conflicts_with_all([
                "data-dir",
                "name",
                "config-file",
                "instance",
            ]))
            .arg(all.clone().help("Stop everything in `ekd list`").exclusive(true))
            .after_help(
                "Examples:\n  ekd stop --name ci\n  ekd stop --all\n  ekd stop --pid-file ekd.pid",
            ),
        described("restart", RESTART_ABOUT)
            .override_usage("ekd restart [INSTANCE] [OPTIONS]")
            .arg(instance())
            .args(development_flags(&[Flag::DataDir, Flag::Name, Flag::Forget]))
            .after_help(
                "All options of `ekd help flags` apply.\n\n\
                 Examples:\n  ekd restart\n  ekd restart --name ci --log-requests",
            ),
        reset_command(),
        described("list", LIST_ABOUT)
            .aliases(["ls", "ps"])
            .override_usage("ekd list [OPTIONS]")
            // As with `docker ps --all`, the list has the stopped instances.
            .args([json.clone(), all.hide(true)])
            .after_help("Examples:\n  ekd list\n  ekd list -w json | jq -r '.[].data_dir'"),
        control("rm", RM_ABOUT)
            .override_usage("ekd rm [INSTANCE] [OPTIONS]")
            .args(consent_flags())
            .after_help("Examples:\n  ekd rm\n  ekd rm --name ci --yes"),
        control("status", STATUS_ABOUT)
            .alias("inspect")
            .override_usage("ekd status [INSTANCE] [OPTIONS]")
            .arg(json.value_parser(["simple", "json", "ndjson", "env"]))
            .after_help("Examples:\n  ekd status -w json | jq -r .endpoint"),
        control("logs", LOGS_ABOUT)
            .override_usage("ekd logs [INSTANCE] [OPTIONS]")
            .arg(follow.help("Keep printing new lines, also after a restart"))
            .arg(lines.help("Number of lines to print from the end"))
            .after_help("Examples:\n  ekd logs -f\n  ekd logs --name ci -n 100"),
        control("env", ENV_ABOUT)
            .override_usage("ekd env [INSTANCE] [OPTIONS]")
            .arg(format.value_parser(value_parser!(Syntax)).default_value("sh"))
            .arg(unset.help("Print the text that undoes the last `ekd env`"))
            .after_help(ENV_EXAMPLES),
    ]
}

fn reset_command() -> Command {
    let input = |flag: Flag, help: &'static str| {
        subcommand_argument(flag).help(help).value_parser(NonEmptyStringValueParser::new())
    };
    let unpacking = |flag| subcommand_argument(flag).requires("from").hide_short_help(true);
    control("reset", RESET_ABOUT)
        .override_usage("ekd reset [INSTANCE] [OPTIONS]")
        .arg(input(Flag::Seed, "Load this YAML, JSON or export file, and remember it"))
        .arg(
            input(Flag::From, "Load a copy of this backup")
                .conflicts_with_all(["seed", "auto-auth"]),
        )
        .arg(subcommand_argument(Flag::AutoAuth))
        .args(Flag::with(Property::Unpacking).map(unpacking))
        .args(consent_flags())
        .after_help(RESET_EXAMPLES)
}

fn consent_flags() -> [Arg; 2] {
    let switch = |name: &'static str| Arg::new(name).long(name).action(ArgAction::SetTrue);
    [
        switch("yes").short('y').help("Do not ask; required without a terminal"),
        switch("force").help("Also delete a store of one member that `ekd start` has not created"),
    ]
}

/// Finds one of the [`control_commands`] by its name or an alias.
pub(in crate::cmd::serve) fn control_command(name: &str) -> Option<Command> {
    control_commands()
        .into_iter()
        .find(|it| it.get_name() == name || it.get_all_aliases().any(|alias| alias == name))
}

fn control(name: &'static str, about: &'static str) -> Command {
    described(name, about).args([
        instance().conflicts_with_all(["data-dir", "name", "config-file"]),
        selector("data-dir", "DIR", "The server's data directory [default: <name>.etcd]")
            .short('D'),
        selector("name", "TEXT", "The server's name [default: default]"),
        selector("config-file", "FILE", "The server's config file")
            .conflicts_with_all(["data-dir", "name"]),
    ])
}

fn instance() -> Arg {
    let arg =
        Arg::new("instance").value_name("INSTANCE").value_parser(NonEmptyStringValueParser::new());
    arg.help("The name of an instance in this directory, or a data directory")
}

/// An empty value, as from an unset variable, must not select the default server.
fn selector(name: &'static str, value: &'static str, help: &'static str) -> Arg {
    let arg = Arg::new(name).long(name).value_name(value).help(help);
    arg.value_parser(NonEmptyStringValueParser::new())
}
