# Runs every check on Linux, Windows and macOS, for pull requests and pushes to main.
name: Test

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

env:
  # The version that we test. It overrides rust-toolchain.toml.
  RUSTUP_TOOLCHAIN: '1.100'

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install ${{ env.RUSTUP_TOOLCHAIN }} --profile minimal --component rustfmt --component clippy --target wasm32-unknown-unknown
      - uses: actions/cache@v5
        with:
          path: ${{ runner.temp }}/lightcone
          key: test-${{ runner.os }}-${{ hashFiles('Cargo.*', 'core/python/**', 'web/python/**', 'xtask/**') }}
          restore-keys: test-${{ runner.os }}-
      - run: bash .ci/run
        env:
          LIGHTCONE_TOOLS: ${{ runner.temp }}/lightcone
