package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.fixture.MapStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CheckpointRuleTest {

    private static final long GIB = 1L << 30;

    private final MapStore store = new MapStore();
    private long logBytes;
    private final CheckpointRule rule = new CheckpointRule(() -> store, () -> logBytes, 0);

    @BeforeEach
    void theStoreHasOneGibibyte() {
        store.pretendSize(GIB);
    }

    @Test
    void aCheckpointIsDueOnceTheLogHasGrownByAsMuchAsTheStoreHolds() {
        logBytes = GIB;
        assertThat(rule.due()).isFalse();
        logBytes = GIB + 1;
        assertThat(rule.due()).isTrue();
        rule.saved(logBytes);
        assertThat(rule.due()).isFalse();
    }

    @Test
    void whatTheLogHeldBeforeTheStartCountsToo() {
        assertThat(new CheckpointRule(() -> store, () -> 0, GIB + 1).due()).isTrue();
    }

    @Test
    void aStoreThatKeepsNothingNeedsAYoungerOne() {
        logBytes = GIB / 4;
        assertThat(rule.coversVolatile()).isTrue();
        logBytes = GIB / 4 + 1;
        assertThat(rule.coversVolatile()).isFalse();
    }

    @Test
    void aStoreThatIsBeingCopiedGetsItsCheckpointAfterwards() {
        logBytes = 2 * GIB;
        store.pretendMoving(true);
        assertThat(rule.due()).isFalse();
        store.pretendMoving(false);
        assertThat(rule.due()).isTrue();
    }

    @Test
    void aCheckpointIsNotPutOffForEver() {
        logBytes = 2 * GIB;
        store.pretendMoving(true);
        for (int snapshot = 1; snapshot <= 8; snapshot++) {
            assertThat(rule.due()).as("snapshot %d", snapshot).isFalse();
        }
        assertThat(rule.due()).isTrue();
    }
}
