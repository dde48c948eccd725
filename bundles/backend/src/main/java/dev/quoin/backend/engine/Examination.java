package dev.quoin.backend.engine;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.gocompat.errors.SafeCaller;
import dev.quoin.gocompat.os.FailureText;
import dev.quoin.gocompat.os.SystemErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs every operation of the contract on a scratch store, and compares the answers with a model. The operations are always the same,
 * so that all members and all starts come to the same verdict. They are only of the forms that a member makes.
 */
public final class Examination {

    /** The free space that an examination may need. Its records take about 3 MiB. */
    public static final long DISK_BYTES = 32L << 20;

    private static final Logger log = LoggerFactory.getLogger(Examination.class);

    /** An engine that damages its files when it opens them may answer correctly until the next time. */
    private static final int REOPENINGS = 2;

    private static final int CAUSES_MAX = 16;
    private static final int ROUNDS = 4;
    private static final int SMALL_BATCH_REVISIONS = 200;

    /** These two are the defaults of {@code backend-batch-limit} and {@code max-request-bytes}. */
    private static final int LARGE_BATCH_REVISIONS = 10_000;

    private static final int LARGE_VALUE_BYTES = 3 << 19;

    /** Keys that a signed or textual comparison would sort differently, and some that are prefixes of others. */
    private static final List<String> KEYS =
            List.of("0001", "01", "41", "61", "6100", "6162", "61ff", "7f", "80", "c3", "c3a9", "fe".repeat(200));

    private final GuardedFactory factory;
    private final Disk disk;
    private final Path scratch;
    private final ModelStore model = new ModelStore();
    private final Random random = new Random(1);
    private long revision;
    private String stage = "in a new store";

    private Examination(GuardedFactory factory, Disk disk, Path scratch) {
        this.factory = factory;
        this.disk = disk;
        this.scratch = scratch;
    }

