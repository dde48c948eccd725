package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Bindings.Binding;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the components that are not bound to the best providers, by disabling and enabling them on a thread of its own. A
 * greedy reference would do that only for Quoin's components, and in the order of their listeners.
 *
 * <p>It waits while bundles are being started, and while a provider's event is being delivered. Declarative Services may leave a
 * component inactive for good, or deadlock, if it is disabled or enabled while another thread activates its users.
 */
final class Rebinder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebinder.class);

    /** A component that stays bound to another provider is left so after this many restarts. */
    private static final int RESTARTS_MAX = 3;

    private static final long POLL_MILLIS = 5;

    /** The methods of {@code BundleContext} and {@code ServiceRegistration} that send a service event. */
    private static final Pattern SENDING = Pattern.compile("registerService|unregister|setProperties");

    private final Registrations registrations;
    private final ServiceComponentRuntime runtime;
    private final ActivatorWrappers wrappers;
    private final WrapperRanks ranks;
    private final BooleanSupplier frameworkStops;
    private final BooleanSupplier bundlesStarted;

    /** The threads that may still be delivering the event of a provider. */
    private final Set<Thread> senders = ConcurrentHashMap.newKeySet();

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
            ActivatorWrappers wrappers,
            WrapperRanks ranks,
            BooleanSupplier frameworkStops,
            BooleanSupplier bundlesStarted) {
        this.bundlesStarted = bundlesStarted;
        this.registrations = registrations;
        this.runtime = runtime;
        this.wrappers = wrappers;
        this.ranks = ranks;
        this.frameworkStops = frameworkStops;
    }

    /** Notes that a provider has come, gone or changed. Any thread. */
    void changed() {
        senders.add(Thread.currentThread());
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
            boolean done = seen == handled;
            while (!done && !frameworkStops.getAsBoolean()) {
                done = pass();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("failed to bind the components to the best providers", e);
            }
        } finally {
            if (seen == changes.get()) {
                wrappers.settled();
            }
            handled = seen;
        }
    }

    /** Restarts what is due, or waits until it may. Returns true if nothing was due. */
    private boolean pass() throws InterruptedException {
        for (CoreService service : CoreService.values()) {
            if (registrations.of(service).stream().anyMatch(one -> !one.rank().own())) {
                contested.add(service);
            }
        }
        if (contested.isEmpty()) {
            senders.clear();
            return true;
        }
        while (isDelivering()) {
            Thread.sleep(POLL_MILLIS);
        }
        long before = changes.get();
        List<Binding> all = new Bindings(registrations, runtime, ranks).of(contested);
        List<Binding> due = all.stream().filter(this::isDue).toList();
        boolean work = !due.isEmpty() || wrappers.canStart();
        if (before != changes.get() || (work && !bundlesStarted.getAsBoolean())) {
            while (work && !bundlesStarted.getAsBoolean()) {
                Thread.sleep(POLL_MILLIS);
            }
            return false;
        }
        remember(all);
        if (!due.isEmpty()) {
            restart(due);
        } else {
            wrappers.startNext();
        }
        return !work;
    }

    /** The framework announces an event before it delivers it, and only the sender's stack shows when it has finished. */
    private boolean isDelivering() {
        senders.removeIf(sender -> Stream.of(sender.getStackTrace())
                .noneMatch(frame -> SENDING.matcher(frame.getMethodName()).matches()));
        return !senders.isEmpty();
    }

    private boolean isDue(Binding binding) {
        if (binding.stale()) {
            return restarts.getOrDefault(binding.key(), 0) < RESTARTS_MAX;
        }
        // An inactive component still tracks the providers that it has found earlier. One that came after the hooks is
        // right at first, and may be activating. That does not hold for the upper of a bundle's wrappers.
        List<String> before = lastBest.get(binding.key());
        return !binding.active()
                && (before == null
                        ? handled < 0 || binding.ofQuoin() || binding.upper()
                        : !before.equals(binding.best()));
    }

    private void remember(List<Binding> all) {
        lastBest = all.stream().collect(Collectors.toMap(Binding::key, Binding::best));
        List<Binding> stale = all.stream().filter(Binding::stale).toList();
        restarts.keySet().retainAll(stale.stream().map(Binding::key).toList());
        for (Binding binding : stale) {
            if (restarts.merge(binding.key(), 1, Integer::sum) == RESTARTS_MAX + 1) {
                LOG.warn("the component {} does not bind {}", binding.component().name, binding.best());
            }
        }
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
                ranks.starting(order.get(enabled));
                // It fails if the component's bundle has stopped meanwhile.
                runtime.enableComponent(order.get(enabled++)).getFailure();
            }
        } finally {
            ranks.starting(null);
            order.subList(enabled, order.size()).forEach(runtime::enableComponent);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
