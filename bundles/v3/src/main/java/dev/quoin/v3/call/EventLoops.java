package dev.quoin.v3.call;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Holds one value for each event loop. It is not a thread-local variable, so that no object of this bundle stays in the
 * endpoint's threads when the bundle is updated.
 *
 * @param <T> the type of the value
 */
public final class EventLoops<T> {

    private record Entry<T>(EventLoop loop, T content) {}

    private final Map<EventExecutor, Entry<T>> entries = new ConcurrentHashMap<>();
    private final Function<EventLoop, T> factory;

    public EventLoops(Function<EventLoop, T> factory) {
        this.factory = factory;
    }

    /** Returns the value for the current thread's event loop. */
    public T current() {
        EventExecutor executor = ThreadExecutorMap.currentExecutor();
        // A transport without event loops (in-process) runs calls on threads of its own.
        EventExecutor key = executor == null ? ImmediateEventExecutor.INSTANCE : executor;
        Entry<T> entry = entries.get(key);
        return entry != null ? entry.content() : add(key);
    }

    private T add(EventExecutor executor) {
        entries.values().removeIf(entry -> entry.loop().ended());
        return entries.computeIfAbsent(executor, absent -> {
                    EventLoop loop = new EventLoop(absent);
                    return new Entry<>(loop, factory.apply(loop));
                })
                .content();
    }
}
