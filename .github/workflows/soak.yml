name: Soak
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # GitHub ends a job after six hours, so each part has its own job. See docs/internals/testing.md.
  soak:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        part:
          - backends
          - bulkheads
          - cycles
          - failover
          - fuzz
          - guide
          - histories
          - kills
          - layouts
          - matrix
          - mutants
          - properties
          - restores
          - ring
          - sharded
          - silence
          - simulator
          - slow
          - speed
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/provision
      - run: sudo apt-get -qq update && sudo apt-get -qq install libfaketime
      - run: .ci/run -Psoak -T1 -Dsoak.part=${{ matrix.part }}
        # Leaves time to upload the reports.
        timeout-minutes: 340
      - uses: actions/upload-artifact@v5
        if: failure()
        with:
          name: reports-${{ matrix.part }}
          path: "**/target/*-reports"
          retention-days: 14
