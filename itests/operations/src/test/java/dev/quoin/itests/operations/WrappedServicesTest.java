package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.providers.CoreService;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs, restarts and removes a counting wrapper of each core service on one of three members under writes. {@code -Drows=REGEX} chooses
 * among the services.
 */
@Tag("long")
final class WrappedServicesTest {
    @TempDir
    Path directory;

    private Wrappers wrappers;
    private Cluster cluster;
    private int wrapped;

    @BeforeEach
    void start() throws IOException {
        wrappers = new Wrappers(directory);
        cluster = Members.startThree(
                directory,
                member -> member.alwaysEmbedded()
                        .flags("--heartbeat-interval=100", "--election-timeout=2000", "--snapshot-count=50"));
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> eachServiceCanBeWrapped() {
        return Stream.of(CoreService.values())
                .filter(service -> service.name().matches(System.getProperty("rows", ".*")))
                .map(service -> DynamicTest.dynamicTest(service.label(), () -> wrap(service)));
    }

    private void wrap(CoreService service) throws IOException {
        String name = "com.example.counting";
        Server member = cluster.member(wrapped++ % 3);
        try (Load load = new Load(cluster.members().toArray(Server[]::new))) {
            load.awaitMore(60);
            member.quoin("bundle", "install", wrappers.jar(name, service, "").toString());
            load.awaitMore(20);
            assertWraps(member, name, service);

            member.stop();
            wrappers.takeCalls(name);
            member.startReady();
            load.awaitMore(20);
            assertWraps(member, name, service);

            member.quoin("bundle", "uninstall", name);
            wrappers.takeCalls(name);
            load.awaitMore(20);
            assertThat(member.quoin("status")).doesNotContain("provider");
            assertThat(wrappers.takeCalls(name)).isZero();

            Map<String, String> acknowledged = load.finish();
            for (int i = 0; i < 3; i++) {
                assertThat(load.stored(i)).containsAllEntriesOf(acknowledged);
            }
        }
        cluster.awaitRevision(cluster.revision());
        assertThat(cluster.hash()).isNotEmpty();
    }

    private void assertWraps(Server member, String name, CoreService service) throws IOException {
        assertThat(member.quoin("status")).contains(service.label() + ": " + name + " 1.0.0, ranking 100, wraps");
        // A member without a checkpoint reads no image until it is asked for one.
        if (service == CoreService.DATABASE_IMAGES) {
            member.print("snapshot", "save", directory.resolve("backup.db").toString());
        }
        assertThat(wrappers.takeCalls(name)).isPositive();
    }
}
