//! `lock ls`: lists the holder and the waiters of each lock.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use crate::client::{self, Client, Pipeline};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::printable_bytes;
use crate::cmd::output::{OutputFormat, OutputOptions, Show, ShowError, json, table};
use crate::cmd::{Error, formats};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{LeaseTimeToLiveRequest, RangeRequest};
use crate::pb::mvccpb::KeyValue;

/// A client that holds a lock or waits for it.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Contender {
    name: Vec<u8>,
    lease: i64,
    /// The position in the queue. Position 0 holds the lock.
    place: usize,
    since: i64,
    /// The remaining seconds of the lease. Negative if it has just expired.
    left: i64,
    proposal: Vec<u8>,
}

#[derive(Debug)]
struct Contenders(Vec<Contender>);

/// Returns the definition for the help and for completion. `lock` parses the line.
pub(in crate::cmd) fn definition() -> clap::Command {
    clap::Command::new("ls")
        .about("List the holder and the waiters of each lock and election")
        .override_usage("ls [options] [prefix]")
        .after_help(
            "etcd does not record the host of a holder. The value column shows what the holder has \
             written to its key.",
        )
        .after_long_help(concat!(
            "  ekctl lock ls\n",
            "  ekctl lock ls deploy -w json\n",
            "  # In the command of `ekctl lock`, this shows the host in the value column:\n",
            "  ekctl put \"$ETCD_LOCK_KEY\" \"$(hostname)\" --ignore-lease",
        ))
        .arg(formats::summary())
}

pub(crate) fn run(args: &[OsString], context: &mut CtlContext) -> Result<(), Error> {
    let prefix = match args {
        [] => b"".to_vec(),
        [prefix] => prefix.as_bytes().to_vec(),
        _ => return Err(Error::usage("lock ls takes at most one prefix")),
    };
    let session = context.connect()?;
    let found = session.block_on(async {
        let client = session.client_with_timeout();
        let request = RangeRequest::prefix(&prefix);
        let mut pages = client.pages(request, None).expect("the range is in ascending key order");
        let mut found = Vec::new();
        let mut revision = None;
        while let Some(page) = session.run_async(pages.next()).await? {
            revision = revision.or(page.header.map(|header| header.revision));
            found.extend(page.kvs.into_iter().filter_map(contender));
        }
        found.sort_by(|a, b| (&a.name, a.since).cmp(&(&b.name, b.since)));
        let pipeline = Pipeline::default();
        let locks = found.chunk_by_mut(|a, b| a.name == b.name);
        let places =
            pipeline.call_each(locks, |lock| assign_places(lock, revision.unwrap_or(0), &client));
        session.run_async(places).await?;
        session.run_async(pipeline.call_each(&mut found, |each| each.read_lease(&client))).await?;
        Ok::<_, Error>(found)
    })?;
    let mut output = session.output;
    if output.format == OutputFormat::Simple && context.out.is_terminal() && !found.is_empty() {
        output.format = OutputFormat::Table;
    }
    context.show(&output, &Contenders(found))
}

/// Returns the lease that holds the lock `name`, if any.
pub(crate) async fn holder(name: &[u8], client: &Client) -> Result<Option<i64>, client::Error> {
    let request = RangeRequest {
        limit: 1,
        sort_target: SortTarget::Create as i32,
        sort_order: SortOrder::Ascend as i32,
        ..queue(name)
    };
    Ok(client.range(request).await?.kvs.first().map(|pair| pair.lease))
}

/// Returns a request for the keys that form the queue of the lock `name`.
fn queue(name: &[u8]) -> RangeRequest {
    RangeRequest::prefix([name, b"/"].concat())
}

