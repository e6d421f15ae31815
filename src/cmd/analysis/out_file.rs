//! The file that `--out` names.

use std::fs::File;
use std::io::{self, BufWriter, Read, Write};
use std::path::{Path, PathBuf};

use crate::base::diagnostic::Diagnostic;
use crate::maintain::AtomicFile;

/// A file with mode 0600 that appears under its name only when it is complete.
///
/// Until then it has no name, so an interrupted command leaves nothing behind.
#[derive(Debug)]
pub(crate) struct OutFile {
    path: PathBuf,
    file: BufWriter<AtomicFile>,
}

impl OutFile {
    /// An existing file must be empty or start with `signature`, which marks earlier output of
    /// the same command. It may be compressed. A mistyped path therefore cannot destroy a database.
    pub(crate) fn create(path: &Path, signature: &str) -> Result<Self, Diagnostic> {
        reject_age_name(path)?;
        if path.exists() && !is_replaceable(path, signature) {
            return Err(Diagnostic::new(format!(
                "{} exists and was not written by this command",
                path.display()
            ))
            .hint("give --out another path"));
        }
        let file = AtomicFile::create(path).map_err(|error| describe(path, &error))?;
        Ok(Self { path: path.to_owned(), file: BufWriter::with_capacity(1 << 16, file) })
    }

    pub(crate) fn writer(&mut self) -> &mut dyn Write {
        &mut self.file
    }

    /// Returns the message for a failed write.
    pub(crate) fn describe(&self, error: &io::Error) -> String {
        describe(&self.path, error)
    }

    /// Syncs the file and gives it its name.
    pub(crate) fn commit(self) -> Result<(), String> {
        let Self { path, file } = self;
        let commit = || file.into_inner()?.commit();
        commit().map_err(|error| describe(&path, &error))
    }
}

/// Fails if `path` ends in `.age`. A command calls it before it writes unencrypted data there.
pub(crate) fn reject_age_name(path: &Path) -> Result<(), Diagnostic> {
    if !path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("age")) {
        return Ok(());
    }
    let name = path.display();
    Err(Diagnostic::new(format_args!("{name} ends in .age, but would not be encrypted")))
}

fn describe(path: &Path, error: &io::Error) -> String {
    // Remove the temporary name, which tempfile appends to its errors.
    let error = error.to_string();
    let reason = error.split(" at path ").next().unwrap_or_default();
    format!("cannot write {}: {reason}", path.display())
}

fn is_replaceable(path: &Path, signature: &str) -> bool {
    let is_signed = |reader: &mut dyn Read| {
        let mut start = vec![0; signature.len()];
        reader.read_exact(&mut start).is_ok() && start == signature.as_bytes()
    };
    let Ok(metadata) = path.symlink_metadata() else { return false };
    metadata.is_file()
        && (metadata.len() == 0
            || File::open(path).is_ok_and(|mut file| is_signed(&mut file))
            || File::open(path)
                .is_ok_and(|file| is_signed(&mut flate2::read::GzDecoder::new(file)))
            || File::open(path).and_then(zstd::Decoder::new).is_ok_and(|mut it| is_signed(&mut it)))
}
