//! Warns about an alarm that the restored cluster inherits from its backup.

use super::UtlContext;
use crate::base::diagnostic::Diagnostic;
use crate::inspect::restored::active_alarms;
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::preflight::CheckedSource;

/// The alarms stay, because a host that restores the same file with etcdutl keeps them too. It
/// would skip writes that the other members apply.
pub(super) fn warn(source: &CheckedSource, context: &UtlContext) {
    let CheckedSource::Opened(source) = source else { return };
    let alarms = match source.with_database(&context.reader.opening, active_alarms) {
        Ok(alarms) => alarms,
        Err(error) => {
            return context.warn(format_args!("cannot read the alarms of the backup: {error}"));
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
}
