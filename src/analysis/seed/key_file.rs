//! The reader behind `ekctl import` and `ekd --seed`.

use std::fs::File;
use std::io::Read;

use super::form::Form;
use super::{Seed, document};
use crate::analysis::export::{GetOutput, ReadError, ValidatedExport};
use crate::pb::etcdserverpb::PutRequest;

/// The format is detected from this many bytes.
const HEAD_BYTES: u64 = 1 << 20;
/// The size limit of a YAML or JSON document, which is parsed in memory. Other formats have none.
const MAX_DOCUMENT_BYTES: u64 = 1 << 30;

/// When an export must have a matching record count and checksum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verify {
    Always,
    IfHeader,
    Never,
}

/// A completely validated file in which no key appears twice.
pub(crate) enum KeyFile {
    Export(ValidatedExport),
    Get(GetOutput),
    Document(Seed),
}

type Puts<'a> = Box<dyn Iterator<Item = Result<PutRequest, ReadError>> + 'a>;

impl KeyFile {
    /// Reads UTF-8 text. The format is detected once, so a file that fails to parse is never
    /// retried as another format.
    ///
    /// `file`, if given, must hold the same bytes as `input`. An export then needs no temporary
    /// copy.
    pub(crate) fn read(
        input: &mut dyn Read,
        file: Option<File>,
        verify: Verify,
    ) -> Result<Self, ReadError> {
        let mut head = Vec::new();
        input.take(HEAD_BYTES).read_to_end(&mut head)?;
        let head = head.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&head);
        let input = &mut head.chain(input);
        let verify = match Form::detect(&String::from_utf8_lossy(head)) {
            Form::Export => verify != Verify::Never,
            Form::ExportLines => verify == Verify::Always,
            Form::Range => return GetOutput::from_json(input).map(Self::Get),
            Form::Pairs => return GetOutput::from_ndjson(input).map(Self::Get),
            Form::Document if head.contains(&0) => return Err(ReadError::Binary),
            Form::Document => return read_document(input).map(Self::Document),
        };
        Ok(Self::Export(match file {
            Some(file) => ValidatedExport::new(file, verify)?,
            None => ValidatedExport::spool(input, verify)?,
        }))
    }

    /// Lists any reasons to suspect that the file is not an exact copy of the original keys.
    pub(crate) fn doubts(&self) -> Option<String> {
        let Self::Get(GetOutput { doubts, .. }) = self else { return None };
        (!doubts.is_empty()).then(|| doubts.join("; "))
    }

    pub(crate) fn key_count(&self) -> u64 {
        match self {
            Self::Export(keys) | Self::Get(GetOutput { keys, .. }) => keys.key_count(),
            Self::Document(seed) => seed.keys.len() as u64,
        }
    }

    /// Returns the TTL of a lease, if the file has it.
    pub(crate) fn ttl(&self, lease: i64) -> Option<i64> {
        if let Self::Export(export) = self { export.ttl(lease) } else { None }
    }

    /// Returns the keys in file order. The caller must stop at the first error.
    pub(crate) fn puts(&self) -> Result<Puts<'_>, ReadError> {
        Ok(match self {
            Self::Export(keys) | Self::Get(GetOutput { keys, .. }) => Box::new(keys.puts()?),
            Self::Document(seed) => Box::new(seed.keys.iter().map(|(_, put)| Ok(put.clone()))),
        })
    }
}

fn read_document(input: &mut dyn Read) -> Result<Seed, ReadError> {
    let mut bytes = Vec::new();
    if input.take(MAX_DOCUMENT_BYTES + 1).read_to_end(&mut bytes)? as u64 > MAX_DOCUMENT_BYTES {
        return Err(ReadError::Content("a YAML or JSON map is limited to 1 GiB".into()));
    }
    let line_at = |offset| 1 + memchr::memchr_iter(b'\n', &bytes[..offset]).count() as u64;
    let text = str::from_utf8(&bytes)
        .map_err(|error| ReadError::NotUtf8 { line: line_at(error.valid_up_to()) })?;
    // Reject a NUL byte, because the YAML parser would treat it as the end of the file.
    if text.contains('\0') {
        return Err(ReadError::Binary);
    }
    let count = text.trim().strip_prefix(r#"{"count":"#).and_then(|rest| rest.strip_suffix('}'));
    if count.is_some_and(|count| count.parse::<u64>().is_ok()) {
        let reason = "this is the output of `get --count-only`; to store the number, quote it";
        return Err(ReadError::Content(reason.into()));
    }
    let seed = document::parse(text).and_then(|root| Seed::from_document(&root));
    seed.map_err(|error| match error.line {
        Some(line) => ReadError::Invalid { line: line as u64, reason: error.reason },
        None => ReadError::Content(error.reason),
    })
}
