//! Reads the record `request stats`, which describes one unary call.

use std::time::Duration;

use super::fields::{FieldValue, pick};
use super::record::{LogRecord, RecordFormat};
use crate::base::go;

const FIELDS: [&str; 6] =
    ["time spent", "remote", "response type", "request size", "response size", "request content"];
/// The number of fields in the default format of 3.4. Only the last one can contain a comma.
const PLAIN_FIELDS: usize = 9;

pub(crate) struct LoggedCall<'a> {
    pub(crate) took: Duration,
    pub(crate) remote: &'a str,
    pub(crate) method: &'a str,
    /// The sizes of the request and the response. etcd logs them only for calls on keys.
    pub(crate) bytes: Option<[u64; 2]>,
    pub(crate) content: &'a str,
}

impl<'a> LoggedCall<'a> {
    pub(crate) fn is_in(record: &LogRecord<'_>) -> bool {
        match record.format {
            RecordFormat::Zap => record.message == "request stats",
            _ => record.message.starts_with("start time = "),
        }
    }

    /// Returns `None` if the record is truncated.
    pub(crate) fn parse(record: &LogRecord<'a>) -> Option<Self> {
        let [took, remote, method, request, response, content] = match record.format {
            RecordFormat::Zap if !record.fields.0.trim_ascii_end().ends_with('}') => return None,
            RecordFormat::Zap => record.fields.get(FIELDS),
            _ => {
                let fields = record.message.splitn(PLAIN_FIELDS, ',');
                let fields = fields.filter_map(|field| field.split_once('='));
                pick(fields.map(|(name, value)| (name.trim(), FieldValue(value.trim()))), FIELDS)
            }
        };
        let nanos = go::flags::duration(took.text().as_bytes()).ok()?;
        (!response.is_empty()).then_some(Self {
            took: Duration::from_nanos(nanos.try_into().ok()?),
            remote: remote.0,
            method: method.0.rsplit('/').next()?,
            bytes: request.number().zip(response.number()).map(Into::into),
            content: content.0,
        })
    }
}
