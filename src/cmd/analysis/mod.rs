//! The flags and printers that the analysis commands of `ekctl` and `ekutl` share.

mod args;
mod export;
mod format;
mod history;
mod kubernetes;
mod out_file;
pub(crate) mod tables;

pub(crate) use args::{QueryArgs, parse_delimiter};
pub(crate) use export::ExportFlags;
pub(crate) use format::{SummaryFormat, count, escape};
pub(crate) use history::{HistoryView, Logged};
pub(crate) use kubernetes::{KubernetesArgs, KubernetesFormat, KubernetesPrinter};
pub(crate) use out_file::OutFile;
