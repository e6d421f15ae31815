//! The top-level commands of `ekctl`, with their summaries.
//!
//! Put the rest of a command's help on its argument type, unless that type is shared.

use std::ffi::OsString;

use clap::Args as _;

use super::commands::{
    alarm, auth, backup, bench, browse, check, compaction, context, copy, defrag, del, diff,
    doctor, downgrade, edit, elect, endpoint, export, get, grep, history, import, k8s, lease, lock,
    ls, make_mirror, member, move_leader, put, revert, role, snapshot, status, top, tree, txn,
    user, wait, watch,
};
use super::globals::Globals;
use crate::cmd::formats;
use crate::cmd::parser::{CommandTree, NATIVE_ONLY, Style, commands};

const ABOUT: &str = "Read and write keys, and manage an etcd cluster";
const EXAMPLES: &str = concat!(
    "  ekctl put /app/port 8080\n",
    "  ekctl get /app/port\n",
    "  ekctl del /app/port\n",
    "  ekctl snapshot save backup.db\n",
    "  ekutl snapshot restore backup.db --data-dir restored.etcd",
);

/// The command line of `ekctl`.
#[derive(Debug, clap::Parser)]
#[command(name = "etcdctl", about = ABOUT, after_long_help = EXAMPLES, arg = formats::online())]
pub(crate) struct Ctl {
    #[command(flatten)]
    pub globals: Globals,
    #[command(subcommand)]
    pub command: Command,
}

