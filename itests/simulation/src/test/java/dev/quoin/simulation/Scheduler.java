package dev.quoin.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Virtual time: runs what is to happen in the order of its time, on the one thread there is. */
final class Scheduler {

    /** A timer's shortest delay is 1 ms of a clock that may run fast. Threads, and a network without delay, take far less. */
    private static final long TIMER_NANOS_MIN = 900_000;

    private record Event(
            long at, boolean timer, long number, @Nullable MemberProcess owner, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private long now;
    private long number;
    private boolean timersStopped;

    /** Nanoseconds since the beginning of the world. */
    long now() {
        return now;
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(now);
    }

    /** Events so far: the measure of a simulation's length. */
    long events() {
        return number;
    }

    /** Something that belongs to no process. */
    void after(long nanos, Runnable task) {
        at(now + nanos, null, task);
    }

    void afterMillis(long millis, Runnable task) {
        after(TimeUnit.MILLISECONDS.toNanos(millis), task);
    }

    /** Something that a process does, if it still lives then. A time in the past is now. */
    void at(long nanos, @Nullable MemberProcess owner, Runnable task) {
        boolean timer = nanos - now >= TIMER_NANOS_MIN;
        if (!(timer && timersStopped)) {
            events.add(new Event(Math.max(nanos, now), timer, number++, owner, task));
        }
    }

    /** Drops every present and future event with the delay of a timer, whichever class scheduled it. */
    void stopTimers() {
        timersStopped = true;
        events.removeIf(Event::timer);
    }

    /** Whether no event is left, which happens only after {@link #stopTimers}. */
    boolean idle() {
        return events.isEmpty();
    }

    /** Lets the next thing happen; the process that did it, or null. */
    @Nullable
    MemberProcess step() {
        Event event = events.remove();
        now = event.at();
        if (event.owner() == null) {
            event.task().run();
        } else {
            event.owner().run(event.task());
        }
        return event.owner();
    }
}
