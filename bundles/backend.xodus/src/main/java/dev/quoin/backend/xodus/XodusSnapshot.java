package dev.quoin.backend.xodus;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StoreFiles;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreImpl;
import jetbrains.exodus.env.TransactionBase;
import jetbrains.exodus.log.Log;
import jetbrains.exodus.tree.ITree;
import org.jspecify.annotations.Nullable;

/** The state at one time. A read-only transaction gives the tries' roots, and keeps the cleaner from deleting their files. */
final class XodusSnapshot implements BackendSnapshot {

    private final EnvironmentImpl environment;
    private final Map<Bucket, Store> stores;
    private final TrieReader reader;
    private final TransactionBase transaction;
    private final Map<Bucket, TrieReader.Trie> tries = new ConcurrentHashMap<>();
    private final long end;
    private final BiFunction<Long, BooleanSupplier, StoreFiles> files;
    private final Consumer<XodusSnapshot> whenClosed;
    private volatile boolean closed;

    /**
     * @param files gives the files up to an address, which are complete while the supplier says true
     */
    XodusSnapshot(
            EnvironmentImpl environment,
            Map<Bucket, Store> stores,
            TrieReader reader,
            BiFunction<Long, BooleanSupplier, StoreFiles> files,
            Consumer<XodusSnapshot> whenClosed) {
        this.environment = environment;
        this.files = files;
        this.stores = stores;
        this.reader = reader;
        this.whenClosed = whenClosed;
        this.transaction = (TransactionBase) environment.beginReadonlyTransaction();
        this.end = transaction.getHighAddress();
    }

    /** The address in the log at which this state ends. */
    long end() {
        return end;
    }

    TrieReader.Trie trie(Bucket bucket) {
        checkOpen();
        TrieReader.Trie known = tries.get(bucket);
        return known == null ? findTrie(bucket) : known;
    }

    /** Two threads must not read through one transaction at once. */
    private synchronized TrieReader.Trie findTrie(Bucket bucket) {
        ITree tree = transaction.getTree((StoreImpl) Objects.requireNonNull(stores.get(bucket)));
        TrieReader.Trie trie = new TrieReader.Trie(tree.getRootAddress(), tree.getSize(), end);
        tries.put(bucket, trie);
        return trie;
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the snapshot is closed");
        }
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        try {
            return value(bucket, key);
        } catch (RuntimeException e) {
            throw failure(bucket, e);
        }
    }

    /** Acts like {@link #get}, with Xodus's unchecked exceptions. */
    byte @Nullable [] value(Bucket bucket, byte[] key) {
        return reader.read(trie(bucket), key, TrieNode::value);
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        try {
            TrieNode found = reader.read(trie(bucket), key, (node, log) -> node);
            return found == null ? -1 : found.valueBytes;
        } catch (RuntimeException e) {
            throw failure(bucket, e);
        }
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return new Walk(bucket, from, to, true);
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        return new Walk(bucket, new byte[0], null, false);
    }

    @Override
    public StoreFiles files() {
        return files.apply(end, () -> !closed);
    }

    @Override
    public void forgetCached() {
        reader.forgetCached();
        Log log = environment.getLog();
        for (long file : log.getAllFileAddresses()) {
            log.clearFileFromLogCache(file, 0);
        }
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        try {
            return trie(bucket).size();
        } catch (RuntimeException e) {
            throw failure(bucket, e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (!transaction.isFinished()) {
                transaction.abort();
            }
        }
        whenClosed.accept(this);
    }

    /** The files of a closed snapshot may be gone, which is not damage. */
    private BackendException failure(Bucket bucket, RuntimeException e) {
        String message = "cannot read bucket " + bucket.etcdName() + ": " + e;
        return closed ? new BackendException(message, e) : DamagedStoreException.classify(message, e);
    }

    private final class Walk implements Cursor, Lengths {
        private final Bucket bucket;
        private final TrieCursor cursor;
        private final byte @Nullable [] to;
        private final boolean readsValues;
        private byte[] key = {};
        private byte[] value = {};

        Walk(Bucket bucket, byte[] from, byte @Nullable [] to, boolean readsValues) throws BackendException {
            this.bucket = bucket;
            this.to = to;
            this.readsValues = readsValues;
            try {
                this.cursor = reader.cursor(trie(bucket), from);
            } catch (RuntimeException e) {
                throw failure(bucket, e);
            }
        }

        @Override
        public boolean next() throws BackendException {
            try {
                checkOpen();
                if (!cursor.next()) {
                    return false;
                }
                key = cursor.key();
                boolean inRange = to == null || Arrays.compareUnsigned(key, to) < 0;
                if (inRange && readsValues) {
                    value = cursor.value();
                }
                return inRange;
            } catch (RuntimeException e) {
                throw failure(bucket, e);
            }
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public int valueBytes() {
            return cursor.valueBytes();
        }

        @Override
        public void close() {
            // A cursor holds only heap.
        }
    }
}
