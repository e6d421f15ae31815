//! The reader behind `ekctl import` and `ekd --seed`.

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;

use super::form::Form;
use super::json::skip_comments;
use super::reader::EMPTY_FILE;
use super::{Seed, check_json};
use crate::base::text::yaml::{self, DocumentPurpose, HEAD_BYTES};
use crate::base::text::{bounded, to_utf8};
use crate::keys::key_file::export::{ExportPairs, GetOutput, ReadError, ValidatedExport};
use crate::pb::etcdserverpb::PutRequest;
use crate::pb::mvccpb::KeyValue;

/// A database, a WAL segment or an archive has a NUL byte within this many bytes.
const TEXT_PROBE_BYTES: u64 = 8 << 10;
/// The size limit of a YAML or JSON document, which is parsed in memory. Other formats have none.
const MAX_DOCUMENT_BYTES: u64 = 1 << 30;
const MAX_ACCESS_BYTES: u64 = 16 << 20;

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

impl KeyFile {
    /// Returns whether `path` is a file that starts with text.
    pub(crate) fn is_text(path: &Path) -> bool {
        let mut head = Vec::new();
        let mut read = || File::open(path)?.take(TEXT_PROBE_BYTES).read_to_end(&mut head);
        if !path.is_file() || !matches!(read(), io::Result::Ok(1..)) {
            return false;
        }
        let is_utf8 = match str::from_utf8(&head) {
            Ok(_) => true,
            // Accept an incomplete last character, because the probe may end inside one.
            Err(error) => error.error_len().is_none(),
        };
        crate::base::text::is_utf16(&head) || (is_utf8 && !head.contains(&0))
    }

    /// Reads a file that is not compressed.
    pub(crate) fn open(mut file: File, verify: Verify) -> Result<Self, ReadError> {
        if Self::starts_with_json(&file) {
            return Self::read(&mut file.try_clone()?, Some(file), verify);
        }
        Self::read(&mut to_utf8(Box::new(&mut file))?, None, verify)
    }

    /// Returns whether `file` is seekable and starts with `{`, as an export does.
    pub(crate) fn starts_with_json(file: &File) -> bool {
        let mut first = [0];
        file.read_exact_at(&mut first, 0).is_ok() && first == *b"{"
    }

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
        Self::read_with(input, file, verify, DocumentPurpose::Keys)
    }

    /// Reads a file of users and roles, which has lower limits than a file of keys.
    pub(crate) fn read_access(input: impl Read) -> Result<Self, ReadError> {
        let bytes = bounded::read(input, MAX_ACCESS_BYTES)?;
        let mut text = to_utf8(Box::new(io::Cursor::new(bytes)))?;
        Self::read_with(&mut text, None, Verify::Never, DocumentPurpose::Access)
    }

    /// Like [`KeyFile::read`]. For a seed, a map that is invalid JSON is read as YAML.
    pub(super) fn read_with(
        input: &mut dyn Read,
        file: Option<File>,
        verify: Verify,
        purpose: DocumentPurpose,
    ) -> Result<Self, ReadError> {
        let mut head = Vec::new();
        input.take(HEAD_BYTES).read_to_end(&mut head)?;
        let is_cut = head.len() as u64 == HEAD_BYTES;
        let head = head.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&head);
        let input = &mut head.chain(input);
        match Form::detect(&String::from_utf8_lossy(head)) {
            Form::Document if head.contains(&0) => Err(ReadError::Binary),
            Form::Document => {
                if is_cut {
                    yaml::check_head(head).map_err(to_read_error)?;
                }
                // A long first value can hide the fields that identify another format.
                let text = read_text(input)?;
                match Form::detect(&text) {
                    Form::Document => parse_document(&text, purpose).map(Self::Document),
                    form => Self::read_as(form, &mut text.as_bytes(), file, verify, purpose),
                }
            }
            form => Self::read_as(form, input, file, verify, purpose),
        }
    }

    fn read_as(
        form: Form,
        input: &mut dyn Read,
        file: Option<File>,
        verify: Verify,
        purpose: DocumentPurpose,
    ) -> Result<Self, ReadError> {
        let verify = match form {
            Form::Export => verify != Verify::Never,
            Form::ExportLines => verify == Verify::Always,
            Form::Range => return GetOutput::from_json(input).map(Self::Get),
            Form::Pairs => return GetOutput::from_ndjson(input).map(Self::Get),
            Form::Document => {
                return parse_document(&read_text(input)?, purpose).map(Self::Document);
            }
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
    pub(crate) fn pairs(&self) -> ExportPairs<'_> {
        match self {
            Self::Export(keys) | Self::Get(GetOutput { keys, .. }) => keys.pairs(),
            Self::Document(seed) => Box::new(seed.keys.iter().map(|(_, put)| Ok(to_pair(put)))),
        }
    }

    /// Like [`KeyFile::pairs`], in key order.
    pub(super) fn sorted_pairs(&self) -> Result<ExportPairs<'_>, ReadError> {
        match self {
            Self::Export(keys) | Self::Get(GetOutput { keys, .. }) => keys.sorted_pairs(),
            Self::Document(seed) => {
                let mut puts: Vec<_> = seed.keys.iter().map(|(_, put)| put).collect();
                puts.sort_unstable_by_key(|put| &put.key);
                Ok(Box::new(puts.into_iter().map(|put| Ok(to_pair(put)))))
            }
        }
    }

    /// Returns whether the file also defines users, roles or authentication.
    pub(crate) fn has_accounts(&self) -> bool {
        matches!(self, Self::Document(seed) if seed.auth || !seed.users.is_empty() || !seed.roles.is_empty())
    }
}

