//! The commands and global flags of `ekutl`.

use std::ffi::OsString;

use super::{analysis, defrag, get, hashkv, members, migrate, recovery, snap, snapshot, verify};
use crate::cmd::compat::cobra::{self, Here, Style, Tree};
use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::input::InputArgs;

/// The command line of `ekutl`.
#[derive(Debug, clap::Parser)]
#[command(
    name = "etcdutl",
    about = "Inspect, restore and repair etcd snapshots and data directories",
    after_help = "Inputs may be gzip, zstd, xz, zip or tar files. The file name - reads stdin. \
        An input may also be an s3:// URL, or a continuous backup as LOCATION@TIME.",
    after_long_help = "  ekutl verify backup.db.gz\n  ekutl get /app/ --prefix /var/lib/etcd"
)]
#[command(mut_subcommands = cobra::with_data_dir_flag)]
pub struct Utl {
    #[command(flatten)]
    pub(super) globals: Globals,
    #[command(subcommand)]
    pub(super) command: Command,
}

impl Tree for Utl {}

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
    #[arg(long, global = true, help_heading = cobra::NATIVE_ONLY)]
    pub(super) no_mmap: bool,
    /// Exit with 1 only for a finding: with 128 for a usage error, and 2 for other errors
    #[arg(long, global = true, help_heading = cobra::NATIVE_ONLY, hide_short_help = true)]
    pub(super) strict_exit: bool,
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
];

