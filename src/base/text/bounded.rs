//! Reads input that may never end, such as a pipe or a device that was named by mistake.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// A reader that fails once its input exceeds a limit. The error states the limit.
#[derive(Debug)]
pub(crate) struct Bounded<R> {
    input: R,
    limit: u64,
    read: u64,
}

impl<R> Bounded<R> {
    pub(crate) fn new(input: R, limit: u64) -> Self {
        Self { input, limit, read: 0 }
    }

    pub(crate) fn get_mut(&mut self) -> &mut R {
        &mut self.input
    }

    /// Applies the limit to the input that follows, such as the next line.
    pub(crate) fn restart(&mut self) {
        self.read = 0;
    }

    fn describe_limit(&self) -> String {
        match self.limit {
            limit if limit.is_multiple_of(1 << 30) => format!("{} GiB", limit >> 30),
            limit if limit.is_multiple_of(1 << 20) => format!("{} MiB", limit >> 20),
            limit => format!("{limit} bytes"),
        }
    }
}

impl<R: Read> Read for Bounded<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        // At the limit, read one more byte to see whether the input goes on.
        let room = self.limit.saturating_sub(self.read).clamp(1, buffer.len().max(1) as u64);
        let count = self.input.by_ref().take(room).read(buffer)?;
        self.read += count as u64;
        if self.read > self.limit {
            let message = format!("the input exceeds {}", self.describe_limit());
            return Err(io::Error::new(io::ErrorKind::InvalidData, message));
        }
        Ok(count)
    }
}

/// Reads all of `input`, which may have up to `limit` bytes.
pub(crate) fn read(input: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut input = Bounded::new(input, limit);
    let mut bytes = Vec::new();
    match input.read_to_end(&mut bytes) {
        Ok(_) => Ok(bytes),
        Err(error) if error.kind() == io::ErrorKind::OutOfMemory => {
            let read = input.read >> 20;
            let limit = input.describe_limit();
            let message = format!("out of memory after {read} MiB of input; the limit is {limit}");
            Err(io::Error::new(error.kind(), message))
        }
        Err(error) => Err(error),
    }
}

/// Reads a file, which may have up to `limit` bytes.
pub(crate) fn read_file(path: impl AsRef<Path>, limit: u64) -> io::Result<Vec<u8>> {
    read(File::open(path)?, limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn input_may_reach_the_limit_but_not_pass_it() {
        for (limit, text) in [(2, "2 bytes"), (5000, "5000 bytes"), (1 << 20, "1 MiB")] {
            let input = |length| io::repeat(7).take(length);
            assert_eq!(read(input(limit), limit).unwrap(), vec![7; limit as usize]);
            for length in [limit + 1, u64::MAX] {
                let error = read(input(length), limit).unwrap_err();
                assert_eq!(error.to_string(), format!("the input exceeds {text}"));
            }
        }
    }
}
