//! The sets of output formats that the commands accept.
//!
//! A command declares its set with `#[command(arg = formats::report())]`. Help, completion,
//! [`parse`] and the hint for a rejected `-w` all use that declaration. A test runs every command
//! in every format.

use clap::{Arg, ValueEnum};

use super::output::OutputFormat::{
    self, Fields, Json, K8sJson, K8sYaml, Ndjson, Protobuf, Raw, Simple, Table, Yaml,
};
use super::output::ShowError;
pub(super) use super::parser::with_variant;
use super::parser::{self, Inherited};
use super::{Error, Mode};

fn set(formats: &[OutputFormat]) -> Arg {
    parser::formats(&Vec::from_iter(formats.iter().map(|format| format.name())))
}

/// Returns whether any command has this format. `text` is the default of `ek-dump-db`.
pub(super) fn is_format(name: &[u8]) -> bool {
    name == b"text" || OutputFormat::value_variants().iter().any(|it| it.name().as_bytes() == name)
}

/// Parses the value of `--write-out`.
///
/// Native mode rejects a format that the command does not declare. etcd's tools fail only when they
/// print the result.
pub(super) fn parse(name: &str, mode: Mode, command: &Inherited) -> Result<OutputFormat, Error> {
    let format = OutputFormat::value_variants().iter().find(|format| format.name() == name);
    let format = *format.ok_or_else(Error::unknown_format)?;
    let declares = |format: OutputFormat| command.declares_format(format.name());
    match mode {
        Mode::Compat if format.is_in_etcd() => Ok(format),
        Mode::Native if declares(format) => Ok(format),
        Mode::Native if !format.is_kubernetes() && declares(Json) => {
            Err(ShowError::Unsupported(format).into())
        }
        // A command without JSON prints text in any format, as in etcdctl.
        Mode::Native if !format.is_kubernetes() => Ok(format),
        _ => Err(Error::unknown_format()),
    }
}

/// Every value of `ekctl -w` in native mode, apart from the Kubernetes formats.
pub(super) fn online() -> Arg {
    set(&[Fields, Json, Protobuf, Simple, Table, Ndjson, Yaml, Raw])
}

/// Every value of `ekutl -w` in native mode.
pub(super) fn offline() -> Arg {
    set(&[Fields, Json, K8sJson, K8sYaml, Ndjson, Protobuf, Raw, Simple, Table, Yaml])
}

/// The key that holds a lock or leads an election.
pub(super) fn holder() -> Arg {
    online()
}

/// The key that holds a lock, or the list of locks.
pub(super) fn locks() -> Arg {
    with_variant(holder(), "ls", &summary())
}

/// A protobuf message.
pub(super) fn message() -> Arg {
    set(&[Json, Protobuf, Simple, Ndjson, Yaml])
}

/// A protobuf message that also has the `fields` format.
pub(super) fn response() -> Arg {
    set(&[Fields, Json, Protobuf, Simple, Ndjson, Yaml])
}

/// A response that also fits a table.
pub(super) fn list() -> Arg {
    set(&[Fields, Json, Protobuf, Simple, Table, Ndjson, Yaml])
}

/// A result that etcd has no message for.
pub(super) fn report() -> Arg {
    set(&[Json, Simple, Ndjson, Yaml])
}

/// A report that also accepts `table`.
pub(super) fn summary() -> Arg {
    set(&[Json, Simple, Table, Ndjson, Yaml])
}

/// A status or a hash, which etcd's tools cannot print as protobuf.
pub(super) fn status() -> Arg {
    set(&[Fields, Json, Simple, Table, Ndjson, Yaml])
}

/// The response to the revocation of a lease, which etcdctl cannot print as protobuf.
pub(super) fn revocation() -> Arg {
    set(&[Fields, Json, Simple, Ndjson, Yaml])
}

/// Lines of text, or their JSON.
pub(super) fn listing() -> Arg {
    set(&[Json, Simple, Ndjson])
}

/// The response to a deletion, or the keys of its dry run.
pub(super) fn deletion() -> Arg {
    with_variant(response(), "--dry-run", &listing())
}

/// The response to a change of membership, or the report of its dry run.
pub(super) fn member_change() -> Arg {
    with_variant(message(), "--dry-run", &report())
}

/// Keys with their values. etcd has no message for deleted keys.
pub(super) fn keys() -> Arg {
    let live = set(&[Fields, Json, Protobuf, Simple, Table, Ndjson, Yaml, Raw, K8sJson, K8sYaml]);
    let deleted = set(&[Json, Simple, Table, Ndjson, Yaml, Raw, K8sJson, K8sYaml]);
    with_variant(live, "--deleted", &deleted)
}

/// The value of one key.
pub(super) fn value() -> Arg {
    set(&[Json, Simple, Ndjson, Yaml, Raw])
}

/// The events of a watch.
pub(super) fn events() -> Arg {
    set(&[Fields, Json, Protobuf, Simple, Table, Ndjson, Yaml, K8sJson, K8sYaml])
}

/// Past revisions of keys.
pub(super) fn history() -> Arg {
    set(&[Json, Simple, Table, Ndjson, Yaml, K8sJson, K8sYaml])
}

/// Kubernetes objects.
pub(super) fn objects() -> Arg {
    set(&[Json, Simple, Ndjson, Yaml, K8sJson, K8sYaml])
}

/// As in etcdctl, the command accepts any format and prints text.
pub(super) fn text_only() -> Arg {
    set(&[Simple])
}

/// Like [`text_only`], and the help says so.
pub(super) fn no_effect() -> Arg {
    text_only().help("No effect on this command")
}

/// Scripts read the text that `-w json` prints, so JSON needs `--json` or `-w ndjson`.
pub(super) fn json_flag() -> Arg {
    set(&[Ndjson, Simple]).help("ndjson equals --json; other formats have no effect")
}
