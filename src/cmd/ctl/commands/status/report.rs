//! Prints one sample of `status`.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::settings::Settings;
use crate::base::text::count;
use crate::client::members::header;
use crate::cmd::output::{Color, fit, humanize, single_line, table};
use crate::ops::space::{QUOTA_WARNING_PERCENT, quota_percent};
use crate::ops::survey::{ClusterOverview, METRICS_HINT, MemberActivity, MemberView, RaftRoles};

pub(super) struct ClusterStatusReport<'o> {
    pub(super) overview: &'o ClusterOverview,
    /// With `--watch`, one item per member.
    pub(super) activity: Option<Vec<MemberActivity>>,
    pub(super) settings: Option<Settings<'o>>,
}

impl ClusterStatusReport<'_> {
    pub(super) fn write_text(&self, title: &str, out: &mut dyn Write) -> io::Result<()> {
        let ClusterOverview { time, cluster_id, members, .. } = self.overview;
        let width = fit::terminal_width().unwrap_or(usize::MAX);
        write!(out, "{} (cluster {cluster_id:x})", Color::Heading.paint(single_line(title)))?;
        match self.activity {
            Some(_) => writeln!(out, " at {} UTC", time.clock())?,
            None => writeln!(out)?,
        }
        fit::paragraph(out, "", &self.summary().join(", "), width)?;
        writeln!(out)?;
        let mut rows: Vec<_> = members.iter().map(|member| self.row(member)).collect();
        let mut headings =
            vec!["member", "role", "version", "size", "in use", "quota", "lag", "time"];
        table::omit_to_fit(&mut headings, &mut rows, &["time", "in use", "version"]);
        table::borderless(out, &headings, &rows)?;
        if let Some(activity) = &self.activity {
            writeln!(out)?;
            let rows: Vec<_> = members.iter().zip(activity).map(activity_row).collect();
            table::borderless(out, &["member", "writes/s", "reads/s", "watchers", "fsync"], &rows)?;
        }
        let notes = self.notes();
        if !notes.is_empty() {
            writeln!(out)?;
        }
        notes.iter().try_for_each(|note| fit::paragraph(out, "", &single_line(note), width))?;
        self.settings.as_ref().map_or(Ok(()), |settings| settings.write_text(width, out))
    }

    fn summary(&self) -> Vec<String> {
        let overview = self.overview;
        let failure = |text: &str| Color::Failure.paint(single_line(text)).to_string();
        let mut parts = vec![match overview.voters() {
            Some((answering, all)) => {
                let color = if answering == all { Color::Success } else { Color::Failure };
                let verb = if answering == 1 { "answers" } else { "answer" };
                color
                    .paint(format!("{answering} of {} {verb}", count(all as u64, "voter")))
                    .to_string()
            }
            None => failure("voters unknown"),
        }];
        // Without any answer, the leader and the alarms are unknown too.
        let Some(revision) = overview.revision() else { return parts };
        if overview.leader().is_none() {
            let absence =
                if overview.roles.has_answering_voter { "no leader" } else { "leader unknown" };
            parts.push(failure(absence));
        }
        let follows = |member: &&MemberView| member.status().is_some_and(|it| it.leader != 0);
        let stalled = overview.members.iter().filter(follows).filter_map(|it| overview.stall(it));
        let stalled = stalled.count() as u64;
        if stalled > 0 {
            parts.push(failure(&format!("{} stalled", count(stalled, "member"))));
        }
        let foreign = overview.foreign_endpoints.len() as u64;
        if foreign > 0 {
            parts.push(failure(&format!("{} outside this cluster", count(foreign, "endpoint"))));
        }
        parts.push(format!("revision {revision}"));
        let alarms = overview.alarms();
        if alarms.is_empty() {
            parts.push("no alarms".to_owned());
        }
        parts.extend(alarms.into_iter().map(|(alarm, id)| match id {
            0 => failure(&format!("{alarm} alarm")),
            _ => failure(&format!("{alarm} alarm on {}", self.name(id))),
        }));
        parts
    }

    fn name(&self, id: u64) -> String {
        self.overview.member(id).map_or_else(|| format!("{id:x}"), |member| member.name.clone())
    }

    fn row(&self, member: &MemberView) -> Vec<String> {
        let status = member.status();
        let size = |bytes: i64| (bytes > 0).then(|| humanize(bytes.unsigned_abs()));
        let share =
            status.and_then(|status| quota_percent(status, member.quota()?)).map(|percent| {
                let color =
                    if percent < QUOTA_WARNING_PERCENT { Color::Plain } else { Color::Warning };
                color.paint(format!("{percent}%")).to_string()
            });
        let color = if self.problem(member).is_some() { Color::Failure } else { Color::Plain };
        cells(
            member,
            [
                Some(color.paint(role(member, &self.overview.roles)).to_string()),
                status.map(|status| status.version.clone()),
                status.and_then(|status| size(status.db_size)),
                status.and_then(|status| size(status.db_size_in_use)),
                share,
                self.overview.lag(member).map(|lag| lag.to_string()),
                response_seconds(member).map(milliseconds),
            ],
        )
    }

    /// Explains why a member has no status, disagrees about the leader, or does not work.
    fn problem(&self, member: &MemberView) -> Option<String> {
        match member.answer.as_ref().map(|answer| answer.status.leader) {
            Err(why) => Some(why.clone()),
            Ok(_) if self.overview.roles.mislisted.contains(&member.id) => {
                Some(format!("it {}", RaftRoles::MISLISTED))
            }
            Ok(0) => Some("it has no leader".to_owned()),
            Ok(own) => match self.overview.leader().filter(|newest| *newest != own) {
                Some(newest) => Some(format!(
                    "its leader is {}, but another member's is {}",
                    self.name(own),
                    self.name(newest)
                )),
                None => self.overview.stall(member).map(|why| format!("it is stalled: {why}")),
            },
        }
    }

    fn notes(&self) -> Vec<String> {
        let ClusterOverview {
            members,
            list_error,
            is_outside,
            foreign_endpoints,
            metrics_errors,
            ..
        } = self.overview;
        let mut notes = Vec::from_iter(
            list_error.iter().map(|why| format!("Cannot list the other members: {why}")),
        );
        for member in members {
            let subject = match member.endpoint.as_str() {
                "" => member.name.clone(),
                endpoint => format!("{} ({endpoint})", member.name),
            };
            let subject = if member.is_learner { format!("learner {subject}") } else { subject };
            notes.extend(self.problem(member).map(|problem| format!("{subject}: {problem}")));
            notes.extend(
                member
                    .metrics_error()
                    .map(|why| format!("{subject}: cannot read its metrics: {why}")),
            );
        }
        notes.extend(metrics_errors.iter().map(|it| format!("Cannot read the metrics at {it}")));
        if let Some(unchecked) = self.overview.unchecked().describe() {
            notes.push(format!("Not checked: {unchecked}."));
        } else if members.iter().any(|member| member.metrics_error().is_some()) {
            notes.push(format!("The client port may serve only gRPC; {METRICS_HINT}."));
        }
        notes.extend(
            foreign_endpoints.iter().map(|url| format!("{url} belongs to another cluster.")),
        );
        if *is_outside {
            notes.push(
                "This machine is outside the cluster's network, so the unreachable \
                 members may be healthy."
                    .to_owned(),
            );
        }
        notes
    }

    pub(super) fn to_json(&self) -> Value {
        let overview = self.overview;
        let alarm = |(alarm, id): (&str, u64)| json!({ "alarm": alarm, "member_id": hex(id) });
        let mut members: Vec<_> = overview.members.iter().map(|it| self.member_json(it)).collect();
        for (member, activity) in members.iter_mut().zip(self.activity.iter().flatten()) {
            member["activity"] = json!(activity);
        }
        let mut document = json!({
            "time": overview.time.to_rfc3339_micros(),
            "ok": overview.is_ok(),
            "error": overview.list_error,
            "cluster_id": hex(overview.cluster_id),
            "leader": overview.leader().and_then(hex),
            "revision": overview.revision(),
            "voters": overview.voters().map(|(_, all)| all),
            "answering_voters": overview.voters().map(|(answering, _)| answering),
            "alarms": overview.alarms().into_iter().map(alarm).collect::<Value>(),
            "members": members,
            "foreign_endpoints": overview.foreign_endpoints,
            "metrics_errors": overview.metrics_errors,
            "not_checked": overview.unchecked().describe(),
        });
        if let Some(settings) = &self.settings {
            settings.add_to(&mut document);
        }
        document
    }

    fn member_json(&self, member: &MemberView) -> Value {
        let status = member.status();
        json!({
            "id": hex(member.id),
            "name": member.name,
            "endpoint": Some(&member.endpoint).filter(|it| !it.is_empty()),
            "role": role(member, &self.overview.roles),
            "is_learner": member.is_learner,
            "error": self.problem(member),
            "metrics_error": member.metrics_error(),
            "version": status.map(|status| &status.version),
            "revision": status.map(|status| header(status).revision),
            "size_bytes": status.map(|status| status.db_size),
            "in_use_bytes": status.map(|status| status.db_size_in_use).filter(|size| *size > 0),
            "quota_bytes": member.quota(),
            "lag_entries": self.overview.lag(member),
            "response_seconds": response_seconds(member),
        })
    }
}

