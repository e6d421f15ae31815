//! Limits the work of searching one value.
//!
//! A regular expression runs in time proportional to the text times the size of the pattern, and
//! cannot be interrupted. A long line is therefore timed on growing prefixes first.

use std::time::Duration;

use regex::bytes::Regex;
use rustix::time::{ClockId, clock_gettime};

/// The total length of the lines that one Kubernetes object may expand to.
const MAX_LINE_BYTES: usize = 32 << 20;
const MAX_CPU_TIME: Duration = Duration::from_secs(2);
/// The clock is read after this many bytes of text, so a small value never reads it.
const CLOCK_INTERVAL: usize = 16 << 10;
/// The product of text length and pattern size that needs no timing.
const UNTIMED_STEPS: usize = 1 << 20;
const MIN_PREFIX: usize = 64;
/// The ratio between the lengths of two timed prefixes.
const GROWTH: u32 = 4;

/// Why a search ended before the end of its value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SearchLimit {
    #[error("its fields expand to more than {} MiB of lines", MAX_LINE_BYTES >> 20)]
    Size,
    #[error("the pattern needs more than {} s for one value", MAX_CPU_TIME.as_secs())]
    Time,
}

/// Returns the length of text that `pattern` can search quickly even in its worst case.
pub(super) fn first_prefix(pattern: &str) -> usize {
    // This overestimates the size, as if each counted repetition applied to the whole pattern.
    let counts = pattern.split('{').skip(1).filter_map(|rest| {
        let bounds = rest.split('}').next()?.split(',');
        bounds.filter_map(|bound| bound.trim().parse::<usize>().ok()).max()
    });
    let size = counts.fold(pattern.len().max(1), |size, count| size.saturating_mul(count.max(1)));
    (UNTIMED_STEPS / size).max(MIN_PREFIX)
}

/// The work that the search of one value has done.
#[derive(Debug, Default)]
pub(super) struct Budget {
    line_bytes: usize,
    untimed_bytes: usize,
    /// The thread's CPU time at the first reading.
    start: Option<Duration>,
}

impl Budget {
    /// Accounts for a line that is built from a field's path.
    pub(super) fn add_line(&mut self, length: usize) -> Result<(), SearchLimit> {
        self.line_bytes += length;
        if self.line_bytes > MAX_LINE_BYTES { Err(SearchLimit::Size) } else { Ok(()) }
    }

    /// Accounts for a pass over `length` bytes that is about to start.
    pub(super) fn add_pass(&mut self, length: usize) -> Result<(), SearchLimit> {
        self.untimed_bytes += length + 1;
        if self.untimed_bytes < CLOCK_INTERVAL {
            return Ok(());
        }
        self.untimed_bytes = 0;
        if self.spent() > MAX_CPU_TIME { Err(SearchLimit::Time) } else { Ok(()) }
    }

    /// Like `regex.is_match(text)`, but fails early if that would exceed the time limit.
    /// `first_prefix` is the result of [`first_prefix`] for the pattern.
    pub(super) fn is_match(
        &mut self,
        regex: &Regex,
        first_prefix: usize,
        text: &[u8],
    ) -> Result<bool, SearchLimit> {
        let mut length = first_prefix;
        while text.len() > 2 * length {
            let before = self.spent();
            // Ignore a match at the end of the prefix, because it may depend on the next character.
            if regex.shortest_match(&text[..length]).is_some_and(|end| end + 4 < length) {
                return Ok(true);
            }
            let after = self.spent();
            let next = text.len().min(length * GROWTH as usize);
            let growth = next.div_ceil(length) as u32;
            if after + after.saturating_sub(before) * growth > MAX_CPU_TIME {
                return Err(SearchLimit::Time);
            }
            length = next;
        }
        Ok(regex.is_match(text))
    }

    fn spent(&mut self) -> Duration {
        let now = Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).unwrap_or_default();
        now.saturating_sub(*self.start.get_or_insert(now))
    }
}
