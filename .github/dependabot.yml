version: 2
updates:
  - package-ecosystem: maven
    directories:
      - /
      - /distribution/image
      - /distribution/examples/own-bundles
      - /distribution/examples/junit
      - /distribution/examples/pax-exam
      - /distribution/examples/custom-distribution
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # A new minor version needs the long tests of backend.mvstore: see pom.xml.
      - dependency-name: "com.h2database:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Xodus 2.0 was built for the major version that is in use.
      - dependency-name: "io.github.microutils:kotlin-logging"
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
