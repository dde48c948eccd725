package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the scripts use and make a class cache. The JVM is a mock; {@link DistributionIT} has the real one. */
@Tag("ci")
class ClassCacheIT {
    private static final Path BUILT = Path.of(System.getProperty("quoin.home"));
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String BUNDLE = "system/dev/quoin/server/1/server-1.jar";

    /** A member prints its options and lives until its input ends. A training run is counted, and writes its class cache. */
    private static final String MOCK_JAVA = """
            #!/bin/sh
            case "$*" in
              *launcher.Main*) echo "$*"; cat ;;
              *etcdctl.Etcdctl* | *etcdutl.Etcdutl*) echo "$*" ;;
              *etcdctl.Training* | *ToolTraining*)
                echo trained >>"$TRAININGS.tools"
                for word; do case $word in -XX:AOTCacheOutput=*) echo "user=$ETCDCTL_USER" >"${word#*=}" ;; esac; done ;;
              *ctl.training.Training*)
                shift $(($# - 3))
                echo "features=$2" >>"$TRAININGS"
                [ "$2" != "${FAILING:-none}" ] && echo classes >"$1" ;;
            esac
            """;

    @TempDir
    Path directory;

    private Path home;
    private Path etcd;
    private Path java25;

    @BeforeEach
    void install() throws IOException {
        home = directory.toRealPath().resolve("my programs");
        for (String part : List.of("bin", "lib")) {
            Files.createDirectories(home.resolve(part));
            try (Stream<Path> files = Files.list(BUILT.resolve(part))) {
                for (Path file :
                        files.filter(name -> !name.toString().endsWith(".jar")).toList()) {
                    Files.copy(file, home.resolve(part).resolve(file.getFileName()));
                }
            }
        }
        executable(home.resolve("bin/etcdctl"), "#!/bin/sh\n");
        Files.createDirectories(home.resolve(BUNDLE).getParent());
        Files.writeString(home.resolve(BUNDLE), "one");
        etcd = Files.createSymbolicLink(directory.resolve("etcd"), home.resolve("bin/etcd"));
        java25 = jvm("25.0.1");
    }

