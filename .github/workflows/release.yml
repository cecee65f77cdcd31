# Builds the files of a release, and publishes nothing. See docs/internals/releasing.md.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  build:
    needs: test
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - {platform: linux-x64, runner: ubuntu-24.04}
          - {platform: linux-arm64, runner: ubuntu-24.04-arm}
          - {platform: darwin-x64, runner: macos-15-intel}
          - {platform: darwin-arm64, runner: macos-15}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # This JDK supplies the shipped runtime. A release uses no cache that another run has written.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          check-latest: true
      - run: .ci/install-maven "$RUNNER_TEMP/maven" && echo "$RUNNER_TEMP/maven/bin" >>"$GITHUB_PATH"
      - name: Use GNU tar
        if: runner.os == 'macOS'
        run: brew install gnu-tar && echo "$(brew --prefix gnu-tar)/libexec/gnubin" >>"$GITHUB_PATH"
      - run: mvn -ntp -B deploy -Prelease -DskipTests
      - uses: actions/upload-artifact@v5
        with:
          name: ${{ matrix.platform }}
          path: runtime/distribution/target/stillpoint-*-${{ matrix.platform }}*
          if-no-files-found: error
      - uses: actions/upload-artifact@v5
        if: matrix.platform == 'linux-x64'
        with:
          name: all-platforms
          path: |
            target/repository
            runtime/distribution/target/stillpoint-*
            !runtime/distribution/target/*-linux-x64*
          if-no-files-found: error
