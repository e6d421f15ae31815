//! Unpacks every file of a tar or zip archive, such as a support bundle.

use std::fs::File;
use std::io::Read;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use super::archive::{extract_tar, extract_zip};
use super::error::{Error, ErrorKind};
use super::extract::{Extractor, relative_path};
use super::format::{Format, peek};
use super::open::MAX_DEPTH;
use super::{InputOptions, Scratch};
use crate::base::diagnostic::Diagnostic;

/// The files of an archive. Dropping it removes them.
#[derive(Debug, Default)]
pub(crate) struct Bundle {
    /// The directory with the files, if there are any.
    pub(crate) root: Option<PathBuf>,
    /// Why the rest of the archive is missing.
    pub(crate) failure: Option<Diagnostic>,
    scratch: Option<Scratch>,
}

impl Bundle {
    /// Unpacks an uncompressed archive that is inside `depth` others.
    ///
    /// This reduces the limits in `options` by what was unpacked, so that nested archives share them.
    pub(crate) fn unpack(
        name: &str,
        input: impl Read,
        depth: usize,
        options: &mut InputOptions,
    ) -> Self {
        let mut bundle = Self::default();
        bundle.failure = bundle.extract(input, depth, options).err().map(|kind| {
            // The usual hint for damage is about snapshots.
            let is_damaged = matches!(kind, ErrorKind::Truncated | ErrorKind::Corrupt(_));
            let error = Error { name: name.to_owned(), kind };
            if is_damaged {
                Diagnostic::new(error).hint("download it again")
            } else {
                error.diagnostic()
            }
        });
        bundle
    }

    fn extract(
        &mut self,
        input: impl Read,
        depth: usize,
        options: &mut InputOptions,
    ) -> Result<(), ErrorKind> {
        if depth >= MAX_DEPTH {
            return Err(ErrorKind::TooDeep(MAX_DEPTH));
        }
        let scratch = Scratch::new(&options.temporary)
            .map_err(|source| ErrorKind::Write { directory: options.temporary.clone(), source })?;
        let scratch = &*self.scratch.insert(scratch);
        let wanted = options.select.take().unwrap_or_default();
        let selection =
            relative_path(&wanted).ok_or_else(|| ErrorKind::NoSuchEntry(wanted.clone()))?;
        let progress = &|_, _| ControlFlow::Continue(());
        let mut extractor = Extractor::new(scratch, 0, &selection, options, progress);
        let result = match peek(input)? {
            // The index of a zip archive is at its end, and the input can be a pipe.
            (Format::Zip, mut input) => {
                let mut copy = Extractor::new(scratch, 1, &selection, options, progress);
                copy.write_file(Path::new("zip"), &mut input)?;
                extract_zip(File::open(copy.root.join("zip"))?, &mut extractor)
            }
            (_, mut input) => extract_tar(&mut input, &mut extractor),
        };
        let Extractor { root, files, bytes, entries, .. } = extractor;
        options.max_bytes -= bytes;
        options.max_entries = options.max_entries.saturating_sub(entries);
        self.root = (!files.is_empty()).then_some(root);
        result?;
        if files.is_empty() && wanted != Path::new("") {
            return Err(ErrorKind::NoSuchEntry(wanted));
        }
        Ok(())
    }
}
