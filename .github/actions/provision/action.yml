name: Provision
description: Prepares an Ubuntu runner for .ci/run
runs:
  using: composite
  steps:
    # Cassandra needs JDK 17. The last version in the list becomes the default.
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: |
          17
          25
        cache: maven
    - run: echo "JAVA17_HOME=$JAVA_HOME_17_X64" >>"$GITHUB_ENV"
      shell: bash
    - run: .ci/install-maven "$RUNNER_TEMP/maven" && echo "$RUNNER_TEMP/maven/bin" >>"$GITHUB_PATH"
      shell: bash
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    # The tests install MongoDB with micromamba.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # Ubuntu restricts user namespaces, which Chromium's sandbox needs.
    - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
