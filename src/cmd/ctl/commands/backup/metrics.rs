//! Writes a recorder's report in the Prometheus text format.

use crate::backup::record::{FailedPart, RecorderReport, RecorderRole};
use crate::server::MetricsText;

const PREFIX: &str = "etcdkit_backup_";

pub(super) fn render(report: &RecorderReport) -> String {
    let mut text = MetricsText(String::new());
    let mut gauge = |name: &str, help: &str, value: &dyn std::fmt::Display| {
        text.gauge(&format!("{PREFIX}{name}"), help, value);
    };
    let flag = u8::from;
    gauge("healthy", "Whether /health succeeds.", &flag(report.problems.is_empty()));
    gauge("active", "Whether this recorder writes.", &flag(report.role == RecorderRole::Active));
    gauge(
        "standby",
        "Whether another recorder writes.",
        &flag(report.role == RecorderRole::Standby),
    );
    let interval = report.interval.as_secs_f64();
    gauge("interval_seconds", "The longest time between two uploads.", &interval);
    if let Some(stored) = &report.stored {
        gauge("last_stored_revision", "The last revision in the backup.", &stored.revision);
        gauge(
            "last_stored_timestamp_seconds",
            "When the backup was last known to have every revision.",
            &stored.current_at.seconds(),
        );
        let age = report.time.since(stored.snapshot_at).as_secs();
        gauge("snapshot_age_seconds", "The age of the newest snapshot.", &age);
        gauge(
            "snapshot_overdue",
            "Whether a snapshot is overdue.",
            &flag(stored.is_snapshot_overdue),
        );
        gauge("gaps", "The gaps among the last 16 incidents.", &stored.gaps);
        gauge(
            "history_changes",
            "The changes of history among the last 16 incidents.",
            &stored.history_changes,
        );
        let name = format!("{PREFIX}last_incident_timestamp_seconds");
        text.head(&name, "gauge", "When the last incident of each kind ended.");
        let ends = stored.incidents.iter().filter_map(|it| Some((&*it.kind, it.end?)));
        for (kind, end) in std::collections::BTreeMap::from_iter(ends) {
            text.sample(&name, &[("kind", kind)], end.seconds());
        }
        let name = format!("{PREFIX}cluster_info");
        text.named(&name, "The cluster in the backup.", "cluster_id", &stored.cluster_id);
    }
    let name = format!("{PREFIX}prune_failing");
    text.head(&name, "gauge", "Whether the last prune failed.");
    if let Some(is_failing) = report.is_prune_failing {
        text.sample(&name, &[], flag(is_failing));
    }
    let name = format!("{PREFIX}failures_total");
    text.head(&name, "counter", "The failed attempts since this process started.");
    for part in FailedPart::ALL {
        let label = match part {
            FailedPart::Cluster => "cluster",
            FailedPart::Storage => "storage",
            FailedPart::Snapshot => "snapshot",
            FailedPart::Prune => "prune",
        };
        text.sample(&name, &[("part", label)], report.failures[part as usize]);
    }
    text.0
}
