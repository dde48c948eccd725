package dev.quoin.backend.directory;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.backend.checksum.RecordChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file beside a store with a number of batches that the store has synced. No engine can lose it, so it exposes a store that opens
 * empty, or in an earlier state. Earlier releases delete it as a leftover before they write to the store.
 *
 * <p>The file is written after the store's sync, so it is never ahead. It need not be durable, because its loss only weakens the check.
 */
record SyncedBatches(Disk disk, Path file) {

    static final String SUFFIX = ".synced";

    private static final Logger log = LoggerFactory.getLogger(SyncedBatches.class);
    private static final byte[] NAME = "synced".getBytes(StandardCharsets.UTF_8);
    private static final int BYTES = Long.BYTES + RecordChecksum.BYTES;

    /** Returns the number, or 0 if it is unknown. */
    long read() {
        if (!disk.exists(file)) {
            return 0;
        }
        try (DiskFile open = disk.openReadOnly(file)) {
            byte[] stored = Channels.newInputStream(new FileStart(open)).readNBytes(BYTES);
            return stored.length < BYTES
                    ? 0
                    : ByteBuffer.wrap(RecordChecksum.strip(Bucket.LOCAL, NAME, stored))
                            .getLong();
        } catch (IOException e) {
            log.warn("ignoring {}, which is unreadable or damaged", file);
            return 0;
        }
    }

    /** A failure is only logged, because a member on a full disk must go on. */
    void write(long batches) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(batches).array();
        try {
            disk.delete(file);
            try (DiskFile open = disk.create(file)) {
                open.write(ByteBuffer.wrap(RecordChecksum.add(Bucket.LOCAL, NAME, number)), 0);
            }
        } catch (IOException e) {
            log.warn("cannot write {}: {}", file, e.getMessage());
        }
    }
}
