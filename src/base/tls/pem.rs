//! Reads certificates and private keys from PEM files.

use std::collections::BTreeMap;
use std::fmt;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::sign::CertifiedKey;
use x509_parser::pem::Pem;
use x509_parser::prelude::{FromDer as _, SubjectPublicKeyInfo};

use super::certificate::parse;
use super::error::Error;
use super::protocol::provider;
use crate::base::text::bounded;

const MAX_FILE_BYTES: u64 = 16 << 20;

/// A device, an inode, and a creation time in case the inode is reused.
type FileId = (u64, u64, Option<SystemTime>);

/// The contents of every pipe read so far. A pipe can be read only once, but each connection reads
/// the TLS files again.
static PIPES: Mutex<BTreeMap<FileId, Vec<u8>>> = Mutex::new(BTreeMap::new());

/// The contents of a file, with its path for error messages.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct PemFile {
    path: PathBuf,
    pub(super) bytes: Vec<u8>,
}

/// Reads all certificates of a PEM file. Fails if there are none.
pub(crate) fn read_certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Error> {
    PemFile::read(path)?.certificates()
}

impl PemFile {
    /// Wraps data that has no file. Errors show `name` in place of a path.
    pub(crate) fn in_memory(name: &str, bytes: &[u8]) -> Self {
        Self { path: name.into(), bytes: bytes.to_vec() }
    }

    /// Reads a file. A pipe, such as `<(command)`, returns its first contents on every call.
    pub(crate) fn read(path: &Path) -> Result<Self, Error> {
        let metadata = path.metadata().map_err(Error::io(path))?;
        if metadata.is_file() {
            return Self::read_uncached(path);
        }
        let id = (metadata.dev(), metadata.ino(), metadata.created().ok());
        let mut pipes = PIPES.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(bytes) = pipes.get(&id) {
            return Ok(Self { path: path.to_owned(), bytes: bytes.clone() });
        }
        let file = Self::read_uncached(path)?;
        pipes.insert(id, file.bytes.clone());
        Ok(file)
    }

    fn read_uncached(path: &Path) -> Result<Self, Error> {
        let bytes = bounded::read_file(path, MAX_FILE_BYTES).map_err(Error::io(path))?;
        Ok(Self { path: path.to_owned(), bytes })
    }

    /// Whether the file has any PEM block.
    pub(crate) fn has_blocks(&self) -> bool {
        self.contains(b"-----BEGIN ")
    }

    pub(super) fn certificates(&self) -> Result<Vec<CertificateDer<'static>>, Error> {
        let blocks = self.blocks("certificate", |label| label == "CERTIFICATE")?;
        Ok(blocks.into_iter().map(CertificateDer::from).collect())
    }

    /// Pairs this file's certificate chain with the private key in `key`.
    pub(crate) fn with_key(&self, key: &Self) -> Result<CertifiedKey, Error> {
        let chain = self.certificates()?;
        let signer = provider()
            .key_provider
            .load_private_key(key.private_key()?)
            .map_err(|_| Error::UnsupportedKey { file: key.path.clone() })?;
        // Compare the keys here, because `CertifiedKey::keys_match` rejects X.509 v1 certificates.
        let leaf = parse(&chain[0]).map_err(|_| self.unusable("the certificate is malformed"))?;
        let matches = signer.public_key().is_some_and(|der| {
            SubjectPublicKeyInfo::from_der(&der).is_ok_and(|(_, own)| {
                own.subject_public_key.data == leaf.public_key().subject_public_key.data
            })
        });
        if !matches {
            return Err(Error::KeyMismatch { cert: self.path.clone(), key: key.path.clone() });
        }
        Ok(CertifiedKey::new(chain, signer))
    }

    /// Parses the first private key. As in Go, the format is detected from the key, not its label.
    fn private_key(&self) -> Result<PrivateKeyDer<'static>, Error> {
        if self.contains(b"BEGIN ENCRYPTED") || self.contains(b"4,ENCRYPTED") {
            return Err(
                self.unusable("the private key is encrypted; decrypt it with `openssl pkey`")
            );
        }
        let mut blocks = self.blocks("private key", |label| label.ends_with("PRIVATE KEY"))?;
        PrivateKeyDer::try_from(blocks.swap_remove(0))
            .map_err(|_| self.unusable("the private key is not in PKCS#1, PKCS#8 or SEC1 format"))
    }

    /// Decodes the blocks whose label is wanted. Fails if there are none.
    pub(super) fn blocks(
        &self,
        what: &'static str,
        wanted: fn(&str) -> bool,
    ) -> Result<Vec<Vec<u8>>, Error> {
        // Trim each line, because editors add byte order marks and copying from YAML adds indents.
        let text = String::from_utf8_lossy(&self.bytes);
        let lines: Vec<_> = text
            .split(['\n', '\r'])
            .map(|line| line.trim_matches(['\u{feff}', ' ', '\t']))
            .collect();
        let mut blocks = Vec::new();
        for block in Pem::iter_from_buffer(lines.join("\n").as_bytes()) {
            let block = block.map_err(|_| self.missing(what))?;
            if wanted(&block.label) {
                blocks.push(block.contents);
            }
        }
        if blocks.is_empty() { Err(self.missing(what)) } else { Ok(blocks) }
    }

    fn contains(&self, text: &[u8]) -> bool {
        self.bytes.windows(text.len()).any(|window| window == text)
    }

    pub(super) fn missing(&self, what: &'static str) -> Error {
        Error::NoPem { file: self.path.clone(), what }
    }

    pub(super) fn unusable(&self, reason: &'static str) -> Error {
        Error::Unusable { file: self.path.clone(), reason }
    }
}

/// Omits the contents, which may be a private key.
impl fmt::Debug for PemFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PemFile").field("path", &self.path).finish_non_exhaustive()
    }
}
