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

cd "$(dirname "$0")/.."
# With --examples, the dependencies get the features that `cargo test` uses, so it reuses this build.
cargo build --locked --bins --examples
target=$(cargo metadata --no-deps --format-version 1 | sed 's/.*"target_directory":"\([^"]*\)".*/\1/')

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export -f say show story
# Your own contexts and etcd variables must not direct the story to a real cluster.
unset "${!ETCD@}" "${!EKCTL@}" "${!EKD@}"
PATH=$target/debug:$PATH XDG_CONFIG_HOME=$work ekd run -- bash -euc story </dev/null

say "The server and its data are gone. The tools are in $target/debug."
