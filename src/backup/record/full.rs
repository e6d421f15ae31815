//! Takes the snapshot that begins a chain.

use std::fs::File;
use std::io::{self, Read, Seek};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::part::Sealed;
use super::peers::compare_hashes;
use super::recorder::BackupRecorder;
use super::source::{Cluster, MemberConnection, MemberStatus};
use super::status::Status;
use crate::backup::format::{Hash, Header, Incident, Mark, Origin, State, kind};
use crate::backup::format::{new_chain_name, reason};
use crate::backup::{Error, IncidentSummary};
use crate::base::disk;
use crate::inspect::{Database, current_revision, oldest_revision};

/// The delay before an upload is repeated grows by a second each time, up to this.
const MAX_UPLOAD_DELAY: Duration = Duration::from_secs(60);

/// A chain to start.
#[derive(Clone)]
pub(super) struct Plan {
    pub(super) number: u64,
    pub(super) reason: &'static str,
    /// Set if the server is known to continue an earlier chain.
    pub(super) history: Option<String>,
    pub(super) predecessor: Predecessor,
    /// The head of a chain that the snapshot must match, if only a sample has vouched for it.
    pub(super) continued: Option<Header>,
}

/// How the chain before a new one ends.
#[derive(Clone)]
pub(super) enum Predecessor {
    /// This process extends it until the new chain has caught up.
    Own(Header),
    /// Another process extends it, and this was its head.
    Shared(Header),
    /// Nobody extends it. `None` if the location has no readable chain.
    Ended(Option<Header>),
}

impl Predecessor {
    pub(super) fn head(&self) -> Option<&Header> {
        match self {
            Self::Own(head) | Self::Shared(head) => Some(head),
            Self::Ended(head) => head.as_ref(),
        }
    }
}

impl Plan {
    pub(super) fn first() -> Self {
        let predecessor = Predecessor::Ended(None);
        Self { number: 1, reason: reason::FIRST, history: None, predecessor, continued: None }
    }
}

impl BackupRecorder {
    /// Stores a snapshot and its change file 0, and returns the head. Readers skip the chain until
    /// [`BackupRecorder::publish`] stores a head.
    pub(super) async fn snapshot<C: Cluster>(
        &self,
        cluster: &C,
        member: &C::Member,
        plan: &Plan,
    ) -> Result<Header, Error> {
        let name = new_chain_name(plan.number);
        self.status.note(&format!("saving a snapshot for {name} (reason: {})", plan.reason));
        // Read the auth fingerprint first. A change between this call and the snapshot only causes
        // another snapshot.
        let auth = member.auth_fingerprint().await?;
        let status = member.status().await?;
        let before = member.revision().await?;
        let (file, time) = self.download(member).await?;
        let found = describe(&file)?;
        let revision = found.revision;
        if !(before..=member.revision().await?).contains(&revision) {
            return Err(
                member.error(format!("the snapshot has the unexpected revision {revision}"))
            );
        }
        let hash = self.check_against_peers(cluster, member, status, &file, revision).await?;
        if let Some(head) = &plan.continued {
            self.check_unproven(member, &file, &found, head).await?;
        }
        self.discard_unfinished().await;
        self.unfinished.replace(Some(name.clone()));
        let marker = self.unfinished_head(cluster, &name, &plan.predecessor);
        let mut delay = Duration::ZERO;
        let mut upload = async || {
            self.check_writable().await?;
            self.write_head(marker.clone()).await?;
            // Wait longer before each retry, because each attempt can send the whole snapshot.
            if !delay.is_zero() {
                sleep(delay).await;
            }
            delay = (delay + Duration::from_secs(1)).min(MAX_UPLOAD_DELAY);
            let source = Reporting::new(&file, self.status.clone());
            let source = source.map_err(Error::buffer(&self.settings.temporary))?;
            let keyring = self.keyring.clone();
            let name = name.clone();
            self.blocking(move |store| keyring.write_snapshot(&**store, &name, source)).await
        };
        let (snapshot_bytes, encryption) = match plan.predecessor {
            // Retry the upload, because giving up would discard the spooled changes, which no chain
            // has.
            Predecessor::Ended(_) => self.retry(upload).await?,
            Predecessor::Own(_) | Predecessor::Shared(_) => upload().await?,
        };
        let origin = Origin {
            history: plan.history.clone().unwrap_or_else(|| name.clone()),
            name,
            reason: plan.reason.to_owned(),
            cluster_id: member.cluster_id(),
            time,
            snapshot_bytes,
            auth,
            encryption,
            ..found
        };
        let mut header = first_header(origin, hash, &plan.predecessor);
        header.state.index_lead = Some(status.index_lead(before));
        let sealed = Arc::new(Sealed::new(&header, &[], &self.keyring)?);
        self.retry(async || {
            // Write the head again. If this chain has lost to a rival, `prune` may have removed the
            // head.
            self.write_head(marker.clone()).await?;
            self.create_file(sealed.clone()).await
        })
        .await?;
        self.report_gaps(&sealed.head, &plan.predecessor);
        Ok(sealed.head.clone())
    }

