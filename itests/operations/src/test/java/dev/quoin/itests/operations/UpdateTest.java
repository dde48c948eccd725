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

/** One member under load, each kind of bundle updated. */
final class UpdateTest {
    private static final String VERSION = "9.0.0";

    @TempDir
    Path directory;

    private Server member;
    private Load load;

    @BeforeEach
    void start() throws IOException {

        member = Members.embedded(directory.resolve("data")).startReady();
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
}
