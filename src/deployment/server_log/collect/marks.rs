//! Stores the facts of all files in bounded memory.

use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::FixedState;

use super::fact::{FactMark, LogFact, ProblemSubject, Proof, StartStep, Symptom};
use crate::deployment::server_log::Time;
use crate::deployment::server_log::report::LogSpan;

/// At this number of facts, the older half is dropped.
const MAX_MARKS: usize = 60_000;

/// The writer and the position of a record.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Place<'a> {
    pub(crate) writer: usize,
    pub(crate) part: usize,
    pub(crate) time: Time,
    pub(crate) file: &'a Arc<str>,
    pub(crate) line: u64,
}

impl Place<'_> {
    pub(crate) fn span(self) -> LogSpan {
        LogSpan::at(self.time, self.file, self.line)
    }
}

/// The position of a symptom among the marks, by its writer, subject and proof.
type Positions = HashMap<(usize, ProblemSubject, Proof), usize, FixedState>;

#[derive(Debug, Default)]
pub(crate) struct Marks {
    marks: Vec<FactMark>,
    /// The symptoms to which a repetition is added, by part.
    open: HashMap<usize, Positions, FixedState>,
    /// Later facts only show that a problem ended, so they are the first to be dropped.
    until: Option<Time>,
    /// Facts before this time were dropped.
    pub(crate) dropped_before: Option<Time>,
}

impl Marks {
    pub(crate) fn new(until: Option<Time>) -> Self {
        Self { until, ..Self::default() }
    }

    pub(crate) fn push(&mut self, place: Place<'_>, fact: LogFact) {
        // Any other fact can end a problem, so later symptoms have to be kept apart.
        if !matches!(fact, LogFact::Symptom(_) | LogFact::Timeout(_)) {
            self.open.remove(&place.part);
        }
        // A member without a quorum campaigns every second. Only its latest attempt matters.
        if let (LogFact::Timeout(_), Some(last)) = (&fact, self.marks.last())
            && matches!(last.fact, LogFact::Timeout(_))
            && last.writer == place.writer
        {
            self.marks.pop();
        }
        if self.marks.len() >= MAX_MARKS {
            self.shrink();
        }
        self.marks.push(FactMark { writer: place.writer, span: place.span(), fact });
    }

    /// Counts one occurrence, and returns the symptom so that details can be added.
    pub(crate) fn symptom(
        &mut self,
        place: Place<'_>,
        subject: ProblemSubject,
        proof: Proof,
    ) -> &mut Symptom {
        let key = (place.writer, subject, proof);
        let index = if let Some(&index) = self.open.get(&place.part).and_then(|it| it.get(&key)) {
            self.marks[index].span.add(place.time, place.line);
            index
        } else {
            self.push(place, LogFact::Symptom(Box::new(Symptom::new(subject, proof))));
            self.open.entry(place.part).or_default().insert(key, self.marks.len() - 1);
            self.marks.len() - 1
        };
        match &mut self.marks[index].fact {
            LogFact::Symptom(symptom) => symptom,
            _ => unreachable!("only symptoms are open"),
        }
    }

    /// A start is logged before the name, so in concatenated logs it seems to be another member's.
    pub(crate) fn reassign_start(&mut self, from: usize, to: usize) {
        let own = self.marks.iter_mut().rev().take(64).filter(|it| it.writer == from);
        let mut own: Vec<_> = own.take(2).collect();
        // The version of etcd 3.4 is a setting in the record of the start.
        let ends_with_settings =
            own.first().is_some_and(|last| matches!(last.fact, LogFact::Settings(_)));
        let count = if ends_with_settings { 2 } else { 1 };
        if let Some(FactMark { fact: LogFact::Start { step: StartStep::Process, .. }, .. }) =
            own.get(count - 1)
        {
            own[..count].iter_mut().for_each(|mark| mark.writer = to);
        }
    }

    fn shrink(&mut self) {
        self.open = HashMap::default();
        self.marks.retain(|mark| self.until.is_none_or(|until| mark.span.first <= until));
        if let excess @ 1.. = self.marks.len().saturating_sub(MAX_MARKS / 2) {
            self.marks.sort_by_key(|mark| mark.span.last);
            self.dropped_before = self.dropped_before.max(Some(self.marks[excess].span.last));
            self.marks.drain(..excess);
        }
    }

    /// Returns the facts in time order. Facts of one time stay in the order of reading, so that a
    /// panic in a copy follows the original of its fatal record.
    pub(crate) fn finish(mut self) -> Vec<FactMark> {
        self.marks.retain(|mark| Some(mark.span.last) >= self.dropped_before);
        self.marks.sort_by_key(|mark| mark.span.first);
        self.marks
    }
}
