package dev.quoin.benchmark;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Gives each row a server or a cluster of one age. A row makes a server older, so only a hot one is used again.
 *
 * @param <T> one or more processes
 */
final class Servers<T extends Closeable> implements Closeable {
    private final Age age;
    private final Starter<T> starter;
    private @Nullable T running;

    @FunctionalInterface
    interface Starter<T> {
        T start() throws IOException, InterruptedException;
    }

    Servers(Age age, Starter<T> starter) {
        this.age = age;
        this.starter = starter;
    }

    /** Runs one row. Then it ends a server that is not hot, whose compilers would take processor time from the next measurement. */
    <R> R use(Pair.Use<T, R> row) throws IOException, InterruptedException {
        if (running == null) {
            running = starter.start();
        }
        R result = row.of(running);
        if (age != Age.HOT) {
            close();
        }
        return result;
    }

    @Override
    public void close() throws IOException {
        T ending = running;
        running = null;
        if (ending != null) {
            ending.close();
        }
    }
}
