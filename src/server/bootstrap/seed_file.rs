//! Reads a seed file into memory.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use crate::base::text::yaml::{self, HEAD_BYTES};
use crate::base::text::{bounded, is_utf16};
use crate::format::input::{decode_text, decompress};
use crate::keys::key_file::seed::{Error, Password, PasswordReader, Seed, VariableLookup};

const MAX_BYTES: u64 = 1 << 30;

/// Returns the seed for a new store, or `None` if there is no `file` and `enable_auth` is false.
///
/// Every password of the result is in memory. `environment` serves `password-env`.
pub(crate) fn read_seed(
    file: Option<&Path>,
    enable_auth: bool,
    environment: Option<VariableLookup>,
) -> Result<Option<Seed>, String> {
    let read = |file| read_file(file, environment).map_err(|error| error.in_file(file));
    let mut seed = file.map(read).transpose()?;
    if enable_auth {
        let seed = seed.get_or_insert_default();
        seed.auth = true;
        // The caller is promised a login, so even a root without a password gets a generated one.
        for root in seed.users.iter_mut().filter(|user| user.name == crate::store::auth::ROOT) {
            if matches!(root.password, Password::Disabled) {
                root.password = Password::Unspecified;
            }
        }
    }
    Ok(seed)
}

/// Reads the whole file, or only its start if that is not text.
fn read_bytes(path: &Path) -> Result<Vec<u8>, Error> {
    let unreadable = |error: io::Error| Error::new(None, error);
    let mut input = File::open(path).and_then(decompress).map_err(unreadable)?;
    let mut head = Vec::new();
    input.by_ref().take(HEAD_BYTES).read_to_end(&mut head).map_err(unreadable)?;
    if head.contains(&0) && !is_utf16(&head) {
        return Ok(head);
    }
    if head.len() as u64 == HEAD_BYTES {
        yaml::check_head(&head)?;
    }
    bounded::read(head.chain(input), MAX_BYTES).map_err(unreadable)
}

fn read_file(path: &Path, environment: Option<VariableLookup>) -> Result<Seed, Error> {
    if path.is_dir() {
        let reason = "a seed must be a file; use `ekd --from` for a data directory or a backup";
        return Err(Error::new(None, reason));
    }
    let bytes = read_bytes(path)?;
    // Also reject NUL bytes, because a small database file can be valid UTF-8.
    let Some(text) = decode_text(&bytes).filter(|text| !text.contains('\0')) else {
        let is_binary = |line: &[u8]| line.contains(&0) || str::from_utf8(line).is_err();
        let line = bytes.split(|byte| *byte == b'\n').position(is_binary).map(|at| at + 1);
        let reason = "invalid text; save the file as UTF-8, or use `ekd --from` for a backup";
        return Err(Error::new(line, reason));
    };
    drop(bytes);
    let mut seed = Seed::parse(&text)?;
    let passwords = PasswordReader::new(path, environment);
    for user in &mut seed.users {
        let password = passwords.read(user)?;
        if let Some(Err((_, warning))) = password.as_ref().map(|text| user.check_password(text)) {
            tracing::warn!(problem = warning.in_file(path), "check a password of the seed");
        }
        user.password = password.map_or(Password::Disabled, Password::Text);
    }
    if let Some(warning) = &seed.warning {
        tracing::warn!(error = warning.in_file(path), "reading the seed as YAML");
    }
    Ok(seed)
}
