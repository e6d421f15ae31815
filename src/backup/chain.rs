//! Reads and checks the files of one chain.

use std::cell::Cell;
use std::io::{self, Read, Write};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::mpsc::sync_channel;

use super::error::finding;
use super::format::{self, HEAD, Header, changes_name, changes_number, corrupt, is_snapshot, kind};
use super::keyring::{BackupKeyring, ChainKey};
use super::rows::Rows;
use super::storage::BackupStore;
use super::{Error, OnProgress};
use crate::base::sha256::Sha256;
use crate::client::snapshot::Verifier;

/// The change files that are fetched at once. This hides the latency of S3.
const READ_AHEAD: u64 = 16;

#[derive(Clone)]
pub(super) struct Chain {
    pub(super) store: Arc<dyn BackupStore>,
    pub(super) name: String,
    pub(super) number: u64,
    /// Describes the last known file. `None` if no file is readable.
    pub(super) head: Option<Header>,
    /// The name and content of the encrypted file that `head` came from.
    head_file: Option<Arc<(String, Vec<u8>)>>,
    /// An encrypted chain is locked until [`Chain::unlock`] sets this.
    key: Option<Arc<ChainKey>>,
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
    pub(super) fn decode(
        name: &str,
        content: &[u8],
        key: Option<&ChainKey>,
    ) -> Result<Self, Error> {
        let (header, rows) = match key {
            Some(key) => key.decode(name, content)?,
            None => format::decode(name, content)?,
        };
        Ok(Self { head: header.to_head(content), header, rows })
    }

