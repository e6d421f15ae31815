//! The flags of `top` and `churn`, and checks of flags that several commands have.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use crate::base::diagnostic::Diagnostic;
use crate::cmd::selection::SelectorArgs;
use crate::keys::analysis::{Grouping, UsageQuery};
use crate::keys::kubernetes::{EncryptionKeyring, ObjectDecoder};

const PREFIX_ONLY: &str = "--depth and --delimiter apply only to --by prefix";

#[derive(Debug, clap::Args)]
pub(crate) struct QueryArgs {
    /// Group keys by prefix, or by Kubernetes resource or namespace
    #[arg(long, value_name = "group", default_value = "prefix")]
    by: String,
    #[command(flatten)]
    keys: SelectorArgs,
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
    /// Also returns up to `inputs` files from the positional arguments.
    pub(crate) fn query(
        &self,
        args: &[OsString],
        inputs: usize,
    ) -> Result<(UsageQuery, Vec<OsString>), Diagnostic> {
        self.query_by(&self.by, args, inputs)
    }

    /// Like [`Self::query`], and accepts `--by user`. The query then has the default groups.
    pub(crate) fn query_of_wal(
        &self,
        args: &[OsString],
    ) -> Result<(UsageQuery, Vec<OsString>), Diagnostic> {
        match self.by.as_str() {
            "user" if self.depth.is_some() || self.delimiter != "/" => Err(PREFIX_ONLY.into()),
            "user" => self.query_by("prefix", args, 1),
            "prefix" | "resource" | "namespace" => self.query(args, 1),
            other => {
                Err(format!("--by must be prefix, resource, namespace or user, found {other:?}")
                    .into())
            }
        }
    }

    pub(crate) fn is_by_user(&self) -> bool {
        self.by == "user"
    }

    fn query_by(
        &self,
        by: &str,
        args: &[OsString],
        inputs: usize,
    ) -> Result<(UsageQuery, Vec<OsString>), Diagnostic> {
        let (selector, files) = self.keys.needing_root(by != "prefix").with_inputs(args, inputs)?;
        let grouping = match by {
            "prefix" => Grouping::Prefix {
                depth: self.depth.unwrap_or(if selector.without_patterns().is_all() {
                    2
                } else {
                    1
                }),
                delimiter: parse_delimiter(&self.delimiter)?,
            },
            "resource" | "namespace" if self.depth.is_some() || self.delimiter != "/" => {
                return Err(PREFIX_ONLY.into());
            }
            "resource" => Grouping::Resource,
            "namespace" => Grouping::Namespace,
            "user" => {
                return Err(Diagnostic::new("only the WAL records users")
                    .hint("run `ekutl churn --by user` on a member's data directory"));
            }
            other => {
                return Err(
                    format!("--by must be prefix, resource or namespace, found {other:?}").into()
                );
            }
        };
        let limit = if self.limit == 0 { usize::MAX } else { self.limit };
        Ok((UsageQuery { selector, grouping, limit }, files))
    }
}

pub(crate) fn parse_delimiter(text: &OsStr) -> Result<u8, String> {
    match text.as_bytes() {
        [byte] => Ok(*byte),
        _ => Err(format!("--delimiter must be one ASCII character, found {text:?}")),
    }
}

/// Returns the value of `--rev`, or 0 for the current revision.
pub(crate) fn check_revision(flag: Option<i64>) -> Result<i64, String> {
    match flag.unwrap_or(0) {
        ..0 => Err("--rev must not be negative".into()),
        revision => Ok(revision),
    }
}

/// Returns a decoder with the keys of `--encryption-config`.
pub(crate) fn load_decoder(config: Option<&Path>) -> Result<ObjectDecoder, String> {
    let keyring =
        config.map(EncryptionKeyring::load).transpose().map_err(|error| error.to_string())?;
    Ok(ObjectDecoder::new(keyring.unwrap_or_default()))
}
