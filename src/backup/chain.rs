//! Reads and checks the files of one chain.

use std::io::{self, Read, Write};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::mpsc::sync_channel;

use super::error::finding;
use super::format::{self, HEAD, Header, SNAPSHOT, changes_name, changes_number, kind};
use super::rows::Rows;
use super::storage::Store;
use super::{Error, OnProgress};
use crate::client::snapshot::Verifier;

/// The change files that are fetched at once. This hides the latency of S3.
const READ_AHEAD: u64 = 16;

#[derive(Clone)]
pub(super) struct Chain {
    pub(super) store: Arc<dyn Store>,
    pub(super) name: String,
    pub(super) number: u64,
    /// Describes the last known file. `None` if no file is readable.
    pub(super) head: Option<Header>,
    /// Why the chain may have been longer than `head` says.
    pub(super) end_problem: Option<String>,
    /// The storage refused to serve a file that shows where the chain ends. The file may be intact.
    pub(super) is_unreadable: bool,
    /// The directory has neither a snapshot nor a `head`. A writer leaves it so if it adds change
    /// files to a chain that `prune` has removed.
    pub(super) is_remnant: bool,
    /// `prune` removed the chains between the previous one and this one. That is not a gap.
    pub(super) follows_pruned: bool,
}

/// A change file with a correct digest, found under its own name.
pub(super) struct ChangeFile {
    pub(super) header: Header,
    pub(super) rows: Rows,
    /// The head of a chain that ends here.
    head: Header,
}

impl ChangeFile {
    pub(super) fn decode(name: &str, content: &[u8]) -> Result<Self, Error> {
        let (header, rows) = format::decode(name, content)?;
        Ok(Self { head: header.to_head(content), header, rows })
    }

    /// Returns the error for rows that cannot be read.
    pub(super) fn corrupt(&self) -> Error {
        let name = changes_name(&self.header.origin.name, self.header.sequence);
        Error::damaged(format!("{name} is truncated or corrupt"))
    }
}

/// How much of a chain can be restored.
pub(super) struct Extent {
    /// The end of the intact part, if there is one.
    pub(super) intact: Option<Header>,
    pub(super) problem: Option<String>,
}

pub(super) fn missing(name: &str) -> Error {
    Error::damaged(format!("{name} is missing"))
}

pub(super) fn misplaced(name: &str) -> Error {
    Error::damaged(format!("{name} has the content of another file"))
}

impl Chain {
    /// Returns a chain of which nothing is known yet.
    pub(super) fn new(store: Arc<dyn Store>, name: String, number: u64) -> Self {
        Self {
            store,
            name,
            number,
            head: None,
            end_problem: None,
            is_unreadable: false,
            is_remnant: false,
            follows_pruned: false,
        }
    }

    /// Finds the end of a chain. An intact chain takes two requests, whatever its length.
    pub(super) fn load(store: Arc<dyn Store>, name: String, number: u64) -> Result<Self, Error> {
        let mut chain = Self::new(store, name, number);
        if let Err(error) = chain.find_end() {
            chain.end_problem = finding::<()>(Err(chain.confine(error)))?.err();
            chain.is_unreadable = true;
        }
        Ok(chain)
    }

