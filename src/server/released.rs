//! Names that earlier releases exported. New code does not use them.

pub use super::{
    AppliedBatch as Done, ApplyOptions as Applying, BatchResult as Stepped, ClusterState as Known,
    CompactionHash as Kept, DefragmentError as Defragment, ListenerKind as Door,
    NodeStatus as Facts, REQUEST_TIMEOUT as PATIENCE, RESERVED_FILES as OWN_FILES,
    RunState as Life, TimeToLive as Left, UnsupportedEntry as Unserved, WriteRequest as Checked,
    is_write_error as of_writing,
};
pub use crate::os::signals::ignore_signal;
