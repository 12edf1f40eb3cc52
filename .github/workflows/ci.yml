# Runs the jobs of .ci/run in parallel: those of `.ci/run` for every commit, and those of `.ci/run --all` every night,
# for a release tag and on request. If they pass for a tag, it publishes the packages as a release.
name: ci

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        env:
          ALL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag') && 'yes' || '' }}
        run: echo "jobs=$(.ci/run --list ${ALL:+--all} | jq -cnR '[inputs]')" >>"$GITHUB_OUTPUT"

  ci:
    name: ${{ matrix.job }}
    needs: list
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    container:
      image: debian:12
      # Tests mount file systems and create network namespaces. --init reaps the processes that they orphan.
      # Their files are in /dev/shm, whose default is small and allows no programs.
      options: --privileged --init --tmpfs /dev/shm:exec,size=4g
    env:
      XDG_CACHE_HOME: /cache
    steps:
      # Without git, the checkout is an archive with no repository.
      - name: Install git
        run: |
          apt-get -qq update
          apt-get -qq -y --no-install-recommends install bzip2 ca-certificates curl git zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - name: Install micromamba, which provides Terraform, act and Kubernetes
        if: matrix.job == 'clients' || matrix.job == 'containers'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Restore compiled objects, lint results and released programs
        uses: actions/cache@v4
        with:
          path: |
            /cache/ccache
            /cache/lockd-first-run
            /cache/lockd-lint
            build/released
          key: ${{ matrix.job }}-${{ github.sha }}
          restore-keys: ${{ matrix.job }}-
      - run: .ci/run ${{ matrix.job }}

  # Debian 12's packages also install on later releases.
  packages:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container: debian:12
    env:
      LOCKD_WERROR: 'ON'
    steps:
      - uses: actions/checkout@v4
      - run: ./dev package
      - name: Check that the tag names this version
        run: test "$(build/release/lockctl --version)" = "lockctl ${GITHUB_REF_NAME#v}"
      - run: ./dev package arm64
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages
          if-no-files-found: error

  release:
    needs: [ci, packages]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - run: sha256sum --check SHA256SUMS
      # A tag that was created on GitHub has its release already.
      - name: Attach the packages, the archives and their checksums to the release
        run: |
          if gh release view "$GITHUB_REF_NAME" >/dev/null; then
            gh release upload "$GITHUB_REF_NAME" --clobber ./*
          else
            gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes ./*
          fi
