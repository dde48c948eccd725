package dev.quoin.api.metrics;

import org.osgi.annotation.versioning.ProviderType;

/** A metric whose value only increases, such as a number of requests. It is thread-safe. */
@ProviderType
public interface Counter {

    /** Adds one. */
    default void increment() {
        add(1);
    }

    /** Adds {@code amount}, which is not negative. */
    void add(long amount);
}
