package dev.quoin.backend.xodus;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.os.FailureText;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.OutOfDiskSpaceException;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.EnvironmentStatistics;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;
import jetbrains.exodus.io.Block;
import jetbrains.exodus.io.DataReader;
import jetbrains.exodus.log.LogConfig;
import jetbrains.exodus.management.StatisticsItem;
import org.jspecify.annotations.Nullable;

/** One environment with one store for each bucket. */
final class XodusBackend implements Backend {

    /** Left in each file for keys and for Xodus's own records. */
    private static final int BESIDE_VALUE_BYTES = 1 << 20;

    /** Each commit rewrites the path to its last key. */
    private static final int BATCH_BYTES_MIN = 256 << 10;

    private final Path directory;
    private final StoreProperties properties;
    private final LogFileWriter writer;
    private final EnvironmentImpl environment;
    private final Map<Bucket, Store> stores;
    private final Set<XodusSnapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final Cleaner cleaner;
    private final TrieReader tries;
    private final RecountCanceler recount;
    private boolean failed;
    private volatile boolean closed;

    private XodusBackend(
            Path directory,
            StoreProperties properties,
            LogFileReader reader,
            LogFileWriter writer,
            EnvironmentImpl environment,
            Map<Bucket, Store> stores) {
        this.directory = directory;
        this.properties = properties;
        this.writer = writer;
        this.environment = environment;
        this.stores = stores;
        this.tries = new TrieReader(reader, properties.logFileSizeKiB() * 1024L);
        this.recount = new RecountCanceler(environment, reader);
        this.cleaner = new Cleaner(
                environment,
                stores,
                tries,
                () -> newSnapshot(unused -> {}),
                () -> snapshots.stream().mapToLong(XodusSnapshot::end).min().orElse(Long.MAX_VALUE),
                writer::writeFailed);
        cleaner.start();
    }

    static XodusBackend open(Path directory, Function<LogFileReader, LogFileWriter> writing) throws BackendException {
        return open(directory, LogFileReader::new, writing);
    }

    static XodusBackend open(
            Path directory, Function<File, LogFileReader> reading, Function<LogFileReader, LogFileWriter> writing)
            throws BackendException {
        StoreProperties properties = StoreProperties.read(directory);
        readNewestFile(directory);
        LogFileReader reader = reading.apply(directory.toFile());
        LogFileWriter writer = writing.apply(reader);
        EnvironmentImpl environment = null;
        boolean opened = false;
        try {
            environment = environment(
                    new LogConfig().setLocation(directory.toString()).setReaderWriter(reader, writer),
                    XodusSettings.forFileSize(properties.logFileSizeKiB(), !properties.clean()));
            writer.gatherBeyond(environment.getLog()::getWrittenHighAddress);
            // After the lock was taken: from here on only a proper close leaves a clean store.
            properties.withClean(false).write(directory);
            Map<Bucket, Store> stores = stores(environment);
            for (Block block : reader.getBlocks()) {
                reader.open(block.getAddress());
            }
            XodusBackend backend = new XodusBackend(directory, properties, reader, writer, environment, stores);
            opened = true;
            return backend;
        } catch (RuntimeException e) {
            throw writer.lockRefused() ? new StoreInUseException(directory) : failure("cannot open " + directory, e);
        } finally {
            if (!opened) {
                abandon(environment, writer, reader);
            }
        }
    }

    /** Xodus takes an I/O error in its newest file for a torn write, and truncates the file there. */
    private static void readNewestFile(Path directory) throws BackendException {
        try (Stream<Path> files = Files.list(directory)) {
            Optional<Path> newest =
                    files.filter(file -> file.toString().endsWith(".xd")).max(Comparator.naturalOrder());
            if (newest.isPresent()) {
                try (InputStream content = new FileInputStream(newest.get().toFile())) {
                    content.transferTo(OutputStream.nullOutputStream());
                }
            }
        } catch (IOException e) {
            throw new BackendException("cannot read " + directory + ": " + FailureText.of(e, directory), e);
        }
    }

