package dev.quoin.server.service.auth;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Holds the requests that set a password until a new cluster has its version, and asks for that version to be decided now.
 *
 * <p>No entry is right before then. One with the password would leave it readable in every WAL. One with the hash alone would give
 * the user an empty password on a member that turns out to be etcd 3.4. Any thread.
 */
final class HeldPasswords implements AutoCloseable {
    static final int HELD_MAX = 1_000;
    static final long HELD_MILLIS_MAX = 30_000;

    private static final long TICK_MILLIS = 50;
    private static final long DECIDE_MILLIS = 500;

    /** A request fails this long before its deadline, so that its client learns the reason. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Held(Reply<?> reply, Runnable proceed, long untilMillis) {}

    private final BooleanSupplier undecided;
    private final Runnable decide;
    private final Repeater ticks;

    // Guarded by this.
    private final List<Held> held = new ArrayList<>();
    private long nowMillis;
    private long decideAtMillis;
    private boolean closed;

    /** @param decide is called repeatedly while a request waits, and must not block */
    HeldPasswords(BooleanSupplier undecided, Runnable decide, MemberExecutors executors) {
        this.decide = decide;
        this.undecided = undecided;
        this.ticks = new Repeater(executors, "quoin-held-passwords", TICK_MILLIS, this::tick);
    }

    /** Runs {@code proceed} once the version is decided, or fails the reply. */
    void whenDecided(Reply<?> reply, Runnable proceed) {
        if (!undecided.getAsBoolean()) {
            proceed.run();
        } else if (!hold(reply, proceed)) {
            reply.failed(refusal());
        }
    }

    private synchronized boolean hold(Reply<?> reply, Runnable proceed) {
        ticks.wake();
        return !closed && held.size() < HELD_MAX && held.add(new Held(reply, proceed, nowMillis + HELD_MILLIS_MAX));
    }

    private boolean tick() {
        boolean decided = !undecided.getAsBoolean();
        List<Held> due = new ArrayList<>();
        boolean more;
        boolean asks;
        synchronized (this) {
            nowMillis += TICK_MILLIS;
            held.removeIf(one ->
                    (decided || nowMillis >= one.untilMillis || one.reply.nanosLeft() < MARGIN_NANOS) && due.add(one));
            more = !held.isEmpty();
            asks = more && nowMillis >= decideAtMillis;
            if (asks) {
                decideAtMillis = nowMillis + DECIDE_MILLIS;
            }
        }
        if (asks) {
            decide.run();
        }
        for (Held one : due) {
            if (decided) {
                one.proceed.run();
            } else {
                one.reply.failed(refusal());
            }
        }
        return more;
    }

    private static MemberException refusal() {
        return new MemberException(
                EtcdError.Code.UNAVAILABLE,
                "etcdserver: a new cluster takes no password until a majority of its members have told their versions;"
                        + " start or remove the missing members, and try again");
    }

    @Override
    public void close() {
        List<Held> left;
        synchronized (this) {
            closed = true;
            left = List.copyOf(held);
            held.clear();
        }
        ticks.close();
        left.forEach(one -> one.reply.failed(new MemberException(EtcdError.STOPPED)));
    }
}
