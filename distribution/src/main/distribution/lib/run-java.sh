# Sourced by the commands in bin (home is the distribution): the one place that puts the JVM's options together and starts it.
# docs/sizing-and-tuning.md says how users override the options.
#
# A user's option wins over ours. The JVM reads JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS before its command line, so the order does
# not ensure that: an option of ours is left out when the user names the same one.

java='' openj9=''
. "$home/lib/find-java.sh"
. "$home/lib/size-memory.sh"
. "$home/lib/class-cache.sh"

# Arguments and file names are UTF-8 in any locale; the JVM takes their encoding from the locale alone.
use_utf8() {
  [ ! -d /proc/self ] || export LC_ALL=C.UTF-8
}
export QUOIN_LC_ALL="${LC_ALL:-}"
use_utf8

# words OPTIONS: sets $words to the options, and those of the files that they name, each unquoted and followed by a space.
words() {
  words=''
  set -f
  for word in $1; do
    case $word in
      @*) word=$(sed 's/#.*//' "${word#@}" 2>/dev/null) ;;
      -XX:VMOptionsFile=*) word=$(cat "${word#*=}" 2>/dev/null) ;;
    esac
    for part in $word; do
      part=${part#[\"\']}
      words="$words${part%[\"\']} "
    done
  done
  set +f
}

# use_options OPTIONS: OPTIONS is the value of the program's own variable. Sets $user to all of the user's options, in the order in
# which the JVM reads them. QUOIN_HEAP and QUOIN_DIRECT override $user_first, and $user_last overrides them.
use_options() {
  own_options=$1 options='' cache_option=''
  words "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}"
  user_first=$words
  words "$1 ${_JAVA_OPTIONS:-}"
  user_last=$words
  user=" $user_first$user_last"
}

# without_server_options OPTIONS: sets $kept to the options, less the agents, JMX, recordings, logs and the touching of the whole
# heap. A file of options that has one of these is left out as a whole. Fails if nothing was left out.
without_server_options() {
  kept='' left_out='' any=''
  set -f
  for given in $1; do
    # Any other word is the rest of a quoted option, and goes with it.
    case ${given#[\"\']} in
      -* | @*)
        words "$given"
        case " $words" in
          *" -javaagent:"* | *" -agentlib:"* | *" -agentpath:"* | *" -Xrun"* | *" -Dcom.sun.management."* | *" -XX:+ManagementServer "* | \
            *" -XX:StartFlightRecording"* | *" -Xlog"* | *" -verbose"* | *" -XX:+AlwaysPreTouch "*) left_out=1 any=1 ;;
          *) left_out='' ;;
        esac
        ;;
    esac
    [ -n "$left_out" ] || kept=${kept:+$kept }$given
  done
  set +f
  [ -n "$any" ]
}

# hide_server_options: does that to the variables that the JVM reads by itself. A program that etcdctl runs gets them back.
# Sets $quoin_hidden to the commands that change them, which start_java repeats after it has restored the environment.
hide_server_options() {
  quoin_hidden=''
  for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    eval "saved=\${$variable:-}"
    # shellcheck disable=SC2154 # eval sets it
    if without_server_options "$saved"; then
      eval "quoin_kept_$variable=\$kept"
      export "QUOIN_SAVED_$variable=$saved"
      quoin_hidden="$quoin_hidden $variable=\$quoin_kept_$variable; [ -n \"\$$variable\" ] || unset $variable;"
    fi
  done
  eval "$quoin_hidden"
}

# A container's variables reach all of its processes, and a tool beside a member must not take the member's ports, files or memory.
# The script of a program that serves sets $quoin_serves.
if [ -n "${quoin_serves:-}" ]; then
  use_options "${QUOIN_JAVA_OPTS:-}"
else
  hide_server_options
  without_server_options "${QUOIN_JAVA_OPTS:-}"
  use_options "$kept ${QUOIN_TOOL_OPTS:-}"
fi

# user_sets PREFIX...: succeeds if one of the user's options begins with one of the prefixes.
user_sets() {
  for prefix; do
    case $user in *" $prefix"*) return 0 ;; esac
  done
  return 1
}

