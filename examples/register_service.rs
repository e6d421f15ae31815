//! Lists this process under `/services/web/` for as long as it runs.
//!
//! ```sh
//! cargo run --example register_service                # a demonstration on an embedded server
//! cargo run --example register_service ENDPOINT,...   # on your cluster, until Ctrl-C
//! ```

#![allow(clippy::print_stdout, clippy::print_stderr, reason = "an example")]

use std::pin::pin;
use std::time::Duration;

use etcdkit::client::{Client, Config, Session};
use etcdkit::pb::etcdserverpb::{LeaseRevokeRequest, PutRequest, RangeRequest, WatchCreateRequest};
use etcdkit::server::embedded::Server;
use tokio::sync::oneshot;
use tokio::time::sleep;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const PREFIX: &str = "/services/web/";
const TTL_SECONDS: i64 = 10;

/// Keeps an instance registered until `shutdown` completes.
async fn stay_registered(
    client: &Client,
    name: &str,
    address: &str,
    shutdown: impl Future,
) -> Result<()> {
    let mut shutdown = pin!(shutdown);
    loop {
        match register(client, name, address).await {
            Ok(session) => tokio::select! {
                error = session.gone() => eprintln!("{name} lost its registration: {error}"),
                // Closing the session deletes the key now, instead of after the TTL.
                _ = &mut shutdown => return Ok(session.close().await?),
            },
            // If the put was applied after all, the next attempt overwrites it.
            Err(error) => eprintln!("cannot register {name}: {error}"),
        }
        tokio::select! {
            () = sleep(Duration::from_secs(1)) => {}
            _ = &mut shutdown => return Ok(()),
        }
    }
}

/// Creates a key that exists for as long as the returned session renews its lease.
async fn register(client: &Client, name: &str, address: &str) -> Result<Session> {
    let session = Session::new(client, TTL_SECONDS).await?;
    let put = PutRequest::new(format!("{PREFIX}{name}"), address);
    client.put(PutRequest { lease: session.lease(), ..put }).await?;
    println!("registered {name} at {address}");
    Ok(session)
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
    let name = format!("web-{}", std::process::id());
    stay_registered(&client, &name, "10.0.0.1:8080", tokio::signal::ctrl_c()).await
}

async fn demonstrate() -> Result<()> {
    let server = Server::start()?;
    let client = server.client();
    let mut changes = client.watch(WatchCreateRequest::prefix(PREFIX)).await?;
    let mut next_lease = async || -> Result<i64> {
        while let Some(response) = changes.next().await? {
            let pairs = response.events.into_iter().filter_map(|event| event.kv);
            if let Some(lease) = pairs.map(|pair| pair.lease).find(|lease| *lease != 0) {
                return Ok(lease);
            }
        }
        Err("the watch ended".into())
    };
    let (stop, stopped) = oneshot::channel::<()>();
    let script = async {
        // Revoking the lease has the same effect as a long partition.
        client.lease_revoke(LeaseRevokeRequest { id: next_lease().await? }).await?;
        next_lease().await?;
        drop(stop);
        Ok(())
    };
    tokio::try_join!(stay_registered(&client, "web-1", "10.0.0.1:8080", stopped), script)?;

    let instances = client.range(RangeRequest::prefix(PREFIX)).await?.count;
    println!("instances after the shutdown: {instances}");
    assert_eq!(instances, 0);
    Ok(())
}

#[tokio::test]
async fn demonstration_completes() -> Result<()> {
    tokio::time::timeout(Duration::from_secs(120), demonstrate()).await?
}
