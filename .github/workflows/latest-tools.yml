# CI pins its linters and gRPC libraries. This workflow shows what their newest versions would break.
name: Latest tools

on:
  schedule:
    - cron: "29 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml
    with:
      latest-tools: true
