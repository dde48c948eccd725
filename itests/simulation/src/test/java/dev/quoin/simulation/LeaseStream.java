package dev.quoin.simulation;

import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keeps many leases alive on one stream, as etcd's Go client does, and fails the simulation if one of them expires. */
final class LeaseStream {
    static final int LEASES = 30;

    private static final long POLL_MILLIS = 500;
    private static final long READ_MILLIS = 20;

    private final DistantCluster cluster;
    private final Supplier<List<Machine>> connected;
    private final Random random;
    private final int ttlSeconds;
    /** When each lease is renewed next. A renewal is repeated at each poll until one is answered. */
    private final Map<Long, Long> dueMillis = new TreeMap<>();

    private Machine home;
    private GrpcCall<?, ?> stream;
    private int responsesRead;

    /** @param connected the members that are connected to a quorum; the stream moves when its member is not among them */
    LeaseStream(
            DistantCluster cluster, Machine home, int ttlSeconds, Supplier<List<Machine>> connected, Random random) {
        this.cluster = cluster;
        this.connected = connected;
        this.random = random;
        this.ttlSeconds = ttlSeconds;
        this.home = home;
        this.stream = cluster.open(home, "LeaseKeepAlive");
    }

    /** Grants the leases, and begins to renew them. */
    void start() {
        List<GrpcCall<?, ?>> grants = new ArrayList<>();
        for (int i = 0; i < LEASES; i++) {
            long id = cluster.world().nextNumber();
            grants.add(cluster.send(home, "LeaseGrant", "ID: " + id + " TTL: " + ttlSeconds));
            dueMillis.put(id, 0L);
        }
        grants.forEach(grant -> cluster.awaitResponses(grant, 1));
        readResponses();
        poll();
    }

    private void readResponses() {
        long now = cluster.world().scheduler().nowMillis();
        while (responsesRead < stream.responseCount()) {
            LeaseKeepAliveResponse response = stream.response(responsesRead++, LeaseKeepAliveResponse.parser());
            if (response.getTTL() <= 0) {
                throw Violation.RENEWED_LEASE_EXPIRED.found(
                        "lease " + response.getID() + " at " + home.name() + "\n" + cluster.world());
            }
            dueMillis.put(response.getID(), now + ttlSeconds * 1_000L / 3);
        }
        cluster.world().scheduler().afterMillis(READ_MILLIS, this::readResponses);
    }

    private void poll() {
        long now = cluster.world().scheduler().nowMillis();
        List<Machine> candidates = connected.get();
        if (stream.ended() || !candidates.contains(home)) {
            stream.cancel();
            home = candidates.get(random.nextInt(candidates.size()));
            stream = cluster.open(home, "LeaseKeepAlive");
            responsesRead = 0;
        }
        dueMillis.forEach((id, due) -> {
            if (due <= now) {
                stream.send("ID: " + id);
            }
        });
        cluster.world().scheduler().afterMillis(POLL_MILLIS, this::poll);
    }
}
