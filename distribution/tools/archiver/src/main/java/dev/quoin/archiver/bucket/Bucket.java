package dev.quoin.archiver.bucket;

import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;

/** A bucket or container of an object store. */
public interface Bucket extends ArchiveStore {

    /** Bytes that one request carries, and that an upload holds in memory. */
    int PART_BYTES = 8 << 20;

    @Override
    default boolean isBucket() {
        return true;
    }

    @Override
    default InputStream get(String key) throws IOException {
        return getVersioned(key).content();
    }

    @Override
    Versioned getVersioned(String key) throws IOException;

    @Override
    String replace(String key, byte[] content, String version) throws IOException;
}
