package dev.quoin.client.watch;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Ends the watchers that have passed revisions which the store no longer has, or that began in another cluster, as after a restore. They would otherwise skip all
 * events up to their old revision. It also runs periodically, because a proxy keeps its clients' streams open through a restore.
 * The same reads find the streams whose member has stalled.
 *
 * <p>The check runs every 5 s, and whenever a watch resumes.
 */
public final class RevisionCheck {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A member audits each refusal, so the interval doubles so often while the reads are refused, at every second one. */
    private static final int DOUBLINGS_MAX = 8;

    private final Connection connection;
    private final Channel channel;
    private final Set<Watcher> watchers;
    private final DelayedTask next;
    private final List<LongConsumer> interested = new ArrayList<>();
    private boolean reading;
    private boolean urgent;
    private int failures;
    private int refusalsInARow;
    private long streamsChecked = System.nanoTime();

    RevisionCheck(Connection connection, Channel channel, Set<Watcher> watchers) {
        this.connection = connection;
        this.channel = channel;
        this.watchers = watchers;
        next = new DelayedTask(connection.transport, this::read);
    }

    public static Status wentBackwards(long from, long to) {
        return Status.ABORTED.withDescription("the store's revision went backwards from " + from + " to " + to
                + ", as it does after a restore; the keys must be read again");
    }

    /** A proxy may leave the ID out. */
    public static boolean isOtherCluster(long known, ResponseHeader header) {
        return known != 0 && header.getClusterId() != 0 && header.getClusterId() != known;
    }

    public static Status otherCluster(long known, ResponseHeader header) {
        return Status.ABORTED.withDescription("the cluster's ID has changed from " + Long.toHexString(known) + " to "
                + Long.toHexString(header.getClusterId())
                + ", as it does after a restore; the keys must be read again");
    }

    void watchersChanged() {
        if (watchers.isEmpty()) {
            next.cancel();
        } else {
            int doublings = Math.min(DOUBLINGS_MAX, refusalsInARow / 2);
            next.schedule(connection.settings.checkInterval.toNanos() << doublings);
        }
    }

    /** Checks at once, and tells the store's revision if the read succeeds. */
    void checkNow(LongConsumer action) {
        interested.add(action);
        checkNow();
    }

    void checkNow() {
        urgent = true;
        read();
    }

    private void read() {
        if (reading) {
            return;
        }
        // A linearizable read is at least as new as what was seen before it was sent, but not as what arrives
        // meanwhile.
        List<Watcher> checked = List.copyOf(watchers);
        long[] passed = checked.stream().mapToLong(Watcher::passedRevision).toArray();
        long[] clusters = checked.stream().mapToLong(Watcher::clusterId).toArray();
        if (checked.isEmpty()) {
            watchersChanged();
            return;
        }
        reading = true;
        boolean wasUrgent = urgent;
        urgent = false;
        // After a failure it takes another key, since the user may have lost the permission for this one.
        RangeRequest probe = KeyRange.revisionProbe(
                checked.get(Math.floorMod(failures, checked.size())).key());
        Calls.onDone(
                connection.callOnLoop(channel, KVGrpc.getRangeMethod(), probe, Calls.withTimeout(READ_TIMEOUT)),
                (response, failure) -> {
                    reading = false;
                    if (failure == null) {
                        refusalsInARow = 0;
                        compare(checked, passed, clusters, response.getHeader());
                        checkStreams(response.getHeader());
                    } else {
                        failures++;
                        Status status = Status.fromThrowable(failure);
                        refusalsInARow += RetryPolicy.isOutcomeUnknown(status) ? 0 : 1;
                        urgent |= wasUrgent && RetryPolicy.blamesEndpoint(status);
                    }
                    interested.clear();
                    next.cancel();
                    if (urgent) {
                        next.schedule(RETRY_NANOS);
                    }
                    watchersChanged();
                });
    }

    private void checkStreams(ResponseHeader read) {
        long now = System.nanoTime();
        boolean probes = !connection.settings.keepAliveTime.isZero();
        if (probes && now - streamsChecked >= connection.settings.checkInterval.toNanos()) {
            streamsChecked = now;
            List<WatchStream> open = watchers.stream()
                    .map(watcher -> watcher.stream)
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
            open.forEach(stream -> stream.checkAgainst(read));
        }
    }

    private void compare(List<Watcher> checked, long[] passed, long[] clusters, ResponseHeader header) {
        long revision = header.getRevision();
        for (int i = 0; i < passed.length; i++) {
            if (revision < passed[i]) {
                checked.get(i).fail(wentBackwards(passed[i], revision));
            } else if (isOtherCluster(clusters[i], header)) {
                checked.get(i).fail(otherCluster(clusters[i], header));
            }
        }
        List.copyOf(interested).forEach(action -> action.accept(revision));
    }
}
