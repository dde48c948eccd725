package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Bindings.Binding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the components that are not bound to the best providers, by disabling and enabling them on a thread of its own. A
 * greedy reference would do that only for Quoin's components, and in the order of their listeners.
 */
final class Rebinder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebinder.class);

    /** A component that stays bound to another provider is left so after this many restarts. */
    private static final int RESTARTS_MAX = 3;

    private static final long START_POLL_MILLIS = 10;

    private final Registrations registrations;
    private final ServiceComponentRuntime runtime;
    private final BooleanSupplier bundlesStarted;
    private final BooleanSupplier frameworkStops;
    private final ExecutorService thread =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread made = new Thread(task, "quoin-providers");
                made.setDaemon(true);
                return made;
            });
    private final AtomicLong changes = new AtomicLong();
    private volatile long handled = -1;

    // The thread owns these. The keys are those of Binding.
    private final Set<CoreService> contested = EnumSet.noneOf(CoreService.class);
    private final Map<String, Integer> restarts = new HashMap<>();
    private Map<String, List<String>> lastBest = Map.of();

    Rebinder(
            Registrations registrations,
            ServiceComponentRuntime runtime,
            BooleanSupplier bundlesStarted,
            BooleanSupplier frameworkStops) {
        this.registrations = registrations;
        this.runtime = runtime;
        this.bundlesStarted = bundlesStarted;
        this.frameworkStops = frameworkStops;
    }

    /** Notes that a provider has come, gone or changed. Any thread. */
    void changed() {
        changes.incrementAndGet();
        try {
            thread.execute(this::catchUp);
        } catch (RejectedExecutionException closed) {
            LOG.debug("a provider has changed while the bundle stops");
        }
    }

    boolean isSettled() {
        return handled == changes.get();
    }

    private void catchUp() {
        long seen = changes.get();
        try {
            // The launcher's thread activates components until then, and must not meet this one among them.
            while (handled < 0 && !bundlesStarted.getAsBoolean()) {
                Thread.sleep(START_POLL_MILLIS);
            }
            seen = changes.get();
            if (seen != handled && !frameworkStops.getAsBoolean()) {
                for (List<Binding> due = due(); !due.isEmpty(); due = due()) {
                    restart(due);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("failed to bind the components to the best providers", e);
            }
        } finally {
            handled = seen;
        }
    }

    private List<Binding> due() {
        for (CoreService service : CoreService.values()) {
            if (registrations.of(service).stream().anyMatch(one -> !one.rank().own())) {
                contested.add(service);
            }
        }
        List<Binding> due = new ArrayList<>();
        Map<String, List<String>> best = new HashMap<>();
        for (Binding binding : new Bindings(registrations, runtime).of(contested)) {
            if (isDue(binding)) {
                due.add(binding);
            }
            best.put(binding.key(), binding.best());
        }
        restarts.keySet().retainAll(best.keySet());
        lastBest = best;
        return due;
    }

    private boolean isDue(Binding binding) {
        if (binding.stale()) {
            int count = restarts.merge(binding.key(), 1, Integer::sum);
            if (count == RESTARTS_MAX + 1) {
                LOG.warn("the component {} does not bind {}", binding.component().name, binding.best());
            }
            return count <= RESTARTS_MAX;
        }
        restarts.remove(binding.key());
        // An inactive component still tracks the providers that it has found earlier. One that came after the hooks is
        // right at first, and may be activating.
        List<String> before = lastBest.get(binding.key());
        return !binding.active()
                && (before == null ? handled < 0 || binding.ofQuoin() : !before.equals(binding.best()));
    }

    /** Stops the users before their providers, so that the member hands over its leadership while all still work. */
    private void restart(List<Binding> due) throws InterruptedException {
        List<ComponentDescriptionDTO> order = due.stream()
                .sorted(Comparator.comparingLong(Binding::height))
                .map(Binding::component)
                .toList();
        LOG.atInfo()
                .addKeyValue("components", order.stream().map(one -> one.name).toList())
                .log("the providers of a core service have changed; binding the best ones");
        int enabled = 0;
        try {
            for (int i = order.size() - 1; i >= 0; i--) {
                runtime.disableComponent(order.get(i)).getFailure();
            }
            while (enabled < order.size()) {
                // It fails if the component's bundle has stopped meanwhile.
                runtime.enableComponent(order.get(enabled++)).getFailure();
            }
        } finally {
            order.subList(enabled, order.size()).forEach(runtime::enableComponent);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
