package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A lease lives with the leader; whoever is asked about it asks the leader, of whichever kind the two are. */
@Tag("long")
class LeaseForwardingTest {

    private static final Pattern ID = Pattern.compile("lease ([0-9a-f]+) granted");
    private static final Pattern LISTED = Pattern.compile("^[0-9a-f]{16}$", Pattern.MULTILINE);
    private static final Pattern REMAINING = Pattern.compile("remaining\\([0-9]+s\\)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aLeaseIsTheSameThroughEachMemberWhicheverLeads() throws IOException {
        Map<String, String> outputs = new LinkedHashMap<>();
        try (Cluster cluster = EmbeddedClusters.start(directory, List.of(Kind.ETCD, Kind.ETCD, Kind.QUOIN))) {
            for (Server leader :
                    List.of(cluster.members().get(0), cluster.members().get(2))) {
                for (Server asked : cluster.members()) {
                    String text = cluster.askUnder(leader, () -> {
                        // An etcd member may still name the leader before.
                        cluster.awaitServing(asked);
                        revokeAll(cluster.commands(), asked);
                        return life(cluster, asked);
                    });
                    outputs.put(asked.name() + " " + asked.kind() + " under " + leader.kind(), text);
                }
            }
        }
        String etcds = outputs.get("m2 ETCD under ETCD");
        assertThat(etcds).contains("attached keys([held])", "keepalived with TTL(100)", "revoked", "already expired");
        assertThat(outputs).allSatisfy((where, text) -> assertThat(text).isEqualTo(etcds));
    }

    /** An election may have cut a life short, and left its lease. */
    private static void revokeAll(Commands commands, Server asked) throws IOException {
        Matcher left = LISTED.matcher(commands.print(asked.endpoint(), "lease", "list"));
        while (left.find()) {
            commands.print(asked.endpoint(), "lease", "revoke", left.group());
        }
    }

    private static String life(Cluster cluster, Server asked) throws IOException {
        Commands commands = cluster.commands();
        String all = commands.print(asked.endpoint(), "lease", "grant", "100");
        String id = ID.matcher(all).results().findFirst().orElseThrow().group(1);
        all += commands.print(asked.endpoint(), "put", "held", "value", "--lease=" + id);
        all += commands.print(asked.endpoint(), "lease", "timetolive", id, "--keys");
        all += commands.print(asked.endpoint(), "lease", "keep-alive", "--once", id);
        all += commands.print(asked.endpoint(), "lease", "list");
        all += commands.print(asked.endpoint(), "lease", "revoke", id);
        all += commands.print(asked.endpoint(), "get", "held");
        all += commands.print(asked.endpoint(), "lease", "timetolive", id);
        // Neither a lease that is gone nor one that never was is kept alive.
        all += commands.run(asked.endpoint(), "lease", "keep-alive", "--once", id);
        all += commands.run(asked.endpoint(), "lease", "revoke", "1234");
        all = all.replace(id, "ID").replace(asked.endpoint().substring("http://".length()), "ADDRESS");
        return REMAINING.matcher(Placeholders.withoutTimes(all)).replaceAll("remaining");
    }
}
