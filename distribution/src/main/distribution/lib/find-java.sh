# Sourced by the commands in bin (home is the distribution): sets $java, $jvm, $openj9, and from the release file $version and $build.
# The JVM (25 or newer) is QUOIN_JAVA, else the distribution's own in runtime/, else that of JAVA_HOME or the PATH.

java_advice='set JAVA_HOME to the directory of a JDK 25 or newer'
if [ -n "${QUOIN_JAVA:-}" ]; then
  java=$QUOIN_JAVA
  java_advice='set QUOIN_JAVA to the bin/java of a JDK 25 or newer'
elif [ -x "$home/runtime/bin/java" ]; then
  java=$home/runtime/bin/java
elif [ -n "${JAVA_HOME:-}" ]; then
  java=$JAVA_HOME/bin/java
elif ! java=$(command -v java); then
  echo "${0##*/}: no java found: install a JDK 25 or newer, or set JAVA_HOME" >&2
  exit 1
fi
if [ ! -e "$java" ] && ! command -v "$java" >/dev/null; then
  echo "${0##*/}: $java does not exist: $java_advice" >&2
  exit 127
fi

# Asking the JVM would take half as long as a start.
jvm=$(readlink -f "$java")
jvm=${jvm%/bin/java}
version=0 build=
if [ -r "$jvm/release" ]; then
  while IFS='=' read -r key value; do
    value=${value#\"}
    value=${value%\"}
    case $key in
      JAVA_VERSION) version=${value%%[.+-]*} ;;
      JAVA_RUNTIME_VERSION) build=$value ;;
    esac
  done <"$jvm/release"
else
  # A wrapper script, or a version manager's shim. The launcher answers this without starting the JVM.
  build=$("$java" -fullversion 2>&1 </dev/null)
  value=${build##* version \"}
  value=${value%%[!0-9]*}
  version=${value:-0}
fi
# Every build of OpenJ9 has this library, whereas only some name the JVM in their release file.
openj9=
for library in "$jvm"/lib/*/libj9vm*; do
  [ ! -e "$library" ] || openj9=1
done
case $version in
  [1-9] | 1[0-9] | 2[0-4])
    echo "${0##*/}: $java is older than Java 25: $java_advice" >&2
    exit 1
    ;;
esac
