//! Reads recipients and identities, and applies them to streams.
//!
//! No message repeats a line of a key file, because the line may be a secret key.

use std::fmt;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use super::cipher::{self, Identity, Recipient, Writer};
use crate::base::diagnostic::Diagnostic;
use crate::base::sha256::Sha256;
use crate::base::text::{bounded, decode_text};

const SECRET_PREFIX: &str = "AGE-SECRET-KEY-";
const MAX_FILE_BYTES: u64 = 1 << 20;
const RECIPIENT_HINT: &str = "`age-keygen -y KEY_FILE` prints the recipient, which starts with \
                              age1; SSH keys and plugins are not supported";

/// The public keys to encrypt to. If there is none, data stays unencrypted.
#[derive(Clone, Default)]
pub(crate) struct Recipients(Arc<Vec<Recipient>>);

impl Recipients {
    /// Parses arguments that are each a recipient, or a file with one recipient per line.
    pub(crate) fn parse(arguments: &[PathBuf]) -> Result<Self, Diagnostic> {
        let mut all = Vec::new();
        for argument in arguments {
            require_feature()?;
            let text = argument.to_string_lossy();
            if let Some(recipient) = Recipient::parse(text.trim()) {
                all.push(recipient);
            } else if text.contains(SECRET_PREFIX) {
                return Err(Diagnostic::new("expected an age recipient, found a secret key")
                    .hint(RECIPIENT_HINT));
            } else if argument.exists() {
                let keys = read_keys(argument, "recipient", Recipient::parse);
                // Skipping a recipient would lock its owner out.
                let keys = keys.and_then(|keys| keys.into_iter().collect::<Result<Vec<_>, _>>());
                all.extend(keys.map_err(|error| error.hint(RECIPIENT_HINT))?);
            } else {
                return Err(Diagnostic::new(format!(
                    "{text:?} is neither an age recipient nor an existing file"
                ))
                .hint(RECIPIENT_HINT));
            }
        }
        all.sort_by(|a, b| a.name.cmp(&b.name));
        all.dedup_by(|a, b| a.name == b.name);
        let recipients = Self(all.into());
        // age rejects a mix of post-quantum and other recipients.
        recipients.encrypt(io::sink()).map_err(Diagnostic::new)?;
        Ok(recipients)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Identifies the set of recipients without revealing them.
    pub(crate) fn digest(&self) -> Vec<u8> {
        let lines: String = self.0.iter().flat_map(|recipient| [&*recipient.name, "\n"]).collect();
        Sha256::digest(lines).to_vec()
    }

    /// Returns a writer that encrypts to `out`. It writes nothing before it gets data.
    pub(crate) fn encrypt<W: Write>(&self, out: W) -> io::Result<Encrypting<W>> {
        let pending = Pending::default();
        let writer =
            if self.is_empty() { None } else { Some(Writer::new(&self.0, pending.clone())?) };
        Ok(Encrypting { writer, pending, out })
    }
}

/// A writer whose output cannot be decrypted to its end until [`Encrypting::finish`] is called.
pub(crate) struct Encrypting<W> {
    /// `None` if there is no recipient.
    writer: Option<Writer<Pending>>,
    pending: Pending,
    out: W,
}

impl<W: Write> Encrypting<W> {
    pub(crate) fn get_mut(&mut self) -> &mut W {
        &mut self.out
    }

