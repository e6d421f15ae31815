//! `bench stm`: measures read-modify-write transactions.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::io::Write;
use std::rc::Rc;

use bytes::Bytes;

use super::keys::{key, random};
use super::{Harness, RequestSchedule, Shared, locally};
use crate::client::{self, Client, Isolation, Mutex, RecipeError, Session, Stm, transact};
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{OutputFormat, write_stderr};
use crate::pb::v3lockpb::{LockRequest, UnlockRequest};

/// The lock name that etcd's benchmark uses.
const LOCK: &[u8] = b"stmlock";
/// The TTL of the lock's lease, in seconds.
const TTL: i64 = 60;
const KEY_SIZE: usize = 16;

#[derive(Debug, clap::Args)]
pub(crate) struct StmArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Isolation level: c (read committed), r (repeatable read), s (serializable), ss (snapshot)
    #[arg(long, value_name = "string", default_value = "r")]
    pub isolation: String,
    /// Number of distinct keys to choose from
    #[arg(long, value_name = "uint", default_value = "1")]
    pub keys: u64,
    /// Keys that each transaction reads
    #[arg(long, value_name = "uint", default_value = "1")]
    pub keys_per_txn: u64,
    /// Share of those keys that it also writes, in percent
    #[arg(long, value_name = "uint", default_value = "50")]
    pub txn_wr_percent: u64,
    /// Lock around each transaction: stm (none), lock-client or lock-rpc
    #[arg(long, value_name = "string", default_value = "stm")]
    pub stm_locker: String,
    /// Bytes per value
    #[arg(long, value_name = "uint", default_value = "8")]
    pub val_size: u64,
    /// Limit in requests per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub rate: u64,
    /// Requests to send
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub total: u64,
}

/// The kind of lock that is held around each transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Locker {
    Nothing,
    /// The client-side mutex.
    Client,
    /// The server's lock service.
    Server,
}

pub(super) fn run(args: &StmArgs, context: &mut CtlContext) -> Result<(), Error> {
    if args.keys == 0 {
        return Err(Error::usage("expected positive --keys, got (0)"));
    }
    if args.txn_wr_percent > 100 {
        return Err(Error::usage(format!(
            "expected [0, 100] --txn-wr-percent, got ({})",
            args.txn_wr_percent
        )));
    }
    if args.keys_per_txn > args.keys {
        return Err(Error::usage(format!(
            "expected --keys-per-txn between 0 and {}, got ({})",
            args.keys, args.keys_per_txn
        )));
    }
    let isolation = match args.isolation.as_str() {
        "c" => Isolation::ReadCommitted,
        "r" => Isolation::RepeatableReads,
        "s" => Isolation::Serializable,
        "ss" => Isolation::SerializableSnapshot,
        other => {
            return Err(Error::usage(format!("unknown isolation {other:?}; use c, r, s or ss")));
        }
    };
    let locker = match args.stm_locker.as_str() {
        "stm" => Locker::Nothing,
        "lock-client" => Locker::Client,
        "lock-rpc" => Locker::Server,
        other => {
            return Err(Error::usage(format!(
                "unknown --stm-locker {other:?}; use stm, lock-client or lock-rpc"
            )));
        }
    };
    let harness = Harness::connect(&args.shared, context)?;
    let tries = Rc::new(Cell::new(0u64));
    let samples = harness.session.block_on(locally(async {
        let mut sessions = Vec::new();
        if locker != Locker::Nothing {
            for client in &harness.clients {
                let session = Session::new(client, TTL);
                sessions.push(harness.session.run_async(session).await?);
            }
        }
        let free = Rc::new(RefCell::new(sessions));
        let pool = free.clone();
        let counted = tries.clone();
        let keys = args.keys;
        let per_txn = args.keys_per_txn;
        let writes = per_txn * args.txn_wr_percent / 100;
        let value = random(args.val_size);
        let load = async move |client: &Client, _turn: u64| {
            let chosen = choose(keys, per_txn);
            let apply = async |stm: &mut Stm| {
                counted.set(counted.get() + 1);
                for (at, key) in chosen.iter().enumerate() {
                    stm.get(key).await?;
                    if (at as u64) < writes {
                        stm.put(key.clone(), value.clone());
                    }
                }
                Ok::<_, client::Error>(())
            };
            let session = pool.borrow_mut().pop();
            let result = locked(locker, session.as_ref(), client, async {
                transact(client, isolation, apply).await.map(|_| ())
            })
            .await;
            pool.borrow_mut().extend(session);
            result
        };
        let samples =
            harness.drive(RequestSchedule::new(args.total, args.rate), args.total, load).await;
        for session in free.take() {
            harness.session.run_async(session.close()).await?;
        }
        Ok::<_, Error>(samples)
    }))?;
    let done = samples.requests;
    let load = harness.load("stm", samples);
    harness.show(&args.shared, vec![load], context)?;
    let conflicts = tries.get().saturating_sub(done);
    let text = format!("\nconflicts: {conflicts} transactions were retried\n");
    match harness.session.output.format {
        OutputFormat::Simple => context.out.write_all(text.as_bytes())?,
        _ => write_stderr(&text),
    }
    Ok(())
}

/// Returns `count` distinct random keys from a key space of size `space`.
fn choose(space: u64, count: u64) -> Vec<Bytes> {
    let mut numbers = BTreeSet::new();
    // Draw the chosen or the excluded keys, whichever are fewer, to limit collisions.
    let few = count.min(space - count);
    while (numbers.len() as u64) < few {
        numbers.insert(fastrand::u64(..space));
    }
    if few == count {
        return numbers.iter().map(|number| key(*number, KEY_SIZE)).collect();
    }
    let others = (0..space).filter(|number| !numbers.contains(number));
    others.map(|number| key(number, KEY_SIZE)).collect()
}

async fn locked(
    locker: Locker,
    session: Option<&Session>,
    client: &Client,
    work: impl Future<Output = Result<(), client::Error>>,
) -> Result<(), client::Error> {
    match (locker, session) {
        (Locker::Client, Some(session)) => {
            let mut mutex = Mutex::new(session, LOCK);
            mutex.lock().await.map_err(to_client_error)?;
            let result = work.await;
            mutex.unlock().await.map_err(to_client_error)?;
            result
        }
        (Locker::Server, Some(session)) => {
            let request = LockRequest { name: Bytes::from_static(LOCK), lease: session.lease() };
            let lock = client.lock(request).await?;
            let result = work.await;
            client.unlock(UnlockRequest { key: lock.key }).await?;
            result
        }
        _ => work.await,
    }
}

fn to_client_error(error: RecipeError) -> client::Error {
    match error {
        RecipeError::Call(error) => error,
        other => client::Error::Reply {
            endpoint: String::new(),
            code: client::Code::Internal,
            reason: other.to_string(),
            outcome: crate::client::Outcome::Unknown,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chosen_keys_are_distinct_and_complete() {
        for (space, count) in [(1, 1), (5, 0), (10, 3), (10, 9), (10, 10)] {
            let keys = choose(space, count);
            let different: BTreeSet<_> = keys.iter().collect();
            assert_eq!((keys.len() as u64, different.len() as u64), (count, count));
        }
    }
}
