//! The commands and global flags of `ekutl`.

use std::ffi::OsString;

use super::{analysis, defrag, get, hashkv, members, migrate, recovery, snap, snapshot, verify};
use crate::base::go::flags::GoDuration;
use crate::cmd::formats;
use crate::cmd::input::InputArgs;
use crate::cmd::parser::{self, CommandTree, Style};

use clap::Arg;

/// The command line of `ekutl`.
#[derive(Debug, clap::Parser)]
#[command(
    name = "etcdutl",
    about = "Inspect, restore and repair etcd snapshots and data directories",
    after_help = "Inputs may be gzip, zstd, xz, zip or tar files. The file name - reads stdin. \
        An input may also be an s3:// URL, or a continuous backup as LOCATION@TIME.",
    after_long_help = "  sudo ekutl doctor\n  ekutl verify backup.db.gz\n  \
        ekutl snapshot restore backup.db.gz --data-dir restored.etcd\n  \
        ekutl get /app/ --prefix /var/lib/etcd"
)]
#[command(mut_subcommands = parser::with_data_dir_flag, arg = formats::offline())]
pub(crate) struct Utl {
    #[command(flatten)]
    pub(super) globals: Globals,
    #[command(subcommand)]
    pub(super) command: Command,
}

impl CommandTree for Utl {}

/// The flags that every command takes.
#[derive(Debug, clap::Args)]
pub(super) struct Globals {
    /// How long to wait for the database lock; 0 waits forever
    #[arg(long, global = true, value_name = "duration", default_value = "10s")]
    pub(super) timeout: GoDuration,
    /// Output format: fields, json, protobuf, simple or table
    #[arg(long, short = 'w', global = true, value_name = "string", default_value = "simple")]
    pub(super) write_out: OsString,
    /// Read files with pread instead of mapping them
    #[arg(long, global = true, help_heading = parser::NATIVE_ONLY)]
    pub(super) no_mmap: bool,
    /// Exit with 1 only for a finding: with 128 for a usage error, and 2 for other errors
    #[arg(long, global = true, help_heading = parser::NATIVE_ONLY, hide_short_help = true)]
    pub(super) strict_exit: bool,
    /// When to use color (default: auto, which colors only a terminal)
    #[arg(long, global = true, value_name = "auto|always|never", help_heading = parser::NATIVE_ONLY)]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub(super) color: Option<clap::ColorChoice>,
    #[command(flatten)]
    pub(super) input: InputArgs,
}

/// The flags of [`Globals`] that consume the next argument.
pub(super) const GLOBAL_VALUE_FLAGS: &[&str] = &[
    "--timeout",
    "--write-out",
    "-w",
    "--archive-path",
    "--max-unpacked-size",
    "--max-archive-entries",
    "--identity",
    "--color",
];

// A doc comment on a variant would replace the description on its argument type.
#[derive(Debug, clap::Subcommand)]
pub(super) enum Command {
    Snapshot(snapshot::Snapshot),
    /// List, restore, verify or prune a continuous backup
    #[command(
        override_usage = "backup <subcommand>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "`ekctl backup run` writes the backup, to a directory or an s3:// URL. Other \
            commands read it as LOCATION, LOCATION@REVISION or LOCATION@TIME.",
        after_long_help = "  ekutl backup list /var/backups/etcd\n  \
            ekutl get /app/color '/var/backups/etcd@2m ago'"
    )]
    Backup(super::backup::BackupArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Bbolt(super::bbolt::BboltArgs),
    Check(super::check::CheckArgs),
    Defrag(defrag::DefragArgs),
    Hashkv(hashkv::HashkvArgs),
    Migrate(migrate::MigrateArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Members(members::MembersArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Lease(super::lease::LeaseArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Snap(snap::SnapArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY, alias = "info")]
    Status(super::status::StatusArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Verify(verify::VerifyArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Get(get::GetArgs),
    #[command(next_help_heading = parser::NATIVE_ONLY)]
    Logs(super::logs::LogsArgs),
    #[command(flatten)]
    Analysis(analysis::Command),
    #[command(flatten)]
    Recovery(recovery::Command),
    /// Show the tool and API versions
    #[command(
        override_usage = "version",
        after_long_help = "  ekutl version",
        arg = formats::no_effect()
    )]
    Version(Ignored),
    /// Print a tab completion script for a shell
    #[command(
        override_usage = "completion [bash|zsh|fish|powershell]",
        after_long_help = "  source <(ekutl completion bash)",
        arg = formats::no_effect()
    )]
    Completion(Ignored),
}

/// Positional arguments that the parser does not check.
#[derive(Debug, clap::Args)]
pub(super) struct Ignored {
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

/// The help layout and completion values of `ekutl`.
pub(crate) const STYLE: Style = Style {
    name: "etcdutl",
    our_name: "ekutl",
    groups: &[
        ("Diagnose", &["doctor", "status", "verify", "logs"]),
        ("Restore and recover", &["snapshot", "backup", "salvage", "auth"]),
        (
            "Read and analyze",
            &[
                "get", "ls", "tree", "grep", "history", "diff", "top", "churn", "browse", "export",
                "report", "k8s",
            ],
        ),
        ("Maintain", &["defrag", "migrate", "check"]),
        ("Inspect the storage", &["members", "lease", "hashkv", "snap", "bbolt"]),
    ],
    help_footer: "",
    help_has_description: false,
    hides_globals: false,
    root_has_help: false,
    keeps_errors: false,
    says_errors_twice: true,
    whole_names: false,
    bare_usage: &["completion"],
    exact_args: &[("hashkv", 1), ("completion", 1)],
    values: &[
        ("", "write-out", &["fields", "json", "protobuf", "simple", "table"]),
        ("get", "order", &["ASCEND", "DESCEND"]),
        ("get", "sort-by", &["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"]),
        ("completion", "", &["bash", "zsh", "fish", "powershell"]),
    ],
};

/// Describes `--timeout` for a command that can read a database in use.
pub(super) fn reader_timeout() -> Arg {
    parser::timeout_help("Wait this long for the lock instead of reading a database in use")
}

/// Describes `--timeout` for a command that takes no lock.
pub(super) fn unused_timeout() -> Arg {
    parser::timeout_help("No effect on this command")
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    #[test]
    fn definitions_are_valid() {
        super::Utl::command().debug_assert();
    }
}
