package dev.quoin.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the container image, unpacks it, and runs it as a container engine would: read-only, as its own user.
 *
 * <p>It runs under {@code chroot} as user 1000. It checks a put, the probe of coreos's operator, the heap size, the
 * class caches and the native cryptography. It also builds on a base image from a tarball.
 */
final class ImageTest {
    private static final Path BUILD = Path.of("../../distribution/image/build").toAbsolutePath();

    /** Arguments: the root, the directory for /var/etcd, the command. The cgroup files claim 512 MiB. */
    private static final String CONTAINER = """
            root=$1
            mount --bind "$root" "$root"
            mount --rbind /proc "$root/proc"
            mount --rbind /dev "$root/dev"
            mount --bind "$2" "$root/var/etcd"
            mount -t tmpfs tmpfs "$root/sys"
            mkdir -p "$root/sys/fs/cgroup/memory"
            echo 536870912 | tee "$root/sys/fs/cgroup/memory.max" >"$root/sys/fs/cgroup/memory/memory.limit_in_bytes"
            mount -o remount,bind,ro "$root"
            shift 2
            if [ -n "$REAL_ROOT" ]; then exec /usr/sbin/chroot --userspec=1000:1000 "$root" "$@"; fi
            exec unshare --map-user=1000 --map-group=1000 --root="$root" "$@"
            """;

    @TempDir
    static Path directory;

    private static Image image;

    private record Image(Path root, JsonObject config, List<String> layers) {}

    /** With the archives of classes, which take a minute to make. */
    private static Image image() throws IOException {
        if (image == null) {
            image = build("scratch");
        }
        return image;
    }

