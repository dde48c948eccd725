package dev.quoin.client.transport.bridge;

import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A thread-local variable that does not keep its class loader. The shaded jar has it in place of {@link ThreadLocal}, because Netty leaves
 * values on the application's threads, from which no other thread can remove them. It lies outside that jar, where the name of
 * {@code ThreadLocal} is not replaced.
 *
 * <p>A thread refers to its value only weakly. The variable keeps the value for as long as the thread keeps that reference.
 */
public final class UnloadableThreadLocal<T> {
    private static final class Cell<T> {
        @Nullable
        T value;
    }

    @SuppressWarnings("ThreadLocalUsage") // Its users keep this object in a static field.
    private final ThreadLocal<@Nullable WeakReference<Cell<T>>> references = new ThreadLocal<>();

    /** The key is not the thread, to which a value may refer. */
    private final Map<WeakReference<Cell<T>>, Cell<T>> cells = Collections.synchronizedMap(new WeakHashMap<>());

    private @Nullable Cell<T> cell() {
        WeakReference<Cell<T>> reference = references.get();
        return reference == null ? null : reference.get();
    }

    public @Nullable T get() {
        Cell<T> cell = cell();
        return cell == null ? null : cell.value;
    }

    public void set(@Nullable T value) {
        Cell<T> cell = cell();
        if (cell == null) {
            cell = new Cell<>();
            WeakReference<Cell<T>> reference = new WeakReference<>(cell);
            cells.put(reference, cell);
            references.set(reference);
        }
        cell.value = value;
    }

    public void remove() {
        cells.remove(references.get());
        references.remove();
    }
}
