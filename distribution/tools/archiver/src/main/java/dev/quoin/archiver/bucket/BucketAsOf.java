package dev.quoin.archiver.bucket;

import dev.quoin.archiver.bucket.ObjectApi.Version;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.RefusedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A read-only view of the versions that were current in a bucket at one time. Closing it leaves the bucket open. */
final class BucketAsOf implements ArchiveStore {

    /** A file takes about half of this, here and in the catalog. The rest is left for the replay. */
    private static final int HEAP_BYTES_PER_FILE = 1024;

    private final Bucket bucket;
    private final Instant time;
    private final long filesMax;
    private final NavigableMap<String, Version> files = new TreeMap<>();

    /** The newest version up to the time, of the key that is being listed. */
    private @Nullable Version newest;

    BucketAsOf(Bucket bucket, Instant time, long heapBytes) {
        this.bucket = bucket;
        this.time = time;
        this.filesMax = heapBytes / HEAP_BYTES_PER_FILE;
    }

    /** Takes the items of {@link ObjectApi#versions} in their order. Files that were deleted by the time take no memory. */
    void add(Version version) throws RefusedException {
        boolean older = newest != null
                && newest.key().equals(version.key())
                && !version.created().isAfter(newest.created());
        if (older || version.created().isAfter(time)) {
            return;
        }
        newest = version;
        if (version.ended() == null || version.ended().isAfter(time)) {
            files.put(version.key(), version);
        } else {
            files.remove(version.key());
        }
        if (files.size() > filesMax) {
            throw new RefusedException("the bucket had more than " + filesMax + " files at " + time
                    + "; give this process a larger heap, with 1 KiB for each file");
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        Version version = files.get(key);
        if (version == null) {
            throw new FileNotFoundException("the bucket has no version of " + key + " that was current at " + time);
        }
        return bucket.download(key, version.id()).content();
    }

    @Override
    public void list(String prefix, Consumer<String> each) {
        files.tailMap(prefix).keySet().stream()
                .takeWhile(key -> key.startsWith(prefix))
                .forEach(each);
    }

    @Override
    public boolean isBucket() {
        return true;
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String key) throws IOException {
        throw readOnly();
    }

    private static RefusedException readOnly() {
        return new RefusedException("an earlier state of a bucket can only be read");
    }
}
