//! The definitions of `ekd cluster` and its control commands.

use clap::{Arg, ArgAction, Command, ValueHint, value_parser};

use crate::base::release::READABLE;
use crate::cmd::parser::as_switch;
use crate::cmd::serve::help::{argument, described};
use crate::deployment::server_config::{Flag, Property};

/// The flags that `ekd cluster` shares with `ekd`, with their help if it differs.
pub(super) const SHARED_FLAGS: [(Flag, Option<&str>); 10] = [
    (Flag::DataDir, Some("Keep the members' data and logs here [default: a temporary directory]")),
    (Flag::Seed, Some("Load a YAML, JSON or export file into a new cluster")),
    (Flag::From, Some("Start a new cluster with a copy of a backup or a data directory")),
    (Flag::ArchivePath, None),
    (Flag::MaxUnpackedSize, None),
    (Flag::MaxArchiveEntries, None),
    (Flag::Identity, None),
    (Flag::AutoAuth, None),
    (Flag::AutoMtls, None),
    (Flag::ReadyFile, Some("Write the endpoints to this file when the cluster is ready")),
];

const ABOUT: &str = "Run a cluster of real etcd processes on this machine

The members are named m0, m1 and so on, and use loopback ports. ekd stays in the foreground \
until it gets a signal or the command exits. No member outlives it. Any flag that is not listed \
here is passed to every member.

The command finds the members in ETCDCTL_ENDPOINTS and ETCD_ENDPOINTS, and gets credentials as with \
`ekd run`. ekd exits with the command's status.

A control command acts on the cluster in its --data-dir, or else in EKD_CLUSTER, which is set for \
the command. Without either, it acts on the only running cluster. It returns when every running \
member has reacted, for example by electing a leader or by noticing that it has none.";

const EXAMPLES: &str = "Examples:
  ekd cluster -- cargo test
  ekd cluster --etcd ~/etcd-3.7/etcd --from default.etcd --data-dir rehearsal
  ekd cluster --quota-backend-bytes 8000000
  ekd cluster -- sh -c 'ekd cluster isolate leader && ekctl doctor'";

const START_ABOUT: &str = "Start a member that is not running

Without a name, every member that is down is started. While any member runs, those that were \
removed from the cluster are skipped.

A member without data joins the cluster, if `ekctl member add` has added it. It can have a new \
name. Its peer URL must be a free port on 127.0.0.1.

Flags after -- are passed to etcd for this start only. --etcd, and a --data-dir after --, also \
apply to later starts of the member.";

const START_EXAMPLES: &str = "Examples:
  ekd cluster kill m0 && ekd cluster kill m1 && ekd cluster start
  ekd cluster stop m0 && ekd cluster start m0 --etcd ~/etcd-3.6/etcd
  ekd cluster start m1 -- --data-dir m1.restored";

pub(in crate::cmd::serve) fn command() -> Command {
    let shared = SHARED_FLAGS.map(|(flag, help)| {
        let arg = as_switch(argument(flag).help(help.unwrap_or(flag.help())));
        let is_rare = flag.has(Property::Unpacking) && flag != Flag::Identity;
        arg.help_heading(None).hide_short_help(is_rare)
    });
    let size = Arg::new("size").long("size").value_name("N");
    let port = Arg::new("port").long("port").value_name("PORT");
    let command = Arg::new("command").value_name("COMMAND").last(true).num_args(1..);
    described("cluster", ABOUT)
        .override_usage(
            "ekd cluster [OPTIONS] [ETCD FLAGS] [-- COMMAND...]\n       \
             ekd cluster <CONTROL COMMAND> [MEMBER] [OPTIONS]",
        )
        .after_help(EXAMPLES)
        .arg(size.help("Number of members, from 1 to 9 [default: 3]"))
        .arg(port.help("Client port of m0; m1 gets the next one, and so on [default: free ports]"))
        .arg(
            etcd().help(format!("The etcd program, of version {READABLE} [default: etcd in PATH]")),
        )
        .args(shared)
        .arg(command.help("Program to run while the cluster is up, and its arguments"))
        .subcommand_help_heading("Control commands")
        .subcommands(control_commands())
        .disable_help_subcommand(true)
}

fn etcd() -> Arg {
    Arg::new("etcd").long("etcd").value_name("PATH").value_hint(ValueHint::FilePath)
}

pub(super) fn control_commands() -> [Command; 8] {
    let flags = Arg::new("flags").value_name("ETCD FLAGS").last(true).num_args(1..);
    [
        control("status", "Show each member's state, role and endpoint")
            .override_usage("ekd cluster status [OPTIONS]"),
        on_member("kill", "End a member with SIGKILL"),
        on_member("stop", "Shut a member down with SIGTERM"),
        on_member("start", START_ABOUT)
            .override_usage("ekd cluster start [MEMBER] [OPTIONS] [-- ETCD FLAGS...]")
            .mut_arg("member", |member| {
                member
                    .required(false)
                    .help("A member's name, or `leader` [default: all that are down]")
            })
            .after_help(START_EXAMPLES)
            .arg(etcd().help("Run this etcd program, for example to rehearse an upgrade"))
            .arg(flags.requires("member").help("Flags for etcd")),
        on_member("pause", "Freeze a member with SIGSTOP"),
        on_member("resume", "Continue a paused member"),
        on_member("isolate", "Cut a member off from its peers, but not from clients"),
        on_member("heal", "Reconnect an isolated member")
            .override_usage("ekd cluster heal [MEMBER] [OPTIONS]")
            .mut_arg("member", |member| {
                member.required(false).help("A member's name, or `leader` [default: all members]")
            }),
    ]
}

fn control(name: &'static str, about: &'static str) -> Command {
    let directory = Arg::new("data-dir").long("data-dir").value_name("DIR");
    let directory = directory.value_parser(value_parser!(std::path::PathBuf));
    let format =
        Arg::new("write-out").short('w').short_alias('o').long("write-out").value_name("FORMAT");
    described(name, about)
        .arg(directory.value_hint(ValueHint::DirPath).help("The directory of the cluster"))
        .arg(
            format
                .value_parser(["simple", "json", "ndjson"])
                .default_value("simple")
                .help("Output format"),
        )
}

fn on_member(name: &'static str, about: &'static str) -> Command {
    let member = Arg::new("member").value_name("MEMBER").required(true);
    let no_wait = Arg::new("no-wait").long("no-wait").action(ArgAction::SetTrue);
    control(name, about)
        .override_usage(format!("ekd cluster {name} <MEMBER> [OPTIONS]"))
        .arg(member.help("A member's name, or `leader`"))
        .arg(no_wait.help("Do not wait for an election or for the loss of the leader"))
}
