//! Waits while another process records the same history.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::recorder::BackupRecorder;
use super::source::{Cluster, MemberConnection};
use super::status::RecorderRole;
use super::tip::{Patience, Tip};
use crate::backup::chain::Chain;
use crate::backup::format::{DISPLACED, Header, Mark, kind};
use crate::backup::monitor::MAX_READER_SKEW;
use crate::backup::{BackupTime, Error};
use crate::base::diagnostic::Diagnostic;

/// The number of heads that must confirm an old revision. Three can predate our own read: one
/// that was stored, one that was being uploaded, and one that was being filled.
const IDLE_HEADS: u32 = 4;
/// How long `--once` waits for a writer that makes progress.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(600);

/// Notices a writer whose cluster stays at a revision that ours has passed.
#[derive(Default)]
struct Lead {
    /// The writer's last confirmed mark, if our cluster had a later revision after we read it.
    behind: Option<Mark>,
    repeats: u32,
}

impl Lead {
    /// Returns whether the two clusters are proven to differ.
    fn observe(&mut self, confirmed: Mark, own_revision: i64) -> bool {
        match self.behind {
            Some(last) if last.revision == confirmed.revision => {
                if confirmed.time > last.time {
                    self.repeats += 1;
                }
            }
            _ => self.repeats = 0,
        }
        self.behind = (own_revision > confirmed.revision).then_some(confirmed);
        self.repeats >= IDLE_HEADS
    }
}

impl BackupRecorder {
    /// Returns when the writer has stopped, or when its data differs from that of `member`.
    ///
    /// With `--once`, it returns the head as soon as the writer has stored the current revision.
    pub(super) async fn stand_by<C: Cluster>(
        &self,
        cluster: &C,
        member: &C::Member,
    ) -> Result<Option<Header>, Error> {
        self.status.note("another process records this cluster; standing by while it writes");
        self.status.set_role(RecorderRole::Standby, Some(member.endpoint()));
        let target = member.revision().await?;
        let mut lead = Lead::default();
        let mut previous: Option<Header> = None;
        let started = Instant::now();
        let mut changed = started;
        loop {
            let asked = Instant::now();
            let tip = self.retry(async || self.read_mounted_tip().await).await?;
            // Do not count the time of this read as silence. The writer is silent during an outage
            // too, and has changes to store after it.
            changed += asked.elapsed();
            let Some(Tip { furthest: Some(chain), end: Some(end), .. }) = tip else {
                return Ok(None);
            };
            let Some(limit) = self.silence_limit(&end) else { return Ok(None) };
            if previous.as_ref() != Some(&end) {
                changed = Instant::now();
                let has_new_rows =
                    previous.is_none_or(|it| it.state.revision != end.state.revision);
                if has_new_rows && self.is_contradicted(member, &chain).await? {
                    return Err(member.error(format!("its data differs from {}", chain.name)));
                }
                let revision = member.revision().await?;
                if lead.observe(end.state.confirmed, revision) {
                    if has_lost_location(cluster, &end) {
                        self.report_displacement(&end).await?;
                    }
                    return Err(shared_location(&end));
                }
                if self.settings.once && end.state.revision >= target {
                    return Ok(Some(end));
                }
                if self.settings.once && started.elapsed() > CATCH_UP_TIMEOUT {
                    return Err(Error::Conflict);
                }
                let lag = self.now().since(BackupTime(end.state.confirmed.time));
                self.status.stored(&end, lag.saturating_sub(MAX_READER_SKEW));
            } else if changed.elapsed() >= limit {
                return Ok(None);
            }
            previous = Some(end);
            sleep(limit / 3).await;
        }
    }

    /// Waits until another process has stored `revision` in the chain that ended with `head`.
    ///
    /// A new chain at that revision then leaves no gap.
    pub(super) async fn wait_for_writer(
        &self,
        member: &impl MemberConnection,
        head: &Header,
        revision: i64,
    ) -> Result<(), Error> {
        let started = Instant::now();
        while started.elapsed() < CATCH_UP_TIMEOUT
            && let Some(Tip { furthest: Some(chain), end: Some(end), .. }) = self.read_tip().await?
            && end.origin.name == head.origin.name
            && !self.is_contradicted(member, &chain).await?
        {
            if end.state.revision >= revision {
                return Ok(());
            }
            if !self.has_live_writer(&end, Patience::Full).await? {
                break;
            }
        }
        Err(Error::Conflict)
    }

    /// Stores a note that makes `list --max-age` fail until the history changes again.
    pub(super) async fn report_displacement(&self, end: &Header) -> Result<(), Error> {
        let mut note = Header::naming(kind::DISPLACED, &end.origin.name);
        note.origin.time = self.now().0;
        self.write_header(DISPLACED.to_owned(), note).await
    }

    async fn is_contradicted(
        &self,
        member: &impl MemberConnection,
        chain: &Chain,
    ) -> Result<bool, Error> {
        self.retry(async || self.contradicts_last_rows(member, chain).await).await
    }
}

/// Returns whether the writer of `end` took over from a recorder with the endpoints of `cluster`.
pub(super) fn has_lost_location(cluster: &impl Cluster, end: &Header) -> bool {
    end.state.writer.is_some_and(|writer| writer.former_endpoints == cluster.fingerprint())
}

pub(super) fn shared_location(other: &Header) -> Error {
    Error::invalid(
        Diagnostic::new(format!(
            "another process records a different cluster (ID {:x}) to this location",
            other.origin.cluster_id
        ))
        .hint("give each cluster its own location; a restored copy can have the same cluster ID"),
    )
}
