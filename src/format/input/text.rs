//! Streams a text file that may be compressed or in UTF-16.

use std::io::{self, Cursor, Read};
use std::path::Path;

use encoding_rs_io::DecodeReaderBytesBuilder;

use super::decompress;
use super::format::{Format, peek};
use crate::base::diagnostic::Diagnostic;
use crate::base::disk::MemoryImage;
use crate::base::text::shell::quote_path;
use crate::format::wal;

/// A file is binary if it has a zero byte this close to its start.
const HEAD_BYTES: u64 = 64;

/// Why an input could not be read as text.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotText {
    #[error("could not be read to its end: {0}")]
    Read(#[from] io::Error),
    #[error("is a WAL segment, not a text file")]
    Wal,
    #[error("is {description}")]
    Other { description: &'static str, hint: Option<&'static str> },
}

impl NotText {
    pub(crate) fn diagnostic(&self, name: &str) -> Diagnostic {
        let diagnostic = Diagnostic::new(format_args!("{name} {self}"));
        match self {
            Self::Read(_) => diagnostic,
            Self::Wal => {
                let file = if name == "<stdin>" { "-".into() } else { quote_path(Path::new(name)) };
                diagnostic.hint(format_args!("print it with `ek-dump-logs {file}`"))
            }
            Self::Other { hint, .. } => diagnostic.hints(*hint),
        }
    }
}

/// A decompressed input.
pub(crate) enum TextContent<'a> {
    /// UTF-8, which is not validated.
    Text(Box<dyn Read + 'a>),
    /// A tar or zip archive, which may hold text files.
    Archive(Box<dyn Read + 'a>),
}

pub(crate) fn open_text<'a>(input: impl Read + 'a) -> Result<TextContent<'a>, NotText> {
    let (format, input) = peek(decompress(input)?)?;
    if matches!(format, Format::Tar | Format::Zip) {
        return Ok(TextContent::Archive(Box::new(input)));
    }
    let mut text = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input);
    let mut head = MemoryImage { name: "".into(), content: Vec::new() };
    text.by_ref().take(HEAD_BYTES).read_to_end(&mut head.content)?;
    // A log that was truncated while it was open starts with zeros.
    let is_binary = head.content.iter().skip_while(|byte| **byte == 0).any(|byte| *byte == 0);
    let (description, hint) = match format {
        Format::Database => ("a database, not a text file", Some("check it with `ekutl doctor`")),
        Format::Age => ("encrypted", Some("pipe it through `age -d`")),
        Format::Foreign(foreign) if foreign.may_be_backup => {
            (foreign.description, Some(foreign.hint))
        }
        _ => {
            if !is_binary {
                return Ok(TextContent::Text(Box::new(Cursor::new(head.content).chain(text))));
            }
            if wal::has_segment_header(&head).unwrap_or(false) {
                return Err(NotText::Wal);
            }
            if head.content.starts_with(b"LPKSHHRH") {
                ("a binary journal", Some("print it with `journalctl --file`"))
            } else {
                ("not a text file", None)
            }
        }
    };
    Err(NotText::Other { description, hint })
}
