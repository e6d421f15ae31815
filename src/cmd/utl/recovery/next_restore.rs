//! Chooses how the snapshot that a recovery command has written is restored.

use std::path::{Path, PathBuf};

use crate::doctor::repair::{MemberIdentity, Procedure, Rancher, RestoreCommand};
use crate::format::data_dir::{DataDir, layout};
use crate::inspect::restored::{only_member, stored_members};
use crate::inspect::{self, MembersReport};
use crate::maintain::unused_path;
use crate::recovery::preflight::{DataContent, REVISION_BUMP};
use crate::recovery::{RecoveryInput, SalvageReport};

/// Why the user has made the snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Task {
    Repair,
    EarlierRevision,
    NewPassword,
}

/// Returns what to do with `snapshot`, which was made from `input`.
///
/// `is_copy` says that the input was unpacked, so its files are not those of the member.
pub(super) fn steps(
    task: Task,
    input: RecoveryInput<'_>,
    is_copy: bool,
    snapshot: &Path,
    report: &SalvageReport,
) -> Procedure {
    let restore = || restore_steps(task, input, is_copy, snapshot, report.needs_bump);
    let revert = "To bring back some keys, pass the snapshot to --from of `ekctl revert`, as in \
        docs/guides/editing.md. A restore instead discards every later write.";
    // A running member gets no commands, because a stop can erase the data of a Pod.
    match (task, report.is_running) {
        (Task::Repair | Task::NewPassword, false) => restore(),
        (Task::EarlierRevision, false) => Procedure::note(revert).then(restore()),
        (Task::EarlierRevision, true) => Procedure::note(revert),
        (Task::Repair, true) => Procedure::note(
            "Keep this snapshot. For a complete one, salvage again after etcd has stopped.",
        ),
        (Task::NewPassword, true) => {
            Procedure::note("Restore the snapshot as docs/guides/backup-restore.md describes.")
        }
    }
}

fn restore_steps(
    task: Task,
    input: RecoveryInput<'_>,
    is_copy: bool,
    snapshot: &Path,
    needs_bump: bool,
) -> Procedure {
    let report = read_members(input, snapshot);
    let members = report.as_ref().map(stored_members).unwrap_or_default();
    if members.len() > 1 {
        let first = match task {
            Task::Repair if input.path.is_dir() => {
                "If the other members still have a quorum, restore nothing, and follow \
                 docs/guides/replace-member.md. If they have data but no quorum, follow \
                 docs/guides/lost-quorum.md. The rest applies only if this snapshot is the best \
                 data left."
            }
            Task::NewPassword if input.path.is_dir() => {
                "If other members ran after this one stopped, the snapshot lacks their later \
                 writes. In that case, stop them, and repeat the command on the last one to stop."
            }
            _ => "",
        };
        return Procedure::note(first).then(RestoreCommand::for_every_member(snapshot));
    }
    let own = members.values().next().map(MemberIdentity::stored).filter(MemberIdentity::is_known);
    let command = RestoreCommand {
        program: "ekutl",
        snapshot,
        content: inspect::with_database(snapshot, input.opening, DataContent::of)
            .unwrap_or_default(),
        member: own.as_ref(),
        token: None,
        bump: if needs_bump { REVISION_BUMP } else { 0 },
        wait_flag: "",
    };
    let is_alone = own.is_some() && report.as_ref().and_then(only_member).is_some();
    if is_alone
        && !is_copy
        && let Some(data) = data_directory(input.path)
    {
        let restore = command.replace(&data, input.wal_dir, false);
        return Procedure::new("Stop etcd.", []).then(restore);
    }
    let target = unused_path(&snapshot.with_extension(""), ".restored", Path::exists);
    let text = match own {
        Some(_) => "Restore it as a new data directory.",
        None => "Restore it as a new data directory. Add your member's name and URLs.",
    };
    let scope =
        if members.is_empty() { "has several members or a --wal-dir" } else { "has a --wal-dir" };
    let limit = format!("If etcd {scope}, follow docs/guides/backup-restore.md instead.");
    Procedure::new(text, [command.create(&target)]).then(Procedure::note(limit))
}

/// The snapshot has the members of the database, even if that cannot be opened.
fn read_members(input: RecoveryInput<'_>, snapshot: &Path) -> Option<MembersReport> {
    let of_directory = if input.path.is_dir() {
        inspect::members(input.path, input.wal_dir, input.opening).ok()
    } else {
        None
    };
    of_directory
        .filter(|report| !stored_members(report).is_empty())
        .or_else(|| MembersReport::of_file(snapshot, input.opening).ok())
}

/// Returns the data directory of `input`, unless k3s or RKE2 must restore it.
fn data_directory(input: &Path) -> Option<PathBuf> {
    let snap = DataDir::open(input).ok()?.snap();
    if Rancher::of(input).is_some() {
        return None;
    }
    let data = snap.parent().filter(|member| member.ends_with(layout::MEMBER))?.parent()?;
    Some(if data.as_os_str().is_empty() { Path::new(".") } else { data }.to_owned())
}
