package dev.quoin.compat.memory;

import static dev.quoin.compat.memory.Connection.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.LockResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that come and go leave nothing in a member. {@code itests/benchmark/run --soak} measures what it holds over hours. */
@Tag("long")
class VisitorsTest {
    private static final int VISITORS = 200;
    private static final int TTL_SECONDS = 15;

    @Test
    void theirLocksWatchersChargesAndSocketsAreReleased(@TempDir Path directory) throws Exception {
        try (Server member = Server.start(Kind.QUOIN, directory.resolve("data"));
                Client client = new Client(member)) {
            double filesBefore = Metrics.of(member, "process_open_fds");
            for (int number = 0; number < VISITORS; number++) {
                visit(member, client, number);
            }
            member.awaitAnswer("/metrics", "\netcd_debugging_mvcc_watcher_total 0\n");
            member.awaitAnswer("/metrics", "\netcd_debugging_mvcc_keys_total 0\n");
            // The request for the metrics is charged too.
            member.await(
                    "an empty budget",
                    () -> Metrics.of(member, "quoin_memory_budget_used_bytes") < MemoryBudget.SMALL_BYTES);
            // A member also opens a few jars and files of its store when it first needs them.
            member.await("closed sockets", () -> Metrics.of(member, "process_open_fds") < filesBefore + VISITORS / 4.0);
        }
    }

    /** Renews a lease, takes a lock with it and watches the lock's key. Every second visitor revokes its lease before it disconnects. */
    private static void visit(Server member, Client leases, int number) throws InterruptedException {
        long lease = leases.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
                .getID();
        try (Connection visitor = new Connection(member)) {
            LeaseKeepAliveRequest renewal =
                    LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            assertThat(visitor.open(LeaseGrpc.getLeaseKeepAliveMethod(), renewal)
                            .next()
                            .getTTL())
                    .isPositive();
            LockRequest request = LockRequest.newBuilder()
                    .setName(bytes("/visitors/" + number))
                    .setLease(lease)
                    .build();
            LockResponse lock = visitor.call(LockGrpc.getLockMethod(), request).next();
            Connection.Call<WatchResponse> watch =
                    visitor.watch(WatchCreateRequest.newBuilder().setKey(lock.getKey()));
            if (number % 2 == 0) {
                leases.leases()
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build());
                assertThat(watch.next().getEvents(0).getType()).isEqualTo(Event.EventType.DELETE);
            }
        }
    }
}
