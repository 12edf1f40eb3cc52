# Runs the jobs of .ci/run in parallel.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    name: ${{ matrix.job }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        job: [test, asan, tsan, lint, simulate, mutants]
    container:
      image: debian:12
      # Tests mount file systems and create network namespaces. --init reaps the processes that they orphan.
      options: --privileged --init
    env:
      CCACHE_DIR: /ccache
    steps:
      # Without git, the checkout is an archive with no repository.
      - name: Install git
        run: |
          apt-get -qq update
          apt-get -qq -y --no-install-recommends install ca-certificates git zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - name: Restore compiled objects and released programs
        uses: actions/cache@v4
        with:
          path: |
            /ccache
            build/released
            build/lint/passed
          key: ${{ matrix.job }}-${{ github.sha }}
          restore-keys: ${{ matrix.job }}-
      - run: .ci/run ${{ matrix.job }}
