//! What every `ekutl` command receives: global settings, input handling and output.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

use crate::cmd::offline::InputReader;
use crate::cmd::output::{Encoding, OutputOptions, Show};
use crate::cmd::parser;
use crate::cmd::{Error, Mode, Output, formats};
use crate::format::data_dir::DataDir;
use crate::inspect;

pub(super) struct UtlContext {
    pub(super) mode: Mode,
    /// Commands read this through [`UtlContext::output`], which checks it.
    pub(super) write_out: String,
    pub(super) inherited: parser::Inherited,
    pub(super) reader: InputReader,
    /// How long a command that writes waits for the database lock. Zero waits forever.
    pub(super) wait: Duration,
    /// The flags that appeared on the command line.
    pub(super) given: Vec<parser::Given>,
    pub(super) out: Output,
}

impl AsRef<InputReader> for UtlContext {
    fn as_ref(&self) -> &InputReader {
        &self.reader
    }
}

impl UtlContext {
    /// Returns the data directory that a command will modify.
    pub(super) fn data_dir(&self, path: &Path) -> Result<DataDir, Error> {
        match self.mode {
            // etcdutl cleans the path as Go does, and does not check it.
            Mode::Compat => {
                let path = inspect::clean(path);
                Ok(DataDir::at(path.strip_prefix(".").unwrap_or(&path)))
            }
            Mode::Native if path.as_os_str().is_empty() => Err(Error::usage("--data-dir is empty")),
            Mode::Native => Ok(inspect::expect_data_dir(path)?),
        }
    }

    /// Returns the format that `--write-out` names.
    pub(super) fn output(&self) -> Result<OutputOptions, Error> {
        let format = formats::parse(&self.write_out, self.mode, &self.inherited)?;
        Ok(OutputOptions { mode: self.mode, ..OutputOptions::of(format) })
    }

    /// Prints a report. The caller must have replaced its temporary paths with the inputs' names.
    pub(super) fn show<T: Show>(
        &mut self,
        output: &OutputOptions,
        answer: &T,
    ) -> Result<(), Error> {
        match output.encoding() {
            Encoding::Etcd => output.show(answer, &mut self.out)?,
            Encoding::Plain => {
                output.write_document(&mut self.out, |out| answer.json(output, out))?
            }
        }
        Ok(())
    }

    /// Prints a line on stderr.
    pub(super) fn note(&self, message: impl Display) {
        self.reader.note(message);
    }

    pub(super) fn warn(&self, text: impl Display) {
        self.reader.warn(text);
    }
}
