package dev.quoin.deploy.local;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.server.Member;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.TrialSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The services that come and go while a deployment updates their bundles, and the signal that this bundle stops. Thread-safe. */
public final class Services {
    public final AtomicReference<@Nullable Member> member = new AtomicReference<>();
    public final AtomicReference<@Nullable ManagedBundles> bundles = new AtomicReference<>();
    public final AtomicReference<@Nullable PeerTransports> peers = new AtomicReference<>();

    /** The deadline of the steps of the latest change. */
    volatile Duration stepTimeout = Duration.ofMillis(TrialSettings.DEFAULT.stepMillis());

    /** Tells whether the latest change is no longer wanted, so that its step should end early. */
    volatile BooleanSupplier abandoned = () -> false;

    /** Gives the symbolic names of the bundles that provide the storage engine of a name. */
    final Function<String, List<String>> engineBundles;

    private static final long POLL_MILLIS = 20;
    /** The launcher's refresh of the bundle {@code operations} takes less than this. */
    private static final Duration ABSENCE_MAX = Duration.ofMinutes(2);

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final BooleanSupplier frameworkStops;

    /** Creates the services for use outside a framework, where no bundle provides an engine. */
    public Services(BooleanSupplier frameworkStops) {
        this(frameworkStops, engine -> List.of());
    }

    public Services(BooleanSupplier frameworkStops, Function<String, List<String>> engineBundles) {
        this.engineBundles = engineBundles;
        this.frameworkStops = frameworkStops;
    }

    public Member servingMember() throws IOException {
        Member present = member.get();
        if (present == null || !present.serving()) {
            throw new IOException("the member is starting or stopping");
        }
        return present;
    }

    /** Waits until the bundle {@code operations} runs, but not for its operation, which a rollback may have to end. */
    ManagedBundles awaitBundles() throws DeployException {
        long since = System.nanoTime();
        while (true) {
            requireRunning();
            ManagedBundles present = bundles.get();
            if (present != null) {
                return present;
            } else if (System.nanoTime() - since > ABSENCE_MAX.toNanos()) {
                throw new DeployException("the bundle operations is not running; restart the member");
            }
            pause();
        }
    }

    /** Waits until no operation is in progress, and throws if none can begin. */
    ManagedBundles awaitIdleBundles() throws DeployException {
        while (true) {
            ManagedBundles present = awaitBundles();
            // This order matters: an operation that hangs is marked as stuck before it ends.
            boolean busy = isBusy(present);
            String stuck = stuck();
            if (!stuck.isEmpty()) {
                throw new DeployException(stuck);
            } else if (!busy) {
                return present;
            }
            pause();
        }
    }

    static boolean isBusy(ManagedBundles managed) {
        return managed.operations()
                .latest()
                .filter(operation -> !operation.step().isLast())
                .isPresent();
    }

    /** Returns why nothing can be changed until the process restarts, or the empty string. */
    String stuck() {
        return currentBundles().map(ManagedBundles::stuck).orElse("");
    }

    /** Returns the counters of all running plugins. There are none while the bundle {@code operations} restarts. */
    List<CallCounter> counters() {
        return currentBundles().map(ManagedBundles::counters).orElse(List.of());
    }

    /** Returns the service of the bundle {@code operations} if that runs, without waiting for it. */
    public Optional<ManagedBundles> currentBundles() {
        return Optional.ofNullable(bundles.get());
    }

    /** Ends all waits. No thread is interrupted, because one may be reading from the storage engine. */
    public void stop() {
        stopped.countDown();
    }

    public boolean isStopping() {
        return stopped.getCount() == 0 || frameworkStops.getAsBoolean();
    }

    /** Throws {@link CancellationException} during a stop, when a failure says nothing about the deployment. */
    public void requireRunning() {
        if (isStopping()) {
            throw new CancellationException("the bundle deploy is stopping");
        }
    }

    /** Waits between two looks at a condition, and then calls {@link #requireRunning}. */
    public void pause() {
        pause(POLL_MILLIS);
    }

    public void pause(long millis) {
        try {
            var unused = stopped.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            stop();
        }
        requireRunning();
    }

    /** Waits for a result, for at most the given time. */
    public <T> T await(CompletableFuture<T> result, Duration limit) throws IOException {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            requireRunning();
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (System.nanoTime() - end > 0) {
                    throw new IOException("no answer within " + limit.toSeconds() + " s", e);
                }
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                throw new IOException(cause.getMessage(), cause);
            } catch (InterruptedException e) {
                stop();
            }
        }
    }
}
