# Sourced by bin/etcd, bin/etcdctl and bin/share-classes (after find-java.sh): names the server's class
# cache, and decides whether a cache may be loaded.

# shared_bundles: prints the bundles that go on the class path, since the JVM caches what is there. Third-party bundles keep
# their own class loaders, and so does SCR, which looks up the bundle of its class loader.
shared_bundles() {
  # shellcheck disable=SC2046 # Maven coordinates have no spaces
  cd "$home" && find $(cat lib/all.bundles) -name '*.jar' ! -path 'system/own/*' ! -name 'org.apache.felix.scr-*' 2>/dev/null | LC_ALL=C sort
}

# find_class_cache: sets $bundles, and $cache, which may not exist yet. Its name holds a checksum of all that it depends on: the JVM,
# the place of the distribution, and the size and time of each jar.
find_class_cache() {
  bundles=$(shared_bundles)
  # shellcheck disable=SC2086 # Maven coordinates have no spaces
  key=$(cd "$home" && set -- "$jvm/lib/modules" lib/*.jar $bundles && {
    echo "$home $build"
    if [ -d /proc/self ]; then stat -L -c '%s %Y' "$@"; else stat -L -f '%z %m' "$@"; fi
  } 2>/dev/null | cksum)
  name=classes-$version-${key%% *}.aot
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
