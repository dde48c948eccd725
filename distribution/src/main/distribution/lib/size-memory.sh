# Sourced by run-java.sh: sizes the server's heap and the direct memory. All numbers are MiB. docs/sizing-and-tuning.md has a table.

# lower_to FILE: lowers $memory to the limit in a cgroup file, unless that is missing or "max".
lower_to() {
  [ -r "$1" ] && read -r limit <"$1" || return 0
  case $limit in
    '' | *[!0-9]* | ???????????????????*) ;; # 19 digits and more are cgroup v1's "no limit"
    *) [ $((limit / 1048576)) -ge "$memory" ] || memory=$((limit / 1048576)) ;;
  esac
}

# lower_to_cgroup MOUNT PATH FILE: the limits of a cgroup and of all its parents count. In a container the path may not exist,
# and the limit is at the mount point.
lower_to_cgroup() {
  group=${2%/}
  while :; do
    lower_to "$1$group/$3"
    case $group in
      */*) group=${group%/*} ;;
      *) break ;;
    esac
  done
}

# find_memory ROOT: sets $memory to what the machine has, or to the process's cgroup limit where that is less.
find_memory() {
  memory=
  if [ -r "$1/proc/meminfo" ]; then
    while read -r name amount _; do
      [ "$name" != MemTotal: ] || { memory=$((amount / 1024)) && break; }
    done <"$1/proc/meminfo"
  elif amount=$(sysctl -n hw.memsize 2>/dev/null); then
    memory=$((amount / 1048576))
  fi
  memory=${memory:-2048}
  [ -r "$1/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers cgroup; do
    case ,$controllers, in
      ,,)
        lower_to_cgroup "$1/sys/fs/cgroup" "$cgroup" memory.max
        lower_to_cgroup "$1/sys/fs/cgroup" "$cgroup" memory.high
        ;;
      *,memory,*) lower_to_cgroup "$1/sys/fs/cgroup/memory" "$cgroup" memory.limit_in_bytes ;;
    esac
  done <"$1/proc/self/cgroup"
}

# to_mebibytes VALUE: sets $size from a size as the JVM takes it, or to 0.
to_mebibytes() {
  size=${1%[kKmMgGtT]}
  case $size in
    '' | *[!0-9]* | 0* | ??????????????????*) size=0 ;;
  esac
  case $1 in
    *[kK]) size=$((size / 1024)) ;;
    *[mM]) ;;
    *[gG]) size=$((size * 1024)) ;;
    *[tT]) size=$((size * 1048576)) ;;
    *) size=$((size / 1048576)) ;;
  esac
}

# parse_size NAME VALUE: the same, but ends the script if VALUE is not a usable size.
parse_size() {
  to_mebibytes "$2"
  [ "$size" -ge 16 ] && return 0
  printf 'etcd: %s is "%s": give a size of at least 16m, such as 512m or 4g\n' "$1" "$2" >&2
  exit 2
}

# take_sizes OPTIONS: sets $heap, $initial_heap, $direct, $memory and $percent from the JVM's options for them. A size on which no
# member could run is passed over: a container image may set one for another program.
take_sizes() {
  set -f
  for option in $1; do
    case $option in
      -Xm[sx]*) to_mebibytes "${option#-Xm?}" ;;
      *) to_mebibytes "${option#*=}" ;;
    esac
    case $option in -XX:MaxRAMPercentage=*) percent=${option#*=} ;; esac
    [ "$size" -ge 16 ] || continue
    case $option in
      -Xmx* | -XX:MaxHeapSize=*) heap=$size ;;
      -Xms* | -XX:InitialHeapSize=* | -XX:MinHeapSize=*) initial_heap=$size ;;
      -XX:MaxDirectMemorySize=*) direct=$size ;;
      -XX:MaxRAM=*) memory=$size ;;
    esac
  done
  set +f
}

# size_memory ROOT FIRST LAST: sets $memory, $heap and $direct. ROOT is empty but in tests. FIRST and LAST are the user's options
# that QUOIN_HEAP and QUOIN_DIRECT override, and those that override these variables.
size_memory() {
  find_memory "$1"
  heap='' direct='' percent='' initial_heap=0
  take_sizes "${2:-}"
  [ -z "${QUOIN_HEAP:-}" ] || { parse_size QUOIN_HEAP "$QUOIN_HEAP" && heap=$size; }
  [ -z "${QUOIN_DIRECT:-}" ] || { parse_size QUOIN_DIRECT "$QUOIN_DIRECT" && direct=$size; }
  take_sizes "${3:-}"
  if [ -z "$direct" ]; then
    direct=$((memory / 6))
    direct=$((direct < 48 ? 48 : direct > 4096 ? 4096 : direct))
  fi
  [ -z "$heap" ] || return 0
  case ${percent%%.*} in
    [1-9] | [1-9][0-9] | 100) heap=$((memory * ${percent%%.*} / 100)) ;;
    0) heap=$((memory / 100 < 64 ? 64 : memory / 100)) ;;
    *)
      # The JVM itself takes about 140 MiB, and its collector up to a tenth of the heap. A storage engine with native memory,
      # which can be installed at any time, takes an eighth of the heap. Of larger machines the page cache gets a third.
      heap=$(((memory - direct - 140) * 8 / 10))
      heap=$((heap > memory / 2 ? memory / 2 : heap))
      heap=$((heap < 64 ? 64 : heap > 16384 ? 16384 : heap))
      ;;
  esac
  heap=$((heap < initial_heap ? initial_heap : heap))
}

# warn_of_tool_memory ROOT: warns if another process leaves too little of the container's memory for a tool's JVM.
# The kernel may then kill the largest process, which is the member. The page cache does not count as used.
warn_of_tool_memory() {
  [ "${QUOIN_MEMORY_CHECK:-}" != off ] || return 0
  memory=1073741824 used=0
  lower_to "$1/sys/fs/cgroup/memory.max"
  lower_to "$1/sys/fs/cgroup/memory/memory.limit_in_bytes"
  [ "$memory" -lt 512 ] || return 0
  for statistics in "$1/sys/fs/cgroup/memory.stat" "$1/sys/fs/cgroup/memory/memory.stat"; do
    [ ! -r "$statistics" ] || while read -r kind amount; do
      case $kind in anon | total_rss) used=$((amount / 1048576)) ;; esac
    done <"$statistics"
  done
  # A single put takes about 45 MiB, and the warning must come before the memory runs out.
  [ "$used" -ge 32 ] && [ $((memory - used)) -lt 64 ] || return 0
  echo "${0##*/}: warning: this container already uses $used of its $memory MiB, so a second JVM could get the member killed;" \
    "run the command in another container, raise the memory limit, or set QUOIN_MEMORY_CHECK=off" >&2
}
