//! `elect`: campaigns in an election or observes it.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use crate::client::{Election, Observer, Session as Lease};
use crate::cmd::ctl::args::{Stop, TTL, grant_and_listen, recipe_failure, report_failed_revoke};
use crate::cmd::ctl::reader::Reader;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName, monitor_leader};
use crate::cmd::{Error, Mode, formats};
use crate::pb::etcdserverpb::RangeRequest;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "elect [options] <election> [proposal]",
    after_long_help = concat!(
        "  ekctl elect scheduler web-1\n",
        "  ekctl elect scheduler --listen",
    ),
    arg = formats::holder()
)]
pub(crate) struct ElectArgs {
    /// Print each new leader instead of campaigning
    #[arg(long, short = 'l')]
    pub listen: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &ElectArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !matches!(args.args.len(), 1 | 2) {
        return Err(Error::usage(
            "elect takes one election name argument and an optional proposal argument",
        ));
    }
    let session = context.connect()?;
    let name = args.args[0].as_bytes();
    match (args.args.get(1), args.listen) {
        (None, false) => Err(Error::usage("no proposal argument but -l not set")
            .hint("give a value to campaign with, or pass -l to follow the leader")),
        (Some(_), true) => Err(Error::usage("proposal given but -l is set")),
        (None, true) => session.block_on(observe(name, &session, context)),
        (Some(proposal), false) => {
            session.block_on(stand(name, proposal.as_bytes(), &session, context))
        }
    }
}

/// Prints the current leader and each successor, until a signal arrives or the reader has gone.
async fn observe(name: &[u8], session: &CtlSession, context: &mut CtlContext) -> Result<(), Error> {
    let mut stop = Stop::listen()?;
    let reader = Reader::of_stdout();
    let mut observer = Observer::new(&session.client, name);
    let mut monitor = std::pin::pin!(monitor_leader(session, "the observer"));
    loop {
        let leader = tokio::select! {
            biased;
            () = stop.wanted() => return Ok(()),
            leader = observer.next() => leader,
            () = reader.gone(), if session.mode == Mode::Native => {
                return Err(io::Error::from(io::ErrorKind::BrokenPipe).into());
            }
            never = &mut monitor => match never {},
        };
        let answer = leader.map_err(|error| {
            Error::new(error).with_compat_text("elect: observer lost".to_owned())
        })?;
        context.show(&session.output, &answer)?;
        context.out.flush()?;
    }
}

async fn stand(
    name: &[u8],
    proposal: &[u8],
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let (lease, mut stop) = grant_and_listen(TTL, None, session).await?;
    let result = lead(name, proposal, &lease, &mut stop, session, context).await;

    if session.behavior.revokes_leases && !result.as_ref().is_err_and(Error::is_reported) {
        let closed = stop.clean_up(lease.close()).await?;
        if let (Ok(()), Err(error)) = (&result, closed) {
            report_failed_revoke(&error);
        }
    }
    result
}

async fn lead(
    name: &[u8],
    proposal: &[u8],
    lease: &Lease,
    stop: &mut Stop,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let mut election = Election::new(lease, name);
    tokio::select! {
        biased;
        elected = election.campaign(proposal) => {
            elected.map_err(|error| recipe_failure(&error, session))?;
        }
        () = stop.wanted() => {
            // If this fails, the key is deleted when the lease ends.
            let _ = stop.clean_up(election.resign()).await?;
            return Err(Error::new("context canceled"));
        }
        gone = lease.gone(), if session.behavior.checks_leader => {
            return Err(Error::new(format_args!("lost the place in the election: {gone}")));
        }
    }
    let request = RangeRequest::new(election.key());
    let own = session.run_logged_async(RpcName::RANGE, session.client.range(request)).await?;
    context.show(&session.output, &own)?;
    context.out.flush()?;
    tokio::select! {
        biased;
        () = stop.wanted() => {
            let resigned = stop.clean_up(election.resign()).await?;
            resigned.map_err(|error| recipe_failure(&error, session))
        }
        gone = lease.gone() => {
            let error = Error::new(format_args!("lost leadership: {gone}"));
            Err(error.with_compat_text("elect: session expired".to_owned()))
        }
        () = election.wait_for_deletion(), if session.mode == Mode::Native => {
            Err(Error::new("lost leadership: its key was deleted or its lease ended"))
        }
    }
}
