package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import dev.quoin.endpoint.connection.TransferLimits;
import org.jspecify.annotations.Nullable;

/**
 * What the HTTP connections of one listener have in common.
 *
 * @param listener {@code client}, {@code metrics} or {@code peer}
 * @param access CORS and the host whitelist; null where the listener has neither
 */
public record HttpSite(
        String listener,
        PathTable paths,
        @Nullable AccessRules access,
        TransferLimits limits,
        HttpDate date,
        SharedArrays shared) {
    public HttpSite(
            String listener, PathTable paths, @Nullable AccessRules access, TransferLimits limits, HttpDate date) {
        this(
                listener,
                paths,
                access,
                limits,
                date,
                new SharedArrays(limits.budget().account().open(limits.kind()).sibling(Charge.Kind.RESPONSE)));
    }
}
