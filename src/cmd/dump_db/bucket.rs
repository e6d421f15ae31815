//! `list-bucket`, `buckets`, `keys`, `get`, `info`, `inspect`, `stats`, `check`:
//! the commands that read the bucket tree.

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::cli::{CheckArgs, GetArgs, KeysArgs};
use super::format::raw;
use super::{DumpError, Form, Job, Name, failure};
use crate::base::go::flags::quoted;
use crate::cmd::number::hex;
use crate::cmd::output::Encoding;
use crate::cmd::output::json::{self, JsonObject};
use crate::inspect::db::{
    self, Bucket, Direction, Finding, Node, Pgid, Row, Stats, Tx, render, structure,
};
use crate::inspect::{with_database, with_image, with_steady_database};

pub(super) fn list(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    let names = with_database(&job.path, &job.opening, |db| {
        let buckets = db::buckets(&db.tx())?;
        Ok::<_, DumpError>(buckets.into_iter().map(|(name, _)| name).collect::<Vec<_>>())
    })?;
    let mut text = Vec::new();
    for name in names {
        match job.form {
            Form::Text => raw(&mut text, &name, job.is_terminal),
            Form::Json => {
                text.extend_from_slice(b"{\"name\":");
                json::text(&mut text, &name)?;
                text.push(b'}');
            }
        }
        text.push(b'\n');
    }
    Ok(out.write_all(&text)?)
}

/// Returns the nested bucket at the path `names`.
fn find<'i>(job: &Job, tx: &Tx<'i>, names: &[OsString]) -> Result<Bucket<'i>, DumpError> {
    let mut bucket = tx.root();
    for (depth, name) in names.iter().enumerate() {
        let found = db::bucket(&bucket, name.as_bytes())?;
        bucket = found.ok_or_else(|| {
            job.fail_of_file("bucket not found", || {
                let within = match names.get(..depth).and_then(<[_]>::last) {
                    Some(outer) => format!("bucket {}", quoted(outer.as_bytes())),
                    None => "the database".to_owned(),
                };
                format!("{within} has no bucket {}", quoted(name.as_bytes()))
            })
        })?;
    }
    Ok(bucket)
}

pub(super) fn keys(job: &Job, args: &KeysArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let format = job.format("format", &args.format)?;
    let terminal = job.is_terminal;
    with_steady_database(&job.path, &job.opening, |db| {
        let bucket = find(job, &db.tx(), args.args.get(1..).unwrap_or_default())?;
        let line = |row: &Row<'_>, text: &mut Vec<u8>| {
            match job.form {
                Form::Text => format.write(text, row.key, terminal),
                Form::Json => {
                    json::object_as(job.encoding, text, |it| it.always_bytes("key", row.key))?;
                }
            }
            text.push(b'\n');
            Ok(())
        };
        let sink = |text: &[u8]| out.write_all(text).map_err(DumpError::Write);
        render(&bucket, Direction::Ascending, 0, line, sink)
    })
}

