//! The recovery commands of `ekutl`: `doctor`, `salvage` and `auth`.

mod auth;
mod common;
mod container_data;
mod doctor;
mod doctor_node;
mod next_restore;
mod node_report;
mod salvage;

use super::{Exit, UtlContext};
use crate::cmd::parser;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, formats};

#[derive(Debug, clap::Subcommand)]
pub(super) enum Command {
    /// Diagnose a stopped or running etcd, and print the repair
    ///
    /// Without arguments, finds the etcd of this node, and checks its settings, certificates, disk,
    /// data and log. It then asks the member, and runs the checks of "ekctl doctor". --container and
    /// --pod do the same. All other forms contact no server. No form changes anything.
    ///
    /// Given a data directory, database or snapshot, checks only those files. Also reports alarms,
    /// fragmentation and anything that blocks an upgrade.
    ///
    /// Given the data directories of several members, compares them and says which to keep.
    #[command(
        override_usage = "doctor [options] [data-dir|file] [data-dir...]",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "Exit codes: 0 if etcd would start and needs no repair, 1 if not, 2 if \
             that cannot be determined.",
        after_long_help = "  ekutl doctor\n  ekutl doctor --config etcd.yaml --log etcd.log\n  \
                           ekutl doctor --container milvus-etcd\n  ekutl doctor --pod apisix/etcd-0\n  \
                           ekutl doctor /var/lib/etcd\n  ekutl doctor data --etcd-version 3.7\n  \
                           ekutl doctor etcd-1.tar.gz etcd-2.tar.gz etcd-3.tar.gz",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Doctor(doctor::DoctorArgs),
    /// Recover the keys of damaged data into a new snapshot
    ///
    /// Combines the readable database pages with the WAL and any backups, and names the keys that
    /// may be wrong. Keeps leases, users and roles. Never changes the input or overwrites a file.
    /// Restore the result with "ekutl snapshot restore".
    #[command(
        override_usage = "salvage [options] <data-dir|file> --out <file>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "Exit codes: 0 if the result is complete, 1 if it is partial or unverified, \
             2 if nothing was recovered.",
        after_long_help = "  ekutl salvage /var/lib/etcd --out recovered.db\n  \
                           ekutl salvage /var/lib/etcd --base backup.db --out recovered.db\n  \
                           ekutl salvage /var/lib/etcd --to-rev 4711 --out before-delete.db",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    Salvage(salvage::SalvageArgs),
    /// List users and roles, or reset the root password, without a server
    #[command(
        override_usage = "auth <subcommand>",
        next_help_heading = parser::NATIVE_ONLY,
        after_long_help = "  ekutl auth show /var/lib/etcd"
    )]
    Auth(auth::AuthArgs),
}

impl Command {
    /// Returns whether the command can use an input whose start is destroyed.
    pub(super) fn is_rescue(&self) -> bool {
        matches!(self, Self::Doctor(_) | Self::Salvage(_))
    }
}

pub(super) fn run(command: &Command, context: &mut UtlContext) -> Result<Exit, Error> {
    match command {
        Command::Doctor(args) => doctor::run(args, context),
        Command::Salvage(args) => salvage::run(args, context),
        Command::Auth(args) => auth::run(args, context),
    }
}
