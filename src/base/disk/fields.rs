//! Bounds-checked decoding of fixed-width fields.

/// The error for a field that extends past the end of the input.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{wanted} bytes wanted, {left} left")]
pub struct Short {
    pub wanted: usize,
    pub left: usize,
}

/// Reads fixed-width fields from the front of a slice.
#[derive(Debug, Clone)]
pub struct Fields<'a> {
    rest: &'a [u8],
}

impl<'a> Fields<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// Returns the unread bytes.
    pub fn rest(&self) -> &'a [u8] {
        self.rest
    }

    pub fn take(&mut self, length: usize) -> Result<&'a [u8], Short> {
        let Some((head, rest)) = self.rest.split_at_checked(length) else {
            return Err(Short { wanted: length, left: self.rest.len() });
        };
        self.rest = rest;
        Ok(head)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], Short> {
        let Some((head, rest)) = self.rest.split_first_chunk::<N>() else {
            return Err(Short { wanted: N, left: self.rest.len() });
        };
        self.rest = rest;
        Ok(*head)
    }

    pub fn u8(&mut self) -> Result<u8, Short> {
        self.array::<1>().map(|[byte]| byte)
    }

    pub fn u16_le(&mut self) -> Result<u16, Short> {
        self.array().map(u16::from_le_bytes)
    }

    pub fn u32_le(&mut self) -> Result<u32, Short> {
        self.array().map(u32::from_le_bytes)
    }

    pub fn u64_le(&mut self) -> Result<u64, Short> {
        self.array().map(u64::from_le_bytes)
    }

    pub fn u64_be(&mut self) -> Result<u64, Short> {
        self.array().map(u64::from_be_bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_read_in_order_and_a_short_read_fails() {
        let mut fields = Fields::new(&[1, 2, 0, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 4]);
        assert_eq!(fields.u8(), Ok(1));
        assert_eq!(fields.u16_le(), Ok(2));
        assert_eq!(fields.u32_le(), Ok(3));
        assert_eq!(fields.clone().u64_be(), Ok(4));
        assert_eq!(fields.take(9), Err(Short { wanted: 9, left: 8 }));
    }
}
