//! Takes the snapshot that begins a chain.

use std::fs::File;
use std::io::{self, Read, Seek};
use std::path::Path;
use std::sync::Arc;

use super::batch::Sealed;
use super::member::Member;
use super::{Observer, Recorder};
use crate::backup::format::{Header, Mark, Origin, SNAPSHOT, State, kind, new_chain_name};
use crate::backup::{Error, Time};
use crate::client::{SaveError, Saving};
use crate::disk;
use crate::inspect::{Database, current_revision};

/// A chain to start.
pub(super) struct Plan {
    pub(super) number: u64,
    pub(super) reason: &'static str,
    /// Set if the server is known to continue an earlier chain.
    pub(super) history: Option<String>,
}

impl Recorder {
    /// Stores a snapshot. Readers ignore it until the returned file is stored too.
    pub(super) async fn snapshot(
        self: Arc<Self>,
        member: Member,
        plan: Plan,
    ) -> Result<Sealed, Error> {
        let name = new_chain_name(plan.number);
        self.observer.note(&format!("saving a snapshot for {name} (reason: {})", plan.reason));
        // A change between this call and the snapshot only causes another snapshot.
        let auth = member.auth_fingerprint().await?;
        let before = member.probe().await?.revision;
        let (file, time) = tokio::select! {
            downloaded = self.download(&member) => downloaded?,
            error = fails(&member) => return Err(error),
        };
        let (revision, snapshot_digest) = describe(&file)?;
        if !(before..=member.probe().await?.revision).contains(&revision) {
            return Err(
                member.error(format!("the snapshot has the unexpected revision {revision}"))
            );
        }
        let hash = member.hash(revision).await?;
        let path = format!("{name}/{SNAPSHOT}");
        let snapshot_bytes = self.blocking(move |recorder| recorder.compress(file, &path)).await?;
        let origin = Origin {
            history: plan.history.unwrap_or_else(|| name.clone()),
            name,
            reason: plan.reason.to_owned(),
            cluster_id: member.cluster_id,
            revision,
            time,
            snapshot_digest,
            snapshot_bytes,
            auth,
        };
        let confirmed = Mark { time, revision, confirmed: true, catch_up: false };
        let state = State { revision, time, confirmed, hash, ..State::default() };
        let header = Header {
            kind: kind::CHANGES,
            origin,
            state,
            marks: vec![confirmed],
            ..Header::default()
        };
        let file = header.to_file(&[]);
        Ok(Sealed { head: header.to_head(&file), file: Some(file) })
    }

    /// Returns the snapshot in an unnamed file, and the time at which it began to arrive.
    async fn download(&self, member: &Member) -> Result<(File, i64), Error> {
        let directory = &self.settings.temporary;
        let failed =
            || Error::io(format!("cannot buffer the snapshot in {} (TMPDIR)", directory.display()));
        let (mut file, mut time) = (tempfile::tempfile_in(directory).map_err(failed())?, 0);
        let progress = |step: Saving<'_>| match step {
            Saving::Fetching => time = Time::now().0,
            Saving::Written { bytes, left } => self.observer.progress(bytes, bytes + left),
            _ => {}
        };
        match member.untimed.stream_snapshot(&mut file, directory, None, progress).await {
            Ok(_) => Ok((file, time)),
            Err(SaveError::Refused(error) | SaveError::Broken(error)) => Err(error.into()),
            Err(SaveError::Write { source, .. }) => Err(failed()(source)),
            Err(error) => Err(member.error(error)),
        }
    }

    fn compress(&self, mut file: File, name: &str) -> Result<u64, Error> {
        let total = file.rewind().and_then(|()| file.metadata()).map_err(Error::io(name))?.len();
        let source = Reporting { file, done: 0, total, observer: &*self.observer };
        let encoder = zstd::stream::read::Encoder::new(source, zstd::DEFAULT_COMPRESSION_LEVEL);
        self.store.write(name, &mut encoder.map_err(Error::io(name))?)
    }
}

/// Returns when the member stops responding. A snapshot stream has no timeout of its own.
async fn fails(member: &Member) -> Error {
    loop {
        tokio::time::sleep(super::events::STALL_TIMEOUT).await;
        if let Err(error) = member.client.within(super::events::STALL_TIMEOUT).status().await {
            return error.into();
        }
    }
}

/// Returns the revision and the SHA-256 of a snapshot.
fn describe(file: &File) -> Result<(i64, Vec<u8>), Error> {
    let image = disk::image(Path::new("the snapshot"), file, true)?;
    let database = Database::of(&*image)?;
    Ok((current_revision(database.tx())?, database.trailer.unwrap_or_default().to_vec()))
}

struct Reporting<'a> {
    file: File,
    done: u64,
    total: u64,
    observer: &'a dyn Observer,
}

impl Read for Reporting<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        self.done += count as u64;
        self.observer.progress(self.done, self.total);
        Ok(count)
    }
}