fn to_pair(put: &PutRequest) -> KeyValue {
    KeyValue { key: put.key.clone(), value: put.value.clone(), ..KeyValue::default() }
}

fn read_text(input: &mut dyn Read) -> Result<String, ReadError> {
    let bytes = bounded::read(input, MAX_DOCUMENT_BYTES)?;
    let text = String::from_utf8(bytes).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        ReadError::NotUtf8 { line: 1 + memchr::memchr_iter(b'\n', valid).count() as u64 }
    })?;
    // Reject a NUL byte, because the YAML parser would treat it as the end of the file.
    if text.contains('\0') {
        return Err(ReadError::Binary);
    }
    Ok(text)
}

fn parse_document(text: &str, purpose: DocumentPurpose) -> Result<Seed, ReadError> {
    let count = text.trim().strip_prefix(r#"{"count":"#).and_then(|rest| rest.strip_suffix('}'));
    if count.is_some_and(|count| count.parse::<u64>().is_ok()) {
        let reason = "this is the output of `get --count-only`; to store the number, quote it";
        return Err(ReadError::Content(reason.into()));
    }
    // A seed is a released format, in which such a file is a map.
    if purpose != DocumentPurpose::Seed
        && matches!(Form::detect(skip_comments(text)), Form::Pairs | Form::ExportLines)
    {
        let reason = "NDJSON has no comments; remove them, or start the file with a `---` line if \
                      it is a map";
        return Err(ReadError::Invalid { line: 1, reason: reason.into() });
    }
    let seed = match check_json(text) {
        Err(error) if purpose != DocumentPurpose::Seed => Err(error),
        checked => yaml::parse(text, purpose)
            .and_then(|root| root.ok_or_else(|| yaml::Error::new(None, EMPTY_FILE)))
            .and_then(|root| Seed::from_document(&root))
            .map(|seed| Seed { warning: checked.err(), ..seed }),
    };
    seed.map_err(to_read_error)
}

fn to_read_error(error: yaml::Error) -> ReadError {
    match error.line {
        Some(line) => ReadError::Invalid { line: line as u64, reason: error.reason },
        None => ReadError::Content(error.reason),
    }
}