// A doc comment on a variant would replace the description on its argument type.
#[derive(Debug, clap::Subcommand)]
pub(super) enum Command {
    Snapshot(snapshot::Snapshot),
    /// List, restore, verify or prune a continuous backup
    #[command(
        override_usage = "backup <subcommand>",
        next_help_heading = cobra::NATIVE_ONLY,
        after_help = "`ekctl backup run` writes the backup, to a directory or an s3:// URL. Other \
            commands read it as LOCATION, LOCATION@REVISION or LOCATION@TIME.",
        after_long_help = "  ekutl backup list /var/backups/etcd\n  \
            ekutl get /app/color '/var/backups/etcd@2m ago'"
    )]
    Backup(super::backup::BackupArgs),
    Check(super::check::CheckArgs),
    Defrag(defrag::DefragArgs),
    Hashkv(hashkv::HashkvArgs),
    Migrate(migrate::MigrateArgs),
    #[command(next_help_heading = cobra::NATIVE_ONLY)]
    Members(members::MembersArgs),
    #[command(next_help_heading = cobra::NATIVE_ONLY)]
    Snap(snap::SnapArgs),
    #[command(next_help_heading = cobra::NATIVE_ONLY)]
    Verify(verify::VerifyArgs),
    #[command(next_help_heading = cobra::NATIVE_ONLY)]
    Get(get::GetArgs),
    #[command(flatten)]
    Analysis(analysis::Command),
    #[command(flatten)]
    Recovery(recovery::Command),
    /// Show the tool and API versions
    #[command(override_usage = "version", after_long_help = "  ekutl version")]
    Version(Ignored),
    /// Print a tab completion script for a shell
    #[command(
        override_usage = "completion [bash|zsh|fish|powershell]",
        after_long_help = "  source <(ekutl completion bash)"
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
pub const STYLE: Style = Style {
    name: "etcdutl",
    our_name: "ekutl",
    groups: &[
        ("Inspect", &["get", "hashkv", "members", "snap", "verify"]),
        (
            "Analyze",
            &["browse", "tree", "grep", "top", "churn", "history", "diff", "export", "report"],
        ),
        ("Restore and maintain", &["snapshot", "backup", "defrag", "migrate", "check"]),
        ("Recover", &["doctor", "salvage", "auth", "k8s"]),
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
    here: &[
        ("status", "write-out", Here::Formats(&["fields", "json", "simple", "table"])),
        ("hashkv", "write-out", Here::Formats(&["fields", "json", "simple", "table"])),
        ("get", "write-out", Here::Formats(GET_FORMATS)),
        ("snap", "write-out", Here::Formats(&["json", "simple"])),
        ("snap", "timeout", Here::Says(READER_TIMEOUT)),
        ("members", "write-out", Here::Formats(&["json", "simple", "table"])),
        ("verify", "write-out", Here::Formats(&["json", "simple"])),
        ("tree", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("tree", "timeout", Here::Says(READER_TIMEOUT)),
        ("manifests", "write-out", Here::Formats(&["json", "yaml"])),
        ("manifests", "timeout", Here::Says(READER_TIMEOUT)),
        ("decode", "write-out", Here::Formats(&["json", "yaml"])),
        ("decode", "timeout", Here::Says(NO_EFFECT)),
        ("audit", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("audit", "timeout", Here::Says(READER_TIMEOUT)),
        ("grep", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("grep", "timeout", Here::Says(READER_TIMEOUT)),
        ("top", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("churn", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("diff", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("export", "write-out", Here::Formats(ANALYSIS_FORMATS)),
        ("report", "write-out", Here::Formats(&["json", "simple"])),
        ("doctor", "write-out", Here::Formats(&["json", "ndjson", "simple", "table", "yaml"])),
        ("salvage", "write-out", Here::Formats(&["json", "simple"])),
        ("show", "write-out", Here::Formats(&["json", "simple"])),
        ("reset-root", "write-out", Here::Formats(&["json", "simple"])),
        ("history", "write-out", Here::Formats(HISTORY_FORMATS)),
        ("backup list", "write-out", Here::Formats(&["json", "simple"])),
        ("backup list", "timeout", Here::Says(NO_EFFECT)),
        ("backup restore", "write-out", Here::Formats(&["json", "simple"])),
        ("backup restore", "timeout", Here::Says(NO_EFFECT)),
        ("backup verify", "write-out", Here::Formats(&["json", "simple"])),
        ("backup verify", "timeout", Here::Says(NO_EFFECT)),
        ("backup prune", "write-out", Here::Formats(&["json", "simple"])),
        ("backup prune", "timeout", Here::Says(NO_EFFECT)),
        ("v2store", "write-out", Here::Says(NO_EFFECT)),
        ("v2store", "timeout", Here::Says(READER_TIMEOUT)),
        ("defrag", "write-out", Here::Says(NO_EFFECT)),
        ("version", "write-out", Here::Says(NO_EFFECT)),
        ("completion", "write-out", Here::Says(NO_EFFECT)),
        ("migrate", "write-out", Here::Says(NO_EFFECT)),
        ("restore", "write-out", Here::Says(NO_EFFECT)),
        ("status", "timeout", Here::Says(READER_TIMEOUT)),
        ("hashkv", "timeout", Here::Says(READER_TIMEOUT)),
        ("get", "timeout", Here::Says(READER_TIMEOUT)),
        ("members", "timeout", Here::Says(READER_TIMEOUT)),
        ("verify", "timeout", Here::Says(READER_TIMEOUT)),
        ("top", "timeout", Here::Says(READER_TIMEOUT)),
        ("churn", "timeout", Here::Says(READER_TIMEOUT)),
        ("diff", "timeout", Here::Says(READER_TIMEOUT)),
        ("export", "timeout", Here::Says(READER_TIMEOUT)),
        ("browse", "write-out", Here::Says(NO_EFFECT)),
        ("browse", "timeout", Here::Says(READER_TIMEOUT)),
        ("report", "timeout", Here::Says(READER_TIMEOUT)),
        ("doctor", "timeout", Here::Says(READER_TIMEOUT)),
        ("salvage", "timeout", Here::Says(READER_TIMEOUT)),
        ("show", "timeout", Here::Says(READER_TIMEOUT)),
        ("reset-root", "timeout", Here::Says(READER_TIMEOUT)),
        ("history", "timeout", Here::Says(READER_TIMEOUT)),
        ("restore", "timeout", Here::Says(NO_EFFECT)),
    ],
};

const GET_FORMATS: &[&str] = &[
    "fields", "json", "k8s-json", "k8s-yaml", "ndjson", "protobuf", "raw", "simple", "table",
    "yaml",
];
const ANALYSIS_FORMATS: &[&str] = &["json", "ndjson", "simple", "yaml"];
const HISTORY_FORMATS: &[&str] = &["json", "k8s-json", "k8s-yaml", "ndjson", "simple", "yaml"];
const NO_EFFECT: &str = "No effect on this command";
const READER_TIMEOUT: &str = "Wait this long for the lock instead of reading a database in use";

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    #[test]
    fn definitions_are_valid() {
        super::Utl::command().debug_assert();
    }
}