pub(super) fn get(job: &Job, args: &GetArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let Some((key, names)) = args.args.get(1..).and_then(<[_]>::split_last) else {
        return Err(failure("key is required: key required"));
    };
    let key = match args.parse_format.as_str() {
        "ascii-encoded" => key.as_bytes().to_vec(),
        "hex" => unhex(key.as_bytes()).map_err(|compat| {
            let native = format!("key {} is not hexadecimal: {compat}", quoted(key.as_bytes()));
            job.fail(compat, || native)
        })?,
        other => {
            return Err(job.fail(format!("parseBytes: unsupported format: {other}"), || {
                format!("--parse-format {other}: expected ascii-encoded or hex")
            }));
        }
    };
    if key.is_empty() {
        let native = || "the key is empty".to_owned();
        return Err(job.fail("key is required: key required", native));
    }
    let format = job.format("format", &args.format);
    let format = if job.is_native() { Ok(format?) } else { format };
    let value = with_database(&job.path, &job.opening, |db| {
        let value = db::value(&find(job, &db.tx(), names)?, &key)?;
        value.map(std::borrow::Cow::into_owned).ok_or_else(|| {
            let mut digits = Vec::new();
            hex(&mut digits, &key);
            let digits = String::from_utf8_lossy(&digits);
            let key = quoted(&key);
            let compat = format!("Error key not found for key: {key} hex: \"{digits}\"");
            job.fail_of_file(compat, || {
                let bucket = names.last().map_or_else(String::new, |name| quoted(name.as_bytes()));
                format!("bucket {bucket} has no key {key} (hexadecimal {digits})")
            })
        })
    })?;
    let mut text = Vec::new();
    match job.form {
        Form::Text => format?.write(&mut text, &value, job.is_terminal),
        Form::Json => json::object_as(job.encoding, &mut text, |object| {
            object.always_bytes("key", &key)?;
            object.always_bytes("value", &value)
        })?,
    }
    text.push(b'\n');
    Ok(out.write_all(&text)?)
}

/// Decodes hexadecimal. Errors use Go's text.
fn unhex(text: &[u8]) -> Result<Vec<u8>, String> {
    let (pairs, rest) = text.as_chunks::<2>();
    let bytes = pairs
        .iter()
        .map(|[high, low]| Ok(hex_digit(*high)? << 4 | hex_digit(*low)?))
        .collect::<Result<Vec<u8>, String>>()?;
    match rest {
        [] => Ok(bytes),
        [odd, ..] => {
            hex_digit(*odd)?;
            Err("encoding/hex: odd length hex string".to_owned())
        }
    }
}

fn hex_digit(byte: u8) -> Result<u8, String> {
    let character = char::from(byte);
    let digit = character.to_digit(16).and_then(|digit| u8::try_from(digit).ok());
    digit.ok_or_else(|| format!("encoding/hex: invalid byte: U+{byte:04X} '{character}'"))
}

/// Shows the page size. JSON output also has both meta pages.
pub(super) fn info(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    let (page_size, metas, live, length) = with_database(&job.path, &job.opening, |db| {
        let reader = db.reader();
        Ok::<_, DumpError>((reader.page_size(), *reader.metas(), db.live, reader.image().len()))
    })?;
    if job.form == Form::Text {
        return Ok(writeln!(out, "Page Size: {page_size}")?);
    }
    let pages = metas.pages.map(|page| match page {
        Ok(meta) => serde_json::json!({
            "valid": true, "txid": meta.txid, "root": meta.root.0, "hwm": meta.hwm.0,
            "freelist": meta.freelist_page().map(|page| page.0), "page_size": meta.page_size,
        }),
        Err(fault) => serde_json::json!({ "valid": false, "error": fault.to_string() }),
    });
    let all = serde_json::json!({
        "page_size": page_size, "bytes": length, "in_use_by_a_writer": live,
        "current_meta": metas.current(), "metas": pages,
    });
    Ok(writeln!(out, "{all}")?)
}

pub(super) fn inspect(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    let root = with_database(&job.path, &job.opening, |db| {
        structure(&db.tx().root(), b"root").map_err(DumpError::from)
    })?;
    let mut text = Vec::new();
    let pretty = job.form == Form::Text;
    node(&mut text, &root, 0, pretty, job.encoding)?;
    text.push(b'\n');
    Ok(out.write_all(&text)?)
}

