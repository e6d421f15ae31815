# This is apart from CI, so that a failure on macOS does not withhold a release for Linux.
name: macOS

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: Swatinem/rust-cache@v2
      - run: cargo build --locked --profile quick
      - name: Smoke test
        shell: bash
        working-directory: ${{ runner.temp }}
        run: |
          PATH=$GITHUB_WORKSPACE/target/quick:$PATH
          ekd run --data-dir data -- sh -c 'ekctl put color blue && ekctl snapshot save backup.db'
          test "$(ekd run --data-dir data -- ekctl get color --print-value-only)" = blue
          ekutl verify data
          ekutl verify backup.db
          ek-dump-db iterate-bucket data key --decode | grep blue
          ek-dump-logs data | grep blue
      # These depend on record locks, in which macOS differs from Linux.
      - name: Start and stop
        shell: bash
        working-directory: ${{ runner.temp }}
        timeout-minutes: 5
        run: |
          PATH=$GITHUB_WORKSPACE/target/quick:$PATH
          url=$(ekd start --port 0 --auto-auth --pid-file ekd.pid)
          test "$(ekd start --port 0 --auto-auth --pid-file ekd.pid)" = "$url"
          eval "$(ekd env)"
          ekctl put color blue
          ekd stop --pid-file ekd.pid
          ekd start --port 0
          eval "$(ekd env)"
          ekctl get color | grep blue
          ekd stop
          ekd status || status=$?
          test "$status" = 3
      - run: brew install etcd
      # These depend on signals, sockets and process tracking, in which macOS differs from Linux.
      - name: Resume, restart and lock
        shell: bash
        working-directory: ${{ runner.temp }}
        timeout-minutes: 5
        run: |
          PATH=$GITHUB_WORKSPACE/target/quick:$PATH
          ekd cluster --size 1 -- sh -ec 'ekd cluster pause m0; ekd cluster resume m0; ekctl put color blue'
          # curl exits with 7 if the connection is refused, and with 28 if it hangs.
          # shellcheck disable=SC2016 # The inner shell expands the variables.
          ekd run --test-controls -- sh -ec '
            ekctl put color blue
            curl -fsS -X POST "$EKD_ENDPOINT/ekd/test/restart?seconds=5"
            sleep 1
            curl -s --max-time 2 "$EKD_ENDPOINT/health" || status=$?
            test "$status" = 7
            curl -fs --retry 30 --retry-delay 1 --retry-connrefused "$EKD_ENDPOINT/health"
            ekctl get color | grep blue'
          # shellcheck disable=SC2016 # The inner shell expands the variables.
          ekd run -- sh -ec '
            ekctl lock job -- sh -c "ekctl get --prefix job/ --keys-only | grep job/"
            ekctl lock job -- sh -c "exit 3" || status=$?
            test "$status" = 3
            test -z "$(ekctl get --prefix job/)"'
