//! Writes JSON as Go's `encoding/json` does: compact, with `omitempty`, bytes in base64, and
//! unquoted 64-bit numbers. An object can also have [`Encoding::Plain`].

use std::io::{self, Write};

use serde::Serialize;

use crate::pb::base64;
use crate::pb::etcdserverpb::ResponseHeader;
use crate::pb::json_encoding::Encoding;
use crate::pb::json_escape::{Escaped, Escapes};

/// A JSON object that is being written. Its methods omit zero and empty values, as `omitempty`
/// does, except for `value`, `objects`, the IDs and the `always_` methods.
pub(crate) struct JsonObject<'w> {
    out: &'w mut dyn Write,
    empty: bool,
    encoding: Encoding,
}

impl std::fmt::Debug for JsonObject<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("JsonObject").field("empty", &self.empty).finish_non_exhaustive()
    }
}

impl<'w> JsonObject<'w> {
    pub(crate) fn open(out: &'w mut dyn Write) -> io::Result<Self> {
        Self::open_as(Encoding::Etcd, out)
    }

    pub(crate) fn open_as(encoding: Encoding, out: &'w mut dyn Write) -> io::Result<Self> {
        out.write_all(b"{")?;
        Ok(Self { out, empty: true, encoding })
    }

    pub(crate) fn encoding(&self) -> Encoding {
        self.encoding
    }

    pub(crate) fn close(self) -> io::Result<()> {
        self.out.write_all(b"}")
    }

    /// Writes a member's name, and returns the writer for its value.
    pub(crate) fn member(&mut self, name: &str) -> io::Result<&mut dyn Write> {
        self.out.write_all(if self.empty { b"\"" } else { b",\"" })?;
        self.empty = false;
        self.out.write_all(self.encoding.name(name).as_bytes())?;
        self.out.write_all(b"\":")?;
        Ok(self.out)
    }

    /// Writes a value that is the same in both encodings.
    pub(crate) fn value(&mut self, name: &str, value: impl Serialize) -> io::Result<()> {
        Ok(serde_json::to_writer(self.member(name)?, &value)?)
    }

    /// Like [`Self::value`], but omits `None`.
    pub(crate) fn optional(&mut self, name: &str, value: Option<impl Serialize>) -> io::Result<()> {
        value.map_or(Ok(()), |value| self.value(name, value))
    }

    pub(crate) fn id(&mut self, name: &str, id: u64) -> io::Result<()> {
        self.value(name, self.encoding.id(id))
    }

    pub(crate) fn signed_id(&mut self, name: &str, id: i64) -> io::Result<()> {
        self.value(name, self.encoding.signed_id(id))
    }

    pub(crate) fn uint(&mut self, name: &str, value: u64) -> io::Result<()> {
        if value == 0 { Ok(()) } else { self.value(name, value) }
    }

    pub(crate) fn int(&mut self, name: &str, value: i64) -> io::Result<()> {
        if value == 0 { Ok(()) } else { self.value(name, value) }
    }

    pub(crate) fn flag(&mut self, name: &str, value: bool) -> io::Result<()> {
        if value { self.value(name, true) } else { Ok(()) }
    }

    pub(crate) fn always_text(&mut self, name: &str, value: &str) -> io::Result<()> {
        text(self.member(name)?, value.as_bytes())
    }

    pub(crate) fn text(&mut self, name: &str, value: &str) -> io::Result<()> {
        if value.is_empty() { Ok(()) } else { self.always_text(name, value) }
    }

    pub(crate) fn always_bytes(&mut self, name: &str, value: &[u8]) -> io::Result<()> {
        if !std::mem::take(&mut self.empty) {
            self.out.write_all(b",")?;
        }
        self.encoding.write_bytes(self.out, name, value)
    }

    pub(crate) fn bytes(&mut self, name: &str, value: &[u8]) -> io::Result<()> {
        if value.is_empty() { Ok(()) } else { self.always_bytes(name, value) }
    }

