//! The flags of both `browse` commands. They exist even without the feature `browse`.

use std::ffi::OsString;

use super::KubernetesArgs;
use crate::cmd::selection::SelectorArgs;

#[derive(Debug, clap::Args)]
pub(crate) struct BrowseFlags {
    #[command(flatten)]
    pub(crate) selector: SelectorArgs,
    /// Character that separates key segments
    #[arg(long, value_name = "char", default_value = "/")]
    pub(crate) delimiter: OsString,
    #[command(flatten)]
    pub(crate) kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    pub(crate) args: Vec<OsString>,
}

#[cfg(feature = "browse")]
impl BrowseFlags {
    /// Returns whether an argument names a file or a data directory.
    pub(crate) fn names_input(&self) -> bool {
        self.args.iter().any(crate::cmd::selection::is_input)
    }
}

#[cfg(not(feature = "browse"))]
impl BrowseFlags {
    pub(crate) fn unavailable() -> crate::cmd::Error {
        crate::cmd::Error::new("this build does not include the browser")
            .hint("build etcdkit with `--features browse`, or use `tree`, `history` and `grep`")
    }
}
