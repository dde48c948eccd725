package dev.quoin.launcher.update;

import dev.quoin.common.resolve.BundleCheck;
import dev.quoin.launcher.framework.Serving;
import dev.quoin.launcher.framework.StartOrder;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Replaces a bundle and refreshes its importers: stops them, rewires them once, and starts those that were running. The
 * launcher does this because the bundle {@code operations} may be among them.
 *
 * <p>The member stops first, while the ports still answer. The endpoint stops next, its sockets still listening, and
 * restarts before the member. If the new version fails, the previous one is restored in the same way.
 *
 * <p>A request is a map of JDK types: {@code operation} (its name), {@code bundle} (a {@code Long}), {@code baseline}
 * (see {@link Verification}), and these optional paths: {@code jar} to run instead of the distribution's,
 * {@code former} to roll back to, and {@code staged}, which is moved to {@code place} on success.
 */
public final class BundleRefresh
        implements Function<Map<String, Object>, CompletableFuture<String>>, Supplier<Map<String, Object>> {
    private static final int REFRESH_SECONDS_MAX = 20;

    private final FrameworkWiring wiring;
    private final StartOrder order;
    private final Serving serving;
    private final BundleContext context;
    private volatile Map<String, Object> latest = Map.of();
    private volatile boolean bundlesDown;

    public BundleRefresh(FrameworkWiring wiring, StartOrder order, Serving serving, BundleContext context) {
        this.wiring = wiring;
        this.order = order;
        this.serving = serving;
        this.context = context;
    }

    /**
     * Whether bundles that were stopped for a refresh do not all run again yet. No member may start meanwhile: where
     * {@code server} is not among them, it would start one without {@code peer} or {@code auth}, and that member would fail.
     */
    public boolean bundlesDown() {
        return bundlesDown;
    }

    /** The last request's {@code operation}, and the future of its {@code end}. */
    @Override
    public Map<String, Object> get() {
        return latest;
    }

    /** Starts a refresh on a new thread. The future completes with the result message for the user. */
    @Override
    public CompletableFuture<String> apply(Map<String, Object> request) {
        CompletableFuture<String> end = new CompletableFuture<>();
        latest = Map.of("operation", request.getOrDefault("operation", ""), "end", end);
        new Thread(() -> run(Map.copyOf(request), end), "quoin-exchange").start();
        return end;
    }

    private void run(Map<String, Object> request, CompletableFuture<String> end) {
        try {
            end.complete(exchange(request));
        } catch (BundleException | IOException | RuntimeException e) {
            end.completeExceptionally(e);
        }
    }

    private String exchange(Map<String, Object> request) throws BundleException, IOException {
        Bundle target = context.getBundle((Long) request.getOrDefault("bundle", -1L));
        if (target == null) {
            throw new BundleException("the bundle is gone");
        }
        List<Bundle> running = users(target, Bundle.ACTIVE);
        List<Bundle> stopped = users(target, Bundle.RESOLVED);
        String before = target.getVersion().toString();
        Verification verification = new Verification(context, serving, request.get("baseline"), serving.begin());
        try {
            long away = turn(target, running, (Path) request.get("jar"), verification::afterUpdate);
            requireResolved(stopped);
            refuseShutdown();
            keep(request);
            String replaced = before + " was replaced by " + target.getVersion();
            long others = running.stream().filter(bundle -> bundle != target).count();
            return others == 0
                    ? replaced
                    : replaced + " together with " + others + " others; new connections waited for " + away + " ms";
        } catch (BundleException | IOException | RuntimeException e) {
            if (!shuttingDown()) {
                goBack(target, running, (Path) request.get("former"), verification, e);
                wiring.resolveBundles(stopped);
            }
            discard(request);
            refuseShutdown();
            throw new BundleException(e.getMessage() + "; rolled back to the previous version", e);
        } finally {
            serving.end();
        }
    }

    private boolean shuttingDown() {
        return wiring.getBundle().getState() != Bundle.ACTIVE;
    }

    /** During a shutdown, {@link Bundle#start} may return without having tried the bundle. */
    private void refuseShutdown() throws BundleException {
        if (shuttingDown()) {
            throw new BundleException("the member is shutting down; its next start runs the previous version");
        }
    }

    /** The bundles in this state that a refresh of {@code target} rewires, in start order. */
    private List<Bundle> users(Bundle target, int state) {
        Collection<Bundle> closure = wiring.getDependencyClosure(List.of(target));
        List<Bundle> users = new ArrayList<>(order.bundles());
        // Those that were installed by command since the start.
        closure.stream().filter(bundle -> order.level(bundle) == 0).sorted().forEach(users::add);
        users.removeIf(bundle -> !closure.contains(bundle) || bundle.getState() != state);
        return users;
    }

    /** The next start of the process starts them too, and would fail for one that does not resolve. */
    private void requireResolved(List<Bundle> stopped) throws BundleException {
        for (Bundle bundle : stopped) {
            BundleCheck check = BundleCheck.resolve(List.of(bundle), wiring);
            if (!check.passed()) {
                throw new BundleException(bundle.getSymbolicName()
                        + ", which is stopped, would have unresolved imports: " + check.describe("; "));
            }
        }
    }

    private interface Check {
        void run() throws BundleException;
    }

    /** Stops, replaces, refreshes and restarts. Returns the milliseconds for which new connections were not served. */
    private long turn(Bundle target, List<Bundle> running, @Nullable Path jar, Check check)
            throws BundleException, IOException {
        bundlesDown = true;
        stop(order.applyPath(running));
        serving.forgetFailure();
        long began = System.nanoTime();
        ListeningSockets sockets = new ListeningSockets(context);
        try {
            stop(order.others(running));
            replace(target, jar);
            refresh(target);
            BundleCheck resolved = BundleCheck.resolve(running, wiring);
            if (resolved.foundMissing()) {
                throw new BundleException(resolved.describe("; "));
            }
            start(order.others(running));
            long away = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
            start(order.applyPath(running));
            // Not after a failure: the rollback starts them, or the process ends.
            bundlesDown = false;
            check.run();
            return away;
        } finally {
            sockets.close();
        }
    }

    private static void replace(Bundle target, @Nullable Path jar) throws BundleException, IOException {
        if (jar == null) {
            target.update();
        } else {
            try (InputStream in = Files.newInputStream(jar)) {
                target.update(in);
            }
        }
    }

    private void goBack(
            Bundle target, List<Bundle> running, @Nullable Path former, Verification verification, Exception cause) {
        try {
            turn(target, running, former, verification::afterRollback);
        } catch (BundleException | IOException | RuntimeException e) {
            if (!shuttingDown()) {
                serving.giveUp("cannot replace " + target + ": " + cause.getMessage() + "; the rollback failed too: "
                        + e.getMessage());
            }
        }
    }

    private static void stop(List<Bundle> bundles) throws BundleException {
        List<Bundle> reversed = new ArrayList<>(bundles);
        Collections.reverse(reversed);
        for (Bundle bundle : reversed) {
            bundle.stop(Bundle.STOP_TRANSIENT);
        }
    }

    private static void start(List<Bundle> bundles) throws BundleException {
        for (Bundle bundle : bundles) {
            bundle.start(Bundle.START_TRANSIENT | Bundle.START_ACTIVATION_POLICY);
        }
    }

    private void refresh(Bundle target) throws BundleException {
        CountDownLatch refreshed = new CountDownLatch(1);
        wiring.refreshBundles(List.of(target), event -> refreshed.countDown());
        try {
            if (!refreshed.await(REFRESH_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new BundleException("the bundle refresh did not finish within " + REFRESH_SECONDS_MAX + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BundleException("interrupted", e);
        }
    }

    /** Persists the update. The directory is not synced: an update that a power loss undoes has to be repeated. */
    private static void keep(Map<String, Object> request) throws IOException {
        Path staged = (Path) request.get("staged");
        Path place = (Path) request.get("place");
        if (place == null) {
            return;
        }
        if (staged != null) {
            FileOperations.rename(staged, place);
        } else if (!request.containsKey("jar")) {
            Files.deleteIfExists(place);
        }
    }

    private static void discard(Map<String, Object> request) throws IOException {
        Path staged = (Path) request.get("staged");
        if (staged != null) {
            Files.deleteIfExists(staged);
        }
    }
}
