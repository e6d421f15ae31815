//! The sets of output formats that several commands share.
//!
//! A command declares its set with `#[command(arg = formats::report())]`. Help, completion,
//! [`check`] and the hint for a rejected `-w` all use that declaration. A test runs every command
//! in every format.

use clap::Arg;

use super::Error;
use super::output::{Format, ShowError};
use super::parser::Inherited;
pub(super) use super::parser::{formats as of, with_variant};

/// Rejects a format that the command does not declare. Only native mode calls this, because etcd's
/// tools fail after they have done their work.
pub(super) fn check(name: &str, command: &Inherited) -> Result<(), Error> {
    if !command.rejects_format(name) {
        return Ok(());
    }
    let format = Format::named_in_native_mode(name).ok_or_else(Error::unknown_format)?;
    Err(ShowError::Unsupported(format).into())
}

/// Every value of `ekctl -w` in native mode, apart from the Kubernetes formats.
pub(super) const ALL: &[&str] =
    &["fields", "json", "protobuf", "simple", "table", "ndjson", "yaml", "raw"];

/// A protobuf message.
pub(super) fn message() -> Arg {
    of(&["json", "protobuf", "simple", "ndjson", "yaml"])
}

/// A protobuf message that also has the `fields` format.
pub(super) fn response() -> Arg {
    of(&["fields", "json", "protobuf", "simple", "ndjson", "yaml"])
}

/// A response that also fits a table.
pub(super) fn list() -> Arg {
    of(&["fields", "json", "protobuf", "simple", "table", "ndjson", "yaml"])
}

/// A result that etcd has no message for.
pub(super) fn report() -> Arg {
    of(&["json", "simple", "ndjson", "yaml"])
}

/// A report that also accepts `table`.
pub(super) fn summary() -> Arg {
    of(&["json", "simple", "table", "ndjson", "yaml"])
}

/// The response to a change of membership, or the report of its dry run.
pub(super) fn member_change() -> Arg {
    with_variant(message(), "--dry-run", &report())
}

/// Keys with their values. etcd has no message for deleted keys.
pub(super) fn keys() -> Arg {
    let live = of(&[
        "fields", "json", "protobuf", "simple", "table", "ndjson", "yaml", "raw", "k8s-json",
        "k8s-yaml",
    ]);
    let deleted = of(&["json", "simple", "table", "ndjson", "yaml", "raw", "k8s-json", "k8s-yaml"]);
    with_variant(live, "--deleted", &deleted)
}

/// Kubernetes objects.
pub(super) fn objects() -> Arg {
    of(&["json", "simple", "ndjson", "yaml", "k8s-json", "k8s-yaml"])
}

/// As in etcdctl, the command accepts any format and prints text.
pub(super) fn text_only() -> Arg {
    of(&["simple"])
}

/// Like [`text_only`], and the help says so.
pub(super) fn no_effect() -> Arg {
    text_only().help("No effect on this command")
}

/// Scripts read the text that `-w json` prints, so JSON needs `--json` or `-w ndjson`.
pub(super) fn json_flag() -> Arg {
    of(&["ndjson", "simple"]).help("ndjson equals --json; other formats have no effect")
}
