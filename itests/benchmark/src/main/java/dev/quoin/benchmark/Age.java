package dev.quoin.benchmark;

import java.util.Locale;

/** How many requests a server has answered before a row begins. The JVM compiles a server's code while it serves, so its speed depends on that. */
enum Age {
    NEW(0),
    ORDINARY(50_000),
    HOT(1_000_000);

    /** A row of a new server ends after this many requests. */
    static final long FIRST_REQUESTS = 10_000;

    final long requests;

    Age(long requests) {
        this.requests = requests;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
