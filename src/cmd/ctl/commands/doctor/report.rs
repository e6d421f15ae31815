//! Prints the findings of `doctor`, and their commands.

use std::io::{self, IsTerminal as _, Write};

use serde_json::{Value, json};

use crate::base::container::WorkloadRoutes;
use crate::base::excerpt::Url;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::output::{
    Color, OutputOptions, Show, ShowError, fit, humanize, single_line, table,
};
use crate::doctor::cluster::{self, ClusterFinding, ClusterSurvey, SurveyedMember};
use crate::doctor::repair::{CommandRoute, Fix, Procedure, StepKind};
use crate::doctor::{self, DoctorSeverity};
use crate::ops::survey::RaftRoles;

pub(super) struct ClusterDoctorReport {
    pub(super) survey: ClusterSurvey,
    pub(super) routes: WorkloadRoutes,
    pub(super) metrics_urls: Vec<Url>,
    pub(super) findings: Vec<ClusterFinding>,
    /// The connection settings from all sources.
    pub(super) settings: Globals,
    /// Those from the command line, which override a context.
    pub(super) typed: Globals,
    pub(super) output: OutputOptions,
    pub(super) lists_all_checks: bool,
}

impl ClusterDoctorReport {
    pub(super) fn severity(&self) -> DoctorSeverity {
        self.findings.iter().map(|finding| finding.severity).fold(DoctorSeverity::Ok, Ord::max)
    }

    /// Returns `finding` with its commands formatted for a shell.
    pub(super) fn for_shell(&self, finding: &ClusterFinding) -> doctor::DoctorFinding {
        let use_context = self.can_use_context(finding);
        let route = |fix: &Fix, via: &[u64]| self.route(fix, via, use_context);
        finding.clone().map(|plan| plan.finish(&route))
    }

    /// Returns the flags with which the command of `fix` reaches the members with the IDs `via`.
    fn route(&self, fix: &Fix, via: &[u64], use_context: bool) -> CommandRoute {
        let via = via.iter().filter_map(|id| self.survey.member(*id));
        // `--member` cannot select a member that has formed another cluster.
        let is_listed = via.clone().all(|member| member.state.is_ok());
        let use_context = use_context && is_listed;
        let names: Vec<_> = via.clone().map(|member| self.selector(member)).collect();
        let workload = via.clone().find_map(|member| member.workload.as_ref());
        let members = vec!["--member".to_owned(), names.join(",")];
        let mut flags = if use_context {
            [self.context_flags(), members].concat()
        } else if let Some(workload) = workload {
            [workload.flags(), if is_listed { members } else { Vec::new() }].concat()
        } else {
            let endpoints: Vec<_> = via.map(|member| member.endpoint.to_string()).collect();
            vec![format!("--endpoints={}", endpoints.join(","))]
        };
        flags.extend(credential_flags(if use_context { &self.typed } else { &self.settings }));
        let Globals { user, auth_jwt_token, .. } = &self.settings;
        // Add a user if the cluster needs a login. The survey can have run without one, because
        // older releases report their status without a login.
        if self.survey.needs_login() && user.is_empty() && auth_jwt_token.is_empty() {
            flags.push("--user=root".to_owned());
        }
        if fix.reads_metrics() && !self.metrics_urls.is_empty() {
            flags.push(format!("--metrics-urls={}", Url::join(&self.metrics_urls, ",")));
        }
        let flags: Vec<_> =
            flags.iter().map(|flag| crate::base::text::shell::quote(flag)).collect();
        CommandRoute { target: flags.join(" "), ..CommandRoute::default() }
    }

    /// A context stops working when the last member that it leads to is removed.
    fn can_use_context(&self, finding: &ClusterFinding) -> bool {
        if self.settings.context.is_empty() {
            return false;
        }
        let removes_members = !finding.removes.is_empty();
        let stays = |member: &SurveyedMember| !finding.removes.contains(&member.id);
        if let Some(target) = self.routes.target() {
            let is_target = |member: &SurveyedMember| member.endpoint.exact() == target.endpoint();
            return !removes_members
                || self.survey.members.iter().any(|member| is_target(member) && stays(member));
        }
        // With --member, the survey does not know which members the context leads to.
        if removes_members && !self.settings.member.is_empty() {
            return false;
        }
        self.survey
            .reachable()
            .any(|(member, _)| member.is_seed && !member.is_learner && stays(member))
    }

