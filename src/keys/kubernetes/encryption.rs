//! Decrypts values with the keys of an API server's `EncryptionConfiguration`.
//!
//! ```text
//! k8s:enc:aescbc:v1:NAME:      IV (16)      ciphertext with PKCS#7 padding
//! k8s:enc:aesgcm:v1:NAME:      nonce (12)   ciphertext   tag (16)    authenticates the etcd key
//! k8s:enc:secretbox:v1:NAME:   nonce (24)   tag (16)     ciphertext
//! ```

use std::fmt;
use std::path::Path;
use std::sync::LazyLock;

use aws_lc_rs::{aead, cipher};
use base64::Engine as _;
use base64::engine::general_purpose::{GeneralPurpose, PAD};
use crypto_secretbox::aead::Aead;
use crypto_secretbox::{KeyInit, XSalsa20Poly1305};
use regex::bytes::Regex;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use super::DecodeError;
use super::raw::RawFields;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::{bounded, decode_text};

pub(super) const MAGIC: &[u8] = b"k8s:enc:";

/// What can follow [`MAGIC`].
const HEADERS: [&[u8]; 5] =
    [b"aescbc:v1:", b"aesgcm:v1:", b"secretbox:v1:", b"kms:v1:", b"kms:v2:"];

const MAX_CONFIG_BYTES: u64 = 1 << 20;

/// Go ignores the spare bits of the last digit.
const BASE64: GeneralPurpose =
    GeneralPurpose::new(&base64::alphabet::STANDARD, PAD.with_decode_allow_trailing_bits(true));

/// The key that an encrypted value names in its header. Unprintable bytes are escaped.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct KeyName {
    provider: String,
    name: String,
    /// The ID of the key in the key service. Only KMS v2 records it.
    #[serde(skip_serializing_if = "Option::is_none")]
    key_id: Option<String>,
}

impl KeyName {
    /// Returns whether only the cluster's key service has the key.
    pub(crate) fn is_kms(&self) -> bool {
        self.provider == "kms"
    }
}

impl fmt::Display for KeyName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.provider, self.name)?;
        self.key_id.iter().try_for_each(|id| write!(f, ":{id}"))
    }
}

/// An unusable encryption configuration. The message never quotes a secret.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct EncryptionConfigError(Diagnostic);

impl EncryptionConfigError {
    fn new(path: &Path, reason: &str) -> Self {
        let text = format!("cannot load the encryption configuration {}: {reason}", path.display());
        Self(
            Diagnostic::new(text)
                .hint("use the file that kube-apiserver's --encryption-provider-config names"),
        )
    }
}

#[derive(Deserialize)]
struct Config {
    resources: Vec<ResourceConfig>,
}

#[derive(Deserialize)]
struct ResourceConfig {
    #[serde(default)]
    resources: Vec<String>,
    providers: Vec<ProviderConfig>,
}

#[derive(Deserialize)]
struct ProviderConfig {
    aescbc: Option<KeyList>,
    aesgcm: Option<KeyList>,
    secretbox: Option<KeyList>,
    identity: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct KeyList {
    keys: Vec<KeyConfig>,
}

#[derive(Deserialize)]
struct KeyConfig {
    name: String,
    secret: String,
}

type Decrypt = fn(secret: &[u8], etcd_key: &[u8], payload: &[u8]) -> Option<Vec<u8>>;

struct Key {
    /// `PROVIDER:v1:NAME:`
    prefix: String,
    secret: Vec<u8>,
    decrypt: Decrypt,
}

impl Key {
    /// Decrypts the bytes that follow [`MAGIC`], if they name this key.
    fn open(&self, etcd_key: &[u8], value: &[u8]) -> Option<Vec<u8>> {
        (self.decrypt)(&self.secret, etcd_key, value.strip_prefix(self.prefix.as_bytes())?)
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.prefix)
    }
}

/// One item of a configuration's `resources`.
#[derive(Debug)]
struct Entry {
    /// Names such as `secrets`, `jobs.batch` and `*.batch`.
    resources: Vec<String>,
    keys: Vec<Key>,
    /// Whether the `identity` provider is listed, which reads unencrypted values.
    has_identity: bool,
}

