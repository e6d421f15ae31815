//! Encrypts and decrypts the files of a chain. The recorder sees only decrypted headers and rows.
//!
//! ```text
//!  recipients -> the snapshot
//!  recipients -> a random passphrase, in each header -> the body of each change file and head
//! ```
//!
//! Each arrow is an age file. Headers stay readable, so that `list` and `prune` need no identity.
//! The body has the header's checksums of data, because a checksum can reveal a short value.

use std::io::{self, Read, Write};
use std::mem::take;
use std::sync::{Arc, Mutex, PoisonError};

use prost::Message;

use super::Error;
use super::format::{self, Encryption, Frame, Hash, Header, Origin, corrupt, snapshot_name};
use super::rows::Rows;
use super::storage::BackupStore;
use crate::base::diagnostic::Diagnostic;
use crate::base::sha256::Sha256;
use crate::format::input::encryption::{
    DecryptError, Encrypting, Identities, Passphrase, Recipients,
};

/// A standby meets a new passphrase each time the active recorder restarts.
const MAX_CACHED_KEYS: usize = 4;

/// The decrypted body of a file.
#[derive(Message)]
struct Body {
    /// Binds the readable header to the body.
    #[prost(bytes, tag = "1")]
    header_digest: Vec<u8>,
    #[prost(bytes, tag = "2")]
    rows: Vec<u8>,
    #[prost(bytes, tag = "3")]
    snapshot_digest: Vec<u8>,
    #[prost(bytes, tag = "4")]
    auth: Vec<u8>,
    #[prost(message, optional, tag = "5")]
    hash: Option<Hash>,
    #[prost(uint32, tag = "6")]
    rows_crc: u32,
}

/// The keys of one process.
#[derive(Default)]
pub(crate) struct BackupKeyring {
    identities: Identities,
    recipients: Recipients,
    /// The encrypted passphrase of the chains that this process begins.
    passphrase_file: Vec<u8>,
    /// The recently used keys, oldest first, each with its encrypted passphrase.
    cache: Mutex<Vec<(Vec<u8>, Arc<ChainKey>)>>,
}

/// Decrypts the files of one chain.
pub(super) struct ChainKey {
    identities: Identities,
    passphrase: Passphrase,
}

impl BackupKeyring {
    pub(crate) fn for_reading(identities: Identities) -> Self {
        Self { identities, ..Self::default() }
    }

    /// Fails unless the recorder could read what it writes. Without recipients, it does not encrypt.
    pub(crate) fn for_writing(
        identities: Identities,
        recipients: Recipients,
    ) -> Result<Self, Error> {
        if recipients.is_empty() {
            return Ok(Self::default());
        }
        identities.check_match(&recipients).map_err(|cause| {
            let explain = |text: &str| format!("the recorder must read its own files, but {text}");
            Error::Identity(cause.map_text(explain))
        })?;
        let passphrase_file =
            new_passphrase_file(&recipients).map_err(Error::io("cannot create a key"))?;
        Ok(Self { identities, recipients, passphrase_file, cache: Mutex::default() })
    }

    pub(super) fn has_identity(&self) -> bool {
        !self.identities.is_empty()
    }

    pub(super) fn encrypts(&self) -> bool {
        !self.recipients.is_empty()
    }

    /// Returns whether the chain has exactly this process's recipients, which may be none.
    pub(super) fn has_recipients_of(&self, origin: &Origin) -> bool {
        match &origin.encryption {
            Some(encryption) => encryption.recipients_digest == self.recipients.digest(),
            None => !self.encrypts(),
        }
    }

    /// Fails if this process would add plaintext to an encrypted location.
    pub(super) fn check_writable(&self, is_encrypted: bool) -> Result<(), Error> {
        if self.encrypts() || !is_encrypted {
            return Ok(());
        }
        Err(Error::invalid(
            Diagnostic::new("the backup is encrypted, so the recorder needs --encrypt-to")
                .hint("add --encrypt-to and --identity, or use another location"),
        ))
    }

