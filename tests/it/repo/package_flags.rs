//! Runs `packaging/build` with scripts in place of the compilers.

use crate::support::shell::bash;

/// The stand-in for cargo prints its two sources of flags, and fails to end the build.
const SETUP: &str = r#"mkdir bin packaging
for program in x86_64-linux-gnu-gcc python3 rustc; do printf '#!/bin/sh\necho .\n' >"bin/$program"; done
printf '#!/bin/sh\necho "${RUSTFLAGS-unset} $CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUSTFLAGS"; exit 1\n' >bin/cargo
chmod +x bin/*
export PATH=$PWD/bin:$PATH CARGO_HOME=/cargo TARGET=x86_64-unknown-linux-gnu"#;

#[test]
fn rustflags_are_added_to_the_flags_of_the_package() {
    let scratch = tempfile::tempdir().unwrap();
    let copy = concat!("cp '", env!("CARGO_MANIFEST_DIR"), "/packaging/build' packaging");
    let build = "! RUSTFLAGS='-D warnings' bash packaging/build wheel";
    let flags = bash(scratch.path(), &format!("{SETUP}\n{copy}\n{build}"));
    let expected = "unset -D warnings --remap-path-prefix=/cargo/registry/src=/crates";
    assert!(flags.starts_with(expected), "{flags}");
}
