package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members under load, updated one after the other. */
@Tag("long")
final class ClusterUpdateTest {
    private static final String VERSION = "9.0.0";

    /** A protocol, one of the member's, a library, and the endpoint. These are updated on all members, and the others on one. */
    private static final List<String> KINDS = List.of("v3", "raft", "rpc", "endpoint");

    /** The artifacts of third parties' bundles, by symbolic name. */
    private static final Map<String, String> LIBRARIES = new TreeMap<>(Map.of(
            "io.netty.common", "netty-common",
            "com.google.guava", "guava",
            "com.google.guava.failureaccess", "failureaccess",
            "com.google.gson", "gson",
            "com.google.protobuf", "protobuf-java",
            "com.h2database.mvstore", "h2-mvstore"));

    @TempDir
    Path directory;

    @Test
    void membersAreUpdatedOneAfterTheOther() throws IOException {
        try (Cluster cluster = Members.embedThree(directory, 1_000)) {
            update(cluster.members());
            updateWithoutAQuorum(cluster.members());
        }
    }

    private void updateWithoutAQuorum(List<Server> members) throws IOException {
        Server alone = members.get(0);
        members.get(1).stop();
        members.get(2).stop();

        for (String name : List.of("raft", "rpc")) {
            String jar = Repacked.version(name, "9.1.0", directory).toString();
            assertThat(alone.quoin("bundle", "update", name, jar)).contains("was replaced by 9.1.0");
        }
        String broken = Repacked.without("dev/quoin/wal/SegmentReader.class", "wal", "9.2.0", directory)
                .toString();
        assertThat(alone.tryQuoin("bundle", "update", "wal", broken).text())
                .contains("rolled back to the previous version");

        assertThat(alone.tryQuoin("status").text()).contains("not serving: starting: waiting for a leader");
    }

    private static List<String> bundles(Server member) throws IOException {
        List<String> listed = List.of(member.quoin("bundles", "--all").split("\\s+", -1));
        List<String> installed = Repacked.ours().stream()
                .filter(name -> listed.contains("dev.quoin." + name))
                .toList();
        assertThat(installed).containsAll(KINDS);
        return installed;
    }

    private static void update(List<Server> members, Load load, String name, Path jar) throws IOException {
        for (Server member : members) {
            member.quoin("bundle", "update", name, jar.toString());
            member.awaitReady();
            assertThat(member.quoin("bundles", "--all"))
                    .containsPattern(Pattern.quote(name) + " +" + VERSION + " +running");
            load.awaitMore(20);
        }
    }

    private void update(List<Server> members) throws IOException {
        try (Load load = new Load(members.toArray(Server[]::new))) {
            load.awaitMore(50);
            for (String name : bundles(members.get(0))) {
                update(
                        KINDS.contains(name) ? members : members.subList(0, 1),
                        load,
                        name,
                        Repacked.version(name, VERSION, directory));
            }
            for (Map.Entry<String, String> library : LIBRARIES.entrySet()) {
                Path jar = Repacked.version(library.getValue(), VERSION, directory);
                update(members.subList(0, 1), load, library.getKey(), jar);
            }
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            for (int i = 0; i < members.size(); i++) {
                assertThat(load.stored(i)).containsAllEntriesOf(acknowledged);
            }
        }
    }
}
