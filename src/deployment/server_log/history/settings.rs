//! Compares the settings that etcd logs at each start.

use std::collections::{BTreeMap, VecDeque};

use crate::base::causes::CauseId;
use crate::base::excerpt::{Excerpt, TextOrigin, Url};
use crate::deployment::server_log::attribute::members::{group, only};
use crate::deployment::server_log::classify::pattern::MessageMatch;
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::report::{
    LogSpan, LoggedMember, SettingChange, SettingDifference, Settings,
};

/// The settings that should agree between the members of a cluster.
const SHARED: [&str; 9] = [
    "etcd-version",
    "heartbeat-interval",
    "election-timeout",
    "pre-vote",
    "quota-backend-bytes",
    "max-request-bytes",
    "auto-compaction-mode",
    "auto-compaction-retention",
    "max-learners",
];
/// The other settings that are read. Tokens and discovery settings must stay out of both lists.
const LOCAL: [&str; 19] = [
    "ekd-version",
    "data-dir",
    "wal-dir",
    "force-new-cluster",
    "initial-cluster",
    "initial-cluster-state",
    "initial-advertise-peer-urls",
    "listen-peer-urls",
    "advertise-client-urls",
    "listen-client-urls",
    "listen-metrics-urls",
    "snapshot-count",
    "snapshot-catchup-entries",
    "max-wals",
    "max-concurrent-streams",
    "initial-corrupt-check",
    "corrupt-check-time-interval",
    "feature-gates",
    "v2-deprecation",
];
const MAX_VALUE_BYTES: usize = 2048;
const MAX_CHANGES: usize = 1000;

fn names() -> impl Iterator<Item = &'static str> {
    SHARED.into_iter().chain(LOCAL)
}

/// The settings in one record. Each line has the position of a name, a space and a value.
///
/// A crash loop stores thousands of these, so one string holds all values.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LoggedSettings(Box<str>);

impl LoggedSettings {
    pub(crate) fn read(known: &MessageMatch<'_>) -> Option<Self> {
        let mut lines = String::new();
        for (name, FieldValue(value)) in known.all() {
            let name = if name == "quota-size-bytes" { "quota-backend-bytes" } else { name };
            // Ignore these if they are empty. etcd leaves the first empty once it has data, and the
            // second before 3.5.
            let is_omitted =
                value.is_empty() && matches!(name, "initial-cluster" | "auto-compaction-mode");
            if !is_omitted && let Some(index) = names().position(|known| known == name) {
                let value = if value.len() > MAX_VALUE_BYTES { "[too long]" } else { value.trim() };
                lines.extend([&index.to_string(), " ", value, "\n"]);
            }
        }
        (!lines.is_empty()).then(|| Self(lines.into()))
    }

    fn values(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let lines = self.0.lines().filter_map(|line| line.split_once(' '));
        lines.filter_map(|(index, value)| Some((names().nth(index.parse().ok()?)?, value)))
    }
}

/// Returns a value in a form that is the same for all log formats.
fn normalize(name: &str, value: &str) -> String {
    if let ("heartbeat-interval" | "election-timeout", Some(time)) =
        (name, FieldValue(value).duration())
    {
        return format!("{}ms", time.as_millis());
    }
    Excerpt::new(&decode(value), TextOrigin::Setting).to_string()
}

/// Removes the log's quoting, and joins a list with commas.
fn decode(value: &str) -> String {
    let list = serde_json::from_str::<Vec<String>>(value);
    list.map_or_else(|_| FieldValue(value).text().into_owned(), |list| list.join(","))
}

#[derive(Debug, Default)]
pub(crate) struct Tracker {
    /// The latest value of each member's settings, and the number of the start that logged it.
    values: BTreeMap<(usize, &'static str), (String, u64)>,
    changes: VecDeque<SettingChange>,
}

impl Tracker {
    /// Takes the settings of start number `start`, and returns those that changed.
    pub(crate) fn update(
        &mut self,
        (index, member): (usize, &LoggedMember),
        start: u64,
        logged: &LoggedSettings,
        span: &LogSpan,
    ) -> Vec<SettingChange> {
        let mut changes = Vec::new();
        for (setting, value) in logged.values() {
            let known =
                self.values.entry((index, setting)).or_insert_with(|| (value.into(), start));
            known.1 = start;
            if known.0 != value {
                let [from, to] = [&known.0, value].map(|text| normalize(setting, text));
                if from != to {
                    let member = member.name.clone();
                    changes.push(SettingChange { member, setting, from, to, span: span.clone() });
                }
                value.clone_into(&mut known.0);
            }
        }
        changes
    }

    /// Returns the latest value of a member's setting, as it was logged.
    pub(crate) fn value(&self, member: usize, setting: &'static str) -> Option<&str> {
        self.values.get(&(member, setting)).map(|(value, _)| value.as_str())
    }

    pub(crate) fn keep(&mut self, changes: Vec<SettingChange>) {
        self.changes.extend(changes);
        self.changes.drain(..self.changes.len().saturating_sub(MAX_CHANGES));
    }

    /// Also gives each member the settings of its last start, whose number is in `starts`.
    pub(crate) fn finish(self, members: &mut [LoggedMember], starts: &[u64]) -> Settings {
        for ((member, name), (value, number)) in self.values {
            if let Some(start) = members[member].last_start.as_mut()
                && number == starts[member]
            {
                start.settings.insert(name, normalize(name, &value));
                if name.ends_with("-urls") {
                    start.urls.insert(name, Url::list(&decode(&value)));
                }
            }
        }
        Settings { changed: self.changes.into(), different: differences(members) }
    }
}

fn differences(members: &[LoggedMember]) -> Vec<SettingDifference> {
    let only_cluster = only(members.iter().filter_map(|member| member.cluster_id));
    let mut differences = Vec::new();
    for cluster in
        group(0..members.len(), |index| members[index].cluster_id.or(only_cluster)).values()
    {
        for setting in SHARED {
            let values = BTreeMap::from_iter(cluster.iter().filter_map(|index| {
                let start = members[*index].last_start.as_ref();
                let start = start.filter(|start| start.failure != Some(CauseId::RemovedMember))?;
                Some((members[*index].name.clone(), start.settings.get(setting)?.clone()))
            }));
            if !values.is_empty() && only(values.values()).is_none() {
                differences.push(SettingDifference { setting, values });
            }
        }
    }
    differences
}
