//! Parses the text of one object, as kubectl reads it.

use std::collections::HashSet;
use std::fmt;

use serde::de::{self, Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::Value;

use super::decoder::MAX_DEPTH;
use crate::base::text::decode_text;

/// More than an object of the largest request size can have.
const MAX_NODES: usize = 5_000_000;

/// Parses one YAML or JSON document. The error does not quote the text, which may be a Secret.
pub(crate) fn parse_object(bytes: &[u8]) -> Result<Value, String> {
    let text = decode_text(bytes).ok_or("the input is not UTF-8 or UTF-16 text")?;
    let json: Result<Vec<Value>, _> =
        serde_json::Deserializer::from_str(&text).into_iter().collect();
    let mut documents = match json {
        Ok(documents) => {
            let mut names = serde_json::Deserializer::from_str(&text).into_iter::<UniqueNames>();
            names.try_for_each(|it| it.map(drop)).map_err(|error| error.to_string())?;
            documents
        }
        Err(error) if text.trim_start().strip_prefix('{').is_some_and(starts_with_quote) => {
            return Err(format!("invalid JSON: {error}"));
        }
        Err(_) => parse_yaml(&text).map_err(|error| {
            let text = error.render_with_formatter(&serde_saphyr::UserMessageFormatter);
            format!("invalid YAML: {text}")
        })?,
    };
    documents.retain(|document| !document.is_null());
    match documents.len() {
        0 => Err("the input is empty".into()),
        1 => Ok(documents.remove(0)),
        count => Err(format!("expected one object, found {count} documents")),
    }
}

fn starts_with_quote(text: &str) -> bool {
    text.trim_start().starts_with('"')
}

/// kubectl prints a string such as the commit ID `12e4567` without quotes, because Go does not read
/// it as a number. The parser has no such option, so this quotes each one that it rejects.
fn parse_yaml(text: &str) -> Result<Vec<Value>, serde_saphyr::Error> {
    let mut text = text.to_owned();
    loop {
        let parsed = parse_standard_yaml(&text);
        let Err(serde_saphyr::Error::NonFiniteFloat { value, location }) = &parsed else {
            return parsed;
        };
        match text.char_indices().nth(location.span().offset() as usize) {
            Some((at, '0'..='9')) if text[at..].starts_with(value) => {
                text.replace_range(at..at + value.len(), &format!("'{value}'"));
            }
            _ => return parsed,
        }
    }
}

fn parse_standard_yaml(text: &str) -> Result<Vec<Value>, serde_saphyr::Error> {
    let mut budget = serde_saphyr::Budget::default();
    budget.max_depth = MAX_DEPTH;
    budget.max_nodes = MAX_NODES;
    budget.max_events = 2 * MAX_NODES;
    // As in kubectl, `defaultMode: 0644` is octal.
    let options = serde_saphyr::options! {
        budget: Some(budget),
        legacy_octal_numbers: true,
        reject_unsupported_tags: true,
        with_snippet: false,
    };
    serde_saphyr::from_str_multiple_with_options(text, options)
}

/// Rejects JSON that repeats a name, because [`Value`] would keep only the last member.
struct UniqueNames;

impl<'de> Deserialize<'de> for UniqueNames {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self)
    }
}

macro_rules! accept {
    ($($method:ident($type:ty)),*) => {
        $(fn $method<E>(self, _: $type) -> Result<Self, E> { Ok(self) })*
    };
}

impl<'de> Visitor<'de> for UniqueNames {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    accept!(visit_bool(bool), visit_i64(i64), visit_u64(u64), visit_f64(f64), visit_str(&str));

    fn visit_unit<E>(self) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self, A::Error> {
        while items.next_element::<Self>()?.is_some() {}
        Ok(self)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Self, A::Error> {
        let mut names = HashSet::new();
        while let Some(name) = members.next_key::<String>()? {
            if let Some(name) = names.replace(name) {
                return Err(de::Error::custom(format_args!("duplicate field {name:?}")));
            }
            members.next_value::<Self>()?;
        }
        Ok(self)
    }
}
