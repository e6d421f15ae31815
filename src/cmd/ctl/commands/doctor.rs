//! `doctor`: checks a live cluster and suggests fixes.

mod for_node;
mod report;

use std::ffi::OsString;
use std::path::Path;

pub(in crate::cmd) use for_node::ask_member;
use report::ClusterDoctorReport;

use crate::base::calendar::Timestamp;
use crate::base::causes::CauseId;
use crate::base::container::WorkloadRoutes;
use crate::base::excerpt::Url;
use crate::base::go::flags::GoDuration;
use crate::base::release::UPGRADE_TARGETS;
use crate::client::Failure;
use crate::client::choice::ClusterPin;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::single_line;
use crate::cmd::{Error, Exit, Mode, formats};
use crate::deployment::connection_settings;
use crate::doctor::DoctorSeverity;
use crate::doctor::cluster::{
    self, ClusterFinding, HashPolicy, LocalCertificates, SurveyOptions, SurveyedMember,
};
use crate::doctor::repair::{Deployment, Rancher, Site, find_site};
use crate::doctor::upgrade::parse_target;

const DEFAULT_SAMPLE: GoDuration = GoDuration(2_000_000_000);

const DETAILS: &str =
    "Checks every member: reachability, quorum, membership, releases, space, alarms, data hashes,
server and peer certificates, and the present state of its disk, peer links and load. If there
are problems, the report names the one to fix first. Changes no key.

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
    arg = formats::summary()
)]
pub(crate) struct DoctorArgs {
    /// Also list the passed checks on a terminal
    #[arg(long)]
    all: bool,
    /// Compare data hashes also above 200 MB in use
    ///
    /// The voters hash one at a time, and each applies no write until its hash is done. During a
    /// CORRUPT alarm, this is the default.
    #[arg(long)]
    compare_hashes: bool,
    /// Do not compare data hashes
    #[arg(long)]
    skip_hash: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings")]
    metrics_urls: Vec<String>,
    /// Least time between the two readings of the metrics; 0 does not wait
    #[arg(long, value_name = "duration", default_value_t = DEFAULT_SAMPLE)]
    sample: GoDuration,
    #[arg(long, value_name = "string", help = format!(
        "Also check whether the cluster is ready for an upgrade to this version: {}",
        UPGRADE_TARGETS.alternatives()
    ))]
    etcd_version: Option<String>,
    /// Fail unless the cluster has reached this revision, as after a restore
    #[arg(long, value_name = "int")]
    min_revision: Option<i64>,
    /// Exit with 1 only for a failed check: with 128 for a usage error, and 2 for other errors
    #[arg(long)]
    strict_exit: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &DoctorArgs, context: &mut CtlContext) -> Result<(), Error> {
    check(args, context).map_err(|failure| {
        if args.strict_exit && failure.exit(Mode::Native) == Exit::Error {
            failure.with_exit(Exit::CannotTell)
        } else {
            failure
        }
    })
}

fn check(args: &DoctorArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("doctor takes no arguments")
            .hint("choose a cluster with --endpoints, or check files with `ekutl doctor`"));
    }
    if args.sample.0 < 0 {
        return Err(Error::usage(format!("--sample must not be negative, found {}", args.sample)));
    }
    let upgrade = match &args.etcd_version {
        Some(text) => Some(parse_target(text).ok_or_else(|| {
            let versions = UPGRADE_TARGETS.alternatives();
            Error::usage(format!("--etcd-version must be {versions}, found {text:?}"))
        })?),
        None => None,
    };
    let hashes = match (args.compare_hashes, args.skip_hash) {
        (true, true) => {
            return Err(Error::usage("--compare-hashes cannot be used with --skip-hash"));
        }
        (true, false) => HashPolicy::Always,
        (false, true) => HashPolicy::Never,
        (false, false) => HashPolicy::IfHarmless,
    };
    let metrics_urls = Url::list(&args.metrics_urls.join(","));
    let options =
        SurveyOptions { hashes, metrics_urls: &metrics_urls, sample: args.sample.wait(), upgrade };
    let mut report = examine(options, context, &mut Vec::new())?;
    report.lists_all_checks = args.all;
    if let Some(revision) = args.min_revision {
        report.findings.push(cluster::check_revision(&report.survey, revision));
    }
    context.show(&report.output, &report)?;
    if report.severity() == DoctorSeverity::Error {
        Err(Error::reported(Exit::Error))
    } else {
        Ok(())
    }
}

