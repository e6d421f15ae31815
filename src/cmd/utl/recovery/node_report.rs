//! The lines of `ekutl doctor` that say what was read on a node, and the state of its etcd.

use std::io::{self, IsTerminal as _, Write};

use super::common::{paragraph, section};
use crate::base::calendar::utc_minute;
use crate::base::text::count;
use crate::cmd::output::{Color, escape_controls};
use crate::deployment::server_log::SlowMethod;
use crate::doctor::node::{ClusterSummary, NodeReport, RequestOutcome};
use crate::doctor::{Diagnosis, DoctorFinding, DoctorSeverity, StartForecast};

/// `outcome` is the prediction for a start. On a terminal, the verdict comes first.
pub(super) fn write_heading(
    out: &mut dyn Write,
    diagnosis: &Diagnosis,
    node: &NodeReport,
    outcome: &str,
) -> io::Result<()> {
    let installer = node.installer.map(|name| format!(" ({name})")).unwrap_or_default();
    let more = match node.logs.len() {
        ..=1 => String::new(),
        all => format!(" and {} more", all - 1),
    };
    let sources = [
        ("Config:", node.config_files.join(", "), installer),
        ("Log:", node.logs.last().cloned().unwrap_or_default(), more),
        ("Data:", diagnosis.path.clone(), format!(" ({})", diagnosis.verdict)),
        ("WAL:", node.wal_dir.clone().unwrap_or_default(), String::new()),
    ];
    let sources = sources.iter().filter(|(_, value, _)| !value.is_empty());
    let mut lines: Vec<_> =
        sources.map(|(label, value, note)| format!("{label:8}{value}{note}")).collect();
    let at = if io::stdout().is_terminal() { 0 } else { lines.len() };
    lines.insert(at, verdict_color(diagnosis).paint(verdict(diagnosis, node, outcome)).to_string());
    lines.extend(node.cluster.as_ref().map(summary));
    lines.iter().try_for_each(|line| writeln!(out, "{}", escape_controls(line)))
}

/// A verdict is green only if nothing is in doubt.
pub(super) fn verdict_color(diagnosis: &Diagnosis) -> Color {
    let is_unchecked = |node: &NodeReport| node.running && node.request != RequestOutcome::Answered;
    if diagnosis.damaged
        || diagnosis.has_fault
        || matches!(diagnosis.start, StartForecast::Hangs | StartForecast::Fails)
    {
        Color::Failure
    } else if matches!(diagnosis.start, StartForecast::Unknown)
        || diagnosis.is_inconclusive
        || !diagnosis.warnings.is_empty()
        || diagnosis.node.iter().any(|node| {
            node.is_restarting
                || node.lacks_quorum
                || node.condition.is_some()
                || is_unchecked(node)
        })
    {
        Color::Warning
    } else {
        Color::Success
    }
}

fn verdict(diagnosis: &Diagnosis, node: &NodeReport, outcome: &str) -> String {
    let usual = match (node.running, diagnosis.start) {
        (true, _) if node.lacks_quorum => match node.request {
            RequestOutcome::Answered | RequestOutcome::Unanswered => {
                "is running, but is not part of a quorum"
            }
            _ => "is running, but had no quorum at the end of its log",
        },
        (true, _) if node.request == RequestOutcome::Unanswered => {
            "is running, but does not answer"
        }
        (true, StartForecast::Hangs | StartForecast::Fails) => {
            "is running, but may not serve after a restart"
        }
        (true, _) if diagnosis.has_fault || diagnosis.damaged => "is running, but needs a repair",
        (true, _) if node.is_restarting => "is running, but was restarted repeatedly",
        (true, _) => match node.request {
            RequestOutcome::Answered if diagnosis.warnings.is_empty() => {
                "is running. It answers requests"
            }
            RequestOutcome::Answered => "is running. It answers requests, but there are warnings",
            RequestOutcome::NotTried => "is running. No request was tried",
            _ => "is running. The doctor could not check whether it serves",
        },
        (false, StartForecast::Starts) if diagnosis.has_fault => "would start, but needs a repair",
        (false, _) => outcome,
    };
    let state = node.condition.unwrap_or(usual);
    if node.knows_version && !node.running {
        format!("etcd {} {state}.", diagnosis.etcd_version)
    } else {
        format!("etcd {state}.")
    }
}

fn summary(ClusterSummary { members, keys, revision }: &ClusterSummary) -> String {
    let mut text = match members.len() {
        0 => "The cluster has unknown members".to_owned(),
        all => format!("The cluster has {} ({})", count(all as u64, "member"), members.join(", ")),
    };
    text.extend(keys.map(|keys| format!(" and {}", count(keys, "key"))));
    text.extend(revision.map(|revision| format!(" at revision {revision}")));
    text + "."
}

pub(super) fn write_slow_requests(out: &mut dyn Write, node: &NodeReport) -> io::Result<()> {
    section(out, "Slow requests", &Vec::from_iter(node.slow_requests.iter().map(describe_slow)))
}

fn describe_slow(slow: &SlowMethod) -> String {
    let SlowMethod { method, span, longest, main_client, .. } = slow;
    let mut text = format!("{method}: {}", count(span.count, "request"));
    if let Some(first) = span.first.utc() {
        text += &format!(" since {}", utc_minute(first.unix_seconds()));
    }
    if let Some(longest) = longest {
        text += &format!(", up to {:.1} s", longest.as_secs_f64());
    }
    if let Some(host) = main_client {
        text += &format!(", most from {host}");
    }
    text
}

/// Writes the cluster checks that found nothing, and the command that runs all of them.
pub(super) fn write_checks(
    out: &mut dyn Write,
    diagnosis: &Diagnosis,
    node: &NodeReport,
) -> io::Result<()> {
    let with = |status| node.checks.iter().filter(move |check| check.severity == status);
    if node.lists_all_checks {
        for (heading, status) in
            [("Passed", DoctorSeverity::Ok), ("Skipped", DoctorSeverity::Skipped)]
        {
            let lines: Vec<_> = with(status).map(DoctorFinding::labelled).collect();
            section(out, heading, &lines)?;
        }
    } else if !node.checks.is_empty() {
        let [passed, skipped] =
            [DoctorSeverity::Ok, DoctorSeverity::Skipped].map(|status| with(status).count());
        writeln!(out, "\nCluster checks: {passed} passed, {skipped} skipped. --all lists them.")?;
    }
    if diagnosis.steps.first().is_some_and(|step| step.is_complete) {
        return Ok(());
    }
    let has_advice = node.checks.iter().any(|check| check.cause.is_some());
    let text = match node.request {
        RequestOutcome::NotTried => {
            "No request was tried. This command checks whether etcd answers."
        }
        RequestOutcome::NoAccess if node.running => {
            "This command checks the cluster, if you add what it needs to connect."
        }
        _ if has_advice => "This command prints the advice of the cluster checks.",
        _ => return Ok(()),
    };
    writeln!(out)?;
    paragraph(out, "", format!("{text} {}", node.cluster_doctor.text(" ")).trim_end())?;
    node.cluster_doctor.commands().try_for_each(|it| writeln!(out, "  {}", escape_controls(it)))
}
