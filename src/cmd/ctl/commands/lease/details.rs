//! `lease list --details`: each lease with its TTL and its number of keys.

use std::io::{self, Write};

use serde::Serialize;
use serde_json::json;

use crate::client::{self, Client, Code, Pipeline};
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::fields::lease_hex;
use crate::cmd::output::{OutputFormat, table};
use crate::cmd::{Error, Exit};
use crate::pb::etcdserverpb::LeaseTimeToLiveRequest;

#[derive(Serialize)]
struct Lease {
    id: String,
    granted_ttl: i64,
    /// The remaining seconds.
    ttl: i64,
    /// `None` if the user may not read all of the keys.
    key_count: Option<usize>,
}

pub(super) fn list(context: &mut CtlContext) -> Result<(), Error> {
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    let client = session.client_with_timeout();
    let leases = session.run(read_all(&client));
    let leases = leases.map_err(|failure| failure.with_exit(Exit::BadConnection))?;
    if session.output.format == OutputFormat::Ndjson {
        return Ok(leases
            .iter()
            .try_for_each(|lease| writeln!(context.out, "{}", json!(lease)))?);
    }
    let all = json!({"leases": leases});
    Ok(format.write(&all, &mut context.out, |_, out| write_table(&leases, out))?)
}

async fn read_all(client: &Client) -> Result<Vec<Lease>, client::Error> {
    let mut leases = Pipeline::eager()
        .call_each(client.lease_leases().await?.leases, |it| read(client, it.id))
        .await?;
    // Drop the leases that have ended since the listing.
    leases.retain(|lease| lease.granted_ttl > 0);
    Ok(leases)
}

async fn read(client: &Client, id: i64) -> Result<Lease, client::Error> {
    let ask = |keys| client.lease_time_to_live(LeaseTimeToLiveRequest { id, keys });
    let (key_count, reply) = match ask(true).await {
        Ok(reply) => (Some(reply.keys.len()), reply),
        Err(error) if error.code() == Code::PermissionDenied => (None, ask(false).await?),
        Err(error) => return Err(error),
    };
    Ok(Lease {
        id: lease_hex(id),
        granted_ttl: reply.granted_ttl,
        ttl: reply.ttl.max(0),
        key_count,
    })
}

fn write_table(leases: &[Lease], out: &mut dyn Write) -> io::Result<()> {
    let mut rows = Vec::new();
    for Lease { id, granted_ttl, ttl, key_count } in leases {
        let keys = key_count.map_or("?".into(), |count| count.to_string());
        rows.push(vec![id.clone(), format!("{granted_ttl}s"), format!("{ttl}s"), keys]);
    }
    table::borderless(out, &["lease", "ttl", "remaining", "keys"], &rows)
}
