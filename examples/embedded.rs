//! Runs an etcd server in this process, writes a key and lists all keys.
//!
//! ```sh
//! cargo run --example embedded              # an empty server
//! cargo run --example embedded backup.db    # the contents of a backup, which is not modified
//! ```

use std::io::Write as _;

use etcdkit::pb::etcdserverpb::RangeRequest;
use etcdkit::server::embedded::Server;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let server = match std::env::args_os().nth(1) {
        Some(backup) => Server::builder().backup(backup).start()?,
        None => Server::start()?,
    };
    let mut out = std::io::stdout();
    writeln!(out, "serving on {}", server.endpoint())?;

    let client = server.client();
    client.set("greeting", "hello").await?;
    for pair in client.range(RangeRequest::prefix("")).await?.kvs {
        writeln!(out, "{} ({} bytes)", pair.key.escape_ascii(), pair.value.len())?;
    }
    Ok(server.stop()?)
}
