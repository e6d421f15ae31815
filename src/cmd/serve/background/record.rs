//! What a ready server writes to its lock file.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::env::Variables;
use crate::server_config::{FLAGS, Flag, Kind, Values, may_show_value};
use crate::text::shell::quote;

#[derive(Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) pid: i32,
    pub(super) endpoint: String,
    pub(super) log: String,
    pub(super) is_temporary: bool,
    pub(super) flags: Flags,
    /// They can include root's password.
    pub(super) variables: Variables,
}

/// The value of every flag, in a form that does not depend on its spelling or its source.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Flags(BTreeMap<String, String>);

impl Flags {
    pub(super) fn new(values: &Values) -> Self {
        let flags = FLAGS.iter().filter(|flag| !["data-dir", "config-file"].contains(&flag.name));
        Self(flags.map(|flag| (flag.name.to_owned(), normalize(flag, values))).collect())
    }

    /// Describes each flag of the running server that `wanted` would change.
    pub(super) fn differences(&self, wanted: &Self) -> Vec<String> {
        let describe = |(name, own): (&String, &String)| {
            let wanted = wanted.0.get(name).filter(|wanted| *wanted != own)?;
            let has_login = own.contains('@') || wanted.contains('@');
            Some(if (may_show_value(name) || name == "seed") && !has_login {
                format!("--{name} is {}, not {}", quote(own), quote(wanted))
            } else {
                format!("--{name} differs")
            })
        };
        self.0.iter().filter_map(describe).collect()
    }
}

fn normalize(flag: &Flag, values: &Values) -> String {
    let text = values.text(flag.name);
    let is_path = matches!(flag.name.rsplit('-').next(), Some("file" | "dir" | "seed" | "from"));
    match flag.kind {
        _ if text.is_empty() => String::new(),
        Kind::Bool => values.boolean(flag.name).to_string(),
        Kind::Duration => format!("{:?}", values.duration(flag.name)),
        _ if is_path && !text.contains("://") => absolute(text),
        _ => text.to_owned(),
    }
}

pub(super) fn absolute(path: impl AsRef<std::path::Path>) -> String {
    let path = path.as_ref();
    std::path::absolute(path).as_deref().unwrap_or(path).display().to_string()
}
