package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that the scripts give to the JVM, which is a mock that prints them. */
@Tag("ci")
class JvmOptionsIT {
    private static final Path BUILT = Path.of(System.getProperty("quoin.home"));
    private static final List<String> PROGRAMS = List.of(
            "etcd",
            "etcdctl",
            "etcdutl",
            "etcdhelper",
            "quoin",
            "etcd-operator",
            "etcd-local-cluster",
            "quoin-distribution");
    private static final String QUICK = "-XX:TieredStopAtLevel=1";

    @TempDir
    static Path home;

    /** Only the scripts, so that no class cache is made in the built distribution. */
    @BeforeAll
    static void install() throws IOException {
        Files.createDirectories(home.resolve("system"));
        // In a directory of this name etcdctl would make its class cache, in the background and beyond the test's end.
        Files.createFile(home.resolve("shared"));
        for (String part : List.of("bin", "lib")) {
            Path target = Files.createDirectories(home.resolve(part));
            try (Stream<Path> files = Files.list(BUILT.resolve(part))) {
                for (Path file :
                        files.filter(name -> !name.toString().endsWith(".jar")).toList()) {
                    Files.copy(file, target.resolve(file.getFileName()));
                }
            }
        }
        for (String version : List.of("24", "25")) {
            mockJava(version, "");
            Files.writeString(home.resolve(version + "/release"), "JAVA_VERSION=\"" + version + ".0.2\"\n");
        }
    }

