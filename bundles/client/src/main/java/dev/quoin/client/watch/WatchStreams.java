package dev.quoin.client.watch;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.connection.Tokens;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Spreads the watchers of one channel over a few streams, and decides what becomes of them when a stream ends or refuses one.
 * A working watcher is not moved without need, because a quiet one would resume at a revision that may be compacted.
 */
public final class WatchStreams {
    private static final long REOPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TOKEN_RENEWALS_MAX = 3;

    /** A supplier is asked once a second, so a watch that has worked waits at least five minutes for a valid token. */
    private static final int SUPPLIED_RENEWALS_MAX = 300;

    /** The transport ends a whole stream at its limit, so up to this size a smaller limit is applied to each watcher instead. */
    private static final int STREAM_MESSAGE_BYTES = 64 << 20;

    final CallOptions options;
    final int receiveBytesMax;
    final Connection connection;
    final Channel channel;
    final RevisionCheck revisions;

    /** The bytes that wait for the listeners of all watches. */
    final AtomicLong backlog = new AtomicLong();

    private final Set<Watcher> all = new LinkedHashSet<>();
    private final Set<Watcher> waiting = new LinkedHashSet<>();

    /** The watchers of locks and caches, which do not queue behind the application's. */
    private final Set<Watcher> waitingFirst = new LinkedHashSet<>();

    /** The streams that take new watchers. */
    private final List<WatchStream> shared = new ArrayList<>();

    private final DelayedTask reopening;
    private final Semaphore callerStreams;

    public WatchStreams(Connection connection, Channel channel) {
        this.connection = connection;
        this.channel = channel;
        boolean dials = connection.transport.dials();
        receiveBytesMax = dials ? connection.settings.maxReceiveBytes : Integer.MAX_VALUE;
        options = dials
                ? CallOptions.DEFAULT.withMaxInboundMessageSize(Math.max(receiveBytesMax, STREAM_MESSAGE_BYTES))
                : CallOptions.DEFAULT;
        callerStreams =
                new Semaphore(dials && channel.equals(connection.channel) ? 0 : connection.settings.callerStreams);
        revisions = new RevisionCheck(connection, channel, all);
        reopening = new DelayedTask(connection.transport, this::assign);
    }

    /**
     * Starts a watcher of the application, from the caller's thread. An interceptor may take its headers from that thread, so the
     * first watchers of a channel that can have interceptors open their streams there, and share them with no other.
     */
    void startForCaller(Watcher watcher) {
        if (connection.endpoints.isClosed() || !callerStreams.tryAcquire()) {
            connection.transport.loop.execute(watcher::start);
            return;
        }
        WatchStream stream = SafeCaller.closeOnFailure(callerStreams::release, () -> {
            WatchStream opened = new WatchStream(this);
            opened.openOnCallersThread(callerStreams::release);
            return opened;
        });
        connection.transport.loop.execute(() -> {
            if (stream.hasEnded()) {
                watcher.start();
            } else {
                all.add(watcher);
                revisions.watchersChanged();
                stream.add(watcher);
            }
        });
    }

    void add(Watcher watcher) {
        all.add(watcher);
        revisions.watchersChanged();
        queueOf(watcher).add(watcher);
        assign();
    }

    void remove(Watcher watcher) {
        all.remove(watcher);
        revisions.watchersChanged();
        detach(watcher);
    }

    void detach(Watcher watcher) {
        queueOf(watcher).remove(watcher);
        if (watcher.stream != null) {
            watcher.stream.remove(watcher);
        }
    }

    private Set<Watcher> queueOf(Watcher watcher) {
        return watcher.resumes ? waiting : waitingFirst;
    }

    /** Gives the waiting watchers to new streams, or else to the smallest ones that are not creating another. */
    void assign() {
        shared.removeIf(stream -> !stream.endpoints.equals(connection.endpoints.names()));
        while (!reopening.isScheduled()
                && !connection.endpoints.isClosed()
                && !(waiting.isEmpty() && waitingFirst.isEmpty())) {
            if (shared.size() < connection.settings.watchStreams) {
                shared.add(new WatchStream(this));
            }
            Optional<WatchStream> idle =
                    shared.stream().filter(WatchStream::isIdle).min(Comparator.comparingInt(WatchStream::size));
            if (idle.isEmpty()) {
                return;
            }
            Watcher next =
                    (waitingFirst.isEmpty() ? waiting : waitingFirst).iterator().next();
            queueOf(next).remove(next);
            idle.get().add(next);
        }
    }

    /** Moves watchers to a new stream that takes no others. */
    @CanIgnoreReturnValue
    WatchStream isolate(List<Watcher> watchers) {
        WatchStream stream = new WatchStream(this);
        for (Watcher watcher : watchers) {
            detach(watcher);
            stream.add(watcher);
        }
        return stream;
    }

    void replace(WatchStream stale, WatchStream fresh) {
        if (shared.remove(stale)) {
            shared.add(fresh);
        }
    }

    /**
     * Handles a watcher that the server has refused or canceled.
     *
     * @param olderToken whether the stream was opened for an earlier watcher, so that the client may have a newer token
     */
    void canceled(WatchStream stream, Watcher watcher, WatchResponse response, boolean olderToken) {
        boolean rejected = Tokens.isRejection(response.getCancelReason());
        // etcd 3.4 reports an expired token as a missing permission.
        boolean denied = response.getCancelReason().contains("permission denied");
        boolean deniedAtResume = denied && response.getCreated() && watcher.wasCreated() && watcher.tokenRenewals == 0;
        if (olderToken && (rejected || denied)) {
            isolate(List.of(watcher)).refusedBy = stream;
        } else if ((rejected || deniedAtResume) && countRenewal(watcher) && connection.tokens.invalidate()) {
            shared.remove(stream);
            reopen(watcher);
        } else {
            watcher.canceled(response);
        }
    }

    void ended(WatchStream stream, List<Watcher> watchers, Status status) {
        shared.remove(stream);
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && watchers.size() > 1) {
            // A message that is too large ends the stream without naming its watcher, so bisection finds that one.
            isolate(watchers.subList(0, watchers.size() / 2));
            isolate(watchers.subList(watchers.size() / 2, watchers.size()));
        } else {
            boolean renewed = Tokens.isRejection(status.getDescription()) && connection.tokens.invalidate();
            for (Watcher watcher : watchers) {
                if ((watcher.resumes && RetryPolicy.mayReopen(status)) || (renewed && countRenewal(watcher))) {
                    reopen(watcher);
                } else {
                    watcher.fail(
                            status.isOk() ? Status.UNAVAILABLE.withDescription("the server ended the watch") : status);
                }
            }
        }
        assign();
    }

    private boolean countRenewal(Watcher watcher) {
        int limit =
                watcher.wasCreated() && connection.tokens.areSupplied() ? SUPPLIED_RENEWALS_MAX : TOKEN_RENEWALS_MAX;
        return ++watcher.tokenRenewals <= limit;
    }

    private void reopen(Watcher watcher) {
        reopening.schedule(REOPEN_NANOS);
        detach(watcher);
        watcher.start();
    }
}
