//! The commands, flags and help text of `ek-dump-db` under each of its three names.

use std::ffi::OsString;

use super::kubernetes::DecodeArgs;
use crate::base::go::flags::GoDuration;
use crate::cmd::completion::SHELLS;
use crate::cmd::input::InputArgs;
use crate::cmd::parser::{CommandTree, NATIVE_ONLY, Style};

const BASE: Style = Style::plain("ek-dump-db");
pub(super) const NATIVE: Style = Style {
    groups: &[
        (
            "Buckets and rows",
            &["list-bucket", "buckets", "inspect", "iterate-bucket", "keys", "get", "hash"],
        ),
        (
            "Pages",
            &[
                "tree",
                "locate",
                "check",
                "info",
                "stats",
                "pages",
                "page",
                "page-item",
                "dump",
                "scan-keys",
            ],
        ),
    ],
    exact_args: &[("completion", 1)],
    values: &[("completion", "", SHELLS)],
    ..BASE
};
pub(super) const DUMP_DB: Style = Style { name: "etcd-dump-db", whole_names: true, ..BASE };
pub(super) const BBOLT: Style = Style { name: "bbolt", whole_names: true, ..BASE };

/// The command line of `ek-dump-db`.
#[derive(Debug, clap::Parser)]
#[command(
    name = "ek-dump-db",
    about = "Print the buckets, rows and pages of an etcd database",
    after_help = "Inputs may be gzip, zstd, xz, zip or tar files. The file name - reads stdin.",
    after_long_help = "  ek-dump-db iterate-bucket backup.db key --decode --limit 10"
)]
pub(crate) struct DumpDb {
    #[command(flatten)]
    pub(super) globals: Globals,
    #[command(subcommand)]
    pub(super) command: Command,
}

impl CommandTree for DumpDb {}

#[derive(Debug, Clone, Default, clap::Args)]
pub(super) struct Globals {
    /// Wait this long for the lock instead of reading a database in use
    #[arg(long, global = true, value_name = "duration")]
    pub(super) timeout: Option<GoDuration>,
    /// Read the file with pread instead of mapping it
    #[arg(long, global = true)]
    pub(super) no_mmap: bool,
    /// Output format: text, json (keys in base64) or ndjson (keys as text)
    #[arg(short = 'w', long, global = true, value_name = "format", default_value = "text")]
    pub(super) write_out: String,
    /// When to use color (default: auto, which colors only a terminal)
    #[arg(long, global = true, value_name = "auto|always|never")]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub(super) color: Option<clap::ColorChoice>,
    #[command(flatten)]
    pub(super) input: InputArgs,
}

