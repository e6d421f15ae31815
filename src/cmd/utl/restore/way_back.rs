//! Prints how to undo a restore in place.

use std::path::{Path, PathBuf};

use super::Context;
use crate::base::text::shell::quote_path;
use crate::format::data_dir::layout;
use crate::maintain::{OnDisk, unused_path, wal_segments};
use crate::recovery::preflight::{InPlaceTarget, OldMember};

pub(super) fn show(target: &InPlaceTarget<'_>, old: &OldMember, context: &Context) {
    let has_segments =
        |wal: &&Path| wal_segments(&OnDisk::default(), wal).is_ok_and(|names| !names.is_empty());
    let old_wal = old.wal.as_deref().filter(has_segments).map(quote_path);
    if !old.path.exists() {
        return old_wal
            .into_iter()
            .for_each(|wal| context.note(format!("the old WAL is in {wal}")));
    }
    let old_link = old.path.join(layout::WAL_NAME);
    let (data_dir, wal_dir) = (target.data_dir(), target.separate_wal());
    let is_taken =
        |name: &Path| [data_dir].into_iter().chain(wal_dir).any(|it| it.join(name).exists());
    let undone_name = unused_path(Path::new(layout::MEMBER), ".undone", is_taken);
    let paths: [PathBuf; 3] =
        [data_dir.join(layout::MEMBER), old.path.clone(), data_dir.join(&undone_name)];
    let [member, old, undone] = paths.map(|path| quote_path(&path));
    // The tests make a second run harmless.
    let mut commands = vec![
        format!("test -d {old}"),
        format!("test ! -e {undone}"),
        format!("mv {member} {undone}"),
    ];
    if let Some(wal_dir) = wal_dir {
        let [wal, aside] = [wal_dir, &wal_dir.join(&undone_name)].map(quote_path);
        // As in the restore, a file named `member` keeps etcd from starting between the moves.
        commands.extend([format!("touch {member}"), format!("mkdir {aside}")]);
        commands.push(format!("mv {wal}/*.wal {aside}"));
        commands.extend(old_wal.iter().map(|old| format!("mv {old}/*.wal {wal} && rmdir {old}")));
        if let Ok(link) = data_dir.join(layout::WAL).read_link()
            && (old_link.is_symlink() || !old_link.exists())
        {
            commands.push(format!("ln -sfn {} {old}/wal", quote_path(&link)));
            commands.push(format!("ln -sfn {aside} {undone}/wal"));
        }
        commands.push(format!("rm {member}"));
    }
    commands.push(format!("mv {old} {member}"));
    let also = old_wal.map(|wal| format!(" and {wal}")).unwrap_or_default();
    context.note(format_args!("the old data is in {old}{also}; to go back, stop etcd and run:"));
    context.note(format_args!("  {}", commands.join(" && ")));
}