# find_collector: sets $collector to the one that the user names, or to nothing.
find_collector() {
  for collector in Serial Parallel G1 Z Shenandoah Epsilon; do
    ! user_sets "-XX:+Use${collector}GC " || return 0
  done
  collector=
  ! user_sets "-XX:+AggressiveHeap " || collector=Parallel
}

# default OPTION...: adds each to $options, unless the user sets it, or another that decides the same.
# OpenJ9 gets none of the options that tune HotSpot.
default() {
  for option; do
    case $openj9$option in
      1-XX:+ExitOnOutOfMemoryError) ;;
      1-X*) continue ;;
    esac
    case $option in
      -Xms* | -Xmn* | -XX:MaxNewSize=* | -XX:G1NewSizePercent=*)
        user_sets -Xms -XX:InitialHeapSize= -XX:MinHeapSize= -XX:InitialRAMPercentage= -Xmn -XX:NewSize= -XX:MaxNewSize= -XX:NewRatio= \
          -XX:G1NewSizePercent= -XX:G1MaxNewSizePercent=
        ;;
      -XX:M??HeapFreeRatio=*) user_sets -XX:MinHeapFreeRatio= -XX:MaxHeapFreeRatio= -Xminf -Xmaxf ;;
      -Xshare:*) user_sets -Xshare: ;;
      -Xlog:disable) user_sets -Xlog -verbose ;;
      -XX:[+-]*) user_sets "-XX:+${option#-XX:?} " "-XX:-${option#-XX:?} " ;;
      -Xlog:* | -XX:CompileCommand=* | --add-opens=* | --enable-native-access=*) false ;; # these add up
      *) user_sets "${option%%=*}=" ;;
    esac || options="$options $option"
  done
}

# class_cache_option OPTION: adds the option that names the class cache. Its path may hold spaces, which those in $options cannot.
class_cache_option() {
  cache_option=$1
}

# choose_compiler DEFAULT: sets $compiler to quick or optimising, as QUOIN_COMPILER says.
choose_compiler() {
  case ${QUOIN_COMPILER:-$1} in
    quick) compiler=quick && default -XX:TieredStopAtLevel=1 ;;
    optimising | optimizing) compiler=optimising ;;
    *) echo "${0##*/}: QUOIN_COMPILER is \"$QUOIN_COMPILER\": give quick or optimising" >&2 && exit 2 ;;
  esac
}

# tool_options PROGRAM [ARGUMENT...]: for programs other than the server. Most commands end before
# the optimising compiler or a concurrent collector helps. Those that pass over a whole database need that compiler.
tool_options() {
  warn_of_tool_memory ""
  find_collector
  [ -n "$collector" ] || default -XX:+UseSerialGC
  # Go sends the password of HTTPS_PROXY when it opens a tunnel.
  default -Djdk.http.auth.tunneling.disabledSchemes=
  # A class cache that does not fit only makes the start slower, so it needs no warning.
  default -Xlog:cds=off '-Xlog:aot*=off'
  case "$* " in
    "etcd-operator "* | "etcdctl"*" snapshot"*" save "* | *".Etcdutl "* | *".Quoin"*" archive "* | *".Quoin"*" usage "*)
      choose_compiler optimising
      ;;
    *) choose_compiler quick ;;
  esac
  # The bytes of a snapshot are garbage at once. A small young generation keeps them in the processor's cache.
  case "$collector $* " in
    " etcdctl"*" snapshot"*" save "* | " "*".Etcdutl"*" snapshot "*) default -Xmn8m ;;
  esac
  # Reflection would generate classes for the few calls that a command makes.
  [ "$1" = etcd-operator ] || default -Djdk.reflect.useNativeAccessorOnly=true
  [ "$compiler" = quick ] || while read -r line; do
    case $line in -*) default "$line" ;; esac
  done <"$home/lib/bulk.options"
}

