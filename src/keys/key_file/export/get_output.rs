//! Converts the output of `get -w json` and `get -w ndjson` to an export, one key at a time.

use std::cell::Cell;
use std::fmt;
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::rc::Rc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use serde::de::{self, DeserializeSeed, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::line::{FORMAT, KeyLine, Line, VERSION};
use super::{MAX_RECORD_BYTES, ReadError, ValidatedExport};
use crate::pb::mvccpb::KeyValue;

const PARTIAL: &str = "the output has \"more\":true, so --limit left out some keys";
const KEYS_ONLY: &str = "no key has a value, as in the output of `get --keys-only`";
const ENCODED: &str = "the keys and values look like base64, but lines are read as text (use the \
                       whole output of `get -w json`, or the names key_b64 and value_b64)";

pub(crate) struct GetOutput {
    pub(crate) keys: ValidatedExport,
    /// Reasons to suspect that an import would not reproduce the original keys and values.
    pub(crate) doubts: Vec<&'static str>,
}

impl GetOutput {
    /// Reads one or more range responses.
    pub(crate) fn from_json(input: &mut dyn Read) -> Result<Self, ReadError> {
        Self::convert(&mut |sink| {
            let mut json = serde_json::Deserializer::from_reader(sink.limit(input));
            loop {
                let has_header = json.deserialize_map(Response(sink)).map_err(invalid)?;
                if !has_header && sink.keys == 0 {
                    return Err(ReadError::NoHeader);
                }
                match json.end() {
                    // Another response follows.
                    Err(error) if error.is_syntax() => {}
                    end => return end.map_err(invalid),
                }
            }
        })
    }

    /// Reads one object per key.
    pub(crate) fn from_ndjson(input: &mut dyn Read) -> Result<Self, ReadError> {
        Self::convert(&mut |sink| {
            let json = serde_json::Deserializer::from_reader(sink.limit(input));
            // `jq '.kvs[]'` prints the same JSON fields as `-w ndjson`, but in base64.
            let mut all_decode = true;
            let mut any_is_text = false;
            for (line, number) in json.into_iter::<KeyLine>().zip(1_u64..) {
                let line = line.map_err(invalid)?;
                let pair = if line.has_value() {
                    line.into_pair()
                } else {
                    Err("the value is missing, as in the output of `get --keys-only`".into())
                };
                let pair =
                    pair.map_err(|why| ReadError::Content(format!("record {number}: {why}")))?;
                match BASE64_STANDARD.decode(&pair.key) {
                    Ok(key) if all_decode && BASE64_STANDARD.decode(&pair.value).is_ok() => {
                        any_is_text |= pair.key.ends_with(b"=") || str::from_utf8(&key).is_ok();
                    }
                    _ => all_decode = false,
                }
                sink.push(&pair);
            }
            sink.doubt(all_decode && any_is_text, ENCODED);
            Ok(())
        })
    }

    fn convert(
        read: &mut dyn FnMut(&mut Sink) -> Result<(), ReadError>,
    ) -> Result<Self, ReadError> {
        let file = tempfile::tempfile().map_err(ReadError::Spool)?;
        let mut sink = Sink {
            out: Ok(BufWriter::new(file)),
            keys: 0,
            doubts: Vec::new(),
            record_bytes: Rc::default(),
        };
        sink.write(&Line::Header {
            format: FORMAT.into(),
            version: VERSION,
            revision: None,
            selections: Default::default(),
        });
        read(&mut sink)?;
        let file = sink.out.and_then(|out| Ok(out.into_inner()?)).map_err(ReadError::Spool)?;
        let keys = ValidatedExport::new(file, false).map_err(|error| match error {
            // Drop the line number, because it refers to the temporary file.
            ReadError::Invalid { reason, .. } => ReadError::Content(reason),
            other => other,
        })?;
        Ok(Self { keys, doubts: sink.doubts })
    }
}

fn invalid(error: serde_json::Error) -> ReadError {
    let line = error.line() as u64;
    match error.classify() {
        serde_json::error::Category::Io => {
            io::Error::from(error).downcast().unwrap_or_else(ReadError::Io)
        }
        serde_json::error::Category::Eof => {
            ReadError::Content(format!("the JSON is truncated at line {line}"))
        }
        _ => {
            let reason = error.to_string().replace(&format!(" at line {line} "), " at ");
            ReadError::Invalid { line, reason }
        }
    }
}

struct Sink {
    /// A write error is kept here, because serde would report it as invalid input.
    out: io::Result<BufWriter<File>>,
    keys: u64,
    doubts: Vec<&'static str>,
    /// The number of bytes that were read since the last key.
    record_bytes: Rc<Cell<u64>>,
}

/// Fails once a record exceeds the limit, because the JSON parser holds a whole string in memory.
struct LimitedInput<'a> {
    input: &'a mut dyn Read,
    record_bytes: Rc<Cell<u64>>,
}

