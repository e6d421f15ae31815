//! Parses and formats sizes such as `4096`, `500MB` and `1.5GiB`.
//!
//! `kB`, `MB`, `GB` and `TB` are powers of 1000. `KiB`, `Ki`, `K` and their larger forms are powers
//! of 1024. Case does not matter.

pub(crate) const EXPECTED: &str = "expected a size such as 4096, 500MB or 1.5GiB";

/// Returns the size in whole bytes, rounded down. A fraction requires a unit.
pub(crate) fn parse(text: &str) -> Option<u64> {
    let (number, unit) = split(text)?;
    let (whole, fraction) = match number.split_once('.') {
        Some(parts) if unit > 1 => parts,
        _ => (number, ""),
    };
    let digits: u128 = format!("{whole}{fraction}").parse().ok()?;
    let scale = 10_u128.checked_pow(fraction.len().try_into().ok()?)?;
    (digits.checked_mul(unit.into())? / scale).try_into().ok()
}

/// Returns the digits of a size, and the number of bytes in its unit.
pub(crate) fn split(text: &str) -> Option<(&str, u64)> {
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let multiplier = match unit.trim().to_ascii_lowercase().as_bytes() {
        [] | [b'b'] => 1,
        [prefix, suffix @ ..] => {
            let base: u64 = match suffix {
                b"" | b"i" | b"ib" => 1024,
                b"b" => 1000,
                _ => return None,
            };
            base.pow((1..).zip(b"kmgt").find(|(_, known)| *known == prefix)?.0)
        }
    };
    Some((&text[..text.len() - unit.len()], multiplier))
}

/// Like [`parse`], but requires a unit. For flags whose plain numbers follow Go's syntax.
pub(crate) fn parse_with_unit(text: &str) -> Option<u64> {
    if text.ends_with(char::is_alphabetic) { parse(text) } else { None }
}

/// Formats a size as etcdctl does: in powers of 1000, with one decimal below ten.
pub(crate) fn humanize(bytes: u64) -> String {
    const UNITS: [&str; 7] = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
    if bytes < 10 {
        return format!("{bytes} B");
    }
    #[expect(clippy::cast_precision_loss, reason = "etcdctl also rounds a float")]
    let size = bytes as f64;
    // Avoid logarithms, which would be the only reason for `ekctl` to load libm.
    let mut unit = 0;
    let mut one = 1.0;
    while size >= one * 1000.0 && unit + 1 < UNITS.len() {
        unit += 1;
        one *= 1000.0;
    }
    let value = (size / one * 10.0 + 0.5).floor() / 10.0;
    let unit = UNITS[unit];
    if value < 10.0 { format!("{value:.1} {unit}") } else { format!("{value:.0} {unit}") }
}

#[cfg(test)]
mod tests {
    #[test]
    fn sizes_take_decimal_and_binary_units() {
        for (text, size) in [
            ("7", 7),
            ("2kB", 2000),
            ("2KB", 2000),
            ("3 MiB", 3 << 20),
            ("1T", 1 << 40),
            ("1.5G", 3 << 29),
            ("4.35MB", 4_350_000),
            ("18446744073709551615", u64::MAX),
        ] {
            assert_eq!(super::parse(text), Some(size), "{text}");
        }
        for text in ["", "GiB", ".G", "-1", "1.5", "1.2.3G", "1X", "1Gx", "99999999TiB"] {
            assert_eq!(super::parse(text), None, "{text}");
        }
    }

    #[test]
    fn sizes_use_decimal_units() {
        for (bytes, text) in [
            (0, "0 B"),
            (9, "9 B"),
            (10, "10 B"),
            (999, "999 B"),
            (1000, "1.0 kB"),
            (24576, "25 kB"),
            (8_400_000, "8.4 MB"),
            (2_147_483_648, "2.1 GB"),
            (u64::MAX, "18 EB"),
        ] {
            assert_eq!(super::humanize(bytes), text);
        }
    }
}
