package dev.quoin.api.server;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A callback that receives the outcome of a v2 request. It is called exactly once, on any thread, and must not block.
 */
@ConsumerType
public interface V2Reply extends Reply<V2Event> {

    /** Receives the error with which the v2 store refused the operation, for example because the key does not exist. */
    void refused(V2Exception error);
}
