//! Responses whose simple form is a one-line confirmation.

use std::io::{self, Write};

use super::{Format, Look, Show, ShowError, fields, json};
use crate::pb::etcdserverpb::ResponseHeader;

/// A message whose simple form is a line that the command knows, such as `User u1 created`. A line
/// with a key in it is bytes.
#[derive(Debug)]
pub struct Note<'a, M, L = String> {
    pub line: L,
    pub message: &'a M,
}

/// A message with etcd's header and a json form.
pub trait Headed: prost::Message {
    fn header(&self) -> Option<&ResponseHeader>;

    /// What follows the header in json; nothing for most.
    fn members(&self, _object: &mut json::Object<'_>) -> io::Result<()> {
        Ok(())
    }
}

/// Whether a note has fields: those of roles and users do, those of the cluster do not.
pub trait Noted: Headed {
    const FORMATS: &'static [Format];
}

impl<M: Noted, L: AsRef<[u8]>> Show for Note<'_, M, L> {
    const FORMATS: &'static [Format] = M::FORMATS;

    fn simple(&self, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(self.line.as_ref())?;
        out.write_all(b"\n")
    }

    fn json(&self, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        headed(self.message, look, out)
    }

    fn fields(&self, look: &Look, out: &mut dyn Write) -> io::Result<()> {
        fields::header(self.message.header(), look, out)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.message.encode_to_vec())
    }
}

/// `{"header":{..},..}`.
pub(super) fn headed<M: Headed>(message: &M, _look: &Look, out: &mut dyn Write) -> io::Result<()> {
    let mut object = json::Object::open(out)?;
    if let Some(header) = message.header() {
        object.object("header", |object| json::header(header, object))?;
    }
    message.members(&mut object)?;
    object.close()
}
