name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/provision
        with:
          java: ${{ matrix.java }}
      - run: .ci/run
      - uses: actions/upload-artifact@v5
        if: failure()
        with:
          name: reports-${{ matrix.java }}
          path: "**/target/*-reports"
          retention-days: 14