    pub(crate) fn object(
        &mut self,
        name: &str,
        fill: impl FnOnce(&mut JsonObject<'_>) -> io::Result<()>,
    ) -> io::Result<()> {
        object_as(self.encoding, self.member(name)?, fill)
    }

    /// Writes a list with one object for each item.
    pub(crate) fn objects<T, E: From<io::Error>>(
        &mut self,
        name: &str,
        items: impl IntoIterator<Item = T>,
        mut fill: impl FnMut(&mut JsonObject<'_>, T) -> Result<(), E>,
    ) -> Result<(), E> {
        self.member(name)?.write_all(b"[")?;
        for (at, item) in items.into_iter().enumerate() {
            if at > 0 {
                self.out.write_all(b",")?;
            }
            object_as(self.encoding, self.out, |object| fill(object, item))?;
        }
        Ok(self.out.write_all(b"]")?)
    }

    /// Writes the member `header`, if the response has one.
    pub(crate) fn header(&mut self, value: Option<&ResponseHeader>) -> io::Result<()> {
        value.map_or(Ok(()), |value| self.object("header", |object| header(value, object)))
    }

    /// Writes a list member, unless the list is empty.
    pub(crate) fn list<T>(
        &mut self,
        name: &str,
        items: &[T],
        each: impl FnMut(&mut dyn Write, &T) -> io::Result<()>,
    ) -> io::Result<()> {
        if items.is_empty() { Ok(()) } else { list(self.member(name)?, items, each) }
    }

    pub(crate) fn texts(&mut self, name: &str, items: &[String]) -> io::Result<()> {
        self.list(name, items, |out, item| text(out, item.as_bytes()))
    }
}

/// Writes an object with the members that `fill` adds.
pub(crate) fn object(
    out: &mut dyn Write,
    fill: impl FnOnce(&mut JsonObject<'_>) -> io::Result<()>,
) -> io::Result<()> {
    object_as(Encoding::Etcd, out, fill)
}

pub(crate) fn object_as<E: From<io::Error>>(
    encoding: Encoding,
    out: &mut dyn Write,
    fill: impl FnOnce(&mut JsonObject<'_>) -> Result<(), E>,
) -> Result<(), E> {
    let mut object = JsonObject::open_as(encoding, out)?;
    fill(&mut object)?;
    Ok(object.close()?)
}

/// Writes an object and a newline.
pub(crate) fn line<E: From<io::Error>>(
    encoding: Encoding,
    out: &mut dyn Write,
    fill: impl FnOnce(&mut JsonObject<'_>) -> Result<(), E>,
) -> Result<(), E> {
    object_as(encoding, out, fill)?;
    Ok(out.write_all(b"\n")?)
}

/// Writes an array. `each` writes one item.
pub(crate) fn list<T>(
    out: &mut dyn Write,
    items: &[T],
    mut each: impl FnMut(&mut dyn Write, &T) -> io::Result<()>,
) -> io::Result<()> {
    out.write_all(b"[")?;
    for (at, item) in items.iter().enumerate() {
        if at > 0 {
            out.write_all(b",")?;
        }
        each(out, item)?;
    }
    out.write_all(b"]")
}

/// Writes bytes as a base64 string.
pub(crate) fn bytes(out: &mut dyn Write, value: &[u8]) -> io::Result<()> {
    out.write_all(b"\"")?;
    base64::write(out, value)?;
    out.write_all(b"\"")
}

/// Writes a string. Like Go, it also escapes `<`, `>`, `&`, U+2028 and U+2029, and replaces invalid
/// UTF-8 with `\ufffd`.
pub(crate) fn text(out: &mut dyn Write, value: &[u8]) -> io::Result<()> {
    out.write_all(b"\"")?;
    for chunk in value.utf8_chunks() {
        write!(out, "{}", Escaped(chunk.valid(), Escapes::Go))?;
        // Go writes one replacement character per invalid byte.
        for _ in chunk.invalid() {
            out.write_all(b"\\ufffd")?;
        }
    }
    out.write_all(b"\"")
}

/// Writes the fields of a response header into `object`.
pub(crate) fn header(header: &ResponseHeader, object: &mut JsonObject<'_>) -> io::Result<()> {
    object.uint("cluster_id", header.cluster_id)?;
    object.uint("member_id", header.member_id)?;
    object.int("revision", header.revision)?;
    object.uint("raft_term", header.raft_term)
}

#[cfg(test)]
mod tests {
    #[test]
    fn string_escapes_match_go() {
        for (text, json) in [
            (&b"a"[..], r#""a""#),
            (b"<a>&\"\\/", r#""\u003ca\u003e\u0026\"\\/""#),
            (b"\n\r\t\x08\x0c\x01\x7f", "\"\\n\\r\\t\\b\\f\\u0001\x7f\""),
            ("é\u{2028}".as_bytes(), "\"é\\u2028\""),
            (b"\xff\xe2\x82x", r#""\ufffd\ufffd\ufffdx""#),
        ] {
            let mut out = Vec::new();
            super::text(&mut out, text).unwrap();
            assert_eq!(String::from_utf8(out).unwrap(), json);
        }
    }
}