    @Test
    void holdsItsCommandAndARuntime() throws IOException {
        Image plain = build("plain", "--no-shared-classes");
        assertThat(plain.config().get("User").getAsString()).isEqualTo("1000:1000");
        assertThat(plain.root()
                        .resolve("."
                                + plain.config().getAsJsonArray("Cmd").get(0).getAsString()))
                .existsNoFollowLinks();
        try (Stream<Path> files = Files.walk(plain.root())) {
            Path java = files.filter(file -> file.endsWith("bin/java") && !Files.isSymbolicLink(file))
                    .findAny()
                    .orElseThrow();
            assertThat(Program.output(java, "--list-modules"))
                    .contains("java.base")
                    .doesNotContain("jdk.compiler");
        }
        try (Stream<Path> files = Files.walk(plain.root())) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("what RocksDB links to")
                    .contains("libstdc++.so.6", "libgcc_s.so.1");
        }
    }

    @Test
    @Tag("long")
    void servesAPutAsItsUserOnAReadOnlyRoot() throws IOException {

        Path volume = volume("member");
        String client = "http://127.0.0.1:" + Ports.free();
        String peer = "https://127.0.0.1:" + Ports.free();
        Path log = directory.resolve("member.log");
        Process etcd = container(
                        image(),
                        volume,
                        "QUOIN_JAVA_OPTS=-Xlog:class+load:file=/var/etcd/classes",
                        image().config().getAsJsonArray("Cmd").get(0).getAsString(),
                        "--data-dir=/var/etcd/data",
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--peer-auto-tls")
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(3))
                    .failFast(() ->
                            assertThat(etcd.isAlive()).as(Files.readString(log)).isTrue())
                    .until(() -> Files.readString(log).contains("serving client traffic"));
            String endpoint = "ETCDCTL_ENDPOINTS=" + client;
            assertThat(shell(volume, endpoint + " etcdctl put a b")).isEqualTo("OK\n");
            // The probe of coreos's operator.
            assertThat(shell(volume, endpoint + " ETCDCTL_API=3 etcdctl endpoint status"))
                    .startsWith(client);
            assertThat(shell(
                            volume,
                            endpoint + " etcdctl snapshot save /var/etcd/db; etcdutl snapshot status /var/etcd/db"))
                    .containsPattern("[0-9a-f]+, 2, ");

            List<String> options = List.of(Files.readString(Path.of("/proc/" + etcd.pid() + "/cmdline"))
                    .split("\0", -1));
            assertThat(options).startsWith("etcd");
            assertThat(options)
                    .filteredOn(option -> option.startsWith("-Xmx"))
                    .singleElement()
                    .satisfies(heap -> assertThat(Integer.parseInt(heap.replaceAll("\\D", "")))
                            .isBetween(128, 256));
            etcd.destroy();
            assertThat(etcd.onExit().join().exitValue()).isZero();
            assertThat(Files.readString(volume.resolve("classes")))
                    .contains("dev.quoin.launcher.Main source: shared objects file");
            assertThat(Files.readString(log))
                    .contains("\"provider\":\"AmazonCorrettoCryptoProvider\"")
                    .doesNotContain("\"level\":\"error\"", "not found");
        } finally {
            etcd.destroyForcibly().onExit().join();
        }
    }

    @Test
    @Tag("long")
    void runsRocksDb() throws IOException {

        Path volume = volume("rocksdb");
        Files.copy(Path.of(System.getProperty("quoin.rocksdb")), volume.resolve("rocksdb.jar"));
        String client = "http://127.0.0.1:" + Ports.free();
        String start = "mkdir -p /var/etcd/data/quoin.bundles; cp /var/etcd/rocksdb.jar /var/etcd/data/quoin.bundles;"
                + " exec etcd --data-dir=/var/etcd/data --storage-backend=rocksdb --listen-client-urls=" + client
                + " --advertise-client-urls=" + client + " --listen-peer-urls=http://127.0.0.1:" + Ports.free();
        try (Program member =
                Program.start(container(image(), volume, "/bin/sh", "-ec", start), directory.resolve("rocksdb.log"))) {
            member.awaitLine("serving client traffic");
            assertThat(Program.output(container(image(), volume, "etcdctl", "--endpoints=" + client, "put", "a", "b")))
                    .isEqualTo("OK\n");
            assertThat(volume.resolve("data/member/snap/backend")).isDirectoryContaining("glob:**/rocksdb-*");
        }
    }

    @Test
    @Tag("long")
    void holdsTheToolsAndCannotBeWritten() throws IOException {
        Path volume = volume("tools");
        assertThat(shell(volume, "id -un; touch /tmp/a 2>&1 || :; test -s $JAVA_HOME/lib/security/cacerts"))
                .contains("etcd\n", "Read-only file system");
        assertThat(shell(volume, "etcd-operator -version")).startsWith("etcd-operator Version: ");
        assertThat(shell(volume, "etcdhelper --help; quoin --help; keytool -help"))
                .contains("etcdhelper", "-genkeypair");
        assertThat(shell(volume, "QUOIN_ETCDCTL_OPTS=-Xlog:class+load etcdctl version"))
                .contains("dev.quoin.etcdctl.Etcdctl source: shared objects file");
    }

    @Test
    @Tag("long")
    void buildsOnAnotherBaseImage() throws IOException {
        List<String> base = image().layers();
        Image derived = build("derived", "--base=tar://" + directory.resolve("scratch.tar"), "--no-shared-classes");
        assertThat(derived.layers()).containsAll(base);
        for (String layer :
                derived.layers().subList(base.size(), derived.layers().size())) {
            assertThat(Program.output(
                            new ProcessBuilder("tar", "--warning=none", "-tf", directory + "/derived/" + layer)))
                    .doesNotContain("libc.so", "etc/passwd");
        }
        assertThat(Program.output(container(derived, volume("derived"), "etcd", "--version")))
                .startsWith("etcd Version: ");
    }

    @Test
    @Tag("long")
    void buildsAnArchiveWithItsOwnJavaAndClassCache() throws IOException {
        Path tarball = directory.resolve("archive.tar.gz");
        Program.output(BUILD, "--archive", "--quick", "--output=" + tarball);
        Path home;
        try (Stream<Path> top = Files.list(untar(tarball, directory.resolve("archive")))) {
            home = top.findAny().orElseThrow();
        }
        String absent = directory.resolve("absent").toString();
        try (Server member = Server.of(Server.Kind.QUOIN, directory.resolve("archive-data"))
                .program(home.resolve("bin/etcd"))
                .variable("JAVA_HOME", absent)
                .variable(
                        "QUOIN_JAVA_OPTS",
                        "-Dcom.sun.management.jmxremote -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0")
                .start()) {
            assertThat(Program.output(
                            "env",
                            "JAVA_HOME=" + absent,
                            home.resolve("bin/etcdctl"),
                            "--endpoints=" + member.endpoint(),
                            "put",
                            "a",
                            "b"))
                    .isEqualTo("OK\n");
        }

        String atItsPlace = """
                mount -t tmpfs tmpfs /opt && mkdir /opt/quoin && mount --bind "$0" /opt/quoin &&
                exec /opt/quoin/bin/etcd "$@"
                """;
        try (Server member = Server.of(Server.Kind.QUOIN, directory.resolve("installed-data"))
                .command(List.of("unshare", "--mount", "--map-root-user", "sh", "-c", atItsPlace, home.toString()))
                .start()) {
            assertThat(Path.of("/proc/" + member.pid() + "/maps"))
                    .content()
                    .containsPattern("/opt/quoin/shared/classes-.*\\.aot");
        }
    }

    @Test
    void refusesADirectoryThatIsNoDistribution() throws IOException {
        Output result = Program.run(new ProcessBuilder(BUILD.toString(), "--distribution", directory.toString()), "");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.text()).contains("is not a distribution");
    }

    private static Image build(String name, String... options) throws IOException {
        Path tarball = directory.resolve(name + ".tar");
        ProcessBuilder build = new ProcessBuilder(BUILD.toString(), "--output=" + tarball, "--tag=quoin:" + name);
        build.command().addAll(List.of(options));
        Program.output(build);
        Path files = untar(tarball, directory.resolve(name));
        JsonObject manifest =
                json(files.resolve("manifest.json")).getAsJsonArray().get(0).getAsJsonObject();
        assertThat(manifest.get("RepoTags").getAsString()).isEqualTo("quoin:" + name);
        List<String> layers = new ArrayList<>();
        for (JsonElement layer : manifest.getAsJsonArray("Layers")) {
            layers.add(layer.getAsString());
            untar(files.resolve(layer.getAsString()), files.resolve("root"));
        }
        JsonObject config =
                json(files.resolve(manifest.get("Config").getAsString())).getAsJsonObject();
        return new Image(files.resolve("root"), config.getAsJsonObject("config"), layers);
    }

    private static Path untar(Path archive, Path target) throws IOException {
        Files.createDirectories(target);
        Program.output(
                new ProcessBuilder("tar", "--warning=none", "-xpf", archive.toString(), "-C", target.toString()));
        return target;
    }

    private static JsonElement json(Path file) throws IOException {
        return JsonParser.parseString(Files.readString(file));
    }

    private static Path volume(String name) throws IOException {
        Path volume = Files.createDirectories(directory.resolve("volumes").resolve(name));
        Program.output(new ProcessBuilder("chmod", "777", volume.toString()));
        return volume;
    }

    private static ProcessBuilder container(Image unpacked, Path volume, String... command) {
        boolean root = System.getProperty("user.name").equals("root");
        List<String> words = new ArrayList<>(List.of("unshare", "--mount"));
        words.addAll(root ? List.of() : List.of("--map-root-user"));
        words.addAll(List.of("sh", "-ec", CONTAINER, "sh", unpacked.root().toString(), volume.toString()));
        words.addAll(List.of("/usr/bin/env", "-i"));
        unpacked.config().getAsJsonArray("Env").forEach(variable -> words.add(variable.getAsString()));
        words.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("REAL_ROOT", root ? "yes" : "");
        return builder;
    }

    private static String shell(Path volume, String script) throws IOException {
        return Program.output(container(image(), volume, "/bin/sh", "-ec", script));
    }
}
