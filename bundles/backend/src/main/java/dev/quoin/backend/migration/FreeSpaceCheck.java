package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.env.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Whether a second store fits beside the first. */
public final class FreeSpaceCheck {

    /** Left for the log and for the store that serves; with less the member refuses writes. */
    private static final long RESERVE_BYTES = 256L << 20;

    /** What an engine adds to the pairs, in per cent. */
    private static final long OVERHEAD_PERCENT = 20;

    /** The part of the heap that stores in memory may take, all together. */
    private static final long HEAP_PERCENT = 60;

    private final Disk disk;
    private final Path directory;

    public FreeSpaceCheck(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * Refuses to move a store where there is no room for what comes beside it: the copy, and a checkpoint where the store
     * leaves the disk.
     *
     * @param bytesInUse live bytes of the store
     */
    public void require(BackendFactory from, BackendFactory target, long bytesInUse) throws MoveRefusedException {
        long needed = bytesInUse / 100 * (100 + OVERHEAD_PERCENT);
        if (target.durable()) {
            requireDisk("the copy", needed);
            return;
        }
        requireHeap(needed, from.durable() ? 0 : bytesInUse);
        if (from.durable()) {
            requireDisk("the checkpoint", needed);
        }
    }

    private static void requireHeap(long needed, long taken) throws MoveRefusedException {
        long heap = Runtime.getRuntime().maxMemory() / 100 * HEAP_PERCENT;
        if (needed + taken > heap) {
            throw refused("the store needs about " + mib(needed) + " of heap"
                    + (taken == 0 ? "" : " in addition to the " + mib(taken) + " of the current copy")
                    + ", but only " + mib(heap) + " is available; raise QUOIN_HEAP (-Xmx)");
        }
    }

    private void requireDisk(String what, long needed) throws MoveRefusedException {
        long usable;
        try {
            usable = disk.usableBytes(directory);
        } catch (IOException e) {
            throw refused("cannot determine free disk space: " + e.getMessage());
        }
        if (usable - RESERVE_BYTES < needed) {
            throw refused(what + " needs about " + mib(needed) + " and " + mib(RESERVE_BYTES) + " must stay free,"
                    + " but the disk has only " + mib(usable) + "; free some space first");
        }
    }

    /** Gives up before the store that serves, and the log, have no room. */
    void requireReserve() throws BackendException {
        try {
            if (disk.usableBytes(directory) < RESERVE_BYTES) {
                IOException cause = new IOException("less than " + mib(RESERVE_BYTES) + " are left");
                throw new NoSpaceException("the disk is nearly full; free some space and try again", cause);
            }
        } catch (NoSpaceException e) {
            throw e;
        } catch (IOException e) {
            throw new BackendException("cannot determine free disk space: " + e.getMessage(), e);
        }
    }

    private static MoveRefusedException refused(String message) {
        return new MoveRefusedException(MoveRefusedException.Reason.NO_ROOM, message);
    }

    private static String mib(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
