//! `ekutl check v2store`: the check that etcd's guide prescribes before an upgrade to 3.6.

use std::ffi::OsString;
use std::io::Write;
use std::path::PathBuf;

use super::{Exit, Mode, UtlContext};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, formats};
use crate::doctor::data::V2Content;
use crate::format::input::InputSubject;

/// Check a data directory before an upgrade
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "check <subcommand>",
    after_long_help = "  ekutl check v2store --data-dir /var/lib/etcd"
)]
pub(super) struct CheckArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Check for v2 data that keeps etcd 3.6 from starting
    #[command(
        override_usage = "v2store",
        after_help = "Exit codes: 0 if there is no v2 data, 1 if there is some or the check fails.",
        after_long_help = "  ekutl check v2store --data-dir /var/lib/etcd",
        arg = reader_timeout(),
        arg = formats::no_effect()
    )]
    V2store(V2storeArgs),
}

#[derive(Debug, clap::Args)]
struct V2storeArgs {
    /// Data directory of a member
    #[arg(long, value_name = "string", required = true, value_hint = clap::ValueHint::DirPath)]
    data_dir: PathBuf,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &CheckArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let Command::V2store(args) = &args.command;
    let wal_dir = args.wal_dir.as_deref().filter(|path| !path.as_os_str().is_empty());
    let input = context.reader.input(&args.data_dir, wal_dir, InputSubject::RaftFiles)?;
    let content = V2Content::read(input.files(&context.reader.opening))?;
    // Upgrade scripts match on etcdutl's messages.
    let found = match (content.in_store, content.in_wal) {
        (true, true) => "detected custom v2 content in both v2store and WAL records",
        (true, false) => "detected custom content in v2store",
        (false, true) => "detected custom v2 content in WAL records",
        (false, false) => {
            writeln!(context.out, "No custom content found in both v2store and WAL records.")?;
            return Ok(Exit::Success);
        }
    };
    context.note(format_args!("Error: {found}"));
    if context.mode == Mode::Native {
        let directory = quote_path(&args.data_dir);
        context.note(Diagnostic::lone_hint(format_args!(
            "`ekutl doctor {directory} --etcd-version 3.6` says how to remove it"
        )));
    }
    Ok(Exit::Error)
}
