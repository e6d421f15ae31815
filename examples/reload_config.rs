//! Keeps a copy of the settings under `/config/` up to date.
//!
//! ```sh
//! cargo run --example reload_config                # a demonstration on an embedded server
//! cargo run --example reload_config ENDPOINT,...   # on your cluster, until Ctrl-C
//! ```

#![allow(clippy::print_stdout, clippy::print_stderr, reason = "an example")]

use std::collections::BTreeMap;
use std::time::Duration;

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::{
    DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest, WatchCreateRequest,
};
use etcdkit::pb::mvccpb::{KeyValue, event::EventType};
use etcdkit::server::embedded::Server;
use tokio::sync::watch;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

type Settings = BTreeMap<String, String>;

const PREFIX: &str = "/config/";

/// Returns a channel with the latest settings. It keeps them while the cluster is unavailable.
fn subscribe(client: Client) -> watch::Receiver<Settings> {
    let (sender, receiver) = watch::channel(Settings::new());
    tokio::spawn(async move {
        loop {
            // A watch survives outages. After a compaction or a restore, it needs a new read.
            match follow(&client, &sender).await {
                Ok(()) => return,
                Err(error) => eprintln!("reading the settings again: {error}"),
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    });
    receiver
}

async fn follow(client: &Client, sender: &watch::Sender<Settings>) -> Result<()> {
    let read = client.range(RangeRequest::prefix(PREFIX)).await?;
    let mut settings: Settings = read.kvs.iter().map(parse).collect();
    sender.send_replace(settings.clone());

    // Start right after the read, so that no change falls between the two.
    let start_revision = read.header.ok_or("the reply has no header")?.revision + 1;
    let request = WatchCreateRequest { start_revision, ..WatchCreateRequest::prefix(PREFIX) };
    let mut watcher = client.watch(request).await?;
    while let Some(response) = watcher.next().await? {
        for event in response.events {
            let (name, value) = parse(event.kv.as_ref().ok_or("the event has no key")?);
            match event.r#type() {
                EventType::Put => settings.insert(name, value),
                EventType::Delete => settings.remove(&name),
            };
        }
        // A response holds whole transactions, so readers never see half of one.
        sender.send_replace(settings.clone());
    }
    Ok(())
}

fn parse(pair: &KeyValue) -> (String, String) {
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    (text(&pair.key[PREFIX.len()..]), text(&pair.value))
}

async fn print_next(receiver: &mut watch::Receiver<Settings>) -> Result<Settings> {
    receiver.changed().await?;
    let settings = receiver.borrow_and_update().clone();
    println!("settings: {settings:?}");
    Ok(settings)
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
    let mut settings = subscribe(client);
    loop {
        print_next(&mut settings).await?;
    }
}

async fn demonstrate() -> Result<()> {
    let server = Server::start()?;
    let client = server.client();
    client.set("/config/color", "red").await?;
    let mut settings = subscribe(client.clone());
    assert_eq!(print_next(&mut settings).await?["color"], "red");

    client.set("/config/color", "green").await?;
    assert_eq!(print_next(&mut settings).await?["color"], "green");

    let replace = TxnRequest::new()
        .then(DeleteRangeRequest::new("/config/color"))
        .then(PutRequest::new("/config/theme", "dark"));
    client.txn(replace).await?;
    assert!(print_next(&mut settings).await?.keys().eq(["theme"]));
    Ok(())
}

#[tokio::test]
async fn demonstration_completes() -> Result<()> {
    tokio::time::timeout(Duration::from_secs(120), demonstrate()).await?
}
