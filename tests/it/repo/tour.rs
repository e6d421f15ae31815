//! Checks that `examples/tour.sh` explains a failed build.

use crate::support::fixtures::path_with_space;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

/// Runs the tour with a `cargo` that fails with `message`, and returns what the tour adds to it.
fn advice_after(message: &str) -> String {
    let home = tempfile::tempdir().unwrap();
    let script = r#"cargo() { echo "$MESSAGE" >&2; return 101; }; export -f cargo; "$TOUR""#;
    let mut command = bash_command(home.path(), script);
    command.env("TOUR", path_with_space("examples/tour.sh"));
    let outcome = Outcome::from(command.env("MESSAGE", message).output().unwrap()).exits(101);
    outcome.stderr.strip_prefix(message).unwrap().trim().to_owned()
}

#[test]
fn failed_build_names_what_is_missing() {
    let rust = concat!("needs Rust ", env!("CARGO_PKG_RUST_VERSION"));
    for (message, advice) in [
        ("error: linker `cc` not found", "needs a C compiler"),
        ("error occurred in cc-rs: failed to find tool \"gcc\"", "needs a C compiler"),
        ("error: rustc 1.85.0 is not supported by the following packages:", rust),
        ("feature `edition2024` is required", rust),
        ("this version of Cargo is older than the `2024` edition", rust),
        ("tour.sh: line 9: cargo: command not found", rust),
        ("process didn't exit successfully: `rustc` (signal: 9, SIGKILL: kill)", "4 GiB"),
        ("rustc-LLVM ERROR: out of memory", "4 GiB"),
        ("memory allocation of 4096 bytes failed", "4 GiB"),
    ] {
        assert!(advice_after(message).contains(advice), "{message}");
    }
    assert_eq!(advice_after("error: failed to download `bytes`"), "");
}
