package dev.quoin.api.env;

import org.osgi.annotation.versioning.ProviderType;

/** The source of time, which a simulation can replace. Any thread may call it. */
@ProviderType
public interface Clock {

    /** Returns monotonic time in nanoseconds since an arbitrary origin. Use it to measure durations. */
    long nanos();

    /** Returns the wall-clock time in milliseconds since 1970-01-01 UTC. It may jump forwards or backwards. */
    long wallMillis();
}
