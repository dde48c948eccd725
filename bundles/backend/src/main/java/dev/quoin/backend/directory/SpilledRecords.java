package dev.quoin.backend.directory;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.backend.checksum.RecordChecksum;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a transaction atomic whose records reach the engine in several batches. The first batch stores a marker with the first
 * key that it appends, and the last batch deletes the marker. A store that is opened with a marker loses all records of
 * {@link Bucket#KEY} from that key on.
 *
 * <p>The marker has the name of the record that marks an unfinished import, whose value is empty. Earlier releases therefore
 * rebuild such a store instead of serving a part of a transaction.
 */
public final class SpilledRecords {

    private static final Logger log = LoggerFactory.getLogger(SpilledRecords.class);
    private static final int BATCH_RECORDS = 10_000;

    private SpilledRecords() {}

    /** Returns the marker's key in {@link Bucket#LOCAL}. */
    public static byte[] marker() {
        return "importing".getBytes(StandardCharsets.UTF_8);
    }

    /** Removes the records of an unfinished transaction, and then its marker. */
    static void rollBack(Backend engine) throws BackendException {
        byte[] first = firstKey(engine);
        if (first.length == 0) {
            return;
        }
        log.info("rolling back a large transaction that was not stored completely; the log will repeat it");
        for (List<byte[]> keys = keysFrom(engine, first); !keys.isEmpty(); keys = keysFrom(engine, first)) {
            engine.apply(new Deletions(Bucket.KEY, keys), Durability.BUFFERED);
        }
        engine.apply(new Deletions(Bucket.LOCAL, List.of(marker())), Durability.SYNCED);
    }

    private static byte[] firstKey(Backend engine) throws BackendException {
        try (BackendSnapshot state = engine.snapshot()) {
            byte[] stored = state.get(Bucket.LOCAL, marker());
            return stored == null ? new byte[0] : RecordChecksum.strip(Bucket.LOCAL, marker(), stored);
        }
    }

    private static List<byte[]> keysFrom(Backend engine, byte[] first) throws BackendException {
        List<byte[]> keys = new ArrayList<>();
        try (BackendSnapshot state = engine.snapshot();
                BackendSnapshot.Cursor records = state.scan(Bucket.KEY, first, null)) {
            while (keys.size() < BATCH_RECORDS && records.next()) {
                RecordChecksum.check(Bucket.KEY, records.key(), records.value());
                keys.add(records.key());
            }
        }
        return keys;
    }

    private record Deletions(Bucket bucket, List<byte[]> keys) implements WriteBatch {
        @Override
        public int size() {
            return keys.size();
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            for (byte[] key : keys) {
                visitor.delete(bucket, key);
            }
        }
    }
}
