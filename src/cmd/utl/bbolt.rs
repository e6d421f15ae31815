//! `ekutl bbolt`, which is etcdutl's name for the commands of `ek-dump-db`.

use std::ffi::OsString;

use crate::cmd::formats;

/// Read pages and buckets, as ek-dump-db does
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "bbolt <command> <file>",
    after_help = "`ek-dump-db --help` lists the commands and their flags, which replace those of ekutl.",
    after_long_help = "  ekutl bbolt check backup.db\n  ekutl bbolt buckets backup.db\n  \
        # The commands are those of ek-dump-db. To list them:\n  ek-dump-db -h",
    arg = formats::listing()
)]
pub(super) struct BboltArgs {
    #[arg(hide = true)]
    pub(super) args: Vec<OsString>,
}
