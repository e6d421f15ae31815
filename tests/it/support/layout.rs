//! The two ways in which the live tests set up the members of a cluster.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

/// Where a member listens and stores its files, and how a client logs in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Layout {
    /// etcd's defaults: one client port, one directory and no login.
    Simple,
    /// `--listen-client-http-urls`, `--listen-metrics-urls`, a separate `--wal-dir`, and a login by
    /// certificate.
    ///
    /// etcd 3.4.23 and 3.5.1 lack the first flag, so their client ports still serve `/metrics`.
    Production,
}

impl Layout {
    pub(crate) const BOTH: [Self; 2] = [Self::Simple, Self::Production];

    /// Returns the value of `LAYOUT` for a test script.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Simple => "simple",
            Self::Production => "production",
        }
    }

    /// Returns the program that `ekd cluster` must run in place of `etcd`. It may be in `scratch`.
    ///
    /// In the production layout, the member that `ekd cluster` keeps in `DIR` has the data directory
    /// `DIR/data`, and the WAL directory `DIR/member/wal`. The file `DIR.metrics-url` names its
    /// metrics listener. It serves HTTP at its client port on 127.0.0.2.
    pub(crate) fn program(self, etcd: &Path, scratch: &Path) -> PathBuf {
        if self == Self::Simple {
            return etcd.to_owned();
        }
        // A script that this process has just written could still be open in a forked child, which
        // fails its execution. Links avoid that.
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/support/production_etcd.sh");
        let directory = scratch.join("production");
        fs::create_dir_all(directory.join("real")).unwrap();
        symlink(etcd, directory.join("real/etcd")).unwrap();
        symlink(script, directory.join("etcd")).unwrap();
        directory.join("etcd")
    }
}
