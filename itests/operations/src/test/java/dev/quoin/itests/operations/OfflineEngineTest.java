package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code etcdutl} on the store of an engine with an embedded jar, native code, a configuration and references to services. */
@Tag("long")
final class OfflineEngineTest {
    private static final String ENGINE = "quoin.bundles/engine.jar";
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="wrapped" init="1" configuration-policy="require">
              <implementation class="com.example.wrapped.WrappedFactory"/>
              <property name="backend" value="wrapped"/>
              <service><provide interface="dev.quoin.api.backend.BackendFactory"/></service>
              <reference name="disk" interface="dev.quoin.api.env.Disk"/>
              <reference name="random" interface="java.util.Random"/>
            </scr:component>
            """;
    private static final String RANDOM = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="random">
              <implementation class="java.util.Random"/>
              <service><provide interface="java.util.Random"/></service>
            </scr:component>
            """;

    @TempDir
    static Path shared;

    @TempDir
    Path data;

    private static String hash = "";

    @BeforeAll
    static void writeAStore() throws IOException {
        Path bundles = Files.createDirectories(shared.resolve("data/quoin.bundles"));
        Files.move(engine(), shared.resolve("data").resolve(ENGINE));
        Files.move(ThirdParty.codec(shared, "1.0.0"), bundles.resolve("codec.jar"));
        ThirdParty.pack(
                bundles, "com.example.random", "1.0.0", Map.of("Service-Component", "c.xml"), Map.of("c.xml", RANDOM));
        Files.writeString(shared.resolve("wrapped.cfg"), "subdirectory=inner\n");
        try (Server member = Members.alone(shared.resolve("data"), "--storage-backend=wrapped")
                .variable("QUOIN_CONFIG_DIR", shared.toString())
                .startReady()) {
            etcdctl(member, "put", "pear", "green");
            hash = etcdctl(member, "endpoint", "hashkv", "--rev=0")
                    .split(",", -1)[1]
                    .strip();
        }
    }

    @BeforeEach
    void copyTheStore() throws IOException {
        Program.output("cp", "-R", shared + "/data/.", data);
    }

    @Test
    void readsWhatTheMemberWroteWithTheUpdatedJar() throws IOException {
        Files.move(
                data.resolve(ENGINE),
                Files.createDirectories(data.resolve("quoin.updates")).resolve("engine.jar"));
        Files.move(ThirdParty.pack(shared, "com.example.wrapped", "0.1.0", Map.of(), Map.of()), data.resolve(ENGINE));
        Output output = hashkv();
        assertThat(output.status()).as(output.text()).isZero();
        assertThat(output.text()).contains(hash + ",").hasLineCount(1);
        assertThat(data.resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void usesTheFactoryInMetaInfServicesIfThereIsNoService() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(data.resolve(ENGINE))) {
            Files.writeString(jar.getPath("c.xml"), COMPONENT.replace("env.Disk", "server.Ready"));
            Path services = Files.createDirectories(jar.getPath("META-INF/services"));
            Files.writeString(
                    services.resolve("dev.quoin.api.backend.BackendFactory"), "com.example.wrapped.WrappedFactory");
        }
        assertThat(hashkv().text()).contains(hash + ",");
    }

    @Test
    void namesAMissingPackage() throws IOException {
        Files.delete(data.resolve("quoin.bundles/codec.jar"));
        assertRefused("cannot load storage engine wrapped", "com.example.codec");
    }

    @Test
    void saysWhereAMissingEngineBelongs() throws IOException {
        Files.delete(data.resolve(ENGINE));
        assertRefused(
                "storage engine wrapped is not installed",
                data.resolve("quoin.bundles").toString());
    }

    @Test
    void rootRunsNoCodeOfAnotherUser() throws IOException {
        assumeTrue(Files.getOwner(data).getName().equals("root"), "only root can give a file away");
        Program.output("chown", "nobody", data.resolve(ENGINE));
        assertRefused("not loading", "as its owner, nobody");
    }

    private void assertRefused(String... reasons) throws IOException {
        Output output = hashkv();
        assertThat(output.text()).contains(reasons).doesNotContain("\tat ");
        assertThat(output.status()).isNotZero();
        Program.output("diff", "-r", shared.resolve("data/member/snap"), data.resolve("member/snap"));
    }

    private Output hashkv() throws IOException {
        ProcessBuilder command =
                new ProcessBuilder(Distribution.program("etcdutl").toString(), "hashkv", data.toString());
        command.environment().put("QUOIN_CONFIG_DIR", shared.toString());
        command.environment().put("TMPDIR", data.resolve("tmp").toString());
        return Program.run(command, "");
    }

    private static String etcdctl(Server member, String command, String first, String second) throws IOException {
        return Program.output(
                SystemEtcd.CLIENT,
                "--endpoints=" + member.endpoint(),
                "--dial-timeout=60s",
                "--command-timeout=60s",
                command,
                first,
                second);
    }

    /** The native library is JNA's under another name, so that the test needs no C compiler. */
    private static Path engine() throws IOException {
        Path bundle = ThirdParty.pack(
                shared,
                "com.example.wrapped",
                "1.0.0",
                Map.of(
                        "Import-Package", "dev.quoin.api.backend,dev.quoin.api.env,com.example.codec",
                        "Bundle-ClassPath", ".,text.jar",
                        "Bundle-NativeCode", "libwrapped.so;osname=Linux",
                        "Service-Component", "c.xml"),
                Map.of("c.xml", COMPONENT));
        String platform = "linux-" + System.getProperty("os.arch").replace("amd64", "x86-64");
        try (FileSystem jar = FileSystems.newFileSystem(bundle);
                FileSystem jna = FileSystems.newFileSystem(Distribution.HOME.resolve("lib/jna.jar"))) {
            Files.copy(ThirdParty.engine(shared, "1.0.0"), jar.getPath("text.jar"));
            Files.copy(jna.getPath("com/sun/jna", platform, "libjnidispatch.so"), jar.getPath("libwrapped.so"));
        }
        return bundle;
    }
}
