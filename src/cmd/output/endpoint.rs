//! Prints the health, status and hash of endpoints.

use std::io::{self, Write};

use super::{OutputOptions, Show, ShowError, fields, humanize, json, table};
use crate::base::go::flags::GoDuration;
use crate::pb::etcdserverpb::{HashKvResponse, StatusResponse};

/// The result of an endpoint's health check.
#[derive(Debug)]
pub(crate) struct EndpointHealth {
    pub endpoint: String,
    pub healthy: bool,
    /// The duration of the check, or `None` if no client could be created.
    pub took: Option<GoDuration>,
    /// The error message. Empty if the endpoint is healthy.
    pub error: String,
}

impl EndpointHealth {
    fn took(&self) -> String {
        self.took.map(|took| took.to_string()).unwrap_or_default()
    }

    /// Returns the line for stderr about an unhealthy endpoint.
    pub(crate) fn complaint(&self) -> String {
        format!("{} is unhealthy: failed to commit proposal: {}\n", self.endpoint, self.error)
    }
}

/// Health check results, in the order of their arrival.
#[derive(Debug)]
pub(crate) struct Healths(pub Vec<EndpointHealth>);

impl Show for Healths {
    /// Prints the healthy endpoints. The command reports the others on stderr.
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        for each in self.0.iter().filter(|each| each.error.is_empty()) {
            let name = &each.endpoint;
            let took = each.took();
            writeln!(out, "{name} is healthy: successfully committed proposal: took = {took}")?;
        }
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        list(out, &self.0, |out, each| {
            json::object(out, |object| {
                object.always_text("endpoint", &each.endpoint)?;
                object.value("health", each.healthy)?;
                object.always_text("took", &each.took())?;
                object.text("error", &each.error)
            })
        })
    }

    fn fields(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        for each in &self.0 {
            fields::quoted(out, "Endpoint", each.endpoint.as_bytes())?;
            fields::plain(out, "Health", each.healthy)?;
            fields::plain(out, "Took", each.took())?;
            fields::plain(out, "Error", &each.error)?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let row = |each: &EndpointHealth| {
            vec![each.endpoint.clone(), each.healthy.to_string(), each.took(), each.error.clone()]
        };
        let rows: Vec<_> = self.0.iter().map(row).collect();
        Ok(table::draw(out, output.mode, &["endpoint", "health", "took", "error"], &rows)?)
    }
}

/// Writes a JSON list. An empty list is `null`, as Go encodes a nil slice.
fn list<T>(
    out: &mut dyn Write,
    items: &[T],
    each: impl FnMut(&mut dyn Write, &T) -> io::Result<()>,
) -> io::Result<()> {
    if items.is_empty() { out.write_all(b"null") } else { json::list(out, items, each) }
}

/// The status of one endpoint.
#[derive(Debug)]
pub(crate) struct EndpointStatus {
    pub endpoint: String,
    pub response: StatusResponse,
}

#[derive(Debug)]
pub(crate) struct Statuses(pub Vec<EndpointStatus>);

const STATUS_HEADINGS: [&str; 16] = [
    "endpoint",
    "ID",
    "version",
    "storage version",
    "db size",
    "in use",
    "percentage not in use",
    "quota",
    "is leader",
    "is learner",
    "raft term",
    "raft index",
    "raft applied index",
    "errors",
    "downgrade target version",
    "downgrade enabled",
];

/// Formats a size. As in etcdctl, a negative size wraps to a huge one.
#[expect(clippy::cast_sign_loss, reason = "etcdctl casts the same way")]
fn size(bytes: i64) -> String {
    humanize(bytes as u64)
}

fn status_row(each: &EndpointStatus) -> Vec<String> {
    let response = &each.response;
    let member = response.header.unwrap_or_default().member_id;
    let downgrade = response.downgrade_info.clone().unwrap_or_default();
    // Treat an empty database as fully used. etcdctl divides by zero and crashes if the size is 0.
    let used = match response.db_size {
        0 => 100,
        total => i128::from(response.db_size_in_use) * 100 / i128::from(total),
    };
    vec![
        each.endpoint.clone(),
        format!("{member:x}"),
        response.version.clone(),
        response.storage_version.clone(),
        size(response.db_size),
        size(response.db_size_in_use),
        format!("{}%", 100 - used),
        size(response.db_size_quota),
        (response.leader == member).to_string(),
        response.is_learner.to_string(),
        response.raft_term.to_string(),
        response.raft_index.to_string(),
        response.raft_applied_index.to_string(),
        response.errors.join(", "),
        downgrade.target_version,
        downgrade.enabled.to_string(),
    ]
}

