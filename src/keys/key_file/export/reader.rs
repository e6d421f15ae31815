//! Reads an export and checks its structure, record count and checksum.

use std::io::{self, BufRead, Read};

use super::Extent;
use super::line::{FORMAT, Line, VERSION, parse_lease};
use crate::pb::mvccpb::KeyValue;

/// The size limit of one key and its value, in any format.
pub(crate) const MAX_RECORD_BYTES: u64 = 256 << 20;
/// The longest TTL that etcd grants, in seconds.
const MAX_TTL: i64 = 9_000_000_000;
const BOM: &[u8] = "\u{feff}".as_bytes();

#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("cannot write a temporary copy: {0}")]
    Spool(io::Error),
    #[error("the input is empty")]
    Empty,
    #[error("the input is not text")]
    Binary,
    /// A problem that no single line causes.
    #[error("{0}")]
    Content(String),
    #[error("line {line} is not UTF-8")]
    NotUtf8 { line: u64 },
    #[error("the input does not start with an {FORMAT} header")]
    NoHeader,
    #[error("the export has format version {0}, but this release reads only version {VERSION}")]
    Version(u64),
    #[error("line {line}: {reason}")]
    Invalid { line: u64, reason: String },
    #[error("the export is truncated: it stops at line {line} without an end record")]
    Truncated { line: u64 },
    #[error("line {line}: more data follows the end record")]
    AfterEnd { line: u64 },
    #[error("the record count does not match: expected {expected}, found {found}")]
    Count { expected: u64, found: u64 },
    #[error("the checksum does not match: expected CRC-32 {expected}, found {found:08x}")]
    Checksum { expected: String, found: u32 },
}

#[derive(Debug, PartialEq)]
pub(super) enum Record {
    Lease { id: i64, ttl: i64 },
    Key(KeyValue),
}

pub(super) struct Reader<R> {
    input: R,
    /// Whether the header and a matching end record are required.
    verify: bool,
    buffer: Vec<u8>,
    checksum: crc32fast::Hasher,
    line: u64,
    /// The number of bytes that were read.
    pub(super) offset: u64,
    /// The revision in the header.
    pub(super) revision: Option<i64>,
    pub(super) extent: Extent,
    records: u64,
    started: bool,
    ended: bool,
}

impl<R: BufRead> Reader<R> {
    pub(super) fn new(input: R, verify: bool) -> Self {
        Self {
            input,
            verify,
            buffer: Vec::new(),
            checksum: crc32fast::Hasher::new(),
            line: 0,
            offset: 0,
            revision: None,
            extent: Extent::default(),
            records: 0,
            started: false,
            ended: false,
        }
    }

    /// Returns the next record, or `None` at the end of a complete export.
    pub(super) fn next_record(&mut self) -> Result<Option<Record>, ReadError> {
        while let Some(line) = self.next_line()? {
            let record = match line {
                Line::Header { format, .. } if format != FORMAT => return Err(ReadError::NoHeader),
                Line::Header { version: VERSION, revision, selections, .. } => {
                    // Trust the header's selections only in a verified file, because an edit may
                    // have changed the keys.
                    if self.verify {
                        self.extent = selections;
                    }
                    self.revision = revision;
                    continue;
                }
                Line::Header { version, .. } => return Err(ReadError::Version(version)),
                Line::End { records, crc32 } => {
                    self.check_end(records, crc32)?;
                    continue;
                }
                Line::Lease { id, ttl: ttl @ 1..=MAX_TTL } => {
                    parse_lease(&id).map(|id| Record::Lease { id, ttl })
                }
                Line::Lease { .. } => Err(format!("ttl must be between 1 and {MAX_TTL}")),
                Line::Key(key) => key.into_pair().map(Record::Key),
            };
            self.records += 1;
            return record.map(Some).map_err(|reason| self.invalid(reason));
        }
        if !self.started {
            return Err(ReadError::Empty);
        }
        if self.verify && !self.ended {
            return Err(ReadError::Truncated { line: self.line });
        }
        Ok(None)
    }

    /// Returns an error for the line that was read last.
    pub(super) fn invalid(&self, reason: String) -> ReadError {
        ReadError::Invalid { line: self.line, reason }
    }

