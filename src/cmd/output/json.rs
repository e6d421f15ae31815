//! Writes JSON as Go's `encoding/json` does: compact, with `omitempty`, bytes in base64, and
//! unquoted 64-bit numbers.

use std::io::{self, Write};

use crate::pb::base64;
use crate::pb::etcdserverpb::ResponseHeader;
use crate::pb::json_escape::{Escaped, Escapes};

/// A JSON object that is being written. Its methods omit zero and empty values, as `omitempty`
/// does, except for the `always_` methods.
pub(crate) struct Object<'w> {
    out: &'w mut dyn Write,
    empty: bool,
}

impl std::fmt::Debug for Object<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Object").field("empty", &self.empty).finish_non_exhaustive()
    }
}

impl<'w> Object<'w> {
    pub(crate) fn open(out: &'w mut dyn Write) -> io::Result<Self> {
        out.write_all(b"{")?;
        Ok(Self { out, empty: true })
    }

    pub(crate) fn close(self) -> io::Result<()> {
        self.out.write_all(b"}")
    }

    /// Writes a member's name, and returns the writer for its value.
    pub(crate) fn member(&mut self, name: &str) -> io::Result<&mut dyn Write> {
        self.out.write_all(if self.empty { b"\"" } else { b",\"" })?;
        self.empty = false;
        self.out.write_all(name.as_bytes())?;
        self.out.write_all(b"\":")?;
        Ok(self.out)
    }

    pub(crate) fn always_uint(&mut self, name: &str, value: u64) -> io::Result<()> {
        write!(self.member(name)?, "{value}")
    }

    pub(crate) fn uint(&mut self, name: &str, value: u64) -> io::Result<()> {
        if value == 0 { Ok(()) } else { self.always_uint(name, value) }
    }

    pub(crate) fn always_int(&mut self, name: &str, value: i64) -> io::Result<()> {
        write!(self.member(name)?, "{value}")
    }

    pub(crate) fn int(&mut self, name: &str, value: i64) -> io::Result<()> {
        if value == 0 { Ok(()) } else { self.always_int(name, value) }
    }

    pub(crate) fn always_flag(&mut self, name: &str, value: bool) -> io::Result<()> {
        write!(self.member(name)?, "{value}")
    }

    pub(crate) fn flag(&mut self, name: &str, value: bool) -> io::Result<()> {
        if value { self.always_flag(name, true) } else { Ok(()) }
    }

    pub(crate) fn always_text(&mut self, name: &str, value: &str) -> io::Result<()> {
        text(self.member(name)?, value.as_bytes())
    }

    pub(crate) fn text(&mut self, name: &str, value: &str) -> io::Result<()> {
        if value.is_empty() { Ok(()) } else { self.always_text(name, value) }
    }

    pub(crate) fn bytes(&mut self, name: &str, value: &[u8]) -> io::Result<()> {
        if value.is_empty() { Ok(()) } else { bytes(self.member(name)?, value) }
    }

    pub(crate) fn object(
        &mut self,
        name: &str,
        fill: impl FnOnce(&mut Object<'_>) -> io::Result<()>,
    ) -> io::Result<()> {
        object(self.member(name)?, fill)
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
    fill: impl FnOnce(&mut Object<'_>) -> io::Result<()>,
) -> io::Result<()> {
    let mut object = Object::open(out)?;
    fill(&mut object)?;
    object.close()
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
pub(crate) fn header(header: &ResponseHeader, object: &mut Object<'_>) -> io::Result<()> {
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