fn role(member: &MemberView, roles: &RaftRoles) -> &'static str {
    match member.status() {
        None => "unreachable",
        Some(status) if status.leader == member.id => "leader",
        Some(_) if !roles.voters.contains(&member.id) => "learner",
        Some(_) => "follower",
    }
}

fn response_seconds(member: &MemberView) -> Option<f64> {
    member.answer.as_ref().ok().map(|answer| answer.response_time.as_secs_f64())
}

fn activity_row((member, activity): (&MemberView, &MemberActivity)) -> Vec<String> {
    cells(
        member,
        [
            activity.writes_per_second.map(rounded),
            activity.reads_per_second.map(rounded),
            activity.watchers.map(|watchers| watchers.to_string()),
            activity.fsync_mean_seconds.map(milliseconds),
        ],
    )
}

fn cells(member: &MemberView, values: impl IntoIterator<Item = Option<String>>) -> Vec<String> {
    let values = values.into_iter().map(|value| value.unwrap_or_else(|| "-".to_owned()));
    [member.name.clone()].into_iter().chain(values).collect()
}

fn rounded(number: f64) -> String {
    if number < 10.0 { format!("{number:.1}") } else { format!("{number:.0}") }
}

fn milliseconds(seconds: f64) -> String {
    format!("{} ms", rounded(seconds * 1000.0))
}

fn hex(id: u64) -> Option<String> {
    (id != 0).then(|| format!("{id:x}"))
}
