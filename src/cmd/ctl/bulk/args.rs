//! The flags that control a plan.

use bytes::Bytes;

use super::report::explain;
use crate::cmd::Error;
use crate::cmd::analysis::KubernetesArgs;
use crate::cmd::ctl::long_replay::FOR_HISTORY;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::warn;
use crate::keys::analysis::KeySelector;
use crate::ops::analysis::deleted_between;
use crate::ops::edit::{Cutoff, read_at};

#[derive(Debug, clap::Args)]
pub(crate) struct BulkArgs {
    /// List the changes, and write nothing
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Show how each value would change (needs --dry-run)
    #[arg(long)]
    pub(crate) values: bool,
    /// Skip the confirmation prompt
    #[arg(long, short = 'y')]
    pub(super) yes: bool,
    /// Also change held locks, and Kubernetes objects with finalizers or a bound volume
    #[arg(long)]
    pub(super) allow_unsafe: bool,
    /// Leave out the keys that have a lease, in the cluster or in the source
    #[arg(long)]
    pub(super) skip_leased: bool,
    /// Do not undo any write or deletion made after this revision
    #[arg(long, value_name = "int")]
    pub(crate) keep_after: Option<i64>,
    #[command(flatten)]
    pub(super) kubernetes: KubernetesArgs,
}

pub(crate) fn is_compacted(
    session: &CtlSession,
    selector: &KeySelector,
    revision: i64,
) -> Result<bool, Error> {
    let key = first_key(selector);
    let reply = session.block_on(read_at(&session.client_with_timeout(), key, revision));
    Ok(reply.map_err(|error| explain(error.into(), session))?.is_none())
}

/// Returns a key to read, because the user may have permission only for the selected keys.
pub(super) fn first_key(selector: &KeySelector) -> Bytes {
    match selector.scopes().iter().find(|scope| !selector.is_speculative(scope)) {
        Some(scope) if !scope.start().is_empty() => scope.start().to_vec().into(),
        _ => vec![0].into(),
    }
}

/// Checks the value of `--keep-after` against a cluster at revision `current`.
pub(crate) fn check_keep_after(revision: i64, current: i64) -> Result<(), Error> {
    if (1..=current).contains(&revision) {
        return Ok(());
    }
    Err(Error::usage(format!("--keep-after must be between 1 and the current revision, {current}")))
}

impl BulkArgs {
    /// Rejects flags that would have no effect.
    pub(crate) fn check(&self) -> Result<(), Error> {
        if self.values && !self.dry_run {
            return Err(Error::usage("--values needs --dry-run"));
        }
        if self.kubernetes.show_secrets && !self.values {
            return Err(Error::usage("--show-secrets needs --values"));
        }
        Ok(())
    }

    /// Reads what `--keep-after` protects in a cluster at revision `current`.
    pub(super) fn cutoff(
        &self,
        session: &CtlSession,
        selector: &KeySelector,
        current: i64,
    ) -> Result<Option<Cutoff>, Error> {
        let Some(revision) = self.keep_after else { return Ok(None) };
        check_keep_after(revision, current)?;
        let deleted = session.block_on(deleted_between(
            &session.client_with_timeout(),
            selector,
            revision,
            current,
            FOR_HISTORY,
        ));
        // This check comes second, because a compaction can also happen during the watch.
        let compacted = is_compacted(session, selector, revision)?;
        if compacted {
            warn(format_args!(
                "revision {revision} was compacted, so every absent key is skipped in case \
                 it was deleted later"
            ));
        }
        let deleted = (!compacted).then_some(deleted).transpose();
        Ok(Some(Cutoff {
            revision,
            deleted: deleted.map_err(|error| session.explain(error.into()))?,
        }))
    }
}