    /** Xodus looks for providers with the thread's class loader, which may know those of another version. */
    private static EnvironmentImpl environment(LogConfig log, EnvironmentConfig settings) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Environments.class.getClassLoader());
        try {
            return (EnvironmentImpl) Environments.newInstance(log, settings);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static Map<Bucket, Store> stores(EnvironmentImpl environment) {
        return environment.computeInTransaction(transaction -> {
            Map<Bucket, Store> stores = new EnumMap<>(Bucket.class);
            for (Bucket bucket : Bucket.values()) {
                stores.put(
                        bucket,
                        environment.openStore(
                                bucket.etcdName(), StoreConfig.WITHOUT_DUPLICATES_WITH_PREFIXING, transaction));
            }
            return stores;
        });
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        check();
        try {
            cleaner.runBatch(() -> commit(batch));
            if (durability == Durability.SYNCED) {
                environment.flushAndSync();
            }
        } catch (RuntimeException e) {
            failed = true;
            throw failure("cannot write to " + directory, e);
        }
    }

    private void commit(WriteBatch batch) throws BackendException {
        writer.checkWrites();
        // Exclusive, so that it never has to be made again because the cleaner committed in between.
        Transaction transaction = environment.beginExclusiveTransaction();
        boolean committed = false;
        try {
            batch.replay(new Writes(transaction));
            committed = transaction.commit();
            if (!committed) {
                throw new BackendException(directory + ": an exclusive transaction failed with a conflict");
            }
        } finally {
            if (!committed) {
                failed = true;
                transaction.abort();
            }
        }
    }

    @Override
    public void sync() throws BackendException {
        check();
        try {
            environment.flushAndSync();
        } catch (RuntimeException e) {
            failed = true;
            throw failure("cannot sync " + directory, e);
        }
    }

    private void check() throws BackendException {
        if (failed || closed) {
            throw new BackendException(directory + (closed ? " is closed" : " has failed"));
        }
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        if (closed) {
            throw new BackendException(directory + " is closed");
        }
        try {
            XodusSnapshot snapshot = newSnapshot(this::released);
            snapshots.add(snapshot);
            return snapshot;
        } catch (RuntimeException e) {
            throw failure("cannot read " + directory, e);
        }
    }

    private XodusSnapshot newSnapshot(Consumer<XodusSnapshot> whenClosed) {
        return new XodusSnapshot(
                environment,
                stores,
                tries,
                (end, pinned) -> new XodusFiles(directory, properties, end, pinned),
                whenClosed);
    }

    /** A snapshot may have paused the cleaner. */
    private void released(XodusSnapshot snapshot) {
        snapshots.remove(snapshot);
        if (!closed) {
            cleaner.resume();
        }
    }

    /** A pair is one record, a record lies in one file; what surrounds it takes far less than the rest. */
    @Override
    public int valueBytesMax() {
        return properties.logFileSizeKiB() * 1024 - BESIDE_VALUE_BYTES;
    }

    @Override
    public int batchBytesMin() {
        return BATCH_BYTES_MIN;
    }

    @Override
    public long sizeOnDisk() {
        return closed ? 0 : environment.getLog().getDiskUsage();
    }

    @Override
    public long sizeInUse() {
        if (closed) {
            return 0;
        }
        StatisticsItem livePercent =
                environment.getStatistics().getStatisticsItem(EnvironmentStatistics.Type.UTILIZATION_PERCENT);
        // Brings it up to date, which Xodus does once a second.
        livePercent.run();
        return sizeOnDisk() * livePercent.getTotal() / 100;
    }

    @Override
    public void reclaim() {
        if (!closed && !writer.writeFailed()) {
            cleaner.wake();
        }
    }

    @Override
    public void close() throws BackendException {
        if (closed) {
            return;
        }
        // Xodus closes no environment that is being read.
        for (XodusSnapshot open : snapshots) {
            open.close();
        }
        closed = true;
        cleaner.stop();
        try {
            if (writer.writeFailed()) {
                failed = true;
                // Otherwise Xodus saves the cleaner's statistics, in a transaction that may never get its turn.
                environment.getEnvironmentConfig().setGcEnabled(false);
            }
            recount.cancel();
            environment.close();
        } catch (RuntimeException e) {
            // Open files would keep their space on the disk after they are deleted.
            abandon(environment, writer, environment.getLog().getConfig().getReader());
            if (!failed) {
                throw failure("cannot close " + directory, e);
            }
            return;
        }
        if (!failed && !recount.canceled()) {
            properties.withClean(true).write(directory);
        }
    }

    /** Lets go of what can be let go of after a failure. */
    private static void abandon(@Nullable EnvironmentImpl environment, LogFileWriter writer, DataReader reader) {
        if (environment != null) {
            environment.suspendGC();
        }
        writer.close();
        writer.release();
        reader.close();
    }

    static BackendException failure(String what, RuntimeException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfDiskSpaceException) {
                return new NoSpaceException(what + ": no space left on the disk", e);
            }
        }
        if (e instanceof ExodusException && e.getMessage() == null) {
            return new BackendException(what + ": " + e.getClass().getSimpleName(), e);
        }
        return new BackendException(what + ": " + e.getMessage(), e);
    }

    /** A batch's operations within a transaction. */
    private final class Writes implements WriteBatch.Visitor {

        private final Transaction transaction;

        Writes(Transaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            store(bucket).put(transaction, new ArrayByteIterable(key), new ArrayByteIterable(value));
        }

        @Override
        public void append(Bucket bucket, byte[] key, byte[] value) {
            store(bucket).putRight(transaction, new ArrayByteIterable(key), new ArrayByteIterable(value));
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            store(bucket).delete(transaction, new ArrayByteIterable(key));
        }

        private Store store(Bucket bucket) {
            return Objects.requireNonNull(stores.get(bucket));
        }
    }
}
