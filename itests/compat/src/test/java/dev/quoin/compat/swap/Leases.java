package dev.quoin.compat.swap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** Leases with a key each, of which one is granted and one revoked with each change. One thread. */
final class Leases {

    private static final long SECONDS = 10_000;
    private static final long REVOKED = -1;

    private final Deque<Long> living = new ArrayDeque<>();
    private final List<Long> revoked = new ArrayList<>();
    private long revisions;

    /** Grants one; its id. */
    static long grant(Client client) {
        return client.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(SECONDS).build())
                .getID();
    }

    /** Attaches a key. */
    static void put(Client client, String key, long lease) {
        client.keyValues()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setLease(lease)
                        .build());
    }

    static Set<ByteString> keysOf(long lease, Client client) {
        return Set.copyOf(look(lease, client).getKeysList());
    }

    private static LeaseTimeToLiveResponse look(long lease, Client client) {
        return client.leases()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(lease)
                        .setKeys(true)
                        .build());
    }

    /** Grants one with a key; revokes the oldest where there are two then. */
    void change(Client client) {
        long granted = grant(client);
        put(client, key(granted), granted);
        revisions++;
        living.addLast(granted);
        if (living.size() > 2) {
            long oldest = living.removeFirst();
            client.leases()
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(oldest).build());
            revisions++;
            revoked.add(oldest);
        }
    }

    private static String key(long lease) {
        return "of-lease-" + lease;
    }

    /** What the keys cost: one for each that was put, one for each that went with its lease. */
    long revisions() {
        return revisions;
    }

    /** Each is there with its key, or gone. */
    void check(Client client) {
        for (long lease : living) {
            assertThat(keysOf(lease, client)).containsExactly(ByteString.copyFromUtf8(key(lease)));
        }
        for (long lease : revoked) {
            assertThat(look(lease, client).getTTL()).isEqualTo(REVOKED);
        }
    }
}