    /** Examines an engine in a directory that is deleted before and afterwards. */
    public static void run(GuardedFactory factory, Disk disk, Path scratch) throws BackendException {
        log.info("examining the storage engine {}", factory.name());
        long begun = System.nanoTime();
        Examination examination = new Examination(factory, disk, scratch);
        Closeable removal = () -> disk.delete(scratch);
        try (removal) {
            disk.delete(scratch);
            examination.examine();
        } catch (EngineMissingException | NoSpaceException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .limit(CAUSES_MAX)
                    .anyMatch(SystemErrors::isDiskFull)) {
                throw new NoSpaceException(
                        "the disk is too full to examine the storage engine " + factory.name() + "; free some space",
                        e);
            } else if (e instanceof FileSystemException refused) {
                throw new BackendException("cannot use " + scratch + ": " + FailureText.of(refused, scratch), e);
            }
            // Never a DamagedStoreException, for which the member would replace its real store.
            throw new EngineFaultException(
                    "the storage engine " + factory.name() + " failed its examination " + examination.stage + ": "
                            + FailureText.of(e) + "; use another version or another engine",
                    e);
        }
        log.info(
                "the storage engine {} passed its examination in {} ms",
                factory.name(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
    }

    private void examine() throws IOException {
        try (Backend engine = open("store")) {
            compare(engine);
            for (int i = 0; i < ROUNDS; i++) {
                round(engine, SMALL_BATCH_REVISIONS, i % 2 == 0 ? Durability.BUFFERED : Durability.SYNCED);
            }
            round(engine, LARGE_BATCH_REVISIONS, Durability.BUFFERED);
            round(engine, SMALL_BATCH_REVISIONS, Durability.BUFFERED);
            ModelBatch large = new ModelBatch(model);
            large.put(Bucket.KEY, nextRevision(), value(engine.valueBytesMax(), LARGE_VALUE_BYTES));
            engine.apply(large, Durability.BUFFERED);
            engine.sync();
            compare(engine);
            compareFiles(engine);
        }
        for (int i = 0; factory.durable() && i < REOPENINGS; i++) {
            stage = "after it was reopened";
            try (Backend engine = open("store")) {
                compare(engine);
                round(engine, SMALL_BATCH_REVISIONS, Durability.SYNCED);
            }
        }
    }

    private Backend open(String name) throws IOException {
        disk.createDirectories(scratch.resolve(name));
        return factory.open(scratch.resolve(name));
    }

    /** Applies a batch while two other threads read the state before it, which must not change. */
    private void round(Backend engine, int revisions, Durability durability) throws BackendException {
        ModelStore before = model.copy();
        stage = "in a batch";
        try (BackendSnapshot earlier = engine.snapshot()) {
            CompletableFuture<Optional<Throwable>> read = compareInBackground(before, earlier)
                    .thenCombine(compareInBackground(before, earlier), (first, second) -> first.or(() -> second));
            try {
                engine.apply(nextBatch(engine.valueBytesMax(), revisions), durability);
                engine.reclaim();
            } finally {
                read.join();
            }
            stage = "in a snapshot from before a batch";
            Throwable failure = read.join().orElse(null);
            if (failure != null) {
                throw new BackendException(FailureText.of(failure), failure);
            }
            before.compare(earlier);
        }
        stage = "after a batch";
        compare(engine);
    }

    private static CompletableFuture<Optional<Throwable>> compareInBackground(
            ModelStore expected, BackendSnapshot state) {
        CompletableFuture<Optional<Throwable>> failure = new CompletableFuture<>();
        Thread reader = new Thread(
                () -> {
                    SafeCaller.run(() -> expected.compare(state), e -> failure.complete(Optional.of(e)));
                    failure.complete(Optional.empty());
                },
                "backend-examiner");
        reader.setDaemon(true);
        reader.start();
        return failure;
    }

    /** Deletes most revisions, as a compaction does, appends new ones, and changes the other buckets. */
    private WriteBatch nextBatch(int valueBytesMax, int revisions) {
        ModelBatch batch = new ModelBatch(model);
        for (byte[] key : List.copyOf(model.records(Bucket.KEY).keySet())) {
            if (random.nextInt(10) > 0) {
                batch.delete(Bucket.KEY, key);
            }
        }
        for (int i = 0; i < revisions; i++) {
            batch.append(Bucket.KEY, nextRevision(), value(valueBytesMax, random.nextInt(i % 100 == 0 ? 10_000 : 50)));
        }
        for (Bucket bucket : EnumSet.complementOf(EnumSet.of(Bucket.KEY))) {
            for (String hex : KEYS) {
                byte[] key = HexFormat.of().parseHex(hex);
                int choice = random.nextInt(4);
                if (choice == 0) {
                    batch.delete(bucket, key);
                } else if (choice > 1) {
                    batch.put(bucket, key, value(valueBytesMax, random.nextInt(50)));
                }
            }
        }
        return batch;
    }

    /** Returns a key in etcd's format; that of a tombstone has one byte more. */
    private byte[] nextRevision() {
        byte[] key = ByteBuffer.allocate(18)
                .putLong(++revision)
                .put((byte) '_')
                .putLong(0)
                .put((byte) 't')
                .array();
        return revision % 7 == 0 ? key : Arrays.copyOf(key, key.length - 1);
    }

    private byte[] value(int valueBytesMax, int bytes) {
        byte[] value = new byte[Math.min(valueBytesMax, bytes + RecordChecksum.BYTES)];
        random.nextBytes(value);
        return value;
    }

    private void compare(Backend engine) throws BackendException {
        // These are estimates, which only have to return.
        engine.sizeOnDisk();
        engine.batchBytesMin();
        try (BackendSnapshot state = engine.snapshot()) {
            state.forgetCached();
            model.compare(state);
        }
    }

    /** Opens a copy of the store's files, as a follower does with those of its leader. */
    private void compareFiles(Backend engine) throws IOException {
        stage = "in a copy of its files";
        try (BackendSnapshot state = engine.snapshot()) {
            StoreFiles files = factory.fileFormat() == null ? null : state.files();
            if (files == null) {
                return;
            }
            Path copy = Files.createDirectories(scratch.resolve("copy"));
            files.forEach((name, size, content) -> {
                try (FileChannel file =
                        FileChannel.open(copy.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                    file.transferFrom(content, 0, size);
                }
            });
        }
        try (Backend copy = open("copy")) {
            compare(copy);
        }
    }
}
