package dev.quoin.compat.memory;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.io.IOException;

/** Reads a member's metrics with a request that waits, because the member may be busy. */
final class Metrics {
    private Metrics() {}

    /** The value of a metric without labels. */
    static double of(Server member, String name) throws IOException {
        String line = Http.get(member.endpoint() + "/metrics")
                .lines()
                .filter(each -> each.startsWith(name + " "))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(name.length() + 1));
    }
}