/// The input, followed by the command's own arguments.
#[derive(Debug, Clone, clap::Args)]
pub(super) struct Args {
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct IterateArgs {
    /// Decode each row instead of printing its bytes
    #[arg(long)]
    pub(super) decode: bool,
    /// Print at most this many rows; 0 prints all
    #[arg(long, value_name = "uint", default_value = "0", hide_default_value = true)]
    pub(super) limit: u64,
    #[command(flatten)]
    pub(super) kubernetes: DecodeArgs,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct ScanArgs {
    #[command(flatten)]
    pub(super) kubernetes: DecodeArgs,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct CheckArgs {
    /// Check only the subtree under this page
    #[arg(long, value_name = "uint", default_value = "0", hide_default_value = true)]
    pub(super) from_page: u64,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct GetArgs {
    /// Encoding to print: auto, ascii-encoded, hex, bytes or redacted
    #[arg(long, value_name = "string", default_value = "auto")]
    pub(super) format: String,
    /// Encoding of the key argument: ascii-encoded or hex
    #[arg(long, value_name = "string", default_value = "ascii-encoded")]
    pub(super) parse_format: String,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct KeysArgs {
    /// Encoding to print: auto, ascii-encoded, hex, bytes or redacted
    #[arg(short, long, value_name = "string", default_value = "auto")]
    pub(super) format: String,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct PageArgs {
    /// Show every page
    #[arg(long)]
    pub(super) all: bool,
    /// Decode the rows of etcd's buckets instead of printing their bytes
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub(super) decode: bool,
    /// Encoding of leaf values: auto, ascii-encoded, hex, bytes or redacted
    #[arg(long, value_name = "string", default_value = "auto")]
    pub(super) format_value: String,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct PageItemArgs {
    /// Encoding to print: auto, ascii-encoded, hex, bytes or redacted
    #[arg(long, value_name = "string", default_value = "auto")]
    pub(super) format: String,
    /// Omit the value
    #[arg(long)]
    pub(super) key_only: bool,
    /// Omit the key
    #[arg(long)]
    pub(super) value_only: bool,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

#[derive(Debug, Clone, clap::Args)]
pub(super) struct TreeArgs {
    /// Draw every page of a large tree
    #[arg(long)]
    pub(super) all: bool,
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}

/// The commands of both upstream tools, and our own.
#[derive(Debug, Clone, clap::Subcommand)]
pub(super) enum Command {
    /// List the buckets
    #[command(
        override_usage = "list-bucket <file|data-dir>",
        after_long_help = "  ek-dump-db list-bucket backup.db"
    )]
    ListBucket(Args),
    /// Print the rows of a bucket, last key first
    #[command(
        override_usage = "iterate-bucket <file|data-dir> <bucket>",
        after_long_help = "  ek-dump-db iterate-bucket backup.db key --decode --limit 10\n  \
            ek-dump-db iterate-bucket backup.db key --k8s -w json"
    )]
    IterateBucket(IterateArgs),
    /// Search every page for revisions, including freed pages
    #[command(
        override_usage = "scan-keys <file|data-dir> <start-revision>",
        after_long_help = "  ek-dump-db scan-keys backup.db 1200"
    )]
    ScanKeys(ScanArgs),
    /// Compute the checksum of all buckets
    #[command(
        override_usage = "hash <file|data-dir>",
        after_long_help = "  ek-dump-db hash backup.db"
    )]
    Hash(Args),
    /// List the top-level buckets
    #[command(
        override_usage = "buckets <file|data-dir>",
        after_long_help = "  ek-dump-db buckets backup.db"
    )]
    Buckets(Args),
    /// Check the page structure and list every problem
    #[command(
        override_usage = "check <file|data-dir>",
        after_long_help = "  ek-dump-db check backup.db"
    )]
    Check(CheckArgs),
    /// Show the bytes of pages in hexadecimal
    #[command(
        override_usage = "dump <file|data-dir> <page-id>...",
        after_long_help = "  ek-dump-db dump backup.db 0 1"
    )]
    Dump(Args),
    /// Show the value stored under a key
    #[command(
        override_usage = "get <file|data-dir> <bucket>... <key>",
        after_long_help = "  ek-dump-db get backup.db meta consistent_index --format hex"
    )]
    Get(GetArgs),
    /// Show the page size
    #[command(
        override_usage = "info <file|data-dir>",
        after_long_help = "  ek-dump-db info backup.db -w json"
    )]
    Info(Args),
    /// Show the bucket tree with key counts
    #[command(
        override_usage = "inspect <file|data-dir>",
        after_long_help = "  ek-dump-db inspect backup.db"
    )]
    Inspect(Args),
    /// List the keys of a bucket
    #[command(
        override_usage = "keys <file|data-dir> <bucket>...",
        after_long_help = "  ek-dump-db keys backup.db members"
    )]
    Keys(KeysArgs),
    /// Decode the header and items of pages
    #[command(
        override_usage = "page <file|data-dir> [page-id]...",
        after_long_help = "  ek-dump-db page backup.db 0"
    )]
    Page(PageArgs),
    /// Show one item of a leaf page
    #[command(
        override_usage = "page-item <file|data-dir> <page-id> <item>",
        after_long_help = "  ek-dump-db page-item backup.db 4 0 --value-only"
    )]
    PageItem(PageItemArgs),
    /// List each page with its type and item count
    #[command(
        override_usage = "pages <file|data-dir>",
        after_long_help = "  ek-dump-db pages backup.db"
    )]
    Pages(Args),
    /// Show page counts and how full the pages are
    #[command(
        override_usage = "stats <file|data-dir> [bucket-prefix]",
        after_long_help = "  ek-dump-db stats backup.db key"
    )]
    Stats(Args),
    /// Draw the B+tree of a bucket (default: key)
    #[command(
        override_usage = "tree <file|data-dir> [bucket]",
        after_long_help = "  ek-dump-db tree backup.db\n  ek-dump-db tree backup.db lease --all"
    )]
    Tree(TreeArgs),
    /// Show the pages and offsets of an etcd key's revisions
    #[command(
        override_usage = "locate <file|data-dir> <key>",
        after_long_help = "  ek-dump-db locate backup.db /app/config"
    )]
    Locate(Args),
    /// Show the version
    #[command(override_usage = "version", after_long_help = "  ek-dump-db version")]
    Version(Args),
    /// Print a shell completion script
    #[command(
        override_usage = "completion <bash|zsh|fish|powershell>",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  source <(ek-dump-db completion bash)"
    )]
    Completion(Args),
}