/// Runs the checks. If no endpoint answers, `failures` receives the reason for each.
fn examine(
    options: SurveyOptions<'_>,
    context: &mut CtlContext,
    failures: &mut Vec<Failure>,
) -> Result<ClusterDoctorReport, Error> {
    let mut setup = context.configure()?;
    setup.pin = ClusterPin::lenient();
    let [cert, ca] =
        [&setup.globals.cert, &setup.globals.cacert].map(|it| it.as_ref().map(Path::new));
    let local = LocalCertificates::read(cert, ca);
    let session = setup.connect(&setup.globals.endpoints);
    let session = session.map_err(|failure| with_findings(failure, local.check(false, now())))?;
    let client = session.client.within(session.timeout());
    let metrics_urls = options.metrics_urls;
    let survey = session.block_on(cluster::survey(&client, options));
    let is_proxy = matches!(survey, Err(crate::client::Error::GrpcProxy { .. }));
    *failures = survey.as_ref().err().map(|error| error.failures()).unwrap_or_default();
    let reply = session.run(async { survey });
    let mut survey = reply.map_err(|failure| {
        let failure = failure.with_exit(Exit::BadConnection);
        if is_proxy || failure.is(crate::pb::errors::AUTH_FAILED) {
            return failure;
        }
        let mut findings = local.check(false, now());
        let outage = cluster::explain_outage(&client, failures, metrics_urls, &local, now());
        findings.extend(session.block_on(outage));
        // A member that takes part in a handshake is not down.
        if setup.routes.target().is_some()
            || (!failures.is_empty() && failures.iter().all(|it| it.cause.is_tls_failure()))
        {
            return with_findings(failure, findings);
        }
        let hints = [
            (!setup.globals.user.is_empty())
                .then_some("a password login needs a quorum; check that most members are running"),
            metrics_urls
                .is_empty()
                .then_some("pass --metrics-urls to learn whether the members run"),
            Some("run `sudo ekutl doctor` on each member's node to learn why it is down"),
        ];
        with_findings(failure.hints(hints.into_iter().flatten()), findings)
    })?;
    let mut findings = cluster::diagnose(&survey, &local, now());
    // Only a replacement and a lost quorum depend on how a member runs, and finding that out can run kubectl.
    let replaced: Vec<_> = findings.iter().flat_map(|finding| finding.removes.clone()).collect();
    let lacks_quorum = findings.iter().any(|finding| finding.cause == Some(CauseId::LostQuorum));
    for member in survey.members.iter_mut().filter(|it| lacks_quorum || replaced.contains(&it.id)) {
        member.site = site_of(member, &setup.routes, ca);
    }
    if lacks_quorum || !replaced.is_empty() {
        findings = cluster::diagnose(&survey, &local, now());
    }
    Ok(ClusterDoctorReport {
        output: setup.output,
        lists_all_checks: false,
        routes: setup.routes.clone(),
        metrics_urls: metrics_urls.to_vec(),
        survey,
        findings,
        settings: setup.globals.clone(),
        typed: context.globals.clone(),
    })
}

fn site_of(member: &SurveyedMember, routes: &WorkloadRoutes, ca: Option<&Path>) -> Site {
    match (&member.workload, routes.target()) {
        (Some(workload), _) => find_site(&connection_settings(workload), None, None),
        (None, Some(other)) => Site::of(&other.workload, None).of_peer(),
        (None, None) => {
            let deployment = ca.and_then(Rancher::of).map(Deployment::Rancher).unwrap_or_default();
            Site { deployment, ..Site::default() }
        }
    }
}

fn now() -> i64 {
    Timestamp::now().unix_seconds()
}

/// Adds a line for each error in `findings` to a failure to connect.
fn with_findings(failure: Error, mut findings: Vec<ClusterFinding>) -> Error {
    findings.retain(|finding| finding.severity == DoctorSeverity::Error);
    findings.sort_by_key(ClusterFinding::check_name);
    let lines = findings.iter().map(|finding| match &finding.repair {
        Some(repair) => {
            format!("\n{}; {}", single_line(&finding.message), single_line(&repair.text("; ")))
        }
        None => format!("\n{}", single_line(&finding.message)),
    });
    let lines: String = lines.collect();
    failure.map_text(|text| format!("{text}{lines}"))
}
