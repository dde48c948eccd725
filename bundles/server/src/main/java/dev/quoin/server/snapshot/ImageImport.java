package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills an empty store from a bbolt file.
 *
 * <p>During the import the store holds a marker record, by which the next start recognises an interrupted import. The
 * consistent index cannot show that, because a complete empty store has none either.
 */
public final class ImageImport {

    private static final Logger LOG = LoggerFactory.getLogger(ImageImport.class);
    private static final byte[] NOTE = "importing".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NOTHING = {};
    private static final int PAIRS_PER_TXN = 1_000;
    private static final int BYTES_PER_TXN = 1 << 20;
    private static final int PAIRS_PER_LOG_LINE = 500_000;

    private ImageImport() {}

    /** Whether an import into this store was interrupted. */
    public static boolean unfinished(StateStore store) throws BackendException {
        return store.get(Bucket.LOCAL, NOTE) != null;
    }

    /** Scans all key-value records of the image once, in order, which copies them. */
    @FunctionalInterface
    interface Reader<T> {
        T read(BackendSnapshot records) throws IOException;
    }

    /** Copies all pairs and makes them durable. */
    public static void copy(BackendSnapshot image, StateStore store) throws IOException {
        begin(store);
        long pairs = 0;
        for (Bucket bucket : Bucket.values()) {
            if (bucket.inImages()) {
                pairs += copy(image, store, bucket);
            }
        }
        end(store, pairs);
    }

    /**
     * The same, for a reader that needs the records too: each is stored as the reader passes it, so the image is read once.
     * All other buckets are stored first. If this fails, the caller closes what the reader has created.
     */
    public static <T> T copy(BackendSnapshot image, StateStore store, Reader<T> reader) throws IOException {
        begin(store);
        long pairs = 0;
        for (Bucket bucket : Bucket.values()) {
            if (bucket.inImages() && bucket != Bucket.KEY) {
                pairs += copy(image, store, bucket);
            }
        }
        CopiedRecords records = new CopiedRecords(image, store);
        T made = reader.read(records);
        end(store, pairs + records.copied());
        return made;
    }

    private static void begin(StateStore store) throws IOException {
        StoreTxn begin = store.begin();
        begin.put(Bucket.LOCAL, NOTE, NOTHING);
        begin.end();
        store.commit(Durability.SYNCED);
    }

    private static void end(StateStore store, long pairs) throws BackendException {
        StoreTxn end = store.begin();
        end.delete(Bucket.LOCAL, NOTE);
        end.end();
        store.commit(Durability.SYNCED);
        LOG.atInfo().addKeyValue("pairs", pairs).log("imported database image");
    }

    private static long copy(BackendSnapshot image, StateStore store, Bucket bucket) throws BackendException {
        long pairs = 0;
        try (BackendSnapshot.Cursor cursor = image.scan(bucket, NOTHING, null)) {
            boolean more = cursor.next();
            while (more) {
                StoreTxn txn = store.begin();
                try {
                    long bytes = 0;
                    do {
                        byte[] key = cursor.key();
                        byte[] value = cursor.value();
                        if (bucket == Bucket.KEY) {
                            txn.append(bucket, key, value);
                        } else {
                            txn.put(bucket, key, value);
                        }
                        pairs++;
                        bytes += key.length + value.length;
                        more = cursor.next();
                    } while (more && !endsTxn(pairs, bytes));
                } finally {
                    txn.end();
                }
                report(bucket, pairs);
            }
        }
        return pairs;
    }

    /** A transaction is on the heap until it ends. {@code pairs} counts all that were copied, {@code bytes} this transaction's. */
    static boolean endsTxn(long pairs, long bytes) {
        return pairs % PAIRS_PER_TXN == 0 || bytes >= BYTES_PER_TXN;
    }

    static void report(Bucket bucket, long pairs) {
        if (pairs % PAIRS_PER_LOG_LINE == 0) {
            LOG.atInfo()
                    .addKeyValue("bucket", bucket.etcdName())
                    .addKeyValue("pairs", pairs)
                    .log("importing database image");
        }
    }
}
