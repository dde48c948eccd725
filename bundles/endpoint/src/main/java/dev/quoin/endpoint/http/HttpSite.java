package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import dev.quoin.endpoint.connection.TransferLimits;

/**
 * What the HTTP connections of one listener have in common.
 *
 * @param listener {@code client}, {@code metrics} or {@code peer}
 */
public record HttpSite(
        String listener,
        PathTable paths,
        AccessRules access,
        TransferLimits limits,
        HttpDate date,
        SharedArrays shared) {
    public HttpSite(String listener, PathTable paths, AccessRules access, TransferLimits limits, HttpDate date) {
        this(
                listener,
                paths,
                access,
                limits,
                date,
                new SharedArrays(limits.budget().account().open(limits.kind()).sibling(Charge.Kind.RESPONSE)));
    }
}
