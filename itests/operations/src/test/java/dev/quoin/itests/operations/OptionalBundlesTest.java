package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bundles that the member does not depend on are stopped, started and updated, and gRPC clients notice nothing. */
@ExtendWith(SharedMember.class)
final class OptionalBundlesTest {
    private static final String VERSION = "9.0.0";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "v2, /v2/keys/, \"action\":\"get\"",
        "v3.gateway, /v3/kv/range, Method Not Allowed",
        "client,,",
        "discovery,,",
        "proxy,,",
        "settings,,"
    })
    void isStoppedStartedAndUpdated(String name, String path, String answer, Server member) throws IOException {
        try (Load load = new Load(member);
                HeldWatch watch = HeldWatch.on(member);
                OpenPort port = new OpenPort(member.clientPort())) {
            load.awaitMore(10);

            assertThat(member.quoin("bundle", "stop", name)).doesNotContain("not serving");
            assertThat(member.quoin("status")).containsPattern("state +serving");
            if (path != null) {
                member.awaitAnswer(path, "temporarily unavailable: dev.quoin." + name + " is not running");
            }
            member.quoin("bundle", "start", name);
            member.quoin(
                    "bundle",
                    "update",
                    name,
                    Repacked.version(name, VERSION, directory).toString());
            assertThat(member.quoin("bundles"))
                    .containsPattern("dev.quoin." + name + " +" + VERSION + " +running +yes");
            if (path != null) {
                member.awaitAnswer(path, answer);
            }
            member.quoin("bundle", "revert", name);

            load.awaitMore(10);
            watch.awaitPresent();
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            assertThat(load.unavailable()).isEmpty();
            assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            assertThat(port.longestMillis()).isZero();
        }
    }
}
