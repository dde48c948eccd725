package dev.quoin.operations.bundles;

import dev.quoin.operations.bundles.ComponentState.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The components that have failed, cached for callers that must not block. Thread-safe. */
public final class FailedComponents {
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<List<ComponentState>> states;
    private final Executor background;
    private final AtomicLong requested = new AtomicLong(System.nanoTime());
    private volatile List<String> lines = List.of();

    /** {@code states} may block. */
    public FailedComponents(Supplier<List<ComponentState>> states, Executor background) {
        this.states = states;
        this.background = background;
    }

    /** Asks SCR now. Returns a line for each failed component, by the name of its bundle. */
    public synchronized Map<String, List<String>> look() {
        Map<String, List<String>> found = new TreeMap<>();
        List<String> shown = new ArrayList<>();
        for (ComponentState state : states.get()) {
            if (state.phase() == Phase.FAILED) {
                found.computeIfAbsent(InstalledBundles.name(state.bundle()), name -> new ArrayList<>())
                        .add(state.failure());
                shown.add(InstalledBundles.name(state.bundle()) + ": " + state.publicFailure());
            }
        }
        lines = List.copyOf(shown);
        return found;
    }

    /**
     * The result of the last {@link #look}, for pages without a login. Schedules another, at most once a second: SCR does not announce every
     * failure.
     */
    public List<String> cached() {
        long last = requested.get();
        long now = System.nanoTime();
        if (now - last > AGE_NANOS_MAX && requested.compareAndSet(last, now)) {
            background.execute(this::look);
        }
        return lines;
    }
}
