package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.util.Arrays;

/**
 * Replays into a copy what was written while it was made, and syncs in pieces as the copy does. It is not rate-limited,
 * because it must outrun the writers.
 */
final class CatchUp {
    /** Rounds before the rest is replayed in the pause, however long that takes. */
    private static final int ROUNDS_MAX = 1_000;

    /** Batches that may be left for the pause. */
    private static final int LEFT_BATCHES_MAX = 1;

    private final TeeQueue tee;
    private final Backend to;
    private final boolean readsBack;
    private long syncedBytes;

    /** Receives the number of batches left after each batch; an exception ends the replay. */
    interface Progress {
        void behind(int batches) throws BackendException;
    }

    /** @param readsBack whether the records of each batch are read from the copy and compared */
    CatchUp(TeeQueue tee, Backend to, boolean readsBack) {
        this.readsBack = readsBack;
        this.tee = tee;
        this.to = to;
    }

    /** Returns when almost nothing is left, and everything before it is durable. */
    void run(Progress progress) throws BackendException {
        for (int i = 0; i < ROUNDS_MAX && tee.size() > LEFT_BATCHES_MAX; i++) {
            while (tee.size() > LEFT_BATCHES_MAX && replayOne()) {
                progress.behind(tee.size());
            }
            // Leaves little to sync in the pause.
            to.sync();
        }
    }

    /** Replays a number of batches that are queued. */
    void replay(int batches) throws BackendException {
        for (int i = 0; i < batches; i++) {
            replayOne();
        }
    }

    private boolean replayOne() throws BackendException {
        WriteBatch batch = tee.poll();
        if (batch == null) {
            return false;
        }
        boolean sync = tee.takenBytes() - syncedBytes >= SnapshotCopy.UNSYNCED_BYTES_MAX;
        to.apply(batch, sync ? Durability.SYNCED : Durability.BUFFERED);
        syncedBytes = sync ? tee.takenBytes() : syncedBytes;
        if (readsBack) {
            try (BackendSnapshot state = to.snapshot()) {
                batch.replay(new ReadBack(state));
            }
        }
        return true;
    }

    /** Looks up the result of each operation. A batch has at most one for each key. */
    private record ReadBack(BackendSnapshot state) implements WriteBatch.Visitor {

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
            if (!Arrays.equals(state.get(bucket, key), value)) {
                throw new CopyDiffersException("it has lost or changed a record in the bucket " + bucket.etcdName());
            }
        }

        @Override
        public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
            put(bucket, key, value);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) throws BackendException {
            if (state.get(bucket, key) != null) {
                throw new CopyDiffersException("it has kept a deleted record in the bucket " + bucket.etcdName());
            }
        }
    }
}
