//! The NDJSON export format, which `docs/reference/formats/key-files.md` specifies.
//!
//! ```text
//! {"type":"header","format":"etcdkit-export","version":1,"revision":9}
//! {"type":"lease","id":"694d5765fc71500b","ttl":60}
//! {"type":"key","key":"a","value":"1","lease":"694d5765fc71500b",...}
//! {"type":"end","records":2,"crc32":"..."}
//! ```

mod extent;
mod get_output;
mod line;
mod reader;
mod validated;
mod writer;

pub(crate) use extent::Extent;
pub(crate) use get_output::GetOutput;
pub(crate) use line::SIGNATURE;
pub(crate) use reader::{MAX_RECORD_BYTES, ReadError, fuzz};
pub(crate) use validated::{ExportPairs, ValidatedExport};
pub(crate) use writer::{ExportSummary, ExportWriter, LeaseTtls};
