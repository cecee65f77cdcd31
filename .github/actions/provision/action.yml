name: Provision
description: Prepares an Ubuntu runner for .ci/run
inputs:
  java:
    description: The JDK that runs the build
    default: "17"
runs:
  using: composite
  steps:
    # Cassandra needs JDK 17. The last version in the list becomes the default.
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: |
          17
          ${{ inputs.java }}
        cache: maven
    - run: echo "JAVA17_HOME=$JAVA_HOME_17_X64" >>"$GITHUB_ENV"
      shell: bash
    # The tests install MongoDB with micromamba.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # Ubuntu restricts user namespaces, which Chromium's sandbox needs.
    - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
