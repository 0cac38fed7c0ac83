name: build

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
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: actions/setup-node@v5
        with: {node-version: "26", package-manager-cache: false}
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: failure()
        with: {name: test-logs, path: target/test-logs}

  composition:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: scripts/package
      - uses: actions/upload-artifact@v6
        with: {name: archive, path: target/dist/*.tar.gz}
      - uses: actions/upload-artifact@v6
        with: {name: sandbox, path: target/dist/sandbox/*.tar.gz}
      - run: scripts/test-composition --images real
      - uses: actions/upload-artifact@v6
        if: failure()
        with: {name: composition-logs, path: target/composition/*.log}
