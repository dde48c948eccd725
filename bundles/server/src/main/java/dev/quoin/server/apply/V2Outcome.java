package dev.quoin.server.apply;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import org.jspecify.annotations.Nullable;

/** The result of applying a v2 request: an event, a refusal, or neither for SYNC and the cluster's internal writes. */
public record V2Outcome(@Nullable V2Event event, @Nullable V2Exception refusal) {

    static final V2Outcome NOTHING = new V2Outcome(null, null);
}
