package dev.quoin.itests.operations;

import dev.quoin.env.fixture.Ports;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
        LiveCluster cluster = new LiveCluster();
        try {
            cluster.launch(directory, options, environment);
            for (LiveMember member : cluster.members) {
                member.awaitReady();
            }
        } catch (IOException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private void launch(Path directory, List<String> options, IntFunction<Map<String, String>> environment)
            throws IOException {
        List<Integer> ports =
                IntStream.range(0, MEMBERS).mapToObj(i -> Ports.free()).toList();
        String initial = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "m" + i + "=http://127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < MEMBERS; i++) {
            List<String> all = new ArrayList<>(List.of("--name=m" + i, "--initial-cluster=" + initial));
            all.addAll(options);
            members.add(LiveMember.launched(directory.resolve("data" + i), ports.get(i), all, environment.apply(i)));
        }
    }

    public List<LiveMember> members() {
        return members;
    }

    /** The member that leads now, by its own word; waits until there is one. */
    LiveMember leader() {
        return Patience.await("a leader")
                .until(() -> members.stream().filter(LiveCluster::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(LiveMember member) {
        StatusResponse status = status(member);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** Waits until the member answers. */
    static StatusResponse status(LiveMember member) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", member.port())
                .usePlaintext()
                .build();
        try {
            return Load.answered(() -> MaintenanceGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(Patience.LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                    .status(StatusRequest.getDefaultInstance()));
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        members.forEach(LiveMember::close);
    }
}
