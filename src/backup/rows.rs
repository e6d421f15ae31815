//! Reads the rows of a change file one at a time, because a small file can expand to any size.
//!
//! ```text
//!  zstd( | length: varint | mvccpb.KeyValue | ... )
//! ```

use std::io::{BufRead, BufReader, Read, Take};

/// etcd's peers exchange no larger message, so no cluster can hold a larger row.
const MAX_ROW_LENGTH: u64 = 512 << 20;

/// The compressed rows of one file.
pub(super) struct Rows {
    compressed: Vec<u8>,
    /// The uncompressed length that the header declares.
    length: u64,
}

/// The rows cannot be decompressed, or do not have the declared length.
#[derive(Debug)]
pub(super) struct CorruptRows;

impl Rows {
    pub(super) fn new(compressed: Vec<u8>, length: u64) -> Self {
        Self { compressed, length }
    }

    pub(super) fn reader(&self) -> Result<RowReader<'_>, CorruptRows> {
        let source: Box<dyn Read> = if self.compressed.is_empty() {
            Box::new(std::io::empty())
        } else {
            Box::new(zstd::Decoder::with_buffer(&self.compressed[..]).map_err(|_| CorruptRows)?)
        };
        let source = BufReader::with_capacity(64 << 10, source).take(self.length);
        Ok(RowReader { source, row: Vec::new() })
    }

    /// Checks that every row can be read.
    pub(super) fn check(&self) -> Result<(), CorruptRows> {
        let mut reader = self.reader()?;
        while reader.next_row()?.is_some() {}
        Ok(())
    }
}

pub(super) struct RowReader<'a> {
    source: Take<BufReader<Box<dyn Read + 'a>>>,
    row: Vec<u8>,
}

impl RowReader<'_> {
    /// Returns the next encoded `KeyValue`.
    pub(super) fn next_row(&mut self) -> Result<Option<&[u8]>, CorruptRows> {
        if self.source.limit() == 0 {
            let is_end = self.source.get_mut().fill_buf().is_ok_and(<[u8]>::is_empty);
            return if is_end { Ok(None) } else { Err(CorruptRows) };
        }
        let length = self.read_length().filter(|length| (1..=MAX_ROW_LENGTH).contains(length));
        let length = length.ok_or(CorruptRows)?;
        self.row.clear();
        match self.source.by_ref().take(length).read_to_end(&mut self.row) {
            Ok(count) if count as u64 == length => Ok(Some(&self.row)),
            _ => Err(CorruptRows),
        }
    }

    fn read_length(&mut self) -> Option<u64> {
        let mut prefix = [0; 10];
        for index in 0..prefix.len() {
            self.source.read_exact(&mut prefix[index..=index]).ok()?;
            if prefix[index] < 0x80 {
                return prost::encoding::decode_varint(&mut &prefix[..=index]).ok();
            }
        }
        None
    }
}
