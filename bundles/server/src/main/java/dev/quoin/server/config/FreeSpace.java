package dev.quoin.server.config;

import dev.quoin.api.env.Disk;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The usable bytes on the WAL's disk or on the store's, whichever has fewer. One thread. */
public final class FreeSpace implements LongSupplier {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    private final Disk disk;
    private final DataDirectory directory;
    private boolean warned;
    private long usable = Long.MAX_VALUE;

    public FreeSpace(Disk disk, DataDirectory directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * After one failed reading, returns the previous value, so that a full disk keeps its alarm. After more in a row, returns
     * {@link Long#MAX_VALUE}: a file system that does not answer is no reason to refuse a write.
     */
    @Override
    public long getAsLong() {
        try {
            usable = Math.min(disk.usableBytes(directory.wal()), disk.usableBytes(directory.snap()));
            warned = false;
            return usable;
        } catch (IOException e) {
            if (!warned) {
                LOG.atWarn().setCause(e).log("cannot read the free disk space");
                warned = true;
                return usable;
            }
            return Long.MAX_VALUE;
        }
    }
}