impl Show for Statuses {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.0.iter().try_for_each(|each| writeln!(out, "{}", status_row(each).join(", ")))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        list(out, &self.0, |out, each| {
            json::object(out, |object| {
                object.always_text("Endpoint", &each.endpoint)?;
                object.object("Status", |object| json_status(&each.response, object))
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        for each in &self.0 {
            let response = &each.response;
            let downgrade = response.downgrade_info.clone().unwrap_or_default();
            fields::header(response.header.as_ref(), output, out)?;
            fields::quoted(out, "Version", response.version.as_bytes())?;
            fields::quoted(out, "StorageVersion", response.storage_version.as_bytes())?;
            fields::plain(out, "DBSize", response.db_size)?;
            fields::plain(out, "DBSizeInUse", response.db_size_in_use)?;
            fields::plain(out, "DBSizeQuota", response.db_size_quota)?;
            fields::plain(out, "Leader", response.leader)?;
            fields::plain(out, "IsLearner", response.is_learner)?;
            fields::plain(out, "RaftIndex", response.raft_index)?;
            fields::plain(out, "RaftAppliedIndex", response.raft_applied_index)?;
            fields::plain(out, "Errors", format_args!("[{}]", response.errors.join(" ")))?;
            fields::quoted(out, "Endpoint", each.endpoint.as_bytes())?;
            fields::quoted(out, "DowngradeTargetVersion", downgrade.target_version.as_bytes())?;
            fields::plain(out, "DowngradeEnabled", downgrade.enabled)?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let rows: Vec<_> = self.0.iter().map(status_row).collect();
        Ok(table::draw(out, output.mode, &STATUS_HEADINGS, &rows)?)
    }
}

fn json_status(response: &StatusResponse, object: &mut json::JsonObject<'_>) -> io::Result<()> {
    object.header(response.header.as_ref())?;
    object.text("version", &response.version)?;
    object.int("dbSize", response.db_size)?;
    object.uint("leader", response.leader)?;
    object.uint("raftIndex", response.raft_index)?;
    object.uint("raftTerm", response.raft_term)?;
    object.uint("raftAppliedIndex", response.raft_applied_index)?;
    object.texts("errors", &response.errors)?;
    object.int("dbSizeInUse", response.db_size_in_use)?;
    object.flag("isLearner", response.is_learner)?;
    object.text("storageVersion", &response.storage_version)?;
    object.int("dbSizeQuota", response.db_size_quota)?;
    match &response.downgrade_info {
        Some(downgrade) => object.object("downgradeInfo", |object| {
            object.flag("enabled", downgrade.enabled)?;
            object.text("targetVersion", &downgrade.target_version)
        }),
        None => Ok(()),
    }
}

/// The hash of a member's keys.
#[derive(Debug)]
pub(crate) struct EndpointHash {
    pub endpoint: String,
    pub response: HashKvResponse,
}

#[derive(Debug)]
pub(crate) struct EndpointHashes(pub Vec<EndpointHash>);

fn hash_row(each: &EndpointHash) -> Vec<String> {
    vec![
        each.endpoint.clone(),
        each.response.hash.to_string(),
        each.response.hash_revision.to_string(),
    ]
}

impl Show for EndpointHashes {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.0.iter().try_for_each(|each| writeln!(out, "{}", hash_row(each).join(", ")))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        list(out, &self.0, |out, each| {
            json::object(out, |object| {
                object.always_text("Endpoint", &each.endpoint)?;
                object.object("HashKV", |object| {
                    object.header(each.response.header.as_ref())?;
                    object.uint("hash", u64::from(each.response.hash))?;
                    object.int("compact_revision", each.response.compact_revision)?;
                    object.int("hash_revision", each.response.hash_revision)
                })
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        for each in &self.0 {
            fields::header(each.response.header.as_ref(), output, out)?;
            fields::quoted(out, "Endpoint", each.endpoint.as_bytes())?;
            fields::plain(out, "Hash", each.response.hash)?;
            fields::plain(out, "HashRevision", each.response.hash_revision)?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let rows: Vec<_> = self.0.iter().map(hash_row).collect();
        Ok(table::draw(out, output.mode, &["endpoint", "hash", "hash_revision"], &rows)?)
    }
}
