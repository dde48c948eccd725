package dev.quoin.server.enforcement;

import com.google.protobuf.Message;
import dev.quoin.api.server.Caller;
import dev.quoin.server.policy.Requirement;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way through the {@link AuthorizationFilter}.
 *
 * @param method the RPC's name, for the audit log and for filters
 * @param request for the same; null for an action that is no v3 request, which no filter sees
 * @param stream where the call creates a watcher that is counted
 */
record Call(
        Caller caller,
        String method,
        @Nullable Message request,
        Kind kind,
        Requirement requirement,
        @Nullable CountedWatchStream stream) {
    Call(Caller caller, String method, @Nullable Message request, Kind kind, Requirement requirement) {
        this(caller, method, request, kind, requirement, null);
    }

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
