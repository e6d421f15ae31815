//! The paths inside a data directory. They also apply in an archive or a container.

// These paths are relative to the data directory.
pub(crate) const MEMBER: &str = "member";
pub(crate) const SNAP: &str = "member/snap";
pub(crate) const DATABASE: &str = "member/snap/db";
/// A restore builds `member` under this name.
pub(crate) const UNFINISHED_MEMBER: &str = "member.unfinished";
/// A restore in place or a repair renames `member` to this. Later ones use `member.2.old` and so on.
pub(crate) const OLD_MEMBER: &str = "member.old";
/// The place of the WAL without `--wal-dir`.
pub(crate) const WAL: &str = "member/wal";

/// The database, relative to `member` or to a renamed copy of it.
pub(crate) const DATABASE_IN_MEMBER: &str = "snap/db";

// These are the last parts of those paths.
pub(crate) const SNAP_NAME: &str = "snap";
pub(crate) const DATABASE_NAME: &str = "db";
pub(crate) const WAL_NAME: &str = "wal";

/// Ends the name of anything that a restore or a repair has set aside. `disk::numbered_paths` adds it.
pub(crate) const OLD_SUFFIX: &str = ".old";

/// Ends the name under which the undo of a restore keeps the restored data.
const UNDONE_SUFFIX: &str = ".undone";

/// Returns whether `name` is [`OLD_MEMBER`], or one of its numbered forms.
pub(crate) fn is_old_member(name: &str) -> bool {
    name.strip_suffix(OLD_SUFFIX).is_some_and(is_numbered_member)
}

/// Returns whether `name` is `member.undone`, or one of its numbered forms.
pub(crate) fn is_undone_member(name: &str) -> bool {
    name.strip_suffix(UNDONE_SUFFIX).is_some_and(is_numbered_member)
}

/// Returns `member.2.undone` for `member.2.old`.
pub(crate) fn undone_name(old: &str) -> String {
    format!("{}{UNDONE_SUFFIX}", old.trim_end_matches(OLD_SUFFIX))
}

fn is_numbered_member(stem: &str) -> bool {
    let number = stem.strip_prefix("member.");
    stem == MEMBER || number.is_some_and(|number| number.parse::<u32>().is_ok())
}
