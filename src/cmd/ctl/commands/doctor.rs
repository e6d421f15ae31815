//! `doctor`: checks a live cluster and suggests fixes.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::Path;
use std::time::UNIX_EPOCH;

use serde_json::{Value, json};

use crate::client::choice::ClusterPin;
use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::ctl::session::Context;
use crate::cmd::member_config::repair_site;
use crate::cmd::output::{Format, OutputOptions, Show, fit, humanize, single_line, table};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::container::Routes;
use crate::doctor::live::{
    self, Command, Finding, LocalCertificates, Member, Severity, Survey, SurveyOptions,
};
use crate::doctor::repair::{Deployment, Rancher, Site};
use crate::doctor::upgrade::Release;

const DETAILS: &str =
    "Checks every member: reachability, quorum, membership, releases, space, alarms, data hashes,
server and peer certificates, and the present state of its disk, peer links and load. If there
are problems, the last line names the one to fix first. Changes nothing.

Exit codes: 0 if no check reports an error, 1 if one does, 2 if no endpoint can be queried.";

const EXAMPLES: &str = "  ekctl doctor --endpoints 10.0.0.1:2379,10.0.0.2:2379
  ekctl doctor --sample 30s
  ekctl doctor --skip-hash -w json
  ekctl doctor --etcd-version 3.6";

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "doctor [options]",
    after_help = DETAILS,
    after_long_help = EXAMPLES,
    arg = formats::of(&["json", "simple", "table", "ndjson", "yaml"])
)]
pub struct DoctorArgs {
    /// Do not compare data hashes, which makes each member read its whole database
    #[arg(long)]
    skip_hash: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings")]
    metrics_urls: Vec<String>,
    /// Least time between the two readings of the metrics; 0 does not wait
    #[arg(long, value_name = "duration", default_value = "2s")]
    sample: GoDuration,
    /// Also check whether the cluster is ready for an upgrade to this version: 3.5, 3.6 or 3.7
    #[arg(long, value_name = "string")]
    etcd_version: Option<String>,
    /// Exit with 1 only for a failed check: with 128 for a usage error, and 2 for other errors
    #[arg(long)]
    strict_exit: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &DoctorArgs, context: &mut Context) -> Result<(), Error> {
    check(args, context).map_err(|failure| match failure {
        _ if args.strict_exit && failure.exit(Mode::Native) == Exit::Error => {
            failure.with_exit(Exit::CannotTell)
        }
        failure => failure,
    })
}

fn check(args: &DoctorArgs, context: &mut Context) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("doctor takes no arguments")
            .hint("choose a cluster with --endpoints, or check files with `ekutl doctor`"));
    }
    if args.sample.0 < 0 {
        return Err(Error::usage(format!("--sample must not be negative, found {}", args.sample)));
    }
    let parse = |text: &String| {
        Release::parse(text).ok_or_else(|| {
            Error::usage(format!("--etcd-version must be 3.5, 3.6 or 3.7, found {text:?}"))
        })
    };
    let upgrade = args.etcd_version.as_ref().map(parse).transpose()?;
    let mut setup = context.configure()?;
    setup.pin = ClusterPin::lenient();
    setup.can_show::<Report>()?;
    let [cert, ca] =
        [&setup.globals.cert, &setup.globals.cacert].map(|it| it.as_ref().map(Path::new));
    let local = LocalCertificates::read(cert, ca);
    let session = setup.connect(&setup.globals.endpoints);
    let session = session.map_err(|failure| with_findings(failure, local.check(false, now())))?;
    let client = session.client.within(session.timeout());
    let options = SurveyOptions {
        compare_hashes: !args.skip_hash,
        metrics_urls: &args.metrics_urls,
        sample: args.sample.wait(),
        upgrade,
    };
    let survey = session.block_on(live::survey(&client, options));
    let is_proxy = matches!(survey, Err(crate::client::Error::GrpcProxy { .. }));
    let failures = survey.as_ref().err().map(|error| error.failures()).unwrap_or_default();
    let survey = session.call("Maintenance/Status", async { survey });
    let mut survey = session.block_on(survey).map_err(|failure| {
        let failure = failure.with_exit(Exit::BadConnection);
        if is_proxy || failure.is(crate::pb::errors::AUTH_FAILED) {
            return failure;
        }
        let mut findings = local.check(false, now());
        let outage = live::explain_outage(&client, &failures, &args.metrics_urls, &local, now());
        findings.extend(session.block_on(outage));
        if setup.routes.target().is_some() {
            return with_findings(failure, findings);
        }
        let hints = [
            (!setup.globals.user.is_empty())
                .then_some("a password login needs a quorum; check that most members are running"),
            args.metrics_urls
                .is_empty()
                .then_some("pass --metrics-urls to learn whether the members run"),
            Some("run `sudo ekutl doctor` on each member's node to learn why it is down"),
        ];
        with_findings(failure.hints(hints.into_iter().flatten()), findings)
    })?;
    let mut findings = live::diagnose(&survey, &local, now());
    // Only a replacement depends on how a member runs, and finding that out can run kubectl.
    let replaced: Vec<_> = findings.iter().flat_map(|finding| finding.removes.clone()).collect();
    for member in survey.members.iter_mut().filter(|member| replaced.contains(&member.id)) {
        member.site = site_of(member, &setup.routes, ca);
    }
    if !replaced.is_empty() {
        findings = live::diagnose(&survey, &local, now());
    }
    let report = Report {
        routes: setup.routes.clone(),
        survey,
        findings,
        settings: setup.globals.clone(),
        typed: context.globals.clone(),
    };
    context.show(&setup.output, &report)?;
    if report.severity() == Severity::Error { Err(Error::reported(Exit::Error)) } else { Ok(()) }
}

