package dev.quoin.compat.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Random writes, lists and watches, which end with a deletion of all keys and a compaction. A replayed log builds no responses. */
final class LiveRequests {
    private static final int WRITES = 25;
    private static final int WATCHERS = 6;
    private static final int VALUE_BYTES_MAX = 400;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    /** Every watcher has this key, so that a put of it shows when each has got all earlier events. */
    private static final int MARKER = RandomKeys.COUNT / 2;

    private final Client client;
    private final Random random;
    private final RandomKeys keys;
    private final List<String> lines = new ArrayList<>();
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final Map<Long, List<Event>> events = new TreeMap<>();
    private int values;

    private LiveRequests(Client client, long seed) {
        this.client = client;
        this.random = new Random(seed);
        this.keys = new RandomKeys(random);
    }

    /** Returns the responses without their headers, and each watcher's events. */
    static List<String> transcript(Server server, long seed) {
        try (Client client = new Client(server)) {
            return new LiveRequests(client, seed).run();
        }
    }

    private List<String> run() {
        for (AlarmMember alarm :
                client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()) {
            client.maintenance()
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarm(alarm.getAlarm())
                            .build());
        }
        long first = delete(ALL, ALL) + 1;
        StreamObserver<WatchRequest> stream = openStream();
        watch(stream, () -> 0, true);
        for (int i = 0; i < WRITES; i++) {
            write();
            list();
        }
        long last = client.revision();
        watch(stream, () -> random.nextLong(first, last + 1), true);
        recordEvents();
        stream.onError(new CancellationException());

        // etcd reads a previous value when it sends the event, so a compaction may take it away.
        watch(openStream(), () -> 0, false);
        long deletion = delete(ALL, ALL);
        long compaction = random.nextBoolean() ? deletion : putMarker();
        client.keyValues()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(compaction)
                        .setPhysical(true)
                        .build());
        recordEvents();
        return lines;
    }

    private void write() {
        if (random.nextInt(4) == 0) {
            delete(keys.any(), keys.end());
            return;
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(8); i < RandomKeys.COUNT; i += 1 + random.nextInt(8)) {
            // The values are distinct, because etcd does not sort equal ones stably.
            String value = "v".repeat(random.nextInt(VALUE_BYTES_MAX)) + values++;
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(RandomKeys.at(i))
                    .setValue(ByteString.copyFromUtf8(value))
                    .setPrevKv(random.nextBoolean());
            if (random.nextInt(4) == 0) {
                txn.addSuccessBuilder()
                        .getRequestRangeBuilder()
                        .setKey(keys.any())
                        .setRangeEnd(keys.end());
            }
        }
        for (ResponseOp op : client.keyValues().txn(txn.build()).getResponsesList()) {
            lines.add("txn " + op.getResponsePut().getPrevKv()
                    + op.getResponseRange().getKvsList());
        }
    }

    private long delete(ByteString key, ByteString end) {
        DeleteRangeResponse response = client.keyValues()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(key)
                        .setRangeEnd(end)
                        .setPrevKv(true)
                        .build());
        lines.add("delete " + response.toBuilder().clearHeader());
        return response.getHeader().getRevision();
    }

    private void list() {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(keys.any())
                .setRangeEnd(keys.end())
                .setLimit(random.nextInt(8))
                .setSortOrderValue(random.nextInt(3));
        if (range.getSortOrderValue() != 0 && random.nextBoolean()) {
            range.setSortTarget(RangeRequest.SortTarget.VALUE);
        } else {
            range.setKeysOnly(random.nextInt(4) == 0);
        }
        lines.add("range " + range
                + client.keyValues().range(range.build()).toBuilder().clearHeader());
    }

    private long putMarker() {
        return client.keyValues()
                .put(PutRequest.newBuilder().setKey(RandomKeys.at(MARKER)).build())
                .getHeader()
                .getRevision();
    }

    private StreamObserver<WatchRequest> openStream() {
        return client.watches().watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                responses.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                // If responses are missing, receive() fails.
            }

            @Override
            public void onCompleted() {}
        });
    }

    private void watch(StreamObserver<WatchRequest> stream, LongSupplier start, boolean previous) {
        int wanted = events.size() + WATCHERS;
        for (int i = 0; i < WATCHERS; i++) {
            stream.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(RandomKeys.at(random.nextInt(MARKER + 1)))
                            .setRangeEnd(RandomKeys.at(random.nextInt(MARKER + 1, RandomKeys.COUNT)))
                            .setStartRevision(start.getAsLong())
                            .setPrevKv(previous && random.nextBoolean())
                            .setFragment(random.nextBoolean()))
                    .build());
        }
        while (events.size() < wanted) {
            receive();
        }
    }

    private void recordEvents() {
        long marked = putMarker();
        events.forEach((id, seen) -> {
            while (seen.isEmpty() || seen.get(seen.size() - 1).getKv().getModRevision() < marked) {
                receive();
            }
            seen.forEach(event -> lines.add("watcher " + id + " " + event));
        });
        events.clear();
    }

    private void receive() {
        try {
            WatchResponse response =
                    Objects.requireNonNull(responses.poll(30, TimeUnit.SECONDS), "no watch response came");
            assertThat(response.getCanceled()).as("%s", response).isFalse();
            events.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>())
                    .addAll(response.getEventsList());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
