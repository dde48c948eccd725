package dev.quoin.junit;

import dev.quoin.embedded.runtime.Installation;
import dev.quoin.embedded.runtime.OwnThread;
import dev.quoin.embedded.runtime.TemporaryDirectory;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * One member of a {@link Cluster}, which runs in its own OSGi framework in this JVM. It keeps its addresses and data
 * across restarts.
 *
 * <p>The methods are thread-safe. Each action blocks until it is complete, and throws {@link ClusterException} if it
 * fails.
 */
public final class Member {
    private final MemberPlace place;
    private final Installation installation;
    private final Delays delays;
    private volatile @Nullable MemberRun run;

    Member(MemberPlace place, Installation installation, Delays delays) {
        this.delays = delays;
        this.place = place;
        this.installation = installation;
    }

    /** Returns the member's name in the cluster, such as {@code m0}. */
    public String name() {
        return place.name();
    }

    /** Returns the URL at which the member serves gRPC and HTTP clients. */
    public URI clientUrl() {
        return place.clientUrl();
    }

    /** Returns the URL at which the member listens for other members. */
    public URI peerUrl() {
        return place.peerUrl();
    }

    /** Returns the URL at which the member serves {@code /metrics} and {@code /health}, always without TLS. */
    public URI metricsUrl() {
        return place.metricsUrl();
    }

    /** Returns the member's current data directory. The path changes with each {@link #kill}. */
    public Path dataDirectory() {
        return place.data();
    }

    /** Returns the member's log file, which is deleted when the cluster is closed. */
    public Path log() {
        return place.log();
    }

    /**
     * Returns the PEM file with the member's generated certificate, which clients must trust. It exists only with
     * {@link Tls#auto()}.
     */
    public Path certificate() {
        return place.data().resolve("fixtures").resolve("client").resolve("cert.pem");
    }

    /** Returns whether the member has been started, and has not been stopped or killed since. */
    public boolean isRunning() {
        return run != null;
    }

    /**
     * Returns whether the member believes that it is the leader. An isolated leader still believes so for a short time.
     */
    public boolean isLeader() {
        return isRunning() && Metric.read(metricsUrl(), "etcd_server_is_leader") == 1;
    }

    /**
     * Starts a stopped member and waits until it serves clients, which requires a running majority. The member starts
     * without any earlier isolation or delay. Nothing happens if it is already running.
     */
    public void start() {
        apart("start", () -> {
            launch();
            return this;
        });
    }

    /** Stops the member gracefully: it transfers its leadership and closes its store. */
    public void stop() {
        apart("stop", () -> {
            end();
            return this;
        });
    }

    /**
     * Simulates a crash by SIGKILL. The member drops its connections without transferring leadership. Its next start
     * recovers from its files as they were at that moment, which hold every write that it acknowledged.
     */
    public void kill() {
        apart("kill", () -> {
            abandon();
            return this;
        });
    }

    /** Stops the member gracefully if it is running, and then starts it. */
    public void restart() {
        apart("restart", () -> {
            end();
            launch();
            return this;
        });
    }

    /**
     * Partitions the member from the other members, in both directions, until {@link #heal} or a restart. Existing peer
     * connections are closed, and new ones fail. Clients can still reach the member.
     */
    public void isolate() {
        apart("isolate", () -> {
            running().isolate();
            return this;
        });
    }

    /**
     * Adds time to each round trip between this member and the others, half in each direction, until {@link #heal} or a start.
     * Between two delayed members the longer delay counts. Connections stay open, and clients are not delayed.
     *
     * @param roundTrip replaces this member's earlier delay; it should stay well below the election timeout
     * @throws IllegalArgumentException if {@code roundTrip} is negative
     */
    public void delay(Duration roundTrip) {
        if (roundTrip.isNegative()) {
            throw new IllegalArgumentException("a delay must be zero or positive, not " + roundTrip);
        }
        apart("delay", () -> {
            running();
            delays.set(peerUrl(), roundTrip);
            return this;
        });
    }

    /** Removes this member's network faults, as set by {@link #isolate} and {@link #delay}. */
    public void heal() {
        apart("heal", () -> {
            running().heal();
            delays.set(peerUrl(), Duration.ZERO);
            return this;
        });
    }

    /**
     * Moves the member's data to another storage engine, such as {@code xodus}, {@code mvstore} or {@code memory},
     * while it keeps serving.
     */
    public void switchBackend(String backend) {
        apart("switch", () -> {
            running().switchBackend(backend);
            return this;
        });
    }

    /**
     * Looks up an OSGi service in the member's framework, and returns empty if none matches.
     *
     * @param type the service interface, which must be a JDK type because the test does not share the bundles' classes
     * @param filter an OSGi filter expression, or the empty string for any service of the type
     */
    public <T> Optional<T> service(Class<T> type, String filter) {
        return apart("service", () -> Optional.ofNullable(type.cast(running().service(type.getName(), filter))));
    }

    boolean isIsolated() {
        MemberRun current = run;
        return current != null && current.isIsolated();
    }

    interface AuthStep {
        void run(AuthCalls calls) throws Exception;
    }

    void withAuthCalls(AuthStep step) {
        apart("auth", () -> {
            step.run(AuthCalls.to(running(), installation.loader()));
            return this;
        });
    }

    private <T> T apart(String what, Callable<T> work) {
        return OwnThread.await(
                OwnThread.start("quoin-" + what + "-" + name(), installation.loader(), work), ClusterException::of);
    }

    /** On the caller's thread. */
    synchronized void launch() throws Exception {
        if (run != null) {
            return;
        }
        delays.set(peerUrl(), Duration.ZERO);
        MemberRun starting = MemberRun.prepare(installation, place);
        try {
            starting.start();
            starting.follow(delays);
            run = starting;
        } catch (Exception | Error failure) {
            try {
                starting.close();
            } catch (Exception closing) {
                failure.addSuppressed(closing);
            }
            throw failure;
        }
    }

    /** On the caller's thread. */
    synchronized void end() throws Exception {
        MemberRun ending = run;
        run = null;
        if (ending != null) {
            ending.close();
        }
    }

    private synchronized void abandon() throws Exception {
        MemberRun ending = running();
        ending.isolate();
        ending.closePorts();
        Path left = place.data();
        Path image = place.nextData();
        DataImage.take(left, image);
        // From here on, whatever the old run does is ignored.
        run = null;
        ending.close();
        place.data(image);
        TemporaryDirectory.delete(left);
    }

    private MemberRun running() {
        MemberRun current = run;
        if (current == null) {
            throw new IllegalStateException(name() + " is not running; call its start() first");
        }
        return current;
    }

    @Override
    public String toString() {
        return name() + " at " + clientUrl() + (isRunning() ? "" : ", stopped");
    }
}
