# Sourced by bin/etcd and bin/share-classes (home is the distribution, java the JVM): names the class archive of both.

# find_version: sets $jvm, $version and $build. The file "release" has them; asking the JVM would take half as long as a start.
find_version() {
  jvm=$(readlink -f "$java")
  jvm=${jvm%/bin/java}
  version=0 build=
  [ -r "$jvm/release" ] || return 0
  while IFS='=' read -r key value; do
    value=${value#\"}
    value=${value%\"}
    case $key in
      JAVA_VERSION) version=${value%%[.+-]*} ;;
      JAVA_RUNTIME_VERSION) build=$value ;;
    esac
  done <"$jvm/release"
}

# shared_bundles: prints the bundles that go on the class path, since the JVM archives what is there. Third-party bundles keep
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
  find_version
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
  # An archive is code: another user's is not loaded.
  # shellcheck disable=SC3067 # every sh in use has -O
  [ ! -e "${archive%/*}" ] || [ -O "${archive%/*}" ] || archive=
}
