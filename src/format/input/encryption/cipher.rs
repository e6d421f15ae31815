//! The calls to the `age` crate.

#![expect(deprecated, reason = "most age keys are X25519 keys, which the crate discourages")]

use std::io::{self, BufReader, Read, Write};
use std::iter::once;
use std::sync::OnceLock;

use age::armor::ArmoredReader;
use age::secrecy::SecretString;
use age::stream::StreamWriter;
use age::{DecryptError, Decryptor, EncryptError, Encryptor, pq, scrypt, tag, tagpq, x25519};

/// The lowest scrypt work factor. A random 256-bit passphrase needs no stretching.
const WORK_FACTOR: u8 = 1;

pub(super) struct Recipient {
    key: Box<dyn age::Recipient + Send + Sync>,
    /// The canonical text of the key.
    pub(super) name: String,
}

impl Recipient {
    pub(super) fn parse(text: &str) -> Option<Self> {
        fn of(key: impl age::Recipient + ToString + Send + Sync + 'static) -> Recipient {
            Recipient { name: key.to_string(), key: Box::new(key) }
        }
        (text.parse::<x25519::Recipient>().map(of).ok())
            .or_else(|| text.parse::<pq::Recipient>().map(of).ok())
            .or_else(|| text.parse::<tag::Recipient>().map(of).ok())
            .or_else(|| text.parse::<tagpq::Recipient>().map(of).ok())
    }
}

pub(super) struct Identity {
    key: Box<dyn age::Identity + Send + Sync>,
    /// The [`Recipient::name`] of the public key.
    pub(super) recipient: String,
}

impl Identity {
    pub(super) fn parse(text: &str) -> Option<Self> {
        if let Ok(key) = text.parse::<x25519::Identity>() {
            return Some(Self { recipient: key.to_public().to_string(), key: Box::new(key) });
        }
        let key = text.parse::<pq::Identity>().ok()?;
        Some(Self { recipient: key.to_public().to_string(), key: Box::new(key) })
    }
}

/// Encrypts to `W`. The output is incomplete until [`Writer::finish`].
pub(super) struct Writer<W: Write>(StreamWriter<W>);

impl<W: Write> Writer<W> {
    pub(super) fn new(recipients: &[Recipient], out: W) -> io::Result<Self> {
        let keys = recipients.iter().map(|recipient| &*recipient.key as &dyn age::Recipient);
        let encryptor = Encryptor::with_recipients(keys).map_err(|error| match error {
            EncryptError::IncompatibleRecipients { .. } => {
                io::Error::other("post-quantum recipients cannot be mixed with other recipients")
            }
            other => io::Error::other(other),
        })?;
        encryptor.wrap_output(out).map(Self)
    }

    pub(super) fn write(&mut self, data: &[u8]) -> io::Result<()> {
        self.0.write_all(data)
    }

    pub(super) fn finish(self) -> io::Result<()> {
        self.0.finish().map(drop)
    }
}

/// Decrypts a binary or armored file. Returns `None` if no identity matches.
pub(super) fn decrypt<'a>(
    identities: &[Identity],
    source: impl Read + 'a,
) -> io::Result<Option<Box<dyn Read + 'a>>> {
    let keys = identities.iter().map(|identity| &*identity.key as &dyn age::Identity);
    let source = ArmoredReader::new(BufReader::with_capacity(256 << 10, source));
    match Decryptor::new_buffered(source).and_then(|decryptor| decryptor.decrypt(keys)) {
        Ok(reader) => Ok(Some(Box::new(reader))),
        Err(DecryptError::NoMatchingKeys) => Ok(None),
        Err(DecryptError::Io(error)) => Err(error),
        Err(error) => Err(io::Error::new(io::ErrorKind::InvalidData, error.to_string())),
    }
}

/// A random passphrase for many small files. It costs less per file than a key exchange.
pub(crate) struct Passphrase {
    text: String,
    // The crate measures the CPU's speed when it creates either of these.
    recipient: OnceLock<scrypt::Recipient>,
    identity: OnceLock<scrypt::Identity>,
}

impl Passphrase {
    pub(crate) fn new(text: String) -> Self {
        Self { text, recipient: OnceLock::new(), identity: OnceLock::new() }
    }

    pub(crate) fn encrypt(&self, data: &[u8]) -> Vec<u8> {
        let recipient = self.recipient.get_or_init(|| {
            let mut recipient = scrypt::Recipient::new(SecretString::from(self.text.clone()));
            recipient.set_work_factor(WORK_FACTOR);
            recipient
        });
        age::encrypt(recipient, data).expect("a Vec accepts every write")
    }

    /// Returns `None` if `file` was changed, or has another passphrase.
    pub(crate) fn decrypt(&self, file: &[u8]) -> Option<Vec<u8>> {
        let identity = self.identity.get_or_init(|| {
            let mut identity = scrypt::Identity::new(SecretString::from(self.text.clone()));
            identity.set_max_work_factor(WORK_FACTOR);
            identity
        });
        let decryptor = Decryptor::new_buffered(file).ok()?;
        let mut data = Vec::with_capacity(file.len());
        let mut reader = decryptor.decrypt(once(identity as &dyn age::Identity)).ok()?;
        reader.read_to_end(&mut data).ok().map(|_| data)
    }
}
