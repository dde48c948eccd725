package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.DamagedStoreException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamageTest {

    @TempDir
    Path root;

    /** An open moves the log's records into a table, so two batches end up there and two in the log. */
    @BeforeEach
    void writeFourBatches() throws BackendException {
        for (int mib = 0; mib < 4; mib += 2) {
            try (Backend store = new RocksDbFactory().open(root)) {
                Records.write(store, mib, mib + 2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst"})
    void aLostFileIsDamage(String name) throws IOException {
        Files.delete(largest(name));
        assertThatThrownBy(this::check).isInstanceOf(DamagedStoreException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst"})
    void aChangedByteIsDamage(String name) throws IOException {
        change(largest(name));
        assertThatThrownBy(this::check).isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void aDamagedLogLeavesAnEarlierBatch() throws IOException {
        change(largest(".log"));
        assertThat(check()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50, 70, 90})
    void aTruncatedManifestLeavesNoGap(int percent) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(largest("MANIFEST").toFile(), "rw")) {
            file.setLength(file.length() * percent / 100);
        }
        assertThatThrownBy(this::check).isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void theCacheHidesNoDamage() throws IOException {
        try (Backend store = new RocksDbFactory().open(root);
                BackendSnapshot state = store.snapshot()) {
            assertThat(Records.check(state)).isEqualTo(4);
            change(largest(".sst"));
            assertThatThrownBy(state::forgetCached).isInstanceOf(DamagedStoreException.class);
        }
    }

    @Test
    void anErrorOfTheOperatingSystemIsNoDamage() throws IOException {
        Files.delete(root.resolve("LOCK"));
        Files.createDirectory(root.resolve("LOCK"));
        assertThatThrownBy(this::check)
                .isExactlyInstanceOf(BackendException.class)
                .hasCauseExactlyInstanceOf(IOException.class);
    }

    private int check() throws BackendException {
        try (Backend store = new RocksDbFactory().open(root)) {
            return Records.check(store);
        }
    }

    private Path largest(String name) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.map(Path::toFile)
                    .filter(file -> file.getName().contains(name))
                    .max(Comparator.comparingLong(File::length))
                    .orElseThrow()
                    .toPath();
        }
    }

    private static void change(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long at = open.length() * 3 / 4;
            open.seek(at);
            int before = open.read();
            open.seek(at);
            open.write(before ^ 1);
        }
    }
}
