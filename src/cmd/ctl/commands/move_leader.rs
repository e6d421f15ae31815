//! `move-leader`: transfers leadership to another member.

use std::ffi::OsString;
use std::time::Instant;

use crate::client::Client;
use crate::client::choice::{Candidate, EndpointStanding};
use crate::client::members::Topology;
use crate::cmd::ctl::session::{CtlContext, CtlSession, MemberRef, RpcName, runtime};
use crate::cmd::output::Note;
use crate::cmd::rpc_error::{NO_LEADER, suspects};
use crate::cmd::{Error, Mode, formats};
use crate::pb::etcdserverpb::MoveLeaderRequest;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "move-leader <member>",
    long_about = concat!(
        "Make another member the leader\n\n",
        "ekctl accepts a name or an ID, and finds the current leader by itself. etcdctl needs an ID,\n",
        "and the leader among its endpoints.",
    ),
    after_long_help = "  ekctl move-leader m1\n  ekctl move-leader 8211f1d0f64f3269",
    arg = formats::message()
)]
pub(crate) struct MoveLeaderArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &MoveLeaderArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [target] = &args.args[..] else {
        let hint = "name the new leader, as in `ekctl move-leader NAME`; `ekctl status` lists the \
                    members and their roles";
        return Err(Error::usage("move-leader command needs 1 argument").hint(hint));
    };
    let target = MemberRef::parse(target, context.mode).map_err(Error::usage)?;
    let setup = context.configure()?;
    let endpoints = &setup.globals.endpoints;
    // Unlike `CtlContext::deadline`, this honors the environment variable in both modes.
    let by = Instant::now() + setup.globals.command_timeout.wait();
    if setup.mode == Mode::Native {
        let session = setup.connect(endpoints)?;
        let (endpoint, leader) = session.block_on(find(&session, by))?;
        // Start a new timeout, because the search may have spent the whole first one on a dead
        // endpoint.
        let client = session.client.within(session.timeout()).at(&endpoint);
        session.client.set_endpoints(&[endpoint]);
        return context.transfer_leadership(&session, &client, leader, &target);
    }
    let runtime = runtime()?;
    for endpoint in endpoints {
        let session = setup.anonymous(std::slice::from_ref(endpoint), &runtime, "etcd-client")?;
        session.log_in()?;
        let client = session.client_with_deadline(by);
        let status = session.run_logged(RpcName::STATUS, client.status())?;
        let leader = status.leader;
        if status.header.unwrap_or_default().member_id != leader {
            continue;
        }
        return context.transfer_leadership(&session, &client, leader, &target);
    }
    Err(Error::usage(format!("no leader endpoint given at [{}]", endpoints.join(" "))))
}

impl CtlContext {
    /// Transfers leadership from `leader` to `target`. `client` must be connected to the leader.
    fn transfer_leadership(
        &mut self,
        session: &CtlSession,
        client: &Client,
        leader: u64,
        target: &MemberRef,
    ) -> Result<(), Error> {
        let target_id = target.resolve(session, None)?;
        let request = MoveLeaderRequest { target_id };
        let message = &session.run_logged(RpcName::MOVE_LEADER, client.move_leader(request))?;
        let line = format!("Leadership transferred from {leader:x} to {target_id:x}");
        self.show(&session.output, &Note { line, message })
    }
}

/// Returns the leader's endpoint and ID. Tries the given endpoints, and then the member list.
async fn find(session: &CtlSession, by: Instant) -> Result<(String, u64), Error> {
    let candidates = session.run_async(session.client_with_deadline(by).choose_member()).await?;
    let Some(current) = candidates.first().filter(|best| best.is_current()) else {
        return Err(no_current_member(session, &candidates));
    };
    if current.view.is_proxy {
        return Err(
            (&crate::client::Error::GrpcProxy { endpoint: current.endpoint.clone() }).into()
        );
    }
    let client = session.client.within(session.timeout());
    let member = client.at(&current.endpoint);
    let leader = session.run_async(member.status()).await?.leader;
    let leads = |each: &&Candidate| each.is_current() && each.view.member_id == leader;
    if let Some(found) = candidates.iter().find(leads) {
        return Ok((found.endpoint.clone(), leader));
    }
    let responding =
        candidates.iter().filter(|each| each.is_in_cluster() && each.view.member_id != 0);
    let responding: Vec<_> = responding.map(|each| each.endpoint.clone()).collect();
    session.client.set_endpoints(&responding);
    let topology = session.run_async(Topology::discover(&client)).await?;
    let Some(member) = topology.members.iter().find(|member| member.id == leader) else {
        return Err(no_current_member(session, &candidates));
    };
    let location = topology.locate(&client, member).await;
    location.status.map(|_| (location.endpoint, leader)).map_err(|why| {
        Error::new(format!("the leader {leader:x} is unreachable: {why}"))
            .hint("add a working address for it to --endpoints")
    })
}

fn no_current_member(session: &CtlSession, candidates: &[Candidate]) -> Error {
    let list = session.globals.endpoints.join(" ");
    let is_leaderless = |each: &Candidate| {
        matches!(each.standing, EndpointStanding::Leaderless) || each.view.leader == Some(0)
    };
    if candidates.iter().any(is_leaderless) {
        return Error::new(format!("there is no leader at [{list}]")).hint(NO_LEADER);
    }
    let failures = candidates.iter().filter_map(|each| match &each.standing {
        EndpointStanding::Unreachable(error) | EndpointStanding::Unconfirmed(error) => {
            Some(error.to_string())
        }
        EndpointStanding::Current | EndpointStanding::Learner => None,
        _ => each.doubt(),
    });
    match failures.collect::<Vec<_>>().join("; ") {
        failures if failures.is_empty() => {
            let has_learner =
                candidates.iter().any(|each| matches!(each.standing, EndpointStanding::Learner));
            let hint = has_learner.then_some("a learner cannot list the members; use a voter");
            Error::usage(format!("no leader endpoint given at [{list}]")).hints(hint)
        }
        failures => {
            let cause = candidates.iter().find_map(|each| match &each.standing {
                EndpointStanding::Unreachable(error) | EndpointStanding::Unconfirmed(error) => {
                    Some(error)
                }
                _ => None,
            });
            Error::new(format!("none of the reachable endpoints is the leader ({failures})"))
                .suspect(cause.map(suspects).unwrap_or_default())
        }
    }
}
