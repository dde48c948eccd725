package dev.quoin.api.server;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import org.osgi.annotation.versioning.ConsumerType;

/** Takes the outcome of a v2 request: exactly one call, on any thread of the member's; must not block. */
@ConsumerType
public interface V2Reply extends Reply<V2Event> {

    /** The tree refused the operation, for example because the key does not exist. */
    void refused(V2Exception error);
}