    /// Returns `None` if the chain is not encrypted.
    pub(super) fn key(&self, origin: &Origin) -> Result<Option<Arc<ChainKey>>, Error> {
        let Some(Encryption { passphrase_file, .. }) = &origin.encryption else { return Ok(None) };
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, key)) = cache.iter().find(|(file, _)| file == passphrase_file) {
            return Ok(Some(key.clone()));
        }
        let damaged = || corrupt(&format!("the key of {}", origin.name));
        let mut text = String::new();
        match self.identities.decrypt(&passphrase_file[..]) {
            Ok(mut reader) => reader.read_to_string(&mut text).map_err(|_| damaged())?,
            Err(DecryptError::Io(_)) => return Err(damaged()),
            Err(DecryptError::Identity(cause)) => {
                let name = |text: &str| format!("{} {text}", origin.name);
                return Err(Error::Identity(cause.map_text(name)));
            }
        };
        let passphrase = Passphrase::new(text);
        let key = Arc::new(ChainKey { identities: self.identities.clone(), passphrase });
        if cache.len() == MAX_CACHED_KEYS {
            cache.remove(0);
        }
        cache.push((passphrase_file.clone(), key.clone()));
        Ok(Some(key))
    }

    /// Returns the content of a change file or a head. It is encrypted if its chain is.
    pub(super) fn encode(&self, header: &Header, rows: &[u8]) -> Result<Vec<u8>, Error> {
        let Some(key) = self.key(&header.origin)? else { return Ok(header.to_file(rows)) };
        let mut public = header.clone();
        let body = Body {
            header_digest: Vec::new(),
            rows: format::compress(rows),
            snapshot_digest: take(&mut public.origin.snapshot_digest),
            auth: take(&mut public.origin.auth),
            hash: take(&mut public.state.hash),
            rows_crc: take(&mut public.state.rows_crc),
        };
        Ok(public.to_file_with(|encoded| {
            let body = Body { header_digest: Sha256::digest(encoded).to_vec(), ..body };
            key.passphrase.encrypt(&body.encode_to_vec())
        }))
    }

    /// Compresses and stores a snapshot. Returns its stored size, and how `chain` is encrypted.
    pub(super) fn write_snapshot(
        &self,
        store: &dyn BackupStore,
        chain: &str,
        snapshot: impl Read,
    ) -> Result<(u64, Option<Encryption>), Error> {
        let name = snapshot_name(chain, self.encrypts());
        let encoder = zstd::stream::read::Encoder::new(snapshot, zstd::DEFAULT_COMPRESSION_LEVEL);
        let mut source = encoder.map_err(Error::io(&name))?;
        if !self.encrypts() {
            return Ok((store.write(&name, &mut source)?, None));
        }
        let writer = Some(self.recipients.encrypt(Vec::new()).map_err(Error::io(&name))?);
        let mut encrypted =
            Encrypted { source, writer, ready: io::Cursor::default(), digest: Sha256::new() };
        let size = store.write(&name, &mut encrypted)?;
        let encryption = Encryption {
            recipients_digest: self.recipients.digest(),
            passphrase_file: self.passphrase_file.clone(),
            snapshot_file_digest: encrypted.digest.finalize().to_vec(),
        };
        Ok((size, Some(encryption)))
    }
}

fn new_passphrase_file(recipients: &Recipients) -> io::Result<Vec<u8>> {
    let mut random = [0; 32];
    aws_lc_rs::rand::fill(&mut random).map_err(|_| io::Error::other("no random numbers"))?;
    let mut file = recipients.encrypt(Vec::new())?;
    file.write_all(hex::encode(random).as_bytes())?;
    file.finish()
}

impl ChainKey {
    /// Like [`format::decode`], but with the secret fields and the rows.
    pub(super) fn decode(&self, name: &str, file: &[u8]) -> Result<(Header, Rows), Error> {
        let Frame { mut header, encoded_header, body } = format::split(name, file)?;
        let body = self.passphrase.decrypt(body).and_then(|body| Body::decode(&body[..]).ok());
        let body = body.filter(|body| body.header_digest[..] == Sha256::digest(encoded_header)[..]);
        let Body { rows, snapshot_digest, auth, hash, rows_crc, .. } =
            body.ok_or_else(|| corrupt(name))?;
        header.origin = Origin { snapshot_digest, auth, ..header.origin };
        (header.state.hash, header.state.rows_crc) = (hash, rows_crc);
        format::with_rows(header, rows).ok_or_else(|| corrupt(name))
    }

    pub(super) fn decrypt_snapshot<'a>(
        &self,
        stored: impl Read + 'a,
    ) -> io::Result<Box<dyn Read + 'a>> {
        self.identities.decrypt(stored).map_err(|error| match error {
            DecryptError::Io(error) => error,
            // The passphrase has the same recipients, so the file is damaged.
            DecryptError::Identity(_) => io::ErrorKind::InvalidData.into(),
        })
    }
}

/// Encrypts `source` while it is read, and hashes the result.
struct Encrypted<R> {
    source: R,
    /// `None` after the end of `source`.
    writer: Option<Encrypting<Vec<u8>>>,
    ready: io::Cursor<Vec<u8>>,
    digest: Sha256,
}

impl<R: Read> Read for Encrypted<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.ready.position() == self.ready.get_ref().len() as u64
            && let Some(writer) = &mut self.writer
        {
            let next = match io::copy(&mut self.source.by_ref().take(256 << 10), writer)? {
                0 => self.writer.take().map(Encrypting::finish).transpose()?.unwrap_or_default(),
                _ => take(writer.get_mut()),
            };
            self.digest.update(&next);
            self.ready = io::Cursor::new(next);
        }
        self.ready.read(buffer)
    }
}
