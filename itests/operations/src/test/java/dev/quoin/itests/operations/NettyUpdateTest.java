package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library under every connection is updated under load: drained, refreshed and opened again in the same process. */
@Tag("long")
final class NettyUpdateTest {
    private static final String VERSION = "9.0.0";

    /** From the one that no other needs to the one that all need. */
    private static final List<String> BUNDLES = List.of(
            "handler-proxy",
            "codec-socks",
            "codec-http2",
            "codec-http",
            "codec-compression",
            "handler",
            "transport-native-unix-common",
            "codec-base",
            "transport",
            "resolver",
            "buffer",
            "common");

    @TempDir
    Path directory;

    @Test
    void everyBundleOfNettyIsUpdatedAndStaysSoAfterARestart() throws IOException {
        try (Server member = Members.alone(directory.resolve("data")).startReady()) {
            long pid = member.pid();
            try (Load load = new Load(member)) {
                load.awaitMore(50);
                for (String name : BUNDLES) {
                    update(member, name);
                    load.awaitMore(20);
                }
                assertThat(member.pid()).isEqualTo(pid);
                assertThat(member.isAlive()).isTrue();
                Map<String, String> acknowledged = load.finish();
                assertThat(load.errors()).isEmpty();
                assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            }
            member.restart();
            assertThat(versions(member)).hasSize(BUNDLES.size()).allMatch(line -> line.contains(VERSION));

            member.quoin("bundle", "revert", "io.netty.common");
            member.awaitReady();
            assertThat(versions(member))
                    .filteredOn(line -> !line.contains(VERSION))
                    .singleElement()
                    .asString()
                    .startsWith("io.netty.common ")
                    .contains("4.2.");
        }
    }

    private void update(Server member, String name) throws IOException {
        Path jar = Repacked.version("netty-" + name, VERSION, directory);
        member.quoin("bundle", "update", "io.netty." + name, jar.toString());
        assertThat(versions(member))
                .anyMatch(line -> line.startsWith("io.netty." + name + " ") && line.contains(VERSION));
    }

    private static List<String> versions(Server member) throws IOException {
        return member.quoin("bundles", "--all")
                .lines()
                .filter(line -> line.startsWith("io.netty."))
                .toList();
    }
}
