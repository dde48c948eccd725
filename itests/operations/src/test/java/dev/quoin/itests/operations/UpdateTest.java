package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One member under load, each kind of bundle updated. */
final class UpdateTest {
    private static final String VERSION = "9.0.0";

    @TempDir
    Path directory;

    private Server member;
    private Load load;

    @BeforeEach
    void start() throws IOException {
        // With -Dfull it is a process.
        member = Members.alone(directory.resolve("data")).embedded().startReady();
        load = new Load(member);
        load.awaitMore(50);
    }

    @AfterEach
    void stop() {
        load.close();
        member.close();
    }

    private String update(String name) throws IOException {
        String text = member.quoin(
                "bundle",
                "update",
                name,
                Repacked.version(name, VERSION, directory).toString());
        load.awaitMore(20);
        return text;
    }

    private String bundle(String name) throws IOException {
        return member.quoin("bundles")
                .lines()
                .filter(line -> line.startsWith("dev.quoin." + name + " "))
                .findFirst()
                .orElseThrow();
    }

    private void nothingIsLost() {
        Map<String, String> acknowledged = load.finish();
        assertThat(load.errors()).isEmpty();
        assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
    }

    @Test
    @Tag("long")
    void edgesAreUpdatedWhileThePortAndTheStreamsOfOthersStayOpen() throws IOException {
        try (OpenPort port = new OpenPort(member.clientPort())) {
            try (KeptConnection pages = new KeptConnection(member.clientPort())) {
                assertThat(pages.ask()).contains("200 OK");
                update("v3");
                assertThat(pages.ask()).contains("200 OK");
            }
            assertThat(bundle("v3")).contains(VERSION, "running", "yes");
            // Begun after v3's own update, which ends its streams.
            try (HeldWatch watch = HeldWatch.on(member)) {
                for (String name : List.of("metrics", "shell")) {
                    watch.awaitPresent();
                    update(name);
                    assertThat(bundle(name)).contains(VERSION, "running", "yes");
                    watch.awaitPresent();
                }
            }
            assertThat(port.longestMillis()).isZero();
        }
        nothingIsLost();
    }

    @Test
    void partsOfTheMemberAreUpdatedByItsOrderlyRestart() throws IOException {
        try (OpenPort port = new OpenPort(member.clientPort())) {
            for (String name : Extent.of(List.of("wal", "server"), List.of("backend.xodus", "peer"))) {
                assertThat(update(name)).contains("is serving again");
                assertThat(bundle(name)).contains(VERSION, "running", "yes");
            }
            assertThat(port.longestMillis()).isZero();
        }
        assertThat(member.isAlive()).isTrue();
        nothingIsLost();
    }

    static List<String> closing() {
        return Extent.of(List.of("endpoint", "api"), List.of("lib.grpc", "rpc"));
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("closing")
    void whoClosesThePortOpensItAgainInTheSameProcess(String name) throws IOException {
        long pid = member.pid();
        try (OpenPort port = new OpenPort(member.clientPort())) {
            String text = update(name);
            // For a person who reads the report; how long it takes is the machine's.
            System.out.println(text + name + ": the port was closed for " + port.longestMillis() + " ms");
        }
        assertThat(member.pid()).isEqualTo(pid);
        assertThat(member.isAlive()).isTrue();
        assertThat(bundle(name)).contains(VERSION, "running", "yes");
        nothingIsLost();
    }
}
