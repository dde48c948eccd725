package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service manager sees that a member has failed to start only by its exit status. */
@Tag("long")
final class UnreadableConfigurationTest {

    @Test
    void aFileInACodePageFailsTheStart(@TempDir Path directory) throws IOException {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Files.writeString(etc.resolve("com.example.a.cfg"), "word = grün\n", Charset.forName("windows-1252"));
        try (Server etcd = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .variable("QUOIN_CONFIG_DIR", etc.toString())
                .launch()) {
            assertThat(etcd.awaitExit()).isEqualTo(1);
            assertThat(etcd.log())
                    .contains("com.example.a.cfg: line 1", "save it as UTF-8")
                    .doesNotContain("received signal");
        }
    }
}
