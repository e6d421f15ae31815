//! Runs a job in only one of several processes at a time.
//!
//! ```sh
//! cargo run --example elect_leader                # a demonstration on an embedded server
//! cargo run --example elect_leader ENDPOINT,...   # on your cluster, until Ctrl-C
//! ```

#![allow(clippy::print_stdout, clippy::print_stderr, reason = "an example")]

use std::pin::pin;
use std::time::Duration;

use etcdkit::client::{Client, Config, Election, Session};
use etcdkit::pb::etcdserverpb::compare::CompareResult::Equal;
use etcdkit::pb::etcdserverpb::{Compare, PutRequest, TxnRequest};
use etcdkit::server::embedded::Server;
use tokio::time::sleep;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const TTL_SECONDS: i64 = 10;
const LAST_RUN: &str = "/scheduler/last-run-by";

/// Takes part in the election until `shutdown` completes.
async fn participate(client: &Client, name: &str, shutdown: impl Future) -> Result<()> {
    let mut shutdown = pin!(shutdown);
    loop {
        match Session::new(client, TTL_SECONDS).await {
            Ok(session) => {
                tokio::select! {
                    Err(error) = lead(&session, name) => eprintln!("{name} stands down: {error}"),
                    _ = &mut shutdown => {
                        println!("{name} shuts down");
                        return Ok(session.close().await?);
                    }
                }
                // The job has stopped, so the next leader may start. If this fails, the lease expires.
                let _ = session.close().await;
            }
            Err(error) => eprintln!("{name} cannot campaign: {error}"),
        }
        tokio::select! {
            () = sleep(Duration::from_secs(1)) => {}
            _ = &mut shutdown => return Ok(()),
        }
    }
}

/// Waits for leadership, and runs the job until leadership is about to be lost.
async fn lead(session: &Session, name: &str) -> Result<()> {
    let mut election = Election::new(session, b"/scheduler/election");
    tokio::select! {
        elected = election.campaign(name.as_bytes()) => elected?,
        error = session.gone() => return Err(error.into()),
    };
    println!("{name} leads");
    tokio::select! {
        biased;
        lost = election.lost() => Err(lost.into()),
        result = run_job(session.client(), &election, name) => result,
    }
}

async fn run_job(client: &Client, election: &Election, name: &str) -> Result<()> {
    loop {
        // A process that was paused may not know yet that it has a successor, so etcd checks that.
        let still_leads = Compare::create_revision(election.key(), Equal, election.revision());
        let record = TxnRequest::new().when(still_leads).then(PutRequest::new(LAST_RUN, name));
        match client.txn(record).await {
            Ok(reply) if reply.succeeded => {}
            Ok(_) => return Err("its key is gone".into()),
            Err(error) => eprintln!("{name} cannot record its run: {error}"),
        }
        sleep(Duration::from_secs(1)).await;
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let Some(endpoints) = std::env::args().nth(1) else { return demonstrate().await };
    let config = Config {
        endpoints: endpoints.split(',').map(String::from).collect(),
        call_timeout: Some(Duration::from_secs(5)),
        ..Config::default()
    };
    let client = Client::new(config)?;
    let name = format!("scheduler-{}", std::process::id());
    participate(&client, &name, tokio::signal::ctrl_c()).await
}

async fn demonstrate() -> Result<()> {
    let server = Server::start()?;
    let client = server.client();
    let has_run = async |name: &str| {
        while !matches!(client.get(LAST_RUN).await, Ok(Some(last)) if last.value == name) {
            sleep(Duration::from_millis(50)).await;
        }
    };
    // Each candidate shuts down after its first run, so the other one must take over.
    let candidate = |name| participate(&client, name, has_run(name));
    tokio::try_join!(candidate("scheduler-1"), candidate("scheduler-2"))?;
    Ok(())
}

#[tokio::test]
async fn demonstration_completes() -> Result<()> {
    tokio::time::timeout(Duration::from_secs(120), demonstrate()).await?
}