# server_options [FIRST_ARGUMENT]: for a member or a proxy. Sets $memory.
server_options() {
  memory='' heap='' initial_heap='' direct=''
  size_memory "" "$user_first" "$user_last"
  # These sizes are the user's, if there are any. The options that unlock others must come before ours.
  options="-Xmx${heap}m -XX:MaxDirectMemorySize=${direct}m"
  [ -n "$openj9" ] || options="$options -XX:+UnlockDiagnosticVMOptions -XX:+UnlockExperimentalVMOptions"
  default "-Dquoin.direct-mib=$direct" -XX:MetaspaceSize=64m -XX:+ExitOnOutOfMemoryError
  [ -n "$openj9" ] || collector_options
  compiler_options "${1:-}"
  # A class cache that no longer fits only makes the start slower, so it needs no warning.
  default -Xlog:cds=off '-Xlog:aot*=off' --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
  # Netty's pools grow in chunks of 1 MiB, and an event loop returns the buffers that it has not used for a minute.
  default -Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7 -Dio.netty.allocator.cacheTrimIntervalMillis=60000
  # Moving the class cache to a random address would write to all its pages, and so copy it into the member's own memory.
  default -XX:ArchiveRelocationMode=0
  default -XX:+UseCompactObjectHeaders
  # Reflection would generate classes for the calls that start the components, which takes a tenth of the start.
  default -Djdk.reflect.useNativeAccessorOnly=true
  # glibc keeps up to eight arenas for each processor of the machine, whatever the container may use, and each keeps its peak.
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
  # Once a direct buffer has been freed, glibc would take the next ones from an arena, and not return them to the system.
  export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-2097152}" MALLOC_TRIM_THRESHOLD_="${MALLOC_TRIM_THRESHOLD_:-4194304}"
  # The compilers and RocksDB leave free pages within the C heap.
  ! has_glibc || default -XX:TrimNativeHeapInterval=60000
}

has_glibc() {
  [ -e /lib64/ld-linux-x86-64.so.2 ] || [ -e /lib/ld-linux-aarch64.so.1 ]
}

is_small() {
  [ "$memory" -le 768 ] || [ "$heap" -le 384 ]
}

# collector_options: the heap starts small, and grows with the data and the load. A small member, or one with a single processor,
# gets the serial collector, because G1 needs a second processor and some memory of its own. A user who names one of these two
# collectors keeps our options for it. Transparent huge pages stay off: they take much memory, and gain little speed.
collector_options() {
  find_collector
  if [ -z "$collector" ]; then
    collector=G1
    if is_small || [ "$(nproc 2>/dev/null)" = 1 ]; then collector=Serial; fi
    default "-XX:+Use${collector}GC"
  fi
  young=$((heap < 240 ? heap / 5 : 48))
  case $collector in
    G1)
      # MaxNewSize, G1NewSizePercent: the young generation grows with the heap, to a size that stays in memory that was touched
      #   before. Without the lower bound, a busy machine's long pauses would shrink it to one region.
      # G1HeapRegionSize: a request of 1.5 MiB is an ordinary object, and not a humongous one.
      # MaxGCPauseMillis: half a heartbeat. G1 collects old regions in the time that the young ones leave. With a lower goal, no
      #   time is left on a shared machine, and old log entries pile up.
      # G1MixedGCCountTarget: each mixed collection takes at least this fraction of the candidate regions, even if it then exceeds
      #   its goal. A quarter of a large heap could take as long as an election timeout.
      # GCTimeRatio, G1ExpandByPercentOfAvailable: the heap grows by what the data need, and not by a share of its maximum.
      # MinHeapFreeRatio, MaxHeapFreeRatio: each marking gives the rest of the heap back to the operating system.
      # G1PeriodicGCInterval: an idle member also frees the direct buffers that its caches have released.
      # The properties quoin.trim-heap turn on the launcher's HeapTrimmer, whose collections must be concurrent.
      default "-Xms$((heap < 64 ? heap : 64))m" "-XX:MaxNewSize=${young}m" -XX:G1NewSizePercent=25 -XX:G1HeapRegionSize=4m \
        -XX:MaxGCPauseMillis=50 "-XX:G1MixedGCCountTarget=$((heap <= 2048 ? 4 : 12))" -XX:GCTimeRatio=1 \
        -XX:G1ExpandByPercentOfAvailable=0 -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=30 -XX:G1PeriodicGCInterval=120000 \
        -XX:+ExplicitGCInvokesConcurrent
      user_sets "-XX:-ExplicitGCInvokesConcurrent " || default -Dquoin.trim-heap=true -Dquoin.trim-heap.regularly=true
      ;;
    Serial)
      # This collector sizes its young generation by the data and not by the load, so that size is fixed.
      default "-Xms$((heap < 128 ? heap : 128))m" "-Xmn${young}m"
      # This collector stops the process, so only a small heap is collected for the sake of memory, and never by the clock.
      # Each full collection then gives the rest of the heap back to the operating system.
      ! is_small || default -XX:MaxHeapFreeRatio=50 -XX:-ShrinkHeapInSteps -Dquoin.trim-heap=true
      ;;
    *) default "-Xms$((heap < 128 ? heap : 128))m" ;;
  esac
  # QUOIN_HEAP wins over an initial size in JAVA_TOOL_OPTIONS too.
  [ "$initial_heap" -le "$heap" ] || options="$options -Xms${heap}m"
}

