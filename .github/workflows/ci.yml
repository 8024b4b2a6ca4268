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
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
        with:
          # The test of a rolling upgrade builds the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # tests/install-peers gets Redis, Valkey, Helm and Node.js from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, .ci/run installs the other programs that the tests run against.
      - run: sudo --preserve-env env "PATH=$PATH" HOME=/root bash .ci/run
        env:
          # Empty: the share that the commit chooses.
          LONG_SHARE: ${{ github.event_name == 'schedule' && 'all' || '' }}
          # The first needs cgroup v1, and the second Debian 12.
          EXPECTED_SKIPS: |
            the Helm chart on a real Kubernetes
            the build for musl
            the own tests of two libraries, on two shards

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
