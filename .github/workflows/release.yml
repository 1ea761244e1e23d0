# Publishes the site and the command line as ZIP files when a tag such as v1.2 is pushed. A manual run only builds them.
name: Release

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

env:
  # The version that we test. It overrides rust-toolchain.toml.
  RUSTUP_TOOLCHAIN: '1.100'

jobs:
  build:
    strategy:
      matrix:
        include:
          - { part: site, os: ubuntu-latest }
          # The binary needs at least the glibc of the system that built it.
          - { part: cli, os: ubuntu-latest, container: 'ubuntu:22.04' }
          - { part: cli, os: macos-latest }
          - { part: cli, os: windows-latest }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    steps:
      - if: matrix.container
        name: Install the tools that the container lacks
        shell: bash
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends build-essential ca-certificates curl git
          curl --proto '=https' --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - if: matrix.part == 'site'
        uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install ${{ env.RUSTUP_TOOLCHAIN }} --profile minimal
      - run: cargo xtask release ${{ matrix.part }}
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}-${{ matrix.os }}
          path: target/artifacts/*.zip
          if-no-files-found: error
  # Only this job has a token that can write, and it compiles nothing.
  publish:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" ./*.zip --verify-tag --title "Lightcone $GITHUB_REF_NAME" --notes ""
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
