//! Reads a member's command line and raft status from `/debug/vars`.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Deserialize;
use tokio::time::{Instant, sleep};

use super::{EvidenceGap, EvidenceSource, MemberEvidence, MemberProbe, Reply};

/// How long a voter may take to store a committed entry. A client's usual timeout is 5 seconds.
pub(crate) const CATCH_UP_TIME: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Deserialize)]
struct Vars {
    #[serde(rename = "raft.status")]
    raft: RaftStatus,
    /// `ekd` omits the field.
    cmdline: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct RaftStatus {
    id: String,
    lead: String,
    #[serde(default)]
    commit: u64,
    /// The leader has one entry per voter and learner, by hexadecimal ID. `ekd` omits the field.
    progress: Option<BTreeMap<String, Progress>>,
}

#[derive(Deserialize)]
struct Progress {
    /// The last index that the member has stored.
    #[serde(rename = "match")]
    stored: u64,
}

impl Reply for Vars {
    fn sender(&self) -> Option<u64> {
        u64::from_str_radix(&self.raft.id, 16).ok()
    }
}

impl RaftStatus {
    async fn fetch(leader: &MemberProbe) -> Result<Self, EvidenceGap> {
        let raft = leader.debug_vars::<Vars>("raft status").await.required()?.raft;
        if raft.id != raft.lead {
            return Err(leader.gap(EvidenceSource::DebugVars, "it is no longer the leader"));
        }
        Ok(raft)
    }

    fn stored_by(&self, id: u64) -> Option<u64> {
        Some(self.progress.as_ref()?.get(&format!("{id:x}"))?.stored)
    }
}

/// Returns a member's arguments. They can hold secrets.
pub(crate) async fn fetch_arguments(member: &MemberProbe) -> Result<Vec<String>, EvidenceGap> {
    let vars = member.debug_vars::<Vars>("command line").await.required()?;
    let missing = || member.gap(EvidenceSource::DebugVars, "/debug/vars has no command line");
    Ok(vars.cmdline.ok_or_else(missing)?.into_iter().skip(1).collect())
}

/// Returns those of the listed members `ids` that the leader's raft status lacks.
///
/// A restore by etcd 3.4 leaves such zombies in the database.
pub(crate) async fn find_zombies(
    leader: &MemberProbe,
    ids: &[u64],
) -> Result<Vec<u64>, EvidenceGap> {
    let gap = match compare_with_raft(leader, ids).await {
        Ok(zombies) => return Ok(zombies),
        Err(gap) => gap,
    };
    // A metrics listener has no raft status. But raft addresses only the members that it knows, so
    // the metrics can rule out a zombie.
    match leader.metrics().await {
        MemberEvidence::Found(page)
            if ids.iter().all(|id| *id == leader.id || page.has_addressed(*id)) =>
        {
            Ok(Vec::new())
        }
        MemberEvidence::Found(_) | MemberEvidence::Missing(_) => Err(gap),
    }
}

async fn compare_with_raft(leader: &MemberProbe, ids: &[u64]) -> Result<Vec<u64>, EvidenceGap> {
    let Some(progress) = RaftStatus::fetch(leader).await?.progress else { return Ok(Vec::new()) };
    let mut zombies = ids.to_vec();
    zombies.retain(|id| !progress.contains_key(&format!("{id:x}")));
    if !zombies.is_empty() {
        // List the members again, because `ids` may be older than a removal.
        let listed = leader.member_list(false).await.required()?.members;
        zombies.retain(|id| listed.iter().any(|member| member.id == *id));
    }
    Ok(zombies)
}

/// Gives the members `ids` up to `wait` to store every entry that is committed now. Returns how many
/// of those entries each one still lacks.
pub(crate) async fn find_missing_entries(
    leader: &MemberProbe,
    ids: &[u64],
    wait: Duration,
) -> Result<BTreeMap<u64, u64>, EvidenceGap> {
    if ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut raft = RaftStatus::fetch(leader).await?;
    let committed = raft.commit;
    let deadline = Instant::now() + wait;
    let mut is_last = false;
    loop {
        let count = |id: &u64| Some((*id, committed.saturating_sub(raft.stored_by(*id)?)));
        let missing: BTreeMap<_, _> = ids.iter().filter_map(count).collect();
        if is_last || missing.values().all(|entries| *entries == 0) {
            return Ok(missing);
        }
        sleep(POLL_INTERVAL).await;
        // The last reading must begin after the deadline, however long a reply takes.
        is_last = Instant::now() >= deadline;
        raft = RaftStatus::fetch(leader).await?;
    }
}
