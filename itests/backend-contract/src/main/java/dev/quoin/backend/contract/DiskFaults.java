package dev.quoin.backend.contract;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** Injects failures into the disk writes and syncs of an engine under {@link FaultyDiskContract}. It is thread-safe. */
public final class DiskFaults {

    private static final int NEVER = Integer.MAX_VALUE;

    private final AtomicInteger writesLeft = new AtomicInteger(NEVER);
    private final AtomicInteger syncsLeft = new AtomicInteger(NEVER);

    /** A pending disk write, which a simulated fault can cut short. */
    @FunctionalInterface
    public interface Write {
        /** Writes the given number of bytes from the beginning of the pending data. */
        void write(int length) throws IOException;
    }

    /**
     * Performs a write, unless a full disk is being simulated. Route each of the engine's writes through this method.
     *
     * @throws IOException if the write fails, or after writing half of the bytes if a full disk is being simulated
     */
    public void write(int length, Write write) throws IOException {
        if (writesLeft.decrementAndGet() < 0) {
            write.write(length / 2);
            throw new IOException("No space left on device");
        }
        write.write(length);
    }

    /**
     * Injects the failure of a sync. Call this method before each of the engine's syncs.
     *
     * @throws IOException if a failing sync is being simulated
     */
    public void beforeSync() throws IOException {
        if (syncsLeft.decrementAndGet() < 0) {
            throw new IOException("Input/output error");
        }
    }

    void fullAfter(int writes) {
        writesLeft.set(writes);
    }

    void syncsFail() {
        syncsLeft.set(0);
    }

    void heal() {
        writesLeft.set(NEVER);
        syncsLeft.set(NEVER);
    }
}