# has_native_tls: succeeds where the native provider of cryptography can be loaded, which is on Linux with glibc.
has_native_tls() {
  [ -d "$home/lib/native" ] && ! user_sets "-Dquoin.tls.native=false " && has_glibc
}

# compiler_options FIRST_ARGUMENT: a small member rarely serves enough to repay the counting of calls for the optimising compiler.
# A proxy's memory says nothing about its load, and the JVM's own ciphers are slow without that compiler.
compiler_options() {
  compiler=optimising
  case $1 in
    grpc-proxy | gateway) ;;
    *) if is_small && has_native_tls && ! user_sets -XX:Tier -XX:-TieredCompilation; then compiler=quick; fi ;;
  esac
  ! user_sets "-XX:TieredStopAtLevel=1 " || compiler=quick
  choose_compiler "$compiler"
  # Both compilers need the same value: the JVM ignores an ahead-of-time cache that was recorded with another.
  default -XX:TypeProfileLevel=0
  # Clients return to a new member at once. Hot methods must not wait for the quick compiler, nor be dropped from its queue.
  # A method may be compiled after 250 calls. The last two options keep the JVM from raising the thresholds and dropping methods
  # while the queue is long.
  # The quick compiler gets up to four threads. One would get too small a share of busy processors.
  default -XX:Tier3InvocationThreshold=250 -XX:Tier3MinInvocationThreshold=125 -XX:Tier3CompileThreshold=2500 \
    -XX:Tier3LoadFeedback=10000 -XX:TieredCompileTaskTimeout=5000
  if [ "$compiler" = quick ]; then
    default -XX:CICompilerCount=4 -XX:ReservedCodeCacheSize=128m
    return
  fi
  # A third of these threads are the quick compiler's. No method starts to collect a profile while others wait to be optimised.
  # A method gets its profile, whether an empty one or the class cache's, while it is still interpreted.
  default -XX:CICompilerCount=12 -XX:Tier3DelayOn=0 -XX:Tier0ProfilingStartPercentage=50
  # Both compilers inline little. A request passes through hundreds of methods that become hot together, and with the JVM's limits
  # each of them would be compiled again inside its callers. That triples the optimising compiler's work, for little more speed.
  default -XX:FreqInlineSize=80 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:C1MaxInlineSize=12 -XX:C1MaxInlineLevel=2
  # Code that collects a profile is the slowest, so a method is optimised as soon as its profile has 5,000 calls, those of the
  # training included. Tier4LoadFeedback raises that number while the compiler's queue is long.
  default -XX:Tier4InvocationThreshold=5000 -XX:Tier4MinInvocationThreshold=1000 -XX:Tier4CompileThreshold=30000 \
    -XX:Tier4BackEdgeThreshold=240000 -XX:Tier4LoadFeedback=1
  # A method of the training first runs without collecting a profile, and the JVM considers it again after 8,192 calls. With the
  # usual 2,048, the optimising compiler would take the processors from the first requests.
  default -XX:Tier2InvokeNotifyFreqLog=13 -XX:Tier2BackedgeNotifyFreqLog=16 -XX:Tier2ProfileDelayFactor=30
  # Without the native provider, only the optimising compiler uses the processor's instructions for AES-GCM.
  early=-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider
  default -XX:CompileCommand=quiet "$early.GHASH::*,0.06" "$early.CounterMode::*,0.06"
}

