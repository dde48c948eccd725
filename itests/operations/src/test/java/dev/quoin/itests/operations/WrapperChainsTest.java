package dev.quoin.itests.operations;

import static dev.quoin.api.providers.CoreService.DISK;
import static dev.quoin.api.providers.CoreService.WAL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.provider.NegatingDisk;
import com.example.provider.TracedLogs;
import dev.quoin.api.providers.CoreService;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's calls pass each wrapper and reach the provider below it, however the wrappers are packed and whatever they forward. */
@Tag("long")
final class WrapperChainsTest {
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" immediate="%b" init="2">
              <implementation class="%s"/>
              <property name="service.ranking" type="Integer" value="%s"/>
              <property name="trace" value="%s"/>
              <service><provide interface="%s"/></service>
              <reference name="next" interface="%6$s" parameter="1"/>
            </scr:component>
            """;

    @TempDir
    Path directory;

    private Server member;
    private Path trace;

    @BeforeEach
    void create() throws IOException {
        member = Members.embedded(directory.resolve("data"));
        trace = Files.createFile(directory.resolve("trace"));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @ParameterizedTest(name = "immediate: {0}")
    @ValueSource(booleans = {false, true})
    void theWrappersOfOneBundleChainByRankingAndThenByName(boolean immediate) throws IOException {
        member.startReady();
        install(bundle("several", WAL, TracedLogs.class, immediate, "c:100", "a:300", "d:100"));
        assertOpenedThrough("a", "c", "d");
        install(bundle("between", WAL, TracedLogs.class, immediate, "b:200"));
        assertOpenedThrough("a", "b", "c", "d");
        member.restart();
        assertOpenedThrough("a", "b", "c", "d");
        member.quoin("bundle", "update", "wal");
        assertOpenedThrough("a", "b", "c", "d");
        member.quoin("bundle", "uninstall", "between");
        assertOpenedThrough("a", "c", "d");
        assertThat(member.quoin("status")).contains("ranking 300, wraps").doesNotContain("not in use");
    }

    @Test
    void aDiskThatForwardsTheDefaultMethodsSeesEveryWrite() throws IOException {
        installBeforeTheStart(bundle("negating", DISK, NegatingDisk.class, false, "disk:100"));
        member.flags("--storage-backend=memory", "--snapshot-count=5").startReady();
        for (int i = 0; i < 12; i++) {
            Cluster.put(member, "key" + i, "SECRET");
        }
        Await.until(
                "a checkpoint and its snapshot",
                () -> !files(".checkpoint").isEmpty() && !files(".snap").isEmpty());
        member.stop();
        for (Path file : files("")) {
            assertThat(Files.readString(file, ISO_8859_1).contains("SECRET"))
                    .as("clear text in %s", file)
                    .isFalse();
        }
        member.startReady();
        assertThat(member.print("get", "key0")).contains("SECRET");
    }

    @Test
    void aLogIsRepairedThroughAWrapperWithoutTheDefaultMethods() throws IOException {
        installBeforeTheStart(withoutDefaultMethods());
        installBeforeTheStart(bundle("upper", WAL, TracedLogs.class, false, "a:200"));
        writeAndDamage("green");
        member.startReady();
        assertThat(member.print("get", "--prefix", "p")).contains("green", "blue");
        assertThat(files(".broken")).isNotEmpty();
    }

    @Test
    void entriesThatSuchAWrapperHasChangedAreNotTakenForTheMembers() throws IOException {
        installBeforeTheStart(withoutDefaultMethods().text("fault", "scrambles"));
        // The wrapper stores "green" like this.
        Path segment = writeAndDamage("2'00;");
        byte[] damaged = Files.readAllBytes(segment);
        member.launch().awaitLine("the log is damaged and cannot be repaired");
        assertThat(segment).hasBinaryContent(damaged);
    }

    private TestJar withoutDefaultMethods() throws IOException {
        return new Wrappers(directory, method -> !method.isDefault()).bundle("plain", WAL, 100, false);
    }

    /** Returns the WAL's segment, in which one record that the store has applied is damaged. */
    private Path writeAndDamage(String stored) throws IOException {
        member.startReady();
        Cluster.put(member, "pear", "green");
        Cluster.put(member, "plum", "blue");
        member.stop();
        Path segment = files(".wal").getFirst();
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, ISO_8859_1).indexOf(stored)]++;
        return Files.write(segment, bytes);
    }

    /** Packs one component for each {@code NAME:RANKING}. */
    private TestJar bundle(String name, CoreService service, Class<?> type, boolean immediate, String... components)
            throws IOException {
        TestJar jar = TestJar.bundle(name, "1.0.0")
                .header("Import-Package", "dev.quoin.api.env,dev.quoin.api.forwarding,dev.quoin.api.wal")
                .classes(type);
        List<String> files = new ArrayList<>();
        for (String component : components) {
            String[] words = component.split(":", -1);
            files.add(words[0] + ".xml");
            jar.text(
                    files.getLast(),
                    COMPONENT.formatted(words[0], immediate, type.getName(), words[1], trace, service.type()));
        }
        return jar.header("Service-Component", String.join(",", files));
    }

    private void install(TestJar jar) throws IOException {
        member.quoin(
                "bundle",
                "install",
                jar.write(Files.createTempFile(directory, "wrapper", ".jar")).toString());
    }

    private void installBeforeTheStart(TestJar jar) throws IOException {
        Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
        jar.write(bundles.resolve(jar.headers().getValue("Bundle-SymbolicName") + ".jar"));
    }

    /** Each time that the log was opened since the last call, it was through exactly these wrappers. */
    private void assertOpenedThrough(String... components) throws IOException {
        member.awaitReady();
        Cluster.put(member, "key", "value");
        assertThat(Files.readString(trace)).matches("(" + String.join("\n", components) + "\n)+");
        Files.writeString(trace, "");
    }

    private List<Path> files(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String folder : List.of("member/snap", "member/wal")) {
            try (Stream<Path> files = Files.list(member.data().resolve(folder))) {
                files.filter(file -> file.toString().endsWith(suffix) && Files.isRegularFile(file))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
