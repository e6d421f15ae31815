//! The flags and printers that the analysis commands of `ekctl` and `ekutl` share.

mod args;
mod browse;
pub(crate) mod deleted;
mod diff;
mod export;
mod format;
pub(crate) mod get_hints;
mod grep;
mod history;
pub(crate) mod k8s;
mod key_file;
mod kubernetes;
mod out_file;
mod selector;
pub(crate) mod tables;
mod tally;
mod tree;

pub(crate) use crate::text::count;
pub(crate) use args::{QueryArgs, check_revision, load_decoder, parse_delimiter};
pub(crate) use browse::BrowseFlags;
pub(crate) use diff::{Comparison, DiffFlags, warn_if_unmatched};
pub(crate) use export::{ExportFlags, unknown_outcome};
pub(crate) use format::{SummaryFormat, escape};
pub(crate) use grep::{GREP_HELP, GrepFlags};
pub(crate) use history::{HistoryFlags, HistoryView, Logged};
pub(crate) use key_file::{ChecksumArgs, key_file_hint};
pub(crate) use kubernetes::{KubernetesArgs, KubernetesFormat, KubernetesPrinter};
pub(crate) use out_file::OutFile;
pub(crate) use selector::{Positional, SelectorArgs};
pub(crate) use tally::note;
pub(crate) use tree::{Tree, TreeFlags};
