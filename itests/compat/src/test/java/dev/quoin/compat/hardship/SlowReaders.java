package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Watchers of one member that read a long history slowly and steadily, each on its own connection. */
final class SlowReaders {

    private static final int WATCHERS = 100;
    private static final int BYTES_PER_SECOND_EACH = 50_000;
    private static final int EVENTS = 10;
    private static final int EVENT_BYTES = 500_000;
    private static final int PUT_BYTES = 20_000;
    private static final int PUT_ROUNDS = 5;
    private static final int OVERTAKES_MAX = 25;
    private static final long PAUSE_MILLIS = 200;

    /** Small, so that the unread events wait in the member and not in the buffers of the sockets. */
    private static final int WINDOW_BYTES = 64 << 10;

    private final EventCounter events = new EventCounter();
    private final TcpRelay relay;

    private SlowReaders(TcpRelay relay) {
        this.relay = relay;
    }

    /** Spreads the watchers over the ports, which lead to one member. Meanwhile other clients write and renew leases at each member. */
    static void run(TroubledCluster cluster, List<Integer> ports) throws IOException {
        SlowReaders readers = start(cluster, ports);
        List<Server> members = cluster.members();
        cluster.requireServing(members);
        Bursts.inParallel(members.size(), index -> put(members.get(index)));
        ManyLeases.keep(members, 30);
        readers.finish();
    }

    private static SlowReaders start(TroubledCluster cluster, List<Integer> ports) throws IOException {
        long first;
        try (Client client = new Client(ports.getFirst())) {
            first = Calls.retried(client, client::revision) + 1;
            for (int i = 0; i < EVENTS; i++) {
                TxnRequest create = Calls.create("feed/" + first + "/" + i, Bursts.value(EVENT_BYTES));
                Calls.retried(client, () -> client.keyValues().txn(create));
            }
        }
        AtomicInteger connections = new AtomicInteger();
        TcpRelay relay = new TcpRelay(() -> ports.get(connections.getAndIncrement() % ports.size()));
        cluster.endWith(relay::close);
        relay.bandwidth((long) WATCHERS * BYTES_PER_SECOND_EACH * Byte.SIZE);
        SlowReaders readers = new SlowReaders(relay);
        for (int i = 0; i < WATCHERS; i++) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", relay.port())
                    .usePlaintext()
                    .directExecutor()
                    .flowControlWindow(WINDOW_BYTES)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build();
            cluster.endWith(channel::shutdownNow);
            WatchGrpc.newStub(channel).watch(readers.events).onNext(Calls.watch("feed", first));
        }
        return readers;
    }

    /** Counts the smaller puts that overtake a put, which tells one that is held back from a slow machine. */
    private static void put(Server member) {
        try (Client client = new Client(member)) {
            for (int round = 0; round < PUT_ROUNDS; round++) {
                assertThat(Calls.retried(client, () -> overtakes(client)))
                        .as("later puts that overtook one at %s", member)
                        .isLessThan(OVERTAKES_MAX);
            }
        }
    }

    private static int overtakes(Client client) {
        long term = client.status().getRaftTerm();
        Future<?> put = KVGrpc.newFutureStub(client.channel())
                .put(Calls.put("larger", Bursts.value(PUT_BYTES)).build());
        int later = 0;
        for (; !put.isDone() && later < OVERTAKES_MAX; later++) {
            client.put("smaller", "x".repeat(PUT_BYTES / 2));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
        if (client.status().getRaftTerm() != term) {
            throw Status.UNAVAILABLE
                    .withDescription("an election may have dropped the put")
                    .asRuntimeException();
        }
        if (put.isDone()) {
            Calls.result(put);
        }
        return later;
    }

    /** Lets the watchers read the rest at full speed. Throws the status of the first one that was ended. */
    private void finish() {
        relay.bandwidth(0);
        events.await(WATCHERS * EVENTS);
    }
}