    /// A context may hold only credentials, so this repeats a container or Pod from the command line.
    fn context_flags(&self) -> Vec<String> {
        let Globals { container, pod, kube_context, .. } = &self.typed;
        let mut flags = vec!["--context".to_owned(), self.settings.context.clone()];
        for (name, value) in
            [("container", container), ("pod", pod), ("kube-context", kube_context)]
        {
            flags.extend(value.iter().map(|value| format!("--{name}={value}")));
        }
        flags
    }

    /// Returns the member's name if that is enough for `--member`, and otherwise its ID.
    fn selector(&self, member: &SurveyedMember) -> String {
        let is_plain = member.name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
        let uses = self.survey.members.iter().filter(|other| other.name == member.name).count();
        if is_plain && uses == 1 { member.name.clone() } else { format!("{:x}", member.id) }
    }

    /// Writes the verdict, which names the most urgent finding or reports no problem.
    fn write_verdict(
        &self,
        is_terminal: bool,
        width: usize,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let Some(first) = cluster::most_urgent(&self.findings) else {
            return writeln!(out, "{}", Color::Success.paint("No check found a problem."));
        };
        let color = color_of(first.severity);
        let problems = self.findings.iter().filter(|it| it.severity > DoctorSeverity::Ok).count();
        if is_terminal && problems == 1 {
            return writeln!(out, "{}", color.paint("One check found a problem."));
        }
        let label = format!("{} ({}): ", color.paint("Fix first"), first.check_name());
        fit::paragraph(out, &label, &single_line(&first.message), width)
    }

    /// Writes a finding and the steps of its repair.
    fn write_finding(
        &self,
        finding: &ClusterFinding,
        width: usize,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let severity = color_of(finding.severity).paint(finding.severity.name());
        let message = single_line(&finding.message);
        let check = finding.check_name();
        fit::paragraph(out, &format!("{severity:<8} {check:<14} "), &message, width)?;
        let repair = self.for_shell(finding).repair;
        let has_commands = repair.as_ref().is_some_and(Procedure::has_commands);
        for (at, step) in repair.iter().flat_map(Procedure::steps).enumerate() {
            let label = if at == 0 {
                "hint:"
            } else if matches!(step.kind, StepKind::Option) {
                "option:"
            } else if matches!(step.kind, StepKind::Note) {
                "note:"
            } else if has_commands && step.is_manual() {
                "by hand:"
            } else {
                "then:"
            };
            let label = format!("{:>14} ", Color::Name.paint(label));
            fit::paragraph(out, &label, &single_line(&step.description), width)?;
            for command in &step.commands {
                let (action, flags) = step.split(command);
                let flags = Color::Faint.paint(single_line(flags));
                writeln!(out, "           {}{flags}", single_line(action))?;
            }
        }
        Ok(())
    }

    fn finding_json(&self, finding: &ClusterFinding) -> Value {
        let repair = self.for_shell(finding).repair;
        let mut steps = repair.iter().flat_map(Procedure::steps);
        let first = steps.next();
        json!({
            "check": finding.check,
            "status": finding.severity,
            "message": finding.message,
            "hint": first.map(|step| &step.description),
            "commands": first.map(|step| step.commands.clone()).unwrap_or_default(),
            "then": Vec::from_iter(steps),
            "cause_id": finding.cause,
        })
    }
}

impl Show for ClusterDoctorReport {
    fn simple(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let is_terminal = io::stdout().is_terminal();
        let width = fit::terminal_width().unwrap_or(usize::MAX);
        if is_terminal {
            self.write_verdict(is_terminal, width, out)?;
            writeln!(out)?;
        }
        write_members(&self.survey.members, &self.survey.roles(), out)?;
        if is_terminal {
            writeln!(out)?;
        }
        let folds = is_terminal && !self.lists_all_checks;
        let (folded, listed): (Vec<_>, Vec<_>) = self
            .findings
            .iter()
            .partition(|it| folds && it.severity <= DoctorSeverity::Ok && it.repair.is_none());
        for finding in &listed {
            self.write_finding(finding, width, out)?;
        }
        if !folded.is_empty() {
            if !listed.is_empty() {
                writeln!(out)?;
            }
            let passed = folded.iter().filter(|it| it.severity == DoctorSeverity::Ok).count();
            let skipped = folded.len() - passed;
            let text = format!("{passed} passed, {skipped} skipped. --all lists them.");
            fit::paragraph(out, "Other checks: ", &text, width)?;
        }
        if !is_terminal && cluster::most_urgent(&self.findings).is_some() {
            writeln!(out)?;
            self.write_verdict(is_terminal, width, out)?;
        }
        Ok(())
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.simple(output, out)?)
    }

    fn json(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let finding_json = |finding: &ClusterFinding| self.finding_json(finding);
        let roles = self.survey.roles();
        let report = json!({
            "status": self.severity().name(),
            "cluster": {
                "id": format!("{:x}", self.survey.cluster_id),
                "members": self.survey.members.iter().map(|it| member_json(it, &roles)).collect::<Value>(),
            },
            "findings": self.findings.iter().map(finding_json).collect::<Value>(),
            "fix_first": cluster::most_urgent(&self.findings).map(finding_json),
        });
        write!(out, "{report}")
    }
}

