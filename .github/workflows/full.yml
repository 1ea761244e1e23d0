# Runs the searches, sweeps and release build that are too slow for every change.
name: Full test

on:
  schedule:
    - cron: '23 2 * * 1'
  workflow_dispatch:

permissions:
  contents: read

env:
  # The version that we test. It overrides rust-toolchain.toml.
  RUSTUP_TOOLCHAIN: '1.100'

jobs:
  full:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install ${{ env.RUSTUP_TOOLCHAIN }} --profile minimal --component rustfmt --component clippy --target wasm32-unknown-unknown
      - run: cargo xtask test --full
