//! Splits the value of `--initial-cluster`.

/// Returns the name and the URL of each `NAME=URL` entry, exactly as they are written.
///
/// As in etcd, the first `=` ends the name, a name can repeat, and an empty entry is skipped. An
/// entry without `=` has no URL. `maintain::InitialCluster` validates the entries.
pub(crate) fn entries(text: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    text.split(',').filter(|entry| !entry.is_empty()).map(|entry| match entry.split_once('=') {
        Some((name, url)) => (name, Some(url)),
        None => (entry, None),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_are_not_normalized() {
        let found = Vec::from_iter(entries("a=HTTP://A:01?x=y,, a=,b,"));
        assert_eq!(found, [("a", Some("HTTP://A:01?x=y")), (" a", Some("")), ("b", None)]);
    }
}
