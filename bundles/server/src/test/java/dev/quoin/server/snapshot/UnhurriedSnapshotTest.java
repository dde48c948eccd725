package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.server.fixture.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnhurriedSnapshotTest {

    private static final int KEYS = 4;

    private final ManualClock clock = new ManualClock();
    private final List<Long> rests = new ArrayList<>();
    private boolean hurried;
    private int valueBytes = 1;
    private final BackendSnapshot snapshot = new UnhurriedSnapshot(
            new Slow(), clock, () -> hurried, nanos -> rests.add(TimeUnit.NANOSECONDS.toMillis(nanos)));

    @Test
    void whoWalksThroughAllOfItRestsThreeTimesAsLongAsItWorks() throws BackendException {
        assertThat(walk()).containsExactly(1, 2, 3, 4);
        assertThat(rests).as("after each step of 2 ms").containsExactly(6L, 6L, 6L, 6L);
    }

    @Test
    void whoReadsMuchInAMomentRestsUntilTheDiskHasHadTimeForIt() throws BackendException {
        valueBytes = (int) UnhurriedSnapshot.BYTES_PER_SECOND / 10;
        try (BackendSnapshot.Cursor pairs = snapshot.scan(Bucket.KEY, new byte[0], null)) {
            while (pairs.next()) {
                assertThat(pairs.value()).hasSize(valueBytes);
            }
        }
        assertThat(rests)
                .as("a tenth of a second for each value, of which it worked 2 ms")
                .containsOnly(98L);
    }

    @Test
    void lengthsAreReadWithTheSameRests() throws BackendException {
        try (BackendSnapshot.Lengths lengths = snapshot.lengths(Bucket.KEY)) {
            while (lengths.next()) {
                assertThat(lengths.valueBytes()).isEqualTo(1);
            }
        }
        assertThat(rests).hasSize(KEYS);
    }

    @Test
    void whoIsWaitedForDoesNotRest() throws BackendException {
        hurried = true;
        assertThat(walk()).hasSize(KEYS);
        assertThat(rests).isEmpty();
    }

    private List<Integer> walk() throws BackendException {
        List<Integer> keys = new ArrayList<>();
        try (BackendSnapshot.Cursor pairs = snapshot.scan(Bucket.KEY, new byte[0], null)) {
            while (pairs.next()) {
                keys.add((int) pairs.key()[0]);
            }
        }
        return keys;
    }

    /** Each step takes two milliseconds. */
    private final class Slow implements BackendSnapshot {
        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            return null;
        }

        @Override
        public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) {
            return new Cursor() {
                private byte at;

                @Override
                public boolean next() {
                    clock.pass(Duration.ofMillis(2));
                    return ++at <= KEYS;
                }

                @Override
                public byte[] key() {
                    return new byte[] {at};
                }

                @Override
                public byte[] value() {
                    return new byte[valueBytes];
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public long count(Bucket bucket) {
            return KEYS;
        }

        @Override
        public void close() {}
    }
}
