//! The flags of `top` and `churn`.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;

use crate::analysis::{Grouping, Query, Scope};

#[derive(Debug, clap::Args)]
pub(crate) struct QueryArgs {
    /// Group keys by prefix, or by Kubernetes resource or namespace
    #[arg(long, value_name = "group", default_value = "prefix")]
    by: String,
    /// Count only the keys with this prefix
    #[arg(long, value_name = "string")]
    prefix: Option<OsString>,
    /// Number of key segments in a group (default: 2, or 1 after --prefix)
    #[arg(long, value_name = "uint")]
    depth: Option<usize>,
    /// Character that separates key segments
    #[arg(long, value_name = "char", default_value = "/")]
    delimiter: OsString,
    /// Maximum rows in each table, or 0 for all
    #[arg(long, value_name = "uint", default_value = "10")]
    limit: usize,
}

impl QueryArgs {
    pub(crate) fn query(&self) -> Result<Query, String> {
        let prefix = self.prefix.as_deref().unwrap_or_default().as_bytes();
        let grouping = match self.by.as_str() {
            "prefix" => Grouping::Prefix {
                skip: prefix.len(),
                depth: self.depth.unwrap_or(if prefix.is_empty() { 2 } else { 1 }),
                delimiter: parse_delimiter(&self.delimiter)?,
            },
            "resource" | "namespace" if self.depth.is_some() || self.delimiter != "/" => {
                return Err("--depth and --delimiter apply only to --by prefix".into());
            }
            "resource" => Grouping::Resource,
            "namespace" => Grouping::Namespace,
            other => {
                return Err(format!("--by must be prefix, resource or namespace, found {other:?}"));
            }
        };
        let limit = if self.limit == 0 { usize::MAX } else { self.limit };
        Ok(Query { scope: Scope::Prefix(prefix.to_vec()), grouping, limit })
    }
}

pub(crate) fn parse_delimiter(text: &OsStr) -> Result<u8, String> {
    match text.as_bytes() {
        [byte] => Ok(*byte),
        _ => Err(format!("--delimiter must be one ASCII character, found {text:?}")),
    }
}
