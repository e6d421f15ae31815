//! `bench lease-keepalive`: measures lease renewals.

use std::cell::RefCell;
use std::rc::Rc;

use super::{Harness, RequestSchedule, Shared, locally};
use crate::client::{self, Client, Code, KeepAliveError, Outcome, Status};
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest};

/// The TTL in seconds. It is long enough that no lease expires between renewals.
const TTL: i64 = 100;

#[derive(Debug, clap::Args)]
pub(crate) struct LeaseArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Requests to send
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub total: u64,
    /// Limit in requests per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub rate: u64,
}

pub(super) fn run(args: &LeaseArgs, context: &mut CtlContext) -> Result<(), Error> {
    let harness = Harness::connect(&args.shared, context)?;
    let session = &harness.session;
    session
        .block_on(locally(async {
            let mut leases = Vec::new();
            for client in &harness.clients {
                let request = LeaseGrantRequest { ttl: TTL, id: 0 };
                leases.push(session.run_async(client.lease_grant(request)).await?.id);
            }
            let free = Rc::new(RefCell::new(leases.clone()));
            let load = async move |client: &Client, _turn: u64| {
                // There is one lease per client, and each client renews one at a time.
                let lease = free.borrow_mut().pop().expect("a lease for each client");
                let kept = client.keep_alive_once(lease).await;
                free.borrow_mut().push(lease);
                kept.map(|_| ()).map_err(error_of)
            };
            let turns = RequestSchedule::new(args.total, args.rate);
            let samples = harness.drive(turns, args.total, load).await;
            for id in leases {
                let request = LeaseRevokeRequest { id };
                session.run_async(session.client.lease_revoke(request)).await?;
            }
            Ok(samples)
        }))
        .and_then(|samples| {
            let load = harness.load("lease-keepalive", samples);
            harness.show(&args.shared, vec![load], context)
        })
}

fn error_of(gone: KeepAliveError) -> client::Error {
    match gone {
        KeepAliveError::Failed(error) => error,
        gone => client::Error::Status {
            endpoint: String::new(),
            status: Status::new(Code::NotFound, gone.to_string()),
            outcome: Outcome::NotApplied,
        },
    }
}
