package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.mvcc.IndexReleasedException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeapLimitTest {
    /** Its limit is 150,000 bytes. */
    private static final long HEAP_BYTES = 1_000_000;

    private static final PutRequest PUT = PutRequest.getDefaultInstance();

    private final V2Store tree = new ReplicatedTrees(new ManualClock()).create();
    private long engineBytes;

    @Test
    void hasNoRoomAtTheLimitAndCountsAnEngineOnTheHeap() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            Quota quota = quota(state);
            HeapLimit limit = limit(state);
            int keys = 0;
            while (limit.hasRoom()) {
                state.put("k" + keys++, "v");
            }
            assertThat(keys).isBetween(2_400, 2_500);
            assertThat(quota.admits(PUT))
                    .as("a write that is being applied is not failed for the heap")
                    .isTrue();
            assertThat(quota.deletionLimit()).isNull();
            state.delete("k0");
            state.delete("k1");
            state.compact(state.keyValues.revision());
            assertThat(limit.hasRoom()).isTrue();
            engineBytes = 1_000;
            assertThat(limit.hasRoom()).isFalse();
        }
    }

    @Test
    void lendsHeapOnlyUntilHalfOfTheLimitIsUsed() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            HeapLimit limit = limit(state);
            long whenEmpty = limit.spareBytes();
            assertThat(whenEmpty).isBetween(60_000L, 75_000L);
            engineBytes = 1_000;
            assertThat(limit.spareBytes()).isEqualTo(whenEmpty - 1_000);
            engineBytes = 75_001;
            assertThat(limit.spareBytes()).isZero();
        }
    }

    @Test
    void refusesOnlyLargeDeletionsOfDataThatAMemberWithMoreMemoryWrote() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            for (int i = 0; i < 3_000; i++) {
                state.put("k" + i, "v");
            }
            HeapLimit limit = Objects.requireNonNull(quota(state).deletionLimit());
            limit.checkDeletions(List.of(deletion("k90", "k95")));
            assertThatThrownBy(() -> limit.checkDeletions(List.of(deletion("k", "l"))))
                    .isInstanceOfSatisfying(
                            MemberException.class,
                            e -> assertThat(e.code()).isEqualTo(EtcdError.Code.RESOURCE_EXHAUSTED))
                    .hasMessageContaining("delete smaller ranges");
        }
    }

    @Test
    void releasesOnlyAnIndexBesideWhichAnotherMightNotFit() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            HeapLimit limit = limit(state);
            state.put("k", "v");
            limit.makeRoomForAnotherIndex();
            assertThat(state.get("k")).isEqualTo("v");
            state.put("k".repeat(60_000), "v");
            try (KeyRange begun = state.keyValues.openRange(ByteString.EMPTY, ByteString.EMPTY, 0)) {
                limit.makeRoomForAnotherIndex();
                assertThatThrownBy(begun::count).hasMessageContaining("released");
            }
            assertThatThrownBy(() -> state.get("k")).isInstanceOf(IndexReleasedException.class);
        }
    }

    /** Release 1.0.0 counts this state as about 130,000 bytes. */
    @Test
    void reservesNothingForOlderRevisionsInAnEngineOnTheHeap() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            for (int i = 0; i < 2_000; i++) {
                state.put("k", "v");
            }
            engineBytes = 80_000;
            assertThat(limit(state).hasRoom()).isTrue();
        }
    }

    @Test
    void countsTheV2Tree() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            HeapLimit limit = limit(state);
            tree.set("/1/a", false, "x".repeat(20_000), 0, false);
            assertThat(limit.nearlyReached()).isFalse();
            tree.set("/1/b", false, "x".repeat(40_000), 0, false);
            assertThat(limit.nearlyReached()).isTrue();
            assertThat(limit.hasRoom()).isFalse();
        }
    }

    @Test
    void predictsWhatItCountsAfterASwitchToAnEngineOnTheHeap() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            HeapLimit limit = limit(state);
            for (int i = 0; i < 700; i++) {
                state.put("k" + i, "v");
            }
            long predicted = limit.usedBytesWith(60_000);
            assertThat(limit.usedBytes() + 60_000).isLessThan(limit.lowSpaceBytes());
            engineBytes = 60_000;
            assertThat(limit.usedBytes()).isEqualTo(predicted).isGreaterThan(limit.lowSpaceBytes());
            assertThat(limit.nearlyReached()).isTrue();
        }
    }

    private Quota quota(KeyValueState state) throws IOException {
        return new Quota(-1, () -> true, () -> 0, limit(state));
    }

    private HeapLimit limit(KeyValueState state) throws IOException {
        AuthState accounts = AbsentAuthStore.open(state.store).state();
        return new HeapLimit(
                new HeapLimit.Dependencies(
                        () -> state.keyValues, () -> engineBytes, () -> tree, () -> accounts, new Alarms(() -> true)),
                HEAP_BYTES);
    }

    private static DeleteRangeRequest deletion(String key, String end) {
        return DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build();
    }
}
