//! The paths inside a data directory. They also apply in an archive or a container.

// These paths are relative to the data directory.
pub(crate) const MEMBER: &str = "member";
pub(crate) const SNAP: &str = "member/snap";
pub(crate) const DATABASE: &str = "member/snap/db";
/// A restore builds `member` under this name.
pub(crate) const UNFINISHED_MEMBER: &str = "member.unfinished";
/// The place of the WAL without `--wal-dir`.
pub(crate) const WAL: &str = "member/wal";

/// The database, relative to `member` or to a renamed copy of it.
pub(crate) const DATABASE_IN_MEMBER: &str = "snap/db";

// These are the last parts of those paths.
pub(crate) const SNAP_NAME: &str = "snap";
pub(crate) const DATABASE_NAME: &str = "db";
pub(crate) const WAL_NAME: &str = "wal";
