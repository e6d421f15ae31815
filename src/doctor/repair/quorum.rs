//! The ways out of a lost quorum, which depend on whether the data survives a stop.

use super::{Fix, Plan, Site, Storage, unused};

/// Says how to go on if a cluster has lost its quorum. Its members probably have the same storage.
pub(crate) fn without_quorum<'a>(mut sites: impl Iterator<Item = &'a Site>) -> &'static str {
    match sites.any(|site| matches!(site.storage, Storage::Volatile(_))) {
        true => {
            "do not stop a member that runs, because that erases its data; restore its `ekctl \
             snapshot save` on a lasting volume"
        }
        false => {
            "save each member that answers, stop all members, and run `ekutl doctor --quorum-lost \
             DIR...` on all data directories that are left"
        }
    }
}

/// Plans how to save the data of a running member without a quorum, if a stop would erase it.
pub(crate) fn rescue(site: &Site) -> Option<Plan> {
    let Storage::Volatile(kind) = site.storage else { return None };
    let save = Plan::ekctl(
        format!(
            "Do not stop a member that runs, because its data is on {kind}. If it has ever served, \
             save a snapshot."
        ),
        [Fix::Backup { file: unused("rescued".as_ref(), ".db") }],
    );
    Some(save.then(Plan::manual(
        "If the others run, open the network between the peer URLs in both directions. If most have \
         stopped and lost their data, restore the snapshot on lasting volumes, as the guide \"Back up \
         and restore\" describes (docs/guides/backup-restore.md).",
    )))
}
