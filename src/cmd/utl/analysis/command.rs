//! The list of analysis commands and their help.

use super::{browse, churn, diff, export, grep, history, k8s, ls, report, top, tree};
use crate::cmd::analysis::GREP_HELP;
use crate::cmd::parser;
use crate::cmd::utl::UtlContext;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, Exit, formats};

#[derive(Debug, clap::Subcommand)]
pub(in crate::cmd::utl) enum Command {
    /// Browse keys, values and history in the terminal
    ///
    /// The browser never writes. Press ? for its key bindings.
    #[command(
        override_usage = "browse [options] [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl browse backup.db\n  ekutl browse --namespace shop backup.db",
        arg = reader_timeout(),
        arg = formats::no_effect()
    )]
    Browse(browse::BrowseArgs),
    /// List one level of keys
    ///
    /// Prints one full name on each line. A directory ends with a slash, and /app lists the
    /// directory /app/. The TTL is the one that the key's lease was granted.
    #[command(
        override_usage = "ls [options] [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl ls backup.db\n  ekutl ls -l /registry/secrets backup.db",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    Ls(ls::LsArgs),
    /// Show keys as a directory tree
    #[command(
        override_usage = "tree [options] [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl tree /registry/ --depth 2 --count backup.db",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    Tree(tree::TreeArgs),
    /// Search keys and decoded values
    #[command(
        override_usage = "grep [options] <pattern> [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = GREP_HELP,
        after_long_help = "  ekutl grep -F db.internal backup.db\n  \
                           ekutl grep 'image: nginx' --namespace shop backup.db",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Grep(grep::GrepArgs),
    /// Show what fills a database, and how much space can be freed
    ///
    /// The report says what compaction and defragmentation would free. Sizes are the lengths of
    /// keys and values. "Live" is the newest revision of each key that exists. "History" is every
    /// other revision, which compaction removes.
    #[command(
        alias = "du",
        override_usage = "top [options] [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl top backup.db\n  \
                           ekutl top --by namespace --prefix /registry/secrets/ backup.db",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Top(top::TopArgs),
    /// Count the writes in a WAL by prefix and by key
    ///
    /// The WAL records requests, not their results. A transaction counts with its success branch,
    /// or with its failure branch if only that one writes. A range delete counts once.
    #[command(
        override_usage = "churn [options] [prefix] <data-dir|wal-dir|segment>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl churn --by resource /var/lib/etcd",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Churn(churn::ChurnArgs),
    /// Show every stored revision of a key
    ///
    /// The default output decodes Kubernetes objects and masks Secrets. Use -w json for the stored
    /// bytes.
    #[command(
        override_usage = "history [options] <key | --last N> <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl history --diff /registry/deployments/shop/web backup.db\n  \
                           ekutl history --last 20 -w table backup.db",
        arg = reader_timeout(),
        arg = formats::history()
    )]
    History(history::HistoryArgs),
    /// Compare two snapshots, members or revisions
    ///
    /// Lists the keys that were added (+), removed (-) or changed (~) from A to B. For two
    /// databases, it also reports the first revision at which their histories diverge. With one
    /// file, both sides come from that file.
    ///
    /// Exit codes: 0 if the keys are the same, 1 if they differ, 2 on an error.
    #[command(
        override_usage = "diff [options] <a> [b]",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl diff monday.db tuesday.db\n  \
                           ekutl diff --strict --summary member1/ member2/\n  \
                           ekutl diff --rev-a 1200 --values backup.db",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Diff(diff::DiffArgs),
    /// Write keys and their leases as NDJSON for `ekctl import`
    ///
    /// Values are exported as stored, including Secrets.
    #[command(
        override_usage = "export [options] [prefix] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl export --prefix /app/ --out app.ndjson backup.db\n  \
                           ekutl export --deleted --exact-key /app/config backup.db | ekctl import",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Export(export::ExportArgs),
    /// Write a self-contained HTML report about a database
    ///
    /// The report has the verify result, a treemap of space, the largest and most rewritten keys,
    /// members, leases and alarms. It contains key names but no values.
    #[command(
        override_usage = "report [options] <file|data-dir>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl report backup.db --out report.html",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Report(report::ReportArgs),
    /// Recover, audit, decode and encode Kubernetes objects
    #[command(
        name = "k8s",
        override_usage = "k8s <subcommand>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl k8s audit backup.db"
    )]
    K8s(k8s::K8sArgs),
}

pub(in crate::cmd::utl) fn run(command: &Command, context: &mut UtlContext) -> Result<Exit, Error> {
    match command {
        Command::Browse(args) => browse::run(args, context),
        Command::Ls(args) => ls::run(args, context),
        Command::Tree(args) => tree::run(args, context),
        Command::K8s(args) => k8s::run(args, context),
        Command::Grep(args) => grep::run(args, context),
        Command::Top(args) => top::run(args, context),
        Command::Churn(args) => churn::run(args, context),
        Command::History(args) => history::run(args, context),
        Command::Diff(args) => diff::run(args, context),
        Command::Export(args) => export::run(args, context),
        Command::Report(args) => report::run(args, context),
    }
}
