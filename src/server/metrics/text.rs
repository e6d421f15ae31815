//! Writes the Prometheus text format.

use std::fmt::{Display, Write as _};
use std::time::Duration;

use crate::store::Durations;

pub(crate) struct Text(pub(crate) String);

impl Text {
    pub(crate) fn head(&mut self, name: &str, kind: &str, help: &str) {
        // Writing to a string does not fail.
        let _ = write!(self.0, "# HELP {name} {help}\n# TYPE {name} {kind}\n");
    }

    pub(crate) fn sample(&mut self, name: &str, labels: &[(&str, &str)], value: impl Display) {
        self.0.push_str(name);
        for (index, (label, text)) in labels.iter().enumerate() {
            self.0.push(if index == 0 { '{' } else { ',' });
            self.0.push_str(label);
            self.0.push_str("=\"");
            for character in text.chars() {
                match character {
                    '"' | '\\' => self.0.extend(['\\', character]),
                    '\n' => self.0.push_str("\\n"),
                    character => self.0.push(character),
                }
            }
            self.0.push('"');
        }
        if !labels.is_empty() {
            self.0.push('}');
        }
        let _ = writeln!(self.0, " {value}");
    }

    pub(super) fn counter(&mut self, name: &str, help: &str, value: u64) {
        self.head(name, "counter", help);
        self.sample(name, &[], value);
    }

    pub(crate) fn gauge(&mut self, name: &str, help: &str, value: impl Display) {
        self.head(name, "gauge", help);
        self.sample(name, &[], value);
    }

    /// Writes an info gauge, whose value is 1 and whose label carries the data.
    pub(crate) fn named(&mut self, name: &str, help: &str, label: &str, text: &str) {
        self.head(name, "gauge", help);
        self.sample(name, &[(label, text)], 1);
    }

    pub(super) fn histogram(&mut self, name: &str, help: &str, durations: &Durations) {
        self.head(name, "histogram", help);
        self.buckets(name, &[], durations, SECOND);
    }

    pub(super) fn in_milliseconds(&mut self, name: &str, help: &str, durations: &Durations) {
        self.head(name, "histogram", help);
        self.buckets(name, &[], durations, SECOND / 1000);
    }

    /// Writes the buckets, sum and count of one histogram.
    pub(super) fn buckets(
        &mut self,
        name: &str,
        labels: &[(&str, &str)],
        durations: &Durations,
        unit: Duration,
    ) {
        let bucket = format!("{name}_bucket");
        let buckets = durations.cumulative();
        for (bound, count) in &buckets {
            let bound =
                bound.map_or("+Inf".to_owned(), |bound| format_bound(bound.div_duration_f64(unit)));
            let labels: Vec<_> = labels.iter().copied().chain([("le", &*bound)]).collect();
            self.sample(&bucket, &labels, count);
        }
        self.sample(&format!("{name}_sum"), labels, durations.total().div_duration_f64(unit));
        let all = buckets.last().map_or(0, |(_, count)| *count);
        self.sample(&format!("{name}_count"), labels, all);
    }

    /// Calls [`Text::successes`] for each value of a label.
    pub(super) fn by_success(
        &mut self,
        name: &str,
        (label, values): (&str, impl IntoIterator<Item = &'static str>),
        all: &[[Durations; 2]],
        rest: &[(&str, &str)],
    ) {
        for (value, both) in values.into_iter().zip(all) {
            self.successes(name, &[(label, value)], both, rest);
        }
    }

    /// Writes a `[failed, succeeded]` pair of histograms. As in etcd, an empty one is omitted.
    pub(super) fn successes(
        &mut self,
        name: &str,
        labels: &[(&str, &str)],
        both: &[Durations; 2],
        rest: &[(&str, &str)],
    ) {
        for (durations, success) in both.iter().zip(["false", "true"]) {
            if durations.cumulative().last().is_some_and(|(_, count)| *count > 0) {
                let labels = [labels, &[("success", success)], rest].concat();
                self.buckets(name, &labels, durations, SECOND);
            }
        }
    }
}

pub(super) const SECOND: Duration = Duration::from_secs(1);

/// Formats a bucket bound as Go does, because queries match the `le` label as text.
fn format_bound(number: f64) -> String {
    if number < 1e6 {
        return number.to_string();
    }
    let text = format!("{number:e}");
    let (digits, exponent) = text.split_once('e').expect("`{:e}` always prints an exponent");
    format!("{digits}e+{exponent:0>2}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_cannot_break_out_of_its_line() {
        let mut text = Text(String::new());
        text.sample("a", &[("l", "x\"y\\z\nw"), ("m", "")], 5);
        assert_eq!(text.0, "a{l=\"x\\\"y\\\\z\\nw\",m=\"\"} 5\n");
    }

    #[test]
    fn bounds_are_written_as_go_writes_them() {
        let texts = [0.0001, 0.5, 52.4288, 524_288.0, 1_048_576.0, 4e10].map(format_bound);
        assert_eq!(texts, ["0.0001", "0.5", "52.4288", "524288", "1.048576e+06", "4e+10"]);
    }

    #[test]
    fn a_histogram_is_cumulative_with_bounds_in_seconds() {
        let durations = Durations::new(Duration::from_millis(1), 2);
        durations.record(Duration::from_micros(1500));
        let mut text = Text(String::new());
        text.histogram("h", "Help.", &durations);
        let want = "# HELP h Help.\n# TYPE h histogram\nh_bucket{le=\"0.001\"} 0\nh_bucket{le=\"0.002\"} 1\nh_bucket{le=\"+Inf\"} 1\nh_sum 0.0015\nh_count 1\n";
        assert_eq!(text.0, want);
    }
}
