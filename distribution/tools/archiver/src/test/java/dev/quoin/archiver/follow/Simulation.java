package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.MoreExecutors;
import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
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
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** An archiver that a test steps, with a {@link SimulatedCluster}, a clock that the test moves, and a disk that can be full. */
final class Simulation implements AutoCloseable, Clock, Destination, Steps {

    private static final long EPOCH = Instant.parse("2027-03-01T00:00:00Z").toEpochMilli();

    final SimulatedCluster cluster;
    final Client client;
    final DirectoryStore directory;

    /** The archiver's log, and the warnings of restores. */
    final List<String> messages = new ArrayList<>();

    boolean full;
    long clockOffset;
    int writes;

    private final Path work;
    private final AtomicLong elapsed = new AtomicLong();
    private @Nullable Archiver archiver;
    private Archiver.@Nullable Run run;

    Simulation(Path parent) throws IOException {
        work = Files.createTempDirectory(parent, "simulation");
        directory = new DirectoryStore(Files.createDirectory(work.resolve("archive")));
        cluster = new SimulatedCluster(work, this::trueTime);
        client = Client.builder().endpoints(cluster.endpoint()).build();
    }

    /** Kills the archiver, if one runs, and starts another. */
    void start(Archiver.Settings settings) throws IOException {
        kill();
        archiver = new Archiver(client, this, settings, messages::add);
        run = archiver.new Run(this, MoreExecutors.newDirectExecutorService());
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

    Archiver.State state() {
        return Objects.requireNonNull(archiver).state();
    }

    /** Steps until the cluster's state and its hash are stored. */
    void settle() throws Exception {
        steps(10);
        try {
            Await.until("the archiver has caught up", () -> {
                steps(5);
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
                && hash != null
                && hash.revision() == cluster.revision()
                && hash.base() == bases.get(bases.size() - 1).last();
    }

    void putAndSettle(String key) throws Exception {
        cluster.put(key);
        settle();
    }

    Catalog catalog() throws IOException {
        return Catalog.read(directory);
    }

    Map<String, String> restore(Target target) throws Exception {
        Map<String, String> keys = new TreeMap<>();
        try (Scratch scratch = new Scratch(work);
                Replica replica = new Restorer(directory, scratch, this).restore(target);
                KeyRange range = replica.keyValues().openRange(Keys.of("\1"), Keys.of("~"), 0)) {
            KeyRange.Cursor cursor = range.cursor(RangeContent.KEYS_AND_VALUES);
            for (KeyValue pair = cursor.next(); pair != null; pair = cursor.next()) {
                keys.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
            }
        }
        return keys;
    }

    void assertVerifies() throws IOException {
        try (Scratch scratch = new Scratch(work)) {
            assertThat(Verification.run(directory, 0, scratch, this).problems()).isEmpty();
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
        return new ArchiveStore() {
            @Override
            public void put(String name, InputStream content, long size) throws IOException {
                requireRoom();
                writes++;
                directory.put(name, content, size);
            }

            @Override
            public InputStream get(String name) throws IOException {
                return directory.get(name);
            }

            @Override
            public List<String> list() throws IOException {
                return directory.list();
            }

            @Override
            public void delete(String name) throws IOException {
                directory.delete(name);
            }
        };
    }

    @Override
    public Path newFile() throws IOException {
        requireRoom();
        return directory.newFile();
    }

    private void requireRoom() throws IOException {
        if (full) {
            throw new IOException("No space left on device");
        }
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
