# Sourced by run-java.sh: names the class caches, which are the JVM's ahead-of-time caches, and decides whether one may be loaded.

# shared_bundles: prints the bundles that go on the class path, since the JVM caches what is there. Third-party bundles keep
# their own class loaders, and so does SCR, which looks up the bundle of its class loader.
shared_bundles() {
  # shellcheck disable=SC2046 # Maven coordinates have no spaces
  cd "$home" && find $(cat lib/all.bundles) -name '*.jar' ! -path 'system/own/*' ! -name 'org.apache.felix.scr-*' 2>/dev/null | LC_ALL=C sort
}

# find_class_cache: sets $bundles, and $cache to the server's.
find_class_cache() {
  bundles=$(shared_bundles)
  set -- "$home"/lib/*.jar
  for jar in $bundles; do
    set -- "$@" "$home/$jar"
  done
  name_cache classes "$@"
}

# find_tool_cache NAME: sets $cache to that of the tool whose class path is $path.
find_tool_cache() {
  set -f
  IFS=:
  # shellcheck disable=SC2086 # the jars
  set -- "$1" $path
  unset IFS
  set +f
  name_cache "$@"
}

# name_cache NAME JAR...: sets $cache, which may not exist yet. Its name holds a checksum of all that it depends on: the JVM,
# the place of the distribution, and the size and time of each jar. The JVM itself would not notice that a jar has changed.
name_cache() {
  name=$1
  shift
  key=$({
    echo "$home $build"
    if [ -d /proc/self ]; then exec stat -L -c '%s %Y' "$jvm/lib/modules" "$@"; else exec stat -L -f '%z %m' "$jvm/lib/modules" "$@"; fi
  } 2>/dev/null | cksum)
  name=$name-$version-${key%% *}.aot
  cache=$home/shared/$name
  [ ! -r "$cache" ] && [ ! -w "$home/shared" ] && { [ -e "$home/shared" ] || [ ! -w "$home" ]; } || return 0

  # A read-only installation. systemd sets CACHE_DIRECTORY.
  key=$(echo "$home" | cksum)
  caches=${CACHE_DIRECTORY:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/quoin}
  cache=${caches%%:*}/${key%% *}/$name
}

# check_class_cache: a cache is code, so only this user, root, and the users who can change the jars may be able to change it.
# Succeeds if that holds for the directory of $cache, which must exist. Sets $trusted to the cache's real path if it holds for
# the file too, and else to nothing.
check_class_cache() {
  trusted=
  case $cache in
    "$home/shared/"*) [ -h "$home/shared" ] && top= || top=$home ;;
    *) top= ;;
  esac
  above=${cache%/*}
  [ -d "$above" ] || return 1
  if [ -z "$top" ]; then
    above=$(CDPATH='' cd -P -- "$above" 2>/dev/null && pwd -P) || return 1
  fi
  cache=$above/${cache##*/}

  # The directories from the root, or from the installation, down to the cache; then the cache.
  set --
  [ ! -r "$cache" ] || set -- "$cache"
  while [ "$above" != "$top" ]; do
    set -- "$above" "$@"
    above=${above%/*}
  done
  if [ -d /proc/self ]; then
    modes=$(stat -c '%u:%g:%A' "$home/lib/." "$@" 2>/dev/null) || return 1
  else
    modes=$(stat -f '%u:%g:%Sp' "$home/lib/." "$@" 2>/dev/null) || return 1
  fi
  installer=
  for mode in $modes; do
    if [ -z "$installer" ]; then
      installer=$mode
      continue
    fi
    if [ "$1" = "$cache" ]; then
      [ -h "$1" ] || ! is_protected "$1" "$mode" || trusted=$cache
    else
      is_protected "$1" "$mode" || return 1
    fi
    shift
  done
}

# is_protected PATH UID:GID:MODE, for check_class_cache. $installer has the same form, for the directory of the jars.
# A group may write to PATH only if it can also write to that directory.
is_protected() {
  # shellcheck disable=SC3067 # every sh in use has -O
  [ -O "$1" ] || [ "${2%%:*}" = 0 ] || [ "${2%%:*}" = "${installer%%:*}" ] || return 1
  case ${2##*:} in
    # In a sticky directory, such as /tmp, others cannot replace a subdirectory. But they could add a cache.
    d????????[tT]) [ "$1" != "${cache%/*}" ] ;;
    ????????w?) return 1 ;;
    ?????w????)
      group=${2#*:}
      case $installer in
        *:"${group%:*}":?????w????) ;;
        *) return 1 ;;
      esac
      ;;
  esac
}

# make_cache_directory: creates the directory of $cache, and succeeds if a cache may be written there.
make_cache_directory() {
  (umask 022 && mkdir -p "${cache%/*}") 2>/dev/null && check_class_cache
}

# keep_cache FILE: gives a new cache its name, and deletes those that it replaces. A JVM maps a cache unchecked, so it must be on
# the disk before it has that name.
keep_cache() {
  sync "$1" && mv -f "$1" "$cache" || return 1
  for old in "${cache%-*}-"*; do
    case $old in
      "$cache" | "$cache.quick") ;;
      *.aot | *.lock | *.quick) rm -rf "$old" ;;
    esac
  done
}

# record_tool_cache FILE CLASS [ARGUMENT...]: replaces the shell by a JVM that runs the class, and then writes its cache into the file.
# Adapters are machine code for this processor, and an image runs on others. Recorded profiles would make the JVM compile
# methods that a short command does not need.
record_tool_cache() {
  umask 022
  # The caller's endpoints, users and other settings are not for the training's commands.
  quoin_environment=
  # shellcheck disable=SC2046 # names of variables
  unset $(env | sed -n 's/^\(ETCDCTL_[A-Z0-9_]*\)=.*/\1/p')
  options="$options -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining"
  class_cache_option "-XX:AOTCacheOutput=$1"
  shift
  start_java "$path" "$@" </dev/null
}

# use_tool_cache: adds the option for $trusted, unless the user's options rule it out.
use_tool_cache() {
  [ -z "$trusted" ] || [ -n "$openj9" ] || user_sets_class_cache || class_cache_option "-XX:AOTCache=$trusted"
}

# user_sets_class_cache: the JVM refuses some of these options beside our own class cache.
user_sets_class_cache() {
  user_sets -Xshare: -XX:SharedArchiveFile= -XX:ArchiveClassesAtExit= -XX:AOT -XX:DumpLoadedClassList=
}
