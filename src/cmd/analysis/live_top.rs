//! The result of `top` for a source that has only the current keys: a cluster or a key file.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::tables::{self, AnalysisTable, Cell};
use super::{SummaryFormat, count};
use crate::cmd::output::humanize;
use crate::cmd::selection::warn_empty;
use crate::cmd::{Mode, Progress};
use crate::keys::analysis::json::member;
use crate::keys::analysis::{
    KeyGroup, KeySource, LargeKey, LeaseSpace, SourceError, UsageQuery, UsageSummary, live_usage,
};
use crate::pb::etcdserverpb::StatusResponse;

pub(crate) struct LiveTop {
    /// 0 for a key file without a revision.
    revision: i64,
    /// `None` for a file, or if the member does not give its status.
    pub(crate) status: Option<StatusResponse>,
    /// `None` for a file, or if the member does not list its leases.
    pub(crate) leases: Option<LeaseSpace>,
    /// Has no history, which range requests cannot see.
    usage: UsageSummary,
    most_rewritten: Vec<LargeKey>,
}

impl LiveTop {
    pub(crate) fn read(source: &dyn KeySource, query: &UsageQuery) -> Result<Self, SourceError> {
        let progress = Progress::start(Mode::Native, "reading keys");
        let (usage, most_rewritten) =
            live_usage(source, query, &|done, total| progress.update(done, total))?;
        drop(progress);
        if usage.total.keys == 0 {
            warn_empty(&query.selector);
        }
        Ok(Self { revision: source.revision(), status: None, leases: None, usage, most_rewritten })
    }

    pub(crate) fn write(&self, format: SummaryFormat, out: &mut dyn Write) -> io::Result<()> {
        format.write(&to_json(self), out, |_, out| write_text(self, out))
    }
}

/// Uses the names of `ekutl top`, and leaves out the history figures, which are unknown.
fn to_json(LiveTop { revision, status, leases, usage, most_rewritten }: &LiveTop) -> Value {
    let groups = usage.groups.iter().map(|KeyGroup { name, totals }| {
        let (field, name) = member("name", name);
        json!({field: name, "keys": totals.keys, "live_bytes": totals.live_bytes})
    });
    json!({
        "revision": revision,
        "db_size": status.as_ref().map(|status| status.db_size),
        "db_size_in_use": status.as_ref().map(|status| status.db_size_in_use),
        "leases": leases,
        "total": {"keys": usage.total.keys, "live_bytes": usage.total.live_bytes},
        "by": usage.by,
        "group_count": usage.group_count,
        "groups": groups.collect::<Value>(),
        "largest": usage.largest,
        "most_rewritten": most_rewritten,
    })
}

fn write_text(top: &LiveTop, out: &mut dyn Write) -> io::Result<()> {
    let usage = &top.usage;
    let total = top.usage.total;
    if top.revision > 0 {
        writeln!(out, "Revision:  {}", top.revision)?;
    }
    if let Some(status) = &top.status {
        let [size, used] =
            [status.db_size, status.db_size_in_use].map(i64::unsigned_abs).map(humanize);
        writeln!(out, "Database:  {size} ({used} in use)")?;
    }
    writeln!(out, "Live:      {} in {}", humanize(total.live_bytes), count(total.keys, "key"))?;
    let used = top.status.as_ref().map_or(0, |status| status.db_size_in_use.unsigned_abs());
    if let Some(leases) = top.leases.filter(|leases| leases.is_notable_in(used)) {
        let size = humanize(leases.estimated_bytes);
        writeln!(out, "Leases:    {size} in {}", count(leases.count, "lease"))?;
    }
    let rows = usage.groups.iter().map(|KeyGroup { name, totals }| {
        [Cell::name(name), Cell::Count(totals.keys), Cell::Bytes(totals.live_bytes)]
    });
    let groups =
        AnalysisTable::new(format!("Space by {}", usage.by), [usage.by, "keys", "live"], rows);
    groups.out_of(usage.group_count).write(out)?;
    tables::live_keys("Largest keys", &usage.largest).write(out)?;
    tables::live_keys("Most rewritten keys", &top.most_rewritten).write(out)
}
