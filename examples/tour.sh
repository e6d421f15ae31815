#!/usr/bin/env bash
# Builds etcdkit, then loses some keys on a temporary server and gets them back.
set -euo pipefail

say() { printf '\n# %s\n' "$1"; }
show() { printf '$ %s\n' "$1" && eval "$1"; }

story() {
  say "Write some keys."
  show 'ekctl put /shop/color blue'
  show 'ekctl put /shop/color green'
  show 'ekctl put /shop/limit 100'

  say "Back them up."
  show 'ekctl snapshot save backup.db'

  say "Delete them by mistake."
  show 'ekctl del --prefix /shop/'

  say "See what happened to a key."
  show 'ekctl history /shop/color'

  say "Read the backup without a server."
  show 'ekutl get --prefix /shop/ backup.db'

  say "Get the keys back. No other key changes, and the server keeps running."
  show 'ekctl revert --prefix /shop/ --from backup.db'
  show 'ekctl get --prefix /shop/'
}

explain_failed_build() {
  if grep -qE 'cargo: command not found|rustc .* is not supported|edition2024|2024. edition' "$1"; then
    echo "The build needs Rust $(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml) or later."
    echo "Run 'rustup update', or install Rust from https://rustup.rs."
  elif grep -qiE 'linker .* not found|failed to find tool|xcode-select|xcrun: error' "$1"; then
    echo "The build needs a C compiler. On Debian or Ubuntu, install build-essential."
    echo "On macOS, run 'xcode-select --install'."
  elif grep -qiE 'signal:? 9|out of memory|memory allocation of|cannot allocate memory' "$1"; then
    echo "The compiler probably ran out of memory. The build needs about 4 GiB."
    echo "Free some memory, or use one of the packages in docs/install.md."
  fi
}

cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The pipe would hide Cargo's progress bar.
if [ -t 2 ]; then export CARGO_TERM_PROGRESS_WHEN=always CARGO_TERM_PROGRESS_WIDTH=80; fi
# With --examples, the dependencies get the features that `cargo test` uses, so it reuses this build.
cargo build --locked --bins --examples 2>&1 | tee "$work/build.log" >&2 || {
  code=$?
  explain_failed_build "$work/build.log" >&2
  exit "$code"
}
target=$(cargo metadata --no-deps --format-version 1 | sed 's/.*"target_directory":"\([^"]*\)".*/\1/')

cd "$work"
export -f say show story
# Your own contexts and etcd variables must not direct the story to a real cluster.
unset "${!ETCD@}" "${!EKCTL@}" "${!EKD@}"
PATH=$target/debug:$PATH XDG_CONFIG_HOME=$work ekd run -- bash -euc story </dev/null

say "The server and its data are gone. The tools are in $target/debug."
