package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.MoreExecutors;
import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.replay.Replica;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.replay.Verification;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An archiver that a test steps, with a {@link SimulatedCluster}, a clock that the test moves, and a {@link FaultyStore}. */
final class Simulation implements AutoCloseable, Clock, Destination, Steps {

    private static final long EPOCH = Instant.parse("2027-03-01T00:00:00Z").toEpochMilli();

    final SimulatedCluster cluster;
    final Client client;
    final DirectoryStore directory;
    final FaultyStore store;

    /** The archiver's log, and the warnings of restores. */
    final List<String> messages = new ArrayList<>();

    boolean temporaryFilesFail;
    long clockOffset;
    PrivateKeys keys = PrivateKeys.NONE;

    private final Path work;
    private final AtomicLong elapsed = new AtomicLong();
    private ArchiveStore files;
    private Archiver.Settings settings = Archiver.Settings.DEFAULTS;
    private @Nullable Archiver archiver;
    private Archiver.@Nullable Run run;

    Simulation(Path parent) throws IOException {
        this(parent, null, null);
    }

    /**
     * @param bucket the archiver's, in place of the directory
     * @param reading the same bucket, for the test
     */
    Simulation(Path parent, @Nullable ArchiveStore bucket, @Nullable ArchiveStore reading) throws IOException {
        work = Files.createTempDirectory(parent, "simulation");
        directory = new DirectoryStore(Files.createDirectory(work.resolve("archive")));
        store = new FaultyStore(bucket == null ? directory : bucket);
        files = reading == null ? directory : reading;
        cluster = new SimulatedCluster(work, this::trueTime);
        client = Client.builder().endpoints(cluster.endpoint()).build();
    }

    /** Kills the archiver, if one runs, and starts another. */
    void start(Archiver.Settings next) throws IOException {
        start(next, MoreExecutors.newDirectExecutorService());
    }

    /** @param storing runs the spool's requests */
    void start(Archiver.Settings next, ExecutorService storing) throws IOException {
        kill();
        settings = next;
        archiver = new Archiver(client, this, settings, messages::add);
        run = archiver.new Run(this, MoreExecutors.newDirectExecutorService(), storing);
    }

    void restart() throws IOException {
        start(settings);
    }

    /** Starts another archiver, and returns the one before, which takes no steps until {@link #assertFenced}. */
    Archiver.Run startBeside(Archiver.Settings next) throws IOException {
        Archiver.Run paused = Objects.requireNonNull(run);
        run = null;
        start(next);
        return paused;
    }

    void assertFenced(Archiver.Run replaced) throws IOException {
        try (replaced) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 3; i++) {
                            pass(Duration.ofSeconds(10));
                            replaced.step();
                        }
                    })
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("another archiver has taken over");
        }
    }

    /** Adds a key to {@link #keys}. */
    PublicKey rotateKey() throws IOException {
        keys = keys.withNewKey();
        return PublicKey.parse(keys.publicText());
    }

    void stop() throws IOException {
        Objects.requireNonNull(run).finish();
        kill();
    }

    void kill() throws IOException {
        if (run != null) {
            run.close();
            run = null;
        }
    }

    void pass(Duration time) {
        elapsed.addAndGet(time.toMillis());
    }

    void steps(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            pass(Duration.ofMillis(Math.max(500, Objects.requireNonNull(run).step())));
        }
    }

    boolean needsNewConnection() {
        return Objects.requireNonNull(archiver).needsNewConnection();
    }

    Archiver.State state() {
        return Objects.requireNonNull(archiver).state();
    }

    /** Steps until the cluster's state and its hash are stored. */
    void settle() throws Exception {
        steps(10);
        try {
            Await.until("the archiver has caught up", () -> {
                steps(5);
                if (!caughtUp()
                        && (store.isBucket()
                                || !settings.deletes()
                                || !state().problem().isEmpty())) {
                    // Skips the wait for the next manifest or retry.
                    pass(Duration.ofMinutes(1));
                    steps(10);
                }
                return caughtUp();
            });
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(String.join("\n", messages), e);
        }
    }

    private boolean caughtUp() throws IOException {
        Catalog catalog = catalog();
        Timeline.Hash hash = catalog.recorded().map(Timeline::hash).orElse(null);
        List<ArchiveFile> bases = catalog.files(ArchiveFile.Kind.BASE);
        Point newest = state().newest();
        return state().problem().isEmpty()
                && newest != null
                && newest.index() == cluster.index()
                && catalog.recorded().orElseThrow().index() == cluster.index()
                && hash != null
                && hash.revision() == cluster.revision()
                && hash.base() == bases.get(bases.size() - 1).last();
    }

    void putAndSettle(String key) throws Exception {
        cluster.put(key);
        settle();
    }

    /** Makes restores and checks read another store. */
    void readFrom(ArchiveStore other) {
        files = other;
    }

    Catalog catalog() throws IOException {
        return Catalog.read(files);
    }

    Map<String, String> restore(Target target) throws Exception {
        Map<String, String> held = new TreeMap<>();
        try (Scratch scratch = new Scratch(work);
                Replica replica = new Restorer(files, keys, scratch, this).restore(target);
                KeyRange range = replica.keyValues().openRange(Keys.of("\1"), Keys.of("~"), 0)) {
            KeyRange.Cursor cursor = range.cursor(RangeContent.KEYS_AND_VALUES);
            for (KeyValue pair = cursor.next(); pair != null; pair = cursor.next()) {
                held.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
            }
        }
        return held;
    }

    void assertVerifies() throws IOException {
        assertThat(verify(keys).problems()).isEmpty();
        if (!keys.ids().isEmpty()) {
            assertThat(verify(PrivateKeys.NONE).problems()).isEmpty();
        }
    }

    Verification.Result verify(PrivateKeys given) throws IOException {
        try (Scratch scratch = new Scratch(work)) {
            return Verification.run(files, given, 0, scratch, this);
        }
    }

    /** Lists the archiver's local files. */
    List<Path> temporaryFiles() throws IOException {
        try (Stream<Path> all = Files.list(work)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    long trueTime() {
        return EPOCH + elapsed.get();
    }

    @Override
    public long nanos() {
        return elapsed.get() * 1_000_000;
    }

    @Override
    public long wallMillis() {
        return trueTime() + clockOffset;
    }

    @Override
    public ArchiveStore open() {
        return store;
    }

    @Override
    public Path newFile() throws IOException {
        store.requireRoom();
        if (temporaryFilesFail) {
            throw new IOException("Read-only file system");
        }
        return Files.createTempFile(work, null, null);
    }

    @Override
    public LongConsumer begin(String name, long total) {
        return done -> {};
    }

    @Override
    public void warn(String message) {
        messages.add(message);
    }

    @Override
    public void close() throws IOException {
        kill();
        client.close();
        cluster.close();
    }
}
