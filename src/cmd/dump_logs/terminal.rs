//! Escapes control characters before they reach a terminal.

use std::io::{self, Write};

/// Escapes control characters other than newline and tab.
pub(super) fn plain(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '\n' | '\t' => plain.push(character),
            _ if character.is_control() => plain += &format!("\\x{:02x}", u32::from(character)),
            _ => plain.push(character),
        }
    }
    plain
}

/// A writer that escapes control characters if `escape` is set.
pub(super) struct Escaping<W> {
    pub(super) to: W,
    pub(super) escape: bool,
}

impl<W: Write> Write for Escaping<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.escape {
            self.to.write_all(plain(&String::from_utf8_lossy(bytes)).as_bytes())?;
        } else {
            self.to.write_all(bytes)?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped() {
        let said = "note: a\x1b[31m\x07.wal: x\ty \u{9b}2J é\n".as_bytes();
        let plain = "note: a\\x1b[31m\\x07.wal: x\ty \\x9b2J é\n".as_bytes();
        for (escape, want) in [(true, plain), (false, said)] {
            let mut to = Vec::new();
            Escaping { to: &mut to, escape }.write_all(said).unwrap();
            assert_eq!(to, want);
        }
    }
}