    fn find_end(&mut self) -> Result<(), Error> {
        match finding(self.read_head())? {
            Ok(head) => {
                self.head = Some(head);
                self.end_problem = finding(self.advance_head())?.err();
            }
            Err(problem) => {
                self.end_problem = Some(problem);
                let files = self.store.list(&self.name)?;
                self.is_remnant = !files.contains_key(SNAPSHOT) && !files.contains_key(HEAD);
                for sequence in files.keys().rev().filter_map(|name| changes_number(name)) {
                    if let Ok(Some(file)) = finding(self.find_file(sequence))? {
                        self.head = Some(file.head);
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Turns a permanent error of the storage into a problem of this chain.
    ///
    /// An error that affects the whole location, such as an expired token, stays an error.
    fn confine(&self, error: Error) -> Error {
        if error.io_kind().is_none() || !error.is_permanent() {
            return error;
        }
        match self.store.list("") {
            Ok(_) => {
                let cause = error.diagnostic().to_line();
                Error::damaged(format!("{} cannot be read: {cause}", self.name))
            }
            Err(error) => error,
        }
    }

    fn read_head(&self) -> Result<Header, Error> {
        let name = format!("{}/{HEAD}", self.name);
        let content = self.store.read(&name)?.ok_or_else(|| missing(&name))?;
        let (head, _) = format::decode(&name, &content)?;
        let fits = matches!(head.kind, kind::HEAD | kind::PRUNED) && head.origin.name == self.name;
        if fits { Ok(head) } else { Err(misplaced(&name)) }
    }

    /// Includes the files that were written after the stored head.
    fn advance_head(&mut self) -> Result<(), Error> {
        while !self.is_pruned()
            && let Some(file) = self.find_file(self.head()?.sequence.saturating_add(1))?
        {
            self.head = Some(file.head);
        }
        Ok(())
    }

    pub(super) fn is_pruned(&self) -> bool {
        self.head.as_ref().is_some_and(|head| head.kind == kind::PRUNED)
    }

    pub(super) fn head(&self) -> Result<&Header, Error> {
        let problem = || Error::damaged(self.end_problem.clone().unwrap_or_default());
        self.head.as_ref().ok_or_else(problem)
    }

    /// Like [`Chain::head`], but fails unless that is certainly the end.
    pub(super) fn end(&self) -> Result<&Header, Error> {
        self.end_problem.clone().map_or_else(|| self.head(), |problem| Err(Error::damaged(problem)))
    }

    pub(super) fn file(&self, sequence: u64) -> Result<ChangeFile, Error> {
        let file = self.find_file(sequence).map_err(|error| self.confine(error))?;
        file.ok_or_else(|| missing(&changes_name(&self.name, sequence)))
    }

    fn find_file(&self, sequence: u64) -> Result<Option<ChangeFile>, Error> {
        let name = changes_name(&self.name, sequence);
        let Some(content) = self.store.read(&name)? else { return Ok(None) };
        let file = ChangeFile::decode(&name, &content)?;
        let header = &file.header;
        if (header.kind, &header.origin.name, header.sequence)
            != (kind::CHANGES, &self.name, sequence)
        {
            return Err(misplaced(&name));
        }
        Ok(Some(file))
    }

    /// Returns the stored size.
    pub(super) fn bytes(&self) -> u64 {
        let sum = |head: &Header| head.origin.snapshot_bytes.saturating_add(head.state.file_bytes);
        self.head.as_ref().map_or(0, sum)
    }

    /// Visits the change files in order, and checks that each one follows the previous one.
    pub(super) fn each_file(
        &self,
        progress: OnProgress<'_>,
        visit: &mut dyn FnMut(&ChangeFile) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        let head = self.head()?;
        std::thread::scope(|scope| {
            let mut queues = Vec::new();
            for first in 0..=head.sequence.min(READ_AHEAD - 1) {
                let (sender, queue) = sync_channel(0);
                let mut share = (first..=head.sequence).step_by(READ_AHEAD as usize);
                let fetch = move || share.all(|sequence| sender.send(self.file(sequence)).is_ok());
                let thread = std::thread::Builder::new().spawn_scoped(scope, fetch);
                thread.map_err(Error::io("cannot start a thread"))?;
                queues.push(queue);
            }
            let mut link = Vec::new();
            for (sequence, queue) in (0..=head.sequence).zip(queues.iter().cycle()) {
                let file = queue.recv().expect("each thread sends its whole share")?;
                if file.header.link != link
                    || sequence == head.sequence && file.head.link != head.link
                {
                    return Err(misplaced(&changes_name(&self.name, sequence)));
                }
                if visit(&file)?.is_break() {
                    break;
                }
                let done = head.origin.snapshot_bytes.saturating_add(file.head.state.file_bytes);
                progress(done, self.bytes());
                link = file.head.link;
            }
            Ok(())
        })
    }

    /// Decompresses the snapshot into `out`, and checks that it is the one that began this chain.
    pub(super) fn copy_snapshot(
        &self,
        out: &mut dyn Write,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let origin = &self.head()?.origin;
        let name = format!("{}/{SNAPSHOT}", self.name);
        let stored = self.store.open(&name).map_err(|error| self.confine(error))?;
        let (stored, _) = stored.ok_or_else(|| missing(&name))?;
        let damaged = || Error::damaged(format!("{name} is truncated or corrupt"));
        let source = Source { stored, bytes: 0, failed: false };
        let mut decoder = zstd::Decoder::new(source).map_err(Error::io(&name))?;
        let mut verifier = Verifier::default();
        let mut buffer = vec![0; 256 << 10];
        loop {
            let chunk = match decoder.read(&mut buffer) {
                Ok(0) => break,
                Ok(count) => &buffer[..count],
                Err(error) if decoder.get_ref().get_ref().failed => {
                    return Err(self.confine(Error::io(name)(error)));
                }
                Err(_) => return Err(damaged()),
            };
            verifier.update(chunk);
            out.write_all(chunk).map_err(Error::io("cannot unpack the snapshot"))?;
            progress(decoder.get_ref().get_ref().bytes, self.bytes());
        }
        let is_expected = verifier.trailer() == origin.snapshot_digest;
        verifier.finish().map_err(|_| damaged())?;
        if is_expected { Ok(()) } else { Err(misplaced(&name)) }
    }

    /// Reads every file, up to the first damaged one.
    pub(super) fn scan(&self, progress: OnProgress<'_>) -> Result<Extent, Error> {
        let mut intact = None;
        let read = self.copy_snapshot(&mut io::sink(), progress).and_then(|()| {
            self.each_file(progress, &mut |file| {
                file.rows.check().map_err(|_| file.corrupt())?;
                intact = Some(file.head.clone());
                Ok(ControlFlow::Continue(()))
            })
        });
        Ok(match finding(read)? {
            Ok(()) => self.whole(),
            Err(problem) => Extent { intact, problem: Some(problem) },
        })
    }

    /// Like [`Chain::scan`], but trusts the files if their number and total size are right.
    pub(super) fn survey(&self) -> Result<Extent, Error> {
        let Some(head) = &self.head else { return Ok(self.whole()) };
        let listed = self.store.list(&self.name).map_err(|error| self.confine(error));
        let mut files = match finding(listed)? {
            Ok(files) => files,
            Err(problem) => return Ok(Extent { intact: None, problem: Some(problem) }),
        };
        files.retain(|name, _| {
            name == SNAPSHOT || changes_number(name).is_some_and(|number| number <= head.sequence)
        });
        let is_whole = files.len() as u64 == head.sequence.saturating_add(2)
            && files.values().sum::<u64>() == self.bytes();
        if is_whole { Ok(self.whole()) } else { self.scan(&|_, _| {}) }
    }

    pub(super) fn whole(&self) -> Extent {
        Extent { intact: self.head.clone(), problem: self.end_problem.clone() }
    }
}

/// Counts bytes, and records whether an error came from the storage or from the decoder.
struct Source {
    stored: Box<dyn Read>,
    bytes: u64,
    failed: bool,
}

impl Read for Source {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.stored.read(buffer).inspect_err(|_| self.failed = true)?;
        self.bytes += count as u64;
        Ok(count)
    }
}
