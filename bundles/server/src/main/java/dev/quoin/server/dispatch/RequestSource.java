package dev.quoin.server.dispatch;

import org.jspecify.annotations.Nullable;

/** Gives the services of the member's current run; a restart replaces them. Any thread; does not block. */
public interface RequestSource {
    /** The services if the member is ready, else null. Every request for data is admitted by this method. */
    @Nullable
    MemberRequests serving();

    /** The services if the member is ready or apart from its cluster, else null. */
    default @Nullable MemberRequests answering() {
        return serving();
    }

    /** The services if the member has started, even if it is not ready, else null. For local diagnosis. */
    @Nullable
    MemberRequests started();

    /** As {@link dev.quoin.api.server.Member#waitingFor}. */
    String waitingFor();
}
