package dev.quoin.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.shares.StateHeap;
import dev.quoin.backend.migration.FreeSpaceCheck;
import dev.quoin.backend.migration.Migration;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What a move needs beside the store that it leaves. */
class FreeSpaceCheckTest extends ThreeEngines {

    private static final long MIB = 1L << 20;
    private static final long HEAP_PERCENT = Runtime.getRuntime().maxMemory() / 100;

    /** On a disk with so many bytes left. */
    private FreeSpaceCheck room(long usable) {
        return new FreeSpaceCheck(
                new ForwardingDisk(new LocalDisk()) {
                    @Override
                    public long usableBytes(Path path) {
                        return usable;
                    }
                },
                root,
                null);
    }

    private static void fits(FreeSpaceCheck room, BackendFactory from, BackendFactory to, long bytes) {
        assertThatCode(() -> room.require(from, to, bytes)).doesNotThrowAnyException();
    }

    private static void refused(
            FreeSpaceCheck room, BackendFactory from, BackendFactory to, long bytes, String message) {
        assertThatThrownBy(() -> room.require(from, to, bytes))
                .isInstanceOf(MoveRefusedException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aStoreInMemoryIsRewrittenOnlyWhereTheHeapHoldsBoth() {
        FreeSpaceCheck room = room(Long.MAX_VALUE);
        fits(room, xodus, memory, 40 * HEAP_PERCENT);
        refused(room, memory, memory, 40 * HEAP_PERCENT, "of the current copy");
        fits(room, memory, memory, 25 * HEAP_PERCENT);
        refused(room, xodus, memory, 60 * HEAP_PERCENT, "raise QUOIN_HEAP");
    }

    /** A larger store would raise NOSPACE for the whole cluster as soon as it serves. */
    @Test
    void theDiskIsLeftOnlyByAStoreThatFitsTheLimitForKeys() {
        FreeSpaceCheck room = room(Long.MAX_VALUE);
        long bytesAtLimit = MemoryShare.STATE.bytes();
        fits(room, xodus, memory, bytesAtLimit - MIB);
        refused(room, xodus, memory, bytesAtLimit + MIB, "raise QUOIN_HEAP");
    }

    /** The engine's overhead for each record shows only in the copy. */
    @Test
    void theMembersCalculationDecidesBeforeTheCopyAndAgainBeforeItServes() throws Exception {
        ActiveStore active = active(new LocalDisk(), "xodus");
        try (StateStore store = active.open(root)) {
            StoreTxn txn = store.begin();
            for (int i = 0; i < 1_000; i++) {
                txn.put(Bucket.KEY, ("k" + i).getBytes(UTF_8), new byte[1]);
            }
            txn.end();
            store.commit(Durability.SYNCED);

            store.checkpointBy(new Owner(store.sizeInUse()));
            assertThatThrownBy(() -> active.switchTo("memory", null, progress -> {}))
                    .isInstanceOf(MoveRefusedException.class)
                    .hasMessageContaining("its key index");
            memory.sizeOnDisk = 2 * store.sizeInUse();
            store.checkpointBy(new Owner(store.sizeInUse() + 1));
            Migration begun = active.switchTo("memory", null, progress -> {});
            assertThatThrownBy(begun::await).hasMessageContaining("its key index");
            assertThat(store.engine()).isEqualTo("xodus");

            store.checkpointBy(new Owner(MIB));
            active.switchTo("memory", null, progress -> {}).await();
            assertThat(store.engine()).isEqualTo("memory");
        }
    }

    /** A member whose key index takes 1 MiB, and leaves so many bytes for an engine. */
    private record Owner(long roomBytes) implements StateStore.Checkpoint, StateHeap {
        @Override
        public void complete(Watcher watcher) {}

        @Override
        public long usedBytesWith(long engineBytes) {
            return MIB + engineBytes;
        }

        @Override
        public long lowSpaceBytes() {
            return MIB + roomBytes;
        }
    }

    @Test
    void theDiskIsLeftOnlyWhereItHasRoomForTheCheckpoint() {
        FreeSpaceCheck room = room(6 * MIB);
        fits(room, xodus, memory, 4 * MIB);
        refused(room, xodus, memory, 8 * MIB, "the checkpoint needs at least 8 MiB");
        refused(room, memory, xodus, 8 * MIB, "the copy needs at least 8 MiB");
        fits(room, memory, memory, 8 * MIB);
    }
}