impl Entry {
    fn new(config: ResourceConfig) -> Result<Self, String> {
        let has_identity = config.providers.iter().any(|entry| entry.identity.is_some());
        let mut keys = Vec::new();
        for entry in config.providers {
            let providers: [(_, _, &[usize], Decrypt); 3] = [
                ("aescbc", entry.aescbc, &[16, 24, 32], aescbc),
                ("aesgcm", entry.aesgcm, &[16, 24, 32], aesgcm),
                ("secretbox", entry.secretbox, &[32], secretbox),
            ];
            for (provider, list, lengths, decrypt) in providers {
                for KeyConfig { name, secret } in list.into_iter().flat_map(|list| list.keys) {
                    let secret = BASE64
                        .decode(secret.replace(['\r', '\n'], ""))
                        .map_err(|_| format!("{provider} key {name:?} is not valid base64"))?;
                    if !lengths.contains(&secret.len()) {
                        return Err(format!(
                            "{provider} key {name:?} has {} bytes, expected one of {lengths:?}",
                            secret.len()
                        ));
                    }
                    keys.push(Key { prefix: format!("{provider}:v1:{name}:"), secret, decrypt });
                }
            }
        }
        Ok(Self { resources: config.resources, keys, has_identity })
    }
}

/// The local keys of an encryption configuration.
#[derive(Debug, Default)]
pub(crate) struct EncryptionKeyring(Vec<Entry>);

impl EncryptionKeyring {
    /// Reads a configuration in YAML or JSON.
    pub(crate) fn load(path: &Path) -> Result<Self, EncryptionConfigError> {
        let keyring = match bounded::read_file(path, MAX_CONFIG_BYTES) {
            Ok(bytes) => decode_text(&bytes)
                .ok_or_else(|| "it is not UTF-8 or UTF-16 text".to_owned())
                .and_then(|text| Self::parse(&text)),
            Err(error) => Err(error.to_string()),
        };
        keyring.map_err(|reason| EncryptionConfigError::new(path, &reason))
    }

    pub(super) fn parse(text: &str) -> Result<Self, String> {
        // The parser's own message quotes the surrounding lines, which hold secrets.
        let documents: Vec<Option<Config>> =
            serde_saphyr::from_str_multiple(text).map_err(|error| {
                let line = error.location().map_or(1, |location| location.line());
                format!("it is not a valid EncryptionConfiguration (line {line})")
            })?;
        if documents.iter().all(Option::is_none) {
            return Err("it is empty".to_owned());
        }
        let resources = documents.into_iter().flatten().flat_map(|config| config.resources);
        resources.map(Entry::new).collect::<Result<_, _>>().map(Self)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn keys(&self) -> impl Iterator<Item = &Key> {
        self.0.iter().flat_map(|entry| &entry.keys)
    }

    /// Returns whether an API server with this configuration can read a value of a resource.
    ///
    /// It uses only the entries with the most specific name for that resource. The core group is
    /// an empty string. `is_object` must reject the output of a wrong key.
    pub(super) fn reads(
        &self,
        [resource, group]: [&str; 2],
        etcd_key: &[u8],
        value: &[u8],
        is_object: impl Fn(&[u8]) -> bool,
    ) -> bool {
        let named = |wanted: (&str, &str)| -> Vec<_> {
            let matches = |name: &String| name.split_once('.').unwrap_or((name, "")) == wanted;
            self.0.iter().filter(|entry| entry.resources.iter().any(matches)).collect()
        };
        let candidates = [(resource, group), ("*", group), ("*", "*")].map(named);
        let entries = candidates.into_iter().find(|found| !found.is_empty()).unwrap_or_default();
        match value.strip_prefix(MAGIC) {
            Some(value) => entries
                .iter()
                .flat_map(|entry| &entry.keys)
                .any(|key| key.open(etcd_key, value).is_some_and(|plain| is_object(&plain))),
            None => entries.is_empty() || entries.iter().any(|entry| entry.has_identity),
        }
    }

    /// Decrypts the bytes that follow [`MAGIC`], and returns the first result of `parse`.
    ///
    /// Key names are unique only within one resource, so every key with the right name is tried.
    /// CBC has no tag, so `parse` must reject the output of a wrong key.
    pub(super) fn decrypt<T>(
        &self,
        etcd_key: &[u8],
        value: &[u8],
        mut parse: impl FnMut(&[u8]) -> Option<T>,
    ) -> Result<T, DecodeError> {
        if let Some(parsed) = self.keys().find_map(|key| parse(&key.open(etcd_key, value)?)) {
            return Ok(parsed);
        }
        if !HEADERS.iter().any(|header| value.starts_with(header)) {
            return Err(DecodeError::Header);
        }
        let KeyName { provider, name, .. } = self.key_name(value);
        if provider == "kms" {
            return Err(DecodeError::Kms { name });
        }
        let was_tried = self.keys().any(|key| value.starts_with(key.prefix.as_bytes()));
        if was_tried {
            return Err(DecodeError::WrongKey { provider, name });
        }
        Err(DecodeError::MissingKey { provider, name })
    }

    /// Reads the header that follows [`MAGIC`].
    pub(super) fn key_name(&self, value: &[u8]) -> KeyName {
        let mut parts = value.splitn(3, |byte| *byte == b':');
        let [provider, version, rest] = std::array::from_fn(|_| parts.next().unwrap_or_default());
        let known = self.keys().filter(|key| value.starts_with(key.prefix.as_bytes()));
        let length = match known.map(|key| key.prefix.len()).max() {
            Some(prefix) => prefix - (value.len() - rest.len()) - 1,
            None => name_length(provider, rest),
        };
        let text = |bytes: &[u8]| bytes.get(..256).unwrap_or(bytes).escape_ascii().to_string();
        let is_kms_v2 = provider == b"kms" && version == b"v2";
        let payload = if is_kms_v2 { rest.get(length + 1..) } else { None };
        let key_id = payload.and_then(|payload| RawFields::parse(payload).ok()?.bytes(2).ok());
        KeyName {
            provider: text(provider),
            name: text(rest.get(..length).unwrap_or(rest)),
            key_id: key_id.map(text),
        }
    }
}

/// Finds the colon that ends a key's name. The name and the random bytes after it may both
/// contain colons.
fn name_length(provider: &[u8], rest: &[u8]) -> usize {
    // k3s and RKE2 name a rotated key after the time.
    static TIMESTAMPED: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"(?-u)^[^:]*T\d\d:\d\d:\d\d(Z|[+-]\d\d:\d\d):").expect("the pattern is valid")
    });
    if let Some(name) = TIMESTAMPED.find(rest) {
        return name.end() - 1;
    }
    let printable = rest.iter().take_while(|byte| (b' '..=b'~').contains(byte)).count();
    let whole_blocks = |colon: &usize| (rest.len() - colon - 1).is_multiple_of(16);
    memchr::memchr_iter(b':', rest)
        .take_while(|colon| *colon < printable)
        .find(|colon| provider == b"aescbc" && whole_blocks(colon))
        .or_else(|| memchr::memchr(b':', rest))
        .unwrap_or(printable)
}

