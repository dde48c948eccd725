package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import dev.quoin.rpc.admin.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An update counts until it is reverted. */
@Tag("long")
final class RevertTest {
    private static final String VERSION = "9.0.0";

    /** One that is replaced while the member serves, and one for which the member begins again. */
    private static final List<String> BUNDLES = List.of("v3", "wal");

    @TempDir
    Path directory;

    @Test
    void anUpdateSurvivesARestartAndIsReverted() throws IOException {
        try (Server member = Members.embedded(directory.resolve("data")).startReady()) {
            Map<String, String> before = update(member);
            member.restart();
            try (Load load = new Load(member);
                    AdminCalls admin = new AdminCalls(member)) {
                assertThat(load.stored(0)).containsAllEntriesOf(before);
                for (String name : BUNDLES) {
                    assertThat(admin.bundle(name))
                            .returns(VERSION, Bundle::getVersion)
                            .returns(true, Bundle::getUpdated);
                }
                load.awaitMore(20);

                assertThat(member.quoin("bundle", "update", "v3")).contains(VERSION + " was replaced by " + VERSION);
                assertThat(admin.bundle("v3"))
                        .returns(VERSION, Bundle::getVersion)
                        .returns(true, Bundle::getUpdated);
                load.awaitMore(20);

                for (String name : BUNDLES) {
                    member.quoin("bundle", "revert", name);
                    Bundle own = admin.bundle(name);
                    assertThat(own.getVersion()).isNotEqualTo(VERSION);
                    assertThat(own.getUpdated()).isFalse();
                }
                load.awaitMore(20);
                try (var files = Files.list(member.data().resolve("quoin.updates"))) {
                    assertThat(files).isEmpty();
                }
                Map<String, String> acknowledged = load.finish();
                assertThat(load.errors()).isEmpty();
                assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            }
        }
    }

    /** Returns what was acknowledged meanwhile. */
    private Map<String, String> update(Server member) throws IOException {
        try (Load load = new Load(member);
                AdminCalls admin = new AdminCalls(member)) {
            load.awaitMore(20);
            for (String name : BUNDLES) {
                admin.update(name, Repacked.version(name, VERSION, directory));
                load.awaitMore(20);
            }
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            return acknowledged;
        }
    }
}
