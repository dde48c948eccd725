package dev.quoin.compat.cluster;

import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows "A member with another history" of {@code recovery.md}, for the only member that has an acknowledged write. */
@Tag("long")
class OtherHistoryTest {
    private final HealthPages pages = new HealthPages();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"true, xodus", "false, memory"})
    void aRebuildSetsItsWritesAsideAndMakesItReady(boolean listed, String engine) throws IOException {
        List<Server.Kind> kinds = List.of(QUOIN, QUOIN, QUOIN);
        Consumer<Server> setUp = member -> member.alwaysEmbedded().flags("--storage-backend=" + engine);
        try (Cluster cluster = listed ? Cluster.listed(directory, kinds, setUp) : Cluster.of(directory, kinds, setUp)) {
            Server holder = cluster.start().member(0);
            Server other = cluster.member(1);
            forgetAWrite(holder, other, cluster.member(2));

            holder.launch();
            holder.await("its verdict", () -> pages.ready(holder).contains("has another history than its cluster"));
            assertThat(pages.ready(holder)).doesNotContain("fenced", "corrupt ");
            assertThat(holder.tryPrint("get", "pear", "--consistency=s")).contains("apart from its cluster");
            other.await("the warning", () -> pages.ready(other).contains("cannot lose another voter"));
            Cluster.put(other, "plum", "blue");
            saveSnapshot(holder, "before.db");

            List<Server> all = List.of(holder, other, cluster.member(2));
            for (Server member : all) {
                member.stop();
            }
            for (Server member : all) {
                member.launch();
            }
            other.awaitHealthy();
            holder.await("its verdict", () -> pages.ready(holder).contains("has another history than its cluster"));
            saveSnapshot(holder, "after.db");

            String[] rebuild = {"rebuild", "--data-dir=" + holder.data(), "--endpoints=" + other.endpoint()};
            assertThat(Etcdutl.run(rebuild).text()).contains("stop the member first");
            assertThat(holder.stop()).isZero();
            Output done = Etcdutl.run(rebuild);
            assertThat(done.status()).as(done.text()).isZero();
            assertThat(Etcdutl.run(rebuild[0], rebuild[1], rebuild[2], "--from=" + holder.endpoint())
                            .text())
                    .as("a second rebuild, while the new member has no name")
                    .containsPattern("member [0-9a-f]+ .* is not running");
            holder.launch().await("its readiness", () -> pages.isReady(holder));
            assertThat(holder.print("get", "p", "--prefix")).isEqualTo("plum\nblue\n");
            assertThat(KeptData.get(holder, "pear")).isEqualTo("green");
        }
    }

    private void saveSnapshot(Server holder, String name) throws IOException {
        Path file = directory.resolve(name);
        holder.print("snapshot", "save", file.toString());
        assertThat(Files.readString(file, ISO_8859_1).contains("green"))
                .as("the write is in %s", file)
                .isTrue();
    }

    private void forgetAWrite(Server holder, Server absent, Server forgetful) throws IOException {
        Path older = directory.resolve("older");
        forgetful.stop();
        Program.output("cp", "-a", forgetful.data(), older);
        forgetful.start();
        absent.stop();
        Cluster.put(holder, "pear", "green");
        holder.stop();
        forgetful.stop();
        Files.move(forgetful.data(), directory.resolve("newer"));
        Files.move(older, forgetful.data());
        absent.launch();
        forgetful.launch().awaitHealthy();
        Cluster.put(absent, "plum", "red");
    }
}
