//! Reads a prefix through the client library, and prints the number of keys or events.

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::{RangeRequest, WatchCreateRequest};
use tokio::runtime::Builder;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

const USAGE: &str = "usage: client-read URL PREFIX pages | client-read URL PREFIX watch EVENTS";

async fn count_keys(client: &Client, prefix: &str) -> Result<usize> {
    let mut pages = client.pages(RangeRequest::prefix(prefix), None).ok_or("no pages")?;
    let mut keys = 0;
    while let Some(page) = pages.next().await? {
        keys += page.kvs.len();
    }
    Ok(keys)
}

async fn count_events(client: &Client, prefix: &str, wanted: usize) -> Result<usize> {
    let request = WatchCreateRequest { start_revision: 1, ..WatchCreateRequest::prefix(prefix) };
    let mut watcher = client.watch(request).await?;
    let mut events = 0;
    while events < wanted {
        events += watcher.next().await?.ok_or("the watch ended")?.events.len();
    }
    Ok(events)
}

fn main() -> Result<()> {
    let args: Vec<_> = std::env::args().skip(1).collect();
    let args: Vec<_> = args.iter().map(String::as_str).collect();
    let [url, prefix, method @ ..] = &args[..] else {
        return Err(USAGE.into());
    };
    Builder::new_current_thread().enable_all().build()?.block_on(async {
        let client = Client::new(Config { endpoints: vec![url.to_string()], ..Config::default() })?;
        let count = match method {
            ["pages"] => count_keys(&client, prefix).await?,
            ["watch", events] => count_events(&client, prefix, events.parse()?).await?,
            _ => return Err(USAGE.into()),
        };
        println!("{count}");
        Ok(())
    })
}