    /// Returns the error for rows that cannot be read.
    pub(super) fn corrupt(&self) -> Error {
        corrupt(&changes_name(&self.header.origin.name, self.header.sequence))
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
    pub(super) fn new(store: Arc<dyn BackupStore>, name: String, number: u64) -> Self {
        Self {
            store,
            name,
            number,
            head: None,
            head_file: None,
            key: None,
            end_problem: None,
            is_unreadable: false,
            is_remnant: false,
            follows_pruned: false,
        }
    }

    /// Returns the chain that ends with `head`, which this process has written or decrypted.
    pub(super) fn ending_with(
        store: Arc<dyn BackupStore>,
        head: &Header,
        keyring: &BackupKeyring,
    ) -> Result<Self, Error> {
        let name = head.origin.name.clone();
        let number = format::chain_number(&name).expect("the catalog checked the name");
        let key = keyring.key(&head.origin)?;
        Ok(Self { head: Some(head.clone()), key, ..Self::new(store, name, number) })
    }

    /// Finds the end of a chain. An intact chain takes two requests, whatever its length.
    pub(super) fn load(
        store: Arc<dyn BackupStore>,
        name: String,
        number: u64,
    ) -> Result<Self, Error> {
        let mut chain = Self::new(store, name, number);
        if let Err(error) = chain.find_end() {
            chain.end_problem = finding::<()>(Err(chain.confine(error)))?.err();
            chain.is_unreadable = true;
        }
        Ok(chain)
    }

    fn find_end(&mut self) -> Result<(), Error> {
        match finding(self.read_head())? {
            Ok(()) => {
                self.end_problem = finding(self.advance_head())?.err();
            }
            Err(problem) => {
                self.end_problem = Some(problem);
                let files = self.store.list(&self.name)?;
                self.is_remnant = !files.keys().any(|name| is_snapshot(name) || name == HEAD);
                for sequence in files.keys().rev().filter_map(|name| changes_number(name)) {
                    if finding(self.end_at(sequence))? == Ok(true) {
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

    fn read_head(&mut self) -> Result<(), Error> {
        let name = format!("{}/{HEAD}", self.name);
        let content = self.store.read(&name)?.ok_or_else(|| missing(&name))?;
        let (head, _) = format::decode(&name, &content)?;
        let fits = matches!(head.kind, kind::HEAD | kind::PRUNED) && head.origin.name == self.name;
        if !fits {
            return Err(misplaced(&name));
        }
        self.set_head(head, name, content);
        Ok(())
    }

    fn set_head(&mut self, head: Header, name: String, content: Vec<u8>) {
        self.head_file = head.origin.encryption.is_some().then(|| Arc::new((name, content)));
        self.head = Some(head);
    }

    /// Makes a change file the end of the chain. Returns `false` if the file does not exist.
    fn end_at(&mut self, sequence: u64) -> Result<bool, Error> {
        let name = changes_name(&self.name, sequence);
        let Some(content) = self.store.read(&name)? else { return Ok(false) };
        let file = self.decode_file(sequence, &content)?;
        self.set_head(file.head, name, content);
        Ok(true)
    }

    /// Includes the files that were written after the stored head.
    fn advance_head(&mut self) -> Result<(), Error> {
        while !self.is_pruned() && self.end_at(self.head()?.sequence.saturating_add(1))? {}
        Ok(())
    }

    pub(super) fn is_encrypted(&self) -> bool {
        self.head.as_ref().is_some_and(|head| head.origin.encryption.is_some())
    }

    fn is_locked(&self) -> bool {
        self.is_encrypted() && self.key.is_none()
    }

    /// Returns this chain with readable rows, a readable snapshot and a complete head.
    pub(super) fn unlock(&self, keyring: &BackupKeyring) -> Result<Self, Error> {
        let mut chain = self.clone();
        let Some((name, content)) = self.head_file.as_deref() else { return Ok(chain) };
        chain.key = keyring.key(&self.head()?.origin)?;
        let file = ChangeFile::decode(name, content, chain.key.as_deref())?;
        chain.head = Some(if file.header.kind == kind::CHANGES { file.head } else { file.header });
        Ok(chain)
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
        let name = changes_name(&self.name, sequence);
        let content = self.store.read(&name).map_err(|error| self.confine(error))?;
        self.decode_file(sequence, &content.ok_or_else(|| missing(&name))?)
    }

    fn decode_file(&self, sequence: u64, content: &[u8]) -> Result<ChangeFile, Error> {
        let name = changes_name(&self.name, sequence);
        let file = ChangeFile::decode(&name, content, self.key.as_deref())?;
        let header = &file.header;
        if (header.kind, &header.origin.name, header.sequence)
            != (kind::CHANGES, &self.name, sequence)
        {
            return Err(misplaced(&name));
        }
        Ok(file)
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
                    || (sequence == head.sequence && file.head.link != head.link)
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

    /// Unpacks the snapshot into `out`, and checks that it is the one that began this chain.
    pub(super) fn copy_snapshot(
        &self,
        out: &mut dyn Write,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let origin = &self.head()?.origin;
        assert!(!self.is_locked(), "the caller unlocks the chain");
        let mut verifier = Verifier::default();
        self.read_snapshot(true, progress, &mut |chunk| {
            verifier.update(chunk);
            out.write_all(chunk).map_err(Error::io("cannot unpack the snapshot"))
        })?;
        let is_expected = verifier.trailer() == origin.snapshot_digest;
        verifier.finish().map_err(|_| corrupt(&origin.snapshot_name()))?;
        if is_expected { Ok(()) } else { Err(misplaced(&origin.snapshot_name())) }
    }

    /// Checks the snapshot. Without the key, it compares the digest of the encrypted file.
    fn check_snapshot(&self, progress: OnProgress<'_>) -> Result<(), Error> {
        let origin = &self.head()?.origin;
        let encryption = match &origin.encryption {
            Some(encryption) if self.is_locked() => encryption,
            _ => return self.copy_snapshot(&mut io::sink(), progress),
        };
        let mut digest = Sha256::new();
        self.read_snapshot(false, progress, &mut |chunk| {
            digest.update(chunk);
            Ok(())
        })?;
        let is_expected = digest.finalize()[..] == encryption.snapshot_file_digest[..];
        if is_expected { Ok(()) } else { Err(corrupt(&origin.snapshot_name())) }
    }

    /// Passes the stored snapshot to `visit`. With `unpack`, it is decrypted and decompressed.
    fn read_snapshot(
        &self,
        unpack: bool,
        progress: OnProgress<'_>,
        visit: &mut dyn FnMut(&[u8]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let name = self.head()?.origin.snapshot_name();
        let stored = self.store.open(&name).map_err(|error| self.confine(error))?;
        let (stored, _) = stored.ok_or_else(|| missing(&name))?;
        let bytes = Cell::new(0);
        let failure = Cell::new(None);
        let explain = |_| match failure.take() {
            Some(error) => self.confine(Error::io(&name)(error)),
            None => corrupt(&name),
        };
        let mut reader: Box<dyn Read + '_> =
            Box::new(Source { stored, bytes: &bytes, failure: &failure });
        if unpack {
            if let Some(key) = &self.key {
                reader = key.decrypt_snapshot(reader).map_err(explain)?;
            }
            reader = Box::new(zstd::Decoder::new(reader).map_err(Error::io(&name))?);
        }
        let mut buffer = vec![0; 256 << 10];
        while let count @ 1.. = reader.read(&mut buffer).map_err(explain)? {
            visit(&buffer[..count])?;
            progress(bytes.get(), self.bytes());
        }
        Ok(())
    }

    /// Reads every file, up to the first damaged one. In a locked chain, it checks only digests.
    pub(super) fn scan(&self, progress: OnProgress<'_>) -> Result<Extent, Error> {
        let mut intact = None;
        let read = self.check_snapshot(progress).and_then(|()| {
            self.each_file(progress, &mut |file| {
                if !self.is_locked() {
                    file.rows.check().map_err(|_| file.corrupt())?;
                }
                intact = Some(file.head.clone());
                Ok(ControlFlow::Continue(()))
            })
        });
        Ok(match finding(read)? {
            Ok(()) => self.whole(),
            Err(problem) => Extent { intact, problem: Some(problem) },
        })
    }

    /// Like [`Chain::scan`], but trusts the files if all are present and the snapshot can be opened.
    pub(super) fn survey(&self) -> Result<Extent, Error> {
        if self.head.is_none() {
            return Ok(self.whole());
        }
        let listed = self.has_all_files().map_err(|error| self.confine(error));
        match finding(listed)? {
            Ok(true) if self.serves_snapshot()? => Ok(self.whole()),
            Ok(_) => self.scan(&|_, _| {}),
            Err(problem) => Ok(Extent { intact: None, problem: Some(problem) }),
        }
    }

    /// Returns whether the number and the total size of the files are right.
    pub(super) fn has_all_files(&self) -> Result<bool, Error> {
        let last = self.head()?.sequence;
        let mut files = self.store.list(&self.name)?;
        files.retain(|name, _| {
            is_snapshot(name) || changes_number(name).is_some_and(|number| number <= last)
        });
        Ok(files.len() as u64 == last.saturating_add(2)
            && files.values().sum::<u64>() == self.bytes())
    }

    /// Checks that the snapshot is readable. S3 lists an archived object, but does not serve it.
    pub(super) fn serves_snapshot(&self) -> Result<bool, Error> {
        let origin = &self.head()?.origin;
        let size = self.store.probe(&origin.snapshot_name()).map_err(|error| self.confine(error));
        Ok(matches!(finding(size)?, Ok(Some(size)) if size == origin.snapshot_bytes))
    }

    pub(super) fn whole(&self) -> Extent {
        Extent { intact: self.head.clone(), problem: self.end_problem.clone() }
    }
}

/// Counts bytes, and keeps an error of the storage apart from those of the decoders.
struct Source<'a> {
    stored: Box<dyn Read>,
    bytes: &'a Cell<u64>,
    failure: &'a Cell<Option<io::Error>>,
}

impl Read for Source<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.stored.read(buffer).map_err(|error| {
            self.failure.set(Some(error));
            io::ErrorKind::Other
        })?;
        self.bytes.set(self.bytes.get() + count as u64);
        Ok(count)
    }
}
