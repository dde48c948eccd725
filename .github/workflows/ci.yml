name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

# The Linux jobs run in Debian 12, whose etcd 3.4.23 and Chromium the tests use.
jobs:
  verify:
    name: Linters and tests
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Some tests create namespaces, and containerd needs a directory that is no overlay itself.
      options: --init --privileged --volume /tmp
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      # The upgrade test builds the last release from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      # It installs kube-apiserver and kubectl.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run

  kits:
    name: Kits on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    defaults:
      run:
        # Both systems have it, and on Windows it starts mvn.cmd, as a user does.
        shell: pwsh
    env:
      MAVEN_ARGS: -B -ntp
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn install -DskipTests
      - name: The client, the JUnit kit, an embedded member and the .cmd scripts
        run: |
          $version = ([xml](Get-Content pom.xml)).project.version
          mvn -f itests/hosts/projects/portable/pom.xml test "-Dquoin.version=$version" "-Dquoin.home=$PWD/distribution/target/quoin"
      - name: The Pax Exam kit in Felix
        run: mvn -f distribution/examples/pax-exam/pom.xml test "-Dquoin.container=felix"
      - name: The Pax Exam kit in Equinox
        run: mvn -f distribution/examples/pax-exam/pom.xml test "-Dquoin.container=equinox"
      # Karaf 4.4 does not start on Java 25.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - name: The Pax Exam kit in Karaf
        run: mvn -f distribution/examples/pax-exam/pom.xml test "-Dquoin.container=karaf"

  weekly:
    name: ${{ matrix.name }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # For mount and network namespaces. containerd needs a directory that is no overlay itself.
      options: --init --privileged --volume /tmp
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Long tests
            run: .ci/run --full
          - name: Release
            run: |
              apt-get install -y --no-install-recommends openjdk-17-jre-headless iproute2 systemd
              # The check needs a release's version. This commit is never pushed.
              snapshot=$(sed -n 's|^  <version>\(.*\)-SNAPSHOT</version>|\1|p' pom.xml)
              if [ -n "$snapshot" ]; then
                git grep -lF "$snapshot-SNAPSHOT" | xargs sed -i "s/$snapshot-SNAPSHOT/$snapshot/g"
                git -c user.name=ci -c user.email= commit -qam "Try $snapshot"
              fi
              distribution/release --trial --output /tmp/release
              itests/release/check /tmp/release
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      # The upgrade test builds earlier releases from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-python@v5
        with:
          python-version-file: .python-version
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ matrix.run }}
