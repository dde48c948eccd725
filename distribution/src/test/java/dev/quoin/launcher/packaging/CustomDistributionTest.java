package dev.quoin.launcher.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.TestJar;
import dev.quoin.launcher.DistributionCommand;
import dev.quoin.os.FileModes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CustomDistributionTest {
    @TempDir
    Path directory;

    private Path home;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @BeforeEach
    void makeDistribution() throws IOException {
        home = directory.resolve("home");
        userFile("lib/release.files", "lib/release.files\nlib/not-in-this-distribution.jar\n");
        file("bin/etcd", "#!/bin/sh");
        file("lib/launcher.jar", "launcher");
        userFile("shared/classes-25.aot", "for this place only");
        userFile("default.etcd/member/snap/db", "somebody's data");
        userFile("etc/features.cfg", "all\n");
        file("features/feature.xml", """
                <features>
                  <feature name="few"><bundle start-level="10">mvn:g/a/1</bundle></feature>
                  <feature name="all"><feature>few</feature><bundle start-level="20">mvn:g/b/2</bundle></feature>
                </features>
                """);
        jar(home.resolve("system/g/a/1/a-1.jar"), "a", "1", "Export-Package", "a.api;version=1.0");
        jar(home.resolve("system/g/b/2/b-2.jar"), "b", "2");
    }

    @Test
    void holdsTheBundlesOfTheChosenFeaturesAndWhatStartsThem() throws IOException {
        assertThat(run("--features=few", "--output", archive().toString())).isZero();
        Map<String, String> files = read(archive());
        assertThat(files.keySet())
                .containsExactly(
                        "mine/bin/etcd",
                        "mine/etc/features.cfg",
                        "mine/features/feature.xml",
                        "mine/lib/launcher.jar",
                        "mine/lib/release.files",
                        "mine/system/g/a/1/a-1.jar");
        assertThat(files.get("mine/etc/features.cfg").lines()).contains("few");
        assertThat(text(out)).contains("1 bundles");
    }

    @Test
    void holdsTheFilesThatItsManualNames() throws IOException {
        file("kubernetes/helm/etcd-operator/monitoring/alerts.yaml", "groups: []");
        file("sdk/annotations.jar", "");
        file("service/quoin.service", "");
        file("service/start", "");
        assertThat(run("--features=few", "--tools=none", "--output=" + archive()))
                .isZero();
        assertThat(read(archive()))
                .containsKeys(
                        "mine/kubernetes/helm/etcd-operator/monitoring/alerts.yaml",
                        "mine/sdk/annotations.jar",
                        "mine/service/quoin.service");
        assertThat(Program.output("tar", "-tvzf", archive(), "mine/service/start"))
                .startsWith("-rwxr-xr-x");
    }

    @Test
    void leavesOutABundleByEitherNameThatTheCommandsAccept() throws IOException {
        userFile("features/more.xml", """
                <features><feature name="more"><bundle>mvn:dev.quoin/c/1</bundle></feature></features>
                """);
        jar(home.resolve("system/dev/quoin/c/1/c-1.jar"), "dev.quoin.c", "1");
        for (String name : new String[] {"c", "dev.quoin.c"}) {
            assertThat(run("--features=few,more,-" + name, "--output=" + archive()))
                    .isZero();
            assertThat(read(archive())).doesNotContainKey("mine/system/dev/quoin/c/1/c-1.jar");
        }
    }

    @Test
    void takesTheSettingsFromALinkedDirectory() throws IOException {
        userFile("etc/com.example.cfg", "a=b");
        Files.createSymbolicLink(home.resolve("etc"), Files.move(home.resolve("etc"), directory.resolve("settings")));
        assertThat(run("--features=few", "--output", archive().toString())).isZero();
        assertThat(read(archive())).containsEntry("mine/etc/com.example.cfg", "a=b");
    }

    @Test
    void leavesOutAndNamesWhatNoDistributionReads() throws IOException {
        List<String> strays = List.of(
                "bin/default.etcd/member/snap/db",
                "bin/deploy.key",
                "etc/.hidden.cfg",
                "etc/data.keys",
                "etc/dev.quoin.member.cfg",
                "etc/keys/store.cfg",
                "features/peer-ca.pem",
                "lib/server.key");
        for (String name : strays) {
            userFile(name, "hunter2");
        }
        userFile("etc/com.example.cfg", "a=b");

        assertThat(run("--output=" + archive())).isZero();
        assertThat(read(archive())).doesNotContainValue("hunter2").containsKey("mine/etc/com.example.cfg");
        assertThat(text(out)
                        .lines()
                        .filter(line -> line.startsWith("left out "))
                        .map(line -> line.substring(9)))
                .containsExactly(
                        "bin/default.etcd/",
                        "bin/deploy.key",
                        "default.etcd/",
                        "etc/.hidden.cfg",
                        "etc/data.keys",
                        "etc/dev.quoin.member.cfg",
                        "etc/keys/",
                        "features/peer-ca.pem",
                        "lib/server.key");
        assertThat(text(out)).contains("packed etc/com.example.cfg");
    }

    @Test
    void packsTheFilesThatAreNamed() throws IOException {
        userFile("etc/tls/ca.pem", "certificate");
        userFile("etc/tls/ca.key", "key");
        userFile("etc/com.example.cfg", "url = https://me:hunter2@example.com");

        assertThat(run("--include=./etc/tls/ca.pem, etc/com.example.cfg", "--include=", "--output=" + archive()))
                .isZero();
        assertThat(read(archive()))
                .containsKeys("mine/etc/tls/ca.pem", "mine/etc/com.example.cfg")
                .doesNotContainKey("mine/etc/tls/ca.key");
        assertThat(text(out)).contains("left out etc/tls/ca.key");

        for (String wrong :
                List.of("etc/tls", "etc/none", "../mine.tar.gz", archive().toString())) {
            assertThat(run("--include=" + wrong, "--output=" + archive())).isEqualTo(2);
            assertThat(text(errors)).contains("there is no file " + wrong);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "word = hunter2",
                "WORD: hunter2",
                "# word = hunter2",
                "url = https://me:hunter2@example.com",
                "url = https\\://me\\:hunter2@example.com",
                "# see https://me:hunter2@example.com",
                "key = -----BEGIN EC PRIVATE KEY-----\\nhunter2"
            })
    void refusesAConfigurationWithASecret(String line) throws IOException {
        Path jar = TestJar.bundle("com.example")
                .text("OSGI-INF/metatype/login.xml", """
                        <m:MetaData xmlns:m="http://www.osgi.org/xmlns/metatype/v1.4.0">
                          <OCD id="login"><AD id="user" type="String"/><AD id="word" type="Password"/></OCD>
                          <Designate factoryPid="com.example"><Object ocdref="login"/></Designate>
                        </m:MetaData>
                        """)
                .write(directory.resolve("login.jar"));
        userFile("etc/com.example~east.cfg", "user = me\n" + line);
        userFile("etc/com.other.cfg", "word = hello");

        assertThat(run("--bundle=" + jar, "--output=" + archive())).isOne();
        assertThat(text(errors)).contains("--include etc/com.example~east.cfg").doesNotContain("hunter2");
        assertThat(archive()).doesNotExist();

        userFile("etc/com.example~east.cfg", "user = me\nword =\n# The word is given by a deployment.");
        assertThat(run("--bundle=" + jar, "--output=" + archive())).isZero();
    }

    @Test
    void refusesAConfigurationThatItsOwnerHasClosed() throws IOException {
        userFile("etc/com.example.cfg", "undeclared = hunter2");
        FileModes.set(home.resolve("lib"), "rwxr-xr-x");
        FileModes.set(home.resolve("etc/com.example.cfg"), "rw-------");
        assertThat(run("--output=" + archive())).isOne();
        assertThat(text(errors)).contains("com.example.cfg is closed to other users");

        // With a strict umask all files are closed.
        FileModes.set(home.resolve("lib"), "rwx------");
        assertThat(run("--output=" + archive())).isZero();
    }

    @Test
    void holdsTheChosenToolsAndWithoutAChoiceAll() throws IOException {
        String[] operator = {"mine/bin/etcd-operator", "mine/lib/operator.jar", "mine/lib/operator/a.jar"};
        for (String name : operator) {
            file(name.substring("mine/".length()), "");
        }
        file("bin/etcdctl", "");
        file("bin/etcdutl", "");
        file("bin/quoin", "");
        file("bin/quoin-distribution", "");
        file("lib/packaging/a.jar", "");
        file("lib/archiver/a.jar", "");
        assertThat(run("--output=" + archive())).isZero();
        assertThat(read(archive())).containsKeys(operator);

        assertThat(run("--tools=etcdctl,quoin", "--output=" + archive())).isZero();
        assertThat(read(archive()))
                .containsKeys("mine/bin/etcd", "mine/bin/etcdctl", "mine/bin/etcdutl", "mine/lib/archiver/a.jar")
                .doesNotContainKeys(operator);

        assertThat(run("--tools=etcd-operator", "--output=" + archive())).isZero();
        assertThat(read(archive())).containsKeys("mine/bin/etcdutl", "mine/lib/archiver/a.jar");

        assertThat(run("--tools=quoin-distribution", "--output=" + archive())).isZero();
        assertThat(read(archive())).containsKeys("mine/bin/quoin-distribution", "mine/lib/packaging/a.jar");

        assertThat(run("--tools=none", "--output=" + archive())).isZero();
        assertThat(read(archive()))
                .containsKey("mine/lib/launcher.jar")
                .doesNotContainKeys("mine/bin/etcdctl", "mine/lib/packaging/a.jar", "mine/lib/archiver/a.jar");

        assertThat(run("--tools=kubectl", "--output=" + archive())).isEqualTo(2);
        assertThat(text(errors)).contains("no tool \"kubectl\"; --tools takes");

        assertThat(run("--tools=etcdhelper", "--output=" + archive())).isEqualTo(2);
        assertThat(text(errors)).contains("has no tool etcdhelper");
    }

    @Test
    void leavesOutTheNativeCryptographyOnlyOnRequest() throws IOException {
        file("lib/native/provider.jar", "");
        file("lib/native/Linux-amd64/provider.so", "");
        assertThat(run("--output=" + archive())).isZero();
        Map<String, String> files = read(archive());
        assertThat(files).containsKeys("mine/lib/native/provider.jar", "mine/lib/native/Linux-amd64/provider.so");

        assertThat(run("--native-crypto=true", "--output=" + archive())).isZero();
        assertThat(read(archive())).isEqualTo(files);

        assertThat(run("--native-crypto=false", "--output=" + archive())).isZero();
        files.remove("mine/lib/native/provider.jar");
        files.remove("mine/lib/native/Linux-amd64/provider.so");
        assertThat(read(archive())).isEqualTo(files);

        assertThat(run("--native-crypto=no", "--output=" + archive())).isEqualTo(2);
        assertThat(text(errors)).contains("--native-crypto must be true or false");
    }

    @Test
    void addsBundlesAsAFeatureOfTheirOwn() throws IOException {
        Path jar = bundle("com.example.hello;singleton:=true", "1.2.3");
        assertThat(run(
                        "--bundle",
                        jar.getParent().toString(),
                        "--output",
                        archive().toString()))
                .isZero();
        Map<String, String> files = read(archive());
        assertThat(files)
                .containsKeys(
                        "mine/system/g/a/1/a-1.jar",
                        "mine/system/g/b/2/b-2.jar",
                        "mine/system/own/com.example.hello/1.2.3/com.example.hello-1.2.3.jar");
        assertThat(files.get("mine/etc/features.cfg").lines()).contains("all", "own");
        assertThat(files.get("mine/features/own.xml"))
                .contains("<bundle start-level=\"30\">mvn:own/com.example.hello/1.2.3</bundle>");
    }

    @Test
    void aBundleWithTheNameOfAPackedOneTakesItsPlace() throws IOException {
        file("lib/all.bundles", "system/g/a\nsystem/g/b\n");
        assertThat(run("--bundle=" + bundle("b", "3"), "--output=" + archive())).isZero();

        Map<String, String> files = read(archive());
        assertThat(files)
                .containsKey("mine/system/own/b/3/b-3.jar")
                .doesNotContainKeys("mine/system/g/b/2/b-2.jar", "mine/features/own.xml")
                .containsEntry("mine/lib/all.bundles", "system/g/a\nsystem/own/b\n");
        assertThat(files.get("mine/features/feature.xml")).contains("<bundle start-level=\"20\">mvn:own/b/3</bundle>");
        assertThat(text(out)).contains("2 bundles");
    }

    @Test
    void aNewVersionReplacesTheOwnBundleOfACustomDistribution() throws IOException {
        assertThat(run("--bundle=" + bundle("mine", "1"), "--output=" + archive()))
                .isZero();
        Program.output("tar", "-xzf", archive(), "-C", directory);
        Path another = jar(directory.resolve("another.jar"), "another", "1");

        assertThat(run(
                        "--from=" + directory.resolve("mine"),
                        "--bundle=" + bundle("mine", "2"),
                        "--bundle=" + another,
                        "--output=" + archive()))
                .isZero();
        Map<String, String> files = read(archive());
        assertThat(files.keySet())
                .filteredOn(name -> name.contains("/own/"))
                .containsExactly("mine/system/own/another/1/another-1.jar", "mine/system/own/mine/2/mine-2.jar");
        assertThat(files.get("mine/features/own.xml"))
                .contains("mvn:own/mine/2", "mvn:own/another/1")
                .doesNotContain("mvn:own/mine/1");
    }

    @Test
    void anotherVersionOfALibraryIsPackedBesideItAndTheSameJarOnce() throws IOException {
        Path library = bundle("a", "2", "Export-Package", "a.api;version=2.0");
        assertThat(run("--bundle=" + library, "--bundle=" + home.resolve("system/g/b/2"), "--output=" + archive()))
                .isZero();
        assertThat(read(archive()).keySet())
                .filteredOn(name -> name.contains("/system/"))
                .containsExactly(
                        "mine/system/g/a/1/a-1.jar", "mine/system/g/b/2/b-2.jar", "mine/system/own/a/2/a-2.jar");
    }

    @Test
    void leavesOutOneOfQuoinsBundlesIfAnotherCanProvideItsService() throws IOException {
        String service = "dev.quoin.api.wal.WriteAheadLogs";
        file("features/server.xml", """
                <features><feature name="server">
                  <bundle>mvn:dev.quoin/server/1</bundle><bundle>mvn:dev.quoin/wal/1</bundle>
                </feature></features>
                """);
        jar(
                home.resolve("system/dev/quoin/server/1/server-1.jar"),
                "dev.quoin.server",
                "1",
                "Export-Package",
                "dev.quoin.api.wal",
                "Provide-Capability",
                "osgi.service;objectClass=dev.quoin.api.backend.BackendFactory",
                "Require-Capability",
                "osgi.service;effective:=active;filter:=\"(objectClass=" + service + ")\"");
        Path wal = home.resolve("system/dev/quoin/wal/1/wal-1.jar");
        jar(wal, "dev.quoin.wal", "1", "Provide-Capability", "osgi.service;objectClass=" + service);
        assertThat(run("--features=server", "--output=" + archive())).isZero();

        assertThat(run("--features=server,-wall", "--output=" + archive())).isEqualTo(1);
        assertThat(text(errors)).contains("no bundle \"wall\" to leave out");
        assertThat(run("--features=server,-wal", "--output=" + archive())).isEqualTo(1);
        assertThat(text(errors)).contains("no bundle provides " + service);

        Path own = bundle("com.example.wal", "1", "Import-Package", "dev.quoin.api.wal");
        assertThat(run("--features=server,-wal", "--bundle=" + own, "--output=" + archive()))
                .isZero();
        Map<String, String> files = read(archive());
        assertThat(files).doesNotContainKey("mine/system/dev/quoin/wal/1/wal-1.jar");
        assertThat(files.get("mine/etc/features.cfg").lines()).contains("server", "-wal", "own");
    }

    @Test
    void saysWhereItFoundNoBundles() throws IOException {
        String nowhere = directory.resolve("nowhere").toString();
        assertThat(run("--bundle", nowhere, "--output", archive().toString())).isZero();
        assertThat(text(out)).contains("no bundles in " + nowhere);
    }

    @Test
    void refusesWhatItCannotMake() throws IOException {
        assertThat(run("--features=none", "--output", archive().toString())).isEqualTo(1);
        assertThat(text(errors)).contains("no feature \"none\"; choose from [all, few]");

        Path plain = Files.write(directory.resolve("plain.jar"), new byte[0]);
        assertThat(run("--bundle", plain.toString(), "--output", archive().toString()))
                .isEqualTo(1);

        Files.delete(home.resolve("system/g/b/2/b-2.jar"));
        assertThat(run("--output", archive().toString())).isEqualTo(1);
        assertThat(text(errors)).contains("bundle of a chosen feature is missing");

        assertThat(run("--output", "mine.zip")).isEqualTo(2);
        assertThat(run("--whatever", "x")).isEqualTo(2);
        assertThat(run()).isEqualTo(2);
        assertThat(archive()).doesNotExist();
    }

    @Test
    void refusesABundleThatCannotResolveAndNamesEveryMissingPackage() throws IOException {
        Path jar = bundle(
                "com.example.hello",
                "1",
                "Import-Package",
                "a.api;version=\"[2,3)\",not.there,maybe;resolution:=optional,javax.net,sun.misc");

        assertThat(run("--bundle=" + jar, "--output=" + archive())).isEqualTo(1);
        assertThat(text(errors))
                .contains("com.example.hello cannot be resolved: missing package a.api [2.0.0,3.0.0), package"
                        + " not.there\n");
        assertThat(archive()).doesNotExist();

        bundle("com.example.hello", "1", "Import-Package", "a.api;version=\"[1,2)\"");
        assertThat(run("--bundle=" + jar, "--output=" + archive())).isZero();
    }

    @Test
    void refusesAMemberWithoutAnEngine() throws IOException {
        jar(home.resolve("system/g/b/2/b-2.jar"), "dev.quoin.server", "2", "Export-Package", "dev.quoin.api.backend");

        assertThat(run("--output=" + archive())).isEqualTo(1);
        assertThat(text(errors)).contains("a member needs a storage engine");
        assertThat(archive()).doesNotExist();

        Path engine = bundle("com.example.engine", "1", "Import-Package", "dev.quoin.api.backend");
        assertThat(run("--bundle=" + engine, "--output=" + archive())).isZero();
    }

    @Test
    void keepsLongNamesAndWhatIsExecutable() throws IOException {
        String name = "etc/" + "com.example.".repeat(10) + "cfg";
        userFile(name, "long");
        assertThat(run("--output=" + archive())).isZero();
        assertThat(read(archive())).containsEntry("mine/" + name, "long");
        assertThat(Program.output("tar", "-tvzf", archive()))
                .containsPattern("-rwxr-xr-x .* mine/bin/etcd\n")
                .containsPattern("-rw-r--r-- .* mine/lib/launcher.jar\n");
    }

    @Test
    void takesAFileFromBefore1970() throws IOException {
        Files.setLastModifiedTime(home.resolve("bin/etcd"), FileTime.fromMillis(-3_600_000));
        assertThat(run("--output=" + archive())).isZero();
        assertThat(read(archive())).containsKey("mine/bin/etcd");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void tarRefusesTheArchiveThatAFailureLeaves() throws IOException, InterruptedException {
        // A regular file that not even root can read.
        file("lib/unreadable", "");
        Files.delete(home.resolve("lib/unreadable"));
        Files.createSymbolicLink(home.resolve("lib/unreadable"), Path.of("/proc/self/clear_refs"));

        assertThat(run("--output=" + archive())).isEqualTo(1);
        Process tar = new ProcessBuilder("tar", "-tzf", archive().toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("unexpected end of file");
        assertThat(tar.waitFor()).isNotZero();
    }

    @Test
    void writesThroughALink() throws IOException {
        Path target = directory.resolve("elsewhere.tar.gz");
        Files.createSymbolicLink(archive(), target);

        assertThat(run("--output=" + archive())).isZero();
        assertThat(archive()).isSymbolicLink();
        assertThat(read(target)).containsKey("mine/bin/etcd");
    }

    @Test
    void keepsThePermissionsOfAnEarlierArchive() throws IOException {
        var ownerOnly = PosixFilePermissions.fromString("rw-------");
        Files.createFile(archive(), PosixFilePermissions.asFileAttribute(ownerOnly));

        assertThat(run("--output=" + archive())).isZero();
        assertThat(Files.getPosixFilePermissions(archive())).isEqualTo(ownerOnly);
    }

    @Test
    void saysThatTheArchivesParentIsNoDirectory() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(run("--output=" + file.resolve("mine.tar.gz"))).isEqualTo(1);
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains(file + " is not a directory");
    }

    private int run(String... arguments) {
        System.setProperty("quoin.home", home.toString());
        return DistributionCommand.run(arguments, Map.of(), new PrintStream(out, true), new PrintStream(errors, true));
    }

    private Path archive() {
        return directory.resolve("mine.tar.gz");
    }

    /** Writes a file of the release. */
    private void file(String name, String content) throws IOException {
        userFile(name, content);
        Files.writeString(home.resolve("lib/release.files"), name + "\n", StandardOpenOption.APPEND);
    }

    private void userFile(String name, String content) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private Path bundle(String symbolicName, String version, String... headers) throws IOException {
        return jar(directory.resolve("bundles/anything.jar"), symbolicName, version, headers);
    }

    /** {@code headers} are names and values in turn. */
    private static Path jar(Path jar, String symbolicName, String version, String... headers) throws IOException {
        TestJar bundle = TestJar.bundle(symbolicName, version);
        for (int i = 0; i < headers.length; i += 2) {
            bundle.header(headers[i], headers[i + 1]);
        }
        Files.createDirectories(jar.getParent());
        return bundle.write(jar);
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }

    /** Files by their names, as the system's tar unpacks them. */
    private Map<String, String> read(Path archive) throws IOException {
        Path unpacked = Files.createTempDirectory(directory, "unpacked");
        Program.output("tar", "-xzf", archive, "-C", unpacked);
        Map<String, String> files = new TreeMap<>();
        for (String name : Program.output("tar", "-tzf", archive).lines().toList()) {
            files.put(name, new String(Files.readAllBytes(unpacked.resolve(name)), StandardCharsets.UTF_8));
        }
        return files;
    }
}
