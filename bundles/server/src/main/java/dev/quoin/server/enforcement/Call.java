package dev.quoin.server.enforcement;

import com.google.protobuf.Message;
import dev.quoin.api.server.Caller;
import dev.quoin.server.policy.Requirement;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way through the {@link AuthorizationFilter}.
 *
 * @param method the RPC's name, for the audit log
 * @param request for the audit log; null where there is none
 */
record Call(Caller caller, String method, @Nullable Message request, Kind kind, Requirement requirement) {
    /** How a request is served. */
    enum Kind {
        /** Reads the cluster's current state. */
        READ,
        /** Reads this member's state, also without a quorum. */
        LOCAL_READ,
        /** Changes the cluster's state. */
        WRITE,
        /** Is worth an audit record, and is decided on this member's state. */
        LOCAL_ACTION;

        boolean linearizable() {
            return this == READ || this == WRITE;
        }

        boolean reads() {
            return this == READ || this == LOCAL_READ;
        }
    }
}