/// The command line under the name `etcd-dump-db`.
#[derive(Debug, clap::Parser)]
#[command(name = "etcd-dump-db", about = "Print the buckets and rows of an etcd database")]
pub(super) struct EtcdDumpDb {
    /// How long to wait for the database lock; 0 waits forever
    #[arg(long, global = true, value_name = "duration", default_value = "10s")]
    pub(super) timeout: GoDuration,
    #[command(subcommand)]
    pub(super) command: EtcdCommand,
}

impl CommandTree for EtcdDumpDb {}

#[derive(Debug, clap::Subcommand)]
pub(super) enum EtcdCommand {
    /// List the buckets
    #[command(override_usage = "list-bucket [data dir or db file path]")]
    ListBucket(Args),
    /// Print the rows of a bucket, last key first
    #[command(override_usage = "iterate-bucket [data dir or db file path] [bucket name]")]
    IterateBucket(IterateArgs),
    /// Search every page for revisions, including freed pages
    #[command(override_usage = "scan-keys [data dir or db file path] [start revision]")]
    ScanKeys(ScanArgs),
    /// Compute the checksum of all buckets
    #[command(override_usage = "hash [data dir or db file path]")]
    Hash(Args),
}

/// The command line under the name `bbolt`.
#[derive(Debug, clap::Parser)]
#[command(name = "bbolt", about = "Print the buckets, keys and pages of a bbolt file")]
pub(super) struct Bbolt {
    /// Show the version
    #[arg(long, short = 'v')]
    version: bool,
    #[command(subcommand)]
    pub(super) command: BboltCommand,
}

impl CommandTree for Bbolt {}

#[derive(Debug, clap::Subcommand)]
pub(super) enum BboltCommand {
    /// List the top-level buckets
    #[command(override_usage = "buckets <bbolt-file>")]
    Buckets(Args),
    /// Check the page structure and list every problem
    #[command(override_usage = "check <bbolt-file>")]
    Check(CheckArgs),
    /// Show the bytes of pages in hexadecimal
    #[command(override_usage = "dump <bbolt-file> pageid [pageid...]")]
    Dump(Args),
    /// Show the value stored under a key
    #[command(override_usage = "get PATH [BUCKET..] KEY")]
    Get(GetArgs),
    /// Show the page size
    #[command(override_usage = "info <bbolt-file>")]
    Info(Args),
    /// Show the bucket tree with key counts
    #[command(override_usage = "inspect <bbolt-file>")]
    Inspect(Args),
    /// List the keys of a bucket
    #[command(override_usage = "keys <bbolt-file> <buckets>")]
    Keys(KeysArgs),
    /// Decode the header and items of pages
    #[command(override_usage = "page <bbolt-file> [pageid...]")]
    Page(PageArgs),
    /// Show one item of a leaf page
    #[command(override_usage = "page-item [options] <bbolt-file> pageid itemid")]
    PageItem(PageItemArgs),
    /// List each page with its type and item count
    #[command(override_usage = "pages <bbolt-file>")]
    Pages(Args),
    /// Show page counts and how full the pages are
    #[command(override_usage = "stats <bbolt-file>")]
    Stats(Args),
    /// Show the version
    Version(Args),
}

impl From<EtcdCommand> for Command {
    fn from(command: EtcdCommand) -> Self {
        match command {
            EtcdCommand::ListBucket(args) => Self::ListBucket(args),
            EtcdCommand::IterateBucket(args) => Self::IterateBucket(args),
            EtcdCommand::ScanKeys(args) => Self::ScanKeys(args),
            EtcdCommand::Hash(args) => Self::Hash(args),
        }
    }
}

