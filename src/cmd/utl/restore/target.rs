//! Explains why a directory cannot take a restore.

use std::io::ErrorKind;

use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::format::data_dir::layout;
use crate::maintain::{InPlaceError, Occupant, RestoreError};
use crate::recovery::preflight::TargetError;

const EMPTY_DISK: &str = "--in-place needs the member's existing data directory; on an empty disk, \
    use --config, or leave out --in-place";

/// Like [`explain`], for a restore with `--config`.
pub(super) fn explain_configured(error: TargetError) -> Error {
    let hint = match &error {
        TargetError::Missing { path, source } if source.kind() == ErrorKind::NotFound => format!(
            "the configuration does not name this directory; to restore there, first run `mkdir -p \
             {}`",
            quote_path(path)
        ),
        TargetError::Missing { .. } | TargetError::NoMember { .. } => {
            "pass etcd's data directory as --data-dir, or an empty directory".to_owned()
        }
        _ => return explain(error),
    };
    Error::new(error).hint(hint)
}

pub(super) fn explain(error: TargetError) -> Error {
    let hints = match &error {
        TargetError::Missing { .. } | TargetError::NoMember { .. } => {
            vec![EMPTY_DISK.to_owned()]
        }
        TargetError::Held { data_dir } => {
            vec![format!("stop it with `ekd stop --data-dir {}`", quote_path(data_dir))]
        }
        TargetError::MemberDirectory { data_dir, .. } => {
            vec![format!("pass etcd's --data-dir, which is probably {}", quote_path(data_dir))]
        }
        TargetError::AboveDataDirectory { inner, .. } => {
            let inner = Vec::from_iter(inner.iter().map(|path| quote_path(path))).join(" or ");
            vec![
                format!("pass etcd's --data-dir, which is probably {inner}"),
                "if that is only an old copy, move it out of this directory".to_owned(),
            ]
        }
        TargetError::OtherOwner { .. } => {
            vec!["run the command as that user, or with sudo".to_owned()]
        }
        TargetError::MissingWal { .. } => {
            vec![
                "mount its disk; if the WAL is lost, create the directory for etcd's user"
                    .to_owned(),
            ]
        }
        TargetError::NoWal { wal } => vec![
            format!("if etcd has no --wal-dir, add --wal-dir {}", quote_path(wal)),
            "otherwise, pass the same --wal-dir as etcd has".to_owned(),
        ],
        TargetError::Link { .. } | TargetError::Restore(_) | TargetError::InPlace(_) => Vec::new(),
    };
    match error {
        TargetError::Restore(error) => name_contents(error),
        TargetError::InPlace(error) => explain_in_place(error),
        error => Error::new(error).hints(hints),
    }
}

fn explain_in_place(error: InPlaceError) -> Error {
    let hint = match error {
        InPlaceError::Restore(error) => return error.into(),
        InPlaceError::OtherWal { .. } => "run that command again, with the same --wal-dir",
        InPlaceError::NoDirectory { .. } | InPlaceError::NoExchange(_) => return Error::new(error),
        InPlaceError::Running { .. } => {
            "stop etcd and whatever restarts it; --timeout waits for it to exit"
        }
        InPlaceError::NotDurable { .. } => "check the disk before you start etcd",
    };
    Error::new(error).hint(hint)
}

/// Adds the contents of an occupied target directory to the error.
fn name_contents(error: RestoreError) -> Error {
    const MAX_NAMES: usize = 5;
    let RestoreError::Occupied { data_dir, occupant: Occupant::Other } = &error else {
        return error.into();
    };
    if data_dir.join(layout::MEMBER).is_file() {
        let hint = "a restore in place or its undo was interrupted; run that command again";
        return Error::from(error).without_hints().hint(hint);
    }
    let entries = data_dir.read_dir().into_iter().flatten().flatten();
    let mut names: Vec<_> = entries.map(|entry| format!("{:?}", entry.file_name())).collect();
    names.sort();
    let found = match names.len() {
        0 if data_dir.is_file() => "it is a file".to_owned(),
        0 => return error.into(),
        1..=MAX_NAMES => format!("it contains {}", names.join(", ")),
        all => {
            format!("it contains {} and {} more", names[..MAX_NAMES].join(", "), all - MAX_NAMES)
        }
    };
    let hint = format!("{found}; move the old data aside, or choose a new or empty directory");
    let in_place = data_dir
        .join(layout::MEMBER)
        .is_dir()
        .then_some("to replace a stopped member's data and keep the old files, add --in-place");
    Error::from(error).without_hints().hint(hint).hints(in_place)
}
