version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/kcl, /examples/tenants, /examples/testcontainers]
    schedule: {interval: weekly}
    # These versions are those of Cassandra's release.
    exclude-paths: [itests/cassandra-server/pom.xml]
    groups:
      libraries:
        update-types: [minor, patch]
        # Each of these needs the same update in itests/scripts.
        exclude-patterns: ["org.mvnpm*", "org.webjars*"]
      console-scripts:
        patterns: ["org.mvnpm*", "org.webjars*"]
    ignore:
      # See "Version limits" in docs/decisions/dependencies.md.
      - dependency-name: "org.junit*"
        update-types: [version-update:semver-major]
  - package-ecosystem: npm
    directories: [/itests/scripts, /sdk/npm/test, /examples/lambda, /examples/tenants, /examples/vitest]
    schedule: {interval: monthly}
    groups:
      packages:
        update-types: [minor, patch]
    ignore:
      # These follow the versions in pom.xml.
      - dependency-name: "@codemirror/*"
      - dependency-name: "@lezer/*"
      - dependency-name: uplot
  - package-ecosystem: pip
    directory: /examples/pytest
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/provision]
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
