package dev.quoin.server.peers;

import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.server.RaftStatistics;
import dev.quoin.api.server.RaftStatistics.Appends;
import dev.quoin.api.server.RaftStatistics.Follower;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the append messages that a member sends and receives, for {@code /v2/stats}. Any thread. */
public final class AppendTraffic {

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final String name;
    private final long self;
    private final Clock clock;
    private final Instant started;
    private final Rate received = new Rate();
    private final Rate sent = new Rate();
    private final Map<Long, RoundTrips> followers = new HashMap<>();
    private long leader;
    private Instant leaderSince;

    public AppendTraffic(String name, long self, Clock clock) {
        this.name = name;
        this.self = self;
        this.clock = clock;
        this.started = Instant.ofEpochMilli(clock.wallMillis());
        this.leaderSince = started;
    }

    /** Notes the current leader; 0, for none, changes nothing. */
    public synchronized void leader(long id) {
        if (id != 0 && id != leader) {
            leader = id;
            leaderSince = Instant.ofEpochMilli(clock.wallMillis());
            followers.clear();
        }
    }

    void sent(Message message) {
        if (message.type() == MessageType.APP) {
            appendSent(message, bytes(message), clock.nanos());
        }
    }

    void received(Message message) {
        if (message.type() == MessageType.APP) {
            appendReceived(bytes(message), clock.nanos());
        } else if (message.type() == MessageType.APP_RESP) {
            acknowledged(message, clock.nanos());
        }
    }

    synchronized void unreachable(long id) {
        if (leader == self) {
            RoundTrips trips = follower(id);
            trips.failures++;
            trips.timing = false;
        }
    }

    /** The figures now; of followers, only those that are still members. */
    public synchronized RaftStatistics statistics(List<Long> members) {
        Map<Long, Follower> figures = new LinkedHashMap<>();
        for (long id : members) {
            if (leader == self && id != self) {
                figures.put(id, follower(id).figures());
            }
        }
        long now = clock.nanos();
        return new RaftStatistics(
                name, self, started, leader, leaderSince, received.figures(now), sent.figures(now), figures);
    }

    private synchronized void appendSent(Message message, long bytes, long now) {
        sent.add(bytes, now);
        RoundTrips trips = follower(message.to());
        // A follower may leave an empty append unanswered, and its round trip would then last until the next write.
        if (!trips.timing && !message.entries().isEmpty()) {
            trips.timing = true;
            trips.timedIndex = message.index() + message.entries().size();
            trips.sentNanos = now;
        }
    }

    private synchronized void appendReceived(long bytes, long now) {
        received.add(bytes, now);
    }

    private synchronized void acknowledged(Message response, long now) {
        RoundTrips trips = followers.get(response.from());
        if (trips == null) {
            return;
        }
        if (response.reject()) {
            trips.timing = false;
            return;
        }
        trips.successes++;
        if (trips.timing && response.index() >= trips.timedIndex) {
            trips.timing = false;
            trips.add((now - trips.sentNanos) / 1e6);
        }
    }

    private RoundTrips follower(long id) {
        return followers.computeIfAbsent(id, key -> new RoundTrips());
    }

    private static long bytes(Message message) {
        long bytes = 0;
        for (Entry entry : message.entries()) {
            bytes += entry.size();
        }
        return bytes;
    }

    /** Round trips to one follower; one append at a time is timed. */
    private static final class RoundTrips {
        boolean timing;
        long timedIndex;
        long sentNanos;
        long successes;
        long failures;
        private long samples;
        private double current;
        private double sum;
        private double squares;
        private double minimum;
        private double maximum;

        void add(double millis) {
            minimum = samples == 0 ? millis : Math.min(minimum, millis);
            maximum = Math.max(maximum, millis);
            current = millis;
            sum += millis;
            squares += millis * millis;
            samples++;
        }

        Follower figures() {
            double average = sum / Math.max(1, samples);
            double variance = Math.max(0, squares / Math.max(1, samples) - average * average);
            return new Follower(successes, failures, current, average, Math.sqrt(variance), minimum, maximum);
        }
    }

    /** The count of all messages, and the times and sizes of the latest. */
    private static final class Rate {
        private static final int WINDOW = 200;

        private final long[] nanos = new long[WINDOW];
        private final long[] sizes = new long[WINDOW];
        private long count;
        private int filled;

        void add(long bytes, long now) {
            if (idle(now)) {
                filled = 0;
            }
            int slot = (int) (count++ % WINDOW);
            nanos[slot] = now;
            sizes[slot] = bytes;
            filled = Math.min(WINDOW, filled + 1);
        }

        Appends figures(long now) {
            double seconds = idle(now) ? 0 : (nanos[slot(1)] - nanos[slot(filled)]) / 1e9;
            if (seconds <= 0) {
                return new Appends(count, 0, 0);
            }
            long bytes = 0;
            for (int back = 1; back <= filled; back++) {
                bytes += sizes[slot(back)];
            }
            return new Appends(count, filled / seconds, bytes / seconds);
        }

        private boolean idle(long now) {
            return filled == 0 || now - nanos[slot(1)] > SECOND_NANOS;
        }

        private int slot(int back) {
            return (int) ((count - back) % WINDOW);
        }
    }
}