    private static void mockJava(String name, String firstLine) throws IOException {
        Path java = Files.createDirectories(home.resolve(name + "/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + firstLine + "\nprintf '%s\\n' \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quick", "optimising"})
    void bothCompilersCanLoadTheSameAheadOfTimeCache(String compiler) throws IOException {
        assertThat(options("etcd", "25", Map.of("QUOIN_COMPILER", compiler))).contains("-XX:TypeProfileLevel=0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUOIN_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void noProgramContradictsAnOptionOfTheUser(String variable) throws IOException {
        String given = "-XX:+UseParallelGC -XX:TieredStopAtLevel=3 -XX:+UsePerfData -Dio.netty.jfr.enabled=true";
        for (String program : PROGRAMS) {
            boolean own = variable.startsWith("QUOIN");
            String name = own && program.equals("etcdctl") ? "QUOIN_ETCDCTL_OPTS" : variable;
            assertThat(options(program, "25", Map.of(name, given)))
                    .as(program)
                    .filteredOn(option -> option.matches(".*(Use\\w+GC|TieredStop|UsePerfData|jfr.enabled).*"))
                    .isEqualTo(own ? List.of(given.split(" ", -1)) : List.of());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUOIN_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void onlyAProgramThatServesGetsTheAgentsAndLogs(String variable) throws IOException {
        mockJava("env", "printf '%s\\n' $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS");
        Files.writeString(home.resolve("env/release"), "JAVA_VERSION=\"25.0.2\"\n");
        Path file = Files.writeString(home.resolve("member.options"), "-agentlib:jdwp=address=1\n");
        String given = "-Dfirst=kept -Dcom.sun.management.jmxremote.port=member \"-javaagent:/a member.jar\""
                + " -Xlog:gc:file=member.log -XX:StartFlightRecording=name=member @" + file + " -Dlast=kept";
        for (String program : List.of("etcd", "etcd-operator")) {
            assertThat(options(program, "env", Map.of(variable, given))).contains(given.split(" ", -1));
        }
        for (String program : List.of("etcd --version", "etcdctl", "etcdutl", "etcdhelper", "quoin")) {
            boolean reads = !program.equals("etcdctl") || !variable.startsWith("QUOIN");
            assertThat(options(program, "env", Map.of(variable, given)))
                    .as(program)
                    .filteredOn(option -> option.contains("member") || option.endsWith("=kept"))
                    .isEqualTo(reads ? List.of("-Dfirst=kept", "-Dlast=kept") : List.of());
        }
    }

    @Test
    void aToolGetsAnAgentFromItsOwnVariable() throws IOException {
        Map<String, String> variables = Map.of("QUOIN_TOOL_OPTS", "-javaagent:a", "QUOIN_ETCDCTL_OPTS", "-javaagent:b");
        assertThat(options("quoin", "25", variables)).contains("-javaagent:a");
        assertThat(options("etcdctl", "25", variables)).contains("-javaagent:b");
        assertThat(options("etcd", "25", variables)).noneMatch(option -> option.contains("javaagent"));
    }

    @Test
    void everyProgramKeepsItsTemporaryFilesInTmpdir() throws IOException {
        String directory = Files.createDirectories(home.resolve("t m p")).toString();
        for (String program : PROGRAMS) {
            assertThat(options(program, "25", Map.of("TMPDIR", directory))).contains("-Djava.io.tmpdir=" + directory);
        }
        for (Map<String, String> variables : List.of(
                Map.of("TMPDIR", directory + "/absent"),
                Map.of("TMPDIR", directory, "JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=/own"))) {
            assertThat(options("etcd", "25", variables)).noneMatch(option -> option.contains("tmpdir"));
        }
    }

    @Test
    void readsTheOptionFilesThatTheUserNames() throws IOException {
        Path file = Files.writeString(home.resolve("options"), "# -XX:+UsePerfData\n\"-XX:+UseZGC\"\n");
        assertThat(options("etcd", "25", Map.of("JDK_JAVA_OPTIONS", "@" + file)))
                .contains("-XX:-UsePerfData")
                .noneMatch(option -> option.matches(".*Use\\w+GC"));
    }

    @Test
    void theServersSizesFollowTheUsersOptions() throws IOException {
        assertThat(options("etcd", "25", Map.of("JAVA_TOOL_OPTIONS", "-Xmx48m -XX:MaxDirectMemorySize=1g")))
                .contains("-Xmx48m", "-Xms48m", "-XX:+UseSerialGC", "-Dquoin.direct-mib=1024");
        assertThat(options("etcd", "25", Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g", "QUOIN_HEAP", "2g")))
                .contains("-Xmx2048m");
        assertThat(options("etcd", "25", Map.of("JDK_JAVA_OPTIONS", "-XX:MaxRAM=4g -XX:MaxRAMPercentage=75.0")))
                .contains("-Xmx3072m");
        assertThat(options("etcd", "25", Map.of("JDK_JAVA_OPTIONS", "-Xms20g")))
                .contains("-Xmx20480m")
                .noneMatch(option -> option.startsWith("-Xms"));
    }

    @Test
    void sizesThatWereMeantForAnotherProgramDoNotStopAStart() throws IOException {
        assertThat(options("etcd", "25", Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=6g -XX:MaxDirectMemorySize=10M")))
                .contains("-XX:MaxDirectMemorySize=1024m");
        assertThat(options("etcd", "25", Map.of("JAVA_TOOL_OPTIONS", "-Xms1g", "QUOIN_HEAP", "512m")))
                .contains("-Xms512m", "-Xmx512m");
    }

    @Test
    void g1KeepsItsOptionsWhenTheUserNamesIt() throws IOException {
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "300m", "QUOIN_JAVA_OPTS", "-XX:+UseG1GC")))
                .contains(
                        "-XX:G1ExpandByPercentOfAvailable=0",
                        "-Dquoin.trim-heap=true",
                        "-Dquoin.trim-heap.regularly=true")
                .doesNotContain("-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xms1g", "-Xmn100m", "-XX:NewSize=100m", "-XX:G1MaxNewSizePercent=10"})
    void aUsersSizeOfTheHeapOrItsYoungGenerationReplacesAllOfOurs(String option) throws IOException {
        assertThat(options("etcd", "25", Map.of("QUOIN_JAVA_OPTS", "-XX:+UseG1GC " + option)))
                .filteredOn(any -> any.matches("-Xm[sn].*|.*NewSize.*"))
                .containsExactly(option);
    }

    @Test
    void theSerialCollectorIsAskedToTrimOnlyASmallHeap() throws IOException {
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "384m")))
                .contains("-XX:+UseSerialGC", "-Dquoin.trim-heap=true")
                .doesNotContain("-Dquoin.trim-heap.regularly=true");
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "4g", "QUOIN_JAVA_OPTS", "-XX:+UseSerialGC")))
                .doesNotContain("-Dquoin.trim-heap=true");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aMemberTrimsTheCHeap() throws IOException {
        assertThat(options("etcd", "25", Map.of())).contains("-XX:TrimNativeHeapInterval=60000");
    }

    @Test
    void asksAJvmWithoutAReleaseFileForItsVersion() throws IOException {
        mockJava("shim", "[ \"$1\" != -fullversion ] || { echo 'openjdk full version \"21.0.1+8\"' >&2; exit; }");
        assertThat(run("etcd", "shim", Map.of()).text()).contains("is older than Java 25");
    }

    @Test
    void etcdctlLeavesTheEnvironmentAsItWasForTheCommandsThatItRuns() throws IOException {
        mockJava("environment", "exec env");
        Map<String, String> given = Map.of("key", "it's", "prefix", "/a b", "home", "$h", "user", "u", "version", "3");
        assertThat(options("etcdctl", "environment", given))
                .containsAll(given.entrySet().stream().map(Object::toString).toList());
    }

    @Test
    void aLargeMaximumOnlyDividesTheMixedCollectionsFurther() throws IOException {
        List<String> small = options("etcd", "25", Map.of("QUOIN_HEAP", "512m"));
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "12g")))
                .filteredOn(option -> !small.contains(option))
                .containsExactly("-Xmx12288m", "-XX:G1MixedGCCountTarget=12");
    }

    @Test
    void everyProgramMayUseUnsafeAndAMemberHasCompactHeaders() throws IOException {
        for (String program : PROGRAMS) {
            assertThat(options(program, "25", Map.of())).contains("--sun-misc-unsafe-memory-access=allow");
        }
        assertThat(options("etcd", "25", Map.of())).contains("-XX:+UseCompactObjectHeaders");
        assertThat(options("etcd", "25", Map.of("JAVA_TOOL_OPTIONS", "-XX:-UseCompactObjectHeaders")))
                .doesNotContain("-XX:+UseCompactObjectHeaders");
    }

    @Test
    void shortCommandsAreNotOptimisedUnlessTheUserChoosesTheCompiler() throws IOException {
        assertThat(options("etcd", "25", Map.of())).doesNotContain(QUICK).anyMatch(option -> option.contains("Tier4"));
        assertThat(options("etcdctl", "25", Map.of())).contains(QUICK);
        assertThat(options("quoin", "25", Map.of())).contains(QUICK);
        assertThat(options("etcdutl", "25", Map.of("QUOIN_COMPILER", "quick"))).contains(QUICK);
        assertThat(options("etcd", "25", Map.of("QUOIN_COMPILER", "quick")))
                .contains(QUICK)
                .noneMatch(option -> option.contains("Tier4"));
        assertThat(options("etcd", "25", Map.of("QUOIN_JAVA_OPTS", QUICK)))
                .noneMatch(option -> option.contains("Inline"));
        for (String program : PROGRAMS) {
            assertThat(options(program, "25", Map.of("QUOIN_COMPILER", "optimising")))
                    .doesNotContain(QUICK);
        }
        Output refused = run("etcd", "25", Map.of("QUOIN_COMPILER", "c2"));
        assertThat(refused.status()).isEqualTo(2);
        assertThat(refused.text()).contains("give quick or optimising");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSmallMemberGetsTheQuickCompilerUnlessItsCiphersOrItsUserNeedTheOther() throws IOException {
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "384m"))).contains(QUICK);
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "385m"))).doesNotContain(QUICK);
        assertThat(options("etcd grpc-proxy", "25", Map.of("QUOIN_HEAP", "384m")))
                .doesNotContain(QUICK);
        assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "384m", "QUOIN_COMPILER", "optimising")))
                .doesNotContain(QUICK);
        for (String option : List.of("-Dquoin.tls.native=false", "-XX:-TieredCompilation")) {
            assertThat(options("etcd", "25", Map.of("QUOIN_HEAP", "384m", "QUOIN_JAVA_OPTS", option)))
                    .doesNotContain(QUICK);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcdutl",
                "etcd-operator",
                "quoin archive",
                "etcdctl snapshot save",
                "etcdctl --debug snapshot --debug save"
            })
    void commandsThatPassOverADatabaseAreOptimised(String command) throws IOException {
        assertThat(options(command, "25", Map.of()))
                .doesNotContain(QUICK)
                .anyMatch(option -> option.contains("DigestBase"));
    }

    @Test
    void passesEachArgumentAsItIs() throws IOException {
        for (String program : PROGRAMS) {
            assertThat(options(program, "25", Map.of())).endsWith("a *", "", "$0=b");
        }
    }

    @Test
    void openJ9GetsTheLimitsOfMemoryButNothingThatTunesHotSpot() throws IOException {
        mockJava("j9", "");
        Files.writeString(home.resolve("j9/release"), "JAVA_VERSION=\"25.0.2\"\n");
        Files.createFile(Files.createDirectories(home.resolve("j9/lib/default")).resolve("libj9vm29.so"));
        List<String> server = options("etcd", "j9", Map.of("QUOIN_HEAP", "300m", "QUOIN_DIRECT", "64m"));
        assertThat(server).anyMatch(line -> line.contains("is OpenJ9, which Quoin does not support"));
        // CI adds these two options to count the processes.
        Predicate<String> tuning = option -> option.matches("-X(?!log:class\\+load|log:disable).*");
        assertThat(server)
                .filteredOn(tuning)
                .containsExactly("-Xmx300m", "-XX:MaxDirectMemorySize=64m", "-XX:+ExitOnOutOfMemoryError");
        assertThat(options("etcdctl", "j9", Map.of())).noneMatch(tuning);
        assertThat(options("etcd", "25", Map.of())).noneMatch(line -> line.contains("OpenJ9"));
    }

    @Test
    void aMissingOrOldJavaIsRefusedWithTheVariableToSet() throws IOException {
        Output old = run("etcd", "24", Map.of());
        assertThat(old.text()).contains("24/bin/java is older than Java 25: set JAVA_HOME");
        assertThat(old.status()).isEqualTo(1);

        Output missing =
                run("quoin", "25", Map.of("QUOIN_JAVA", home.resolve("absent").toString()));
        assertThat(missing.text()).contains("absent does not exist: set QUOIN_JAVA");
        assertThat(missing.status()).isEqualTo(127);
    }

    private static List<String> options(String program, String version, Map<String, String> variables)
            throws IOException {
        Output output = run(program, version, variables);
        assertThat(output.status()).as(output.text()).isZero();
        return output.text().lines().toList();
    }

    private static Output run(String program, String version, Map<String, String> variables) throws IOException {
        List<String> words = List.of(program.split(" ", -1));
        ProcessBuilder script =
                new ProcessBuilder("sh", home.resolve("bin/" + words.get(0)).toString());
        script.command().addAll(words.subList(1, words.size()));
        script.command().addAll(List.of("a *", "", "$0=b"));
        script.environment().keySet().retainAll(List.of("PATH"));
        script.environment().put("JAVA_HOME", home.resolve(version).toString());
        script.environment().put("QUOIN_SHARE_CLASSES", "off");
        script.environment().putAll(variables);
        return Program.run(script, "");
    }
}
