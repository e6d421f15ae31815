//! `ekutl defrag`: removes the free pages from a stopped member's database.

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;

use super::super::output::humanize;
use super::{Context, Failure, Voice};
use crate::maintain::{self, OnDisk, Storage};

#[derive(Debug, clap::Args)]
pub(super) struct DefragArgs {
    /// Data directory of a stopped member
    #[arg(long, value_name = "string", required = true, value_hint = clap::ValueHint::DirPath)]
    data_dir: OsString,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &DefragArgs, context: &mut Context) -> Result<(), Failure> {
    let storage: Arc<dyn Storage> =
        Arc::new(OnDisk { no_mmap: context.opening.no_mmap, ..OnDisk::default() });
    let directory = PathBuf::from(&args.data_dir);
    let done = maintain::defrag(&storage, &context.data_dir(&directory)?, context.wait)
        .map_err(Box::new)
        .map_err(|source| Failure::Defrag { directory: directory.clone(), source })?;
    if context.voice == Voice::Ours {
        let (before, after) = (humanize(done.before), humanize(done.after));
        context.note(format_args!(
            "{}: defragmented, {before} before, {after} now",
            directory.display()
        ));
    }
    Ok(())
}
