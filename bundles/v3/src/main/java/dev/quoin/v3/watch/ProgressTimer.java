package dev.quoin.v3.watch;

import dev.quoin.v3.call.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watchers of a stream that are due a progress notification: those that asked for them and got no event for
 * an interval. Confined to the stream's loop. A stream has one timer, and only if a watcher asked.
 */
final class ProgressTimer {

    private final EventLoop loop;
    private final long millis;
    private final LongConsumer due;

    /** Whether the watcher has been idle since the last tick. */
    private final Map<Long, Boolean> idle = new HashMap<>();

    private EventLoop.@Nullable Timer timer;

    ProgressTimer(EventLoop loop, long millis, LongConsumer due) {
        this.loop = loop;
        this.millis = millis;
        this.due = due;
    }

    void add(long watchId) {
        idle.put(watchId, true);
        if (timer == null) {
            // Up to a tenth of jitter keeps streams that were opened together from being due together.
            long jitter = ThreadLocalRandom.current().nextLong(Math.max(1, millis / 10));
            timer = loop.every(millis + jitter, this::tick);
        }
    }

    void sent(long watchId) {
        idle.computeIfPresent(watchId, (id, was) -> false);
    }

    void remove(long watchId) {
        idle.remove(watchId);
    }

    void stop() {
        idle.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void tick() {
        idle.forEach((id, wasIdle) -> {
            if (wasIdle) {
                due.accept(id);
            }
        });
        idle.replaceAll((id, wasIdle) -> true);
    }
}
