package dev.quoin.server.access.filter;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Spaces out the refusals of each user. Clients that send again as soon as they are refused would otherwise keep the event loops
 * busy, however low their limit is. Any thread.
 */
final class RefusalPacer implements AutoCloseable {
    static final long PAUSE_MILLIS = 2;

    /** Maximum delayed refusals of one user, which take one second to send. Further ones are sent at once. */
    static final int USER_HELD_MAX = 500;

    private final Consumer<Runnable> afterPause;

    // Guarded by this. A user has a queue from a refusal until a pause ends with nothing held.
    private final Map<String, Queue<Runnable>> held = new HashMap<>();
    private boolean closed;

    RefusalPacer(Consumer<Runnable> afterPause) {
        this.afterPause = afterPause;
    }

    /** Runs {@code answer} once, now or later. */
    void refuse(String user, Runnable answer) {
        if (!hold(user, answer)) {
            answer.run();
        }
    }

    private synchronized boolean hold(String user, Runnable answer) {
        Queue<Runnable> queue = held.get(user);
        if (queue == null && !closed) {
            held.put(user, new ArrayDeque<>());
            afterPause.accept(() -> next(user).run());
        }
        return queue != null && queue.size() < USER_HELD_MAX && queue.add(answer);
    }

    private synchronized Runnable next(String user) {
        Queue<Runnable> queue = held.get(user);
        if (queue == null || queue.isEmpty()) {
            held.remove(user);
            return () -> {};
        }
        afterPause.accept(() -> next(user).run());
        return queue.remove();
    }

    @Override
    public void close() {
        List<Runnable> answers = new ArrayList<>();
        synchronized (this) {
            closed = true;
            held.values().forEach(answers::addAll);
            held.clear();
        }
        answers.forEach(Runnable::run);
    }
}