impl Read for LimitedInput<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.record_bytes.get() > MAX_RECORD_BYTES {
            return Err(io::Error::other(ReadError::Content("a record exceeds 256 MiB".into())));
        }
        let length = self.input.read(buffer)?;
        self.record_bytes.update(|bytes| bytes + length as u64);
        Ok(length)
    }
}

impl Sink {
    fn limit<'a>(&self, input: &'a mut dyn Read) -> BufReader<LimitedInput<'a>> {
        BufReader::new(LimitedInput { input, record_bytes: self.record_bytes.clone() })
    }

    fn push(&mut self, pair: &KeyValue) {
        self.keys += 1;
        self.record_bytes.set(0);
        self.write(&Line::Key(KeyLine::new(pair, None)));
    }

    fn write(&mut self, line: &Line) {
        let Ok(out) = &mut self.out else { return };
        let written = serde_json::to_writer(&mut *out, line).map_err(io::Error::from);
        if let Err(error) = written.and_then(|()| writeln!(out)) {
            self.out = Err(error);
        }
    }

    fn doubt(&mut self, applies: bool, doubt: &'static str) {
        if applies && !self.doubts.contains(&doubt) {
            self.doubts.push(doubt);
        }
    }
}

/// etcdctl prints a 64-bit integer as a number, and the JSON gateway prints it as a string.
struct Integer(i64);

impl<'de> Deserialize<'de> for Integer {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Box::<serde_json::value::RawValue>::deserialize(deserializer)?;
        let number = text.get().trim_matches('"').parse().map(Self);
        number.map_err(|_| de::Error::custom("a count or a lease must be a decimal integer"))
    }
}

#[derive(Deserialize)]
struct Header {
    revision: Option<IgnoredAny>,
}

/// Reads a range response, and returns whether it has a header.
struct Response<'a>(&'a mut Sink);

impl<'de> Visitor<'de> for Response<'_> {
    type Value = bool;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the output of `get -w json`")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<bool, A::Error> {
        let mut has_header = false;
        let mut count = 0;
        let earlier_keys = self.0.keys;
        while let Some(name) = map.next_key::<String>()? {
            match name.as_str() {
                "header" => has_header = map.next_value::<Header>()?.revision.is_some(),
                "kvs" => map.next_value_seed(Pairs(self.0))?,
                "more" => self.0.doubt(map.next_value()?, PARTIAL),
                "count" => count = map.next_value::<Integer>()?.0,
                _ => {
                    return Err(de::Error::unknown_field(
                        &name,
                        &["header", "kvs", "more", "count"],
                    ));
                }
            }
        }
        if count > 0 && self.0.keys == earlier_keys {
            return Err(de::Error::custom("found a count but no keys, as with `get --count-only`"));
        }
        Ok(has_header)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[expect(dead_code, reason = "the unused members are listed so that misspelled ones are errors")]
struct Pair {
    key: String,
    /// etcd omits an empty value.
    value: Option<String>,
    lease: Option<Integer>,
    create_revision: Option<IgnoredAny>,
    mod_revision: Option<IgnoredAny>,
    version: Option<IgnoredAny>,
    deleted_revision: Option<IgnoredAny>,
    outcome_unknown: Option<IgnoredAny>,
}

/// Reads the `kvs` of a response.
struct Pairs<'a>(&'a mut Sink);

impl<'de> DeserializeSeed<'de> for Pairs<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_seq(self)
    }
}

impl<'de> Visitor<'de> for Pairs<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of keys")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut pairs: A) -> Result<(), A::Error> {
        let decode = |name: &str, text: String| -> Result<Bytes, A::Error> {
            let bytes = BASE64_STANDARD.decode(text).map(Bytes::from);
            bytes.map_err(|_| de::Error::custom(format!("the {name} is not valid base64")))
        };
        let mut has_key = false;
        let mut has_value = false;
        while let Some(Pair { key, value, lease, .. }) = pairs.next_element()? {
            has_key = true;
            has_value |= value.is_some();
            self.0.push(&KeyValue {
                key: decode("key", key)?,
                value: decode("value", value.unwrap_or_default())?,
                lease: lease.map_or(0, |lease| lease.0),
                ..KeyValue::default()
            });
        }
        self.0.doubt(has_key && !has_value, KEYS_ONLY);
        Ok(())
    }
}