    pub(crate) fn finish(mut self) -> io::Result<W> {
        self.writer.map(Writer::finish).transpose()?;
        self.pending.move_to(&mut self.out)?;
        self.out.flush().map(|()| self.out)
    }
}

impl<W: Write> Write for Encrypting<W> {
    fn write(&mut self, data: &[u8]) -> io::Result<usize> {
        let Some(writer) = &mut self.writer else { return self.out.write(data) };
        writer.write(data)?;
        self.pending.move_to(&mut self.out).map(|()| data.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// Ciphertext that is not yet written. age's writer gives no access to its output.
#[derive(Clone, Default)]
struct Pending(Arc<Mutex<Vec<u8>>>);

impl Pending {
    fn move_to(&self, out: &mut impl Write) -> io::Result<()> {
        let mut bytes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        out.write_all(&bytes).map(|()| bytes.clear())
    }
}

impl Write for Pending {
    fn write(&mut self, data: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).write(data)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Files with secret keys. They are read once, when the first encrypted input needs them.
#[derive(Clone, Default)]
pub(crate) struct Identities {
    files: Vec<PathBuf>,
    keys: Arc<OnceLock<Result<Vec<Identity>, Diagnostic>>>,
}

pub(crate) enum DecryptError {
    /// No identity is usable. The text continues a sentence that starts with the input's name.
    Identity(Diagnostic),
    /// The input is unreadable or damaged.
    Io(io::Error),
}

impl Identities {
    pub(crate) fn new(files: Vec<PathBuf>) -> Self {
        Self { files, keys: Arc::default() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    fn keys(&self) -> Result<&[Identity], Diagnostic> {
        self.keys.get_or_init(|| self.read()).as_deref().map_err(Clone::clone)
    }

    fn read(&self) -> Result<Vec<Identity>, Diagnostic> {
        require_feature()?;
        if self.is_empty() {
            return Err(Diagnostic::new("no identity was given")
                .hint("name the age key file with --identity or ETCDKIT_IDENTITY_FILE"));
        }
        let with_hint = |error: Diagnostic| {
            error.hint(
                "use a file from `age-keygen`; SSH keys, plugins and key files with a passphrase \
                 are not supported",
            )
        };
        let mut all = Vec::new();
        for file in &self.files {
            if file.to_string_lossy().contains(SECRET_PREFIX) {
                return Err("the identity must be the name of a file, not the key itself".into());
            }
            all.extend(read_keys(file, "identity", Identity::parse).map_err(with_hint)?);
        }
        // A key file can also have lines for age's plugins.
        let is_usable = all.iter().any(Result::is_ok);
        all.retain(|line| line.is_ok() || !is_usable);
        all.into_iter().collect::<Result<_, _>>().map_err(with_hint)
    }

    /// Fails unless one of the identities can decrypt what is encrypted to `recipients`.
    pub(crate) fn check_match(&self, recipients: &Recipients) -> Result<(), Diagnostic> {
        let is_listed = |key: &Identity| recipients.0.iter().any(|it| it.name == key.recipient);
        if self.keys()?.iter().any(is_listed) {
            return Ok(());
        }
        Err(Diagnostic::new(format!("no identity in {self:?} matches a recipient"))
            .hint("`age-keygen -y KEY_FILE` prints the recipient of an identity"))
    }

    /// Decrypts an age file. A later read fails if the file was changed or truncated.
    pub(crate) fn decrypt<'a>(
        &self,
        source: impl Read + 'a,
    ) -> Result<Box<dyn Read + 'a>, DecryptError> {
        let locked = |cause: Diagnostic| {
            DecryptError::Identity(cause.map_text(|text| format!("is encrypted, and {text}")))
        };
        let reader = cipher::decrypt(self.keys().map_err(locked)?, source);
        reader.map_err(DecryptError::Io)?.ok_or_else(|| {
            locked(Diagnostic::new(format!("no identity in {self:?} can decrypt it")).hint(
                "give --identity the key that it was encrypted to; a key file can hold several \
                 keys, but plugins and passphrases are not supported",
            ))
        })
    }
}

/// Lists the names of the files.
impl fmt::Debug for Identities {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.files.iter().map(|file| file.to_string_lossy());
        f.write_str(&Vec::from_iter(names).join(", "))
    }
}

fn require_feature() -> Result<(), Diagnostic> {
    if cfg!(feature = "encryption") {
        return Ok(());
    }
    Err(Diagnostic::new("this build does not support encryption")
        .hint("build etcdkit with the feature `encryption`"))
}

/// Parses each line of a key file, except empty lines and `#` comments. The file `-` is stdin.
fn read_keys<K>(
    file: &Path,
    noun: &str,
    parse: fn(&str) -> Option<K>,
) -> Result<Vec<Result<K, Diagnostic>>, Diagnostic> {
    let name = file.display();
    let path = if file == Path::new("-") { Path::new("/dev/stdin") } else { file };
    let bytes = bounded::read_file(path, MAX_FILE_BYTES)
        .map_err(|error| format!("the {noun} file {name} cannot be read: {error}"))?;
    let text = decode_text(&bytes).ok_or_else(|| format!("{name} is not an age {noun} file"))?;
    let mut keys = Vec::new();
    for (number, line) in (1..).zip(text.lines().map(str::trim)) {
        if !line.is_empty() && !line.starts_with('#') {
            let invalid = || format!("line {number} of {name} is not an age {noun}").into();
            keys.push(parse(line).ok_or_else(invalid));
        }
    }
    if keys.is_empty() { Err(format!("{name} has no age {noun}").into()) } else { Ok(keys) }
}
