//! Refuses to restore one of several members whose settings have `force-new-cluster`.
//!
//! That member would remove the others at its start, and they would stop serving.

use super::{RestoreArgs, UtlContext};
use crate::cmd::Error;
use crate::deployment::server_config::Flag;
use crate::deployment::{Installer, MemberSettings};

pub(super) fn check(
    settings: &MemberSettings,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<(), Error> {
    // k3s and RKE2 write the settings again at every start.
    let is_regenerated = settings.installer.and_then(Installer::supervisor).is_some();
    if !settings.is_on(Flag::ForceNewCluster) || is_regenerated {
        return Ok(());
    }
    let text = format!(
        "force-new-cluster is set in {}, so this member would remove the others at its start",
        settings.place()
    );
    if args.force {
        context.warn(text);
        return Ok(());
    }
    Err(Error::new(text)
        .hint("remove that setting on every host")
        .hint("if etcd will not start with these settings, add --force"))
}
