package dev.quoin.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A history of which every state can be recognized, and the directory of its store. */
final class Transactions {

    static final byte[] INDEX = "consistent_index".getBytes(UTF_8);

    private static final Duration LOOK = Duration.ofMillis(10);

    private Transactions() {}

    static byte[] revision(long main) {
        return ByteBuffer.allocate(17).putLong(main).put((byte) '_').putLong(0).array();
    }

    /** Puts one value, for tests that need no history. */
    static void put(StateStore store, String value) throws BackendException {
        StoreTxn txn = store.begin();
        txn.put(Bucket.ALARM, INDEX, value.getBytes(UTF_8));
        txn.end();
    }

    /** What {@link #put} has put last, or nothing. */
    static String get(StateStore store) throws BackendException {
        byte[] value = store.get(Bucket.ALARM, INDEX);
        return value == null ? "" : new String(value, UTF_8);
    }

    static void append(StateStore store, long main) throws BackendException {
        StoreTxn txn = store.begin();
        txn.append(Bucket.KEY, revision(main), revision(main * 7));
        txn.put(Bucket.META, INDEX, revision(main));
        if (main % 3 == 0) {
            txn.delete(Bucket.KEY, revision(main / 3));
        }
        txn.end();
    }

    /** Checks that the store is as some transaction left it, and answers which. */
    static long lastOf(StateStore store) throws BackendException {
        byte[] index = store.get(Bucket.META, INDEX);
        long last = index == null ? 0 : ByteBuffer.wrap(index).getLong();
        try (BackendSnapshot pinned = store.pin()) {
            assertThat(pinned.count(Bucket.KEY)).isEqualTo(last - last / 3);
            for (long main = 1; main <= last; main++) {
                byte[] wanted = main * 3 <= last ? null : revision(main * 7);
                assertThat(pinned.get(Bucket.KEY, revision(main))).isEqualTo(wanted);
                assertThat(store.get(Bucket.KEY, revision(main))).isEqualTo(wanted);
            }
        }
        return last;
    }

    static List<String> files(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory.resolve("backend"))) {
            List<String> names =
                    entries.map(p -> p.getFileName().toString()).sorted().toList();
            // The record of a store's sync counts as a part of that store.
            return names.stream()
                    .filter(name -> !name.endsWith(".synced") || !names.contains(name.replace(".synced", "")))
                    .toList();
        }
    }

    /** A store that was left is removed a moment later. */
    static void awaitFiles(Path directory, String... names) {
        await().pollInterval(LOOK)
                .untilAsserted(() -> assertThat(files(directory)).containsExactly(names));
    }
}
