package dev.quoin.v2store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Growth;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a tree says it takes, and that it is written and read as a stream. */
class HeapUseTest {

    private static final String[] TEXTS = {"x", "<", "\"", "ä", "中", "\ud83d\ude00"};

    private final ManualClock clock = new ManualClock();
    private final ReplicatedTrees large = new ReplicatedTrees(clock, 1L << 30);

    /** Its history takes 10,000 bytes. */
    private final ReplicatedTrees small = new ReplicatedTrees(clock, 320_000);

    @ParameterizedTest
    @CsvSource({"/1/k%d, x, 1", "/1/_hidden%d/a/b, x, 10", "/1/中%d, xxxxxxxxx中, 30", "/1/k%d, <, 500"})
    void theEstimateIsCloseAboveWhatTheCollectorFinds(String path, String text, int times) throws V2Exception {
        // First what the JVM loads once.
        small.create().set(path.formatted(0), false, text, Long.MAX_VALUE, false);
        long before = usedBytes();
        V2Store tree = small.create();
        for (int i = 0; i < 30_000; i++) {
            tree.set(path.formatted(i), false, text.repeat(times) + i, Long.MAX_VALUE, false);
        }
        long used = usedBytes() - before;
        assertThat(tree.heapBytes()).isBetween(used * 9 / 10, used * 3 / 2);
    }

    @Property(tries = 30)
    void growthIsForetoldAndTheSizesAreThoseOfARecoveredTree(@ForAll long seed) throws Exception {
        Random random = new Random(seed);
        V2Store tree = large.create();
        for (int i = 0; i < 100; i++) {
            String path = path(random);
            String value = text(random);
            boolean unique = random.nextInt(4) == 0;
            V2Growth growth = tree.growth(path, value, unique);
            long bytes = tree.bytes();
            long heap = tree.heapBytes();
            try {
                var unused = unique ? tree.create(path, false, value, true, 0) : tree.set(path, false, value, 0, false);
                assertThat(growth.bytes()).isEqualTo(tree.bytes() - bytes);
                assertThat(growth.heapBytes() - (tree.heapBytes() - heap)).isBetween(0L, 64L);
            } catch (V2Exception refused) {
                assertThat(tree.heapBytes()).isEqualTo(heap);
            }
            change(tree, random);
        }
        assertThat(large.recover(tree.save()).heapBytes()).isEqualTo(tree.heapBytes());
    }

    @Property(tries = 8)
    void aSmallHeapShortensTheHistoryAndChangesNothingElse(@ForAll long seed) throws Exception {
        V2Store full = large.create();
        V2Store shortened = small.create();
        Random random = new Random(seed);
        Random same = new Random(seed);
        // Up to twice around the ring.
        for (int i = 200 + new Random(~seed).nextInt(4_000); i > 0; i--) {
            change(full, random);
            change(shortened, same);
            assertThat(shortened.historyHeapBytes()).isLessThanOrEqualTo(10_000);
        }
        assertThat(full.historyHeapBytes()).isGreaterThan(10_000);
        assertThat(withoutHistory(shortened)).isEqualTo(withoutHistory(full));
        assertThat(small.recover(full.save()).save()).isEqualTo(shortened.save());
    }

    @Property(tries = 20)
    void laterChangesShowNeitherInASnapshotNorInACopy(@ForAll long seed) throws Exception {
        Random random = new Random(seed);
        V2Store tree = large.create();
        for (int i = 0; i < 100; i++) {
            change(tree, random);
        }
        byte[] then = tree.save();
        ByteSource snapshot = tree.snapshot();
        V2Store copy = large.copy(tree);
        for (int i = 0; i < 100; i++) {
            change(tree, random);
        }
        assertThat(tree.save()).isNotEqualTo(then);
        assertThat(snapshot.size()).isEqualTo(then.length);
        assertThat(snapshot.toByteArray()).isEqualTo(then);
        assertThat(copy.save()).isEqualTo(then);
    }

    @Test
    void aLargeValueIsWrittenInPiecesThatSplitNoCharacter() throws V2Exception, IOException {
        V2Store tree = large.create();
        String value = "<\ud83d\ude00中x\ud83d\ude00".repeat(200_000);
        tree.set("/1/k", false, value, 0, false);
        tree.snapshot().writeTo(new OutputStream() {
            @Override
            public void write(int one) {}

            @Override
            public void write(byte[] bytes, int offset, int length) {
                assertThat(length).isLessThan(64 << 10);
            }
        });
        assertThat(large.recover(tree.save()).get("/1/k", false, false).node().value())
                .isEqualTo(value);
    }

    private static String withoutHistory(V2Store tree) {
        var json = JsonParser.parseString(new String(tree.save(), StandardCharsets.UTF_8))
                .getAsJsonObject();
        assertThat(json.remove("WatcherHub")).isNotNull();
        return json.toString();
    }

    private static void change(V2Store tree, Random random) {
        String path = path(random);
        String value = text(random);
        try {
            switch (random.nextInt(8)) {
                case 0 -> tree.delete(path, true, true);
                case 1 -> tree.update(path, value, 0, random.nextBoolean());
                case 2 -> tree.expire(Long.MAX_VALUE);
                default ->
                    tree.set(path, random.nextInt(5) == 0, value, random.nextInt(4) == 0 ? Long.MAX_VALUE : 0, false);
            }
        } catch (V2Exception refused) {
            assertThat(refused.code()).isBetween(100, 108);
        }
    }

    private static String path(Random random) {
        StringBuilder path = new StringBuilder("/1");
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            path.append('/').append(TEXTS[random.nextInt(TEXTS.length)]);
        }
        return path.toString();
    }

    private static String text(Random random) {
        return TEXTS[random.nextInt(TEXTS.length)].repeat(random.nextInt(100));
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        long used = Long.MAX_VALUE;
        // The serial collector leaves some garbage in place in three of four collections.
        for (int i = 0; i < 4; i++) {
            System.gc();
            used = Math.min(used, runtime.totalMemory() - runtime.freeMemory());
        }
        return used;
    }
}
