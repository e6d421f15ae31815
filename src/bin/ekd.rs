//! `ekd`: a single-node etcd server.

use std::process::ExitCode;

use libmimalloc_sys::{mi_collect, mi_option_set_default, mi_option_t};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// `mi_option_purge_delay` of mimalloc.h, which the crate does not name.
const PURGE_DELAY: mi_option_t = 15;

/// The delay, in milliseconds, before freed memory returns to the system. With mimalloc's default
/// of one second, peak memory under load is 25% higher. With 10 ms, large range reads release and
/// reacquire memory, which costs 40% more CPU. `MIMALLOC_PURGE_DELAY` overrides this value.
const PURGE_DELAY_MS: i64 = 50;

#[expect(unsafe_code, reason = "an option of the allocator is set by a C function")]
fn main() -> ExitCode {
    // SAFETY: the function takes two integers, and may be called at any time.
    unsafe { mi_option_set_default(PURGE_DELAY, PURGE_DELAY_MS) };
    etcdkit::cmd::serve::main(std::env::args_os(), release_free_memory)
}

/// Returns the buffers of the index build to the system. An idle server would keep them.
#[expect(unsafe_code, reason = "mimalloc has only a C function for this")]
fn release_free_memory() {
    // SAFETY: it touches only free memory, and may be called at any time.
    unsafe { mi_collect(true) };
}