commands! {
    /// The commands in etcdctl's order, which is also the order of suggestions.
    #[derive(Debug)]
    pub(crate) enum Command {
        /// Read a key or a range of keys
        "get" Get(get::GetArgs);
        /// Write a key
        "put" Put(put::PutArgs);
        /// Delete a key or a range of keys
        "del" Del(del::DelArgs);
        /// Compare keys, then run requests atomically
        "txn" Txn(txn::TxnArgs);
        /// Discard the history before a revision
        "compaction" Compaction(compaction::CompactionArgs);
        /// List or clear alarms
        "alarm" Alarm(alarm::Alarm);
        /// Release free space in members' database files
        "defrag" Defrag(defrag::DefragArgs);
        /// Show the health, status or hash of each endpoint
        "endpoint" Endpoint(endpoint::Endpoint);
        /// Make another member the leader
        "move-leader" MoveLeader(move_leader::MoveLeaderArgs);
        /// Print changes to keys as they happen
        "watch" Watch(watch::WatchArgs);
        /// Show the client and API versions
        "version" Version(Ignored)
            .override_usage("version")
            .after_long_help("  ekctl version");
        /// Manage leases, which make keys expire
        "lease" Lease(lease::Lease);
        /// List or change the members of the cluster
        "member" Member(member::Member);
        /// Back up a member's database
        "snapshot" Snapshot(snapshot::Snapshot);
        /// Back up continuously, to a directory or S3
        "backup" Backup(backup::BackupArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Copy keys to another cluster and keep them in sync
        "make-mirror" MakeMirror(make_mirror::MirrorArgs);
        /// Hold a lock until interrupted, or while a command runs
        "lock" Lock(lock::LockArgs);
        /// Campaign in an election, or follow its leader
        "elect" Elect(elect::ElectArgs);
        /// Set up authentication
        "auth" Auth(auth::Auth);
        /// Manage users and their roles
        "user" User(user::User);
        /// Manage roles and their permissions
        "role" Role(role::Role);
        /// Test whether a cluster can handle a workload
        "check" Check(check::Check);
        /// Print a shell completion script
        "completion" Completion(Ignored)
            .override_usage("completion <bash|zsh|fish|powershell>")
            .long_about(concat!(
                "Print a shell completion script\n\n",
                "Load the script from the startup file of your shell. zsh must run compinit first.",
            ))
            .after_long_help(concat!(
                "  source <(ekctl completion bash)\n",
                "  ekctl completion zsh > \"${fpath[1]}/_ekctl\"\n",
                "  ekctl completion fish > ~/.config/fish/completions/ekctl.fish\n",
                "  ekctl completion powershell >> $PROFILE",
            ));
        /// Prepare the cluster for the previous minor version
        "downgrade" Downgrade(downgrade::Downgrade);
        /// Measure throughput and latency under load
        "bench" Bench(bench::Bench)
            .next_help_heading(NATIVE_ONLY);
        /// Browse live keys, values and history in the terminal
        "browse" Browse(browse::BrowseArgs)
            .next_help_heading(NATIVE_ONLY);
        /// List one level of keys
        "ls" Ls(ls::LsArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Show how long a key has left until it expires
        "ttl" Ttl(lease::TimetoliveArgs)
            .next_help_heading(NATIVE_ONLY)
            .override_usage("ttl [options] <key>")
            .after_long_help("  ekctl ttl /app/session");
        /// Show keys as a directory tree
        "tree" Tree(tree::TreeArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Show the revisions of a key, or the latest changes
        "history" History(history::HistoryArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Wait until a key exists, has a value, or is gone
        "wait" Wait(wait::WaitArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Search keys and decoded values
        "grep" Grep(grep::GrepArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Compare the cluster with a backup or an earlier revision
        "diff" Diff(diff::DiffArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Show the role, size and lag of every member
        "status" Status(status::StatusArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Check the health of a cluster and suggest fixes
        "doctor" Doctor(doctor::DoctorArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Show which keys use the most space or change most often
        "top" Top(top::TopArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Write keys and their leases to a portable file
        "export" Export(export::ExportArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Load keys from an export, the output of get, or a YAML map
        "import" Import(import::ImportArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Change a value in your editor
        "edit" Edit(edit::EditArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Copy a key or a prefix
        "cp" Cp(copy::CopyArgs)
            .next_help_heading(NATIVE_ONLY)
            .override_usage("cp [options] <source> <destination>")
            .after_long_help(concat!(
                "  ekctl cp /app/config /app/config.old\n",
                "  ekctl cp /prod/ /staging/ --prefix --dry-run",
            ));
        /// Rename a key or a prefix
        "mv" Mv(copy::CopyArgs)
            .next_help_heading(NATIVE_ONLY)
            .override_usage("mv [options] <source> <destination>")
            .after_long_help(concat!(
                "  ekctl mv /app/host /app/hostname\n",
                "  ekctl mv /app/ /shop/ --prefix --dry-run",
            ));
        /// Return keys to their state at a revision or in a backup
        "revert" Revert(revert::RevertArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Recover, audit, decode and encode Kubernetes objects
        "k8s" K8s(k8s::K8sArgs)
            .next_help_heading(NATIVE_ONLY);
        /// Save connection settings and switch between clusters
        "context" Context(context::ClusterContexts)
            .next_help_heading(NATIVE_ONLY);
        /// List the flags that every command accepts
        "options" Options(Ignored)
            .override_usage("options")
            .after_long_help("  ekctl options");
    }
}

impl CommandTree for Ctl {
    fn outline() -> clap::Command {
        // `augment_args` overwrites the description, so set it afterwards.
        Globals::augment_args(clap::Command::new(STYLE.name))
            .about(ABOUT)
            .long_about(None)
            .after_long_help(EXAMPLES)
            .arg(formats::online())
            .subcommands(Command::outlines())
    }

    fn in_full(name: &str) -> Option<clap::Command> {
        Command::in_full(name)
    }
}

/// The arguments of a command that has no flags.
#[derive(Debug, clap::Args)]
#[command(arg = formats::text_only())]
pub(crate) struct Ignored {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// How etcdctl 3.7 lays out its help.
pub(crate) const STYLE: Style = Style {
    name: "etcdctl",
    our_name: "ekctl",
    groups: &[
        (
            "Keys",
            &[
                "get",
                "ls",
                "put",
                "del",
                "watch",
                "edit",
                "cp",
                "mv",
                "revert",
                "wait",
                "lease",
                "ttl",
                "txn",
                "compaction",
            ],
        ),
        (
            "Cluster",
            &[
                "status",
                "doctor",
                "context",
                "snapshot",
                "backup",
                "member",
                "endpoint",
                "alarm",
                "defrag",
                "move-leader",
                "downgrade",
            ],
        ),
        (
            "Analyze and copy",
            &["tree", "grep", "history", "diff", "top", "browse", "export", "import", "k8s"],
        ),
        ("Coordination", &["lock", "elect"]),
        ("Access control", &["auth", "user", "role"]),
        ("Tools", &["make-mirror", "check", "bench", "completion", "options", "version", "help"]),
    ],
    help_footer: "Run \"etcdctl options\" to list the flags that every command accepts.\n",
    help_has_description: true,
    hides_globals: true,
    root_has_help: true,
    keeps_errors: false,
    says_errors_twice: false,
    whole_names: false,
    bare_usage: &["completion"],
    exact_args: &[("completion", 1)],
    values: &[
        ("", "write-out", &["fields", "json", "protobuf", "simple", "table"]),
        ("get", "consistency", &["l", "s"]),
        ("get", "order", &["ASCEND", "DESCEND"]),
        ("get", "sort-by", &["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"]),
        ("perf", "load", &["small", "medium", "large", "xLarge"]),
        ("completion", "", &["bash", "zsh", "fish", "powershell"]),
    ],
};

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::CommandTree as _;

    #[test]
    fn debug_output_hides_secrets() {
        for line in [
            "ekctl get k --user app:hunter2 --password hunter2 --auth-jwt-token hunter2",
            "ekctl make-mirror standby:2379 --dest-user app:hunter2 --dest-password hunter2",
            "ekctl user add app:hunter2 --new-user-password hunter2",
        ] {
            let parsed = <super::Ctl as clap::Parser>::try_parse_from(line.split(' ')).unwrap();
            let text = format!("{parsed:?}");
            let bytes = format!("{:?}", b"hunter2");
            assert!(!text.contains("hunter2"), "{text}");
            assert!(!text.contains(bytes.trim_matches(['[', ']'])), "{text}");
        }
    }

    #[test]
    fn definitions_are_valid() {
        super::Ctl::command().debug_assert();
    }

    #[test]
    fn outline_matches_the_full_tree() {
        let outline = super::Ctl::outline();
        let full = super::Ctl::command();
        let args =
            |command: &clap::Command| format!("{:?}", command.get_arguments().collect::<Vec<_>>());
        assert_eq!(args(&outline), args(&full));
        let summary = |command: &clap::Command| {
            let about = command.get_about();
            let heading = command.get_next_help_heading();
            format!("{} {about:?} {heading:?} {}", command.get_name(), command.is_hide_set())
        };
        let all = |root: &clap::Command| root.get_subcommands().map(summary).collect::<Vec<_>>();
        assert_eq!(all(&outline), all(&full));
    }
}
