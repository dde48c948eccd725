package dev.quoin.client.connection;

import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.health.HealthCheckRequest;
import dev.quoin.rpc.health.HealthCheckResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One member's channel, the attempts that are open on it, and the outcome of its probes. Times are {@link System#nanoTime}. */
final class Endpoint {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

    /** An attempt of a call, as {@link Monitor} sees it. */
    interface OpenAttempt {
        long started();

        boolean isAnswered();

        /** When the last large part of a response arrived; until then, when the attempt started. */
        long lastReceived();

        /** Ends the attempt if its call can go on at another endpoint. */
        void abandon();

        /** Returns a read that this attempt's caller is permitted, if one is known. */
        default @Nullable ProbeRead permittedRead() {
            return null;
        }

        /** Whether it is a stream that waits for further responses, so that its silence tells nothing. */
        default boolean isLasting() {
            return false;
        }
    }

    enum Probe {
        /** gRPC's health check, which shows that the process runs. */
        HEALTH,
        /** A linearizable read, which also needs a leader and the store. */
        READ
    }

    record PassedRead(long answered, long nanos) {}

    final Channel channel;
    final Set<OpenAttempt> attempts = ConcurrentHashMap.newKeySet();

    /** When the last part of a response to a call or a probe arrived, or the connection was made. */
    volatile long lastResponse = System.nanoTime();

    volatile long lastProbe = lastResponse;

    /** The last {@link Probe#READ} that passed. */
    volatile PassedRead lastRead = new PassedRead(lastResponse, 0);

    /** When the first probe after the last one that passed was sent; valid while {@link #unconfirmed}. */
    volatile long unconfirmedSince;

    volatile boolean unconfirmed;
    volatile boolean probeFailed;

    /** Whether a call has failed here since the last read was sent. Calls that fail at once are never overdue. */
    volatile boolean callFailed;

    /** For how many ticks in a row it has had no connection. Only the monitor uses it. */
    int ticksUnconnected;

    private int ticksConnecting;
    private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(true);
    private volatile CompletableFuture<?> probeCall = probe;

    Endpoint(Channel channel) {
        this.channel = channel;
    }

    /** Starts to connect if it is not. A call on a channel that was shut down fails at once, so that counts as connected. */
    boolean isConnected() {
        ConnectivityState state =
                channel instanceof ManagedChannel managed ? managed.getState(true) : ConnectivityState.READY;
        return state == ConnectivityState.READY || state == ConnectivityState.SHUTDOWN;
    }

    /** Ends the wait between two attempts to connect, which gRPC lets grow to two minutes. */
    void resetBackoff() {
        if (channel instanceof ManagedChannel managed) {
            managed.resetConnectBackoff();
        }
    }

    /** Called once a tick. gRPC for Java waits for a server's first frame without a limit. */
    void limitConnecting(int ticksMax) {
        if (!(channel instanceof ManagedChannel managed) || managed.getState(false) != ConnectivityState.CONNECTING) {
            ticksConnecting = 0;
        } else if (++ticksConnecting > ticksMax) {
            ticksConnecting = 0;
            managed.enterIdle();
        }
    }

    /** Sends a probe, unless one is under way. Completes with whether it passed, after the fields have the outcome. */
    CompletableFuture<Boolean> probe(Probe kind) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        synchronized (this) {
            if (!probe.isDone()) {
                return probe;
            }
            probe = result;
            lastProbe = System.nanoTime();
            if (kind == Probe.READ) {
                callFailed = false;
            }
            if (!unconfirmed) {
                unconfirmedSince = lastProbe;
                unconfirmed = true;
            }
        }
        Calls.onDone(send(kind), (serving, failure) -> {
            // A refusal for the lack of a token is an answer too.
            boolean passed = failure == null ? serving : !RetryPolicy.blamesEndpoint(Status.fromThrowable(failure));
            if (passed) {
                lastResponse = System.nanoTime();
                if (kind == Probe.READ) {
                    lastRead = new PassedRead(lastResponse, lastResponse - lastProbe);
                }
                forgetProbes();
            } else {
                probeFailed = true;
            }
            result.complete(passed);
        });
        return result;
    }

    private CompletableFuture<Boolean> send(Probe kind) {
        // The application's executor may be busy, which says nothing about the member.
        CallOptions options = Calls.withTimeout(PROBE_TIMEOUT).withExecutor(Runnable::run);
        if (kind == Probe.HEALTH) {
            return track(Calls.map(
                    Calls.unary(channel, HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(), options),
                    response -> response.getStatus() != HealthCheckResponse.ServingStatus.NOT_SERVING));
        }
        for (OpenAttempt attempt : attempts) {
            ProbeRead permitted = attempt.permittedRead();
            if (permitted != null) {
                // A stalled member can refuse an expired token, or a user who is at a rate limit.
                return track(permitted.send(channel, options))
                        .exceptionallyCompose(failure -> RetryPolicy.isOutcomeUnknown(Status.fromThrowable(failure))
                                ? CompletableFuture.failedFuture(failure)
                                : track(ProbeRead.anonymous().send(channel, options)));
            }
        }
        return track(ProbeRead.anonymous().send(channel, options));
    }

    private CompletableFuture<Boolean> track(CompletableFuture<Boolean> call) {
        probeCall = call;
        return call;
    }

    synchronized boolean awaitsProbe() {
        return !probe.isDone();
    }

    void forgetProbes() {
        unconfirmed = false;
        probeFailed = false;
    }

    void cancelProbe() {
        probeCall.cancel(false);
    }
}
