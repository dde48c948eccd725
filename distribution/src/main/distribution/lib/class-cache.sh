# Sourced by bin/etcd, bin/etcdctl and bin/share-classes (after find-java.sh): names the server's class
# cache, and decides whether a cache may be loaded.

# shared_bundles: prints the bundles that go on the class path, since the JVM caches what is there. Third-party bundles keep
# their own class loaders, and so does SCR, which looks up the bundle of its class loader. Every library that one of our bundles
# imports must be listed here.
shared_bundles() {
  cd "$home" && find system/dev/quoin system/com/google system/com/h2database system/io/netty system/org \
    system/at/favre system/dnsjava system/com/nimbusds system/info/picocli -name '*.jar' \
    ! -name 'org.apache.felix.scr-*' 2>/dev/null | LC_ALL=C sort
}

# find_archive: sets $bundles, and $archive, which may not exist yet. Its name holds a checksum of all that it depends on: the JVM,
# the place of the distribution, and the size and time of each jar.
find_archive() {
  bundles=$(shared_bundles)
  # shellcheck disable=SC2086 # Maven coordinates have no spaces
  key=$(cd "$home" && set -- "$jvm/lib/modules" lib/*.jar $bundles && {
    echo "$home $build"
    if [ -d /proc/self ]; then stat -L -c '%s %Y' "$@"; else stat -L -f '%z %m' "$@"; fi
  } 2>/dev/null | cksum)
  name=classes-$version-${key%% *}.jsa
  [ "$version" -lt 25 ] || name=${name%.jsa}.aot
  archive=$home/shared/$name
  [ ! -r "$archive" ] && [ ! -w "$home/shared" ] && { [ -e "$home/shared" ] || [ ! -w "$home" ]; } || return 0

  # A read-only installation. systemd sets CACHE_DIRECTORY.
  key=$(echo "$home" | cksum)
  cache=${CACHE_DIRECTORY:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/quoin}
  archive=${cache%%:*}/${key%% *}/$name
}

# check_archive: a cache is code, so only this user, root, and the users who can change the jars may be able to change it.
# Succeeds if that holds for the directory of $archive, which must exist. Sets $trusted to the cache's real path if it holds for
# the file too, and else to nothing.
check_archive() {
  trusted=
  case $archive in
    "$home/shared/"*) [ -h "$home/shared" ] && top= || top=$home ;;
    *) top= ;;
  esac
  above=${archive%/*}
  [ -d "$above" ] || return 1
  if [ -z "$top" ]; then
    above=$(CDPATH='' cd -P -- "$above" 2>/dev/null && pwd -P) || return 1
  fi
  archive=$above/${archive##*/}

  # The directories from the root, or from the installation, down to the cache; then the cache.
  set --
  [ ! -r "$archive" ] || set -- "$archive"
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
    if [ "$1" = "$archive" ]; then
      [ -h "$1" ] || ! is_protected "$1" "$mode" || trusted=$archive
    else
      is_protected "$1" "$mode" || return 1
    fi
    shift
  done
}

# is_protected PATH UID:GID:MODE, for check_archive. $installer has the same form, for the directory of the jars.
is_protected() {
  # shellcheck disable=SC3067 # every sh in use has -O
  [ -O "$1" ] || [ "${2%%:*}" = 0 ] || [ "${2%%:*}" = "${installer%%:*}" ] || return 1
  case ${2##*:} in
    # In a sticky directory, such as /tmp, others cannot replace a subdirectory. But they could add a cache.
    d????????[tT]) [ "$1" != "${archive%/*}" ] ;;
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

# make_archive_directory: creates the directory of $archive, and succeeds if a cache may be written there.
make_archive_directory() {
  (umask 022 && mkdir -p "${archive%/*}") 2>/dev/null && check_archive
}
