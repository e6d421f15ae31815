name: Slow tests on etcd and Kubernetes

on:
  schedule:
    - cron: "13 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  manual:
    runs-on: ubuntu-24.04
    # The tests use Debian 12's etcd 3.4.
    container:
      image: rust:1.95-bookworm
      # The scripts in tests/hosts create namespaces and cgroups.
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y jq python3-pip python3-venv
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: Swatinem/rust-cache@v2
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/manual