    @Test
    void concurrentFirstStartsMakeOneCacheForLaterStarts() throws Exception {
        List<Process> members = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            members.add(start(etcd, Map.of("QUOIN_SHARE_CLASSES", "auto")));
        }
        Path log = home.resolve("shared/share-classes.log");
        Await.that("the class cache")
                .atMost(PATIENCE)
                .until(() -> Files.exists(log) && Files.readString(log).contains("wrote "));
        for (Process member : members) {
            assertThat(member.children().map(child -> child.info().commandLine().orElse("")))
                    .noneMatch(line -> line.contains("share-classes"));
            assertThat(finish(member, 0)).doesNotContain("AOTCache", BUNDLE);
        }
        awaitEndOf("bin/share-classes");
        assertThat(trainings()).containsExactly("features=quoin");
        assertThat(options(Map.of())).contains("-XX:AOTCache=" + home.resolve("shared/classes-25-"), BUNDLE);
    }

    private void awaitEndOf(String name) {
        String script = home.resolve(name).toString();
        Await.that("the end of all runs of " + name)
                .atMost(PATIENCE)
                .until(() -> ProcessHandle.allProcesses()
                        .noneMatch(
                                other -> other.info().commandLine().orElse("").contains(script)));
    }

    /** Each training takes hundreds of MiB, and a script may start many commands at once. */
    @Test
    void concurrentFirstCommandsOfEtcdctlTrainOnce() throws Exception {
        Path etcdctl = home.resolve("bin/etcdctl");
        Files.copy(BUILT.resolve("bin/etcdctl"), etcdctl, StandardCopyOption.REPLACE_EXISTING);
        Path tools = Files.createDirectory(directory.resolve("tools"));
        // Another command runs when this one has found neither a cache nor a lock.
        executable(tools.resolve("mkdir"), """
                #!/bin/sh
                PATH=${PATH#*:}
                [ "$1" != -p ] || "$OTHER"
                exec mkdir "$@"
                """);
        tool(
                "etcdctl",
                Map.of(
                        "PATH",
                        tools + ":" + System.getenv("PATH"),
                        "OTHER",
                        etcdctl.toString(),
                        "QUOIN_SHARE_CLASSES",
                        "auto"));
        awaitEndOf("bin/etcdctl");
        assertThat(directory.resolve("trainings.tools")).hasContent("trained");
        assertThat(cacheOf("etcdctl")).singleElement().asString().endsWith(".aot");
    }

    @Test
    void aStartThatGetsTheLockJustAfterAnotherHasFinishedDoesNotTrainAgain() throws Exception {
        Path tools = Files.createDirectory(directory.resolve("tools"));
        executable(tools.resolve("sleep"), "#!/bin/sh\n");
        executable(tools.resolve("mkdir"), """
                #!/bin/sh
                PATH=${PATH#*:}
                case $1 in *.lock) "$OTHER" ;; esac
                exec mkdir "$@"
                """);
        share(
                Map.of(
                        "PATH",
                        tools + ":" + System.getenv("PATH"),
                        "OTHER",
                        home.resolve("bin/share-classes").toString()),
                "--beside",
                Long.toString(ProcessHandle.current().pid()));
        assertThat(trainings()).containsExactly("features=quoin");
        assertThat(home.resolve("shared")).isDirectoryNotContaining("glob:**.lock");
    }

    @Test
    void aFullTrainingReplacesAQuickOneAndNotTheOtherWayRound() throws Exception {
        share(Map.of(), "--quick");
        share(Map.of(), "--quick");
        assertThat(trainings()).hasSize(1);
        assertThat(options(Map.of())).contains("AOTCache");

        share(Map.of(), "--if-missing");
        share(Map.of(), "--quick");
        assertThat(trainings()).hasSize(2);
        assertThat(options(Map.of())).contains("AOTCache");
    }

    @Test
    void aCacheBelongsToOneJvmAndOneSetOfJars() throws Exception {
        share(Map.of());
        share(Map.of(), "--if-missing");
        assertThat(trainings()).hasSize(1);
        assertThat(options(Map.of("JAVA_HOME", jvm("25.0.2").toString()))).doesNotContain("AOTCache");

        Map<String, String> on26 = Map.of("JAVA_HOME", jvm("26.0.1").toString());
        share(on26);
        assertThat(options(on26)).contains("-XX:AOTCache=" + home.resolve("shared/classes-26-"));
        assertThat(options(Map.of())).contains("AOTCache");

        Files.writeString(home.resolve(BUNDLE), "another");
        assertThat(options(Map.of())).doesNotContain("AOTCache", BUNDLE);
        share(Map.of(), "--if-missing");
        assertThat(options(Map.of())).contains("AOTCache");
        assertThat(home.resolve("shared").toFile().list())
                .extracting(name -> name.replaceFirst("-\\d+\\.aot$", ""))
                .containsExactlyInAnyOrder("classes-25", "classes-26", "tools-25", "tools-26");
    }

    /** The JVM would run the cached classes of the old jar, whatever the time of the new one. */
    @Test
    void theToolsLoadTheirCachesUntilAJarChanges() throws Exception {
        Files.copy(BUILT.resolve("bin/etcdctl"), home.resolve("bin/etcdctl"), StandardCopyOption.REPLACE_EXISTING);
        Path jar = Files.writeString(home.resolve("lib/client.jar"), "one");
        share(Map.of("ETCDCTL_USER", "root"));
        assertThat(tool("etcdctl", Map.of())).contains("-XX:AOTCache=" + home.resolve("shared/etcdctl-25-"));
        assertThat(tool("etcdutl", Map.of())).contains("-XX:AOTCache=" + home.resolve("shared/tools-25-"));
        assertThat(tool("etcdutl", Map.of("QUOIN_JAVA_OPTS", "-Xshare:off"))).doesNotContain("AOTCache");
        Path old = cacheOf("etcdctl").getFirst();
        assertThat(old).hasContent("user=");

        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        assertThat(tool("etcdutl", Map.of())).doesNotContain("AOTCache");
        assertThat(tool("etcdctl", Map.of())).doesNotContain("AOTCache");
        assertThat(cacheOf("etcdctl")).as("without the value auto").containsExactly(old);
        assertThat(tool("etcdctl", Map.of("QUOIN_SHARE_CLASSES", "auto"))).doesNotContain("AOTCache");
        Await.that("the cache that etcdctl makes in the background")
                .atMost(PATIENCE)
                .until(() -> cacheOf("etcdctl").size() == 1 && !Files.exists(old));
        assertThat(tool("etcdctl", Map.of())).contains("AOTCache");
    }

    private List<Path> cacheOf(String tool) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("shared"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(tool))
                    .toList();
        }
    }

    /** What a tool's script gives to the JVM. */
    private String tool(String name, Map<String, String> variables) throws Exception {
        return finish(start(home.resolve("bin").resolve(name), variables), 0);
    }

    @Test
    void aReadOnlyInstallationUsesTheCacheOfTheUser() throws Exception {
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("r-xr-xr-x"));
        share(Map.of());
        assertThat(home.resolve("shared")).doesNotExist();
        assertThat(options(Map.of())).contains("-XX:AOTCache=" + directory.resolve("cache/quoin"));

        Map<String, String> nowhere =
                Map.of("XDG_CACHE_HOME", home.resolve("cache").toString());
        assertThat(options(nowhere)).doesNotContain("AOTCache");
        assertThat(finish(start(home.resolve("bin/share-classes"), nowhere), 1)).contains("set XDG_CACHE_HOME");
    }

    @Test
    void aCacheThatAnotherUserCanChangeIsNotLoaded() throws Exception {
        Files.copy(BUILT.resolve("bin/etcdctl"), home.resolve("bin/etcdctl"), StandardCopyOption.REPLACE_EXISTING);
        mode(home.resolve("lib"), "755");
        mode(home, "555");
        share(Map.of());
        assertLoaded(true);
        Path cache = directory.resolve("cache");
        List<Path> paths;
        try (Stream<Path> tree = Files.walk(cache)) {
            paths = tree.toList();
        }
        List<Path> caches = paths.stream().filter(Files::isRegularFile).toList();
        for (List<Path> changed : List.of(List.of(cache), List.of(cache.resolve("quoin")), caches)) {
            for (String open : List.of("757", "775")) {
                mode(changed, open);
                assertLoaded(false);
            }
            mode(changed, "755");
            if (System.getProperty("user.name").equals("root")) {
                owner(changed, 65534);
                assertLoaded(false);
                owner(changed, 0);
            }
        }
        mode(cache, "1777");
        assertLoaded(true);
        mode(cache, "0777");
        assertThat(finish(start(home.resolve("bin/share-classes"), Map.of()), 1))
                .contains("another user can change");
    }

    @Test
    void aGroupThatCanChangeTheJarsMayChangeTheCache() throws Exception {
        share(Map.of());
        mode(home.resolve("lib"), "755");
        mode(home.resolve("shared"), "775");
        assertThat(options(Map.of())).contains("ignoring the class cache").doesNotContain("AOTCache");
        mode(home.resolve("lib"), "775");
        assertThat(options(Map.of())).contains("AOTCache");
    }

    private void assertLoaded(boolean loaded) throws Exception {
        String member = options(Map.of());
        assertThat(member.contains("AOTCache")).as(member).isEqualTo(loaded);
        for (String name : List.of("etcdctl", "etcdutl")) {
            String options = tool(name, Map.of());
            assertThat(options.contains("AOTCache")).as(options).isEqualTo(loaded);
        }
    }

    private static void mode(Path file, String octal) throws IOException {
        Files.setAttribute(file, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static void mode(List<Path> files, String octal) throws IOException {
        for (Path file : files) {
            mode(file, octal);
        }
    }

    private static void owner(List<Path> files, int uid) throws IOException {
        for (Path file : files) {
            Files.setAttribute(file, "unix:uid", uid);
        }
    }

    @Test
    void theUserCanDoWithoutIt() throws Exception {
        share(Map.of());
        assertThat(options(Map.of("QUOIN_SHARE_CLASSES", "off"))).doesNotContain("AOTCache", BUNDLE);
        assertThat(options(Map.of("QUOIN_JAVA_OPTS", "-Xshare:off"))).doesNotContain("AOTCache", BUNDLE);
        assertThat(finish(start(etcd, Map.of("QUOIN_SHARE_CLASSES", "no")), 2)).contains("give auto, use or off");
    }

    @Test
    void aCustomDistributionTrainsWithItsOwnFeatures() throws Exception {
        share(Map.of("FAILING", "quoin"));
        assertThat(trainings()).containsExactly("features=quoin", "features=");
        assertThat(options(Map.of())).contains("AOTCache");
    }

    private Path jvm(String version) throws IOException {
        Path jvm = directory.resolve(version);
        Files.createDirectories(jvm.resolve("bin"));
        executable(jvm.resolve("bin/java"), MOCK_JAVA);
        Files.writeString(
                jvm.resolve("release"),
                "JAVA_VERSION=\"" + version + "\"\nJAVA_RUNTIME_VERSION=\"" + version + "+1\"\n");
        return jvm;
    }

    private static void executable(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private List<String> trainings() throws IOException {
        return Files.readAllLines(directory.resolve("trainings"));
    }

    private void share(Map<String, String> variables, String... arguments) throws Exception {
        finish(start(home.resolve("bin/share-classes"), variables, arguments), 0);
    }

    /** What bin/etcd gives to the JVM. */
    private String options(Map<String, String> variables) throws Exception {
        return finish(start(etcd, variables), 0);
    }

    private Process start(Path script, Map<String, String> variables, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            // So that file modes hold for root too.
            command.addAll(List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
        }
        command.add(script.toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", java25.toString());
        builder.environment().put("QUOIN_SHARE_CLASSES", "use");
        builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
        builder.environment().put("TRAININGS", directory.resolve("trainings").toString());
        builder.environment().putAll(variables);
        return builder.start();
    }

    private static String finish(Process process, int status) throws Exception {
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).describedAs(printed).isEqualTo(status);
        return printed;
    }
}
