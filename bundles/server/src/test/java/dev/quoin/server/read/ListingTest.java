package dev.quoin.server.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortOrder;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.KeyValueState;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Listings against an oracle that reads everything and then filters, sorts and cuts it, as etcd does. */
class ListingTest {
    private static final long SEED = 41;
    private static final ByteString FROM = ByteString.copyFromUtf8("k");
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(7).build();

    @Test
    void listsWholeAndInPiecesWhatTheOracleDoes() throws Exception {
        Random random = new Random(SEED);
        try (KeyValueState state = filled(random)) {
            for (int round = 0; round < 300; round++) {
                RangeRequest request = request(random, state.keyValues.revision());
                RangeResponse expected = oracle(state.keyValues, request);
                assertThat(Responses.whole(listing(state, request), RangeResponse.class))
                        .as("seed %d: %s", SEED, request)
                        .isEqualTo(expected);
                assertThat(Responses.inPieces(listing(state, request), RangeResponse.class, RangeResponse.parser()))
                        .as("seed %d, in pieces: %s", SEED, request)
                        .isEqualTo(expected);
            }
        }
    }

    /** An open range would hold back the next compaction. */
    @Test
    void aReadThatRunsOutOfMemoryClosesItsRange() {
        AtomicLong closings = new AtomicLong();
        KeyRange range = (KeyRange) Proxy.newProxyInstance(
                KeyRange.class.getClassLoader(), new Class<?>[] {KeyRange.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        return closings.incrementAndGet();
                    }
                    throw new OutOfMemoryError("injected");
                });
        Listing listing = Listing.of(range, new Query(RangeRequest.getDefaultInstance(), false), HEADER);
        assertThatThrownBy(() -> Responses.whole(listing, RangeResponse.class)).hasMessage("injected");
        assertThat(closings).hasValue(1);
    }

    @Test
    void streamsChunksOfOneRevisionThatAddUpToTheRange() throws Exception {
        try (KeyValueState state = filled(new Random(SEED))) {
            for (long limit : new long[] {0, 1, 10, 11, 30, 500, 5000}) {
                RangeRequest request =
                        RangeRequest.newBuilder().setKey(FROM).setLimit(limit).build();
                RangeResponse expected = oracle(state.keyValues, request);
                RangeChunks chunks = new RangeChunks(
                        () -> state.keyValues,
                        new Query(request, false),
                        ByteString.EMPTY,
                        revision -> HEADER,
                        (reply, work) -> work.run(),
                        (reply, again) -> again.run());
                RangeResponse.Builder merged = RangeResponse.newBuilder();
                while (!chunks.finished()) {
                    assertThat(merged.hasHeader()).isFalse();
                    FutureReply<RangeStreamResponse> chunk = new FutureReply<>();
                    chunks.next(chunk);
                    merged.mergeFrom(chunk.join().getRangeResponse());
                    state.put("k999-" + state.keyValues.revision(), "written meanwhile");
                }
                assertThat(merged.build()).as("limit %d", limit).isEqualTo(expected);
            }
        }
    }

    @Test
    void streamsChunksInTheOrderOfASortTarget() throws Exception {
        try (KeyValueState state = filled(new Random(SEED))) {
            for (int i = 0; i < 50; i++) {
                state.put("large" + i, i * 7 % 50 + "v".repeat(100_000));
            }
            for (int target = 1; target <= 4; target++) {
                for (long limit : new long[] {0, 1, 30, 5000}) {
                    RangeRequest request = RangeRequest.newBuilder()
                            .setSortTargetValue(target)
                            .setLimit(limit)
                            .build();
                    RangeResponse.Builder merged = RangeResponse.newBuilder();
                    try (SortedChunks chunks = new SortedChunks(
                            state.keyValues.openRange(FROM, ByteString.EMPTY, 0),
                            new Query(request, false),
                            HEADER,
                            (reply, work) -> work.run())) {
                        while (!chunks.finished()) {
                            FutureReply<RangeStreamResponse> chunk = new FutureReply<>();
                            chunks.next(chunk);
                            assertThat(chunk.join().getSerializedSize()).isLessThan(2 * RangeChunks.CHUNK_BYTES.get());
                            merged.mergeFrom(chunk.join().getRangeResponse());
                        }
                    }
                    assertThat(merged.build()).as("%s", request).isEqualTo(oracle(state.keyValues, request));
                }
            }
        }
    }

    @Test
    void keepsOnlyTheFirstSliceOfAResponseThatWillGoInPieces() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            for (int i = 0; i < 200; i++) {
                state.put("k" + i, "v".repeat(100_000));
            }
            assertThat(mostReserved(state, 0)).isLessThan(6 << 20);
            assertThat(mostReserved(state, 100)).as("fits with its limit").isGreaterThan(10_000_000);
        }
    }

    /** By a first pass for a reply that takes 16 MiB whole. */
    private static long mostReserved(KeyValueState state, long limit) throws Exception {
        AtomicLong most = new AtomicLong();
        ReadBudget budget = new ReadBudget(new Reply<RangeResponse>() {
            @Override
            public void done(RangeResponse response) {}

            @Override
            public void failed(MemberException failure) {}

            @Override
            public boolean prefersPieces(long bytes) {
                return bytes > 16 << 20;
            }

            @Override
            public boolean reserve(long bytes) {
                most.accumulateAndGet(bytes, Math::max);
                return !prefersPieces(bytes);
            }
        });
        try (Listing listing =
                listing(state, RangeRequest.newBuilder().setLimit(limit).build())) {
            while (!listing.measure(budget)) {
                budget.beginSlice();
            }
            assertThat(listing.listed()).isEqualTo(limit == 0 ? 200 : limit);
        }
        return most.get();
    }

    private static KeyValueState filled(Random random) throws Exception {
        KeyValueState state = new KeyValueState(new ManualClock());
        for (int i = 0; i < 2000; i++) {
            String key = "k" + random.nextInt(900);
            if (random.nextInt(10) == 0) {
                state.delete(key);
            } else {
                state.put(key, "v".repeat(random.nextBoolean() ? 1000 : 0) + random.nextInt(50));
            }
        }
        return state;
    }

    private static Listing listing(KeyValueState state, RangeRequest request) throws Exception {
        KeyRange range = state.keyValues.openRange(FROM, ByteString.EMPTY, request.getRevision());
        return Listing.of(range, new Query(request, false), HEADER);
    }

    private static RangeRequest request(Random random, long revision) {
        return RangeRequest.newBuilder()
                .setRevision(random.nextBoolean() ? 0 : 1 + random.nextLong(revision))
                .setLimit(random.nextBoolean() ? random.nextInt(4) : random.nextInt(900))
                .setSortOrderValue(random.nextInt(3))
                .setSortTargetValue(random.nextBoolean() ? 0 : random.nextInt(5))
                .setKeysOnly(random.nextInt(4) == 0)
                .setCountOnly(random.nextInt(10) == 0)
                .setMinModRevision(random.nextInt(4) == 0 ? random.nextLong(revision) : 0)
                .setMaxCreateRevision(random.nextInt(4) == 0 ? random.nextLong(revision) : 0)
                .build();
    }

    private static RangeResponse oracle(MvccStore store, RangeRequest request) throws Exception {
        long limit = request.getLimit();
        boolean all = request.getSortOrder() != SortOrder.NONE
                || request.getMinModRevision() != 0
                || request.getMaxCreateRevision() != 0;
        RangeResult result = store.range(
                FROM,
                ByteString.EMPTY,
                request.getRevision(),
                all || limit == 0 ? 0 : limit + 1,
                request.getCountOnly() ? RangeContent.COUNT : RangeContent.KEYS_AND_VALUES);
        Comparator<KeyValue> order =
                switch (request.getSortTarget()) {
                    case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
                    case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
                    case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
                    case VALUE -> Comparator.comparing(pair -> pair.getValue().toStringUtf8());
                    default -> Comparator.comparing(pair -> pair.getKey().toStringUtf8());
                };
        List<KeyValue> found = result.keyValues().stream()
                .filter(pair -> pair.getModRevision() >= request.getMinModRevision())
                .filter(pair -> request.getMaxCreateRevision() == 0
                        || pair.getCreateRevision() <= request.getMaxCreateRevision())
                .sorted(request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order)
                .map(pair ->
                        request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair)
                .toList();
        boolean more = limit > 0 && found.size() > limit;
        return RangeResponse.newBuilder()
                .setHeader(HEADER)
                .setCount(result.count())
                .setMore(more)
                .addAllKvs(more ? found.subList(0, (int) limit) : found)
                .build();
    }
}