impl From<BboltCommand> for Command {
    fn from(command: BboltCommand) -> Self {
        match command {
            BboltCommand::Buckets(args) => Self::Buckets(args),
            BboltCommand::Check(args) => Self::Check(args),
            BboltCommand::Dump(args) => Self::Dump(args),
            BboltCommand::Get(args) => Self::Get(args),
            BboltCommand::Info(args) => Self::Info(args),
            BboltCommand::Inspect(args) => Self::Inspect(args),
            BboltCommand::Keys(args) => Self::Keys(args),
            BboltCommand::Page(args) => Self::Page(args),
            BboltCommand::PageItem(args) => Self::PageItem(args),
            BboltCommand::Pages(args) => Self::Pages(args),
            BboltCommand::Stats(args) => Self::Stats(args),
            BboltCommand::Version(args) => Self::Version(args),
        }
    }
}

impl Command {
    /// Returns the command's name and the number of arguments that it takes.
    pub(super) fn shape(&self) -> (&'static str, Arity) {
        match self {
            Self::ListBucket(_) => ("list-bucket", Arity::AtLeast(1)),
            Self::IterateBucket(_) => ("iterate-bucket", Arity::Exactly(2)),
            Self::ScanKeys(_) => ("scan-keys", Arity::Exactly(2)),
            Self::Hash(_) => ("hash", Arity::AtLeast(1)),
            Self::Buckets(_) => ("buckets", Arity::Exactly(1)),
            Self::Check(_) => ("check", Arity::Exactly(1)),
            Self::Dump(_) => ("dump", Arity::AtLeast(2)),
            Self::Get(_) => ("get", Arity::AtLeast(3)),
            Self::Info(_) => ("info", Arity::Exactly(1)),
            Self::Inspect(_) => ("inspect", Arity::Exactly(1)),
            Self::Keys(_) => ("keys", Arity::AtLeast(2)),
            Self::Page(_) => ("page", Arity::AtLeast(1)),
            Self::PageItem(_) => ("page-item", Arity::Exactly(3)),
            Self::Pages(_) => ("pages", Arity::Exactly(1)),
            Self::Stats(_) => ("stats", Arity::Between(1, 2)),
            Self::Tree(_) => ("tree", Arity::Between(1, 2)),
            Self::Locate(_) => ("locate", Arity::Exactly(2)),
            Self::Version(_) => ("version", Arity::AtLeast(0)),
            Self::Completion(_) => ("completion", Arity::Exactly(1)),
        }
    }

    pub(super) fn args(&self) -> &[OsString] {
        match self {
            Self::ListBucket(Args { args })
            | Self::ScanKeys(ScanArgs { args, .. })
            | Self::Hash(Args { args })
            | Self::Buckets(Args { args })
            | Self::Dump(Args { args })
            | Self::Info(Args { args })
            | Self::Inspect(Args { args })
            | Self::Pages(Args { args })
            | Self::Stats(Args { args })
            | Self::Tree(TreeArgs { args, .. })
            | Self::Locate(Args { args })
            | Self::Version(Args { args })
            | Self::Completion(Args { args })
            | Self::IterateBucket(IterateArgs { args, .. })
            | Self::Check(CheckArgs { args, .. })
            | Self::Get(GetArgs { args, .. })
            | Self::Keys(KeysArgs { args, .. })
            | Self::Page(PageArgs { args, .. })
            | Self::PageItem(PageItemArgs { args, .. }) => args,
        }
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Arity {
    Exactly(usize),
    AtLeast(usize),
    Between(usize, usize),
}

impl Arity {
    pub(super) fn check(self, got: usize) -> Result<(), String> {
        match self {
            Self::Exactly(want) if got != want => {
                Err(format!("accepts {want} arg(s), received {got}"))
            }
            Self::AtLeast(want) if got < want => {
                Err(format!("requires at least {want} arg(s), only received {got}"))
            }
            Self::Between(low, high) if got < low || got > high => {
                Err(format!("accepts between {low} and {high} arg(s), received {got}"))
            }
            _ => Ok(()),
        }
    }
}
