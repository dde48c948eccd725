package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.backend.migration.FreeSpaceCheck;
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
                root);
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
        long bytesAtLimit = MemoryShare.STATE.bytes() / 120 * 100;
        fits(room, xodus, memory, bytesAtLimit - MIB);
        refused(room, xodus, memory, bytesAtLimit + MIB, "raise QUOIN_HEAP");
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
