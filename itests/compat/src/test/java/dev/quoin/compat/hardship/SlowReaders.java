package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Await;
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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.ToIntFunction;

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

    static void run(Trial trial, ToIntFunction<Side> port) throws IOException {
        Map<Side, SlowReaders> readers = new ConcurrentHashMap<>();
        trial.stage("100 watchers at 50 kB/s", side -> readers.put(side, start(side, port.applyAsInt(side))));
        trial.load(
                "puts of 20 kB at each member",
                side -> Bursts.inParallel(
                        Side.MEMBERS, index -> put(side.members().get(index))));
        trial.load("100 leases at each member", side -> ManyLeases.keep(side.members(), 100));
        trial.load(
                "the watchers get every event",
                side -> Objects.requireNonNull(readers.get(side)).finish());
    }

    private static SlowReaders start(Side side, int port) throws IOException {
        long first;
        try (Client client = new Client(port)) {
            first = Calls.retried(client, client::revision) + 1;
            for (int i = 0; i < EVENTS; i++) {
                TxnRequest create = Calls.create("feed/" + first + "/" + i, Bursts.value(EVENT_BYTES));
                Calls.retried(client, () -> client.keyValues().txn(create));
            }
        }
        TcpRelay relay = new TcpRelay(port);
        side.endWith(relay::close);
        relay.bandwidth((long) WATCHERS * BYTES_PER_SECOND_EACH * Byte.SIZE);
        SlowReaders readers = new SlowReaders(relay);
        for (int i = 0; i < WATCHERS; i++) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", relay.port())
                    .usePlaintext()
                    .directExecutor()
                    .flowControlWindow(WINDOW_BYTES)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build();
            side.endWith(channel::shutdownNow);
            WatchGrpc.newStub(channel).watch(readers.events).onNext(Calls.watch("feed", first));
        }
        return readers;
    }

    /** Counts the smaller puts that overtake a put, which tells one that is held back from a slow machine. */
    private static void put(Server member) throws IOException {
        try (Client client = new Client(member)) {
            for (int round = 0; round < PUT_ROUNDS; round++) {
                Future<?> put = KVGrpc.newFutureStub(client.channel())
                        .put(Calls.put("larger", Bursts.value(PUT_BYTES)).build());
                for (int later = 0; !put.isDone(); later++) {
                    if (later == OVERTAKES_MAX) {
                        throw Status.DEADLINE_EXCEEDED
                                .withDescription(later + " later puts overtook one at " + member.name())
                                .asRuntimeException();
                    }
                    client.put("smaller", "x".repeat(PUT_BYTES / 2));
                    Await.millis(PAUSE_MILLIS);
                }
                Trial.result(put);
            }
        }
    }

    /** Lets the watchers read the rest at full speed. Throws the status of the first one that was ended. */
    private void finish() throws IOException {
        relay.bandwidth(0);
        events.await(WATCHERS * EVENTS);
    }
}
