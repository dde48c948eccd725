package dev.quoin.embedded;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.quoin.embedded.runtime.Installation;
import dev.quoin.embedded.runtime.Launched;
import dev.quoin.embedded.runtime.OwnThread;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member, waits until it fails or is closed, and then releases all that it holds. One thread does these in order, so
 * a stop never overlaps the start. The application's callbacks run on other threads, and may therefore block or close the member.
 */
final class Lifecycle {
    private static final Logger LOG = LoggerFactory.getLogger("dev.quoin.embedded");
    private static final long PROGRESS_SECONDS = 30;
    private static final long CALLBACK_SECONDS_MAX = 1;

    private final ClassLoader host;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<MemberException> failure = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Completes when the member is to stop: with its failure, or with empty if it is closed. */
    private final CompletableFuture<Optional<MemberException>> ending = new CompletableFuture<>();

    /** Runs when the start has succeeded or failed. */
    private final Runnable afterStart;

    private final Set<Thread> spawned = Collections.newSetFromMap(new WeakHashMap<>());

    private volatile boolean leaving;

    /** Set only while the framework runs, so that it can be unloaded afterwards. */
    private volatile @Nullable Launched running;

    private Lifecycle(ClassLoader host, Runnable afterStart) {
        this.host = host;
        this.afterStart = afterStart;
    }

    /** Takes over an installation and its prepared member. Neither is kept after the stop, so that both can be unloaded. */
    static Lifecycle start(Installation installation, Launched member, ClassLoader host, Runnable afterStart) {
        Lifecycle lifecycle = new Lifecycle(host, afterStart);
        lifecycle.spawn("quoin-embedded", () -> lifecycle.run(installation, member));
        return lifecycle;
    }

    CompletableFuture<Void> ready() {
        return ready.copy();
    }

    CompletableFuture<MemberException> failure() {
        return failure.copy();
    }

    CompletableFuture<Optional<String>> checkReadiness() {
        return readinessProblems()
                .thenApply(problems -> problems.values().stream().reduce(Lifecycle::join));
    }

    CompletableFuture<Map<String, String>> readinessProblems() {
        CompletableFuture<Map<String, String>> result = new CompletableFuture<>();
        spawn("quoin-readiness", () -> result.complete(runChecks()));
        return result;
    }

