package dev.quoin.backend;

import dev.quoin.backend.buffer.BatchQueue;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.directory.StartReserve;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.pin.Pins;
import dev.quoin.backend.size.Sizes;

/** Connects one open store to its {@link Pins} and its {@link StartReserve}. */
final class DiskShare {

    /** The member's settings, which all of its stores share. Any thread. */
    static final class Settings {
        private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

        private volatile long quotaBytes = DEFAULT_QUOTA_BYTES;
        private volatile boolean keepsReserve;

        /** @param quota as {@code --quota-backend-bytes} gives it: 0 for the default, and negative for none */
        void set(long quota, boolean reserve) {
            quotaBytes = quota == 0 ? DEFAULT_QUOTA_BYTES : quota;
            keepsReserve = reserve;
        }
    }

    private final Settings settings;
    private final BatchQueue queue;
    private final EngineWriter writer;
    private final Pins pins;
    private final StartReserve reserve;

    /** Called before the writer thread starts. */
    DiskShare(Settings settings, StoreDirectory directory, BatchQueue queue, EngineWriter writer) {
        this.settings = settings;
        this.queue = queue;
        this.writer = writer;
        this.reserve = new StartReserve(directory);
        this.pins = new Pins(() -> settings.quotaBytes, directory::usableBytes, this::usage);
    }

    Pins pins() {
        return pins;
    }

    /** The writer thread, after each batch and every second without one. */
    void check(boolean serving) {
        if (pins.check()) {
            queue.wantReclaim();
        }
        if (serving && settings.keepsReserve && writer.factory().durable()) {
            reserve.grow();
        }
    }

    private Pins.Usage usage() {
        Sizes sizes = writer.sizes();
        return writer.factory().durable()
                ? new Pins.Usage(
                        writer.directory(), writer.sizeOnDisk(), sizes.inUse(), sizes.total(), writer.bytesWritten())
                : new Pins.Usage(writer.directory(), 0, 0, sizes.total(), writer.bytesWritten());
    }
}
