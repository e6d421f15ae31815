//! `ek-dump-logs`: prints the entries of a write-ahead log.

use std::process::ExitCode;

fn main() -> ExitCode {
    let args: Vec<_> = std::env::args_os().collect();
    etcdkit::cmd::dump_logs::run(&args).into()
}
