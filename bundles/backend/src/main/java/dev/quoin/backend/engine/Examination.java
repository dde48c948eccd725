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
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import dev.quoin.os.SystemErrors;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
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
 *
 * <p>A member skips the examination for its existing store, with a warning, if the disk has less than 32 MiB free or no
 * room for a scratch store.
 */
public final class Examination {

    /** The free space that an examination may need. Its records take about 3 MiB. */
    public static final long DISK_BYTES = 32L << 20;

    /** The beginning of the name of an examination's directory. */
    public static final String SCRATCH = "examination";

    private static final Logger log = LoggerFactory.getLogger(Examination.class);

    /** An engine that damages its files when it opens them may answer correctly until the next time. */
    private static final int REOPENINGS = 2;

    private static final int CAUSES_MAX = 16;
    private static final int ROUNDS = 4;
    private static final int SMALL_BATCH_REVISIONS = 200;

    /** These two are the defaults of {@code backend-batch-limit} and {@code max-request-bytes}. */
    private static final int LARGE_BATCH_REVISIONS = 10_000;

    private static final int LARGE_VALUE_BYTES = 3 << 19;

    /** The member's own keys, such as those of a large value's pieces, need this length. */
    private static final int KEY_BYTES_MIN = 64;

    private static final int LONG_KEY_BYTES = 2048;

    /** Keys that a signed or textual comparison would sort differently, and some that are prefixes of others. */
    private static final List<String> KEYS =
            List.of("0001", "01", "41", "61", "6100", "6162", "61ff", "7f", "80", "c3", "c3a9");

    private final GuardedFactory factory;
    private final Disk disk;
    private final Path scratch;
    private final List<String> keys;
    private final ModelStore model = new ModelStore();
    private final Random random = new Random(1);
    private long revision;
    private String stage = "in a new store";

    private Examination(GuardedFactory factory, Disk disk, Path scratch) {
        this.factory = factory;
        this.disk = disk;
        this.scratch = scratch;
        String longest = "fe".repeat(Math.max(0, Math.min(factory.keyBytesMax(), LONG_KEY_BYTES)));
        this.keys = Stream.concat(KEYS.stream(), Stream.of(longest)).toList();
    }

    /**
     * Examines an engine in a new directory below {@code parent}, and deletes that. Its name is never used twice, because an engine may
     * keep its records elsewhere under that name.
     */
    public static void run(GuardedFactory factory, Disk disk, Path parent) throws BackendException {
        log.info("examining the storage engine {}", factory.name());
        long begun = System.nanoTime();
        Path scratch = parent.resolve(SCRATCH + "." + HexFormat.of().toHexDigits(new Random().nextLong()));
        Examination examination = new Examination(factory, disk, scratch);
        Closeable removal = () -> disk.delete(scratch);
        try (removal) {
            examination.examine();
        } catch (EngineMissingException | NoSpaceException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw examination.refusal(e);
        }
        log.info(
                "the storage engine {} passed its examination in {} ms",
                factory.name(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
    }

    /** Blames the machine or the engine. It never returns a DamagedStoreException, for which the member would replace its real store. */
    private BackendException refusal(Exception failure) {
        String engine = "the storage engine " + factory.name();
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        if (causes.stream().anyMatch(SystemErrors::isDiskFull)) {
            return new NoSpaceException("the disk is too full to examine " + engine + "; free some space", failure);
        }
        String text = FailureText.of(failure);
        String root = FailureText.of(causes.get(causes.size() - 1));
        String reason = text.contains(root) ? text : text + ": " + root;
        return causes.stream().anyMatch(Examination::isOfMachine)
                ? new BackendException(
                        "cannot examine " + engine + " on this machine: " + reason
                                + "; remove that cause, and try again",
                        failure)
                : new EngineFaultException(
                        engine + " failed its examination " + stage + ": " + reason
                                + "; use another version or another engine",
                        failure);
    }

    /** The JDK reports the operating system's errors with these classes. Their subclasses, such as a missing file, may be an engine's mistakes. */
    private static boolean isOfMachine(Throwable cause) {
        return cause.getClass() == IOException.class
                || cause.getClass() == FileSystemException.class
                || cause instanceof AccessDeniedException
                || cause instanceof SyncFailedException
                || (cause instanceof FileNotFoundException
                        && !String.valueOf(cause.getMessage()).contains("No such file"))
                || cause instanceof UnsatisfiedLinkError
                || cause instanceof OutOfMemoryError;
    }

    private void examine() throws IOException {
        if (factory.keyBytesMax() < KEY_BYTES_MIN) {
            throw new BackendException("keyBytesMax returns less than " + KEY_BYTES_MIN);
        }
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
                if (i == REOPENINGS - 1) {
                    engine.apply(deletionOfAll(), Durability.BUFFERED);
                }
            }
        }
    }

    /** Records that an engine keeps elsewhere would outlast the directory. */
    private WriteBatch deletionOfAll() {
        ModelBatch batch = new ModelBatch(model);
        for (Bucket bucket : Bucket.values()) {
            List.copyOf(model.records(bucket).keySet()).forEach(key -> batch.delete(bucket, key));
        }
        return batch;
    }

    private Backend open(String name) throws IOException {
        disk.createDirectories(directory(name));
        return factory.open(directory(name), disk);
    }

    private Path directory(String name) {
        return scratch.resolve(name + "." + scratch.getFileName());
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
            for (String hex : keys) {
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
            Path copy = Files.createDirectories(directory("copy"));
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
