//! Reads one page without interpreting its elements.

use crate::base::disk;
use crate::format::bolt::{self, Fault, Page, Pgid, Reader};

/// A page could not be read. The messages match those of bbolt 1.5.
#[derive(Debug, thiserror::Error)]
pub enum PageError {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    /// The file ends before the page does.
    #[error("EOF")]
    PastEnd,
    #[error("error: invalid value due to unexpected Page id: {found} != {expected}")]
    Id { expected: Pgid, found: Pgid },
    #[error(
        "error: invalid value, Page claims to have {overflow} overflow pages (>=hwm={hwm}). \
         Interrupting to avoid risky OOM"
    )]
    Overflow { overflow: u32, hwm: Pgid },
}

impl PageError {
    /// Returns an error that also gives the file, the offset, and the expected and actual values.
    pub fn placed(self, reader: &Reader<'_>, id: Pgid) -> bolt::Error {
        let offset = reader.offset(id);
        let size = u64::from(reader.page_size());
        let fault = match self {
            Self::Disk(error) => return error.into(),
            Self::PastEnd => {
                Fault::PastEnd { length: reader.image().len(), needs: offset.saturating_add(size) }
            }
            Self::Id { expected, found } => Fault::Id { expected, found },
            Self::Overflow { overflow, hwm } => Fault::Overflow { overflow, hwm },
        };
        reader.corrupt(offset, id, &fault)
    }
}

/// Reads a page of any type, including its overflow pages.
pub fn read_page<'i>(reader: &Reader<'i>, id: Pgid) -> Result<Page<'i>, PageError> {
    let size = reader.page_size() as usize;
    let header = match reader.header(id)? {
        Ok(header) => header,
        Err(_) => return Err(PageError::PastEnd),
    };
    let offset = reader.offset(id);
    let image = reader.image();
    let bytes = |length| match image.bytes(offset, length) {
        Ok(bytes) => Ok(bytes),
        Err(disk::Error::PastEnd { .. }) => Err(PageError::PastEnd),
        Err(error) => Err(error.into()),
    };
    let first = bytes(size)?;
    if header.id != id {
        return Err(PageError::Id { expected: id, found: header.id });
    }
    let overflow = header.overflow;
    let hwm = reader.tx().meta().hwm;
    // As in bbolt, a nonzero overflow count must be below the high-water mark minus 3. The 3 stands
    // for the two meta pages and this page.
    if u64::from(overflow) >= hwm.0.saturating_sub(3) && overflow > 0 {
        return Err(PageError::Overflow { overflow, hwm });
    }
    let whole =
        if overflow == 0 { first } else { bytes(size.saturating_mul(overflow as usize + 1))? };
    Ok(Page::raw(header, offset, id, whole))
}
