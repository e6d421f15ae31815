//! `ek-dump-logs`, which also runs as `etcd-dump-logs`.
//!
//! | Module | Output |
//! |---|---|
//! | `normal` | One line per entry, in the format of etcd-dump-logs 3.6 |
//! | `raw` | Every record as it was written, in the same tool's raw format |
//! | `all` | Every record with its offset and state, and any damage |
//! | `frames` | Every frame with its length, padding and CRC, and any damage |
//! | `json` | The output of `normal` or `all` as one object per line |
//! | `table` | One readable line per entry, without values |

mod all;
mod args;
mod damage;
mod decoder;
mod errors;
mod frames;
mod json;
mod kubernetes;
mod normal;
mod open;
mod paths;
mod raw;
mod row;
mod run;
mod select;
mod table;

pub(super) use args::Cli;
pub(in crate::cmd) use row::entry_type_names;
pub use run::run;

use paths::{Paths, base, path_for_mode};
