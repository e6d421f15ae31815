//! Reads gauges, histograms and the member ID from a `/metrics` page.

/// Returns the value of the sample `name`.
pub(crate) fn value(page: &str, name: &str) -> Option<f64> {
    page.lines().find_map(|line| number(line.strip_prefix(name)?.strip_prefix(' ')?))
}

/// Returns the ID of the member that served the page.
pub(crate) fn member_id(page: &str) -> Option<u64> {
    let rest = page.lines().find_map(|line| line.strip_prefix("etcd_server_id{server_id=\""))?;
    u64::from_str_radix(rest.split_once('"')?.0, 16).ok()
}

/// Estimates a quantile of the histogram `name` by interpolating within its bucket.
pub(crate) fn quantile(page: &str, name: &str, quantile: f64) -> Option<f64> {
    let rank = quantile * value(page, &format!("{name}_count")).filter(|count| *count > 0.0)?;
    let prefix = format!("{name}_bucket{{le=\"");
    let mut lower = 0.0;
    let mut below = 0.0;
    for line in page.lines().filter_map(|line| line.strip_prefix(&prefix)) {
        let (upper, count) = line.split_once("\"}")?;
        let Some(upper) = number(upper) else { return Some(lower) };
        let count = number(count)?;
        if count >= rank {
            return Some(lower + (upper - lower) * (rank - below) / (count - below));
        }
        (lower, below) = (upper, count);
    }
    None
}

fn number(text: &str) -> Option<f64> {
    text.split_whitespace().next()?.parse().ok().filter(|number: &f64| number.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_gauges_and_quantiles() {
        let page = "q_max 1\nq 2.5e+09\nh_bucket{le=\"1\"} 25\nh_bucket{le=\"2\"} 75\n\
                    h_bucket{le=\"+Inf\"} 100\nh_count 100\nempty_count 0\n";
        assert_eq!(value(page, "q"), Some(2.5e9));
        assert_eq!(quantile(page, "h", 0.5), Some(1.5));
        assert_eq!(quantile(page, "h", 0.99), Some(2.0));
        assert_eq!(quantile(page, "empty", 0.99), None);
    }
}
