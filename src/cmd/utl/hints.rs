//! The next step that `ekutl` suggests after each kind of error.

use super::{Context, Failure, Mode, STYLE};
use crate::cmd::input::damage_hint;
use crate::inspect::{DiskError, HistoryError, OpenError, StatusError};
use crate::maintain::{ClusterError, DefragError, MigrateError, Occupant, RestoreError};
use crate::store::ReplayError;

const STOP_SERVER: &str = "stop the server that uses this directory, or raise --timeout";
const RUN_DOCTOR: &str = "run `ekutl doctor` on the data directory";

/// Returns the hint for a failure. Errors that etcdutl also has get none in compatibility mode.
pub(super) fn hint(failure: &Failure, context: &Context) -> Option<String> {
    let hint = match failure {
        Failure::WithHint(_, hint) => hint.as_str(),
        Failure::WithExit(inner, _) => return hint(inner, context),
        Failure::Replay(error) if matches!(**error, ReplayError::NoLog { .. }) => {
            "if it is stored elsewhere, use --wal-dir"
        }
        _ if context.mode == Mode::Compat => return None,
        _ if is_damage(failure) => match &context.inputs.borrow()[..] {
            [input] => return Some(damage_hint(input)),
            _ => "run `ekutl doctor` on the damaged input",
        },
        Failure::History(HistoryError::Open(error)) if error.is_timeout() => {
            "omit --timeout to read the database while the server runs"
        }
        Failure::Replay(error)
            if matches!(**error, ReplayError::Disk(DiskError::Locked { .. })) =>
        {
            STOP_SERVER
        }
        Failure::Defrag { source, .. } if source.is_locked() => {
            "stop the server first, or defragment it online with `ekctl defrag`"
        }
        Failure::Defrag { source, .. } if matches!(**source, DefragError::Read(_)) => RUN_DOCTOR,
        Failure::Migrate(error) => migrate_hint(error)?,
        Failure::Restore(RestoreError::Cluster(ClusterError::NoLocalName { name })) => {
            return Some(format!(
                "list this member with --initial-cluster {name}=PEER_URL, and pass the same URL \
                 to --initial-advertise-peer-urls"
            ));
        }
        Failure::Restore(error) => restore_hint(error)?,
        _ => return None,
    };
    Some(hint.to_owned())
}

/// In native mode, lists the formats of `command` if it rejected `--write-out`.
pub(super) fn format_hint(failure: &Failure, command: &str, context: &Context) -> Option<String> {
    match failure {
        Failure::WithExit(inner, _) => format_hint(inner, command, context),
        Failure::UnknownFormat | Failure::Format(_) if context.mode == Mode::Native => {
            Some(STYLE.format_hint(command, &context.write_out))
        }
        _ => None,
    }
}

fn is_damage(failure: &Failure) -> bool {
    use RestoreError::{Db, Hash, NoBucket, RowKey};
    match failure {
        Failure::Damaged(_)
        | Failure::Status(StatusError::Damaged { .. } | StatusError::NilBucket { .. })
        | Failure::Restore(Hash { .. } | NoBucket { .. } | RowKey { .. }) => true,
        Failure::Restore(Db(error)) => error.disk().is_none(),
        Failure::History(HistoryError::Open(error)) => matches!(error, OpenError::Bolt(_)),
        Failure::History(error) => !matches!(error, HistoryError::OutOfRange(_)),
        Failure::Replay(error) => !matches!(
            **error,
            ReplayError::Directory(_) | ReplayError::Disk(_) | ReplayError::NoLog { .. }
        ),
        _ => false,
    }
}

fn migrate_hint(error: &MigrateError) -> Option<&'static str> {
    Some(match error {
        _ if error.is_locked() => STOP_SERVER,
        _ if error.disk().is_some() => return None,
        MigrateError::Lock(_) => return None,
        MigrateError::Unmarked => "this looks like etcd 3.4 data; run etcd 3.5 on it first",
        MigrateError::Obstacle(_) => "--dry-run lists what blocks the migration",
        MigrateError::OpenLog(error) if error.without_log().is_some() => {
            "if the WAL is stored elsewhere, name its directory with --wal-dir"
        }
        _ => RUN_DOCTOR,
    })
}

fn restore_hint(error: &RestoreError) -> Option<&'static str> {
    Some(match error {
        RestoreError::Occupied { occupant, .. } => match occupant {
            Occupant::Other => "move the old data aside, or choose a new or empty directory",
            Occupant::Running => "another restore to it is running",
            Occupant::Interrupted => {
                "a restore was interrupted; remove `member.unfinished` and restore again"
            }
            Occupant::Begun => {
                "a restore was interrupted or has just started; if none is running, remove \
                 `member.unfinished` and restore again"
            }
        },
        RestoreError::WalExists { .. } => "choose a --wal-dir that does not exist yet",
        RestoreError::WalUnfinished { .. } => {
            "remove it if an interrupted restore left it, or choose another --wal-dir"
        }
        RestoreError::InUse { .. } => {
            "stop the server, or restore a snapshot from `ekctl snapshot save`"
        }
        RestoreError::Short { .. } => "the file is truncated; download it again",
        RestoreError::TooFar { .. } => "use a smaller --bump-revision",
        _ => return None,
    })
}
