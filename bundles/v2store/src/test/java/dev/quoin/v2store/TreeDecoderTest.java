package dev.quoin.v2store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.util.Random;

final class TreeDecoderTest {
    private final ReplicatedTrees trees = new ReplicatedTrees(new ManualClock());

    @Seeded
    void aDamagedTreeIsReadOrRefused(long seed) throws IOException, V2Exception {
        Random random = new Random(seed);
        V2Store tree = trees.create();
        tree.set("/1/directory", true, "", 2_000_000_000_000_000_000L, false);
        tree.set("/1/directory/key", false, "old", 0, false);
        tree.set("/1/directory/key", false, "new \"é\"", 0, false);
        String saved = new String(tree.save(), UTF_8);
        assertThat(new String(trees.recover(saved.getBytes(UTF_8)).save(), UTF_8))
                .isEqualTo(saved);

        // Most edits would otherwise hit the empty slots of the event history.
        byte[] valid = saved.replace(",null", "").getBytes(UTF_8);
        for (int round = 0; round < 200; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, valid),
                    IOException.class,
                    input -> trees.recover(input).save());
        }
    }
}
