package dev.quoin.v2store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.env.fixture.ManualClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchAndSizeTest {

    private final ReplicatedTrees trees = new ReplicatedTrees(new ManualClock(), 1L << 30);
    private final V2Store tree = trees.create();
    private final List<String> seen = new ArrayList<>();

    private final V2Watcher watcher = new V2Watcher() {
        @Override
        public void started(long index) {
            seen.add("started " + index);
        }

        @Override
        public void changed(V2Event event) {
            seen.add(event.action() + " " + event.index());
        }

        @Override
        public void ended() {
            seen.add("ended");
        }
    };

    @Test
    void aStreamContinuesFromTheHistoryIntoLiveEventsAndSeesADeleteOnce() throws V2Exception {
        for (String key : List.of("/1/k", "/1/other", "/1/k")) {
            tree.set(key, false, "v", 0, false);
        }
        V2Watch watch = tree.watch("/1/k", false, true, 1, watcher);
        tree.delete("/1/k", false, false);
        watch.cancel();
        tree.set("/1/k", false, "v", 0, false);
        assertThat(seen).containsExactly("started 3", "set 1", "set 3", "delete 4");
    }

    @Test
    void aTreeThatIsNoLongerUsedEndsPresentAndLaterWatches() throws V2Exception {
        tree.watch("/1/k", false, false, 0, watcher);
        tree.endWatches();
        tree.watch("/1/k", false, true, 0, watcher);
        assertThat(seen).containsExactly("started 0", "ended", "started 0", "ended");
    }

    @Test
    void largeValuesShortenTheHistory() throws Exception {
        String value = "x".repeat(1 << 20);
        for (int i = 0; i < 20; i++) {
            tree.set("/1/k", false, value, 0, false);
        }
        for (V2Store each : List.of(tree, trees.recover(tree.save()))) {
            assertThatThrownBy(() -> each.watch("/1/k", false, false, 5, watcher))
                    .isInstanceOfSatisfying(
                            V2Exception.class, e -> assertThat(e.details()).endsWith("[10/5]"));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theSizeFollowsEveryOperationAndCoversTheSnapshot(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            String path = "/1/" + random.nextInt(4) + (random.nextBoolean() ? "" : "/" + random.nextInt(4));
            String value = "<\"ä中x".repeat(random.nextInt(50));
            try {
                switch (random.nextInt(5)) {
                    case 0 -> tree.delete(path, true, random.nextBoolean());
                    case 1 -> tree.update(path, value, 0, false);
                    case 2 -> tree.expire(Long.MAX_VALUE);
                    default -> tree.set(path, false, value, random.nextInt(4) == 0 ? Long.MAX_VALUE : 0, false);
                }
            } catch (V2Exception refused) {
                assertThat(refused.code()).isBetween(100, 108);
            }
            if (i % 50 == 0) {
                byte[] saved = tree.save();
                assertThat(tree.bytes())
                        .isEqualTo(trees.recover(saved).bytes())
                        .isGreaterThan(new String(saved, StandardCharsets.ISO_8859_1).indexOf("\"WatcherHub\""));
            }
        }
    }
}
