//! Reads the names, IDs and URLs that a record states.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::writers::{Claim, Writers};
use crate::base::causes::CauseId;
use crate::deployment::server_log::classify::messages::MessageMeaning;
use crate::deployment::server_log::classify::pattern::{MessageMatch, split_at};
use crate::deployment::server_log::collect::fact::StartStep;
use crate::deployment::server_log::parse::fields::{FieldValue, split_string};
use crate::deployment::server_log::parse::record::LogRecord;
use crate::deployment::server_log::report::EventKind;

/// Returns what the record states about its writer. `writers` learns about the other members.
pub(crate) fn read(
    record: &LogRecord<'_>,
    known: Option<&MessageMatch<'_>>,
    writers: &mut Writers,
) -> Claim {
    use MessageMeaning::*;
    let mut claim = Claim::default();
    if known.is_some_and(|it| matches!(it.meaning, SlowApply | SlowCall | Trace)) {
        return claim;
    }
    claim.id = known.and_then(|it| it.own_id).or_else(|| local_member_id(record));
    let Some(known) = known else { return claim };
    match known.meaning {
        Start(StartStep::Process) => {
            // The last of several equal flags wins, and a configuration file overrides all.
            let flag = |name| Some(split_string(record.fields.0.rsplit_once(name)?.1)?.0);
            if flag("-config-file").is_none() {
                writers.add_names(flag("-initial-cluster=").unwrap_or_default());
                claim.set_name(FieldValue(flag("--name=").unwrap_or_default()));
            }
        }
        Start(StartStep::Server) | Name | Closing => {
            let [name, cluster] = known.get(["name", "initial-cluster"]);
            writers.add_names(cluster.0);
            claim.set_name(name);
        }
        Start(_) | ForceNewCluster | Ready | Symptom(CauseId::NotJoined, _) => {
            let [id, cluster, FieldValue(attributes)] =
                known.get(["local-member-id", "cluster-id", "local-member-attributes"]);
            claim.id = id.id();
            claim.cluster = FieldValue(cluster.0.trim_end()).id();
            let name =
                attributes.strip_prefix("{Name:").and_then(|it| split_at(it, " ClientURLs:"));
            claim.set_name(FieldValue(name.unwrap_or_default().0));
        }
        InitialCluster => {
            let [list, name, value] =
                known.get(["initial-cluster", "variable-name", "variable-value"]);
            writers.add_names(if name.0 == "ETCD_INITIAL_CLUSTER" { value.0 } else { list.0 });
        }
        PeerUrls(id, urls) => writers.add_address(known.get([id, urls])),
        Membership(EventKind::Added, id) => {
            writers.add_address(known.get([id, "added-peer-peer-urls"]));
        }
        _ => {}
    }
    claim
}

/// Searches for the field, because most records are not parsed any further.
fn local_member_id(record: &LogRecord<'_>) -> Option<u64> {
    static FIELD: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("\"local-member-id\":"));
    let fields = record.fields.0;
    let rest = &fields[FIELD.find(fields.as_bytes())? + FIELD.needle().len()..];
    FieldValue(split_string(rest.trim_ascii_start().strip_prefix('"')?)?.0).id()
}