    private Map<String, String> runChecks() {
        Launched member = running;
        if (ending.isDone()) {
            return Map.of(
                    "stopped",
                    ending.join()
                            .map(cause -> "the member has stopped: " + cause.getMessage())
                            .orElse("the member is closed"));
        }
        try {
            if (member != null
                    && member.service(Supplier.class.getName(), "(quoin.role=readiness)")
                            instanceof Supplier<?> checks) {
                Map<String, String> problems = new LinkedHashMap<>();
                for (Object each :
                        (List<?>) ((CompletableFuture<?>) checks.get()).get(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
                    Map.Entry<?, ?> problem = (Map.Entry<?, ?>) each;
                    problems.merge(
                            problem.getKey().toString(), problem.getValue().toString(), Lifecycle::join);
                }
                return Collections.unmodifiableMap(problems);
            }
            return Map.of("starting", "the member's bundles are starting");
        } catch (Exception e) {
            return Map.of("other", "the member did not finish its checks: " + e);
        }
    }

    private static String join(String first, String second) {
        return first + "; " + second;
    }

    List<String> warnings() {
        Launched member = running;
        try {
            if (member != null
                    && member.service(Callable.class.getName(), "(quoin.role=readiness)")
                            instanceof Callable<?> source) {
                return ((List<?>) source.call()).stream().map(String::valueOf).toList();
            }
        } catch (Exception e) {
            LOG.debug("the member has stopped while it was asked for its warnings", e);
        }
        return List.of();
    }

    /** Sets whether the member's removal is asked for, and therefore no failure. */
    void leaving(boolean now) {
        leaving = now;
    }

    /**
     * Lets the member record for its next start how far it has got with leaving, and waits uninterruptibly. One that has stopped because of
     * its removal has recorded that by itself.
     */
    @SuppressWarnings("unchecked") // the role of the service says what it takes
    void recordDeparture(String state) {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        spawn("quoin-departure", () -> {
            Launched member = running;
            try {
                if (member != null
                        && member.service(Consumer.class.getName(), "(quoin.role=departure)")
                                instanceof Consumer<?> record) {
                    ((Consumer<String>) record).accept(state);
                }
            } catch (Exception e) {
                LOG.debug("the member has stopped while it was told of its departure", e);
            } finally {
                recorded.complete(null);
            }
        });
        recorded.join();
    }

    /** Waits uninterruptibly, and returns whether the member was removed. It throws if the member has ended for another reason. */
    boolean awaitRemoval(Duration limit) {
        CountDownLatch ended = new CountDownLatch(1);
        var unused = ending.thenRun(ended::countDown);
        // Not completeOnTimeout: the JDK's timer thread would keep the application's class loader.
        if (!Uninterruptibles.awaitUninterruptibly(ended, limit.toNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        } else if (ending.join().filter(MemberException::isRemoved).isEmpty()) {
            throw new MemberException("the member has stopped, and only a running member can leave its cluster", false);
        }
        return true;
    }

    /** Stops the member, and waits uninterruptibly until that is done. */
    void stop() {
        ending.complete(Optional.empty());
        OwnThread.await(stopped, MemberException::new);
        awaitSpawned();
    }

    /** The wait has a limit, because these threads run the application's callbacks. A callback does not wait for the others. */
    private void awaitSpawned() {
        List<Thread> threads;
        synchronized (spawned) {
            threads = List.copyOf(spawned);
        }
        if (!threads.contains(Thread.currentThread())) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CALLBACK_SECONDS_MAX);
            for (Thread thread : threads) {
                Uninterruptibles.joinUninterruptibly(thread, end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private void run(Installation installation, Launched member) {
        boolean served = false;
        try {
            served = startAndAwait(installation, member);
        } catch (Exception | Error e) {
            ending.complete(Optional.of(e instanceof MemberException known ? known : new MemberException(e)));
        }
        afterStart.run();
        Optional<MemberException> reason = ending.join().filter(cause -> !(leaving && cause.isRemoved()));
        running = null;
        try {
            reason.ifPresent(cause -> LOG.error("stopping the embedded member: {}", cause.getMessage()));
            release(installation, member);
            stopped.complete(null);
        } catch (Exception | Error e) {
            stopped.completeExceptionally(e);
        }
        if (!served) {
            MemberException cause =
                    reason.orElseGet(() -> new MemberException("the member was closed before it was ready", false));
            spawn("quoin-ready", () -> ready.completeExceptionally(cause));
        }
        reason.ifPresentOrElse(failure::complete, () -> failure.cancel(false));
    }

    /** Returns true when the member serves, or false if it is to stop before that. */
    private boolean startAndAwait(Installation installation, Launched member) throws Exception {
        endOn(member.failure(), false);
        endOn(member.retirement(), true);
        CompletableFuture<Void> serving = new CompletableFuture<>();
        var unused = member.serving().thenRun(() -> serving.complete(null));
        inside(installation, () -> {
            member.start();
            return member;
        });
        running = member;
        CompletableFuture<?> decided = CompletableFuture.anyOf(serving, ending);
        while (!decided.isDone()) {
            try {
                decided.get(PROGRESS_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                LOG.warn(
                        "the embedded member is not ready yet; check that a majority of its cluster runs and can be reached."
                                + " Components that wait for services: {}",
                        inside(installation, member::waiting));
            }
        }
        if (ending.isDone()) {
            return false;
        }
        spawn("quoin-ready", () -> ready.complete(null));
        return true;
    }

    private void endOn(CompletableFuture<?> event, boolean removed) {
        var unused = event.thenAccept(
                reason -> ending.complete(Optional.of(new MemberException(String.valueOf(reason), removed))));
    }

    /** If the bundles do not stop, their jars stay open: they may still need classes to close the store. */
    private static void release(Installation installation, Launched member) throws InterruptedException {
        inside(installation, () -> {
            member.close();
            return member;
        });
        try (installation) {
            List<String> threads = installation.awaitThreads();
            if (!threads.isEmpty()) {
                LOG.warn(
                        "the embedded member has stopped, but threads that its bundles started still run: {}", threads);
            }
        }
    }

    private static Object inside(Installation installation, Callable<Object> work) {
        return OwnThread.await(OwnThread.start("quoin-framework", installation.loader(), work), MemberException::new);
    }

    private void spawn(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.setContextClassLoader(host);
        synchronized (spawned) {
            spawned.add(thread);
        }
        thread.start();
    }
}
