//! Runs an etcd server in this process, writes a key and lists all keys.
//!
//! ```sh
//! cargo run --example embedded              # an empty server
//! cargo run --example embedded backup.db    # the contents of a backup, which is not modified
//! ```

use std::io::Write as _;

use etcdkit::pb::etcdserverpb::{PutRequest, RangeRequest};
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
    let put = PutRequest { key: "greeting".into(), value: "hello".into(), ..Default::default() };
    client.put(put).await?;

    // In etcd's API, the range from "\0" to "\0" is every key.
    let all = RangeRequest { key: "\0".into(), range_end: "\0".into(), ..Default::default() };
    for pair in client.range(all).await?.kvs {
        writeln!(out, "{} ({} bytes)", pair.key.escape_ascii(), pair.value.len())?;
    }
    Ok(server.stop()?)
}