fn aescbc(secret: &[u8], _etcd_key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let algorithm = match secret.len() {
        16 => &cipher::AES_128,
        24 => &cipher::AES_192,
        _ => &cipher::AES_256,
    };
    let (iv, ciphertext) = payload.split_first_chunk::<16>()?;
    if ciphertext.is_empty() || !ciphertext.len().is_multiple_of(16) {
        return None;
    }
    let key = cipher::UnboundCipherKey::new(algorithm, secret).ok()?;
    let key = cipher::PaddedBlockDecryptingKey::cbc_pkcs7(key).ok()?;
    let context = cipher::DecryptionContext::Iv128(iv.into());
    Some(key.decrypt(&mut ciphertext.to_vec(), context).ok()?.to_vec())
}

fn aesgcm(secret: &[u8], etcd_key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let algorithm = match secret.len() {
        16 => &aead::AES_128_GCM,
        24 => &aead::AES_192_GCM,
        _ => &aead::AES_256_GCM,
    };
    let (nonce, ciphertext) = payload.split_first_chunk::<12>()?;
    let key = aead::LessSafeKey::new(aead::UnboundKey::new(algorithm, secret).ok()?);
    let nonce = aead::Nonce::assume_unique_for_key(*nonce);
    let aad = aead::Aad::from(etcd_key);
    Some(key.open_in_place(nonce, aad, &mut ciphertext.to_vec()).ok()?.to_vec())
}

fn secretbox(secret: &[u8], _etcd_key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let (nonce, ciphertext) = payload.split_first_chunk::<24>()?;
    XSalsa20Poly1305::new_from_slice(secret).ok()?.decrypt(&(*nonce).into(), ciphertext).ok()
}

impl From<EncryptionConfigError> for Diagnostic {
    fn from(error: EncryptionConfigError) -> Self {
        error.0
    }
}
