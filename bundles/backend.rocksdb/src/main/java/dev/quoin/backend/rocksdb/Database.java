package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.Bucket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * An open database with the native objects that live as long as it does, and the place of each bucket in it.
 *
 * <p>{@link Bucket#KEY} has the default column family to itself. Its keys ascend, so its files do not overlap and RocksDB need not rewrite
 * them. The other buckets share a second one, where a key follows its bucket's name and a zero byte.
 */
final class Database implements AutoCloseable {

    final RocksDB rocks;
    final ColumnFamilyHandle others;
    final ColumnFamilyHandle revisions;

    private final DBOptions options;
    private final ColumnFamilyOptions familyOptions;

    private Database(
            RocksDB rocks, List<ColumnFamilyHandle> families, DBOptions options, ColumnFamilyOptions familyOptions) {
        this.rocks = rocks;
        this.revisions = families.get(0);
        this.others = families.get(1);
        this.options = options;
        this.familyOptions = familyOptions;
    }

    static Database open(Path directory) throws IOException, RocksDBException {
        boolean create = !holdsRecords(directory);
        SharedMemory memory = SharedMemory.acquire();
        DBOptions options = RocksDbSettings.database(memory, create);
        ColumnFamilyOptions familyOptions = RocksDbSettings.columnFamily(memory);
        try {
            List<ColumnFamilyHandle> families = new ArrayList<>();
            List<ColumnFamilyDescriptor> names = List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
                    new ColumnFamilyDescriptor("others".getBytes(StandardCharsets.UTF_8), familyOptions));
            return new Database(
                    RocksDB.open(options, directory.toString(), names, families), families, options, familyOptions);
        } catch (RocksDBException | RuntimeException e) {
            release(options, familyOptions);
            throw e;
        }
    }

    /** RocksDB would replace a database that has lost its file {@code CURRENT} with an empty one. */
    private static boolean holdsRecords(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(Path::toFile)
                    .anyMatch(file -> file.getName().matches("\\d+\\.(sst|log)") && file.length() > 0);
        }
    }

    ColumnFamilyHandle family(Bucket bucket) {
        return bucket == Bucket.KEY ? revisions : others;
    }

    static byte[] storedKey(Bucket bucket, byte[] key) {
        if (bucket == Bucket.KEY) {
            return key;
        }
        byte[] name = bucket.nameBytes();
        return ByteBuffer.allocate(name.length + 1 + key.length)
                .put(name)
                .put((byte) 0)
                .put(key)
                .array();
    }

    /** Reverses {@link #storedKey}. */
    static byte[] key(Bucket bucket, byte[] stored) {
        return bucket == Bucket.KEY
                ? stored
                : Arrays.copyOfRange(stored, bucket.etcdName().length() + 1, stored.length);
    }

    /** Returns the stored key that follows all of a bucket's, or null if the bucket ends with its column family. */
    static byte @Nullable [] end(Bucket bucket) {
        if (bucket == Bucket.KEY) {
            return null;
        }
        byte[] end = storedKey(bucket, new byte[0]);
        end[end.length - 1]++;
        return end;
    }

    long tableBytes() throws RocksDBException {
        return rocks.getAggregatedLongProperty("rocksdb.live-sst-files-size");
    }

    /** This is also about the size of the log, which holds the same records. */
    long memtableBytes() throws RocksDBException {
        return rocks.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    }

    @Override
    public void close() throws RocksDBException {
        try {
            // It also closes the handles of the column families.
            rocks.closeE();
        } finally {
            release(options, familyOptions);
        }
    }

    private static void release(DBOptions options, ColumnFamilyOptions familyOptions) {
        options.close();
        familyOptions.close();
        SharedMemory.release();
    }
}