/// Appends a bucket as JSON. With `pretty`, the layout is that of Go's `MarshalIndent`.
fn node(
    text: &mut Vec<u8>,
    of: &Node,
    depth: usize,
    pretty: bool,
    encoding: Encoding,
) -> std::io::Result<()> {
    let line = |text: &mut Vec<u8>, depth: usize| {
        if pretty {
            text.push(b'\n');
            text.extend(std::iter::repeat_n(b' ', 4 * depth));
        }
    };
    let space = if pretty { " " } else { "" };
    text.push(b'{');
    line(text, depth + 1);
    write!(text, "\"name\":{space}")?;
    json::text(text, &of.name)?;
    text.push(b',');
    line(text, depth + 1);
    write!(text, "\"{}\":{space}{}", encoding.name("keyN"), of.keys)?;
    if !of.buckets.is_empty() {
        text.push(b',');
        line(text, depth + 1);
        write!(text, "\"buckets\":{space}[")?;
        for (index, bucket) in of.buckets.iter().enumerate() {
            if index > 0 {
                text.push(b',');
            }
            line(text, depth + 2);
            node(text, bucket, depth + 2, pretty, encoding)?;
        }
        line(text, depth + 1);
        text.push(b']');
    }
    line(text, depth);
    text.push(b'}');
    Ok(())
}

/// Shows page usage for the buckets whose names start with the given prefix.
pub(super) fn stats(job: &Job, args: &[OsString], out: &mut dyn Write) -> Result<(), DumpError> {
    let prefix = args.get(1).map(|prefix| prefix.as_bytes()).unwrap_or_default();
    let (count, stats) = with_database(&job.path, &job.opening, |db| {
        let mut count = 0;
        let mut all = Stats::default();
        for (name, bucket) in db::buckets(&db.tx())? {
            if name.starts_with(prefix) {
                all.add(&db::stats(&bucket)?);
                count += 1;
            }
        }
        Ok::<_, DumpError>((count, all))
    })?;
    let s = &stats;
    if job.form == Form::Json {
        let all = serde_json::json!({
            "buckets": s.buckets, "inline_buckets": s.inline_buckets,
            "inline_bytes_in_use": s.inline_in_use, "keys": s.keys, "levels": s.depth,
            "branch_pages": s.branch_pages, "branch_overflow_pages": s.branch_overflow,
            "branch_bytes": s.branch_alloc, "branch_bytes_in_use": s.branch_in_use,
            "leaf_pages": s.leaf_pages, "leaf_overflow_pages": s.leaf_overflow,
            "leaf_bytes": s.leaf_alloc, "leaf_bytes_in_use": s.leaf_in_use,
        });
        return Ok(writeln!(out, "{all}")?);
    }
    write!(
        out,
        "Aggregate statistics for {count} buckets\n\n\
         Page count statistics\n\
         \tNumber of logical branch pages: {}\n\
         \tNumber of physical branch overflow pages: {}\n\
         \tNumber of logical leaf pages: {}\n\
         \tNumber of physical leaf overflow pages: {}\n\
         Tree statistics\n\
         \tNumber of keys/value pairs: {}\n\
         \tNumber of levels in B+tree: {}\n\
         Page size utilization\n\
         \tBytes allocated for physical branch pages: {}\n\
         \tBytes actually used for branch data: {} ({}%)\n\
         \tBytes allocated for physical leaf pages: {}\n\
         \tBytes actually used for leaf data: {} ({}%)\n\
         Bucket statistics\n\
         \tTotal number of buckets: {}\n\
         \tTotal number on inlined buckets: {} ({}%)\n\
         \tBytes used for inlined buckets: {} ({}%)\n",
        s.branch_pages,
        s.branch_overflow,
        s.leaf_pages,
        s.leaf_overflow,
        s.keys,
        s.depth,
        s.branch_alloc,
        s.branch_in_use,
        percent(s.branch_in_use, s.branch_alloc),
        s.leaf_alloc,
        s.leaf_in_use,
        percent(s.leaf_in_use, s.leaf_alloc),
        s.buckets,
        s.inline_buckets,
        percent(s.inline_buckets, s.buckets),
        s.inline_in_use,
        percent(s.inline_in_use, s.leaf_in_use),
    )?;
    Ok(())
}

