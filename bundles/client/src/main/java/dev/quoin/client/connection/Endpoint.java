package dev.quoin.client.connection;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One connection, the attempts that are open on it, and whether it makes progress. Times are {@link System#nanoTime}.
 *
 * <p>A connection is judged as a whole: it has <em>stalled</em> if it has made no progress for {@link #STALL_TICKS} since a probe was
 * sent. Progress is any response that only a member that applies entries can give, and any data that the probe has to wait behind.
 * Other responses do not count, because a member whose disk hangs still answers pings, health checks, renewals and serializable reads.
 *
 * <p>A probe is sent when a call is overdue or has failed, and every 5 s while the connection has watches but shows no
 * progress. A stall takes a second. A silent connection gets another second for each 32 KiB of large requests that are
 * on their way.
 */
final class Endpoint {
    /** An attempt without a response causes a probe after so many ticks, and then at half its age. */
    static final int SLOW_TICKS = 2;

    static final int STALL_TICKS = 4;

    /** A wait is evidence only if it is so many times as long as a read that has passed meanwhile. */
    private static final int SLOWDOWN_MIN = 4;

    /** The longest time between the probes of an endpoint that is late or has open attempts. */
    private static final int PROBE_TICKS_MAX = 20;

    private static final int OPEN_PROBES_MAX = 6;

    /** Nothing is heard from a member while a request is on its way to it. At the default tick, this allows for 256 kbit/s. */
    private static final int UPLOAD_BYTES_PER_TICK = 8 << 10;

    /** For so long after a lost probe, other calls may be lost too. */
    private static final int LOSS_TICKS = 240;

    /** An endpoint without a connection is out of service after so many ticks. A balancer accepts one even for a silent member. */
    private static final int UNCONNECTED_TICKS = 6;

    /** gRPC's specification gives an attempt to connect 20 s. */
    private static final int CONNECT_TICKS_MAX = 80;

    private static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(365);

    record PassedRead(long sent, long answered) {
        long nanos() {
            return answered - sent;
        }
    }

    private record OpenProbe(long sent, CompletableFuture<Boolean> result) {}

    final Channel channel;
    final long tickNanos;
    private final LongSupplier clock;
    final Set<OpenAttempt> attempts = ConcurrentHashMap.newKeySet();

    /** When the last part of any response arrived, or the connection was made. */
    volatile long lastResponse;

    /** When a response last showed that the member applies entries. */
    volatile long lastApplied;

    volatile PassedRead lastRead;

    /** When it was last seen not to serve. The time until then is no evidence against another endpoint. */
    volatile long lastOutOfService;

    /** Whether a call has failed here since the last probe was sent. Calls that fail at once are never overdue. */
    volatile boolean callFailed;

    /** Whether a probe or a health check was sent at {@link #asked}, and nothing has shown since that the member serves. */
    private volatile boolean waiting;

    private volatile long asked;

    /** When the wait began, or data that was ahead of the probe last arrived. */
    private volatile long quietSince;

    private volatile boolean failed;
    private volatile long lastProbe;

    private final Set<OpenProbe> openProbes = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<Boolean> healthCheck = CompletableFuture.completedFuture(true);

    // Only the monitor's tick uses these.
    private int ticksUnconnected;
    private int ticksConnecting;
    private int lossTicksLeft;
    private long lastRegularProbe;
    private PassedRead readAtLastTick;

    /** A read that passed at least a tick ago. A member answers the reads that it has served together in any order. */
    private PassedRead settledRead;

    Endpoint(Channel channel, long tickNanos) {
        this(channel, tickNanos, System::nanoTime);
    }

    Endpoint(Channel channel, long tickNanos, LongSupplier clock) {
        this.channel = channel;
        this.tickNanos = tickNanos;
        this.clock = clock;
        long now = clock.getAsLong();
        lastResponse = now;
        lastOutOfService = now;
        lastProbe = now;
        lastRegularProbe = now;
        lastRead = new PassedRead(now, now);
        readAtLastTick = lastRead;
        settledRead = lastRead;
        lastApplied = now - NEVER_NANOS;
    }

    long now() {
        return clock.getAsLong();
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

    /**
     * Notes a part of a response.
     *
     * @param started when its call started
     * @param applied whether it shows that the member applies entries
     */
    void received(long started, boolean applied) {
        long now = now();
        lastResponse = now;
        if (applied) {
            lastApplied = now;
            stopWaiting();
        } else if (waiting && started - asked < 0) {
            quietSince = now;
        }
    }

    boolean isUnusedFor(int ticks) {
        return attempts.isEmpty() && ticksSince(lastResponse) >= ticks;
    }

    boolean isWaiting() {
        return waiting;
    }

    boolean isLate() {
        return waiting && ticksSince(quietSince) >= 1;
    }

    boolean hasJustBecomeLate() {
        return waiting && ticksSince(quietSince) == 1;
    }

    /** Whether new calls should prefer another endpoint. That destroys nothing, so it needs less evidence than a stall. */
    boolean isSuspect() {
        return waiting && (failed || ticksSince(quietSince) >= STALL_TICKS);
    }

    boolean isStalled() {
        return isStalledFor(STALL_TICKS);
    }

    private boolean isStalledFor(int ticks) {
        return waiting
                && ticksSince(quietSince) >= ticks
                && (!isSilent() || ticksSince(quietSince) >= ticks + uploadTicks());
    }

    private long uploadTicks() {
        return attempts.stream()
                .filter(attempt -> attempt.awaitsResponse() && attempt.started() - asked < 0)
                .mapToLong(attempt -> attempt.requestBytes() / UPLOAD_BYTES_PER_TICK)
                .sum();
    }

    boolean lacksConnection() {
        return ticksUnconnected > 0;
    }

    /** Whether it has stalled or had no connection, for at least so many ticks. */
    boolean isOutOfService(int ticks) {
        return isStalledFor(Math.max(ticks, STALL_TICKS)) || ticksUnconnected > Math.max(ticks, UNCONNECTED_TICKS);
    }

    /** Whether the member has sent anything during this wait, so that the network works. */
    boolean answers() {
        return waiting && lastResponse - asked > 0;
    }

    private boolean isSilent() {
        return lastResponse - quietSince <= 0;
    }

    /** Whether it has stalled, and has stayed so for some ticks during which the other has served. */
    boolean isOutdoneBy(Endpoint other, int ticks) {
        long since = quietSince - other.lastOutOfService > 0 ? quietSince : other.lastOutOfService;
        return waiting
                && other.lastRead.answered() - since > 0
                && other.isMuchFasterThan(since, ticks)
                && (!openProbes.isEmpty() || lastProbe - since >= 0)
                && !other.isSuspect()
                && other.isConnected()
                && isStalled();
    }

    private boolean isMuchFasterThan(long waitingSince, int ticksMin) {
        return ticksSince(waitingSince) >= ticksMin && now() - waitingSince > SLOWDOWN_MIN * lastRead.nanos();
    }

    private boolean isOvertaken(long started) {
        return settledRead.sent() - started > 0 && isMuchFasterThan(started, STALL_TICKS);
    }

    /**
     * Whether a balancer by call has probably given this attempt to a stalled member. A call that later probes overtake may just
     * be expensive, so that counts only on a connection on which they have also overtaken a probe.
     */
    boolean hasLost(OpenAttempt attempt) {
        return lossTicksLeft > 0 && attempt.awaitsResponse() && isOvertaken(attempt.started());
    }

    /** A slow member's health checks must not use up the call's time, so one answer during the wait is enough. */
    boolean needsHealthCheck(long waitingSince, long remainingNanos) {
        return remainingNanos > STALL_TICKS * tickNanos
                && lastResponse - waitingSince < 0
                && ticksSince(lastResponse) >= STALL_TICKS
                && !isSuspect();
    }

    /** Advances its counts, and dials at once if asked to. */
    void tick(boolean dial) {
        limitConnecting();
        ticksUnconnected = isConnected() ? 0 : ticksUnconnected + 1;
        if (ticksUnconnected > 0 || isSuspect()) {
            lastOutOfService = now();
        }
        if (ticksUnconnected > 0) {
            stopWaiting();
            if (dial) {
                resetBackoff();
            }
        }
        settledRead = readAtLastTick;
        readAtLastTick = lastRead;
        lossTicksLeft = Math.max(0, lossTicksLeft - 1);
        openProbes.forEach(probe -> {
            if (isOvertaken(probe.sent()) && probe.result().cancel(false)) {
                lossTicksLeft = LOSS_TICKS;
            }
        });
    }

    /** gRPC for Java waits for a server's first frame without a limit. */
    private void limitConnecting() {
        if (!(channel instanceof ManagedChannel managed) || managed.getState(false) != ConnectivityState.CONNECTING) {
            ticksConnecting = 0;
        } else if (++ticksConnecting > CONNECT_TICKS_MAX) {
            ticksConnecting = 0;
            managed.enterIdle();
        }
    }

    /**
     * @param callsAtRisk whether some endpoint that has attempts is late, so that they may need another
     * @param alone whether it is the only endpoint. Otherwise it has one probe at a time, which spares a cluster that is slow.
     */
    void probeIfDue(Probes probes, boolean callsAtRisk, boolean alone) {
        if (ticksUnconnected > 0) {
            return;
        }
        long unprobed = ticksSince(lastProbe);
        boolean due;
        if (waiting && !openProbes.isEmpty()) {
            // A balancer by call may give the next one to another member.
            due = unprobed >= Math.max(1, Math.min(ticksSince(asked) / 2, PROBE_TICKS_MAX));
        } else {
            due = ((callsAtRisk || callFailed) && unprobed >= SLOW_TICKS)
                    || (waiting && unprobed >= PROBE_TICKS_MAX)
                    || attempts.stream().anyMatch(attempt -> isOverdue(attempt, unprobed));
        }
        if (due) {
            boolean silent = waiting && isSilent();
            if (alone || openProbes.isEmpty()) {
                probe(probes);
            }
            if (silent) {
                var unused = checkHealth();
            }
        } else if (!waiting
                && ticksSince(lastRegularProbe) >= PROBE_TICKS_MAX
                && ticksSince(lastApplied) >= PROBE_TICKS_MAX
                && attempts.stream().anyMatch(attempt -> ticksSince(attempt.started()) >= STALL_TICKS)) {
            // The silence of a stream tells nothing.
            lastRegularProbe = now();
            probes.ifPermitted(() -> probe(probes));
        }
    }

    private boolean isOverdue(OpenAttempt attempt, long unprobed) {
        long age = ticksSince(attempt.started());
        return attempt.awaitsResponse()
                && age >= (attempt.isLogin() ? STALL_TICKS : SLOW_TICKS)
                && unprobed >= Math.min(age / 2, PROBE_TICKS_MAX);
    }

    void probe(Probes probes) {
        startWaiting();
        if (openProbes.size() >= OPEN_PROBES_MAX) {
            return;
        }
        long sent = now();
        lastProbe = sent;
        callFailed = false;
        OpenProbe probe = new OpenProbe(sent, probes.send(channel));
        openProbes.add(probe);
        Calls.onDone(probe.result(), (passed, cancelled) -> {
            openProbes.remove(probe);
            if (cancelled == null && passed) {
                lastRead = new PassedRead(sent, now());
                received(sent, true);
            } else if (cancelled == null) {
                failed = true;
            }
        });
    }

    /** Sends gRPC's health check, unless one is under way. The future completes after the outcome has been noted. */
    CompletableFuture<Boolean> checkHealth() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        synchronized (this) {
            if (!healthCheck.isDone()) {
                return healthCheck;
            }
            healthCheck = result;
        }
        startWaiting();
        CompletableFuture<Boolean> call = Probes.checkHealth(channel);
        Calls.onDone(result, (noted, cancelled) -> call.cancel(false));
        Calls.onDone(call, (serving, unanswered) -> {
            if (unanswered == null) {
                lastResponse = now();
            }
            if (unanswered != null || !serving) {
                failed = true;
            } else if (lastProbe - asked < 0) {
                stopWaiting();
            }
            result.complete(true);
        });
        return result;
    }

    private synchronized void startWaiting() {
        if (!waiting) {
            asked = now();
            quietSince = asked;
            failed = false;
            waiting = true;
        }
    }

    private void stopWaiting() {
        waiting = false;
    }

    boolean hasFailed() {
        return waiting && failed;
    }

    void cancelProbes() {
        openProbes.forEach(probe -> probe.result().cancel(false));
        healthCheck.cancel(false);
    }

    private long ticksSince(long time) {
        return (now() - time) / tickNanos;
    }
}
