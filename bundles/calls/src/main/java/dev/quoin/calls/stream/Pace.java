package dev.quoin.calls.stream;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets the watch streams of one thread pause while it sends very many responses, so that each watcher's next events share a
 * response. A client works several times as long for a response as for a further event in it. Without the pause, the responses
 * would wait in the connection and in the client, where they cannot be merged.
 *
 * <p>Each response books some of the thread's future time, and its sender pauses until all that is booked has passed. So nothing
 * waits below 20,000 responses a second, and neither does the first event after a quiet time. A sender also pauses only while its
 * events overlap, that is, while a watcher gets a new one before the last has been sent. Otherwise there would be nothing to
 * merge, as with a writer that waits for its watchers. It is not thread-safe.
 */
public final class Pace {
    private static final long RESPONSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The longest pause, and so the most that an event is delayed. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private final LongSupplier nanoTime;
    private long bookedUntil;

    /** @param nanoTime a monotonic clock, in nanoseconds */
    public Pace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.bookedUntil = nanoTime.getAsLong();
    }

    /** Returns the state of a new sender, which does not pause. */
    public Sender sender() {
        return new Sender();
    }

    /** One stream, or a group of watchers that get the same events. */
    public final class Sender {
        private long pausedUntil = nanoTime.getAsLong();
        private boolean overlaps;

        private Sender() {}

        /** Records that so many responses have been sent, and whether their events overlapped. */
        public void sent(int responses, boolean overlapped) {
            if (responses > 0) {
                long now = nanoTime.getAsLong();
                long booked = Math.max(0, bookedUntil - now) + responses * RESPONSE_NANOS;
                bookedUntil = now + Math.min(booked, PAUSE_NANOS_MAX);
                pausedUntil = bookedUntil;
                overlaps = overlapped;
            }
        }

        /** Records that an event arrived while the last responses were being sent. */
        public void overlapped() {
            overlaps = true;
        }

        /** Returns the whole milliseconds that new events should wait; 0 if they should be sent now. */
        public long pauseMillis() {
            return overlaps ? TimeUnit.NANOSECONDS.toMillis(Math.max(0, pausedUntil - nanoTime.getAsLong())) : 0;
        }
    }
}
