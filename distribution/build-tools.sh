# shellcheck shell=sh
# Sourced by distribution/quickstart and itests/verify: ends the script unless it has a JDK 25 and Maven 3.10, or newer ones.
# Debian 12 packages neither. Where micromamba is installed, a missing JDK comes from conda-forge, and JAVA_HOME is exported.

has_jdk() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version 2>/dev/null | grep -E '^javac (2[5-9]|[3-9][0-9])' >/dev/null
}

has_maven() {
  mvn -B -version 2>/dev/null | grep -E 'Apache Maven (3\.[1-9][0-9]|[4-9])\.' >/dev/null
}

if ! has_jdk && command -v micromamba >/dev/null; then
  conda_jdk=${XDG_CACHE_HOME:-$HOME/.cache}/quoin-build/jdk-25
  export JAVA_HOME="$conda_jdk/lib/jvm"
  export PATH="$JAVA_HOME/bin:$PATH"
  echo "the default Java is not a JDK 25: using conda-forge's, with JAVA_HOME=$JAVA_HOME"
  has_jdk || micromamba create -q -y -p "$conda_jdk" --override-channels -c conda-forge openjdk=25
fi
if ! has_jdk; then
  echo "Quoin builds with a JDK 25 or newer: install one, such as Temurin from https://adoptium.net, and set JAVA_HOME to it" >&2
  exit 1
fi
if ! has_maven; then
  echo "Quoin builds with Maven 3.10 or newer: install it from https://maven.apache.org, and put its mvn on the PATH" >&2
  exit 1
fi
