//! Keeps a parsed value up to date with the files it came from.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::error::Error;
use super::pem::PemFile;

/// A value that is parsed again when its files change.
///
/// Every access reads the files and compares their contents. Comparing timestamps would miss a
/// second write that quickly follows the first. Reading a small file costs far less than a
/// handshake.
#[derive(Debug)]
pub(super) struct Reloading<T> {
    paths: Vec<PathBuf>,
    parse: fn(&[PemFile]) -> Result<T, Error>,
    state: Mutex<State<T>>,
}

#[derive(Debug)]
struct State<T> {
    files: Vec<PemFile>,
    value: Arc<T>,
    /// The last failure that was logged, so that it is not logged on every handshake.
    logged: Option<String>,
}

impl<T> Reloading<T> {
    /// Loads the value. `parse` receives one file per path, in order.
    pub(super) fn new(
        paths: Vec<PathBuf>,
        parse: fn(&[PemFile]) -> Result<T, Error>,
    ) -> Result<Self, Error> {
        let files = read(&paths)?;
        let value = Arc::new(parse(&files)?);
        // If any path is a pipe, never reload. A pipe has no new contents, and its path may vanish.
        let paths = if paths.iter().all(|path| path.is_file()) { paths } else { Vec::new() };
        Ok(Self { paths, parse, state: Mutex::new(State { files, value, logged: None }) })
    }

    /// Returns what the files hold now.
    pub(super) fn current(&self) -> Result<Arc<T>, Error> {
        let mut state = self.lock();
        let files = read(&self.paths)?;
        if let Some(path) = self.paths.first()
            && files != state.files
        {
            state.value = Arc::new((self.parse)(&files)?);
            state.files = files;
            tracing::info!(path = %path.display(), "reloaded TLS file");
        }
        state.logged = None;
        Ok(Arc::clone(&state.value))
    }

    /// Like [`Self::current`], but falls back to the last valid value. A certificate and its key
    /// are replaced one after the other, and clients must be served in between.
    pub(super) fn last_valid(&self) -> Arc<T> {
        self.current().unwrap_or_else(|error| {
            let mut state = self.lock();
            let error = error.to_string();
            if state.logged.as_ref() != Some(&error) {
                tracing::warn!(error, "cannot reload TLS file; the previous version stays in use");
                state.logged = Some(error);
            }
            Arc::clone(&state.value)
        })
    }

    fn lock(&self) -> MutexGuard<'_, State<T>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn read(paths: &[PathBuf]) -> Result<Vec<PemFile>, Error> {
    paths.iter().map(|path| PemFile::read(path)).collect()
}
