//! Finds the writes that a served database file lacks.

use std::path::Path;

use crate::inspect::{self, OpenError, Opening};

/// Describes the writes that `file` lacks, if it is a member's database and its WAL has more.
pub(crate) fn describe_unread_wal(file: &Path) -> Option<String> {
    let member = inspect::restored::member_around(file)?;
    let applied = inspect::with_database::<_, OpenError>(file, &Opening::default(), |database| {
        Ok(inspect::applied(database))
    });
    let message = match inspect::unapplied(&member, None, applied.ok()?)?.ahead {
        Ok(ahead) if ahead.entries == 0 => return None,
        Ok(ahead) => format!(
            "the WAL has {} beyond the database ({} known to be committed)",
            crate::text::count(ahead.entries, "entry"),
            ahead.committed
        ),
        Err(error) => format!("could not check the WAL for newer entries: {error}"),
    };
    Some(format!("acknowledged writes may be missing: {message}"))
}
