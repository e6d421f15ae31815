//! Collects the data for the HTML report. The result contains no values of user keys.

use super::{StoredRevisions, Top, top};
use crate::format::schema::{Bucket, Member, Row, Version};
use crate::inspect::HistoryError;
use crate::keys::analysis::{
    Grouping, KeyGroup, KeyMap, KeySelector, OnProgress, Ranking, TreeNode, UsageQuery,
    UsageTotals, prefix_tree,
};
use crate::keys::kubernetes::ObjectKey;
use crate::pb::etcdserverpb::AlarmMember;

// These limits keep the report's size independent of the database's.
const TABLE_ROWS: usize = 100;
/// A table of keys may exceed `TABLE_ROWS` as long as its key names fit in this many bytes.
const TABLE_KEY_BYTES: usize = 48 << 10;
const TREE_DEPTH: usize = 6;
const TREE_PREFIXES: usize = 3000;
const TREE_KEYS: usize = 1500;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LeaseUsage {
    pub(crate) id: i64,
    pub(crate) ttl: i64,
    pub(crate) keys: u64,
}

/// The report's data. A field is empty or incomplete if damage prevented reading it.
#[derive(Debug, Default)]
pub(crate) struct DatabaseOverview {
    pub(crate) top: Option<Top>,
    pub(crate) tree: Vec<TreeNode>,
    pub(crate) resources: Vec<KeyGroup<UsageTotals>>,
    pub(crate) namespaces: Vec<KeyGroup<UsageTotals>>,
    pub(crate) cluster_version: Option<Version>,
    pub(crate) members: Vec<Member>,
    pub(crate) alarms: Vec<AlarmMember>,
    /// The leases with the most keys.
    pub(crate) leases: Vec<LeaseUsage>,
    pub(crate) lease_count: usize,
    pub(crate) errors: Vec<HistoryError>,
}

pub(crate) fn overview(
    rows: &StoredRevisions<'_>,
    delimiter: u8,
    progress: OnProgress<'_>,
) -> DatabaseOverview {
    let grouping = Grouping::Prefix { depth: TREE_DEPTH, delimiter };
    let query = UsageQuery { selector: KeySelector::all(), grouping, limit: TREE_KEYS };
    let mut overview = match top(rows, &query, progress) {
        Ok(top) => summarize(top, delimiter),
        Err(error) => DatabaseOverview { errors: vec![error], ..DatabaseOverview::default() },
    };
    let mut leases = Ranking::new(TABLE_ROWS);
    for bucket in [Bucket::Cluster, Bucket::Members, Bucket::Alarm, Bucket::Lease] {
        let scanned = rows.scan_bucket(bucket, |row| match row {
            Row::Member(_, member) => overview.members.push(member),
            Row::ClusterVersion(version) => overview.cluster_version = Some(version),
            Row::Alarm(alarm) => overview.alarms.push(alarm),
            Row::Lease(lease) => {
                let keys = overview.top.as_ref().and_then(|top| top.keys_by_lease.get(&lease.id));
                let keys = keys.copied().unwrap_or(0);
                leases.offer(keys, || LeaseUsage { id: lease.id, ttl: lease.ttl, keys });
                overview.lease_count += 1;
            }
            _ => {}
        });
        overview.errors.extend(scanned.err());
    }
    DatabaseOverview { leases: leases.finish().collect(), ..overview }
}

fn truncate_keys<T>(rows: &mut Vec<T>, key_length: fn(&T) -> usize) {
    let mut bytes = 0;
    let fitting = rows.iter().take_while(|row| {
        bytes += key_length(row);
        bytes <= TABLE_KEY_BYTES
    });
    rows.truncate(fitting.count().max(TABLE_ROWS));
}

fn summarize(mut top: Top, delimiter: u8) -> DatabaseOverview {
    let prefixes = std::mem::take(&mut top.usage.all_groups);
    let all = KeySelector::all();
    // Sum the per-prefix totals instead of visiting every key. The prefix of a Kubernetes key is
    // enough for this, because it contains the resource and the namespace.
    let [resources, namespaces] = [Grouping::Resource, Grouping::Namespace].map(|grouping| {
        let mut groups = KeyMap::<UsageTotals>::default();
        for (prefix, usage) in prefixes.iter() {
            if delimiter == b'/' && ObjectKey::parse(prefix).is_some() {
                *groups.entry(&grouping.group_of(prefix, &all)) += *usage;
            }
        }
        KeyGroup::rank(&groups.into_list(), TABLE_ROWS, UsageTotals::bytes)
    });
    let keys = top.heaviest.iter().map(|key| (&key.key[..], key.usage));
    let tree = prefix_tree(prefixes, keys, delimiter, TREE_PREFIXES);
    truncate_keys(&mut top.usage.largest, |row| row.key.len());
    truncate_keys(&mut top.most_rewritten, |row| row.key.len());
    DatabaseOverview { top: Some(top), tree, resources, namespaces, ..DatabaseOverview::default() }
}
