//! Collects the questions that a check could not answer, and formats them as one line.

use super::{EvidenceGap, EvidenceSource};

pub(crate) const METRICS_HINT: &str =
    "if etcd has --listen-metrics-urls, pass those URLs with --metrics-urls";

/// The questions that a command left open when it went on.
#[derive(Debug, Default)]
pub(crate) struct Unchecked {
    questions: Vec<String>,
    gaps: Vec<EvidenceGap>,
    alternatives: Vec<&'static str>,
}

impl Unchecked {
    /// `question` continues "not checked:", as in "whether m2 votes".
    pub(crate) fn add(
        &mut self,
        question: impl Into<String>,
        gaps: impl IntoIterator<Item = EvidenceGap>,
    ) {
        self.questions.push(question.into());
        for gap in gaps {
            push_new(&mut self.gaps, gap);
        }
    }

    /// Adds a way to settle a question without the missing evidence.
    pub(crate) fn suggest(&mut self, alternative: &'static str) {
        self.alternatives.push(alternative);
    }

    /// Returns the questions, the reasons and the remedies. `None` if everything was checked.
    pub(crate) fn describe(&self) -> Option<String> {
        if self.questions.is_empty() {
            return None;
        }
        let mut merged: Vec<EvidenceGap> = Vec::new();
        let mut remedies = Vec::new();
        for gap in &self.gaps {
            match merged.iter_mut().find(|it| it.source == gap.source && it.reason == gap.reason) {
                Some(same) => same.member += &format!(", {}", gap.member),
                None => merged.push(gap.clone()),
            }
            push_new(&mut remedies, remedy(gap.source));
        }
        remedies.extend(&self.alternatives);
        let reasons: Vec<_> = merged.iter().map(EvidenceGap::to_string).collect();
        let questions = self.questions.join(", and ");
        Some(format!("{questions} ({}); {}", reasons.join("; "), remedies.join("; ")))
    }
}

fn remedy(source: EvidenceSource) -> &'static str {
    match source {
        EvidenceSource::Metrics | EvidenceSource::DebugVars => METRICS_HINT,
        EvidenceSource::Status | EvidenceSource::Address => {
            "list each running member's own client URL in --endpoints"
        }
        EvidenceSource::Read
        | EvidenceSource::Raft
        | EvidenceSource::MemberList
        | EvidenceSource::Hash
        | EvidenceSource::Link => "run `ekctl doctor`",
    }
}

fn push_new<T: PartialEq>(list: &mut Vec<T>, item: T) {
    if !list.contains(&item) {
        list.push(item);
    }
}
