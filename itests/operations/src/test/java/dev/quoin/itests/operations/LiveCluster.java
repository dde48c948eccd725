package dev.quoin.itests.operations;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** Three members, each in a process of its own. */
public final class LiveCluster implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int ELECTION_MILLIS = 500;

    private final List<LiveMember> members = new ArrayList<>();

    private LiveCluster() {}

    /** All of them serve when this returns. */
    static LiveCluster start(Path directory) throws IOException {
        return start(directory, ELECTION_MILLIS);
    }

    /** As {@link #start(Path)}, with another election time-out. */
    static LiveCluster start(Path directory, int electionMillis) throws IOException {
        return start(
                directory, List.of("--heartbeat-interval=50", "--election-timeout=" + electionMillis), i -> Map.of());
    }

    /** As {@link #start(Path)}, with options for all members and environment variables for each. */
    public static LiveCluster start(Path directory, List<String> options, IntFunction<Map<String, String>> environment)
            throws IOException {
        LiveCluster live = new LiveCluster();
        Cluster cluster = Cluster.of(directory, Collections.nCopies(MEMBERS, Server.Kind.QUOIN), member -> {
            live.members.add(new LiveMember(member));
            member.flags(options.toArray(String[]::new)).variables(environment.apply(live.members.size() - 1));
        });
        try {
            cluster.start();
            for (LiveMember member : live.members) {
                member.awaitReady();
            }
        } catch (IOException | RuntimeException | Error e) {
            live.close();
            throw e;
        }
        return live;
    }

    public List<LiveMember> members() {
        return members;
    }

    /** The member that leads now, by its own word; waits until there is one. */
    LiveMember leader() {
        return Await.that("a leader")
                .until(() -> members.stream().filter(LiveCluster::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(LiveMember member) {
        StatusResponse status = status(member);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** Waits until the member answers. */
    static StatusResponse status(LiveMember member) {
        try (Client client = new Client(member.port())) {
            return Await.answer("the status", () -> {
                client.reconnect();
                return client.status();
            });
        }
    }

    @Override
    public void close() {
        members.forEach(LiveMember::close);
    }
}
