package dev.quoin.itests.operations.torture;

/** Reads a number from one member's local state, such as its revision. The number must never go back. */
final class Observer extends Client {
    private static final long PAUSE_MILLIS = 300;

    @FunctionalInterface
    interface Reading {
        /** Reads the number; {@code highest} is what the member has shown so far. */
        long read(long highest) throws Retry, InterruptedException;
    }

    private final Reading reading;
    private volatile long highest;

    Observer(String what, Node node, Reading reading) {
        super("observer of the " + what + " on " + node);
        this.reading = reading;
    }

    @Override
    void step() throws Retry, InterruptedException {
        long now = reading.read(highest);
        if (now < highest) {
            throw new AssertionError("it went back from " + highest + " to " + now);
        }
        highest = now;
        succeeded();
        Thread.sleep(PAUSE_MILLIS);
    }

    long highest() {
        return highest;
    }
}
