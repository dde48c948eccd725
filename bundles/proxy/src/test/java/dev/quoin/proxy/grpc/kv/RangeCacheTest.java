package dev.quoin.proxy.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.client.Keys;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RangeCacheTest {
    private final AtomicLong now = new AtomicLong();
    private final MemoryBudget budget = new MemoryBudget(512 << 20);
    private final RangeCache cache =
            new RangeCache(Meters.NONE, now::get, budget.account().open(Charge.Kind.LASTING));

    private static RangeCache.Key key(String key, String end) {
        return new RangeCache.Key(
                Identity.ANONYMOUS,
                RangeRequest.newBuilder()
                        .setKey(Keys.of(key))
                        .setRangeEnd(Keys.of(end))
                        .build());
    }

    private static RangeResponse response(long revision, int bytes) {
        return RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    @Test
    void aReadThatAWriteOvertookIsNotStored() {
        RangeCache.Entry reserved = cache.reserve(key("a", ""));
        cache.invalidate(new KeyRange(Keys.of("a"), ByteString.EMPTY));
        cache.fill(reserved, response(1, 0));
        assertThat(cache.get(key("a", ""), 0)).isNull();
    }

    @Test
    void entriesExpireByAgeAndByRevision() {
        cache.fill(cache.reserve(key("a", "")), response(5, 0));
        cache.fill(cache.reserve(key("b", "")), response(5, 0));
        assertThat(cache.get(key("a", ""), 5)).isNotNull();
        assertThat(cache.get(key("b", ""), 6)).isNull();
        now.set(RangeCache.AGE_NANOS_MAX);
        assertThat(cache.get(key("a", ""), 0)).isNull();
    }

    @Test
    void anEntryEndsWithItsPermissionAboutWhichOneReaderAsksForAll() {
        cache.fill(cache.reserve(key("a", "")), response(1, 0));
        List<CompletableFuture<?>> asked = new ArrayList<>();
        Supplier<CompletableFuture<?>> ask = () -> {
            asked.add(new CompletableFuture<>());
            return asked.get(asked.size() - 1);
        };
        assertThat(cache.confirm(key("a", ""), ask)).isCompletedWithValue(true);

        now.addAndGet(RangeCache.PERMISSION_NANOS_MAX);
        List<CompletableFuture<Boolean>> readers =
                List.of(cache.confirm(key("a", ""), ask), cache.confirm(key("a", ""), ask));
        assertThat(asked).hasSize(1);
        asked.get(0).completeExceptionally(Status.PERMISSION_DENIED.asRuntimeException());

        assertThat(readers).allSatisfy(reader -> assertThat(reader).isCompletedWithValue(false));
        assertThat(cache.get(key("a", ""), 0)).isNull();
    }

    @Test
    void isBoundedInEntriesAndBytes() {
        for (int i = 0; i < 2 * RangeCache.ENTRIES_MAX; i++) {
            cache.fill(cache.reserve(key("small" + i, "")), response(1, 0));
        }
        assertThat(cache.size()).isEqualTo(RangeCache.ENTRIES_MAX);
        RangeResponse large = response(1, 1 << 20);
        for (int i = 0; i < 100; i++) {
            cache.fill(cache.reserve(key("large" + i, "")), large);
        }
        assertThat(cache.size()).isEqualTo((budget.cacheBytesMax() >> 20) - 1);
        assertThat(budget.used()).isBetween(budget.cacheBytesMax() - (1 << 20), budget.cacheBytesMax());
        cache.clear();
        assertThat(budget.used()).isZero();
    }

    /** Every pair of ranges over five letters, against the sets of letters that they hold. */
    @Test
    void aWriteInvalidatesExactlyTheRangesThatShareAKey() {
        List<String[]> ranges = new ArrayList<>();
        for (String key : List.of("a", "b", "c", "d")) {
            Stream.of("", "\0", "b", "c", "d", "e")
                    .filter(end -> end.compareTo("a") < 0 || end.compareTo(key) > 0)
                    .forEach(end -> ranges.add(new String[] {key, end}));
        }
        for (String[] written : ranges) {
            ranges.forEach(read -> cache.fill(cache.reserve(key(read[0], read[1])), response(1, 0)));
            cache.invalidate(new KeyRange(Keys.of(written[0]), Keys.of(written[1])));
            for (String[] read : ranges) {
                assertThat(cache.get(key(read[0], read[1]), 0) != null)
                        .as("%s after a write of %s", List.of(read), List.of(written))
                        .isEqualTo(Collections.disjoint(letters(read), letters(written)));
            }
        }
    }

    private static List<String> letters(String[] range) {
        List<String> all = List.of("a", "b", "c", "d", "e");
        int from = all.indexOf(range[0]);
        return all.subList(
                from, range[1].isEmpty() ? from + 1 : range[1].equals("\0") ? all.size() : all.indexOf(range[1]));
    }
}
