package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the data that a rebuild has set aside, by the steps of {@code recovery.md}. */
final class KeptData {
    private KeptData() {}

    /** Returns a key's value in the only directory that was set aside in a member's data directory. */
    static String get(Server member, String key) throws IOException {
        List<Path> kept;
        try (Stream<Path> files = Files.list(member.data())) {
            kept = files.filter(file -> file.getFileName().toString().startsWith("member."))
                    .toList();
        }
        assertThat(kept).hasSize(1);
        Path old = Files.createTempDirectory(member.data().getParent(), "old");
        Program.output("cp", "-a", kept.get(0), old.resolve("member"));
        try (Server restored =
                Server.of(Server.Kind.QUOIN, old.resolve("restored")).alwaysEmbedded()) {
            Output done = Etcdutl.run(
                    "snapshot", "restore", old.toString(), "--skip-hash-check", "--data-dir=" + restored.data());
            assertThat(done.status()).as(done.text()).isZero();
            return restored.start().print("get", key, "--print-value-only").strip();
        }
    }
}