/// Computes a percentage as bbolt does: in single precision, truncated to an integer.
#[expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    reason = "bbolt's arithmetic, so that the last digit is the same"
)]
fn percent(part: u64, whole: u64) -> i64 {
    if whole == 0 { 0 } else { (part as f32 * 100.0 / whole as f32) as i64 }
}

pub(super) fn check(job: &Job, args: &CheckArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let findings = if args.from_page == 0 {
        with_image(&job.path, &job.opening, |image, _| {
            let report = db::check(image).map_err(crate::inspect::OpenError::from)?;
            Ok::<_, DumpError>(report.findings)
        })?
    } else {
        let from = Pgid(args.from_page);
        let found = with_database(&job.path, &job.opening, |db| {
            let tx = db.tx();
            let hwm = tx.meta().hwm;
            if from.0 < 2 || from >= hwm {
                return Err(job.fail_of_file(
                    format!("page ID ({from}) out of range [2, {hwm})"),
                    || {
                        format!(
                            "--from-page {from}: the page must be at least 2 and below the \
                             high-water mark {hwm}"
                        )
                    },
                ));
            }
            Ok(db::check_below(&tx, from).map_err(crate::inspect::OpenError::from)?)
        });
        match found {
            // bbolt reports this error as a finding.
            Err(DumpError::Message(text)) if job.name == Name::Bbolt => {
                writeln!(out, "{text}\n1 errors found")?;
                return Err(DumpError::Found("invalid value".to_owned()));
            }
            found => found?,
        }
    };
    for finding in &findings {
        match job.form {
            Form::Text => writeln!(out, "{finding}")?,
            Form::Json => {
                json::line(job.encoding, out, |it| finding_json(it, &job.shown_path(), finding))?;
            }
        }
    }
    if findings.is_empty() {
        if job.form == Form::Text {
            writeln!(out, "OK")?;
        }
        return Ok(());
    }
    if job.form == Form::Text {
        writeln!(out, "{} errors found", findings.len())?;
    }
    Err(DumpError::Found(match (job.name, findings.len()) {
        (Name::Bbolt, _) => "invalid value".to_owned(),
        (_, 1) => format!("{}: 1 problem found", job.path.display()),
        (_, count) => format!("{}: {count} problems found", job.path.display()),
    }))
}

fn finding_json(
    object: &mut JsonObject<'_>,
    file: &Path,
    finding: &Finding,
) -> std::io::Result<()> {
    json::text(object.member("file")?, file.as_os_str().as_bytes())?;
    object.optional("page", finding.page.map(|page| page.0))?;
    object.optional("element", finding.element)?;
    object.optional("byte", finding.place())?;
    object.value("path", Vec::from_iter(finding.path.iter().map(|page| page.0)))?;
    json::list(object.member("bucket")?, &finding.bucket, |out, name| json::text(out, name))?;
    object.value("inline", finding.inline)?;
    object.always_text("finding", &finding.wrong.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hex_errors_match_go() {
        assert_eq!(unhex(b"00fFa1"), Ok(vec![0, 255, 0xa1]));
        assert_eq!(unhex(b"0"), Err("encoding/hex: odd length hex string".to_owned()));
        assert_eq!(unhex(b"0g"), Err("encoding/hex: invalid byte: U+0067 'g'".to_owned()));
    }

    #[test]
    fn tree_is_indented_as_in_go() {
        let leaf = Node { name: b"a<".to_vec(), keys: 3, buckets: vec![] };
        let root = Node { name: b"root".to_vec(), keys: 0, buckets: vec![leaf] };
        let mut text = Vec::new();
        node(&mut text, &root, 0, true, Encoding::Etcd).unwrap();
        assert_eq!(
            String::from_utf8(text).unwrap(),
            "{\n    \"name\": \"root\",\n    \"keyN\": 0,\n    \"buckets\": [\n        \
             {\n            \"name\": \"a\\u003c\",\n            \"keyN\": 3\n        }\n    \
             ]\n}"
        );
    }
}