fn site_of(member: &Member, routes: &Routes, ca: Option<&Path>) -> Site {
    match (&member.workload, routes.target()) {
        (Some(workload), _) => repair_site(workload),
        (None, Some(other)) => Site::of(&other.workload).of_peer(),
        (None, None) => {
            let deployment = ca.and_then(Rancher::of).map(Deployment::Rancher).unwrap_or_default();
            Site { deployment, ..Site::default() }
        }
    }
}

fn now() -> i64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed()
}

/// Adds a line for each error in `findings` to a failure to connect.
fn with_findings(failure: Error, mut findings: Vec<Finding>) -> Error {
    findings.retain(|finding| finding.severity == Severity::Error);
    findings.sort_by_key(|finding| finding.check);
    let lines = findings.iter().map(|finding| match &finding.hint {
        Some(hint) => format!("\n{}; {}", single_line(&finding.message), single_line(hint)),
        None => format!("\n{}", single_line(&finding.message)),
    });
    let lines: String = lines.collect();
    failure.map_text(|text| format!("{text}{lines}"))
}

struct Report {
    survey: Survey,
    routes: Routes,
    findings: Vec<Finding>,
    /// The connection settings from all sources.
    settings: Globals,
    /// Those from the command line, which override a context.
    typed: Globals,
}

impl Report {
    fn severity(&self) -> Severity {
        self.findings.iter().map(|finding| finding.severity).fold(Severity::Ok, Ord::max)
    }

    /// Formats commands of `finding` for a shell.
    fn commands(&self, finding: &Finding, commands: &[Command]) -> Vec<String> {
        // A context stops working when the last member that it leads to is removed. With --member,
        // the survey does not know which members those are.
        let use_context = self.routes.target().is_none()
            && !self.settings.context.is_empty()
            && (self.settings.member.is_empty() || finding.removes.is_empty())
            && self.survey.reachable().any(|(member, _)| {
                member.is_seed && !member.is_learner && !finding.removes.contains(&member.id)
            });
        let line = |command: &Command| {
            let (fix, via) = match command {
                Command::Ekctl { fix, via } => (fix, via),
                Command::Shell(line) => return line.clone(),
            };
            let via = via.iter().filter_map(|id| self.survey.member(*id));
            let names: Vec<_> = via.clone().map(|member| self.selector(member)).collect();
            let workload = via.clone().find_map(|member| member.workload.as_ref());
            let mut flags = if let Some(workload) = workload {
                [workload.flags(), vec!["--member".to_owned(), names.join(",")]].concat()
            } else if use_context {
                let context = self.settings.context.clone();
                vec!["--context".to_owned(), context, "--member".to_owned(), names.join(",")]
            } else {
                let endpoints: Vec<_> = via.map(|member| member.endpoint.as_str()).collect();
                vec![format!("--endpoints={}", endpoints.join(","))]
            };
            flags.extend(credential_flags(if use_context { &self.typed } else { &self.settings }));
            let flags: Vec<_> = flags.iter().map(|flag| crate::shell::quote(flag)).collect();
            format!("ekctl {fix} {}", flags.join(" "))
        };
        commands.iter().map(line).collect()
    }

