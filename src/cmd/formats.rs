//! The sets of output formats that several commands share.
//!
//! A command declares its set with `#[command(arg = formats::report())]`. Help, completion and the
//! hint for a rejected `-w` all come from that declaration. A test runs every listed format.

use clap::Arg;

pub(super) use super::cobra::formats as of;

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

/// Kubernetes objects.
pub(super) fn objects() -> Arg {
    of(&["json", "ndjson", "yaml"])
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
