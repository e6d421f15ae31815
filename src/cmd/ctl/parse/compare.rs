//! Parses a transaction comparison such as `mod("key") > "0"`.
//!
//! The text after the first parenthesis follows Go's `Sscanf` with the format `%q) %s %q`.

use super::split::unquote;
use crate::base::go;
use crate::base::go::flags::quoted;
use crate::cmd::{Error, Exit, Mode};
use crate::pb::etcdserverpb::Compare;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CompareError {
    /// A malformed line, with etcdctl's message.
    Line(String),
    /// An unknown operator, which makes etcdctl panic.
    Operator { line: String, operator: String },
}

impl CompareError {
    pub(crate) fn failure(self, mode: Mode) -> Error {
        match (self, mode) {
            (Self::Line(text), _) => Error::with(Exit::InvalidInput, text)
                .hint(r#"quote the key and the value, as in version("key") = "0""#),
            (Self::Operator { .. }, Mode::Compat) => {
                crate::cmd::output::write_stderr("panic: Unknown result op\n");
                Error::reported(Exit::BadConnection)
            }
            (Self::Operator { line, operator }, Mode::Native) => Error::with(
                Exit::InvalidInput,
                format!(
                    "malformed comparison: {line} (unknown operator {operator}; use =, !=, > or <)"
                ),
            ),
        }
    }
}

/// The fields that `Sscanf` parses before it stops.
#[derive(Debug, Default)]
struct Scanned {
    key: Vec<u8>,
    operator: String,
    value: Vec<u8>,
    complete: bool,
    /// The text after the value.
    rest: Vec<u8>,
}

fn spaces(text: &[u8]) -> usize {
    text.iter()
        .position(|byte| !matches!(byte, b' ' | b'\t' | b'\r' | 0x0b | 0x0c))
        .unwrap_or(text.len())
}

/// Parses a leading quoted string. Returns its value and its length in `text`.
fn quoted_string(text: &[u8]) -> Option<(Vec<u8>, usize)> {
    let quote = *text.first()?;
    let mut at = 1;
    match quote {
        b'`' => at += text[1..].iter().position(|byte| *byte == b'`')?,
        b'"' => loop {
            match text.get(at)? {
                b'"' => break,
                b'\\' => at += 2,
                _ => at += 1,
            }
        },
        _ => return None,
    }
    Some((unquote(text.get(..=at)?)?, at + 1))
}

fn scan(text: &[u8]) -> Scanned {
    let mut scanned = Scanned::default();
    let text = &text[spaces(text)..];
    let Some((key, end)) = quoted_string(text) else { return scanned };
    scanned.key = key;
    let Some(text) = text[end..].strip_prefix(b")") else { return scanned };
    let gap = spaces(text);
    if gap == 0 {
        return scanned;
    }
    let text = &text[gap..];
    let end = text.iter().position(u8::is_ascii_whitespace).unwrap_or(text.len());
    if end == 0 {
        return scanned;
    }
    scanned.operator = String::from_utf8_lossy(&text[..end]).into_owned();
    let text = &text[end..];
    if let Some((value, length)) = quoted_string(&text[spaces(text)..]) {
        scanned.value = value;
        scanned.complete = true;
        scanned.rest = text[spaces(text) + length..].trim_ascii().to_vec();
    }
    scanned
}

/// Parses a comparison. Native mode rejects text after it, other than a `#` comment.
pub(crate) fn parse_in(line: &[u8], mode: Mode) -> Result<Compare, Error> {
    const HINT: &str = "write one comparison per line, such as value(\"key\") = \"text\", \
                        and a blank line before the requests";
    let parsed = parse(line).map_err(|wrong| wrong.failure(mode));
    if mode == Mode::Compat {
        return parsed;
    }
    let compare = parsed.map_err(|failure| failure.hint(HINT))?;
    let rest = scan(line.splitn(2, |byte| *byte == b'(').last().unwrap_or_default()).rest;
    if rest.is_empty() || rest.starts_with(b"#") {
        return Ok(compare);
    }
    let text = format!("unexpected text {} after the comparison", quoted(&rest));
    Err(Error::with(Exit::InvalidInput, text).hint(HINT))
}

/// Parses a trimmed line.
pub(crate) fn parse(line: &[u8]) -> Result<Compare, CompareError> {
    let shown = String::from_utf8_lossy(line).into_owned();
    let Some(paren) = line.iter().position(|byte| *byte == b'(') else {
        return Err(CompareError::Line(format!("malformed comparison: {shown}")));
    };
    let target = String::from_utf8_lossy(&line[..paren]).into_owned();
    let Scanned { key, operator, value, complete, .. } = scan(&line[paren + 1..]);
    if !complete {
        return Err(CompareError::Line(format!(
            "malformed comparison: {shown}; got {target}({}) {operator} {}",
            quoted(&key),
            quoted(&value)
        )));
    }
    let number = |base| {
        go::flags::int(&value, base)
            .map_err(|_| CompareError::Line(format!("invalid txn compare request: {shown}")))
    };
    let (target, union) = match target.as_str() {
        "ver" | "version" => (CompareTarget::Version, TargetUnion::Version(number(10)?)),
        "c" | "create" => (CompareTarget::Create, TargetUnion::CreateRevision(number(10)?)),
        "m" | "mod" => (CompareTarget::Mod, TargetUnion::ModRevision(number(10)?)),
        "val" | "value" => (CompareTarget::Value, TargetUnion::Value(value.clone().into())),
        // etcdctl 3.7 panics on a lease comparison. This follows etcd 3.8, which supports it.
        "lease" => (CompareTarget::Lease, TargetUnion::Lease(number(16)?)),
        _ => {
            return Err(CompareError::Line(format!(
                "malformed comparison: {shown} (unknown target {target})"
            )));
        }
    };
    let result = match operator.as_str() {
        "=" => CompareResult::Equal,
        "!=" => CompareResult::NotEqual,
        ">" => CompareResult::Greater,
        "<" => CompareResult::Less,
        _ => return Err(CompareError::Operator { line: shown, operator }),
    };
    Ok(Compare {
        result: result as i32,
        target: target as i32,
        key: key.into(),
        range_end: Vec::new().into(),
        target_union: Some(union),
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::cmd::quote::quote;

    #[test]
    fn valid_comparisons_parse() {
        let parsed = parse(br#"val( "a b") != "c" and so on"#).unwrap();
        assert_eq!(&parsed.key[..], b"a b");
        assert_eq!(parsed.result, CompareResult::NotEqual as i32);
        assert_eq!(parsed.target_union, Some(TargetUnion::Value(b"c"[..].into())));
        let parsed = parse(br#"mod(`k`) > "12""#).unwrap();
        assert_eq!(parsed.target_union, Some(TargetUnion::ModRevision(12)));
        let parsed = parse(br#"lease("k") = "2d8257079fa1bc0c""#).unwrap();
        assert_eq!(parsed.target_union, Some(TargetUnion::Lease(0x2d82_5707_9fa1_bc0c)));
    }

    #[test]
    fn invalid_comparisons_are_rejected() {
        for (line, text) in [
            ("foo", "malformed comparison: foo"),
            (r#"ver("foo") = 3"#, r#"malformed comparison: ver("foo") = 3; got ver("foo") = """#),
            (r#"ver(foo) = "3""#, r#"malformed comparison: ver(foo) = "3"; got ver("")  """#),
            (r#"ver("foo")="1""#, r#"malformed comparison: ver("foo")="1"; got ver("foo")  """#),
            (
                r#"ver("foo") ="1""#,
                r#"malformed comparison: ver("foo") ="1"; got ver("foo") ="1" """#,
            ),
            (
                r#"bogus("foo") = "1""#,
                r#"malformed comparison: bogus("foo") = "1" (unknown target bogus)"#,
            ),
            (r#"ver("foo") = "a""#, r#"invalid txn compare request: ver("foo") = "a""#),
        ] {
            assert_eq!(parse(line.as_bytes()), Err(CompareError::Line(text.to_owned())), "{line}");
        }
        assert!(matches!(parse(br#"ver("k") == "1""#), Err(CompareError::Operator { .. })));
    }

    proptest! {
        #[test]
        fn any_quoted_key_and_value_parse(key in prop::collection::vec(any::<u8>(), 0..16), value in prop::collection::vec(any::<u8>(), 0..16)) {
            let mut line = b"value(".to_vec();
            quote(&mut line, &key);
            line.extend_from_slice(b") = ");
            quote(&mut line, &value);
            let parsed = parse(&line).unwrap();
            prop_assert_eq!(&parsed.key[..], &key[..]);
            prop_assert_eq!(parsed.target_union, Some(TargetUnion::Value(value.into())));
        }

        #[test]
        fn parsing_never_panics(line in prop::collection::vec(any::<u8>(), 0..48)) {
            let _ = parse(&line);
        }
    }
}
