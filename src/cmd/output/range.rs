//! Prints a range page by page, with the same bytes as a single response.

use std::io::{self, IsTerminal, Write};

use prost::Message;

use super::kv::{fields_pair, json_pair, pair_row, simple_pair};
use super::{OutputFormat, OutputOptions, fields, json, plain, write_hint};
use crate::keys::kubernetes::ObjectDecoder;
use crate::pb::etcdserverpb::{RangeResponse, ResponseHeader};
use crate::pb::mvccpb::KeyValue;

/// Writes a range incrementally. Call `begin`, then `pairs` for each page, and then `end`.
#[derive(Debug)]
pub(crate) struct RangeWriter {
    output: OutputOptions,
    any: bool,
    /// The buffered table rows. Only a table is buffered, because its column widths depend on all
    /// rows.
    rows: Vec<Vec<String>>,
    /// Whether a person reads YAML, in which a Kubernetes object is one long string.
    suggests_decoding: bool,
    has_undecoded_object: bool,
}

impl RangeWriter {
    /// Starts the output. `output` must have a format that ranges support.
    pub(crate) fn begin(
        output: OutputOptions,
        header: Option<&ResponseHeader>,
        out: &mut dyn Write,
    ) -> io::Result<Self> {
        match output.format {
            OutputFormat::Json => {
                out.write_all(b"{")?;
                if let Some(header) = header {
                    out.write_all(b"\"header\":")?;
                    json::object(out, |object| json::header(header, object))?;
                }
            }
            OutputFormat::Yaml => {
                let head = RangeResponse { header: header.copied(), ..Default::default() };
                plain::write_yaml(&plain::plain(&encoded(&head, output)?, &output)?, out)?;
            }
            OutputFormat::Fields => fields::header(header, &output, out)?,
            OutputFormat::Protobuf => {
                let head = RangeResponse { header: header.copied(), ..Default::default() };
                out.write_all(&head.encode_to_vec())?;
            }
            _ => {}
        }
        let suggests_decoding = output.format == OutputFormat::Yaml && io::stdout().is_terminal();
        Ok(Self {
            output,
            any: false,
            rows: Vec::new(),
            suggests_decoding,
            has_undecoded_object: false,
        })
    }

    pub(crate) fn pairs(&mut self, pairs: &[KeyValue], out: &mut dyn Write) -> io::Result<()> {
        for pair in pairs {
            self.pair(pair, out)?;
            self.any = true;
        }
        Ok(())
    }

    fn pair(&mut self, pair: &KeyValue, out: &mut dyn Write) -> io::Result<()> {
        match self.output.format {
            OutputFormat::Simple | OutputFormat::K8sJson | OutputFormat::K8sYaml => {
                simple_pair(pair, &self.output, out)
            }
            OutputFormat::Json => {
                out.write_all(if self.any { &b","[..] } else { b",\"kvs\":[" })?;
                json_pair(pair, out)
            }
            OutputFormat::Fields => fields_pair("", pair, &self.output, out),
            OutputFormat::Raw => out.write_all(&pair.value),
            OutputFormat::Ndjson => {
                let mut text = Vec::new();
                json_pair(pair, &mut text)?;
                plain::write_lines(plain::plain(&text, &self.output)?, false, out)
            }
            OutputFormat::Yaml => {
                if !self.any {
                    out.write_all(b"kvs:\n")?;
                }
                if self.suggests_decoding && !self.has_undecoded_object {
                    let decoded = ObjectDecoder::default().decode(&pair.key, &pair.value, 0);
                    self.has_undecoded_object = !matches!(decoded, Ok(None));
                }
                let mut text = Vec::new();
                json_pair(pair, &mut text)?;
                plain::write_yaml_item(plain::plain(&text, &self.output)?, out)
            }
            OutputFormat::Protobuf => {
                let part = RangeResponse { kvs: vec![pair.clone()], ..Default::default() };
                out.write_all(&part.encode_to_vec())
            }
            OutputFormat::Table => {
                self.rows.push(pair_row(pair));
                Ok(())
            }
        }
    }

    /// Writes the fields that follow the pairs.
    pub(crate) fn end(self, more: bool, count: i64, out: &mut dyn Write) -> io::Result<()> {
        match self.output.format {
            OutputFormat::Json => {
                if self.any {
                    out.write_all(b"]")?;
                }
                if more {
                    out.write_all(b",\"more\":true")?;
                }
                if count != 0 {
                    write!(out, ",\"count\":{count}")?;
                }
                out.write_all(b"}\n")
            }
            OutputFormat::Yaml => {
                if more {
                    out.write_all(b"more: true\n")?;
                }
                if count != 0 {
                    writeln!(out, "count: {count}")?;
                }
                if self.has_undecoded_object {
                    out.flush()?;
                    write_hint("use -w k8s-yaml to decode Kubernetes objects");
                }
                Ok(())
            }
            OutputFormat::Fields => {
                fields::plain(out, "More", more)?;
                fields::plain(out, "Count", count)
            }
            OutputFormat::Protobuf => {
                let tail = RangeResponse { more, count, ..Default::default() };
                out.write_all(&tail.encode_to_vec())
            }
            OutputFormat::Table => super::kv::draw_pairs(out, super::kv::PAIR_HEADINGS, &self.rows),
            _ => Ok(()),
        }
    }
}

pub(crate) fn write_count(
    count: i64,
    header: Option<&ResponseHeader>,
    output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    match output.format {
        OutputFormat::Ndjson => writeln!(out, "{{\"count\":{count}}}"),
        OutputFormat::Json | OutputFormat::Yaml | OutputFormat::Fields | OutputFormat::Protobuf => {
            RangeWriter::begin(*output, header, out)?.end(false, count, out)
        }
        _ => writeln!(out, "{count}"),
    }
}

fn encoded(answer: &RangeResponse, output: OutputOptions) -> io::Result<Vec<u8>> {
    use super::Show;
    let mut out = Vec::new();
    answer.json(&output, &mut out)?;
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paged_output_equals_unpaged_output() {
        let pair = |number: i64| KeyValue {
            key: format!("k{number}").into(),
            value: if number == 2 { "".into() } else { format!("v{number}\n").into() },
            create_revision: number,
            mod_revision: number + 1,
            version: 1,
            lease: number % 2,
        };
        let header = ResponseHeader { cluster_id: 7, member_id: 8, revision: 9, raft_term: 1 };
        for total in [0, 1, 5] {
            let kvs: Vec<_> = (1..=total).map(pair).collect();
            let whole = RangeResponse {
                header: Some(header),
                kvs: kvs.clone(),
                more: total == 5,
                count: 2 * total,
            };
            for format in [
                OutputFormat::Simple,
                OutputFormat::Json,
                OutputFormat::Fields,
                OutputFormat::Protobuf,
                OutputFormat::Ndjson,
                OutputFormat::Yaml,
                OutputFormat::Raw,
                OutputFormat::Table,
            ] {
                for hex in [false, true] {
                    let output = OutputOptions { hex, ..OutputOptions::of(format) };
                    let mut at_once = Vec::new();
                    output.show(&whole, &mut at_once).unwrap();
                    let mut paged = Vec::new();
                    let mut writer = RangeWriter::begin(output, Some(&header), &mut paged).unwrap();
                    for page in kvs.chunks(2) {
                        writer.pairs(page, &mut paged).unwrap();
                    }
                    writer.end(whole.more, whole.count, &mut paged).unwrap();
                    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
                    assert_eq!(text(&paged), text(&at_once), "{format:?}, {total} keys");
                }
            }
        }
    }
}
