name: CI

on:
  push:
    branches: [main]
  pull_request:
  # For the long tests, and because vulnerabilities become known without a commit.
  schedule:
    - cron: "17 4 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v4
        with:
          # The test of a rolling upgrade builds the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # tests/install-peers gets Redis, Valkey and Helm from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, .ci/run installs the other programs that the tests run against.
      - run: sudo --preserve-env env "PATH=$PATH" HOME=/root bash .ci/run
      - name: The long tests
        if: github.event_name == 'schedule'
        run: >-
          sudo --preserve-env env "PATH=$PWD/artifacts/peers/bin:$PATH" HOME=/root "TESTED_PROGRAM=$PWD/artifacts/akkakv/akkakv"
          dotnet test -c Release --no-build -m:1 AkkaKv.sln --filter Suite=Long

  # Builds leave the audit out, because a closed network cannot reach its data.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet restore AkkaKv.sln -p:NuGetAudit=true -p:NuGetAuditMode=all -p:TreatWarningsAsErrors=true
