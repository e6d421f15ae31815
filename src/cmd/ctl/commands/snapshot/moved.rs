//! `snapshot status` and `snapshot restore`, which only print the command for `ekutl`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::base::text::shell::quote;
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;

/// The flags of the commands that moved from etcdctl to etcdutl after 3.5.
#[derive(Debug, clap::Args)]
pub(crate) struct MovedArgs {
    #[arg(long, value_name = "string", hide = true)]
    pub data_dir: Option<OsString>,
    #[arg(long, value_name = "string", hide = true)]
    pub wal_dir: Option<OsString>,
    #[arg(long, value_name = "string", hide = true)]
    pub name: Option<OsString>,
    #[arg(long, value_name = "string", hide = true)]
    pub initial_cluster: Option<OsString>,
    #[arg(long, value_name = "string", hide = true)]
    pub initial_cluster_token: Option<OsString>,
    #[arg(long, value_name = "string", hide = true)]
    pub initial_advertise_peer_urls: Option<OsString>,
    #[arg(long, hide = true)]
    pub skip_hash_check: bool,
    #[arg(long, value_name = "uint", hide = true)]
    pub bump_revision: Option<u64>,
    #[arg(long, hide = true)]
    pub mark_compacted: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// Returns the error for the subcommand `name`. Its command has none of the connection flags.
pub(super) fn explain(name: &str, args: &MovedArgs, context: &CtlContext) -> Error {
    let mut files = args.args.clone();
    if files.is_empty() {
        files.push("FILE".into());
    }
    let mut flags = Vec::new();
    for given in &context.given {
        if !given.inherited || (name == "status" && given.name == "write-out") {
            flags.extend(given.canonical());
        }
    }
    let looks_like_flag = |file: &OsString| file != "-" && file.as_bytes().starts_with(b"-");
    let words = if files.iter().any(looks_like_flag) {
        [flags, vec!["--".into()], files].concat()
    } else {
        [files, flags].concat()
    };
    let words = Vec::from_iter(words.iter().map(|word| quote(&word.to_string_lossy())));
    Error::usage(format!("`snapshot {name}` works on files, not on a cluster"))
        .hint(format!("run `ekutl snapshot {name} {}`", words.join(" ")))
}
