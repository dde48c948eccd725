package dev.quoin.archiver.store;

import java.util.function.LongConsumer;

/** Hears how far long work has come. */
@FunctionalInterface
public interface Steps {

    /**
     * Begins a step. The returned consumer takes its progress.
     *
     * @param total 0 if it is not known
     */
    LongConsumer begin(String name, long total);

    /** Something is wrong that does not stop the work. */
    default void warn(String message) {}
}
