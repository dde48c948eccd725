package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.buffer.WriteBuffer;
import dev.quoin.env.LocalDisk;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With writers that never pause. Time is counted in the batches that arrive while one is replayed. */
class CatchUpTest {
    private static final int BEHIND = 100;
    private static final byte[] VALUE = new byte[1 << 20];

    private final TeeQueue tee = new TeeQueue(new LocalDisk(), Path.of("never written"), Long.MAX_VALUE);
    private final List<Object> applied = new ArrayList<>();
    private double arriving;

    @Test
    void endsIfTheEngineIsFasterThanTheWritersAndSyncsInPieces() throws Exception {
        catchUp(0.5).run(batches -> {});
        assertThat(tee.size()).isLessThanOrEqualTo(1);
        assertThat(applied).hasSizeBetween(BEHIND, 2 * BEHIND);
        assertThat(Collections.frequency(applied, Durability.SYNCED)).isEqualTo(applied.size() / 4);
    }

    @Test
    void canBeStoppedIfTheEngineIsSlowerThanTheWriters() {
        assertThatThrownBy(() -> catchUp(2).run(batches -> {
                    if (batches > 2 * BEHIND) {
                        throw new BackendException("the disk is full");
                    }
                }))
                .hasMessage("the disk is full");
    }

    private CatchUp catchUp(double arrivingPerBatch) {
        arrive(BEHIND);
        Backend to = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("apply")) {
                        applied.add(arguments[1]);
                        arrive(arrivingPerBatch);
                    }
                    return null;
                });
        return new CatchUp(tee, to, false);
    }

    private void arrive(double batches) {
        for (arriving += batches; arriving >= 1; arriving--) {
            WriteBuffer batch = new WriteBuffer();
            batch.put(Bucket.KEY, new byte[1], VALUE);
            batch.endTransaction();
            tee.add(batch);
        }
    }
}
