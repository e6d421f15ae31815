//! Names that earlier releases exported. New code does not use them.

use super::{Break, Position, ReadAllError, Start};

pub use super::{
    EncodeError as Refusal, Preallocation as Ahead, UnsupportedRequest as Unserved,
    has_segment_header as begins, open_all_read_only as look_at_all,
    open_read_only_from as look_from, open_read_only_if_exists as look,
    temporary_path as unfinished,
};

impl ReadAllError {
    #[doc(hidden)]
    pub fn words(&self, start: Start) -> (Position, String) {
        self.message(start)
    }
}

impl Break {
    #[doc(hidden)]
    pub fn words(&self) -> String {
        self.message()
    }
}