    /// Returns the member's name if that is enough for `--member`, and otherwise its ID.
    fn selector(&self, member: &Member) -> String {
        let is_plain = member.name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
        let uses = self.survey.members.iter().filter(|other| other.name == member.name).count();
        if is_plain && uses == 1 { member.name.clone() } else { format!("{:x}", member.id) }
    }
}

impl Show for Report {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json, Format::Table];

    fn simple(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.table(out)
    }

    fn table(&self, out: &mut dyn Write) -> io::Result<()> {
        let headings = ["member", "endpoint", "role", "version", "size", "in use", "quota", "lag"];
        table::list(
            out,
            &headings,
            &self.survey.members.iter().map(member_row).collect::<Vec<_>>(),
        )?;
        let width = fit::terminal_width().unwrap_or(usize::MAX);
        for finding in &self.findings {
            let severity = finding.severity.name();
            let message = single_line(&finding.message);
            fit::paragraph(out, &format!("{severity:<8} {:<14} ", finding.check), &message, width)?;
            let first = finding.hint.iter().map(|hint| ("hint", hint, &finding.commands));
            let rest =
                finding.then.iter().map(|stage| ("then", &stage.description, &stage.commands));
            for (label, text, commands) in first.chain(rest) {
                fit::paragraph(out, &format!("         {label}: "), &single_line(text), width)?;
                for command in self.commands(finding, commands) {
                    writeln!(out, "           {}", single_line(&command))?;
                }
            }
        }
        if let Some(first) = live::most_urgent(&self.findings) {
            writeln!(out)?;
            let label = format!("Fix first ({}): ", first.check);
            fit::paragraph(out, &label, &single_line(&first.message), width)?;
        }
        Ok(())
    }

    fn json(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let finding_json = |finding: &Finding| {
            let then = finding.then.iter().map(|stage| {
                let commands = self.commands(finding, &stage.commands);
                json!({ "description": stage.description, "commands": commands })
            });
            json!({
                "check": finding.check,
                "status": finding.severity.name(),
                "message": finding.message,
                "hint": finding.hint,
                "commands": self.commands(finding, &finding.commands),
                "then": then.collect::<Value>(),
            })
        };
        let report = json!({
            "status": self.severity().name(),
            "cluster": {
                "id": format!("{:x}", self.survey.cluster_id),
                "members": self.survey.members.iter().map(member_json).collect::<Value>(),
            },
            "findings": self.findings.iter().map(finding_json).collect::<Value>(),
            "fix_first": live::most_urgent(&self.findings).map(finding_json),
        });
        write!(out, "{report}")
    }
}

fn role(member: &Member) -> &'static str {
    match &member.state {
        Err(_) => "unreachable",
        Ok(_) if member.is_leader() => "leader",
        Ok(_) if member.is_learner => "learner",
        Ok(_) => "follower",
    }
}

fn member_row(member: &Member) -> Vec<String> {
    let size = |bytes: i64| humanize(bytes.try_into().unwrap_or(0));
    let details = member.state.as_ref().map(|state| {
        [
            state.status.version.clone(),
            size(state.status.db_size),
            size(state.status.db_size_in_use),
            state.quota_percent().map(|percent| format!("{percent}%")).unwrap_or_default(),
            state.lag.to_string(),
        ]
    });
    let identity = [member.name.clone(), member.endpoint.clone(), role(member).to_owned()];
    identity.into_iter().chain(details.unwrap_or_default()).collect()
}

fn member_json(member: &Member) -> Value {
    let state = member.state.as_ref().ok();
    json!({
        "id": format!("{:x}", member.id),
        "name": member.name,
        "endpoint": member.endpoint,
        "role": role(member),
        "error": member.state.as_ref().err(),
        "version": state.map(|state| &state.status.version),
        "revision": state.map(|state| state.revision()),
        "lag": state.map(|state| state.lag),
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
