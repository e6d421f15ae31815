//! Counts the warnings that have no rule, in bounded memory.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use foldhash::fast::FixedState;

use super::fact::wording_hash;
use super::marks::Place;
use crate::base::excerpt::{Excerpt, TextOrigin, clip};
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::parse::record::{LogRecord, RecordFormat};
use crate::deployment::server_log::report::{LogSpan, Warning};

/// At this number of messages, the rarer half is dropped.
const MAX_MESSAGES: usize = 4096;

/// The texts are those of the latest record, and are not redacted yet.
#[derive(Debug)]
struct Entry {
    span: LogSpan,
    format: RecordFormat,
    message: String,
    error: String,
}

#[derive(Debug, Default)]
pub(crate) struct Warnings {
    /// The key is a writer, a wording, and whether the warnings are provisional.
    entries: HashMap<(usize, u64, bool), Entry, FixedState>,
    /// The number of records whose messages were dropped.
    pub(crate) dropped: u64,
}

impl Warnings {
    pub(crate) fn add(&mut self, place: Place<'_>, record: &LogRecord<'_>) {
        self.insert(place, record, false);
    }

    /// Adds a warning that the lines before the beginning of its log could explain.
    pub(crate) fn add_provisional(&mut self, place: Place<'_>, record: &LogRecord<'_>) {
        self.insert(place, record, true);
    }

    /// Removes the series of provisional warnings that includes `record`, and returns its length.
    pub(crate) fn withdraw(&mut self, place: Place<'_>, record: &LogRecord<'_>) -> Option<u64> {
        let key = (place.writer, wording_hash(record.message), true);
        self.entries.get(&key).filter(|it| place.time <= it.span.last)?;
        self.entries.remove(&key).map(|it| it.span.count)
    }

    fn insert(&mut self, place: Place<'_>, record: &LogRecord<'_>, is_provisional: bool) {
        if self.entries.len() >= MAX_MESSAGES {
            let mut entries: Vec<_> = self.entries.drain().collect();
            entries.select_nth_unstable_by_key(MAX_MESSAGES / 2, |(_, Entry { span, .. })| {
                Reverse((span.count, span.last, span.line))
            });
            self.dropped +=
                entries.drain(MAX_MESSAGES / 2..).map(|it| it.1.span.count).sum::<u64>();
            self.entries.extend(entries);
        }
        let entry =
            self.entries.entry((place.writer, wording_hash(record.message), is_provisional));
        let entry =
            entry.and_modify(|it| it.span.add(place.time, place.line)).or_insert_with(|| {
                let (message, error) = Default::default();
                Entry { span: place.span(), format: record.format, message, error }
            });
        if place.time == entry.span.last {
            clip(&record.text()).clone_into(&mut entry.message);
            clip(&record.cause()).clone_into(&mut entry.error);
        }
    }

    /// Returns one row for each message, with the latest first.
    pub(crate) fn finish(self, roster: &LogRoster) -> Vec<Warning> {
        let mut entries = Vec::from_iter(self.entries);
        entries.sort_by_key(|(key, it)| (Reverse((it.span.last, it.span.line)), *key));
        let mut rows = Vec::<Warning>::new();
        let mut positions = BTreeMap::<_, usize>::new();
        for ((writer, wording, _), Entry { span, format, message, error }) in entries {
            let Some(member) = roster.author(writer).map(str::to_owned) else { continue };
            if let Some(&position) = positions.get(&wording) {
                let row = &mut rows[position];
                row.span.merge(&span);
                row.members.insert(member);
                continue;
            }
            positions.insert(wording, rows.len());
            let error = (!error.is_empty()).then(|| Excerpt::new(&error, TextOrigin::Unknown));
            let message = format.quote(&message);
            rows.push(Warning { message, error, members: [member].into(), span });
        }
        rows
    }
}
