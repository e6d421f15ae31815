//! Reads gauges, counters, histograms and the member ID from a `/metrics` page.

use std::collections::HashMap;

/// Splits a line into its name, labels and value.
fn parse_line(line: &str) -> Option<(&str, &str, f64)> {
    if line.starts_with('#') {
        return None;
    }
    let (name, (labels, value)) = match line.split_once('{') {
        Some((name, rest)) => (name, rest.rsplit_once('}')?),
        None => line.split_once(' ').map(|(name, value)| (name, ("", value)))?,
    };
    let value: f64 = value.split_whitespace().next()?.parse().ok()?;
    value.is_finite().then_some((name, labels, value))
}

/// Returns the labels and the value of the first sample of `name`.
fn find<'p>(page: &'p str, name: &str) -> Option<(&'p str, f64)> {
    let mut samples = page.lines().filter(|line| line.starts_with(name)).filter_map(parse_line);
    samples.find_map(|(found, labels, value)| (found == name).then_some((labels, value)))
}

fn label<'p>(labels: &'p str, name: &str) -> Option<&'p str> {
    labels
        .split(',')
        .find_map(|pair| pair.strip_prefix(name)?.strip_prefix("=\"")?.strip_suffix('"'))
}

/// The names and values of the labels that a sample must have.
pub(crate) type LabelFilter<'f> = &'f [(&'f str, &'f str)];

fn passes(labels: &str, filter: LabelFilter<'_>) -> bool {
    filter.iter().all(|(name, value)| label(labels, name) == Some(value))
}

/// Returns the value of the first sample of `name`.
pub(crate) fn value(page: &str, name: &str) -> Option<f64> {
    find(page, name).map(|(_, value)| value)
}

/// Returns the ID of the member that served the page.
pub(crate) fn member_id(page: &str) -> Option<u64> {
    let (labels, _) = find(page, "etcd_server_id")?;
    u64::from_str_radix(label(labels, "server_id")?, 16).ok()
}

/// A page that is parsed once for many lookups.
#[derive(Debug)]
pub(crate) struct MetricsPage(HashMap<String, Vec<(String, f64)>>);

impl MetricsPage {
    pub(crate) fn parse(text: &str) -> Self {
        let mut samples: HashMap<_, Vec<_>> = HashMap::new();
        for (name, labels, value) in text.lines().filter_map(parse_line) {
            samples.entry(name.to_owned()).or_default().push((labels.to_owned(), value));
        }
        Self(samples)
    }

    fn samples(&self, name: &str, filter: LabelFilter<'_>) -> impl Iterator<Item = &(String, f64)> {
        self.0.get(name).into_iter().flatten().filter(|(labels, _)| passes(labels, filter))
    }

    pub(crate) fn value(&self, name: &str) -> Option<f64> {
        self.samples(name, &[]).next().map(|(_, value)| *value)
    }

    /// Returns the label `key` and the value of each sample of `name`.
    pub(crate) fn by_label(&self, name: &str, key: &str) -> Vec<(&str, f64)> {
        self.samples(name, &[])
            .filter_map(|(labels, value)| Some((label(labels, key)?, *value)))
            .collect()
    }

    /// Adds up the matching samples of `name`. A labeled counter is absent until its first event.
    pub(crate) fn sum(&self, name: &str, filter: LabelFilter<'_>) -> f64 {
        self.samples(name, filter).map(|(_, value)| value).sum()
    }

    pub(crate) fn histogram(&self, name: &str, filter: LabelFilter<'_>) -> Histogram {
        let bucket = |(labels, count): &(String, f64)| {
            let bound: f64 = label(labels, "le")?.parse().ok()?;
            bound.is_finite().then_some((bound, *count as u64))
        };
        Histogram {
            count: self.sum(&format!("{name}_count"), filter) as u64,
            sum: self.sum(&format!("{name}_sum"), filter),
            buckets: self.samples(&format!("{name}_bucket"), filter).filter_map(bucket).collect(),
        }
    }
}

/// A histogram. It is empty if the page lacks it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Histogram {
    pub(crate) count: u64,
    pub(crate) sum: f64,
    /// The finite upper bounds in ascending order, each with its cumulative count.
    buckets: Vec<(f64, u64)>,
}

impl Histogram {
    /// Removes the observations that an earlier reading already had.
    pub(crate) fn since(mut self, earlier: &Self) -> Self {
        self.count = self.count.saturating_sub(earlier.count);
        self.sum -= earlier.sum;
        for ((_, count), (_, earlier)) in self.buckets.iter_mut().zip(&earlier.buckets) {
            *count = count.saturating_sub(*earlier);
        }
        self
    }

    /// Counts the observations that certainly exceed `limit`.
    pub(crate) fn count_above(&self, limit: f64) -> u64 {
        let bucket = self.buckets.iter().find(|(bound, _)| *bound >= limit);
        bucket.map_or(0, |(_, count)| self.count.saturating_sub(*count))
    }

    pub(crate) fn mean(&self) -> Option<f64> {
        (self.count > 0).then(|| self.sum / self.count as f64)
    }

    /// Estimates a quantile by interpolating within its bucket.
    pub(crate) fn quantile(&self, quantile: f64) -> Option<f64> {
        if self.count == 0 || self.buckets.is_empty() {
            return None;
        }
        let rank = quantile * self.count as f64;
        let (mut lower, mut below) = (0.0, 0.0);
        for (upper, count) in self.buckets.iter().map(|(upper, count)| (*upper, *count as f64)) {
            if count >= rank {
                return Some(lower + (upper - lower) * (rank - below) / (count - below));
            }
            (lower, below) = (upper, count);
        }
        Some(lower)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_gauges_and_quantiles() {
        let page = "q_max 1\nq 2.5e+09\nh_bucket{le=\"1\"} 25\nh_bucket{le=\"2\"} 75\n\
                    h_bucket{le=\"+Inf\"} 100\nh_count 100\nempty_count 0\n";
        assert_eq!(value(page, "q"), Some(2.5e9));
        let quantile =
            |name, quantile| MetricsPage::parse(page).histogram(name, &[]).quantile(quantile);
        assert_eq!(quantile("h", 0.5), Some(1.5));
        assert_eq!(quantile("h", 0.99), Some(2.0));
        assert_eq!(quantile("empty", 0.99), None);
    }

    #[test]
    fn labels_select_samples() {
        let page = "p{From=\"a\",To=\"b\"} 1\np{From=\"a\",To=\"bb\"} 2\np_max 9\n";
        assert_eq!(
            [
                MetricsPage::parse(page).sum("p", &[]),
                MetricsPage::parse(page).sum("p", &[("To", "b")])
            ],
            [3.0, 1.0]
        );
    }
}
