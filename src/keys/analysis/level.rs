//! One level of a directory of keys.

/// The names directly below a prefix.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Level<'a> {
    pub(crate) prefix: &'a [u8],
    /// It must not be empty.
    pub(crate) delimiter: &'a [u8],
}

impl Level<'_> {
    /// Returns the subdirectory that `key` is inside, with its final delimiter. A key that ends at
    /// that delimiter is a name of this level, and is inside none.
    pub(crate) fn subdirectory<'k>(&self, key: &'k [u8]) -> Option<&'k [u8]> {
        let mut rest = key.strip_prefix(self.prefix)?;
        // The delimiter that completes the prefix is not a level.
        if !self.prefix.ends_with(self.delimiter) {
            rest = rest.strip_prefix(self.delimiter).unwrap_or(rest);
        }
        let at = rest.windows(self.delimiter.len()).position(|it| it == self.delimiter)?;
        let inside = rest.len() - at - self.delimiter.len();
        if inside == 0 { None } else { Some(&key[..key.len() - inside]) }
    }
}
