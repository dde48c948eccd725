# Read by the commands in bin (home is the distribution): finds a JVM, and defines
# run, which runs a class of the commands' jar with what the bundles hold as plain jars.
#
# The JVM (17 or newer) is QUOIN_JAVA, else the distribution's own in runtime/, else that of JAVA_HOME or the PATH.

if [ -n "${QUOIN_JAVA:-}" ]; then
  java=$QUOIN_JAVA
elif [ -x "$home/runtime/bin/java" ]; then
  java=$home/runtime/bin/java
elif [ -n "${JAVA_HOME:-}" ]; then
  java=$JAVA_HOME/bin/java
elif ! java=$(command -v java); then
  echo "${0##*/}: no java found: install a JDK 17 or newer, or set JAVA_HOME" >&2
  exit 1
fi

# Arguments and file names are UTF-8 in any locale; the JVM takes their encoding from the locale alone.
export QUOIN_LC_ALL="${LC_ALL:-}"
[ ! -d /proc/self ] || export LC_ALL=C.UTF-8

# run CLASS [ARGUMENT...]: in place of this process.
run() {
  class_path=$home/lib/ctl.jar:$home/lib/shell.jar:$home/lib/lib.log.jar:$home/lib/picocli.jar:$home/lib/client.jar
  class_path=$class_path:$home/lib/archiver.jar
  for jar in "$home"/system/dev/quoin/*/*/*.jar "$home"/system/io/netty/*/*/*.jar \
    "$home"/system/com/google/*/*/*/*.jar "$home"/system/com/google/code/*/*/*/*.jar \
    "$home"/system/com/h2database/*/*/*.jar; do
    class_path=$class_path:$jar
  done
  # Last, all other bundles: a third party's storage engine and its libraries.
  others=$(cd "$home/system" && find -L . -name '*.jar' ! -path './dev/quoin/*' ! -path './io/netty/*')
  # Split at newlines. A here-document would need a temporary file in some shells.
  separators=$IFS
  IFS='
'
  for jar in $others; do
    class_path=$class_path:$home/system/${jar#./}
  done
  IFS=$separators
  launcher=
  . "$home/lib/sigint.sh"
  # shellcheck disable=SC2086 # options are words
  exec $launcher "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Dfile.encoding=UTF-8 \
    ${QUOIN_JAVA_OPTS:-} -cp "$class_path" "-Dquoin.home=$home" "$@"
}
