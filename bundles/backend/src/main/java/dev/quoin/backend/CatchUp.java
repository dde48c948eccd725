package dev.quoin.backend;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.WriteBatch;

/**
 * Replays into a copy what was written while it was made. In pieces as small as the copy's own: to sync all of it at once would
 * hold up the log's syncs, and with them every write, for as long as that takes. It rests as a copy does while two batches go
 * for each that comes, and else not at all: so it takes no longer than the copy did, if the engine is fast enough for that.
 */
final class CatchUp {

    /** Rounds before the rest is replayed in the pause, however long it is. */
    private static final int ROUNDS_MAX = 1_000;

    /** Batches that may be left for the pause. */
    private static final int LEFT_BATCHES_MAX = 1;

    private final TeeQueue tee;
    private final Backend to;
    private final Pace pace;
    private final PieceWriter pieces;
    private long takenBefore;

    CatchUp(TeeQueue tee, Backend to, Pace pace) {
        this.tee = tee;
        this.to = to;
        this.pace = pace;
        this.pieces = new PieceWriter(to);
    }

    /** Returns when next to nothing is left, and all before that is durable. */
    void run() throws BackendException {
        int atFirst = tee.size();
        long replayed = 0;
        for (int i = 0; i < ROUNDS_MAX && tee.size() > LEFT_BATCHES_MAX; i++) {
            while (tee.size() > LEFT_BATCHES_MAX) {
                boolean hurried = tee.size() > atFirst - replayed / 2;
                replayOne(hurried);
                replayed++;
                pace.replayed(hurried);
            }
            // Made durable before the pause, so that little is left to sync in it.
            to.sync();
        }
    }

    /** Replays all that is left: the pause. */
    void finish() throws BackendException {
        while (replayOne(true)) {
            // Few are left.
        }
    }

    private boolean replayOne(boolean hurried) throws BackendException {
        WriteBatch batch = tee.poll();
        if (batch == null) {
            return false;
        }
        long taken = tee.takenBytes();
        pieces.write(hurried ? batch : new UnhurriedBatch(batch, pace), taken - takenBefore);
        takenBefore = taken;
        return true;
    }
}
