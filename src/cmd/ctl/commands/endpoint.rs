//! `endpoint`: shows the health, status or hash of each endpoint.

use std::ffi::OsString;
use std::io::Write;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;
use tokio::time::sleep;

use super::alarm;
use crate::base::go::flags::GoDuration;
use crate::client::reconfigure::RETRY_INTERVAL;
use crate::client::{self, Client};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName, Setup, TargetEndpoint, runtime};
use crate::cmd::output::endpoint::{
    self as output, EndpointHashes, EndpointHealth, Healths, Statuses,
};
use crate::cmd::output::{OutputFormat, write_stderr};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    AlarmResponse, AlarmType, HashKvRequest, RangeRequest, ResponseHeader, StatusResponse,
};

/// A learner rejects a read at once, so a slower member is left to the health check.
const LEARNER_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, clap::Args)]
#[command(arg = formats::status())]
pub(crate) struct Endpoint {
    #[command(subcommand)]
    pub command: EndpointCommand,
    /// Query every member, not only --endpoints
    #[arg(long, global = true)]
    pub cluster: bool,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum EndpointCommand {
    /// Test that each endpoint can reach a quorum and has no alarms
    #[command(override_usage = "health")]
    #[command(after_long_help = "  ekctl endpoint health --cluster")]
    Health(HealthArgs),
    /// Show the version, database size and Raft state of each endpoint
    ///
    /// The default format has one line per endpoint. Use -w table to see the column names.
    #[command(override_usage = "status")]
    #[command(after_long_help = "  ekctl endpoint status --cluster -w table")]
    Status(StatusArgs),
    /// Hash the key history on each endpoint, to compare members
    #[command(override_usage = "hashkv")]
    #[command(after_long_help = "  ekctl endpoint hashkv --cluster --rev 1200")]
    Hashkv(HashkvArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct HealthArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct StatusArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct HashkvArgs {
    /// Hash up to this revision instead of the current one
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    pub rev: i64,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &Endpoint, context: &mut CtlContext) -> Result<(), Error> {
    let mut setup = context.configure()?;
    // `--cluster` is the only non-global flag that an environment variable can set.
    let cluster = args.cluster
        || setup.inherited.values().any(|(name, value)| name == "cluster" && value == "true");
    match &args.command {
        EndpointCommand::Health(_) => health(&mut setup, cluster, context),
        EndpointCommand::Status(_) => status(&mut setup, cluster, context),
        EndpointCommand::Hashkv(args) => hashkv(&mut setup, args.rev, cluster, context),
    }
}

/// The result of one endpoint's health check. `took` covers only the read.
struct Checked {
    at: usize,
    took: GoDuration,
    commit: Result<Option<ResponseHeader>, client::Error>,
    alarms: Option<Result<AlarmResponse, client::Error>>,
}

/// Sends a linearizable read, and lists the alarms if the endpoint is healthy.
async fn check(at: usize, client: Client) -> Checked {
    let began = Instant::now();
    let key = RangeRequest::new("health");
    let commit = client.range(key).await.map(|reply| reply.header);
    let took = began.elapsed().into();
    let alarms = if is_healthy(&commit) { Some(client.alarm(alarm::every()).await) } else { None };
    Checked { at, took, commit, alarms }
}

/// A permission error also proves that the cluster has a quorum.
fn is_healthy<T>(commit: &Result<T, client::Error>) -> bool {
    match commit {
        Ok(_) => true,
        Err(error) => error.is(errors::PERMISSION_DENIED),
    }
}

/// Waits while a voter answers as a learner, because it has not yet applied its own promotion.
async fn await_promotion(session: &CtlSession) {
    let deadline = Instant::now() + session.timeout();
    let client = session.client.wait_for_ready(false).within(LEARNER_PROBE_TIMEOUT);
    while Instant::now() < deadline {
        match client.range(RangeRequest::new("health")).await {
            Err(error) if error.is(errors::NOT_FOR_LEARNER) => sleep(RETRY_INTERVAL).await,
            _ => return,
        }
    }
}

fn health(setup: &mut Setup, cluster: bool, context: &mut CtlContext) -> Result<(), Error> {
    let runtime = runtime()?;
    let targets = setup.targets(cluster, &runtime, context)?;
    let mut sessions = Vec::new();
    for target in &targets {
        sessions.push(setup.anonymous(
            std::slice::from_ref(&target.endpoint),
            &runtime,
            "client",
        )?);
    }
    let mut list = Vec::new();
    let mut checks = JoinSet::new();
    runtime.block_on(async {
        for (at, session) in sessions.iter().enumerate() {
            let is_voter = targets[at].is_member() && !targets[at].is_learner();
            if is_voter && setup.globals.wait_for_ready {
                await_promotion(session).await;
            }
            if let Err(failure) = session.log_in_async().await.and(targets[at].check()) {
                let endpoint = targets[at].endpoint.clone();
                list.push(EndpointHealth {
                    endpoint,
                    healthy: false,
                    took: None,
                    error: failure.render(session.mode),
                });
                continue;
            }
            checks.spawn(check(
                at,
                session.client.with_deadline((Instant::now() + session.timeout()).into()),
            ));
        }
        while let Some(checked) = checks.join_next().await {
            // A join error can only be a panic, which has already been printed.
            let Ok(mut checked) = checked else { continue };
            if let Err(error) = checked.commit {
                checked.commit = Err(sessions[checked.at].explained(error).await);
            }
            list.push(verdict(&sessions[checked.at], &targets[checked.at], checked));
        }
    });
    let unchecked: Vec<_> =
        targets.iter().filter(|it| it.is_out_of_reach).map(|it| it.endpoint.as_str()).collect();
    let has_failed =
        |it: &&EndpointHealth| !it.error.is_empty() && !unchecked.contains(&&*it.endpoint);
    let failure_lines: String =
        list.iter().filter(has_failed).map(EndpointHealth::complaint).collect();
    context.show(&setup.output, &Healths(list))?;
    context.out.flush()?;
    if failure_lines.is_empty() {
        return match unchecked[..] {
            [] => Ok(()),
            _ => Err(Error::new(format!("not checked: {}", unchecked.join(", ")))),
        };
    }
    if setup.output.format == OutputFormat::Simple {
        write_stderr(&failure_lines);
    }
    Err(Error::new("unhealthy cluster"))
}

fn verdict(session: &CtlSession, target: &TargetEndpoint, checked: Checked) -> EndpointHealth {
    let healthy = is_healthy(&checked.commit);
    let sender = target.check_sender(checked.commit.as_ref().ok().copied().flatten());
    let mut error = sender.err().map(|failure| failure.render(session.mode)).unwrap_or_default();
    if let Err(cause) = &checked.commit {
        let text = session.failed(RpcName::RANGE, cause).render(session.mode);
        if !healthy {
            error = text;
        }
    }
    match checked.alarms {
        Some(Ok(response)) if !response.alarms.is_empty() => {
            error.push_str("Active Alarm(s): ");
            for alarm in response.alarms {
                error.push_str(match AlarmType::try_from(alarm.alarm) {
                    Ok(AlarmType::Nospace) => "NOSPACE ",
                    Ok(AlarmType::Corrupt) => "CORRUPT ",
                    _ => "UNKNOWN ",
                });
            }
        }
        Some(Err(cause)) => {
            session.failed(RpcName::ALARM, &cause);
            error.push_str("Unable to fetch the alarm list");
        }
        _ => {}
    }
    EndpointHealth {
        endpoint: target.endpoint.clone(),
        healthy: error.is_empty(),
        took: Some(checked.took),
        error,
    }
}

/// Runs a call that describes one member, and checks which member answered.
fn ask<T>(
    session: &CtlSession,
    target: &TargetEndpoint,
    call: impl Future<Output = Result<T, Error>>,
    header: fn(&T) -> Option<ResponseHeader>,
) -> Result<T, Error> {
    target.check()?;
    let response = session.block_on(call)?;
    target.check_sender(header(&response))?;
    if !target.is_member() {
        session.warn_if_proxy(&target.endpoint);
    }
    Ok(response)
}

fn status(setup: &mut Setup, cluster: bool, context: &mut CtlContext) -> Result<(), Error> {
    let runtime = runtime()?;
    let mut list = Vec::new();
    let mut failed = false;
    for target in setup.targets(cluster, &runtime, context)? {
        let endpoint = target.endpoint.clone();
        let session = setup.anonymous(std::slice::from_ref(&endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let call =
            session.run_logged_async(RpcName::STATUS, member_status(setup, &session, &endpoint));
        match ask(&session, &target, call, |response| response.header) {
            Ok(response) => list.push(output::EndpointStatus { endpoint, response }),
            Err(failure) => {
                failed = true;
                let what = format!("Failed to get the status of endpoint {endpoint}");
                failure.print_under(&what, session.mode);
            }
        }
    }
    context.show(&setup.output, &Statuses(list))?;
    if failed { Err(Error::reported(Exit::Error)) } else { Ok(()) }
}

/// A learner rejects logins, but accepts a token from a voter. Native mode then logs in through the
/// configured endpoints. It does not start with them, because they may belong to different clusters.
async fn member_status(
    setup: &Setup,
    session: &CtlSession,
    endpoint: &str,
) -> Result<StatusResponse, client::Error> {
    let result = session.client.within(session.timeout()).status().await;
    if setup.mode == Mode::Native
        && result.as_ref().is_err_and(|error| error.is(errors::NOT_FOR_LEARNER))
        && let Ok(cluster) = setup.client(&setup.configured_endpoints)
    {
        return cluster.at(endpoint).within(session.timeout()).status().await;
    }
    result
}

fn hashkv(
    setup: &mut Setup,
    revision: i64,
    cluster: bool,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let runtime = runtime()?;
    let mut list = Vec::new();
    let mut last = Ok(());
    for target in setup.targets(cluster, &runtime, context)? {
        let endpoint = target.endpoint.clone();
        let session = setup.anonymous(std::slice::from_ref(&endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let client = session.client.within(session.timeout());
        let call =
            session.run_logged_async(RpcName::HASH_KV, client.hash_kv(HashKvRequest { revision }));
        match ask(&session, &target, call, |response| response.header) {
            Ok(response) => list.push(output::EndpointHash { endpoint, response }),
            Err(failure) => {
                let what = format!("Failed to get the hash of endpoint {endpoint}");
                failure.print_under(&what, session.mode);
                last = Err(failure);
            }
        }
    }
    context.show(&setup.output, &EndpointHashes(list))?;
    match setup.mode {
        // etcdctl prints the last error twice.
        Mode::Compat => last,
        Mode::Native => last.map_err(|_| Error::reported(Exit::Error)),
    }
}