# may_ignore_interrupts: fails if Linux says that this process does not ignore SIGINT, which is the second bit of the mask.
may_ignore_interrupts() {
  [ -r /proc/self/status ] || return 0
  while read -r quoin_field quoin_mask; do
    case $quoin_field$quoin_mask in SigIgn:*[014589cd]) return 1 ;; esac
  done </proc/self/status
}

# start_java CLASS_PATH CLASS [ARGUMENT...]: in place of this process, with the name by which this script was started.
# If $quoin_environment holds the output of "export -p", those variables get their values back.
start_java() {
  # Netty's leak detector is off, because it walks stacks. The level paranoid turns it on.
  default -XX:-UsePerfData -Dio.netty.jfr.enabled=false -Dio.netty.machineId=00:00:00:00:00:01 -Dio.netty.leakDetection.level=disabled
  # Netty and Felix use sun.misc.Unsafe, and JNA and the cryptography provider load native libraries.
  default --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED
  # The JVM does not read TMPDIR by itself, and warns of a directory that does not exist.
  temporary_option=''
  if [ -d "${TMPDIR:-}" ] && [ -w "$TMPDIR" ] && ! user_sets -Djava.io.tmpdir=; then temporary_option=-Djava.io.tmpdir=$TMPDIR; fi
  class_path=$1
  shift
  set -f
  # shellcheck disable=SC2086 # options are words
  set -- "$java" $options ${cache_option:+"$cache_option"} ${temporary_option:+"$temporary_option"} $own_options \
    -cp "$class_path" "-Dquoin.home=$home" dev.quoin.launcher.Named "${0##*/}" "$@"
  # Only bash can set the first word of a command line. With these options it reads no start-up file.
  if [ -d /proc/self ] && bash=$(command -v bash); then
    set -- "$bash" --norc -pc 'exec -a "$0" "$@"' "${0##*/}" "$@"
  fi
  # A script's background job starts with SIGINT ignored, and then the JVM cannot catch it, whereas a Go program can.
  # env would take a path with "=" for a variable.
  case $1 in
    *=*) ;;
    *) ! may_ignore_interrupts || ! env --default-signal=INT true 2>/dev/null || set -- env --default-signal=INT "$@" ;;
  esac
  eval "${quoin_environment:-}"
  eval "${quoin_hidden:-}"
  use_utf8
  exec "$@"
}

# add_bundles NAME: adds to $path the installed bundles of lib/NAME.bundles, which the build writes from the features.
add_bundles() {
  while read -r bundle; do
    for jar in "$home/$bundle"/*/*.jar; do
      [ ! -e "$jar" ] || path=$path:$jar
    done
  done <"$home/lib/$1.bundles"
}

# find_tools: sets $path to ctl.jar with the bundles as plain jars, and $cache to its class cache.
find_tools() {
  path=$home/lib/launcher.jar:$home/lib/ctl.jar:$home/lib/shell.jar:$home/lib/lib.log.jar:$home/lib/picocli.jar
  path=$path:$home/lib/client.jar:$home/lib/archiver.jar:$home/lib/snakeyaml.jar
  add_bundles all
  find_tool_cache tools
}

# run_tool CLASS [ARGUMENT...]: starts a class of ctl.jar.
run_tool() {
  tool_options "$@"
  find_tools
  ! check_class_cache || use_tool_cache
  # Only "quoin archive" needs the SDKs of the object stores and Tink; any other command would search them for services.
  case " $* " in
    *".Quoin archive "* | *".Quoin "*" archive "*)
      for jar in "$home"/lib/archiver/*.jar; do
        path=$path:$jar
      done
      ;;
  esac
  start_java "$path" "$@"
}
