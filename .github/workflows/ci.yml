name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      latest-tools:
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        part: [lint, test, live, full]
    runs-on: ubuntu-24.04
    # The live tests use Debian 12's etcd 3.4. The Rust version is fixed because new lints are errors.
    container:
      image: rust:1.95-bookworm
      # The scripts in tests/hosts create namespaces and cgroups.
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y python3-pip python3-venv
      - run: rustup component add clippy rustfmt
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # git and .ci/unprivileged need a checkout that root owns.
      - run: chown -R root "$GITHUB_WORKSPACE"
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.part }}
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/install-etcd
        if: matrix.part == 'live' || matrix.part == 'full'
      - run: .ci/run ${{ matrix.part }}
        env:
          ETCDKIT_REQUIRE_ALL: 1
          LATEST_TOOLS: ${{ inputs.latest-tools && '1' || '' }}
          # A live test can run three members of each of the five versions at once.
          RUST_TEST_THREADS: ${{ (matrix.part == 'live' || matrix.part == 'full') && '4' || '' }}
