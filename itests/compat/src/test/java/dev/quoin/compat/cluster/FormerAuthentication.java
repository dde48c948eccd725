package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Users and roles of an etcd cluster in which authentication was enabled for a while. One thread. */
final class FormerAuthentication {

    private static final String ROOT = "root:secret";
    private static final String READER = "reader:another-secret";
    private static final String KEY = "after-authentication";
    private static final String VALUE = "readable";

    /** How far etcd says that it has cut its log. */
    private static final Pattern CUT = Pattern.compile("\"compact-index\":(\\d+)");

    private long endedAt;

    /** Enables it, with a user who may read one key, and disables it again. */
    void beginAndEnd(Cluster cluster) throws IOException {
        Commands commands = cluster.commands();
        // The others may not have applied yet what this one has answered.
        Server one = cluster.members().get(0);
        commands.print(one.endpoint(), "user", "add", ROOT);
        commands.print(one.endpoint(), "user", "grant-role", "root", "root");
        commands.print(one.endpoint(), "role", "add", "reader");
        commands.print(one.endpoint(), "role", "grant-permission", "reader", "read", KEY);
        commands.print(one.endpoint(), "user", "add", READER);
        commands.print(one.endpoint(), "user", "grant-role", "reader", "reader");
        commands.print(one.endpoint(), "auth", "enable");

        commands.print(one.endpoint(), "auth", "disable", "--user=" + ROOT);
        commands.print(one.endpoint(), "put", KEY, VALUE);
        try (Client client = new Client(one.clientPort())) {
            endedAt = client.maintenance()
                    .status(StatusRequest.getDefaultInstance())
                    .getRaftIndex();
        }
    }

    /** Waits until no member has these entries in its log any more, so that none can send them to a new one. */
    void awaitCut(Cluster cluster) throws IOException {
        for (Server member : cluster.members()) {
            Await.until(
                    member.name() + " to cut its log behind " + endedAt,
                    () -> member.lines(CUT).stream().anyMatch(index -> Long.parseLong(index) >= endedAt));
        }
    }

    /** Enables it again; fails where a member's database has lost users, passwords, roles or permissions. */
    void requireKept(Cluster cluster) throws IOException {
        cluster.commands().print(cluster.members().get(0).endpoint(), "auth", "enable");
        for (Server member : cluster.members()) {
            List<Output> outputs = new ArrayList<>();
            // Refused until the member has applied that it is enabled: before, it gives out no token.
            Await.until(Await.LIMIT, () -> "the reader to read at " + member.name() + ": " + outputs.get(0), () -> {
                Output output = cluster.etcdctl(member, "get", KEY, "--user=" + READER);
                outputs.add(0, output);
                return output.status() == 0 && output.text().contains(VALUE);
            });
        }
    }
}
