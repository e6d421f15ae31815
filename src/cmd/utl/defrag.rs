//! `ekutl defrag`: removes the free pages from a stopped member's database.

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use serde_json::json;

use super::super::output::humanize;
use super::etcd_log::log;
use super::{Mode, UtlContext};
use crate::base::go::flags::GoDuration;
use crate::cmd::input::{Opened, WalChoice};
use crate::cmd::offline::defrag_error;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, formats};
use crate::maintain::{self, Defragmented, OnDisk, Storage};
use crate::recovery::source::{AcceptedLosses, Checks, InputUsage};

/// Shrink the database of a stopped member by removing free pages
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "defrag",
    after_long_help = "  ekutl defrag /var/lib/etcd\n  ekutl defrag --data-dir /var/lib/etcd",
    arg = formats::no_effect()
)]
pub(super) struct DefragArgs {
    /// Data directory of a stopped member
    #[arg(long, value_name = "string", required = true, value_hint = clap::ValueHint::DirPath)]
    data_dir: OsString,
    /// Go on even if damage hides keys, which `salvage` then cannot recover
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &DefragArgs, context: &mut UtlContext) -> Result<(), Error> {
    let storage: Arc<dyn Storage> =
        Arc::new(OnDisk { no_mmap: context.reader.opening.no_mmap, ..OnDisk::default() });
    let directory = PathBuf::from(&args.data_dir);
    let data_dir = context.data_dir(&directory)?;
    if context.mode == Mode::Native {
        let accept = if args.force { AcceptedLosses::Everything } else { AcceptedLosses::Nothing };
        context.reader.opening.timeout = Some(context.wait);
        let input = Opened::plain(&directory, WalChoice::Configured, context.mode);
        input.check(Checks { accept, ..Checks::new(InputUsage::Defragment) }, &context.reader)?;
    }
    let started = Instant::now();
    let Defragmented { before: old, after: new } =
        maintain::defrag(&storage, &data_dir, context.wait)
            .map_err(|error| defrag_error(&directory, &error))?;
    if context.mode == Mode::Native {
        let (before, after) = (humanize(old.file), humanize(new.file));
        context.note(format_args!(
            "{}: defragmented, {before} before, {after} now",
            directory.display()
        ));
        return Ok(());
    }
    let took = GoDuration(started.elapsed().as_nanos().try_into().unwrap_or(i64::MAX));
    let fields = json!({
        "path": data_dir.database().to_string_lossy(),
        "current-db-size-bytes-diff": new.allocated.cast_signed() - old.allocated.cast_signed(),
        "current-db-size-bytes": new.allocated,
        "current-db-size": humanize(new.allocated),
        "current-db-size-in-use-bytes-diff": new.in_use.cast_signed() - old.in_use.cast_signed(),
        "current-db-size-in-use-bytes": new.in_use,
        "current-db-size-in-use": humanize(new.in_use),
        "took": took.to_string(),
    });
    log("info", "finished defragmenting directory", &fields);
    Ok(())
}
