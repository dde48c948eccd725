package dev.quoin.server.access.filter;

import dev.quoin.server.access.filter.PluginBundles.Status;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The plugins of one kind that are registered, and those that are absent and expected. A plugin becomes absent in the same step in
 * which it is unregistered, so no request slips through; {@link #review} decides later whether it is gone for good. Any thread. A
 * subclass shares this object's lock, under which the framework is never called.
 *
 * @param <R> what calls a plugin
 */
public abstract class PluginTracker<R> implements AutoCloseable {
    public static final long REVIEW_MILLIS = 50;

    /** One second. It bridges the moments in which a container's restart of a bundle cannot be told from a stop. */
    public static final int GRACE_REVIEWS = 20;

    private static final long NONE = -1;

    /** One registration. The runner is null if the plugin has not started yet, or is idle and so needs no threads. */
    protected record Plugin<R>(
            PluginId id,
            Selection selection,
            long component,
            @Nullable R runner) {}

    protected static final class Absent<R> {
        public final Plugin<R> plugin;

        /** Then a bundle that stays stopped is the result of a failed update, and not of a decision. */
        private final boolean lostInUpdate;

        boolean updating;
        Status status = Status.CHANGING;
        private int reviewsUnexpected;
        private int reviewsStuck;

        private Absent(Plugin<R> plugin, boolean lostInUpdate) {
            this.plugin = plugin;
            this.lostInUpdate = lostInUpdate;
            this.updating = lostInUpdate;
        }
    }

    /** By service ID. Guarded by this, as is {@link #absent}. */
    protected final Map<Long, Plugin<R>> registered = new TreeMap<>();

    protected final List<Absent<R>> absent = new ArrayList<>();
    protected volatile boolean closed;

    private final PluginBundles bundles;
    private final Repeater reviews;

    @SuppressWarnings("this-escape") // nothing wakes the repeater during construction
    protected PluginTracker(String thread, MemberExecutors executors, PluginBundles bundles) {
        this.bundles = bundles;
        this.reviews = new Repeater(executors, thread, REVIEW_MILLIS, this::review);
    }

    /** Is called under the lock after each change. */
    protected abstract void publish();

    /** Is called when a plugin is no longer expected. */
    protected void removed(PluginId id) {}

    /** Is called when a plugin has been absent for a second, and will not come by itself. */
    protected void stuck(PluginId id, Status status) {}

    /** Returns whether the plugin's bundle stays expected for as long as it has no plugin registered. */
    protected boolean isRequired(PluginId id) {
        return false;
    }

    protected Selection selection(Map<String, ?> properties) {
        return Selection.of(properties);
    }

    /** Adds a service, or takes its changed properties. Returns the runner to close, if it has become idle. */
    protected final Optional<R> register(Object service, Map<String, ?> properties, Function<PluginId, R> newRunner) {
        PluginId id = new PluginId(
                bundles.name(number(properties, "service.bundleid")),
                // A lambda's class has another suffix in each revision of its bundle.
                properties.get("component.name") instanceof String component
                        ? component
                        : service.getClass().getName().replaceFirst("\\$\\$Lambda.*", ""));
        Selection selection = selection(properties);
        synchronized (this) {
            Plugin<R> known = registered.get(serviceId(properties));
            if (known == null) {
                absent.stream()
                        .filter(one -> one.plugin.id.equals(id))
                        .findFirst()
                        .ifPresent(absent::remove);
            }
            Optional<R> before = Optional.ofNullable(known == null ? null : known.runner);
            R runner = selection.idle() ? null : before.orElseGet(() -> newRunner.apply(id));
            registered.put(
                    serviceId(properties), new Plugin<>(id, selection, number(properties, "component.id"), runner));
            publish();
            return selection.idle() ? before : Optional.empty();
        }
    }

    /** Removes a service, and returns the runner to close. */
    protected final Optional<R> unregister(Map<String, ?> properties) {
        Plugin<R> gone;
        synchronized (this) {
            gone = registered.get(serviceId(properties));
        }
        if (gone == null) {
            return Optional.empty();
        }
        bundles.left(gone.id.bundle(), gone.selection.idle());
        boolean updating = closed || bundles.updating();
        // An active bundle that unregisters a plugin by its own code has turned it off.
        boolean expected = updating || gone.component != NONE || !bundles.isActive(gone.id.bundle());
        synchronized (this) {
            registered.remove(serviceId(properties));
            boolean replaced = gone.component == NONE && isRegistered(gone.id::equals);
            if (isMissed(gone.id) || (expected && !replaced && !gone.selection.idle())) {
                absent.add(new Absent<>(gone, updating));
                reviews.wake();
            }
            publish();
        }
        return Optional.ofNullable(gone.runner);
    }

    /** Expects the plugins that bundles declare and have not registered yet. To be called before the member serves; may block. */
    public final void expectDeclared() {
        expectDeclared(bundle -> true);
    }

    /** The same for some bundles, by their names. */
    final void expectDeclared(Predicate<String> which) {
        Map<PluginId, Selection> declared = bundles.declared(boundComponents());
        synchronized (this) {
            declared.forEach((id, selection) -> {
                if (which.test(id.bundle()) && !selection.idle() && !isAccountedFor(id)) {
                    absent.add(new Absent<R>(new Plugin<R>(id, selection, NONE, null), false));
                    reviews.wake();
                }
            });
            publish();
        }
    }

    /** What was seen of a bundle's plugins says more than its manifest, which would make all requests wait. */
    private boolean isAccountedFor(PluginId id) {
        return id.name().isEmpty() ? isKnown(known -> known.bundle().equals(id.bundle())) : isKnown(id::equals);
    }

    /** Forgets the absent plugins that are not coming back. Returns whether any are left. */
    private boolean review() {
        List<Absent<R>> reviewed;
        synchronized (this) {
            reviewed = List.copyOf(absent);
        }
        for (Absent<R> one : reviewed) {
            // In this order: an update that ends in between must not make a stopped bundle look final.
            boolean updating = bundles.updating();
            review(one, updating, bundles.status(one.plugin.id.bundle(), boundComponents()));
        }
        return !reviewed.isEmpty();
    }

    private synchronized void review(Absent<R> one, boolean updating, Status status) {
        PluginId id = one.plugin.id;
        one.updating = updating;
        one.status = status;
        boolean expected =
                switch (status) {
                    case REMOVED -> false;
                    case STOPPED -> updating || one.lostInUpdate;
                    case INACTIVE, CHANGING, UNCONFIGURED, WAITING -> true;
                    case RUNNING -> updating;
                };
        one.reviewsUnexpected = expected ? 0 : Math.min(one.reviewsUnexpected + 1, GRACE_REVIEWS);
        boolean stuck = !updating && (status == Status.INACTIVE || status == Status.UNCONFIGURED);
        one.reviewsStuck = stuck ? Math.min(one.reviewsStuck + 1, GRACE_REVIEWS + 1) : 0;
        if (one.reviewsStuck == GRACE_REVIEWS) {
            stuck(id, status);
        }
        boolean started = status == Status.RUNNING && id.name().isEmpty() && hasRegistered(id.bundle());
        boolean over = started || status == Status.REMOVED || one.reviewsUnexpected == GRACE_REVIEWS;
        if (over && !isMissed(id) && absent.remove(one)) {
            if (!started) {
                removed(id);
            }
            publish();
        }
    }

    private synchronized Set<Long> boundComponents() {
        return registered.values().stream().map(Plugin::component).collect(Collectors.toSet());
    }

    /** Returns whether such a plugin is registered or expected. */
    final boolean isKnown(Predicate<PluginId> which) {
        return isRegistered(which) || absent.stream().anyMatch(one -> which.test(one.plugin.id));
    }

    private boolean isRegistered(Predicate<PluginId> which) {
        return registered.values().stream().map(Plugin::id).anyMatch(which);
    }

    private boolean hasRegistered(String bundle) {
        return isRegistered(id -> id.bundle().equals(bundle));
    }

    private boolean isMissed(PluginId id) {
        return isRequired(id) && !hasRegistered(id.bundle());
    }

    protected static long serviceId(Map<String, ?> properties) {
        return number(properties, "service.id");
    }

    private static long number(Map<String, ?> properties, String name) {
        return properties.get(name) instanceof Long number ? number : NONE;
    }

    /** Plugins that are unregistered from now on stay absent. */
    @Override
    public void close() {
        closed = true;
        reviews.close();
    }
}
