//! Warns about restored state that would surprise the operator of the new cluster.

use std::path::Path;

use super::Context;
use crate::diagnostic::Diagnostic;
use crate::doctor::repair::{REVISION_BUMP, bump_flags};
use crate::inspect::restored::{active_alarms, has_kubernetes_keys};
use crate::inspect::{self, OpenError};
use crate::pb::etcdserverpb::AlarmType;

/// `bumped` means that `--bump-revision` was given.
pub(super) fn advise(data_dir: &Path, bumped: bool, context: &Context) {
    let found =
        inspect::with_database::<_, OpenError>(data_dir, &context.reader.opening, |database| {
            Ok((active_alarms(database)?, !bumped && has_kubernetes_keys(database)?))
        });
    let (alarms, needs_bump) = match found {
        Ok(found) => found,
        Err(error) => {
            return context.warn(format_args!("cannot check the restored database: {error}"));
        }
    };
    let warn = |text: &str, hint: &str| context.note(Diagnostic::warning(text).hint(hint));
    if alarms.contains(&AlarmType::Nospace) {
        warn(
            "the backup has an active NOSPACE alarm, so the new cluster rejects puts",
            "start it with a --quota-backend-bytes above the database size, then run \
             `ekctl alarm disarm --endpoints CLIENT_URLS`",
        );
    }
    if alarms.contains(&AlarmType::Corrupt) {
        warn(
            "the backup has an active CORRUPT alarm, so the new cluster rejects writes",
            "make sure that the backup is from a healthy member, then start the cluster and run \
             `ekctl alarm disarm --endpoints CLIENT_URLS`",
        );
    }
    if needs_bump {
        warn(
            "this is Kubernetes data, and controllers keep stale caches if the revision moves \
             backwards",
            &format!(
                "for an existing Kubernetes cluster, restore with {}",
                bump_flags(REVISION_BUMP)
            ),
        );
    }
}
