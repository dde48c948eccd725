package dev.quoin.itests.operations.torture;

import dev.quoin.history.Call;
import dev.quoin.history.History;
import dev.quoin.history.Linearizability;
import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import dev.quoin.history.Revisions;
import dev.quoin.history.WatchLog;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** What the clients of the v3 store, or of the v2 tree, asked and were told. Thread-safe. */
final class KeySpace {
    private static final int KEYS_IN_USE = 3;

    /** Then other keys take their place, which bounds the search for each key however long the run is. */
    private static final int CALLS_PER_KEY_SET = 300;

    private final History history = new History();
    private final WatchLog watched = new WatchLog();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong lastWrite = new AtomicLong();
    private final AtomicReference<String> lockHolder = new AtomicReference<>("");
    private final boolean dense;

    /** In a dense key space every revision has an event. */
    KeySpace(boolean dense) {
        this.dense = dense;
    }

    String nextKey(Random random) {
        return "k" + (calls.incrementAndGet() / CALLS_PER_KEY_SET * KEYS_IN_USE + random.nextInt(KEYS_IN_USE));
    }

    /** Every key that was used. */
    List<String> keys() {
        return history.calls().stream()
                .map(call -> call.operation().key())
                .distinct()
                .toList();
    }

    /** Executes an operation and records it. */
    Response execute(int client, Store store, Operation operation) throws Retry, InterruptedException {
        Call call = history.begin(client, operation);
        try {
            Response answer = store.execute(operation);
            call.ok(answer);
            if (answer instanceof Response.Written
                    || (answer instanceof Response.Deleted deleted && deleted.existed())
                    || (answer instanceof Response.Compared compared && compared.succeeded())) {
                lastWrite.accumulateAndGet(answer.revision(), Math::max);
            }
            return answer;
        } catch (Retry e) {
            if (!e.sent()) {
                call.failed();
            }
            throw e;
        }
    }

    /** The revision of the last acknowledged write. */
    long lastWrite() {
        return lastWrite.get();
    }

    WatchLog watched() {
        return watched;
    }

    void onLocked(String client) {
        String other = lockHolder.compareAndExchange("", client);
        if (!other.isEmpty()) {
            throw new AssertionError("got the lock while " + other + " held it");
        }
    }

    void onUnlocking() {
        lockHolder.set("");
    }

    /** The writers have ended, and each watcher has seen {@link #lastWrite}. */
    void check() {
        watched.lacksRefusedWrites(history).require();
        Linearizability.check(history).require();
        Revisions.check(history).require();
        watched.check(2, lastWrite(), dense).require();
        watched.explains(history).require();
    }
}
