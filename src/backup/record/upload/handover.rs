//! Stores the revisions of the spool that another writer lacks, before this recorder yields to it.
//!
//! They go to this recorder's own chain, even if a later one exists. Only that chain is known to
//! have the same history as the spool.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::backup::chain::Chain;
use crate::backup::format::{Header, reason};
use crate::backup::record::link::Link;
use crate::backup::record::recorder::BackupRecorder;
use crate::backup::record::source::MemberConnection;
use crate::backup::record::spool::Entry;
use crate::backup::{BackupCatalog, Error};

/// The longest time that the other writer gets to store the spool's revisions itself.
const MAX_WAIT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The last revision and the last time to store. A later chain has what follows.
///
/// If two chains that are not known to share a history overlapped, a restore would need `--chain`.
struct Limit {
    revision: i64,
    time: i64,
}

/// Returns when the backup has every revision of the spool. `own` is the last head that was stored.
pub(in crate::backup::record) async fn hand_over<M: MemberConnection>(
    recorder: &BackupRecorder,
    link: &Link<M>,
    own: &Header,
) -> Result<(), Error> {
    if link.received.get() <= own.state.revision {
        return Ok(());
    }
    loop {
        wait_for_rival(recorder, link.received.get()).await?;
        match recorder.retry(async || store_missing(recorder, link, own).await).await {
            // Try again, because the other writer has added a file to the same chain.
            Err(Error::Conflict) => sleep(POLL_INTERVAL).await,
            result => return result,
        }
    }
}

async fn wait_for_rival(recorder: &BackupRecorder, revision: i64) -> Result<(), Error> {
    let started = Instant::now();
    let load = async || recorder.request(BackupCatalog::load_newest).await;
    while !recorder.is_stopping()
        && let Some(Chain { head: Some(end), .. }) = recorder.retry(load).await?.chains.pop()
        && end.state.revision < revision
        && recorder.silence_limit(&end).is_some_and(|it| started.elapsed() < it.min(MAX_WAIT))
    {
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

/// Leaves the spool as it is, so that it can be repeated after any failure.
async fn store_missing<M: MemberConnection>(
    recorder: &BackupRecorder,
    link: &Link<M>,
    own: &Header,
) -> Result<(), Error> {
    let backup = recorder.blocking(BackupCatalog::load).await?;
    let name = &own.origin.name;
    let chain = backup.chains.iter().find(|chain| chain.name == *name && chain.end().is_ok());
    let stored = chain.map_or(Ok(own), Chain::head)?.state.revision;
    let Some(limit) = find_limit(recorder, &backup, name, stored, link.received.get()) else {
        return Ok(());
    };
    let mut head = match chain.map(|chain| chain.unlock(&recorder.keyring)).transpose()? {
        Some(chain) if agrees_with_spool(recorder, link, own, &chain).await? => {
            chain.head()?.clone()
        }
        _ => return Err(Error::damaged(format!("{name} was removed or changed"))),
    };
    head.state.writer = own.state.writer;
    for index in 0.. {
        let Some(entry) = link.entry(index)? else { break };
        if head.state.revision >= limit.revision {
            break;
        }
        match entry {
            Entry::Part(mut part) if part.last_revision() > head.state.revision => {
                part.truncate(limit.revision);
                part.header.marks.retain(|mark| mark.time <= limit.time);
                let sealed = Arc::new(part.seal(&head, &recorder.keyring)?);
                recorder.append_to_earlier(&sealed).await?;
                head.clone_from(&sealed.head);
            }
            Entry::Part(_) => {}
            Entry::Reconnected(member, evidence) => {
                recorder.check_evidence(&head, &member, &evidence).await?;
            }
        }
    }
    let (first, last) = (stored + 1, head.state.revision);
    recorder.status.note(&format!("added the buffered revisions {first} to {last} to {name}"));
    Ok(())
}

/// Returns `None` if the chains after `chain` have every revision from `stored` to `received`.
fn find_limit(
    recorder: &BackupRecorder,
    backup: &BackupCatalog,
    chain: &str,
    mut stored: i64,
    received: i64,
) -> Option<Limit> {
    let later = backup.chains.iter().filter(|it| *it.name > *chain).flat_map(|it| &it.head);
    let mut limit = None;
    for Header { origin, state, .. } in
        later.take_while(|head| head.origin.reason != reason::HISTORY_CHANGED)
    {
        if stored < received && origin.gap_after(stored).is_some() {
            let revision = received.min(origin.revision - 1);
            limit = Some(Limit { revision, time: origin.time - 1 });
        }
        stored = stored.max(state.revision);
    }
    // What was written after encryption was turned on must not be stored as plaintext.
    if stored < received && recorder.keyring.check_writable(backup.is_encrypted).is_ok() {
        limit = Some(Limit { revision: received, time: i64::MAX });
    }
    limit
}

/// Returns whether the rows that `chain` has gained since `own` are those of the spool.
async fn agrees_with_spool<M: MemberConnection>(
    recorder: &BackupRecorder,
    link: &Link<M>,
    own: &Header,
    chain: &Chain,
) -> Result<bool, Error> {
    let end = chain.head()?;
    if end.state.revision < own.state.revision {
        return Ok(false);
    }
    let (mut stored, mut spooled) = (0, 0);
    for sequence in own.sequence + 1..=end.sequence {
        stored = crc32c::crc32c_append(stored, &recorder.read_part(chain, sequence).await?.rows);
    }
    for entry in (0..).map_while(|index| link.entry(index).transpose()) {
        let Entry::Part(part) = entry? else { continue };
        let shared = part.end_of(own.state.revision)..part.end_of(end.state.revision);
        spooled = crc32c::crc32c_append(spooled, &part.rows[shared]);
        if part.last_revision() >= end.state.revision {
            break;
        }
    }
    Ok(stored == spooled)
}