    /// Parses the next line that is not blank, and adds it to the checksum.
    fn next_line(&mut self) -> Result<Option<Line>, ReadError> {
        loop {
            self.buffer.clear();
            let length =
                (&mut self.input).take(MAX_RECORD_BYTES).read_until(b'\n', &mut self.buffer)?;
            if length == 0 {
                return Ok(None);
            }
            self.line += 1;
            self.offset += length as u64;
            if length as u64 == MAX_RECORD_BYTES {
                return Err(self.invalid("the line exceeds 256 MiB".into()));
            }
            let text = self.buffer.strip_prefix(BOM).unwrap_or(&self.buffer).trim_ascii();
            if text.is_empty() {
                continue;
            }
            if self.verify && self.ended {
                return Err(ReadError::AfterEnd { line: self.line });
            }
            let line = self.parse(text)?;
            self.started = true;
            if !matches!(line, Line::End { .. }) {
                self.checksum.update(text);
                self.checksum.update(b"\n");
            }
            return Ok(Some(line));
        }
    }

    fn parse(&self, text: &[u8]) -> Result<Line, ReadError> {
        let expects_header = self.verify && !self.started;
        match serde_json::from_slice(text) {
            Ok(header @ Line::Header { .. }) => Ok(header),
            Ok(_) if expects_header => Err(ReadError::NoHeader),
            Ok(line) => Ok(line),
            Err(error) if error.is_eof() && !self.buffer.ends_with(b"\n") => {
                Err(ReadError::Truncated { line: self.line })
            }
            Err(_) if expects_header => Err(ReadError::NoHeader),
            Err(_) if str::from_utf8(text).is_err() => Err(ReadError::NotUtf8 { line: self.line }),
            // serde_json saw only this line, so its line number is always 1.
            Err(error) => Err(self.invalid(error.to_string().replace(" at line 1 ", " at "))),
        }
    }

    fn check_end(&mut self, records: u64, crc32: String) -> Result<(), ReadError> {
        self.ended = true;
        if self.verify && records != self.records {
            return Err(ReadError::Count { expected: records, found: self.records });
        }
        let found = self.checksum.clone().finalize();
        if self.verify && u32::from_str_radix(&crc32, 16) != Ok(found) {
            return Err(ReadError::Checksum { expected: crc32, found });
        }
        Ok(())
    }
}

fn read_all(data: &[u8], verify: bool) -> Result<Vec<Record>, ReadError> {
    let mut reader = Reader::new(data, verify);
    std::iter::from_fn(|| reader.next_record().transpose()).collect()
}

/// The fuzz target. Input that passes verification must yield the same records with `verify` off.
pub(crate) fn fuzz(data: &[u8]) {
    let unverified = read_all(data, false);
    if let Ok(records) = read_all(data, true) {
        assert_eq!(unverified.ok(), Some(records));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::key_file::export::ExportWriter;

    fn export(pair: &KeyValue) -> String {
        let mut out = Vec::new();
        let mut writer =
            ExportWriter::begin(&mut out, 5, Extent::default(), &|_| Ok(Vec::new())).unwrap();
        writer.key(pair, None, false).unwrap();
        writer.finish().unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn every_truncation_and_changed_byte_is_detected() {
        let text = export(&KeyValue { key: "k".into(), ..KeyValue::default() });
        for at in 0..text.len() - 1 {
            assert!(read_all(&text.as_bytes()[..at], true).is_err(), "cut at {at}");
            let mut changed = text.clone().into_bytes();
            changed[at] ^= 1;
            assert!(read_all(&changed, true).is_err(), "changed at {at}");
        }
    }

    proptest::proptest! {
        #[test]
        fn bytes_survive_any_line_ending(key in "[a \r\n\u{feff}]{1,5}", value: Vec<u8>, lease: i64) {
            let pair = KeyValue { key: key.into(), value: value.into(), lease, ..Default::default() };
            let text = export(&pair);
            let windows = format!("\u{feff}{}\r\n", text.replace('\n', "\r\n"));
            for text in [text.as_str(), text.trim_end(), &windows] {
                assert_eq!(read_all(text.as_bytes(), true).unwrap(), [Record::Key(pair.clone())]);
            }
        }
    }
}
