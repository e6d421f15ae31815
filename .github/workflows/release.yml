# Builds and tests the release files. For a tag, it attaches them to a draft release, which it does not publish.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  macos-tests:
    uses: ./.github/workflows/macos.yml

  source:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Check that the tag matches the version and the changelog
        if: github.ref_type == 'tag'
        run: |
          grep -x "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
          grep "^## ${GITHUB_REF_NAME#v}, [0-9]" CHANGELOG.md
      # The macOS jobs compile that code, and their failure must not fail this job.
      - run: .ci/release msrv fuzz crate git
      - uses: actions/upload-artifact@v7
        with:
          name: part-source
          path: target/package/etcdkit-*.crate
          if-no-files-found: error

  packages:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, arch: amd64 }
          - { runner: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The runner's Docker provides runc. Ubuntu's runc package would remove Docker.
      - run: sudo apt-get update && sudo apt-get install -y buildah debian-archive-keyring jq musl-tools python3-venv umoci
      - run: PROFILE=dist packaging/build
      - run: sudo packaging/test
      - name: Save the image
        env:
          ARCH: ${{ matrix.arch }}
        run: |
          docker build --file Containerfile --tag etcdkit .
          docker build --file Containerfile --tag etcdkit:drop-in --target drop-in .
          docker save etcdkit:latest etcdkit:drop-in | gzip >"target/packages/etcdkit-image-$ARCH.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.arch }}
          path: target/packages/etcdkit*
          if-no-files-found: error

  macos:
    needs: macos-tests
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The scripts need a newer bash than the one in macOS.
      - run: brew install bash
      - run: PROFILE=dist packaging/build
      - run: packaging/test
      - uses: actions/upload-artifact@v7
        with:
          name: part-macos
          path: target/packages/etcdkit*
          if-no-files-found: error

  # The draft waits for macOS, but needs only the other jobs to succeed.
  draft:
    if: >-
      !cancelled() && github.ref_type == 'tag' &&
      needs.ci.result == 'success' && needs.source.result == 'success' && needs.packages.result == 'success'
    needs: [ci, source, packages, macos]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          merge-multiple: true
          path: target/draft
      - run: packaging/draft-release "$GITHUB_REF_NAME" target/draft
        env:
          GH_TOKEN: ${{ github.token }}