/// Recognizes a key of `lock` or `elect`, which ends in the ID of its own lease. The key of a
/// `LockGuard` also has a dash and 16 hex digits.
fn contender(pair: KeyValue) -> Option<Contender> {
    let slash = pair.key.iter().rposition(|byte| *byte == b'/')?;
    let suffix = pair.key[slash + 1..].strip_prefix(format!("{:x}", pair.lease).as_bytes())?;
    let is_guard =
        matches!(suffix, [b'-', id @ ..] if id.len() == 16 && id.iter().all(u8::is_ascii_hexdigit));
    let ends_in_own_lease = pair.lease != 0 && (suffix.is_empty() || is_guard);
    if !ends_in_own_lease {
        return None;
    }
    Some(Contender {
        name: pair.key[..slash].to_vec(),
        lease: pair.lease,
        place: 0,
        since: pair.create_revision,
        left: 0,
        proposal: pair.value.to_vec(),
    })
}

/// Counts the keys that each contender for one lock waits for at `revision`.
///
/// A contender waits for every older key under `NAME/`. That includes the keys of a nested lock
/// and ordinary keys, and the listed prefix may not cover them.
async fn assign_places(
    contenders: &mut [Contender],
    revision: i64,
    client: &Client,
) -> Result<(), client::Error> {
    let request = RangeRequest { revision, keys_only: true, ..queue(&contenders[0].name) };
    let mut pages = client.pages(request, None).expect("the range is in ascending key order");
    let mut created = Vec::new();
    while let Some(page) = pages.next().await? {
        created.extend(page.kvs.iter().map(|pair| pair.create_revision));
    }
    created.sort_unstable();
    for each in contenders {
        each.place = created.partition_point(|revision| *revision < each.since);
    }
    Ok(())
}

impl Contender {
    async fn read_lease(&mut self, client: &Client) -> Result<(), client::Error> {
        let request = LeaseTimeToLiveRequest { id: self.lease, keys: false };
        self.left = client.lease_time_to_live(request).await?.ttl;
        Ok(())
    }

    fn state(&self) -> String {
        match self.place {
            0 => "held".to_owned(),
            place => format!("waiting {place}"),
        }
    }

    fn left(&self) -> String {
        if self.left < 0 { "expired".to_owned() } else { format!("{}s", self.left) }
    }

    fn row(&self) -> Vec<String> {
        vec![
            printable_bytes(&self.name),
            self.state(),
            format!("{:x}", self.lease),
            self.left(),
            self.since.to_string(),
            printable_bytes(&self.proposal),
        ]
    }
}

impl Show for Contenders {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        for each in &self.0 {
            writeln!(out, "{}", each.row().join(", "))?;
        }
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::list(out, &self.0, |out, each| {
            json::object(out, |object| {
                object.bytes("name", &each.name)?;
                object.value("held", each.place == 0)?;
                object.value("place", each.place as u64)?;
                object.always_text("lease", &format!("{:x}", each.lease))?;
                object.value("ttl", each.left)?;
                object.value("create_revision", each.since)?;
                object.bytes("value", &each.proposal)
            })
        })
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let rows: Vec<_> = self.0.iter().map(Contender::row).collect();
        Ok(table::borderless(out, &["name", "state", "lease", "ttl", "revision", "value"], &rows)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair(key: &str, lease: i64, create_revision: i64) -> KeyValue {
        KeyValue { key: key.to_owned().into(), lease, create_revision, ..Default::default() }
    }

    #[test]
    fn only_keys_named_after_their_lease_are_locks() {
        let found: Vec<_> = [
            pair("a/1f", 0x1f, 5),
            pair("a/1e", 0x1f, 5),
            pair("a/1f", 0, 5),
            pair("1f", 0x1f, 5),
            pair("deep/er/2a", 0x2a, 5),
        ]
        .into_iter()
        .filter_map(contender)
        .map(|found| String::from_utf8(found.name).unwrap())
        .collect();
        assert_eq!(found, ["a", "deep/er"]);
    }

    #[test]
    fn piped_row_has_every_column() {
        let found = Vec::from_iter(contender(pair("a/5", 5, 7)));
        let mut out = Vec::new();
        OutputOptions::of(OutputFormat::Simple).show(&Contenders(found), &mut out).unwrap();
        assert_eq!(out, b"a, held, 5, 0s, 7, \n");
    }
}
