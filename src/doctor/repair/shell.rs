//! The shell commands that several plans share.

use std::path::{Path, PathBuf};

use crate::base::disk::unused_path;
use crate::base::text::shell::{quote, quote_path};
use crate::format::data_dir::layout;

/// Appends `suffix` to the file name, and also a number if that path exists.
pub(crate) fn unused(path: &Path, suffix: &str) -> PathBuf {
    unused_path(path, suffix, |candidate| candidate.symlink_metadata().is_ok())
}

/// Joins commands that must not be separated. Without the parentheses, `bash -e` would go on after
/// a failure of any but the last.
pub(crate) fn as_one(commands: &[String]) -> String {
    match commands {
        [only] => only.clone(),
        all => format!("({})", all.join(" && ")),
    }
}

/// Makes a silent check say why it fails.
pub(super) fn or_fail(check: String, message: &str) -> String {
    format!("{check} || (echo {} >&2; false)", quote(message))
}

pub(crate) fn rename(from: &Path, to: &Path) -> String {
    format!("mv {} {}", quote_path(from), quote_path(to))
}

pub(crate) fn set_aside(path: &Path) -> String {
    rename(path, &unused(path, layout::OLD_SUFFIX))
}
