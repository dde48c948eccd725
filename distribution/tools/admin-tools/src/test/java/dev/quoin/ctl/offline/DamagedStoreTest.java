package dev.quoin.ctl.offline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.backend.mvstore.MvStoreFactory;
import dev.quoin.backend.xodus.XodusFactory;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage is distinguished from errors of the operating system, and a damaged store stays until another one is active. */
@Timeout(120)
class DamagedStoreTest {

    private static final byte[] KEY = {1};
    private static final int OPERATIONS_MAX = 100;
    private static final int SEEDS = 30;

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore"})
    void malformedContentIsDamage(String engine) throws Exception {
        Path file = write(engine, root);
        byte[] noise = new byte[(int) Files.size(file)];
        new Random(0).nextBytes(noise);
        Files.write(file, noise);
        assertThatThrownBy(() -> active(engine, new LocalDisk()).open(root)).isInstanceOf(DamagedStoreException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore"})
    void everyFailureAfterTruncationOrOverwritingIsDamage(String engine) throws Exception {
        int failures = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Path snap = root.resolve("snap-" + seed);
            Path file = write(engine, snap);
            Random random = new Random(seed);
            byte[] bytes = Files.readAllBytes(file);
            int at = random.nextInt(bytes.length);
            for (int i = at; i < Math.min(bytes.length, at + 200); i++) {
                bytes[i] = (byte) random.nextInt();
            }
            // H2 reads its own two maps with its own data type, which allocates whatever length a string states.
            boolean truncated = seed % 3 == 0 || engine.equals("mvstore");
            Files.write(file, truncated ? Arrays.copyOf(bytes, at) : bytes);
            try (StateStore store = active(engine, new LocalDisk()).open(snap);
                    BackendSnapshot pinned = store.pin()) {
                ReceivedDatabases.check(pinned, 0);
            } catch (IOException e) {
                failures++;
                assertThat(e)
                        .as("seed %d", seed)
                        .isInstanceOfAny(DamagedStoreException.class, CorruptRecordException.class);
            }
        }
        assertThat(failures).isPositive();
    }

    /** File modes do not restrict root, but no user can read a directory as a file. */
    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore"})
    void aFileThatCannotBeReadIsNoDamage(String engine) throws Exception {
        Path file = write(engine, root);
        Path aside = Files.move(file, root.resolve("aside"));
        Files.createDirectory(file);
        assertThatThrownBy(() -> active(engine, new LocalDisk()).open(root))
                .isExactlyInstanceOf(BackendException.class)
                .hasMessageContaining("Is a directory");
        Files.delete(file);
        Files.move(aside, file);
        assertThat(read(engine, root)).isEqualTo("old");
    }

    @Test
    void aStoreWhoseMarkerIsLostIsKept() throws Exception {
        Path file = write("xodus", root);
        Files.delete(root.resolve("backend/active"));
        ActiveBackend active = active("xodus", new LocalDisk());
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(DamagedStoreException.class);
        assertThat(active.exists(root)).isTrue();
        active.openNext(root).close();
        assertThat(file).exists();
        replace(active, root);
        assertThat(file).doesNotExist();
        assertThat(read("xodus", root)).isEqualTo("new");
    }

    @Test
    void aReplacementThatFailsAtAnyStepLeavesTheOldStoreOrTheNewOne() throws Exception {
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            Path snap = root.resolve("snap-" + operation);
            Path file = write("mvstore", snap);
            FaultyDisk disk = FaultyDisk.failingFrom(new LocalDisk(), operation);
            try {
                replace(active("mvstore", disk), snap);
            } catch (BackendException e) {
                assertThat(e).hasMessageContaining("injected fault");
            }
            if (!disk.failed()) {
                assertThat(file).doesNotExist();
                assertThat(read("mvstore", snap)).isEqualTo("new");
                return;
            }
            assertThat(read("mvstore", snap)).isIn("old", "new");
        }
        throw new AssertionError("never replaced");
    }

    private static ActiveBackend active(String engine, Disk disk) {
        return OfflineBackend.of(disk, List.of(engine.equals("xodus") ? new XodusFactory() : new MvStoreFactory()));
    }

    private static void replace(ActiveBackend active, Path snap) throws BackendException {
        try (StateStore next = active.openNext(snap)) {
            put(next, "new");
            active.activate(next);
        }
    }

    /** Returns the engine's data file. */
    private static Path write(String engine, Path snap) throws IOException {
        try (StateStore store = active(engine, new LocalDisk()).open(snap)) {
            put(store, "old");
            StoreTxn txn = store.begin();
            for (int i = 0; i < 2_000; i++) {
                txn.put(Bucket.LEASE, Integer.toString(i).getBytes(UTF_8), new byte[16]);
            }
            txn.end();
        }
        try (Stream<Path> files = Files.list(snap.resolve("backend/" + engine + "-1"))) {
            return files.max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private static void put(StateStore store, String value) throws BackendException {
        StoreTxn txn = store.begin();
        txn.put(Bucket.META, KEY, value.getBytes(UTF_8));
        txn.end();
    }

    private static String read(String engine, Path snap) throws BackendException {
        try (StateStore store = active(engine, new LocalDisk()).open(snap)) {
            return new String(Objects.requireNonNull(store.get(Bucket.META, KEY)), UTF_8);
        }
    }
}
