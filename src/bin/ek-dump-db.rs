//! `ek-dump-db`, also under the names `etcd-dump-db` and `bbolt`.

use std::process::ExitCode;

/// musl's allocator has one lock for all threads.
#[cfg(target_env = "musl")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    etcdkit::cmd::dump_db::main(std::env::args_os())
}