    /// Reports the gaps before the chain that begins with `first`.
    fn report_gaps(&self, first: &Header, predecessor: &Predecessor) {
        let Header { origin, state, .. } = first;
        let writer = predecessor.head().and_then(|head| head.state.writer);
        let has_writer_died = writer.is_some_and(|writer| writer.is_running);
        for gap in state.incidents.iter().filter(|it| it.is_gap_before(&origin.name)) {
            let gap = IncidentSummary::from(gap);
            if self.settings.is_snapshot_job() && !has_writer_died {
                self.status.note(&gap.to_string());
            } else {
                self.status.warn(format_args!("the backup has a gap: {gap}"));
            }
        }
    }

    /// Compares the member of a snapshot with the other endpoints, and returns the snapshot's hash.
    async fn check_against_peers<C: Cluster>(
        &self,
        cluster: &C,
        member: &C::Member,
        status: MemberStatus,
        snapshot: &File,
        revision: i64,
    ) -> Result<Option<Hash>, Error> {
        let may_hash = self.may_hash(status);
        let hash = if may_hash { member.hash(revision).await? } else { None };
        // It takes two other members to reject a snapshot, and only that is worth a long pause.
        let min_peers = if may_hash { 1 } else { 2 };
        match compare_hashes(cluster, member, hash, min_peers).await? {
            Some(warnings) => warnings.into_iter().for_each(|warning| self.status.warn(warning)),
            None if cluster.endpoints().len() > 1 => {
                self.status.note("the snapshot was not compared with the other members");
            }
            None => {}
        }
        if may_hash { Ok(hash) } else { self.hash_snapshot(snapshot).await.map(Some) }
    }

    /// Returns a head that readers skip, and that tells `prune` when the chain is abandoned.
    fn unfinished_head(&self, cluster: &impl Cluster, name: &str, before: &Predecessor) -> Header {
        let mut head = Header::naming(kind::PRUNED, name);
        // Only a chain beside a live writer can still be finished after another process has written.
        if let Predecessor::Own(previous) | Predecessor::Ended(Some(previous)) = before {
            head.state.time = previous.state.time;
            head.state.writer = Some(self.writer(cluster, None));
        }
        head
    }

    /// Returns the snapshot in an unnamed file, and the time at which it began to arrive.
    async fn download(&self, member: &impl MemberConnection) -> Result<(File, i64), Error> {
        let _running = self.downloads.clone();
        let directory = &self.settings.temporary;
        let mut file = tempfile::tempfile_in(directory).map_err(Error::buffer(directory))?;
        let mut time = None;
        let mut progress = |done, total| {
            time.get_or_insert_with(|| self.now());
            self.status.progress(done, total);
        };
        member.download(&mut file, directory, &mut progress).await?;
        Ok((file, time.unwrap_or_else(|| self.now()).0))
    }
}

fn first_header(origin: Origin, hash: Option<Hash>, predecessor: &Predecessor) -> Header {
    let Origin { time, revision, .. } = origin;
    let confirmed = Mark { time, revision, confirmed: true, catch_up: false };
    let mut state = State { revision, time, confirmed, hash, ..State::default() };
    if let Some(previous) = predecessor.head() {
        state.incidents.clone_from(&previous.state.incidents);
    }
    if let Predecessor::Ended(previous) = predecessor
        && let Some(incident) = Incident::at_start(&origin, previous.as_ref().map(|it| &it.state))
    {
        state.add_incident(incident);
    }
    Header { kind: kind::CHANGES, origin, state, marks: vec![confirmed], ..Header::default() }
}

/// Returns an origin with the revisions and the SHA-256 of a snapshot.
fn describe(file: &File) -> Result<Origin, Error> {
    let image = disk::image(Path::new("the snapshot"), file, true)?;
    let database = Database::of(&*image)?;
    Ok(Origin {
        revision: current_revision(database.tx())?,
        oldest_revision: oldest_revision(database.tx())?,
        snapshot_digest: database.trailer.unwrap_or_default().to_vec(),
        ..Origin::default()
    })
}

/// Reads a file from its start, and reports the progress.
struct Reporting {
    file: File,
    done: u64,
    total: u64,
    status: Arc<Status>,
}

impl Reporting {
    fn new(file: &File, status: Arc<Status>) -> io::Result<Self> {
        let mut file = file.try_clone()?;
        file.rewind()?;
        Ok(Self { total: file.metadata()?.len(), file, done: 0, status })
    }
}

impl Read for Reporting {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        self.done += count as u64;
        self.status.progress(self.done, self.total);
        Ok(count)
    }
}