fn color_of(severity: DoctorSeverity) -> Color {
    match severity {
        DoctorSeverity::Skipped => Color::Faint,
        DoctorSeverity::Ok => Color::Success,
        DoctorSeverity::Warning => Color::Warning,
        DoctorSeverity::Error => Color::Failure,
    }
}

fn write_members(
    members: &[SurveyedMember],
    roles: &RaftRoles,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut headings =
        vec!["member", "endpoint", "role", "version", "size", "in use", "quota", "lag"];
    let mut rows: Vec<_> = members.iter().map(|it| member_row(it, roles)).collect();
    // If the table is too wide and every member answers, omit the endpoints, which then matter
    // least.
    if members.iter().all(|member| member.state.is_ok()) {
        table::omit_to_fit(&mut headings, &mut rows, &["endpoint"]);
    }
    table::borderless(out, &headings, &rows)
}

fn role(member: &SurveyedMember, roles: &RaftRoles) -> &'static str {
    match &member.state {
        Err(_) => "unreachable",
        Ok(_) if member.is_leader() => "leader",
        Ok(_) if member.is_learner || roles.mislisted.contains(&member.id) => "learner",
        Ok(_) => "follower",
    }
}

fn member_row(member: &SurveyedMember, roles: &RaftRoles) -> Vec<String> {
    let size = |bytes: i64| humanize(bytes.try_into().unwrap_or(0));
    let details = member.state.as_ref().map(|state| {
        [
            state.status.version.clone(),
            size(state.status.db_size),
            // etcd 3.3 and older do not report this size.
            Some(state.status.db_size_in_use).filter(|it| *it > 0).map(size).unwrap_or_default(),
            state.quota_percent().map(|percent| format!("{percent}%")).unwrap_or_default(),
            state.lag.map(|lag| lag.to_string()).unwrap_or_default(),
        ]
    });
    let color = if member.state.is_ok() { Color::Plain } else { Color::Failure };
    let identity = [
        member.name.clone(),
        member.endpoint.to_string(),
        color.paint(role(member, roles)).to_string(),
    ];
    identity.into_iter().chain(details.unwrap_or_default()).collect()
}

fn member_json(member: &SurveyedMember, roles: &RaftRoles) -> Value {
    let state = member.state.as_ref().ok();
    json!({
        "id": format!("{:x}", member.id),
        "name": member.name,
        "endpoint": member.endpoint,
        "role": role(member, roles),
        "error": member.state.as_ref().err(),
        "version": state.map(|state| &state.status.version),
        "revision": state.map(|state| state.revision()),
        "lag": state.and_then(|state| state.lag),
        "db_size": state.map(|state| state.status.db_size),
        "db_size_in_use": state.map(|state| state.status.db_size_in_use),
        "quota": state.and_then(|state| state.quota),
        "fsync_p99_seconds": member.fsync_p99(),
        "certificate_expiry": member.certificate_expiry(),
        "peer_certificate_expiry": member.peer_certificate_expiry(),
    })
}

/// Returns the flags that connect as the same user. Omits passwords and tokens.
fn credential_flags(globals: &Globals) -> Vec<String> {
    let mut flags = Vec::new();
    for (name, path) in
        [("cacert", &globals.cacert), ("cert", &globals.cert), ("key", &globals.key)]
    {
        flags.extend(path.as_ref().map(|path| format!("--{name}={}", path.display())));
    }
    flags.extend(globals.tls_server_name.iter().map(|name| format!("--tls-server-name={name}")));
    if !globals.insecure_transport {
        flags.push("--insecure-transport=false".to_owned());
    }
    if globals.insecure_skip_tls_verify {
        flags.push("--insecure-skip-tls-verify".to_owned());
    }
    let user = globals.user.split(':').next().filter(|user| !user.is_empty());
    flags.extend(user.map(|user| format!("--user={user}")));
    flags.extend(globals.password_file.iter().map(|file| format!("--password-file={file}")));
    flags
}
