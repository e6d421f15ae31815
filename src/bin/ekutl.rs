//! `ekutl`, also under the name `etcdutl`.

use std::process::ExitCode;

fn main() -> ExitCode {
    etcdkit::cmd::utl::main(std::env::args_os())
}
