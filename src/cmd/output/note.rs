//! Responses whose simple form is a one-line confirmation.

use std::io::{self, Write};

use super::{OutputFormat, OutputOptions, Show, ShowError, fields, json};
use crate::pb::etcdserverpb::ResponseHeader;

/// A response whose `simple` format is one line that the command supplies, such as `User u1
/// created`. `L` is bytes if the line contains a key.
#[derive(Debug)]
pub(crate) struct Note<'a, M, L = String> {
    pub line: L,
    pub message: &'a M,
}

/// A response that has a header and a JSON form.
pub(crate) trait Headed: prost::Message {
    /// Whether etcdctl prints a [`Note`] of this response as `fields`.
    const HAS_FIELDS: bool = false;

    fn header(&self) -> Option<&ResponseHeader>;

    /// Writes the JSON members after the header. By default there are none.
    fn members(&self, _object: &mut json::JsonObject<'_>) -> io::Result<()> {
        Ok(())
    }
}

impl<M: Headed, L: AsRef<[u8]>> Show for Note<'_, M, L> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(self.line.as_ref())?;
        out.write_all(b"\n")
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        headed(self.message, output, out)
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        if !M::HAS_FIELDS {
            return Err(ShowError::Unsupported(OutputFormat::Fields));
        }
        Ok(fields::header(self.message.header(), output, out)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.message.encode_to_vec())
    }
}

/// Writes a response as a JSON object, with the header first.
pub(super) fn headed<M: Headed>(
    message: &M,
    _output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut object = json::JsonObject::open(out)?;
    object.header(message.header())?;
    message.members(&mut object)?;
    object.close()
}
